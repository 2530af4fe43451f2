package floor

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// scenario drives one floor through chained calls, and keeps the outputs of the last one.
type scenario struct {
	t     *testing.T
	floor *Machine
	now   time.Time
	out   []Output
}

const (
	zhang = iota + 1 // ordinary users
	li
	wang
	desk    // the dispatcher
	monitor // listens in
)

func burstID(n int) fusion.ID { return fusion.ID{0: 'b', 1: byte(n)} }

func newScenario(t *testing.T, change func(*Config), who ...int) *scenario {
	cfg := DefaultConfig()
	cfg.Group = 10100
	if change != nil {
		change(&cfg)
	}
	s := &scenario{t: t, floor: New(cfg, 7), now: epochStart}
	for _, n := range who {
		s.join(n)
	}
	return s
}

func (s *scenario) join(n int) *scenario {
	return s.handle(Input{Kind: Join, Who: Participant{ID: seatID(n), Unit: fusion.Number(10000 + n), MayTalk: n != monitor, Dispatcher: n >= desk, Monitor: n == monitor}})
}

func (s *scenario) handle(in Input) *scenario {
	s.out = slices.Clone(s.floor.Handle(s.now, in))
	return s
}

// on sends a routine input from the seat who. A burst of 0 means no burst ID.
func (s *scenario) on(k Kind, who, burst int) *scenario {
	in := Input{Kind: k, Seat: seatID(who), Precedence: fusion.Routine}
	if burst > 0 {
		in.Burst = burstID(burst)
	}
	return s.handle(in)
}

func (s *scenario) wait(d time.Duration) *scenario {
	s.now = s.now.Add(d)
	s.out = slices.Clone(s.floor.Tick(s.now))
	return s
}

// expect compares the last outputs, in order, with lines such as "floor_granted→1 b2". In them, →1 is the
// recipient's seat, b2 the burst, #4 a deny or revoke cause, and 1/2 the queue's position and length.
func (s *scenario) expect(want ...string) *scenario {
	s.t.Helper()
	var got []string
	for _, o := range s.out {
		line := o.Type.String()
		if !o.To.IsZero() {
			line += fmt.Sprintf("→%d", o.To[1])
		}
		switch o.Type {
		case BurstStart, FloorGranted, FloorTaken, MediaTail:
			line += fmt.Sprintf(" b%d", o.Burst[1])
		case BurstEnd:
			line += fmt.Sprintf(" b%d %v", o.Burst[1], o.Ended)
			if o.Cut {
				line += " cut"
			}
		case FloorDeny:
			line += fmt.Sprintf(" #%d", o.Deny)
		case FloorRevoke:
			line += fmt.Sprintf(" #%d %v", o.Revoked, o.Grace)
		case QueuePositionInfo:
			line += fmt.Sprintf(" %d/%d", o.Position, o.Waiting)
		}
		got = append(got, line)
	}
	if !slices.Equal(got, want) {
		s.t.Fatalf("got\n  %s\nwant\n  %s", strings.Join(got, "\n  "), strings.Join(want, "\n  "))
	}
	return s
}

func TestOneTalksTheOthersListen(t *testing.T) {
	s := newScenario(t, nil, zhang, li, monitor)
	s.on(Request, zhang, 1).expect("burst_start b1", "floor_granted→1 b1", "floor_taken→2 b1", "floor_taken→5 b1")
	if o := s.out[1]; o.Left != time.Minute || !o.Indicator.Has(NormalCall|QueueingSupported) {
		t.Fatalf("granted %+v", o)
	}
	if o := s.out[2]; o.Unit != 10001 || !o.MayRequest || o.Seq != s.out[3].Seq || s.out[3].MayRequest {
		t.Fatalf("taken %+v %+v", o, s.out[3])
	}
	s.on(Media, zhang, 0).expect()
	s.on(Release, zhang, 1).expect("burst_end b1 released", "floor_idle→1", "floor_idle→2", "floor_idle→5")
	if got := len(s.floor.Participants()); got != 2 {
		t.Fatalf("%d are listed", got)
	}
}

