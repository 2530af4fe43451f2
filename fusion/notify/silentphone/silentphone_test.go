package silentphone

import (
	"bytes"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

// site has li (10002) with an enrolled phone, and wang (10003) without one. Both have a mobile number, and
// are in group 10100.
type site struct {
	t         *testing.T
	machine   *apply.Machine
	mem       *kv.Memory
	seq       byte
	now       time.Time
	listening bool
	speaking  bool
	placed    []switchboard.CallRequest
	active    map[fusion.ID]bool
	pushed    []Kind
}

func (s *site) View(f func(*state.View) error) error { return f(rulebook.Current.View(s.mem)) }

func (s *site) doAs(id fusion.ID, t command.Type, payload any) fusion.ID {
	s.t.Helper()
	at := s.now.UnixMilli()
	cmd, err := command.New(t, id, uint64(at)<<16, at, "zhang", payload)
	if err != nil {
		s.t.Fatal(err)
	}
	res, _, err := s.machine.Apply(s.mem, cmd, uint64(s.seq))
	if err == nil {
		err = res.Err()
	}
	if err != nil {
		s.t.Fatalf("command %d: %v", t, err)
	}
	return id
}

func (s *site) do(t command.Type, payload any) fusion.ID {
	s.t.Helper()
	s.seq++
	return s.doAs(fusion.ID{1, s.seq}, t, payload)
}

func newSite(t *testing.T) *site {
	s := &site{t: t, machine: rulebook.Current, mem: memstate.Memory(), now: time.UnixMilli(1_800_000_000_000), active: make(map[fusion.ID]bool)}
	s.do(command.SiteSet, state.Site{Number: 1, Name: "县", Realm: "x", Incarnation: 1, Trial: true})
	s.do(command.GroupSet, state.Group{Number: 10100, Name: "一组", Kind: state.TalkGroup, Precedence: fusion.Routine})
	for i, name := range []string{"zhang", "li", "wang"} {
		n := fusion.Number(10001 + i)
		s.do(command.UnitSet, state.Unit{Number: n, Name: name, Kind: state.PersonUnit})
		s.do(command.UserSet, state.UserChange{User: state.User{Name: name, Unit: n}, Secret: &state.UserSecret{Password: "$argon2id$x"}})
		s.do(command.MemberSet, state.Member{Group: 10100, Unit: n, Talk: true})
	}
	s.do(command.ContactSet, state.Contact{Unit: 10002, Mobiles: []string{"13900000002"}})
	s.do(command.ContactSet, state.Contact{Unit: 10003, Mobiles: []string{"13900000003"}})
	s.enrol("li")
	return s
}

func (s *site) end(call fusion.ID, result string) {
	delete(s.active, call)
	s.doAs(call, command.CallLog, state.CallRecord{End: state.MillisOf(s.now), Result: result})
}

func (s *site) enrol(user string) {
	hash := bytes.Repeat([]byte{user[0]}, 32)
	s.do(command.PhoneInvite, state.PhoneInviting{Invitation: state.PhoneInvitation{User: user, Uses: 1, Ends: state.MillisOf(s.now) + 1000}, Code: hash})
	s.do(command.PhoneEnrol, state.PhoneEnrolling{Code: hash, Secret: hash, Name: "手机"})
}

// newWaker makes the Waker of a node that leads.
func (s *site) newWaker() *Waker {
	return New(Config{}, Deps{
		WarningWaits: func() bool { return false },
		Trunk:        func(switchboard.CallRequest) (string, int) { return "out", 1 - len(s.active) },
		Hang:         func(id fusion.ID, _ switchboard.User) error { s.end(id, "answered"); return nil },
		Talking:      func(fusion.Number) bool { return s.speaking },
		Record:       s, Leads: func() bool { return true }, Listening: func(fusion.Number) bool { return s.listening }, Registered: func(fusion.Number) bool { return false },
		Place: func(_ switchboard.User, p switchboard.CallRequest) (switchboard.Call, error) {
			s.placed, s.active[p.ID] = append(s.placed, p), true
			return switchboard.Call{}, nil
		},
		Call: func(id fusion.ID) (switchboard.Call, bool) { return switchboard.Call{Answered: s.now}, s.active[id] },
		Push: func(_ fusion.Number, x Thing) { s.pushed = append(s.pushed, x.Kind) }, Now: func() time.Time { return s.now }, Log: slog.New(slog.DiscardHandler),
	})
}

// wantCallsAfter advances the clock, runs a round, and checks how many calls there were so far.
func (s *site) wantCallsAfter(w *Waker, d time.Duration, calls int, why string) {
	s.t.Helper()
	s.now = s.now.Add(d)
	w.round()
	if len(s.placed) != calls {
		s.t.Fatalf("%s: %d calls, want %d", why, len(s.placed), calls)
	}
}

func (s *site) flash(to ...fusion.Number) fusion.ID {
	return s.do(command.MessagePost, state.Message{From: 10001, To: to, Text: "水库泄洪", Precedence: fusion.Flash})
}

func TestATelephoneRingsOnceForOneThing(t *testing.T) {
	s := newSite(t)
	w := s.newWaker()
	s.wantCallsAfter(w, time.Second, 0, "nothing is urgent")
	s.flash(10100)
	s.wantCallsAfter(w, 5*time.Second, 0, "the page may still answer")
	s.wantCallsAfter(w, 20*time.Second, 1, "it is silent")
	if p := s.placed[0]; p.Digits != "13900000002" || p.Trunk != "out" || p.Group != 10100 {
		t.Errorf("called %+v", p)
	}
	s.wantCallsAfter(w, 5*time.Second, 1, "it rings")
	other := s.newWaker()
	s.wantCallsAfter(other, 5*time.Second, 1, "the leader died while it rang")
	clear(s.active)
	s.doAs(s.placed[0].ID, command.CallLog, state.CallRecord{ID: s.placed[0].ID, FromName: "zhang", ToDigits: "13900000002", Start: 1, End: 2, Result: "missed"})
	s.wantCallsAfter(w, 5*time.Second, 1, "nobody answered")
	s.wantCallsAfter(s.newWaker(), 5*time.Second, 1, "another node leads")
	s.flash(10002)
	s.wantCallsAfter(w, 25*time.Second, 2, "something else came")
	if s.placed[1].Group != 10100 {
		t.Errorf("the call for a personal message joins %s, want the person's own group", s.placed[1].Group)
	}
}

func TestNobodyWhoKnowsIsCalled(t *testing.T) {
	s := newSite(t)
	w := s.newWaker()
	id := s.flash(10002)
	s.listening = true
	s.wantCallsAfter(w, time.Minute, 0, "the page is there")
	s.listening = false
	s.do(command.ReceiptAdd, state.ReceiptChange{Message: id, Recipient: 10002, State: state.Delivered})
	s.wantCallsAfter(w, time.Minute, 0, "the page has received it")
	s.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10002}, Text: "晚饭", Precedence: fusion.Immediate})
	s.wantCallsAfter(w, time.Minute, 0, "it isn't that urgent")
	order := state.RollCall{ID: fusion.ID{7}, Group: 10100, Lines: 1, By: "zhang", Start: state.MillisOf(s.now), Order: "撤离", Called: []state.RollEntry{{Unit: 10002, State: state.RollAnswered}}}
	s.doAs(order.ID, command.RollCallSet, order)
	s.wantCallsAfter(w, time.Minute, 0, "the order is confirmed")
	order.ID, order.Called[0].State = fusion.ID{8}, state.RollSilent
	s.doAs(order.ID, command.RollCallSet, order)
	s.wantCallsAfter(w, 0, 1, "another order isn't confirmed")
	s.flash(10002)
	s.wantCallsAfter(w, time.Hour, 1, "too old")
}

