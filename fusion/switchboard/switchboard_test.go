package switchboard_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/switchboard/budget"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// line is a telephone that records what was done to it.
type line struct {
	id     fusion.ID
	caller switchboard.Caller
	board  *switchboard.Switchboard

	mu          sync.Mutex
	ringing     bool
	answered    bool
	hangUpCause switchboard.Cause
	tone        switchboard.Tone
	seat        talk.Seat
	duplex      bool
	failAnswer  bool // its caller hangs up before the answer
	transfers   []switchboard.Cause
	forwardTo   string
}

// ForwardedTo implements switchboard.Forwarder.
func (l *line) ForwardedTo() string { return l.forwardTo }

// Transferred implements switchboard.Referrer.
func (l *line) Transferred(c switchboard.Cause) {
	l.locked(func() { l.transfers = append(l.transfers, c) })
}

func (l *line) transferResults() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return fmt.Sprint(l.transfers)
}

func (l *line) ID() fusion.ID                          { return l.id }
func (l *line) Caller() switchboard.Caller             { return l.caller }
func (l *line) Unit() fusion.Number                    { return l.caller.Unit }
func (l *line) Indicate(talk.Indication)               {}
func (l *line) Outlet() voice.Outlet                   { return nil }
func (l *line) Format() codec.Params                   { return codec.Params{ID: codec.PCMA} }
func (l *line) SingleStream() bool                     { return true }
func (l *line) Begin(voice.Info) (handle int, ok bool) { return 0, true }
func (l *line) End(voice.Info, int)                    {}
func (l *line) Ringing()                               { l.locked(func() { l.ringing = true }) }
func (l *line) Play(t switchboard.Tone)                { l.locked(func() { l.tone = t }) }
func (l *line) Sit(s talk.Seat, duplex bool)           { l.locked(func() { l.seat, l.duplex = s, duplex }) }

func (l *line) locked(f func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	f()
}

func (l *line) Answer(context.Context) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.failAnswer {
		return errors.New("the caller has gone")
	}
	l.answered = true
	return nil
}

func (l *line) Hang(c switchboard.Cause) {
	l.locked(func() { l.hangUpCause = c })
	l.board.Ended(l, c)
}

func (l *line) seated() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.seat != nil
}

func (l *line) isAnswered() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.answered
}

func (l *line) cause() switchboard.Cause {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.hangUpCause
}

// seat and talks replace the real conversations. They know who is in which one.
type seat struct {
	talks *talks
	talk  fusion.Talk
}

func (s *seat) Request(talk.Request) {}
func (s *seat) Release()             {}
func (s *seat) Push(*voice.Packet)   {}
func (s *seat) Hold(bool)            {}
func (s *seat) Leave() {
	s.talks.mu.Lock()
	defer s.talks.mu.Unlock()
	s.talks.seats[s.talk]--
}

type talks struct {
	joinErr error
	mu      sync.Mutex
	seats   map[fusion.Talk]int
	closed  map[fusion.Talk]bool
	mark    *string // of the latest seat
	yields  bool    // the same
}

func (t *talks) Join(_ context.Context, k fusion.Talk, _ talk.Leg, opt talk.JoinOptions) (talk.Seat, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.joinErr != nil {
		return nil, t.joinErr
	}
	t.seats[k]++
	t.mark, t.yields = opt.Mark, opt.Yields
	return &seat{t, k}, nil
}

func (t *talks) OpenCall(id fusion.ID, _ bool) fusion.Talk { return fusion.CallTalk(id) }

func (t *talks) CloseCall(k fusion.Talk, _ string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.closed[k] = true
}

func (t *talks) count(k fusion.Talk) int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.seats[k]
}

const (
	group           fusion.Number = 10001
	otherGroup      fusion.Number = 10002
	conferenceGroup fusion.Number = 10003 // a group with a conference
	phoneA          fusion.Number = 10801
	phoneB          fusion.Number = 10802
	dutyPhone       fusion.Number = 10803
	desk1           fusion.Number = 10901
	desk2           fusion.Number = 10902
	clerk           fusion.Number = 10101 // a person at a console, without a telephone
)

