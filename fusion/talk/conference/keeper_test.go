package conference_test

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/talk/conference"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

const conferenceGroup = fusion.Number(19001)

// site is the record of a site with the nodes that follow it.
type site struct {
	t            *testing.T
	mu           sync.Mutex
	machine      *apply.Machine
	mem          *kv.Memory
	lastIndex    byte
	commands     int
	cut          atomic.Bool // site 2 is disconnected
	nodes        map[string]*node
	conferenceID fusion.ID
}

// node is a node with its participants.
type node struct {
	keeper     *conference.Keeper
	mu         sync.Mutex
	present    []talk.Sitting
	down       atomic.Bool
	subscriber func(talk.State)
	rulesCalls int
	rung       []fusion.Number
}

func (n *node) Rules(fusion.Number) { n.mu.Lock(); defer n.mu.Unlock(); n.rulesCalls++ }
func (n *node) Sitting(fusion.Number) []talk.Sitting {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Clone(n.present)
}
func (n *node) Subscribe(f func(talk.State)) func() { n.subscriber = f; return func() {} }

func (n *node) setConsoles(units ...fusion.Number) {
	var present []talk.Sitting
	for _, u := range units {
		present = append(present, talk.Sitting{Unit: u, Name: u.String(), Via: "console"})
	}
	n.setParticipants(present...)
}

func (n *node) setParticipants(present ...talk.Sitting) {
	n.mu.Lock()
	n.present = present
	n.mu.Unlock()
	if n.subscriber != nil {
		n.subscriber(talk.State{Talk: fusion.GroupTalk(conferenceGroup)})
	}
}

// proposed returns the number of commands so far.
func (s *site) proposed() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.commands
}

func (s *site) do(_ context.Context, typ command.Type, payload any) error {
	s.mu.Lock()
	s.lastIndex++
	s.commands++
	now := time.Now().UnixMilli()
	cmd, err := command.New(typ, fusion.ID{1, s.lastIndex}, uint64(now)<<16, now, "zhang", payload)
	if err != nil {
		s.t.Fatal(err)
	}
	res, events, err := s.machine.Apply(s.mem, cmd, uint64(s.lastIndex))
	if err != nil {
		s.t.Fatal(err)
	}
	if typ == command.ConferenceOpen {
		s.conferenceID = cmd.ID
	}
	s.mu.Unlock()
	for _, n := range s.nodes {
		for _, e := range events {
			n.keeper.Follow(e.Data)
		}
	}
	return res.Err()
}

// present returns who is present according to the record, and at which node.
func (s *site) present() map[fusion.Number]string {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := make(map[fusion.Number]string)
	all, err := rulebook.Current.View(s.mem).Attendees(s.conferenceID)
	if err != nil {
		s.t.Fatal(err)
	}
	for _, a := range all {
		if a.There() {
			out[a.Unit] = a.Node
		}
	}
	return out
}

func (s *site) chair() fusion.Number {
	s.mu.Lock()
	defer s.mu.Unlock()
	x, _ := rulebook.Current.View(s.mem).Conference(s.conferenceID)
	return x.Chair
}

// withConference runs f in a site of two nodes with a conference. Unit 1 is the chair, and unit 2 the next in
// line.
func withConference(t *testing.T, f func(s *site, a, b *node)) {
	bubble.Test(t, func(t *testing.T) {
		s := &site{t: t, machine: rulebook.Current, mem: memstate.Memory(), nodes: make(map[string]*node)}
		ctx, stop := context.WithCancel(t.Context())
		var running sync.WaitGroup
		defer running.Wait()
		defer stop()
		for _, name := range []string{"a", "b"} {
			n := &node{}
			n.keeper = conference.New(conference.Config{Site: 1, Node: name}, conference.Deps{
				Attend: func(ctx context.Context, x state.Attendance) error {
					if n.down.Load() {
						return fusion.E(fusion.CutOff, "no_quorum", "")
					}
					return s.do(ctx, command.ConferenceAttend, x)
				},
				Act: func(ctx context.Context, x state.ConferenceActing) error { return s.do(ctx, command.ConferenceAct, x) },
				Ring: func(_ context.Context, _ state.Conference, a state.Attendee) error {
					n.rung = append(n.rung, a.Unit)
					return nil
				},
				Sites: func(fusion.Number) map[fusion.Site]bool { return map[fusion.Site]bool{2: !s.cut.Load()} },
				Leads: func() bool { return name == "b" }, Now: time.Now, Log: slog.New(slog.DiscardHandler),
				Alive: func(other string) bool { return !s.nodes[other].down.Load() },
			})
			s.nodes[name] = n
			running.Go(func() { _ = n.keeper.Run(ctx, n) })
		}
		synctest.Wait()
		_ = s.do(ctx, command.SiteSet, state.Site{Number: 1, Name: "县", Realm: "guantong", Incarnation: 1})
		for i := range 3 {
			_ = s.do(ctx, command.UnitSet, state.Unit{Number: fusion.Number(10001 + i), Name: "席位", Kind: state.PersonUnit})
		}
		_ = s.do(ctx, command.GroupSet, state.Group{Number: conferenceGroup, Name: "会商", Kind: state.TemporaryGroup, Ends: state.Millis(time.Now().Add(time.Hour).UnixMilli())})
		if err := s.do(ctx, command.ConferenceOpen, state.ConferenceOpening{Group: conferenceGroup, Name: "会商", Line: []fusion.Number{10001, 10002}}); err != nil {
			t.Fatal(err)
		}
		f(s, s.nodes["a"], s.nodes["b"])
	})
}

