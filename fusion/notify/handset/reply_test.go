package handset

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/testbed/rig/inboxtest"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

const (
	warden   fusion.Number = fusion.FirstInBook
	wife     fusion.Number = fusion.FirstInBook + 1 // shares the number "twice" with the warden
	revoked  fusion.Number = 10003
	position fusion.Number = 10901
)

// county is a real record with a gateway that has the default settings.
type county struct {
	*Desk
	t        *testing.T
	mu       sync.Mutex
	memory   *kv.Memory
	changes  uint64
	writeErr error
	alerts   []state.Alert
}

func newCounty(t *testing.T) *county {
	c := &county{t: t, memory: memstate.Memory()}
	c.must(command.SiteSet, state.Site{Number: 1, Name: "松阳县", Realm: "test", Incarnation: 1})
	c.must(command.PositionSet, state.Position{Number: position, Name: "值班席"})
	c.must(command.UnitSet, state.Unit{Number: warden, Name: "王网格", Kind: state.PersonUnit})
	c.must(command.UnitSet, state.Unit{Number: wife, Name: "李大姐", Kind: state.PersonUnit})
	c.must(command.UnitSet, state.Unit{Number: revoked, Name: "赵停用", Kind: state.PersonUnit, Revoked: true})
	book := map[string][]fusion.Number{"known": {warden}, "twice": {warden, wife}, "revoked": {revoked}, "deleted": {10009}}
	inboxes := inboxtest.New(c)
	c.Desk = New(Config{Name: "sms", By: "短信"}, Deps{
		Inboxes: func() *inbox.Service { return inboxes }, Sent: &inboxtest.Memory{}, Up: func() bool { return true },
		Spool:  inboxtest.Spool(t.TempDir()),
		Raise:  func(_, _ string, alert func() state.Alert) { c.alerts = append(c.alerts, alert()) },
		Heard:  func(fusion.Number, string) {},
		Record: c, Log: slog.New(slog.DiscardHandler),
		Inbox:  func() (fusion.Number, bool) { return position, true },
		Owners: func(number string) []fusion.Number { return book[number] },
		Admits: func(_, mark string) bool { return mark == "" },
		Replied: func(_ context.Context, _, text string, _ time.Time) (bool, error) {
			return strings.HasPrefix(text, "收到"), nil
		},
	})
	return c
}

func (c *county) View(f func(*state.View) error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return f(rulebook.Current.View(c.memory))
}

func (c *county) WriteOrHold(ctx context.Context, t command.Type, id fusion.ID, payload any) error {
	c.mu.Lock()
	if c.changes++; id.IsZero() {
		id = id.Derive(fmt.Sprint(c.changes))
	}
	cmd, err := command.New(t, id, uint64(time.Now().UnixMilli())<<16+c.changes, time.Now().UnixMilli(), "zhang", payload)
	c.mu.Unlock()
	if err != nil {
		return err
	}
	res, _, err := c.ProposeOrHold(ctx, cmd)
	return errors.Join(err, res.Err())
}

func (c *county) ProposeOrHold(_ context.Context, cmd command.Command) (res state.Result, held bool, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.writeErr != nil {
		return res, false, c.writeErr
	}
	res, _, err = rulebook.Current.Apply(c.memory, cmd, 0)
	return res, false, err
}

func (c *county) must(t command.Type, payload any) {
	c.t.Helper()
	if err := c.WriteOrHold(c.t.Context(), t, fusion.ID{}, payload); err != nil {
		c.t.Fatal(err)
	}
}

// receive sends a text twice, as gateways do, and returns all messages, the newest first.
func (c *county) receive(from, text string) []state.Message {
	c.t.Helper()
	at := time.Now()
	if err := errors.Join(c.Take(c.t.Context(), from, text, at), c.Take(c.t.Context(), from, text, at)); err != nil {
		c.t.Fatal(err)
	}
	return c.messages()
}