// site is a switchboard under test. It is also that switchboard's Dialler, Directory and Fence.
type site struct {
	trunkLines int
	elsewhere  budget.Counts

	board *switchboard.Switchboard
	talks *talks
	ids   atomic.Uint32

	desk2HasDutyPhone  atomic.Bool
	dispatcherOffline  atomic.Bool
	dispatcherOnPhone  atomic.Bool
	exercise           string
	phones             []fusion.Number // the telephones of every position
	trunks             []string        // trunks that lead to 120
	online             fusion.Number   // another unit at a console
	allowExchangeCodes bool            // the class of service allows the codes of the exchange
	answerAtOnce       bool            // telephones answer before Dial returns
	whileDialling      func(*line)
	sharedLines        atomic.Int32 // of the trunk, as other nodes were last told
	dialDelay          time.Duration
	takeUp             func(context.Context, string) (switchboard.Line, error)
	noDutyPhone        atomic.Bool // the first position has no duty phone
	desk1Unstaffed     atomic.Bool

	mu           sync.Mutex
	dialed       []*line
	lastCallerID string
	log          []state.CallRecord

	abandoned []string // emergency numbers that nobody answered
}

func newSite(t *testing.T) *site {
	s := &site{trunks: []string{"pstn"}, talks: &talks{seats: make(map[fusion.Talk]int), closed: make(map[fusion.Talk]bool)}}
	s.board = switchboard.New(switchboard.Config{PickUp: "*8"}, switchboard.Deps{
		Talks: s.talks, Dialler: s, Directory: s, Fence: s, Log: slog.New(slog.DiscardHandler), NewID: s.newID,
		Record: func(r state.CallRecord) { s.mu.Lock(); s.log = append(s.log, r); s.mu.Unlock() },
		TakeUp: func(ctx context.Context, carried string) (switchboard.Line, error) { return s.takeUp(ctx, carried) },

		Lines:     func(string) (int, budget.Counts) { return s.trunkLines, s.elsewhere },
		Dialling:  func() { s.sharedLines.Store(int32(s.board.HeldLines()["pstn"][budget.Notice])) },
		OnPhone:   func(n fusion.Number) bool { return n == dispatcher.Unit && s.dispatcherOnPhone.Load() },
		Abandoned: func(c switchboard.Call) { s.abandoned = append(s.abandoned, c.Digits) },
	})
	t.Cleanup(s.board.Close)
	return s
}

func (s *site) newID() fusion.ID {
	n := s.ids.Add(1)
	return fusion.ID{0: 9, 14: byte(n >> 8), 15: byte(n)}
}

func (s *site) call(c switchboard.Caller, digits string) *line {
	l := &line{id: s.newID(), caller: c, board: s.board}
	s.board.Incoming(l, digits)
	synctest.Wait()
	return l
}

func (s *site) Dial(_ context.Context, to switchboard.Target) (switchboard.Line, error) {
	time.Sleep(s.dialDelay)
	s.mu.Lock()
	defer s.mu.Unlock()
	l := &line{id: s.newID(), caller: switchboard.Caller{Unit: to.Unit, Digits: to.Digits, Trunk: to.Trunk}, board: s.board}
	s.dialed, s.lastCallerID = append(s.dialed, l), to.From
	if s.answerAtOnce {
		s.board.Answered(l, false)
	}
	if s.whileDialling != nil {
		s.whileDialling(l)
	}
	return l, nil
}

func (s *site) lastDialled() *line {
	synctest.Wait()
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.dialed) == 0 {
		return nil
	}
	return s.dialed[len(s.dialed)-1]
}

func (s *site) records() []state.CallRecord {
	synctest.Wait()
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.log
}

func (s *site) Registered(n fusion.Number) bool { return n >= phoneA && n <= dutyPhone }
func (s *site) Extension(n fusion.Number) bool  { return s.Registered(n) }
func (s *site) Online(n fusion.Number) bool {
	return n == clerk || n == s.online || n == dispatcher.Unit && !s.dispatcherOffline.Load()
}
func (s *site) Colleagues(by, at fusion.Number) bool { return by != dutyPhone && at != desk2 }
func (s *site) Staffed() []fusion.Number {
	if s.desk1Unstaffed.Load() {
		return []fusion.Number{desk2}
	}
	return []fusion.Number{desk1, desk2}
}
func (s *site) Phones(fusion.Number) []fusion.Number { return s.phones }
func (s *site) Name(n fusion.Number) string          { return n.String() }

