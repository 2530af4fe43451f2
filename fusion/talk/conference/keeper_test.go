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
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/talk/conference"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

const hall = fusion.Number(19001)

// site is the record of a site with the nodes that follow it.
type site struct {
	t        *testing.T
	mu       sync.Mutex
	m        *state.Machine
	mem      *kv.Memory
	n        byte
	commands int
	cut      atomic.Bool // site 2 is disconnected
	nodes    map[string]*node
	id       fusion.ID
}

// node is a node with its participants.
type node struct {
	k     *conference.Keeper
	mu    sync.Mutex
	there []talk.Sitting
	gone  atomic.Bool
	told  func(talk.State)
	rules int
	rung  []fusion.Number
}

func (n *node) Rules(fusion.Number) { n.mu.Lock(); defer n.mu.Unlock(); n.rules++ }
func (n *node) Sitting(fusion.Number) []talk.Sitting {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Clone(n.there)
}
func (n *node) Subscribe(f func(talk.State)) func() { n.told = f; return func() {} }

func (n *node) sit(units ...fusion.Number) {
	var there []talk.Sitting
	for _, u := range units {
		there = append(there, talk.Sitting{Unit: u, Name: u.String(), Via: "console"})
	}
	n.seat(there...)
}

func (n *node) seat(there ...talk.Sitting) {
	n.mu.Lock()
	n.there = there
	n.mu.Unlock()
	if n.told != nil {
		n.told(talk.State{Talk: fusion.GroupTalk(hall)})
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
	s.n++
	s.commands++
	now := time.Now().UnixMilli()
	cmd, err := command.New(typ, fusion.ID{1, s.n}, uint64(now)<<16, now, "zhang", payload)
	if err != nil {
		s.t.Fatal(err)
	}
	res, events, err := s.m.Apply(s.mem, cmd, uint64(s.n))
	if err != nil {
		s.t.Fatal(err)
	}
	if typ == command.ConferenceOpen {
		s.id = cmd.ID
	}
	s.mu.Unlock()
	for _, n := range s.nodes {
		for _, e := range events {
			n.k.Follow(e.Data)
		}
	}
	return res.Err()
}

// there returns who is present according to the record, and at which node.
func (s *site) there() map[fusion.Number]string {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := make(map[fusion.Number]string)
	all, err := state.NewView(s.mem).Attendees(s.id)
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
	x, _ := state.NewView(s.mem).Conference(s.id)
	return x.Chair
}

// meet runs f in a site of two nodes with a conference. Unit 1 is the chair, and unit 2 the next in line.
func meet(t *testing.T, f func(s *site, a, b *node)) {
	bubble.Test(t, func(t *testing.T) {
		s := &site{t: t, m: state.New(), mem: kv.NewMemory(), nodes: make(map[string]*node)}
		ctx, stop := context.WithCancel(t.Context())
		var running sync.WaitGroup
		defer running.Wait()
		defer stop()
		for _, name := range []string{"a", "b"} {
			n := &node{}
			n.k = conference.New(conference.Config{Site: 1, Node: name}, conference.Deps{
				Attend: func(ctx context.Context, x state.Attendance) error {
					if n.gone.Load() {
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
				Alive: func(other string) bool { return !s.nodes[other].gone.Load() },
			})
			s.nodes[name] = n
			running.Go(func() { _ = n.k.Run(ctx, n) })
		}
		synctest.Wait()
		_ = s.do(ctx, command.SiteSet, state.Site{Number: 1, Name: "县", Realm: "guantong", Incarnation: 1})
		for i := range 3 {
			_ = s.do(ctx, command.UnitSet, state.Unit{Number: fusion.Number(10001 + i), Name: "席位", Kind: state.PersonUnit})
		}
		_ = s.do(ctx, command.GroupSet, state.Group{Number: hall, Name: "会商", Kind: state.TemporaryGroup, Ends: state.Millis(time.Now().Add(time.Hour).UnixMilli())})
		if err := s.do(ctx, command.ConferenceOpen, state.ConferenceOpening{Group: hall, Name: "会商", Line: []fusion.Number{10001, 10002}}); err != nil {
			t.Fatal(err)
		}
		f(s, s.nodes["a"], s.nodes["b"])
	})
}

func pause(d time.Duration) { time.Sleep(d); synctest.Wait() }

func TestTheNextLeadsWhenTheChairHasLeftAndNotWhenTheNetworkBlinks(t *testing.T) {
	meet(t, func(s *site, a, b *node) {
		a.sit(10001)
		b.sit(10002)
		pause(2 * time.Second)
		if s.chair() != 10001 || len(s.there()) != 2 {
			t.Fatalf("%s leads, there are %v", s.chair(), s.there())
		}
		a.sit()
		pause(3 * time.Second)
		b.sit(10002, 10001) // at another node
		pause(10 * time.Second)
		if s.chair() != 10001 || s.there()[10001] != "b" {
			t.Errorf("%s leads, there are %v", s.chair(), s.there())
		}
		b.sit(10002)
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
	meet(t, func(s *site, a, b *node) {
		_ = s.do(t.Context(), command.VersionRaise, state.VersionChange{Version: state.ClusterVersion})
		desk, phone := talk.Sitting{Unit: 10001, Name: "席位", Via: "console"}, talk.Sitting{Unit: 10001, Name: "席位", Via: "phone"}
		b.sit(10002)
		for _, step := range []struct {
			what  string
			do    func()
			chair fusion.Number
		}{
			{"by telephone", func() { a.seat(phone) }, 10002},
			{"at a console of the same node too", func() { a.seat(desk, phone) }, 10001},
			{"the console is closed", func() { a.seat(phone) }, 10002},
			{"at a console of another node too", func() { b.sit(10002, 10001) }, 10001},
			{"that is closed", func() { b.sit(10002) }, 10002},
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
	meet(t, func(s *site, a, b *node) {
		a.sit(10001)
		pause(2 * time.Second)
		b.sit(10001)
		pause(2 * time.Second)
		before := s.proposed()
		pause(time.Minute)
		if n := s.proposed(); n != before || s.there()[10001] == "" {
			t.Errorf("the nodes quarrel: %d commands, %v", n-before, s.there())
		}
		b.sit()
		pause(10 * time.Second)
		if s.there()[10001] != "a" {
			t.Errorf("%v", s.there())
		}
	})
}

func TestPeopleOfADeadNodeLeaveUnlessTheyComeToAnother(t *testing.T) {
	meet(t, func(s *site, a, b *node) {
		a.sit(10001, 10003)
		pause(2 * time.Second)
		a.gone.Store(true)
		b.sit(10003)
		pause(20 * time.Second)
		if got := s.there(); len(got) != 1 || got[10003] != "b" {
			t.Errorf("there are %v", got)
		}
	})
}

func TestTheHouseKnowsWhoMayComeAndSpeak(t *testing.T) {
	meet(t, func(s *site, a, b *node) {
		if err := b.k.Enter(10500, 10001, ""); fusion.ReasonOf(err) != "conference_over" {
			t.Error(err)
		}
		a.sit(10001, 10003)
		pause(2 * time.Second)
		act := func(x state.ConferenceActing) {
			x.Conference = s.id
			if err := s.do(t.Context(), command.ConferenceAct, x); err != nil {
				t.Error(err)
			}
		}
		act(state.ConferenceActing{Act: state.ActLock, On: true})
		act(state.ConferenceActing{Act: state.ActMute, Who: "10003", On: true})
		b.k.Hand(hall, 10003, "10003", true)
		pause(time.Second)
		if b.k.Enter(hall, 10001, "") != nil || fusion.ReasonOf(b.k.Enter(hall, 0, "13800000000")) != "conference_locked" || !b.k.Silent(hall, 10003, "") || b.k.Silent(hall, 10001, "") {
			t.Error("the rules are not kept")
		}
		act(state.ConferenceActing{Act: state.ActRemove, Who: "10003", On: true})
		a.sit(10001)
		pause(time.Second)
		if fusion.ReasonOf(b.k.Enter(hall, 10003, "")) != "removed" || b.k.Chair(hall) != 10001 || b.rules == 0 {
			t.Error("who was removed may come in")
		}
		act(state.ConferenceActing{Act: state.ActEnd})
		if fusion.ReasonOf(b.k.Enter(hall, 10001, "")) != "conference_over" {
			t.Error("it goes on")
		}
	})
}

func TestASiteThatIsNotHeardIsAwayAndBack(t *testing.T) {
	meet(t, func(s *site, a, b *node) {
		away := func() int {
			s.mu.Lock()
			defer s.mu.Unlock()
			x, _ := state.NewView(s.mem).Conference(s.id)
			return len(x.Away)
		}
		s.cut.Store(true)
		pause(3 * time.Second)
		if away() != 0 {
			t.Error("a blink counts")
		}
		pause(7 * time.Second)
		if away() != 1 {
			t.Error("nobody has noticed")
		}
		s.cut.Store(false)
		pause(10 * time.Second)
		if away() != 0 {
			t.Error("it does not come back")
		}
	})
}

// TestWhoIsCalledByAnotherSiteIsRungUpOnceAndByOneNode also checks that an old invitation makes no telephone
// ring.
func TestWhoIsCalledByAnotherSiteIsRungUpOnceAndByOneNode(t *testing.T) {
	meet(t, func(s *site, a, b *node) {
		call := func(unit fusion.Number, ago time.Duration) {
			for _, n := range s.nodes {
				n.k.Follow(state.Attendee{Conference: s.id, Group: hall, Who: unit.String(), Unit: unit, Rings: state.Millis(time.Now().Add(-ago).UnixMilli())})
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
	meet(t, func(s *site, a, b *node) {
		over := func() bool {
			s.mu.Lock()
			defer s.mu.Unlock()
			x, _ := state.NewView(s.mem).Conference(s.id)
			return x.End != 0
		}
		_ = s.do(t.Context(), command.VersionRaise, state.VersionChange{Version: state.ClusterVersion})
		pause(20 * time.Minute)
		a.sit(10001)
		pause(time.Hour)
		if over() {
			t.Error("over with somebody there")
		}
		a.sit()
		pause(29 * time.Minute)
		if over() {
			t.Error("over when they may be back at once")
		}
		s.cut.Store(true)
		pause(time.Hour)
		if over() {
			t.Error("over while another site may be in it")
		}
		s.cut.Store(false)
		pause(20 * time.Minute)
		if over() {
			t.Error("over before it is known who came there meanwhile")
		}
		if pause(11 * time.Minute); !over() {
			t.Error("it is held for ever")
		}
	})
}

func TestWhoSpokeUntilTheEndOrUntilRemovedHasThatInTheAttendance(t *testing.T) {
	meet(t, func(s *site, a, b *node) {
		_ = s.do(t.Context(), command.VersionRaise, state.VersionChange{Version: state.ClusterVersion})
		speak := func(d time.Duration, units ...fusion.Number) {
			var there []talk.Sitting
			for _, u := range units {
				there = append(there, talk.Sitting{Unit: u, Name: "席位", Via: "console", Talked: d})
			}
			a.seat(there...)
		}
		speak(0, 10001, 10002)
		pause(2 * time.Second)
		speak(10*time.Second, 10001, 10002)
		pause(2 * time.Second)
		act := func(x state.ConferenceActing) {
			x.Conference = s.id
			if err := s.do(t.Context(), command.ConferenceAct, x); err != nil {
				t.Error(err)
			}
		}
		act(state.ConferenceActing{Act: state.ActRemove, Who: "10002", On: true})
		pause(2 * time.Second)
		speak(25*time.Second, 10001)
		act(state.ConferenceActing{Act: state.ActEnd})
		a.sit()
		pause(5 * time.Second)
		s.mu.Lock()
		defer s.mu.Unlock()
		all, _ := state.NewView(s.mem).Attendees(s.id)
		for _, p := range all {
			if want := map[fusion.Number]int{10001: 25, 10002: 10}[p.Unit]; p.Talked != want || p.There() {
				t.Errorf("%s has spoken for %d s, not %d", p.Unit, p.Talked, want)
			}
		}
	})
}