func TestAPageThatWasAwayForAMomentMakesNothingRing(t *testing.T) {
	s := newSite(t)
	w := s.newWaker()
	s.flash(10002)
	for range 3 {
		s.listening = true
		s.wantCallsAfter(w, time.Minute, 0, "the page is there")
		s.listening = false
		s.wantCallsAfter(w, 5*time.Second, 0, "it has just gone")
	}
	s.wantCallsAfter(s.newWaker(), 5*time.Second, 0, "another node leads, and sees it for the first time")
	s.wantCallsAfter(w, 20*time.Second, 1, "it stays away")
}

func TestAPushMessageComesBeforeTheCall(t *testing.T) {
	s := newSite(t)
	w := s.newWaker()
	s.wantCallsAfter(w, 0, 0, "nothing is urgent")
	s.do(command.AlertRaise, state.Alert{Unit: 10001, Group: 10100, Text: "滑坡", Raised: state.MillisOf(s.now)})
	s.wantCallsAfter(w, time.Second, 0, "only the message")
	s.wantCallsAfter(w, time.Minute, 1, "then the call")
	if !slices.Equal(s.pushed, []Kind{Alert}) {
		t.Errorf("pushed %v", s.pushed)
	}
}

func TestMobilesTakeTurnsOnOneLine(t *testing.T) {
	s := newSite(t)
	s.enrol("wang")
	s.do(command.GroupSet, state.Group{Number: 10099, Name: "别组", Kind: state.TalkGroup, Precedence: fusion.Routine})
	w := s.newWaker()
	s.flash(10099, 10100)
	s.wantCallsAfter(w, 0, 0, "the pages may still answer")
	s.speaking = true
	for range 4 {
		s.wantCallsAfter(w, time.Minute, 1, "the desk speaks")
	}
	s.speaking = false
	w.NoteFloor(talk.FloorEvent{Talk: fusion.GroupTalk(10100), Unit: 10002})
	s.wantCallsAfter(w, turnLength-time.Second, 1, "the person has said a word")
	w.NoteFloor(talk.FloorEvent{Talk: fusion.GroupTalk(10100), Unit: 10001})
	s.wantCallsAfter(w, time.Second, 1, "the desk takes breath")
	s.wantCallsAfter(w, minPause, 1, "the turn ends")
	s.wantCallsAfter(w, roundEvery, 2, "the line is free")
	if p := s.placed[1]; p.Owner != 10003 || p.Group != 10100 {
		t.Errorf("called %+v", p)
	}
	s.end(s.placed[1].ID, "busy")
	s.wantCallsAfter(w, roundEvery, 2, "it was busy a moment ago")
	for range 4 {
		s.wantCallsAfter(w, retryAfter, 3, "it is tried again")
	}
	if len(s.active) != 1 {
		t.Error("a call was ended though nobody waits")
	}
}

