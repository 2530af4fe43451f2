package radios

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/inboxtest"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/trunk370"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

const (
	chief, ranger fusion.Number = 10801, 10802
	rangersRadio                = 4602002
)

// air is a system with two slots that have units of their own, and a group that both of them carry.
type air struct {
	*memstate.Record
	t        *testing.T
	texts    *Texts
	memory   inboxtest.Memory
	dir      string // of the spool
	isAway   bool
	writeErr error
	sent     []string
	alerts   []state.Alert
}

func newAir(t *testing.T) *air {
	r, err := memstate.New()
	if err != nil {
		t.Fatal(err)
	}
	a := &air{Record: r, t: t, dir: t.TempDir()}
	for n, name := range map[fusion.Number]string{chief: "场长", ranger: "护林员", 10870: "时隙一", 10880: "时隙二"} {
		a.do(command.UnitSet, state.Unit{Number: n, Name: name, Kind: state.PersonUnit})
	}
	for n := fusion.Number(10001); n <= 10003; n++ {
		a.do(command.GroupSet, state.Group{Number: n, Name: n.String(), Kind: state.TalkGroup})
	}
	a.restart()
	return a
}

func (a *air) restart() {
	inboxes, log := inboxtest.New(a), slog.New(slog.DiscardHandler)
	a.texts = NewTexts(TextDeps{Record: a, Inboxes: func() *inbox.Service { return inboxes }, Sent: &a.memory,
		Spool: inboxtest.Spool(a.dir), Admits: state.Exercise{}.Admits, Log: log})
	a.texts.deps.Spool.Serve("dmr", a.texts.take)
	cfg := trunk370.Config{Slots: []trunk370.Slot{
		{Number: 1, Unit: 10870, Routes: []radio.Route{{Group: 10001}, {Group: 10003}}},
		{Number: 2, Unit: 10880, Routes: []radio.Route{{Group: 10002}, {Group: 10003}}},
	}}
	raise := func(_ string, alert func() state.Alert) { a.alerts = append(a.alerts, alert()) }
	a.texts.Add(a, NewReports(1, cfg, carrying(rangersRadio, ranger), Deps{Record: a, Raise: raise, Log: log}))
}

func (a *air) Name() string { return "dmr" }

func (a *air) State() transports.GatewayState { return transports.GatewayState{Up: !a.isAway} }

func (a *air) Write(x trunk370.Outgoing) error {
	if a.sent = append(a.sent, fmt.Sprintf("%d %s %d %s", x.Slot, x.Group, x.Radio, x.Body)); x.Done != nil {
		x.Done(nil)
	}
	return nil
}

func (a *air) WriteOrHold(ctx context.Context, t command.Type, id fusion.ID, payload any) error {
	if a.writeErr != nil {
		return a.writeErr
	}
	return a.Record.WriteOrHold(ctx, t, id, payload)
}

func (a *air) do(t command.Type, payload any) {
	a.t.Helper()
	if err := a.Do(t, payload); err != nil {
		a.t.Fatal(err)
	}
}

func (a *air) post(text string, to ...fusion.Number) {
	a.do(command.MessagePost, state.Message{From: chief, To: to, Text: text, Precedence: fusion.Routine})
}

// order gives an order to group 10001. Its list has the ranger, and the radio system.
func (a *air) order(text string) fusion.ID {
	r := state.RollCall{ID: fusion.ID{}.Derive(text), Group: 10001, Lines: 1, Order: text, Start: state.MillisOf(time.Now()),
		Called: []state.RollEntry{{Unit: ranger}, {Unit: 10870, Name: "dmr", Net: "dmr/1"}}}
	m := state.Message{From: chief, To: r.To(), Text: text, Sign: true, Precedence: fusion.Flash}
	if err := a.Record.Write(a.t.Context(), command.RollCallSet, r.ID, r); err != nil {
		a.t.Fatal(err)
	}
	if err := a.Record.Write(a.t.Context(), command.MessagePost, state.OrderMessageID(r.ID), m); err != nil {
		a.t.Fatal(err)
	}
	return r.ID
}

// receive returns what has gone to the radios since the last call, sorted.
func (a *air) receive() (sent []string) {
	for range 2 * backlog {
		a.texts.offerUnsent()
	}
	sent, a.sent = a.sent, nil
	slices.Sort(sent)
	return sent
}

func (a *air) hear(slot byte, group fusion.Number, radio uint32, body string) error {
	a.texts.Hear(trunk370.Text{Gateway: "dmr", Slot: slot, Group: group, Radio: radio, Body: body}, nil)
	return a.texts.deps.Spool.Flush(a.t.Context(), "dmr")
}

func TestARadiosTextThatCannotBeStoredOutlastsARestart(t *testing.T) {
	a := newAir(t)
	a.writeErr = fusion.E(fusion.Full, "disk_full", "the disk is at its reserve")
	if err := a.hear(2, 10003, rangersRadio, "水位正常"); err == nil {
		t.Fatal("the text was stored")
	}
	a.writeErr = nil
	a.restart()
	err := a.texts.deps.Spool.Flush(t.Context(), "dmr")
	got := a.messages()
	if err != nil || len(got) != 1 || got[0].From != 10880 || got[0].To[0] != 10003 || !strings.Contains(got[0].Text, "护林员") {
		t.Errorf("%+v, %v", got, err)
	}
}

