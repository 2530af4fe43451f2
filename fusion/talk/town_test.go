package talk_test

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// action is one random event at a site of several nodes.
type action struct {
	Do   string
	A, B int // indexes of a unit and of a node; A also varies the timing
	Prec fusion.Precedence
}

func actions() *rapid.Generator[action] {
	return rapid.Custom(func(t *rapid.T) action {
		return action{
			Do: rapid.SampledFrom([]string{"join", "join", "join", "leave", "press", "press", "press", "press", "alarm", "release", "release", "lead", "island",
				"kill", "cut", "heal", "wait", "patch", "part", "clear", "speak"}).Draw(t, "do"),
			A: rapid.IntRange(0, 5).Draw(t, "a"), B: rapid.IntRange(0, 2).Draw(t, "b"),
			Prec: fusion.Precedence(rapid.IntRange(0, 4).Draw(t, "precedence")),
		}
	})
}

// member is a unit with one leg at one node in one group.
type member struct {
	leg   *leg
	seat  talk.Seat
	node  *testNode
	group fusion.Number
}

// simulation is a site of three nodes with its units.
type simulation struct {
	*testSite
	t       *testing.T
	names   []string
	units   [6]member
	leader  string
	term    uint64
	patch   fusion.ID
	idCount uint32
	killed  bool
}

func TestWhateverHappensToItsNodesASiteHasOneFloorForEachGroup(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		list := rapid.SliceOfN(actions(), 10, 60).Draw(rt, "deeds")
		var failure error
		bubble.Test(t, func(t *testing.T) { failure = simulate(t, list) })
		if failure != nil {
			rt.Fatal(failure)
		}
	})
}

func simulate(t *testing.T, list []action) error {
	sim := &simulation{testSite: newTestSite(t, "n1", "n2", "n3"), t: t, names: []string{"n1", "n2", "n3"}, term: 1, leader: "n1"}
	defer sim.close()
	sim.setArbiter("n1", 1)
	for i, act := range list {
		sim.do(act)
		if act.Do != "speak" {
			continue
		}
		if err := sim.checkFloors(); err != nil {
			return fmt.Errorf("after deed %d: %w", i, err)
		}
	}
	return sim.checkFloors()
}

func (sim *simulation) newID() fusion.ID {
	sim.idCount++
	return fusion.ID{0: 9, 12: byte(sim.idCount >> 8), 13: byte(sim.idCount)}
}

func (sim *simulation) do(act action) {
	u := &sim.units[act.A%len(sim.units)]
	switch act.Do {
	case "join":
		sim.join(u, fusion.Number(10101+act.A%len(sim.units)), sim.nodes[sim.names[act.B%len(sim.names)]],
			[]fusion.Number{groupA, groupB}[act.A%2])
	case "leave":
		if u.seat != nil {
			u.seat.Leave()
			*u = member{}
		}
	case "press", "alarm":
		if u.seat != nil {
			u.seat.Request(talk.Request{ID: sim.newID(), Precedence: act.Prec, Emergency: act.Do == "alarm"})
		}
	case "release":
		if u.seat != nil {
			u.seat.Release()
		}
	case "clear":
		_ = sim.nodes[sim.leader].exchange.EndEmergency(fusion.GroupTalk(groupA), 0, "test")
	case "wait":
		time.Sleep(time.Duration(act.A) * 300 * time.Millisecond)
	case "patch", "part":
		sim.setPatched(act.Do == "patch")
	default:
		sim.injectFault(act)
	}
	if act.A%2 == 0 {
		settle()
	}
}

func (sim *simulation) join(u *member, unit fusion.Number, n *testNode, group fusion.Number) {
	if u.seat == nil && !n.dead {
		*u = member{leg: newLeg(unit), node: n, group: group}
		u.seat = n.fixture.join(sim.t, group, u.leg, talk.JoinOptions{MayEmergency: true, Terminal: fusion.ID{7, byte(unit)}})
	}
}

func (sim *simulation) setPatched(on bool) {
	if on == !sim.patch.IsZero() {
		return
	}
	if on {
		sim.patch = sim.newID()
	}
	for _, n := range sim.nodes {
		if on && !n.dead {
			_ = n.exchange.Patch(sim.patch, []fusion.Number{groupA, groupB})
		} else if !n.dead {
			_ = n.exchange.Part(sim.patch)
		}
	}
	if !on {
		sim.patch = fusion.ID{}
	}
}

// injectFault changes the arbiter, kills a node, or isolates one.
func (sim *simulation) injectFault(act action) {
	alive := sim.alive()
	n := alive[act.B%len(alive)]
	switch act.Do {
	case "lead":
		sim.term++
		sim.leader = n.name
		sim.testSite.setArbiter(n.name, sim.term)
	case "kill":
		if len(alive) < 3 || sim.killed {
			return
		}
		sim.killed = true
		sim.kill(n.name)
		for i := range sim.units {
			if sim.units[i].node == n {
				sim.units[i] = member{}
			}
		}
		sim.reportDown(n.name)
		if n.name == sim.leader {
			sim.leader, sim.term = sim.alive()[0].name, sim.term+1
			sim.testSite.setArbiter(sim.leader, sim.term)
		}
	case "island":
		sim.isolate(n)
	}
}

