package order

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// A phone's page shows one order at a time, so a press there confirms only that one.

const (
	// samePressWindow is how long a confirmation is attributed to the current press. One press has several
	// events, and another node may have recorded it already.
	samePressWindow = time.Second
	// readPastEvery limits the reading of other nodes' lists while everybody answers at once.
	readPastEvery = 250 * time.Millisecond
)

// onScreen returns the order that a unit's page showed at a press in a group, or zero. Only Run calls it.
func (g *Giver) onScreen(unit, group fusion.Number, at time.Time) fusion.ID {
	shown := slices.DeleteFunc(g.latestLists(at), func(r state.RollCall) bool {
		age := at.Sub(g.startOf(r))
		answerable := age >= reactionTime && (age <= g.cfg.Open || g.takesLatePress(r, at))
		return !answerable || r.CalledOff != 0 || !waitsFor(r, unit, at) || !g.soundsIn(r, group)
	})
	if len(shown) == 0 {
		return fusion.ID{}
	}
	return slices.MinFunc(shown, realThenNewest).ID
}

// recordedLists returns the record's lists that a press may concern. Callers mustn't change them.
func (g *Giver) recordedLists(now time.Time) []state.RollCall {
	g.pastMu.Lock()
	defer g.pastMu.Unlock()
	if now.Sub(g.pastRead).Abs() < readPastEvery {
		return g.past
	}
	if g.pastRead = now; g.deps.Recent != nil {
		g.past, _ = g.deps.Recent(now) // adopt logs a failure of the record
	} else {
		g.past, _ = g.deps.Past()
	}
	return g.past
}

// latestLists is recordedLists with this node's own lists, which are newer than the record's copies of them.
func (g *Giver) latestLists(now time.Time) []state.RollCall {
	lists := slices.Clone(g.recordedLists(now))
	place := make(map[fusion.ID]int, len(lists))
	for i, r := range lists {
		place[r.ID] = i
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	for id, o := range g.orders {
		if i, recorded := place[id]; recorded {
			lists[i].Called = o.snapshot().Called
		} else {
			unrecorded := o.snapshot()
			unrecorded.Exercise = o.exercise
			lists = append(lists, unrecorded)
		}
	}
	return lists
}

// waitsFor reports whether a list lacked a unit's confirmation before a press.
func waitsFor(r state.RollCall, unit fusion.Number, press time.Time) bool {
	return slices.ContainsFunc(r.Called, func(e state.RollEntry) bool {
		justNow := press.Sub(time.UnixMilli(int64(e.At))) < samePressWindow
		return e.Unit == unit && e.Net == "" && (e.State != state.RollAnswered || justNow)
	})
}

// realThenNewest sorts orders as the page does: real ones before those of exercises, then the newest first.
func realThenNewest(a, b state.RollCall) int {
	rank := func(r state.RollCall) int {
		if r.Exercise == "" {
			return 0
		}
		return 1
	}
	return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(b.Start, a.Start))
}