func (s *site) Resolve(digits string) (switchboard.DestKind, fusion.Number, bool) {
	n, err := fusion.ParseNumber(digits, 1)
	switch {
	case err != nil:
	case n < 10100:
		return switchboard.ToGroup, n, true
	case n >= desk1 && n <= desk2:
		return switchboard.ToPosition, n, true
	case n <= dutyPhone:
		return switchboard.ToUnit, n, true
	}
	return 0, 0, false
}

func (s *site) TrunkEntry(_, digits string) (fusion.Number, bool) {
	if digits == "0902" {
		return desk2, true
	}
	return desk1, true
}

func (s *site) Membership(unit, g fusion.Number) (talk.JoinOptions, error) {
	if g == otherGroup {
		return talk.JoinOptions{}, fusion.E(fusion.NotAllowed, "not_member", "")
	}
	return talk.JoinOptions{Name: unit.String(), MayTalk: true}, nil
}

func (s *site) Duplex(g fusion.Number) bool { return g == conferenceGroup }

func (s *site) Class(unit fusion.Number) switchboard.Class {
	if s.allowExchangeCodes {
		return switchboard.Class{Name: "codes", Prefixes: []switchboard.Prefix{{Digits: "*", Trunk: "pstn"}}}
	}
	if unit == phoneA || unit == dutyPhone {
		return switchboard.Class{Name: "county", Prefixes: []switchboard.Prefix{{Digits: "9", Trunk: "pstn", Strip: 1}, {Digits: "67", Trunk: "pstn", Strip: 2}}, Minutes: 5}
	}
	return switchboard.Class{}
}

func (s *site) Emergency(dialled string) (string, []string) {
	switch strings.TrimPrefix(dialled, "9") {
	case "119":
		return "119", []string{"satellite", "pstn"}
	case "120":
		return "120", s.trunks
	}
	return "", nil
}

func (s *site) DutyPhone(p fusion.Number) fusion.Number {
	if p == desk1 && !s.noDutyPhone.Load() || s.desk2HasDutyPhone.Load() {
		return dutyPhone
	}
	return 0
}

func (s *site) Overflow(p fusion.Number) fusion.Number {
	if p == desk1 {
		return desk2
	}
	return 0
}

func (s *site) onlyCall(t *testing.T) switchboard.Call {
	t.Helper()
	synctest.Wait()
	list := s.board.Calls()
	if len(list) != 1 {
		t.Fatalf("%d calls: %+v", len(list), list)
	}
	return list[0]
}

var dispatcher = switchboard.User{Name: "zhang", Unit: 10100, Position: desk1}

func TestAnExtensionIsPutIntoTheGroupItDials(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		l := s.call(switchboard.Caller{Unit: phoneA}, "0001")
		if c := s.onlyCall(t); c.Status != switchboard.StatusInGroup || !l.seated() || l.duplex || l.tone != switchboard.GroupJoined {
			t.Fatalf("%+v, tone %q", c, l.tone)
		}
		l.Hang(switchboard.Normal)
		if len(s.board.Calls()) != 0 || s.talks.count(fusion.GroupTalk(group)) != 0 || s.records()[0].Result != "answered" {
			t.Error("the call did not end")
		}
	})
}

func TestAGroupThatOneMayNotJoinRefuses(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		if l := s.call(switchboard.Caller{Unit: phoneA}, "0002"); l.cause() != switchboard.NotAllowed || l.answered {
			t.Errorf("hung %q", l.cause())
		}
	})
}

func TestACallFromOutsideWaitsAtAPositionAndNeverEntersAGroupByItself(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		l := s.call(switchboard.Caller{Digits: "13800000000", Trunk: "pstn"}, "0001")
		c := s.onlyCall(t)
		if c.Status != switchboard.StatusQueued || c.Position != desk1 || l.answered || !c.Outside() {
			t.Fatalf("%+v", c)
		}
		if err := s.board.Admit(c.ID, dispatcher, group); err != nil {
			t.Fatal(err)
		}
		if c := s.onlyCall(t); c.Status != switchboard.StatusInGroup || c.By != "zhang" ||
			s.talks.count(fusion.GroupTalk(group)) != 1 {
			t.Fatalf("%+v", c)
		}
		if err := s.board.Dismiss(c.ID); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		if s.talks.count(fusion.GroupTalk(group)) != 0 || l.cause() != switchboard.Normal {
			t.Error("the dismissed line is still in the group, or wasn't hung up")
		}
	})
}