// isolate takes a node away from the others for a while, and brings it back.
func (sim *simulation) isolate(n *testNode) {
	others := slices.DeleteFunc(sim.alive(), func(o *testNode) bool { return o == n })
	if len(others) == 0 {
		return
	}
	setCut := func(cut bool) {
		sim.mu.Lock()
		defer sim.mu.Unlock()
		for _, o := range others {
			sim.cut[[2]string{n.name, o.name}] = cut
		}
	}
	setCut(true)
	for _, o := range others {
		n.inbox <- func() { n.exchange.Down(o.name) }
		o.inbox <- func() { o.exchange.Down(n.name) }
	}
	alone := talk.Arbiter{Node: n.name, Term: sim.term, Round: 1, Island: true}
	n.inbox <- func() { n.exchange.Arbitrate(alone) }
	if n.name == sim.leader {
		sim.leader, sim.term = others[0].name, sim.term+1
		next := talk.Arbiter{Node: sim.leader, Term: sim.term}
		for _, o := range others {
			o.inbox <- func() { o.exchange.Arbitrate(next) }
		}
	}
	settle()
	for i := range sim.units {
		if sim.units[i].seat != nil && i%2 == 0 {
			sim.units[i].seat.Request(talk.Request{ID: sim.newID(), Precedence: fusion.Routine})
		}
	}
	time.Sleep(500 * time.Millisecond)
	setCut(false)
	for _, o := range others {
		n.inbox <- func() { n.exchange.Up(o.name) }
		o.inbox <- func() { o.exchange.Up(n.name) }
	}
	sim.term++ // a term is never reused: its messages may still be on their way
	next := talk.Arbiter{Node: sim.leader, Term: sim.term}
	for _, o := range sim.alive() {
		o.inbox <- func() { o.exchange.Arbitrate(next) }
	}
	settle()
}

func (sim *simulation) alive() (list []*testNode) {
	for _, name := range sim.names {
		if !sim.nodes[name].dead {
			list = append(list, sim.nodes[name])
		}
	}
	return list
}

// checkFloors waits until everything has settled. It then checks that all nodes agree, and that everybody
// hears the floor's holder exactly once.
func (sim *simulation) checkFloors() error {
	time.Sleep(1500 * time.Millisecond)
	synctest.Wait()
	floors := [][]fusion.Number{{groupA}, {groupB}}
	if !sim.patch.IsZero() {
		floors = [][]fusion.Number{{groupA, groupB}}
	}
	for _, groups := range floors {
		if err := sim.checkFloor(groups); err != nil {
			return fmt.Errorf("groups %v: %w", groups, err)
		}
	}
	return nil
}

// agreedState gives the state of a group, if all nodes show the same.
func (sim *simulation) agreedState(group fusion.Number) (talk.State, error) {
	want, _ := sim.nodes[sim.leader].exchange.State(fusion.GroupTalk(group))
	for _, n := range sim.alive() {
		got, _ := n.exchange.State(fusion.GroupTalk(group))
		if got.Burst != want.Burst || got.Talker != want.Talker || len(got.Seats) != len(want.Seats) || len(got.Queue) != len(want.Queue) {
			return want, fmt.Errorf("%s shows %s with %d seats, %d waiting; the arbiter %s shows %s with %d, %d", n.name, got.Burst, len(got.Seats), len(got.Queue),
				sim.leader, want.Burst, len(want.Seats), len(want.Queue))
		}
	}
	return want, nil
}

func (sim *simulation) checkFloor(groups []fusion.Number) error {
	sim.speak(groups, 1) // so that the holder doesn't lose the floor for silence meanwhile
	settle()
	want, err := sim.agreedState(groups[0])
	if err != nil {
		settle() // a State is published a moment after it has changed
		if want, err = sim.agreedState(groups[0]); err != nil {
			return err
		}
	}
	var before []int
	for i := range sim.units {
		before = append(before, 0)
		if u := &sim.units[i]; u.seat != nil {
			before[i] = u.leg.heard(want.Burst)
		}
	}
	sim.speak(groups, 3)
	settle()
	for i := range sim.units {
		u := &sim.units[i]
		if u.seat == nil || !slices.Contains(groups, u.group) || want.Burst.IsZero() || u.leg.unit == want.Talker {
			continue
		}
		if got := u.leg.heard(want.Burst) - before[i]; got != 3 {
			return fmt.Errorf("%s at %s heard %d packets of 3 of %s's burst %s; it was told %v", u.leg.unit, u.node.name, got, want.Talker, want.Burst, u.leg.kinds())
		}
	}
	return nil
}

// speak lets everybody in the groups send packets. Only the floor's holder should be heard.
func (sim *simulation) speak(groups []fusion.Number, packets int) {
	for i := range sim.units {
		if u := &sim.units[i]; u.seat != nil && slices.Contains(groups, u.group) {
			speak(u.seat, packets)
		}
	}
}