func TestLateEntrantHearsWhoTalks(t *testing.T) {
	s := newScenario(t, nil, zhang, li)
	s.on(Request, zhang, 1).join(wang).expect("floor_taken→3 b1")
}

func TestQueueGoesByRankThenArrivalAndEverybodyIsTold(t *testing.T) {
	s := newScenario(t, nil, zhang, li, wang, desk)
	s.on(Request, zhang, 1)
	s.on(Request, li, 2).expect("queue_position_info→2 1/1")
	s.handle(Input{Kind: Request, Seat: seatID(wang), Burst: burstID(3), Precedence: fusion.Immediate}).expect("queue_position_info→3 1/2", "queue_position_info→2 2/2")
	s.on(Release, zhang, 1).expect("burst_end b1 released", "burst_start b3", "floor_granted→3 b3", "floor_taken→1 b3", "floor_taken→2 b3", "floor_taken→4 b3", "queue_position_info→2 1/1")
	s.on(Release, li, 2).expect("floor_taken→2 b3")
	s.on(Release, wang, 3).expect("burst_end b3 released", "floor_idle→1", "floor_idle→2", "floor_idle→3", "floor_idle→4")
}

func TestFlashTakesTheFloorAndTheTailGoesOut(t *testing.T) {
	s := newScenario(t, nil, zhang, li)
	s.on(Request, zhang, 1).on(Media, zhang, 0)
	s.handle(Input{Kind: Request, Seat: seatID(li), Burst: burstID(2), Precedence: fusion.Flash}).expect("floor_revoke→1 #4 500ms", "queue_position_info→2 1/1")
	if !s.floor.Forwards(seatID(zhang)) || s.floor.Seat(s.now, seatID(zhang)) != PendingFloorRevoke {
		t.Fatal("the revoked talker isn't heard during the grace time")
	}
	s.wait(500*time.Millisecond).expect("burst_end b1 preempted", "burst_start b2", "floor_granted→2 b2", "floor_taken→1 b2")
	s.on(Media, zhang, 0).expect("media_tail→1 b1")
}

func TestBreakInGoesBeforePrecedenceNotBeforeEmergency(t *testing.T) {
	s := newScenario(t, nil, zhang, li, desk)
	s.handle(Input{Kind: Request, Seat: seatID(zhang), Burst: burstID(1), Precedence: fusion.FlashOverride})
	s.on(BreakIn, desk, 2).expect("floor_revoke→1 #4 500ms", "queue_position_info→4 1/1")
	s.on(EmergencyRaise, li, 3).expect("floor_revoke→1 #4 0s", "burst_end b1 preempted cut", "burst_start b3", "floor_granted→2 b3", "floor_taken→1 b3", "floor_taken→4 b3")
	s.on(BreakIn, zhang, 4).expect("floor_deny→1 #255")
	s.handle(Input{Kind: EmergencyClear, Unit: 10002}).expect("floor_revoke→2 #4 500ms")
	s.on(Release, li, 3).expect("burst_end b3 preempted", "burst_start b2", "floor_granted→4 b2", "floor_taken→1 b2", "floor_taken→2 b2")
}

func TestEmergencyIsGrantedInTheCallThatRaisesIt(t *testing.T) {
	s := newScenario(t, nil, zhang, li, wang)
	s.on(Request, zhang, 1).on(Request, wang, 2)
	s.on(EmergencyRaise, li, 3).expect("floor_revoke→1 #4 0s", "burst_end b1 preempted cut", "burst_start b3", "floor_granted→2 b3", "floor_taken→1 b3", "floor_taken→3 b3")
	if o := s.out[4]; !o.Emergency || !o.Indicator.Has(EmergencyCall) {
		t.Fatalf("taken %+v", o)
	}
	s.on(Media, zhang, 0).expect("media_discard→1", "floor_revoke→1 #3 0s")
	s.on(Media, zhang, 0).expect("media_discard→1")
	s.on(EmergencyRaise, wang, 4).expect("queue_position_info→3 1/1")
}