func (c *county) messages() []state.Message {
	c.t.Helper()
	list, err := state.Look(c, func(v *state.View) ([]state.Message, error) { return v.Messages(state.MessageFilter{}) })
	if err != nil {
		c.t.Fatal(err)
	}
	return list
}

func TestACallForHelpIsKeptWhoeverSendsIt(t *testing.T) {
	for number, want := range map[string]struct {
		from        fusion.Number
		name, label string
	}{
		"known":    {warden, "王网格", "known"},
		"twice":    {warden, "王网格、李大姐", "twice 王网格、李大姐"},
		"revoked":  {0, "赵停用", "revoked 赵停用"},
		"deleted":  {0, "", "deleted"},
		"stranger": {0, "", "stranger"},
	} {
		got := newCounty(t).receive(number, "救命\f")
		if len(got) != 1 || got[0].From != want.from || got[0].Outside.Name != want.name ||
			got[0].Text != "【短信 "+want.label+" 未鉴权】救命" || got[0].Precedence != fusion.Immediate {
			t.Errorf("%s: %+v", number, got)
		}
	}
}

func TestAReplyConfirmsAndStillReachesDispatchersIfItSaysMore(t *testing.T) {
	for text, messages := range map[string]int{"收到": 0, "收到，谢谢。": 0, "收到，救命": 1, "收到，还有三户没有转移": 1, "桥断了": 1} {
		if got := newCounty(t).receive("known", text); len(got) != messages {
			t.Errorf("%s: %+v", text, got)
		}
	}
	if got := newCounty(t).receive("stranger", "好的"); got[0].Precedence != fusion.Routine {
		t.Errorf("an acknowledgement that confirms nothing must become a routine message: %+v", got)
	}
}

func TestOnlyATextThatNeedsAHumanWaitsForOne(t *testing.T) {
	for text, want := range map[string]state.TextVerdict{
		"收到，马上转移": state.VerdictUnderstood, "已转移35人": state.VerdictUnderstood, "已转移36人": state.VerdictUnclear,
		"收到，我不走": state.VerdictUnclear, "未到岗": state.VerdictUnclear, "帮帮我": state.VerdictDistress,
	} {
		c := newCounty(t)
		c.deps.Counted = func(_, text string) (string, bool) { return "", text == "已转移36人" }
		got := c.receive("known", text)[0]
		writers, err := state.Look(c, (*state.View).UnreadWriters)
		if marked := writers[warden]; got.Verdict != want || marked != (want != state.VerdictUnderstood) || err != nil {
			t.Errorf("%s: %+v, marked: %t, %v", text, got, marked, err)
		}
	}
}

func TestAPleaInAFloodRaisesTheVerdictOfItsMessage(t *testing.T) {
	c := newCounty(t)
	for i := range 20 {
		c.receive(fmt.Sprint(13900000000+i), "退订")
	}
	c.receive("stranger", "帮帮我")
	if got := c.receive("13800000000", "退订"); len(got) != 10 || got[0].Verdict != state.VerdictDistress {
		t.Errorf("%d messages, the last is %+v", len(got), got[0])
	}
}

func TestATextIsKeptButOfferedAgainIfItsConfirmationFailed(t *testing.T) {
	c := newCounty(t)
	c.deps.Replied = func(context.Context, string, string, time.Time) (bool, error) {
		return false, errors.New("no quorum")
	}
	if err := c.Take(t.Context(), "known", "收到，桥断了", time.Now()); err == nil || len(c.messages()) != 1 {
		t.Errorf("%v, %+v", err, c.messages())
	}
}

func TestARepeatedDeliveryDoesNotConfirmALaterWarning(t *testing.T) {
	c := newCounty(t)
	confirmations := 0
	c.deps.Replied = func(context.Context, string, string, time.Time) (bool, error) {
		confirmations++
		return true, nil
	}
	// 71 and 72 confirm once each. A text without an ID can't be recognised, so each of those confirms.
	for _, id := range []string{"71", "71", "72", "71", "", ""} {
		if err := c.TakeReply(t.Context(), "known", "1", id); err != nil {
			t.Fatal(err)
		}
	}
	if confirmations != 4 || len(c.messages()) != 0 {
		t.Errorf("%d confirmations, messages %+v", confirmations, c.messages())
	}
}