func pause(d time.Duration) { time.Sleep(d); synctest.Wait() }

func TestTheNextLeadsWhenTheChairHasLeftAndNotWhenTheNetworkBlinks(t *testing.T) {
	withConference(t, func(s *site, a, b *node) {
		a.setConsoles(10001)
		b.setConsoles(10002)
		pause(2 * time.Second)
		if s.chair() != 10001 || len(s.present()) != 2 {
			t.Fatalf("the chair is %s, present: %v", s.chair(), s.present())
		}
		a.setConsoles()
		pause(3 * time.Second)
		b.setConsoles(10002, 10001) // at another node
		pause(10 * time.Second)
		if s.chair() != 10001 || s.present()[10001] != "b" {
			t.Errorf("the chair is %s, present: %v", s.chair(), s.present())
		}
		b.setConsoles(10002)
		pause(10 * time.Second)
		if s.chair() != 10002 {
			t.Errorf("%s leads when the chair has left", s.chair())
		}
		before := s.proposed()
		pause(time.Minute)
		if n := s.proposed(); n != before {
			t.Errorf("%d commands while nothing happens", n-before)
		}
	})
}

// TestAChairLeadsFromAConsole also covers a chair who is in the conference by telephone as well.
func TestAChairLeadsFromAConsole(t *testing.T) {
	withConference(t, func(s *site, a, b *node) {
		desk, phone := talk.Sitting{Unit: 10001, Name: "席位", Via: "console"}, talk.Sitting{Unit: 10001, Name: "席位", Via: "phone"}
		b.setConsoles(10002)
		for _, step := range []struct {
			what  string
			do    func()
			chair fusion.Number
		}{
			{"by telephone", func() { a.setParticipants(phone) }, 10002},
			{"at a console of the same node too", func() { a.setParticipants(desk, phone) }, 10001},
			{"the console is closed", func() { a.setParticipants(phone) }, 10002},
			{"at a console of another node too", func() { b.setConsoles(10002, 10001) }, 10001},
			{"that is closed", func() { b.setConsoles(10002) }, 10002},
		} {
			step.do()
			if pause(12 * time.Second); s.chair() != step.chair {
				t.Errorf("%s: %s leads", step.what, s.chair())
			}
		}
		before := s.proposed()
		pause(time.Minute)
		if n := s.proposed(); n != before {
			t.Errorf("%d commands while nothing happens", n-before)
		}
	})
}

func TestWhoSitsAtTwoNodesIsThereOnce(t *testing.T) {
	withConference(t, func(s *site, a, b *node) {
		a.setConsoles(10001)
		pause(2 * time.Second)
		b.setConsoles(10001)
		pause(2 * time.Second)
		before := s.proposed()
		pause(time.Minute)
		if n := s.proposed(); n != before || s.present()[10001] == "" {
			t.Errorf("the nodes keep overwriting each other: %d commands, present: %v", n-before, s.present())
		}
		b.setConsoles()
		pause(10 * time.Second)
		if s.present()[10001] != "a" {
			t.Errorf("%v", s.present())
		}
	})
}

func TestPeopleOfADeadNodeLeaveUnlessTheyComeToAnother(t *testing.T) {
	withConference(t, func(s *site, a, b *node) {
		a.setConsoles(10001, 10003)
		pause(2 * time.Second)
		a.down.Store(true)
		b.setConsoles(10003)
		pause(20 * time.Second)
		if got := s.present(); len(got) != 1 || got[10003] != "b" {
			t.Errorf("present: %v, want only 10003 at b", got)
		}
	})
}

func TestTheHouseKnowsWhoMayComeAndSpeak(t *testing.T) {
	withConference(t, func(s *site, a, b *node) {
		if err := b.keeper.Enter(10500, 10001, ""); fusion.ReasonOf(err) != "conference_over" {
			t.Error(err)
		}
		a.setConsoles(10001, 10003)
		pause(2 * time.Second)
		act := func(x state.ConferenceActing) {
			x.Conference = s.conferenceID
			if err := s.do(t.Context(), command.ConferenceAct, x); err != nil {
				t.Error(err)
			}
		}
		act(state.ConferenceActing{Act: state.ActLock, On: true})
		act(state.ConferenceActing{Act: state.ActMute, Who: "10003", On: true})
		b.keeper.Hand(conferenceGroup, 10003, "10003", true)
		pause(time.Second)
		if b.keeper.Enter(conferenceGroup, 10001, "") != nil ||
			fusion.ReasonOf(b.keeper.Enter(conferenceGroup, 0, "13800000000")) != "conference_locked" || !b.keeper.Silent(conferenceGroup, 10003, "") || b.keeper.Silent(conferenceGroup, 10001, "") {
			t.Error("the lock or the mute isn't applied as recorded")
		}
		act(state.ConferenceActing{Act: state.ActRemove, Who: "10003", On: true})
		a.setConsoles(10001)
		pause(time.Second)
		if fusion.ReasonOf(b.keeper.Enter(conferenceGroup, 10003, "")) != "removed" ||
			b.keeper.Chair(conferenceGroup) != 10001 || b.rulesCalls == 0 {
			t.Error("after a removal: the unit may still enter, the chair has changed, or Rules wasn't called")
		}
		act(state.ConferenceActing{Act: state.ActEnd})
		if fusion.ReasonOf(b.keeper.Enter(conferenceGroup, 10001, "")) != "conference_over" {
			t.Error("entering an ended conference isn't refused as conference_over")
		}
	})
}