// A second emergency waits for the first, which then has a talk limit: bounded, whatever the first one does.
func TestSecondEmergencyGetsThroughInBoundedTime(t *testing.T) {
	s := newScenario(t, nil, zhang, li)
	s.on(EmergencyRaise, zhang, 1)
	limit := s.floor.cfg.TalkLimit + s.floor.cfg.RevokeGrace + 2*time.Second
	for range 3 * 60 { // the only emergency may go on beyond the limit
		s.wait(time.Second).on(Media, zhang, 0)
	}
	s.on(EmergencyRaise, li, 2)
	for from := s.now; ; {
		if h, _ := s.floor.Holder(); h.Seat == seatID(li) {
			return
		}
		if s.now.Sub(from) > limit {
			t.Fatalf("not granted within %v", limit)
		}
		s.wait(100*time.Millisecond).on(Media, zhang, 0)
	}
}

// The talk limit here is longer than the queue's timeout.
func TestAnEmergencyIsNeverCancelledForWaitingLong(t *testing.T) {
	s := newScenario(t, func(c *Config) { c.TalkLimit = 3 * time.Minute }, zhang, li, wang)
	s.on(EmergencyRaise, zhang, 1).on(EmergencyRaise, li, 2).on(EmergencyRaise, wang, 3)
	heard := make(map[string]bool)
	for range 10 * 60 {
		s.wait(time.Second)
		if h, ok := s.floor.Holder(); ok {
			heard[fmt.Sprint(h.Seat)] = true
			s.handle(Input{Kind: Media, Seat: h.Seat})
		}
	}
	if len(heard) != 3 {
		t.Errorf("%d of three emergencies were heard within ten minutes", len(heard))
	}
}

func TestEmergencyOutlivesTheLegAndIsClearedByUnit(t *testing.T) {
	s := newScenario(t, nil, zhang, li)
	s.handle(Input{Kind: EmergencyRaise, Seat: seatID(zhang)}).expect()
	s.on(Leave, zhang, 0).join(zhang)
	if got := s.floor.Emergencies(); len(got) != 1 || got[0] != 10001 {
		t.Fatalf("emergencies %v", got)
	}
	s.on(Request, li, 1)
	s.on(Request, zhang, 2).expect("floor_revoke→2 #4 0s", "burst_end b1 preempted cut", "burst_start b2", "floor_granted→1 b2", "floor_taken→2 b2")
	s.handle(Input{Kind: EmergencyClear, Unit: 10001}).expect("floor_taken→2 b2")
	if len(s.floor.Emergencies()) != 0 || s.out[0].Indicator.Has(EmergencyCall) {
		t.Fatal("not cleared")
	}
}

func TestForceClearEmptiesFloorAndQueue(t *testing.T) {
	s := newScenario(t, nil, zhang, li, wang)
	s.on(Request, zhang, 1).on(Request, li, 2)
	s.handle(Input{Kind: ForceClear}).expect("queue_cancel→2", "floor_revoke→1 #7 0s", "burst_end b1 forced cut", "floor_idle→1", "floor_idle→2", "floor_idle→3")
	s.on(Request, zhang, 3).expect("floor_deny→1 #4")
	if s.out[0].Retry != s.floor.cfg.RetryAfter {
		t.Fatalf("retry after %v", s.out[0].Retry)
	}
	s.on(Request, li, 4).expect("burst_start b4", "floor_granted→2 b4", "floor_taken→1 b4", "floor_taken→3 b4")
}