func TestAnUnansweredCallRingsTheDutyPhoneThenTheNextPositionAndIsNeverCutOff(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		l := s.call(switchboard.Caller{Digits: "1", Trunk: "pstn"}, "110")
		time.Sleep(16 * time.Second)
		dutyLine := s.lastDialled()
		if dutyLine == nil || dutyLine.caller.Unit != dutyPhone {
			t.Fatal("the duty phone did not ring")
		}
		time.Sleep(61 * time.Second)
		if c := s.onlyCall(t); c.Position != desk2 || c.Status != switchboard.StatusQueued ||
			dutyLine.cause() != switchboard.NoAnswer {
			t.Fatalf("%+v", c)
		}
		time.Sleep(time.Hour)
		if s.onlyCall(t).Status != switchboard.StatusQueued || l.cause() != "" {
			t.Error("a caller who waits was cut off")
		}
		l.Hang(switchboard.Normal) // the caller gives up
		if r := s.records(); len(r) != 1 || r[0].Result != "missed" || !r[0].Outside {
			t.Errorf("%+v", r)
		}
	})
}

func TestACallRingsWhereSomebodyIs(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.noDutyPhone.Store(true)
		s.call(switchboard.Caller{Digits: "1", Trunk: "pstn"}, "110")
		if c := s.onlyCall(t); c.Position != desk1 {
			t.Fatalf("%+v", c)
		}
		s.desk1Unstaffed.Store(true) // the dispatcher logs out while it rings
		time.Sleep(3 * time.Second)
		if c := s.onlyCall(t); c.Position != desk2 || c.Status != switchboard.StatusQueued {
			t.Errorf("it waits where nobody hears it: %+v", c)
		}
		s.board.Close()
	})
	// A new call to a position without a dispatcher rings the duty phone at once.
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.desk1Unstaffed.Store(true)
		s.call(switchboard.Caller{Digits: "1", Trunk: "pstn"}, "110")
		if dutyLine := s.lastDialled(); dutyLine == nil || dutyLine.caller.Unit != dutyPhone {
			t.Error("nobody is at the console, and the duty phone doesn't ring at once")
		}
	})
}

func TestTheDutyPhoneAnswersAQueuedCall(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		l := s.call(switchboard.Caller{Digits: "1", Trunk: "pstn"}, "110")
		time.Sleep(16 * time.Second)
		dutyLine := s.lastDialled()
		s.board.Answered(dutyLine, false)
		if c := s.onlyCall(t); c.Status != switchboard.StatusAnswered || !l.seated() || !dutyLine.seated() || !l.duplex {
			t.Fatalf("%+v", c)
		}
		dutyLine.Hang(switchboard.Normal)
		synctest.Wait()
		if l.cause() == "" || len(s.board.Calls()) != 0 {
			t.Error("the call goes on after the duty phone has hung up")
		}
	})
}

type radioLine struct{ *line }

func (radioLine) HalfDuplex() {}

func TestAConsoleTalksToARadioByTheKey(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		l := &line{id: s.newID(), caller: switchboard.Caller{Digits: "1", Trunk: "pstn"}, board: s.board}
		s.board.Incoming(radioLine{l}, "110")
		synctest.Wait()
		c, err := s.board.Answer(s.onlyCall(t).ID, dispatcher)
		if synctest.Wait(); err != nil || !c.Floor || !l.seated() || l.duplex {
			t.Errorf("%+v %v", c, err)
		}
	})
}

