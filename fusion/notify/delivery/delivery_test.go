package delivery_test

import (
	"crypto/ed25519"
	"encoding/binary"
	"fmt"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

const (
	group  = fusion.Number(10100)
	sender = fusion.Number(10001)
	desk   = fusion.Number(10900)
)

// site is a record with a group and a sender. It counts the queries.
type site struct {
	*kv.Memory
	t       *testing.T
	machine *apply.Machine
	seq     uint64 // counts the commands, and is the clock in milliseconds
	by      string
	online  map[fusion.Number]bool
	cutOff  map[fusion.Site]bool
	queries int
	rows    int // that scans have visited
}

func newSite(t *testing.T) *site {
	s := &site{Memory: memstate.Memory(), t: t, machine: rulebook.Current, by: "system",
		online: make(map[fusion.Number]bool), cutOff: make(map[fusion.Site]bool)}
	s.do(command.SiteSet, state.Site{Number: 1, Name: "县", Realm: "test", Incarnation: 1<<32 | 1, Trial: true})
	s.do(command.GroupSet, state.Group{Number: group, Name: "指挥", Kind: state.TalkGroup, Precedence: fusion.Routine})
	s.addMember(sender, "值班员", state.PersonUnit)
	return s
}

func (s *site) Get(key []byte) ([]byte, error) {
	s.queries++
	return s.Memory.Get(key)
}

func (s *site) Scan(prefix, from []byte, reverse bool, visit func(key, value []byte) (bool, error)) error {
	s.queries++
	return s.Memory.Scan(prefix, from, reverse, func(key, value []byte) (bool, error) {
		s.rows++
		return visit(key, value)
	})
}

func (s *site) nextID() (id fusion.ID) {
	binary.BigEndian.PutUint64(id[8:], s.seq+1)
	return id
}

func (s *site) do(t command.Type, payload any) fusion.ID { return s.doAs(s.nextID(), t, payload) }

func (s *site) doAs(id fusion.ID, t command.Type, payload any) fusion.ID {
	s.t.Helper()
	s.seq++
	at := int64(1_800_000_000_000 + s.seq)
	cmd, err := command.New(t, id, uint64(at)<<16, at, s.by, payload)
	if err != nil {
		s.t.Fatal(err)
	}
	res, _, err := s.machine.Apply(s.Memory, cmd, s.seq)
	if err != nil || res.Err() != nil {
		s.t.Fatalf("command %d: %v %v", t, err, res.Err())
	}
	return id
}

func (s *site) addMember(n fusion.Number, name string, kind state.UnitKind) {
	s.do(command.UnitSet, state.Unit{Number: n, Name: name, Kind: kind})
	s.do(command.MemberSet, state.Member{Group: group, Unit: n, Talk: true})
}

func (s *site) addUser(n fusion.Number, name string) {
	s.addMember(n, name, state.PersonUnit)
	s.do(command.UserSet, state.UserChange{User: state.User{Name: name, Unit: n, Roles: []fusion.Role{fusion.Dispatcher}},
		Secret: &state.UserSecret{Name: name, Password: "$argon2id$v=19$m=8,t=1,p=1$c2FsdHNhbHQ$aGFzaGhhc2g"}})
}

func (s *site) enrol(other fusion.Site, name string) {
	s.do(command.PeerSet, state.Peer{Site: other, Name: name, CA: []byte{1}, Key: make([]byte, ed25519.PublicKeySize)})
}

func (s *site) post(sign bool, to ...fusion.Number) fusion.ID {
	return s.do(command.MessagePost, state.Message{From: sender, To: to, Text: "转移", Precedence: fusion.Immediate, Sign: sign})
}

func (s *site) receipt(id fusion.ID, n fusion.Number, st state.ReceiptState) {
	s.do(command.ReceiptAdd, state.ReceiptChange{Message: id, Recipient: n, State: st})
}

func (s *site) reader() *delivery.Reader {
	return delivery.NewReader(rulebook.Current.View(s), delivery.Live{CutOff: s.cutOff, Presence: func(n fusion.Number) (e presence.Entry) {
		if s.online[n] {
			e.Ways = []string{"console"}
		}
		return e
	}})
}

func (s *site) summary(r *delivery.Reader, id fusion.ID) delivery.Summary {
	s.t.Helper()
	m, err := rulebook.Current.View(s).Message(id)
	if err != nil {
		s.t.Fatal(err)
	}
	x, err := r.Message(m)
	if err != nil {
		s.t.Fatal(err)
	}
	return x
}

// wantSummary compares a summary with a line such as "sent false {0 0 2 0 0} name:reason". That is State,
// Done (shown in green), the people {unreachable waiting sent delivered confirmed}, and the unreached.
func wantSummary(t *testing.T, s delivery.Summary, want string) {
	t.Helper()
	words := []string{fmt.Sprint(s.State, " ", s.Done, " ", s.People)}
	for _, x := range s.Unreached {
		words = append(words, fmt.Sprintf("%s:%s", x.Name, x.Reason))
	}
	if got := strings.Join(words, " "); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestAMessageCountsEverybodyAndSaysWhyEachIsNotReached(t *testing.T) {
	s := newSite(t)
	s.addUser(10002, "reads")
	s.addUser(10003, "connected")
	s.addUser(10004, "away")
	s.addMember(10005, "手机", state.PersonUnit)
	s.do(command.ContactSet, state.Contact{Unit: 10005, Mobiles: []string{"13900000005"}})
	s.addMember(10006, "话机", state.PhoneUnit)
	s.do(command.ExtensionSet, state.ExtensionChange{Extension: state.Extension{Unit: 10006, Username: "0006"},
		Secret: &state.ExtensionSecret{Unit: 10006, MD5: strings.Repeat("a", 32), SHA256: strings.Repeat("a", 64)}})
	s.addMember(10007, "电台", state.GatewayUnit)
	s.addMember(10008, "无", state.PersonUnit)
	s.do(command.PositionSet, state.Position{Number: desk, Name: "值班席"})
	s.online[10003] = true
	id := s.post(false, group, desk)
	s.receipt(id, 10002, state.Read)
	wantSummary(t, s.summary(s.reader(), id), "unreachable false {6 0 1 1 0} "+
		"away:offline 手机:only_mobile 话机:only_telephone 电台:only_radio 无:no_device 值班席:vacant")

	r := s.reader()
	if x := s.summary(r, id).Unreached[1]; x.Telephone != "" || x.Advice != delivery.Call {
		t.Errorf("without the right to see the address book: %+v", x)
	}
	r.Telephones, r.Names = true, 2
	if x := s.summary(r, id); len(x.Unreached) != 2 || x.More != 4 || x.Unreached[1].Telephone != "13900000005" {
		t.Errorf("with that right, and room for two names: %+v", x)
	}
}

func TestAMessageToBeSignedIsGreenOnlyAfterTheLastSignature(t *testing.T) {
	s := newSite(t)
	s.addUser(10002, "li")
	s.addUser(10003, "wang")
	s.do(command.PositionSet, state.Position{Number: desk, Name: "值班席"})
	s.online[10002], s.online[10003] = true, true
	id := s.post(true, group)
	wantSummary(t, s.summary(s.reader(), id), "sent false {0 0 2 0 0}")
	s.receipt(id, 10002, state.Signed)
	s.receipt(id, 10003, state.Delivered)
	wantSummary(t, s.summary(s.reader(), id), "delivered false {0 0 0 1 1}")
	s.by = "wang" // a signature at a position counts for the member who sits there
	s.receipt(id, desk, state.Signed)
	wantSummary(t, s.summary(s.reader(), id), "confirmed true {0 0 0 0 2}")
}

func TestASignatureOfAPositionThatWasNotMeantAddsNobodyToTheCount(t *testing.T) {
	s := newSite(t)
	s.addUser(10002, "li")
	s.online[10002] = true
	s.do(command.PositionSet, state.Position{Number: 10901, Name: "值班席"})
	id := s.post(true, group)
	s.receipt(id, 10901, state.Signed)
	wantSummary(t, s.summary(s.reader(), id), "sent false {0 0 1 0 0}")
}

func TestAMessageForNobodyIsNotGreen(t *testing.T) {
	s := newSite(t)
	id := s.post(false, group)
	wantSummary(t, s.summary(s.reader(), id), "unreachable false {0 0 0 0 0} 指挥:no_members")
	s.do(command.GroupDelete, state.NumberKey{Number: group})
	wantSummary(t, s.summary(s.reader(), id), "unreachable false {1 0 0 0 0} 10100:deleted")
}

func TestSitesThatAreNotReachedComeBeforePeople(t *testing.T) {
	s := newSite(t)
	s.addUser(10002, "away")
	// Site 2 is reachable, 3 is cut off, 4 is no longer enrolled, and 5 gets the group only after the message.
	for i, name := range []string{"通", "断", "除名", "后来"} {
		s.enrol(fusion.Site(2+i), name)
	}
	s.do(command.GroupShare, state.GroupSharing{Group: group, Sites: []fusion.Site{2, 3, 4}})
	s.do(command.PeerCut, state.PeerKey{Site: 4})
	id := s.post(false, group)
	s.do(command.GroupShare, state.GroupSharing{Group: group, Sites: []fusion.Site{2, 3, 5}})
	s.cutOff[3] = true
	x := s.summary(s.reader(), id)
	wantSummary(t, x, "unreachable false {1 0 0 0 0} 断:link_down 后来:not_sent away:offline")
	if x.Sites != (delivery.Counts{Unreachable: 2, Sent: 1}) {
		t.Errorf("%+v", x.Sites)
	}
}

func TestAPersonAtAnotherSiteIsNamedIfNoReceiptComes(t *testing.T) {
	s := newSite(t)
	s.enrol(2, "乙镇")
	s.do(command.GroupShare, state.GroupSharing{Group: group, Sites: []fusion.Site{2}})
	m, err := rulebook.Current.View(s).Message(s.post(false, group))
	if err != nil {
		t.Fatal(err)
	}
	m.To = append(m.To, 20001) // as if the other site had introduced this person
	after := func(ms state.Millis) delivery.Summary {
		nobody := func(fusion.Number) (e presence.Entry) { return e }
		x, err := delivery.NewReader(rulebook.Current.View(s), delivery.Live{Now: m.At + ms, Presence: nobody}).Message(m)
		if err != nil {
			t.Fatal(err)
		}
		return x
	}
	wantSummary(t, after(40_000), "sent false {0 0 1 0 0}")
	wantSummary(t, after(50_000), "unreachable false {1 0 0 0 0} 乙镇 20001:no_receipt")
}

func TestAPersonWhosePageDoesNotReportAnUrgentMessageIsNamed(t *testing.T) {
	s := newSite(t)
	s.addUser(10002, "li")
	id := s.post(false, group)
	m, _ := rulebook.Current.View(s).Message(id)
	online := func(fusion.Number) presence.Entry { return presence.Entry{Ways: []string{"console"}} }
	later := delivery.NewReader(rulebook.Current.View(s), delivery.Live{Now: m.At + 50_000, Presence: online})
	wantSummary(t, s.summary(later, id), "unreachable false {1 0 0 0 0} li:not_opened")
}

func TestASiteIsNamedUntilSomebodyThereSignsForAGroupWithoutMembers(t *testing.T) {
	s := newSite(t)
	s.enrol(2, "乙镇")
	s.do(command.GroupShare, state.GroupSharing{Group: group, Sites: []fusion.Site{2}})
	id := s.post(true, group)
	m, _ := rulebook.Current.View(s).Message(id)
	later := delivery.NewReader(rulebook.Current.View(s), delivery.Live{Now: m.At + 50_000})
	wantSummary(t, s.summary(later, id), "unreachable false {0 0 0 0 0} 乙镇:not_signed")
}

func TestAnOrderThatItsListHasConfirmedIsNotGreenWhileASiteLacksIt(t *testing.T) {
	s := newSite(t)
	s.addUser(10002, "li")
	s.enrol(2, "乙镇")
	s.do(command.GroupShare, state.GroupSharing{Group: group, Sites: []fusion.Site{2}})
	s.do(command.PeerCut, state.PeerKey{Site: 2})
	order := state.RollCall{ID: s.nextID(), Group: group, Order: "撤离", Called: []state.RollEntry{
		{Unit: 10002, State: state.RollAnswered}, {Name: "370", Net: "dmr", State: state.RollAnswered}}}
	for _, written := range []bool{false, true} {
		if written {
			s.doAs(order.ID.Derive("message"), command.MessagePost,
				state.Message{From: sender, To: order.To(), Text: order.Order, Precedence: fusion.Flash, Sign: true})
		}
		x, err := s.reader().Order(order)
		if wantSummary(t, x, "unreachable false {0 0 0 0 2} 乙镇:not_enrolled"); err != nil {
			t.Fatal(err)
		}
	}
}

func TestAHundredMessagesReadTheirLargeGroupOnce(t *testing.T) {
	const members, messages = 500, 100
	s := newSite(t)
	for i := range members {
		s.addMember(fusion.Number(11000+i), fmt.Sprint("网格员", i), state.PersonUnit)
	}
	var ids []fusion.ID
	for range messages {
		ids = append(ids, s.post(false, group))
	}
	s.queries = 0
	r := s.reader()
	r.Names = 20
	for _, id := range ids {
		if x := s.summary(r, id); x.People.Unreachable != members || x.More != members-20 {
			t.Fatalf("%+v", x)
		}
	}
	if limit := members + 10*messages; s.queries > limit {
		t.Errorf("%d queries, want at most %d: one for each member and ten for each message", s.queries, limit)
	}
}

func TestAStepsCallListNamesSomebodyAtAnotherSite(t *testing.T) {
	step := state.RunStep{State: state.StepAsked, Step: state.Step{Kind: state.CallStep}}
	step.Result.Asked = []state.Asked{{Number: 20001, Name: "镇长"}}
	nobody := func(fusion.Number) (e presence.Entry) { return e }
	got, err := delivery.NewReader(rulebook.Current.View(newSite(t)), delivery.Live{Presence: nobody}).Steps([]state.RunStep{step})
	if err != nil {
		t.Fatal(err)
	}
	wantSummary(t, got[0], "unreachable false {1 0 0 0 0} 20001:other_site")
}

// callSender starts a call list with one person.
func (s *site) callSender() fusion.ID {
	list := state.Notice{ID: s.nextID(), Kind: state.CallList, Title: "到岗"}
	list.Audience.Units = []fusion.Number{sender}
	s.do(command.NoticeAdd, list)
	return list.ID
}

// stepAfter summarises a step some time after its call list began.
func (s *site) stepAfter(id fusion.ID, after state.Millis) delivery.Summary {
	list, err := rulebook.Current.View(s).Notice(id)
	if err != nil {
		s.t.Fatal(err)
	}
	step := state.RunStep{State: state.StepDone, Step: state.Step{Kind: state.MessageStep}}
	step.Result.Notice = id
	nobody := func(fusion.Number) (e presence.Entry) { return e }
	reader := delivery.NewReader(rulebook.Current.View(s), delivery.Live{Now: list.At + after, Presence: nobody})
	got, err := reader.Steps([]state.RunStep{step})
	if err != nil {
		s.t.Fatal(err)
	}
	return got[0]
}

func TestAStepNamesSomebodyWhoseCallStillWaitsItsTurn(t *testing.T) {
	s := newSite(t)
	list := s.callSender()
	wantSummary(t, s.stepAfter(list, 40_000), "waiting false {0 1 0 0 0}")
	wantSummary(t, s.stepAfter(list, 50_000), "unreachable false {1 0 0 0 0} 值班员:no_answer")
}

func TestAStepNamesSomebodyWhoseTextHasNoDeliveryReport(t *testing.T) {
	s := newSite(t)
	list := s.callSender()
	s.do(command.NoticeList, state.NoticeListing{Notice: list, Recipients: []state.Recipient{{Unit: sender, Name: "值班员"}}})
	text := state.Claim{Unit: sender, Attempt: s.nextID()}
	s.do(command.NoticeClaim, state.Claims{Notice: list, Node: "a", Means: state.ByText, Items: []state.Claim{text}})
	find := func(what state.FindingKind) {
		f := state.Finding{Notice: list, Unit: sender, What: what, Means: state.ByText, Attempt: text.Attempt,
			Outcome: state.AttemptSent}
		s.do(command.NoticeFind, state.Findings{Items: []state.Finding{f}})
	}
	find(state.FoundEnded)
	wantSummary(t, s.stepAfter(list, 40_000), "sent false {0 0 1 0 0}")
	wantSummary(t, s.stepAfter(list, 50_000), "unreachable false {1 0 0 0 0} 值班员:no_report")
	find(state.FoundDelivered)
	wantSummary(t, s.stepAfter(list, 60_000), "delivered true {0 0 0 1 0}")
}

func TestAVacantDutyRoomIsReachedThroughItsDispatchers(t *testing.T) {
	s := newSite(t)
	s.addUser(10002, "unseated")
	s.online[10002] = true
	s.do(command.PositionSet, state.Position{Number: desk, Name: "值班席"})
	for unreached, to := range [][]fusion.Number{{desk, 10002}, {desk}} {
		x, err := s.reader().Message(state.Message{From: sender, To: to, DutyRoom: true, Precedence: fusion.Routine})
		if err != nil || len(x.Unreached) != unreached {
			t.Errorf("to %v: %+v, %v", to, x, err)
		}
	}
}

func TestAMessageOnAThinLinkIsOnItsWayOnlyIfTheLinkTakesIt(t *testing.T) {
	s := newSite(t)
	s.enrol(2, "乙镇")
	s.do(command.GroupShare, state.GroupSharing{Group: group, Sites: []fusion.Site{2}})
	order := s.post(true, group)
	m, _ := rulebook.Current.View(s).Message(order)
	for stage, want := range map[delivery.Stage]string{
		delivery.Held:      "unreachable false {0 0 0 0 0} 乙镇:needs_fast",
		delivery.Postponed: "waiting false {0 0 0 0 0}",
		delivery.InLine:    "waiting false {0 0 0 0 0}",
		delivery.Left:      "sent false {0 0 0 0 0}",
	} {
		live := delivery.Live{Now: m.At + 50_000, Thin: map[fusion.Site]bool{2: true},
			Stages: map[delivery.Letter]delivery.Stage{{Item: order, Neighbour: 2}: stage}}
		got := s.summary(delivery.NewReader(rulebook.Current.View(s), live), order)
		if wantSummary(t, got, want); len(got.Awaited)+len(got.Unreached) != 1 {
			t.Errorf("the site isn't named once: %+v", got)
		} else if stage != delivery.Held && got.Awaited[0].Postponed != (stage == delivery.Postponed) {
			t.Errorf("stage %d: %+v", stage, got.Awaited)
		}
	}
}