func TestNobodyWaitsForALineWhereCallsAreSwitchedOff(t *testing.T) {
	s := newSite(t)
	w := s.newWaker()
	w.cfg.Lines = -1
	s.flash(10100)
	for range 2 {
		s.wantCallsAfter(w, time.Minute, 0, "calls are switched off")
	}
	if n := w.Waiting(); n != 0 {
		t.Errorf("%d people keep lines from warnings", n)
	}
}

func TestAnExerciseLeavesTheLinesToAWarning(t *testing.T) {
	s := newSite(t)
	s.do(command.SiteSet, state.Site{Number: 1, Name: "县", Realm: "x", Incarnation: 1, Trial: true, Exercise: "防台演练"})
	w, warningWaits := s.newWaker(), true
	w.deps.WarningWaits = func() bool { return warningWaits }
	s.flash(10100)
	for range 2 {
		s.wantCallsAfter(w, time.Minute, 0, "a warning needs the line")
	}
	if n := w.Waiting(); n != 0 {
		t.Errorf("%d people keep lines from warnings", n)
	}
	warningWaits = false
	s.wantCallsAfter(w, roundEvery, 1, "the warning has gone out")
}

func TestAFormerLeaderGivesItsLinesBack(t *testing.T) {
	s := newSite(t)
	w := s.newWaker()
	s.flash(10100)
	s.wantCallsAfter(w, 0, 0, "the page may still answer")
	s.wantCallsAfter(w, time.Minute, 1, "it is silent")
	w.deps.Leads = func() bool { return false }
	for _, want := range []int{1, 0} {
		if s.wantCallsAfter(w, turnLength, 1, "another node leads"); len(s.active) != want {
			t.Errorf("%d calls go on, want %d", len(s.active), want)
		}
	}
}