func TestAConsoleAnswersHoldsAndResumes(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		l := s.call(switchboard.Caller{Digits: "1", Trunk: "pstn"}, "110")
		c, err := s.board.Answer(s.onlyCall(t).ID, dispatcher)
		if err != nil || c.Talk.IsZero() {
			t.Fatalf("%+v %v", c, err)
		}
		synctest.Wait()
		if !l.answered || !l.seated() {
			t.Fatal("the line was not answered")
		}
		if _, err := s.board.Answer(c.ID, dispatcher); fusion.FaultOf(err) != fusion.Conflict {
			t.Errorf("answered twice: %v", err)
		}
		if err := s.board.Hold(c.ID); err != nil || l.tone != switchboard.OnHold || l.seated() {
			t.Errorf("hold: %v, tone %q", err, l.tone)
		}
		if err := s.board.Resume(c.ID); err != nil || !l.seated() {
			t.Errorf("resume: %v", err)
		}
		if err := s.board.Hang(c.ID, dispatcher); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		if !s.talks.closed[c.Talk] || l.cause() != switchboard.Normal {
			t.Error("the conversation stays open")
		}
	})
}

func TestATransferThatNobodyAnswersComesBack(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		l := s.call(switchboard.Caller{Digits: "1", Trunk: "pstn"}, "110")
		c, _ := s.board.Answer(s.onlyCall(t).ID, dispatcher)
		synctest.Wait()
		if err := s.board.HandOn(c.ID, dispatcher, switchboard.TransferTo{Number: phoneB}); err != nil {
			t.Fatal(err)
		}
		if n := s.onlyCall(t); n.ID == c.ID || n.Status != switchboard.StatusRinging || n.To != phoneB {
			t.Fatalf("%+v", n)
		}
		time.Sleep(46 * time.Second)
		if n := s.onlyCall(t); n.Status != switchboard.StatusQueued || n.Position != desk1 || l.cause() != "" {
			t.Fatalf("%+v", n)
		}
	})
}

func TestATransferIsAnswered(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		l := s.call(switchboard.Caller{Digits: "1", Trunk: "pstn"}, "110")
		c, _ := s.board.Answer(s.onlyCall(t).ID, dispatcher)
		synctest.Wait()
		if err := s.board.HandOn(c.ID, dispatcher, switchboard.TransferTo{Number: phoneB}); err != nil {
			t.Fatal(err)
		}
		s.board.Answered(s.lastDialled(), false)
		if n := s.onlyCall(t); n.Status != switchboard.StatusAnswered || !l.seated() || !s.lastDialled().seated() {
			t.Fatalf("%+v", n)
		}
	})
}

func TestOutgoingCallsNeedAClassOfService(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		if l := s.call(switchboard.Caller{Unit: phoneB}, "913800000000"); l.cause() != switchboard.NotAllowed {
			t.Errorf("no class: hung %q", l.cause())
		}
		a := s.call(switchboard.Caller{Unit: phoneA}, "913800000000")
		out := s.lastDialled()
		if out == nil || out.caller.Digits != "13800000000" || out.caller.Trunk != "pstn" {
			t.Fatalf("dialled %+v", out)
		}
		if l := s.call(switchboard.Caller{Unit: phoneA}, "913811111111"); l.cause() != switchboard.BusyHere {
			t.Errorf("one call at a time: hung %q", l.cause())
		}
		s.board.Answered(out, false)
		synctest.Wait()
		if !a.seated() || !out.seated() {
			t.Fatal("not bridged")
		}
		time.Sleep(6 * time.Minute)
		if a.cause() != switchboard.Normal {
			t.Error("the call lasts longer than its class allows")
		}
	})
}

// A line that stays in a group or at another node no longer needs an outside line, so others of the class may
// have one.
func TestACallThatHasNoLineOutsideAnyMoreTakesNoPlaceOfItsClass(t *testing.T) {
	for name, leave := range map[string]func(*site, fusion.ID) error{
		"admitted": func(s *site, id fusion.ID) error { return s.board.Admit(id, dispatcher, group) },
		"handed on": func(s *site, id fusion.ID) error {
			return s.board.HandOn(id, dispatcher, switchboard.TransferTo{Number: phoneB})
		},
		"yielded": func(s *site, id fusion.ID) error { s.board.Yield(id, switchboard.Moved); return nil },
	} {
		bubble.Test(t, func(t *testing.T) {
			s := newSite(t)
			s.call(switchboard.Caller{Unit: phoneA}, "913800000000")
			out := s.lastDialled()
			s.board.Answered(out, false)
			if err := leave(s, s.onlyCall(t).ID); err != nil {
				t.Fatal(err)
			}
			synctest.Wait()
			if out.cause() == "" {
				t.Errorf("%s: the line outside is still there", name)
			}
			l := s.call(switchboard.Caller{Unit: dutyPhone}, "912345")
			if next := s.lastDialled(); l.cause() != "" || next.caller.Digits != "12345" {
				t.Errorf("%s: the next of the class was hung up as %q", name, l.cause())
			}
		})
	}
}