func TestTalkLimitWarnsThenRevokes(t *testing.T) {
	s := newScenario(t, nil, zhang, li)
	s.on(Request, zhang, 1).wait(time.Second).on(Media, zhang, 0)
	talk := func(d time.Duration) {
		for end := s.now.Add(d); s.now.Before(end); {
			s.wait(time.Second)
			if len(s.out) > 0 {
				return
			}
			s.on(Media, zhang, 0)
		}
	}
	talk(time.Hour)
	s.expect("talk_warning→1")
	if s.out[0].Left != 10*time.Second || s.now != epochStart.Add(51*time.Second) {
		t.Fatalf("warned at %v with %v left", s.now.Sub(epochStart), s.out[0].Left)
	}
	s.on(Media, zhang, 0)
	talk(time.Hour)
	s.expect("floor_revoke→1 #2 500ms")
	s.wait(time.Second).expect("burst_end b1 too_long", "floor_idle→1", "floor_idle→2")
	s.on(Request, zhang, 2).expect("floor_deny→1 #4")
}

func TestSilentTalkerLosesTheFloor(t *testing.T) {
	s := newScenario(t, nil, zhang, li)
	s.on(Request, zhang, 1).wait(4*time.Second).expect("floor_revoke→1 #255 0s", "burst_end b1 silent cut", "floor_idle→1", "floor_idle→2")
}

func TestLostReleaseDoesNotBlockTheNextPress(t *testing.T) {
	s := newScenario(t, nil, zhang, li)
	s.on(Request, zhang, 1)
	s.on(Request, zhang, 2).expect("burst_end b1 released", "burst_start b2", "floor_granted→1 b2", "floor_taken→2 b2")
	s.on(Release, zhang, 1).expect("floor_taken→1 b2") // the late release of b1 doesn't end b2
	s.on(Request, zhang, 2).expect("floor_granted→1 b2")
}

func TestRightWithdrawnStopsTheBurstAtOnce(t *testing.T) {
	s := newScenario(t, nil, zhang, li)
	s.on(Request, zhang, 1)
	s.on(Revoke, zhang, 0).expect("floor_revoke→1 #3 0s", "burst_end b1 withdrawn cut", "floor_idle→1", "floor_idle→2")
	s.on(Request, zhang, 2).expect("floor_deny→1 #5")
	s.on(EmergencyRaise, zhang, 3).expect("floor_deny→1 #5")
}

func TestBroadcastEndsWhenItsTalkerLetsGo(t *testing.T) {
	s := newScenario(t, func(c *Config) { c.Kind = Broadcast }, desk, zhang)
	s.on(Request, desk, 1).expect("burst_start b1", "floor_granted→4 b1", "floor_taken→1 b1")
	if o := s.out[2]; o.MayRequest || !o.Indicator.Has(BroadcastCall) {
		t.Fatalf("taken %+v", o)
	}
	s.on(Request, zhang, 2).expect("floor_deny→1 #5")
	s.on(Release, desk, 1).expect("burst_end b1 released", "floor_idle→4", "floor_idle→1", "call_end→4", "call_end→1")
}

func TestPrivateCallEndsWithEitherSide(t *testing.T) {
	s := newScenario(t, func(c *Config) { c.Kind, c.DenyAlone = Private, true }, zhang)
	s.on(Request, zhang, 1).expect("floor_deny→1 #3")
	s.join(li).join(monitor).on(Request, zhang, 2).expect("burst_start b2", "floor_granted→1 b2", "floor_taken→2 b2", "floor_taken→5 b2")
	s.on(Leave, li, 0).expect("burst_end b2 call_ended", "call_end→1", "call_end→5")
	s.on(Request, zhang, 3).expect("floor_deny→1 #255")
}

func TestMonitorIsGrantedNothingButABreakIn(t *testing.T) {
	s := newScenario(t, nil, zhang, monitor)
	s.on(Request, monitor, 1).expect("floor_deny→5 #5")
	s.on(Request, zhang, 2).on(BreakIn, monitor, 3).expect("floor_revoke→1 #4 500ms", "queue_position_info→5 1/1")
	s.on(Release, zhang, 2).expect("burst_end b2 preempted", "burst_start b3", "floor_granted→5 b3", "floor_taken→1 b3")
}