func TestAMobileRingsAfterItsTrunkWasDownForTenMinutes(t *testing.T) {
	s := newSite(t)
	w := s.newWaker()
	s.flash(10100)
	for passed := time.Duration(0); passed < 20*time.Minute; passed += roundEvery {
		s.now = s.now.Add(roundEvery)
		if w.round(); passed < 10*time.Minute && len(s.active) > 0 {
			s.end(s.placed[len(s.placed)-1].ID, "failed")
		}
	}
	if len(s.active) != 1 {
		t.Errorf("it was given up after %d calls", len(s.placed))
	}
}

func TestAnOrderWithoutAGroupCallsAPersonIntoTheirOwn(t *testing.T) {
	if group, err := (Thing{Kind: Order}).groupFor(rulebook.Current.View(newSite(t).mem), 10002); group != 10100 {
		t.Errorf("group %v, %v", group, err)
	}
}

func TestAMemberBeyondAnOrdersListIsCalled(t *testing.T) {
	s := newSite(t)
	w := s.newWaker()
	order := state.RollCall{ID: fusion.ID{7}, Group: 10100, Lines: 1, By: "zhang", Start: state.MillisOf(s.now),
		Order: "撤离", Message: s.flash(10100)}
	for n := range fusion.Number(state.MaxOrdered) {
		order.Called = append(order.Called, state.RollEntry{Unit: 11000 + n, State: state.RollWaiting})
	}
	s.doAs(order.ID, command.RollCallSet, order)
	s.wantCallsAfter(w, time.Second, 0, "the page may still answer")
	s.wantCallsAfter(w, time.Minute, 1, "it is silent")
}

func TestNoTelephoneRingsForAnExerciseThatHasEnded(t *testing.T) {
	s := newSite(t)
	w := s.newWaker()
	exercise := s.do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防台演练"})
	s.flash(10100)
	s.wantCallsAfter(w, time.Second, 0, "the page may still answer")
	s.do(command.ExerciseEnd, state.IDKey{ID: exercise})
	s.wantCallsAfter(w, time.Minute, 0, "the exercise has ended")
}

func TestNoTelephoneRingsForAnOrderWhoseCallingHasEnded(t *testing.T) {
	s := newSite(t)
	w := s.newWaker()
	order := state.RollCall{ID: fusion.ID{7}, Group: 10100, Lines: 1, By: "zhang", Start: state.MillisOf(s.now),
		Order: "撤离", Called: []state.RollEntry{{Unit: 10002, State: state.RollWaiting}}}
	s.doAs(order.ID, command.RollCallSet, order)
	s.wantCallsAfter(w, time.Second, 0, "the page may still answer")
	order.End, order.Cause = state.MillisOf(s.now), state.RollStopped
	s.do(command.RollCallSet, order)
	if s.wantCallsAfter(w, time.Minute, 0, "a dispatcher has stopped it"); !slices.Equal(s.pushed, []Kind{Order}) {
		t.Errorf("pushed %v", s.pushed)
	}
}

func TestAPushMessageSaysThatItsTextWasOvertaken(t *testing.T) {
	s := newSite(t)
	w := s.newWaker()
	var texts []string
	w.deps.Push = func(_ fusion.Number, x Thing) { texts = append(texts, x.Text) }
	s.flash(10100)
	s.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: "不泄洪", Precedence: fusion.Flash})
	if w.round(); len(texts) != 2 || !strings.Contains(texts[0], "此后另有") || texts[1] != "不泄洪" {
		t.Errorf("pushed %q", texts)
	}
}