func TestASiteThatIsNotHeardIsAwayAndBack(t *testing.T) {
	withConference(t, func(s *site, a, b *node) {
		away := func() int {
			s.mu.Lock()
			defer s.mu.Unlock()
			x, _ := rulebook.Current.View(s.mem).Conference(s.conferenceID)
			return len(x.Away)
		}
		s.cut.Store(true)
		pause(3 * time.Second)
		if away() != 0 {
			t.Error("the site counts as away after only 3 s")
		}
		pause(7 * time.Second)
		if away() != 1 {
			t.Error("the site doesn't count as away after 10 s")
		}
		s.cut.Store(false)
		pause(10 * time.Second)
		if away() != 0 {
			t.Error("the site still counts as away after reconnecting")
		}
	})
}

// TestWhoIsCalledByAnotherSiteIsRungUpOnceAndByOneNode also checks that an old invitation makes no telephone
// ring.
func TestWhoIsCalledByAnotherSiteIsRungUpOnceAndByOneNode(t *testing.T) {
	withConference(t, func(s *site, a, b *node) {
		call := func(unit fusion.Number, ago time.Duration) {
			for _, n := range s.nodes {
				n.keeper.Follow(state.Attendee{Conference: s.conferenceID, Group: conferenceGroup, Who: unit.String(), Unit: unit, Rings: state.Millis(time.Now().Add(-ago).UnixMilli())})
			}
		}
		call(10001, 0)
		call(10002, 2*time.Minute)
		pause(5 * time.Second)
		call(10003, time.Second)
		pause(5 * time.Second)
		if !slices.Equal(b.rung, []fusion.Number{10001, 10003}) || len(a.rung) != 0 {
			t.Errorf("rung up: %v and %v", b.rung, a.rung)
		}
	})
}

func TestAConferenceThatEverybodyHasLeftEnds(t *testing.T) {
	withConference(t, func(s *site, a, b *node) {
		over := func() bool {
			s.mu.Lock()
			defer s.mu.Unlock()
			x, _ := rulebook.Current.View(s.mem).Conference(s.conferenceID)
			return x.End != 0
		}
		pause(20 * time.Minute)
		a.setConsoles(10001)
		pause(time.Hour)
		if over() {
			t.Error("the conference ended with somebody present")
		}
		a.setConsoles()
		pause(29 * time.Minute)
		if over() {
			t.Error("the conference ended before it was empty for 30 minutes")
		}
		s.cut.Store(true)
		pause(time.Hour)
		if over() {
			t.Error("the conference ended while a disconnected site may be in it")
		}
		s.cut.Store(false)
		pause(20 * time.Minute)
		if over() {
			t.Error("the conference ended too soon after the other site reconnected")
		}
		if pause(11 * time.Minute); !over() {
			t.Error("the empty conference didn't end")
		}
	})
}

func TestWhoSpokeUntilTheEndOrUntilRemovedHasThatInTheAttendance(t *testing.T) {
	withConference(t, func(s *site, a, b *node) {
		speak := func(d time.Duration, units ...fusion.Number) {
			var present []talk.Sitting
			for _, u := range units {
				present = append(present, talk.Sitting{Unit: u, Name: "席位", Via: "console", Talked: d})
			}
			a.setParticipants(present...)
		}
		speak(0, 10001, 10002)
		pause(2 * time.Second)
		speak(10*time.Second, 10001, 10002)
		pause(2 * time.Second)
		act := func(x state.ConferenceActing) {
			x.Conference = s.conferenceID
			if err := s.do(t.Context(), command.ConferenceAct, x); err != nil {
				t.Error(err)
			}
		}
		act(state.ConferenceActing{Act: state.ActRemove, Who: "10002", On: true})
		pause(2 * time.Second)
		speak(25*time.Second, 10001)
		act(state.ConferenceActing{Act: state.ActEnd})
		a.setConsoles()
		pause(5 * time.Second)
		s.mu.Lock()
		defer s.mu.Unlock()
		all, _ := rulebook.Current.View(s.mem).Attendees(s.conferenceID)
		for _, p := range all {
			if want := map[fusion.Number]int{10001: 25, 10002: 10}[p.Unit]; p.Talked != want || p.There() {
				t.Errorf("%s has spoken for %d s, not %d", p.Unit, p.Talked, want)
			}
		}
	})
}