func TestPatchHasOneFloorAndParts(t *testing.T) {
	a, b := newScenario(t, nil, zhang, li), newScenario(t, func(c *Config) { c.Group = 10200 }, wang)
	both := Participant{ID: seatID(9), Unit: 10002, MayTalk: true} // Li is in the other group too
	b.handle(Input{Kind: Join, Who: both})
	a.on(Request, zhang, 1)
	b.handle(Input{Kind: Request, Seat: seatID(wang), Burst: burstID(2), Precedence: fusion.Immediate})
	ca, cb := a.floor.Config(), b.floor.Config()

	m, out := Merge(DefaultConfig(), 8, a.now, a.floor, b.floor)
	p := &scenario{t: t, floor: m, now: a.now, out: slices.Clone(out)}
	p.expect("floor_revoke→1 #4 0s", "burst_end b1 superseded cut", "floor_taken→1 b2", "floor_taken→2 b2")
	if got := m.Hears(); !slices.Equal(got, []fusion.ID{seatID(zhang), seatID(li), seatID(wang)}) {
		t.Fatalf("hear: %v", got)
	}
	p.handle(Input{Kind: Request, Seat: seatID(9), Burst: burstID(3), Precedence: fusion.Routine}).
		expect("queue_position_info→9 1/1")
	p.on(Request, li, 4).expect("queue_position_info→2 1/1") // one participant, one place

	ms, out := m.Part(9, p.now, ca, cb)
	p.out = slices.Clone(out)
	p.expect("burst_start b4", "floor_granted→2 b4", "floor_taken→1 b4", "floor_taken→9 b2")
	if h, _ := ms[1].Holder(); h.Burst != burstID(2) || ms[0].Config().Group != 10100 {
		t.Fatalf("the talker's group has %+v", h)
	}
}

func TestNewArbiterTakesOverWhoIsOnTheAir(t *testing.T) {
	s := &scenario{t: t, floor: Resume(DefaultConfig(), 9, epochStart), now: epochStart}
	s.join(zhang).join(li).join(wang).expect()
	s.on(Request, li, 1).expect("queue_position_info→2 1/1")
	s.on(Carry, zhang, 2).expect("floor_granted→1 b2", "floor_taken→2 b2", "floor_taken→3 b2")
	s.handle(Input{Kind: Carry, Seat: seatID(wang), Burst: burstID(3), Precedence: fusion.Flash}).expect("floor_revoke→1 #4 0s", "burst_end b2 superseded cut", "floor_granted→3 b3", "floor_taken→1 b3", "floor_taken→2 b3")
	s.on(Carry, zhang, 2).expect("floor_revoke→1 #4 0s", "burst_end b2 superseded cut")
}

func TestNewArbiterGrantsOnlyEmergenciesUntilItHasSettled(t *testing.T) {
	s := &scenario{t: t, floor: Resume(DefaultConfig(), 9, epochStart), now: epochStart}
	s.join(zhang).join(li)
	s.on(Request, li, 1).expect("queue_position_info→2 1/1")
	s.wait(999 * time.Millisecond).expect()
	s.wait(time.Millisecond).expect("burst_start b1", "floor_granted→2 b1", "floor_taken→1 b1")

	// The wait ends early when all nodes have reported.
	s = &scenario{t: t, floor: Resume(DefaultConfig(), 9, epochStart), now: epochStart}
	s.join(zhang).join(li)
	s.on(Request, li, 1).expect("queue_position_info→2 1/1")
	s.out = s.floor.Settle(s.now)
	s.expect("burst_start b1", "floor_granted→2 b1", "floor_taken→1 b1")
	s.out = s.floor.Settle(s.now)
	s.expect()

	// An emergency doesn't wait.
	s = &scenario{t: t, floor: Resume(DefaultConfig(), 9, epochStart), now: epochStart}
	s.join(zhang).on(EmergencyRaise, zhang, 1).expect("burst_start b1", "floor_granted→1 b1")
}