func (a *air) messages() []state.Message {
	list, _ := state.Find(a, (*state.View).Messages, state.MessageFilter{})
	return list
}

func TestARadiosTextBelongsToItsSlot(t *testing.T) {
	for _, test := range []struct {
		slot            byte
		to, unit, group fusion.Number
	}{{1, 0, 10870, 10001}, {2, 0, 10880, 10002}, {2, 10003, 10880, 10003}, {2, 10001, 0, 0}} {
		a := newAir(t)
		err := a.hear(test.slot, test.to, rangersRadio, "到了\f")
		got := a.messages()
		isRight := len(got) == 1 && got[0].From == test.unit && got[0].To[0] == test.group &&
			got[0].Text == "电台 4602002（护林员）：到了"
		if err != nil || isRight != (test.unit != 0) {
			t.Errorf("%+v: %+v, %v", test, got, err)
		}
	}
}

func TestAMessageGoesToTheRadiosOfEachSlotOnce(t *testing.T) {
	a := newAir(t)
	if err := a.hear(2, 10003, 2001, "在哪"); err != nil {
		t.Fatal(err)
	}
	a.post("收到", 10880)        // answers radio 2001
	a.post("没有人写过", 10870)     // no radio wrote on slot 1
	a.post("撤离", 10003, 10880) // radio 2001 gets it once
	want := []string{"1 10003 0 撤离", "1 10003 0 电台 2001：在哪", "2 10003 0 撤离", "2 10003 2001 收到"}
	if got := a.receive(); !slices.Equal(got, want) {
		t.Errorf("sent: %q", got)
	}
}

func TestAnExercisesMessageGoesMarkedAndOnlyToRadiosThatTakePart(t *testing.T) {
	for gateway, want := range map[string][]string{"other": nil, "dmr": {"1 10001 0 演练：撤离"}} {
		a := newAir(t)
		a.do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛", Gateways: []string{gateway}})
		a.post("撤离", 10001)
		if got := a.receive(); !slices.Equal(got, want) {
			t.Errorf("with the gateway %s: %q", gateway, got)
		}
	}
}

func TestRadiosThatWereAwayGetABuriedOrderOnce(t *testing.T) {
	a := newAir(t)
	a.isAway = true
	a.order("上山")
	for i := range 300 {
		a.post(fmt.Sprint(i), 10001)
	}
	if got := a.receive(); len(got) > 0 {
		t.Fatalf("sent while away: %q", got)
	}
	a.isAway = false
	a.restart()
	got := strings.Join(a.receive(), "|")
	if strings.Count(got, "撤离令：上山") != 1 || strings.Count(got, "|") != backlog+1 {
		t.Errorf("sent: %q", got)
	}
	if a.restart(); len(a.receive()) > 0 {
		t.Error("texts were sent again after a restart")
	}
}

func TestATypedWordConfirmsForTheRadioSystemAndAKnownCarrier(t *testing.T) {
	for radio, carriers := range map[uint32]string{rangersRadio: state.RollByText, 2001: ""} {
		a := newAir(t)
		order := a.order("上山")
		a.receive()
		err := a.hear(1, 10001, radio, "收到")
		r, _, _ := state.Get(a, (*state.View).RollCall, order)
		if err != nil || r.Called[0].How != carriers || r.Called[1].How != state.RollByText {
			t.Errorf("radio %d: %+v, %v", radio, r.Called, err)
		}
	}
}

func TestATextIsKeptUntilItIsStoredAndAnSOSSoundsAtOnce(t *testing.T) {
	a := newAir(t)
	a.writeErr = fusion.E(fusion.Full, "disk_reserve", "the disk is full")
	if a.hear(1, 10001, rangersRadio, "SOS 桥头") == nil || len(a.alerts) != 1 || a.alerts[0].Unit != ranger {
		t.Fatalf("the alerts are %+v", a.alerts)
	}
	a.writeErr = nil
	err := a.hear(1, 10001, 2001, "已到岗")
	got := a.messages()
	if err != nil || len(got) != 2 || got[0].Verdict != state.VerdictUnderstood || got[1].Verdict != state.VerdictDistress {
		t.Errorf("the messages are %+v, %v", got, err)
	}
}

func TestALongOrderIsShortenedButKeepsItsMarks(t *testing.T) {
	it := inbox.Item{Kind: inbox.Order, Confirm: true, Text: strings.Repeat("𠮷", dmr.MaxText)}
	got := render(inbox.Device{Proof: inbox.ByReply}, it, "")
	if len(utf16.Encode([]rune(got))) > dmr.MaxText || !strings.HasPrefix(got, "撤离令：𠮷") || !strings.Contains(got, it.Code()) {
		t.Errorf("the text is %q", got)
	}
}
