package notices

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
)

// A reach test is a test call or a test text that shows whether a person's telephone numbers work. People wait for
// their tests in one queue for calls and one for texts.

const reachTestsKept = 10 // for each person, besides an open one

// askReach queues a test for each of the people, unless they wait for one already.
func askReach(c *apply.Change, x state.ReachRequest) error {
	if (x.Means != state.ByCall && x.Means != state.ByText) || len(x.Units) == 0 ||
		len(x.Units)+len(kv.Keys(c, state.ReachQueueKey(x.Means), state.MaxNamed)) > state.MaxNamed {
		return refuse.Bad("bad_reach_test", "a test is by call or text, and 1 to %d people may wait for each", state.MaxNamed)
	}
	if c.Self().Exercise != "" {
		return refuse.Conflict("reach_exercise", "nobody is tested during an exercise")
	}
	if err := checkNamed(c, state.Audience{Units: x.Units}); err != nil {
		return err
	}
	c.Target, c.Detail = x.Units[0].String(), fmt.Sprintf("×%d", len(x.Units))
	for _, unit := range x.Units {
		if kv.Has(c, state.ReachQueueKey(x.Means).Number(unit)) {
			continue
		}
		tests := []state.ReachTest{{ID: c.Cmd.ID.Derive(unit.String()), Unit: unit, Means: x.Means, Node: x.Node,
			By: c.Cmd.By, At: c.At()}}
		earlier, _ := kv.Get[[]state.ReachTest](c, state.ReachTestsKey(unit))
		for _, t := range earlier {
			neverMade := t.Outcome == state.AttemptDropped && t.Began == 0 && t.Means == x.Means
			if t.Outcome == "" || (len(tests) < reachTestsKept && !neverMade) {
				tests = append(tests, t)
			}
		}
		c.Save(state.ReachTestsKey(unit), tests)
		c.Save(state.ReachQueueKey(x.Means).Number(unit), tests[0].ID)
	}
	return nil
}

// reportReach notes that a test begins, or its outcome. A delivery report may come before or after "sent".
func reportReach(c *apply.Change, x state.ReachTest) error {
	tests, _ := kv.Get[[]state.ReachTest](c, state.ReachTestsKey(x.Unit))
	i := slices.IndexFunc(tests, func(t state.ReachTest) bool { return t.ID == x.ID })
	if i < 0 || (x.Outcome == "" && tests[i].Outcome != "") {
		return refuse.Missing("reach_test_over", "this test has ended")
	}
	t := &tests[i]
	// A later outcome corrects an earlier one. But a delivery is final, and only a delivery undoes a failure.
	corrects := x.Outcome != state.AttemptDropped && !t.Arrived && (t.Outcome != state.AttemptFailed || x.Arrived)
	switch {
	case x.Outcome == "":
		t.Began = c.At()
	case t.Outcome == "": // the first outcome
		c.Delete(state.ReachQueueKey(t.Means).Number(t.Unit))
		fallthrough
	case corrects:
		t.Outcome, t.Arrived, t.Via, t.Reason, t.Detail = x.Outcome, x.Arrived, x.Via, x.Reason, x.Detail
	}
	c.Save(state.ReachTestsKey(x.Unit), tests)
	return nil
}

// stopReach drops all tests that are still in a queue.
func stopReach(c *apply.Change, x state.ReachStop) (err error) {
	for _, k := range kv.Keys(c, state.ReachQueueKey(""), kv.NoLimit) {
		id, _ := kv.Get[fusion.ID](c, k)
		dropped := state.ReachTest{ID: id, Unit: k.LastNumber(), Outcome: state.AttemptDropped, Reason: x.Reason}
		err = cmp.Or(err, reportReach(c, dropped))
	}
	return err
}

// dropReachTests forgets the tests of somebody who is deleted, or whose telephone numbers have changed.
func dropReachTests(c *apply.Change, unit fusion.Number) {
	if kv.Has(c, state.ReachTestsKey(unit)) {
		c.Delete(state.ReachTestsKey(unit), state.ReachQueueKey(state.ByCall).Number(unit),
			state.ReachQueueKey(state.ByText).Number(unit))
	}
}