func TestAnEmergencyDoesNotEndTheWaitOfANewArbiter(t *testing.T) {
	s := &scenario{t: t, floor: Resume(DefaultConfig(), 9, epochStart), now: epochStart}
	s.join(zhang).join(li).join(wang)
	s.on(Request, li, 1).expect("queue_position_info→2 1/1")
	s.on(EmergencyRaise, zhang, 2).expect("burst_start b2", "floor_granted→1 b2", "floor_taken→2 b2", "floor_taken→3 b2")
	s.wait(200 * time.Millisecond)
	s.on(Release, zhang, 2).expect("burst_end b2 released", "floor_idle→1", "floor_idle→3")
	s.on(Media, zhang, 0).expect("media_tail→1 b2")
	s.on(Request, wang, 3).expect("queue_position_info→3 2/2")
	s.on(Carry, wang, 4).expect("floor_granted→3 b4", "floor_taken→1 b4", "floor_taken→2 b4")
	s.on(Release, wang, 4).expect("burst_end b4 released", "floor_idle→1", "floor_idle→3")
	s.wait(799 * time.Millisecond).expect()
	s.wait(time.Millisecond).expect("burst_start b1", "floor_granted→2 b1", "floor_taken→1 b1", "floor_taken→3 b1")
	s.on(Release, li, 1).expect("burst_end b1 released", "floor_idle→1", "floor_idle→2", "floor_idle→3")
}

func TestStrangerIsDroppedAndCounted(t *testing.T) {
	s := newScenario(t, nil, zhang)
	s.on(Request, li, 1).expect()
	s.on(Media, li, 0).expect()
	if s.floor.Strays() != 2 {
		t.Fatalf("%d strays", s.floor.Strays())
	}
}

func TestOutranksIsATotalOrderThatBothSitesCompute(t *testing.T) {
	site := func(n fusion.Site, p fusion.Precedence, e bool) Holding {
		return Holding{Unit: fusion.NewNumber(n, 1), Precedence: p, Emergency: e, Burst: burstID(int(n))}
	}
	order := []Holding{site(5, fusion.Routine, true), site(5, fusion.Flash, false), site(3, fusion.Routine, false), site(1, fusion.Routine, false), site(2, fusion.Routine, false)}
	for i, a := range order {
		for j, b := range order {
			if i != j && Outranks(a, b, 3) != (i < j) {
				t.Errorf("%d against %d", i, j)
			}
		}
	}
}

func TestATalkerWhoseNodeDiedGoesOnByAnotherLegBeforeAnybodyElse(t *testing.T) {
	for _, kind := range []Kind{Request, Carry} {
		s := newScenario(t, nil, zhang, li)
		newLeg := fusion.ID{0: 's', 1: 9}
		s.handle(Input{Kind: Join, Who: Participant{ID: newLeg, Unit: 10000 + zhang, MayTalk: true}})
		s.on(Request, zhang, 1).on(Request, li, 2)
		s.handle(Input{Kind: kind, Seat: newLeg, Burst: burstID(3), Precedence: fusion.Routine, Resume: burstID(1)})
		if kind == Request {
			s.expect("burst_end b1 left", "burst_start b3", "floor_granted→9 b3", "floor_taken→1 b3", "floor_taken→2 b3")
		} else {
			s.expect("burst_end b1 left", "floor_granted→9 b3", "floor_taken→1 b3", "floor_taken→2 b3")
		}
		// Another unit can't take the floor by naming the burst.
		s.handle(Input{Kind: kind, Seat: seatID(li), Burst: burstID(4), Precedence: fusion.Routine, Resume: burstID(3)})
		if h, _ := s.floor.Holder(); h.Burst != burstID(3) {
			t.Errorf("%v: %+v took the floor", kind, h)
		}
	}
}