// giveRole makes the user who writes the commands.
func (c *county) giveRole(role fusion.Role) {
	c.must(command.UnitSet, state.Unit{Number: 10100, Name: "值班员", Kind: state.PersonUnit})
	c.must(command.UserSet, state.UserChange{
		User:   state.User{Name: "zhang", Unit: 10100, Roles: []fusion.Role{role}},
		Secret: &state.UserSecret{Name: "zhang", Password: "$argon2id$x"},
	})
}

func TestOnlyADispatchersReadingEndsTheAnnouncement(t *testing.T) {
	for role, unread := range map[fusion.Role]int{fusion.Operator: 1, fusion.Dispatcher: 0, fusion.Commander: 0} {
		c := newCounty(t)
		c.giveRole(role)
		c.must(command.ReceiptAdd, state.ReceiptChange{Message: c.reply("71")[0].ID, Recipient: wife, State: state.Read})
		if got := c.reply("71"); len(got) != unread {
			t.Errorf("read by the role %s: %d are announced", role, len(got))
		}
	}
}

func TestAFloodIsGatheredAndLosesNoText(t *testing.T) {
	c := newCounty(t)
	c.giveRole(fusion.Dispatcher)
	var got []state.Message
	for i := range 100 {
		got = c.receive(fmt.Sprint(13900000000+i), fmt.Sprintf("第%d户被困", i))
	}
	if len(got) != 10 || got[0].Outside.Texts != 91 || !strings.HasSuffix(got[0].Text, "13900000099 未鉴权】第99户被困") {
		t.Fatalf("%d messages, the last is %+v", len(got), got[0])
	}
	if got = c.receive("known", "救命"); len(got) != 11 {
		t.Errorf("a known person's text must get a message of its own: %d messages, want 11", len(got))
	}
	c.must(command.ReceiptAdd, state.ReceiptChange{Message: got[1].ID, Recipient: wife, State: state.Read})
	if got = c.receive("stranger", "救命"); len(got) != 12 || got[2].Outside.ReadBy != "zhang" {
		t.Errorf("a text was appended to a message that was already read: %+v", got[:3])
	}
}

func TestATextIsNoExerciseIfItsGatewayTakesNoPart(t *testing.T) {
	c := newCounty(t)
	c.must(command.SiteSet, state.Site{Number: 1, Name: "松阳县", Realm: "test", Incarnation: 1, Exercise: "汛前演练"})
	if got := c.receive("known", "救命"); got[0].Exercise != "" {
		t.Errorf("%+v", got)
	}
}

func TestWithoutAPositionTextsGoToTheDispatchers(t *testing.T) {
	c := newCounty(t)
	c.must(command.PositionDelete, state.NumberKey{Number: position})
	if err := c.Take(t.Context(), "known", "救命", time.Now()); fusion.FaultOf(err) != fusion.Busy {
		t.Errorf("a text that nobody can read is taken: %v", err)
	}
	c.giveRole(fusion.Dispatcher)
	if got := c.receive("known", "救命"); !slices.Equal(got[0].To, []fusion.Number{10100}) {
		t.Errorf("%+v", got)
	}
}