// The outside line remains when its telephone transfers it, and still counts against the class.
func TestALineOutsideThatIsHandedOnKeepsItsPlace(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		a := s.call(switchboard.Caller{Unit: phoneA}, "913800000000")
		s.board.Answered(s.lastDialled(), false)
		synctest.Wait()
		s.board.Transfer(a, phoneB.String())
		s.board.Answered(s.lastDialled(), false)
		if l := s.call(switchboard.Caller{Unit: dutyPhone}, "912345"); a.cause() != switchboard.Normal ||
			l.cause() != switchboard.BusyHere {
			t.Errorf("hung up as %q; the next of the class as %q", a.cause(), l.cause())
		}
	})
}

func TestALineFromOutsideCannotTransferItself(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		l := s.call(switchboard.Caller{Digits: "1", Trunk: "pstn"}, "110")
		s.board.Transfer(l, "0801")
		if s.lastDialled() != nil || s.onlyCall(t).Status != switchboard.StatusQueued {
			t.Error("a caller from outside reached an extension by itself")
		}
	})
}

func TestADispatcherCallsANumberIntoAGroup(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		if _, err := s.board.Place(dispatcher, switchboard.CallRequest{Digits: "120", Trunk: "pstn", Group: group}); err != nil {
			t.Fatal(err)
		}
		out := s.lastDialled()
		s.board.Answered(out, true)
		if s.onlyCall(t).Status != switchboard.StatusDialling {
			t.Error("a line that only rings counts as answered")
		}
		s.board.Answered(out, false)
		if c := s.onlyCall(t); c.Status != switchboard.StatusInGroup || c.Group != group || !out.seated() {
			t.Errorf("%+v", c)
		}
	})
}

func TestAPrivateCallToAConsole(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		c, err := s.board.Place(dispatcher, switchboard.CallRequest{To: clerk, Floor: true})
		if err != nil || !c.Floor {
			t.Fatalf("%+v %v", c, err)
		}
		if _, err := s.board.Answer(c.ID, switchboard.User{Name: "wang", Unit: 10777}); fusion.FaultOf(err) != fusion.NotAllowed {
			t.Errorf("somebody else answered: %v", err)
		}
		got, err := s.board.Answer(c.ID, switchboard.User{Name: "li", Unit: clerk})
		if err != nil || got.Talk.IsZero() || got.Status != switchboard.StatusAnswered {
			t.Errorf("%+v %v", got, err)
		}
	})
}

func TestACallerWhoHasGoneWhenAnsweredEndsTheCall(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		l := &line{id: s.newID(), caller: switchboard.Caller{Unit: phoneA}, board: s.board, failAnswer: true}
		s.board.Incoming(l, "0001")
		synctest.Wait()
		if len(s.board.Calls()) != 0 {
			t.Error("the call goes on without its caller")
		}
	})
}

func TestAConsoleIsCalledIntoAGroupAndJoinsByItself(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		var told []switchboard.Status
		defer s.board.Subscribe(func(c switchboard.Call) { told = append(told, c.Status) })()
		c, err := s.board.Place(dispatcher, switchboard.CallRequest{To: clerk, Group: group})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := s.board.PickUp(c.ID, switchboard.User{Name: "wang", Unit: 10777}); fusion.FaultOf(err) != fusion.Conflict {
			t.Errorf("picking up somebody else's invitation: got %v, want a conflict", err)
		}
		if _, err := s.board.Answer(c.ID, switchboard.User{Name: "li", Unit: clerk}); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		if want := []switchboard.Status{switchboard.StatusDialling, switchboard.StatusInGroup, switchboard.StatusEnded}; !slices.Equal(told, want) {
			t.Errorf("%v, want %v", told, want)
		}
	})
}