func TestATalkerWhoseNodeDiedWithTheArbiterGoesOnBeforeWhoeverWaits(t *testing.T) {
	s := &scenario{t: t, floor: Resume(DefaultConfig(), 9, epochStart), now: epochStart}
	s.floor.Missing(burstID(7), 10000+zhang)
	s.join(zhang).join(li)
	s.handle(Input{Kind: Request, Seat: seatID(li), Burst: burstID(1), Precedence: fusion.Routine, Resume: burstID(7)}).expect("queue_position_info→2 1/1")
	s.handle(Input{Kind: Request, Seat: seatID(zhang), Burst: burstID(2), Precedence: fusion.Routine, Resume: burstID(7)})
	s.expect("burst_start b2", "floor_granted→1 b2", "floor_taken→2 b2")
}

func TestAFreeFloorWaitsForANodeThatIsBack(t *testing.T) {
	s := newScenario(t, nil, zhang, li)
	s.out = s.floor.Await(s.now, s.now.Add(s.floor.Config().Settle))
	s.expect()
	s.on(Request, li, 1).expect("queue_position_info→2 1/1")
	s.on(Carry, zhang, 2).expect("floor_granted→1 b2", "floor_taken→2 b2")
	s.out = s.floor.Await(s.now, s.now.Add(s.floor.Config().Settle)) // the talker isn't affected
	s.expect()
	// The release of b2 was lost, and the node reports the talker's next burst.
	s.on(Carry, zhang, 3).expect("burst_end b2 released", "floor_granted→1 b3", "floor_taken→2 b3")
	s.handle(Input{Kind: Carry, Seat: seatID(li), Burst: fusion.ID{0: 'a'}, Precedence: fusion.Routine}).expect("floor_revoke→2 #4 0s", "burst_end b0 superseded cut")
}

func TestANewArbiterKnowsTheEmergenciesOfTheOld(t *testing.T) {
	s := &scenario{t: t, floor: Resume(DefaultConfig(), 9, epochStart), now: epochStart}
	s.floor.Alarm(10000+zhang, 10000+zhang, 0)
	s.join(zhang).on(Request, zhang, 1).expect("burst_start b1", "floor_granted→1 b1")
	if got := s.floor.Emergencies(); len(got) != 1 {
		t.Errorf("%v", got)
	}
}

func TestANewArbiterWaitsOnWhenTheLastThatItKnowsOfHasLeft(t *testing.T) {
	s := &scenario{t: t, floor: Resume(DefaultConfig(), 9, epochStart), now: epochStart}
	s.join(zhang).on(EmergencyRaise, zhang, 1).expect("burst_start b1", "floor_granted→1 b1")
	s.on(Leave, zhang, 0).expect("burst_end b1 left")
	s.join(li).on(Request, li, 2).expect("queue_position_info→2 1/1")
	s.join(wang).on(Carry, wang, 3).expect("floor_granted→3 b3", "floor_taken→2 b3")

	s = newScenario(t, nil)
	s.out = s.floor.Await(s.now, s.now.Add(s.floor.Config().Settle)) // a node is back before anybody is here
	s.join(li).on(Request, li, 2).expect("queue_position_info→2 1/1")
	s.wait(time.Second).expect("burst_start b2", "floor_granted→2 b2")
}

// When a console's rights change in one of the patched groups, it joins that group again before its old leg
// leaves.
func TestADeviceThatComesAnewToAPatchedGroupHearsOnce(t *testing.T) {
	s := newScenario(t, nil, zhang)
	leg := func(id, group int) Input {
		return Input{Kind: Join, Who: Participant{ID: seatID(id), Unit: 10000 + li, Terminal: fusion.ID{0: 't'}, Group: fusion.Number(group), MayTalk: true}}
	}
	s.handle(leg(li, 10100)).handle(leg(wang, 10200)).handle(leg(desk, 10100))
	s.on(Leave, li, 0)
	if got := s.floor.Hears(); len(got) != 2 {
		t.Errorf("%d seats hear, want one for each of the two devices", len(got))
	}
	s.on(Request, wang, 1).expect("burst_start b1", "floor_granted→3 b1", "floor_taken→1 b1")
}