func TestABeidouTextWaitsUntilTheRecordTakesIt(t *testing.T) {
	c := newCounty(t)
	dir := t.TempDir()
	c.writeErr, c.deps.Spool = errors.New("the disk is full"), inboxtest.Spool(dir)
	c.Later("stranger", "救命")
	if err := c.Flush(t.Context()); err == nil {
		t.Fatal("the text was taken")
	}
	c.writeErr, c.deps.Spool = nil, inboxtest.Spool(dir) // a restart
	err := c.Flush(t.Context())
	if got := c.messages(); err != nil || len(got) != 1 || c.deps.Spool.Len() != 0 {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestATextThatHasWaitedLongSaysSoAndConfirmsNoWarning(t *testing.T) {
	c := newCounty(t)
	for range 2 { // a crash makes the spool offer it again
		c.LaterText("known", "收到", "7", time.Unix(60, 0))
		if err := c.Flush(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if got := c.messages(); len(got) != 1 || !strings.HasSuffix(got[0].Text, "（1月1日08时01分发出）收到") {
		t.Errorf("%+v", got)
	}
}

func TestManyWaitingTextsAreJoinedBySenderAndNoSenderIsDropped(t *testing.T) {
	c := newCounty(t)
	for i := range 3 * inbox.ManySpooled {
		c.Later("stranger", fmt.Sprintf("水位 %d 厘米", i))
	}
	c.Later("known", "救命")
	if c.deps.Spool.Len() != inbox.ManySpooled+1 {
		t.Errorf("%d texts wait", c.deps.Spool.Len())
	}
	if err := c.Flush(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{"known 未鉴权】救命", fmt.Sprintf("水位 %d 厘米", 3*inbox.ManySpooled-1)} {
		if !slices.ContainsFunc(c.messages(), func(m state.Message) bool { return strings.Contains(m.Text, text) }) {
			t.Errorf("no message has %q", text)
		}
	}
}

// reply delivers a call for help as an operator does, and returns the messages that are announced then.
func (c *county) reply(id string) []state.Message {
	c.t.Helper()
	if err := c.TakeReply(c.t.Context(), "known", "救命", id); err != nil {
		c.t.Fatal(err)
	}
	unread, _ := state.Look(c, func(v *state.View) ([]state.Message, error) { return v.UnreadTexts(0, 0) })
	return unread
}

func TestTheSameCallForHelpIsAnnouncedAgainAfterItWasRead(t *testing.T) {
	c := newCounty(t)
	c.giveRole(fusion.Dispatcher)
	for round := 1; round <= 3; round++ {
		c.reply("")
		unread := c.reply("") // the operator repeats it
		if len(unread) != 1 || len(c.messages()) != round {
			t.Fatalf("round %d: %d messages, unread are %+v", round, len(c.messages()), unread)
		}
		c.must(command.ReceiptAdd, state.ReceiptChange{Message: unread[0].ID, Recipient: wife, State: state.Read})
	}
}

func TestTheOperatorsIDTellsARepeatedDeliveryFromASecondText(t *testing.T) {
	c := newCounty(t)
	c.giveRole(fusion.Dispatcher)
	c.must(command.ReceiptAdd, state.ReceiptChange{Message: c.reply("71")[0].ID, Recipient: wife, State: state.Read})
	for announced, id := range []string{"71", "72", "73"} {
		if unread := c.reply(id); len(unread) != announced {
			t.Errorf("after ID %s: %+v", id, unread)
		}
	}
}

func TestATextThatTheDiskRefusesIsPassedOnUnlessItOnlyAcknowledges(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := newCounty(t)
		c.writeErr = fusion.E(fusion.Full, "disk_reserve", "the disk is full")
		passed := map[fusion.ID]string{}
		c.deps.RefusedPlea = func(id fusion.ID, m state.Message) { passed[id] = m.Text }
		for round := 1; round <= 2; round++ { // the same words are a new call for help an hour later
			for _, text := range []string{"水进屋了", "水进屋了", "好的"} {
				if c.TakeReply(t.Context(), "stranger", text, "") == nil {
					t.Errorf("the operator was told that %s is stored", text)
				}
			}
			if len(passed) != round || strings.Count(fmt.Sprint(passed), "水进屋了") != round {
				t.Errorf("passed on after round %d: %v", round, passed)
			}
			time.Sleep(time.Hour)
		}
	})
}
