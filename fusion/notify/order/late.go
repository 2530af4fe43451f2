package order

import (
	"context"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// An order still stands after its reminders have ended, but then no node keeps its list in memory. So a late press
// is written straight to the record. The record counts late signatures by itself.

const (
	// latePressFor is how long a page asks for a confirmation. A later press answers something else.
	latePressFor = 24 * time.Hour
	lateTimeout  = 10 * time.Second
)

func (g *Giver) takesLatePress(r state.RollCall, at time.Time) bool {
	age := at.Sub(g.startOf(r))
	return r.End != 0 && r.Stands(state.MillisOf(at)) && age < latePressFor
}

// pressedLate confirms the ended orders that a press answers. Only Run calls it.
func (g *Giver) pressedLate(a answer) {
	if g.deps.ConfirmLate == nil || a.emergency || a.byApp || partner.IsNet(a.net) {
		return
	}
	for _, r := range g.recordedLists(a.at) {
		if !g.takesLatePress(r, a.at) {
			continue
		}
		if entries := a.lateEntries(r); len(entries) > 0 && g.soundsIn(r, a.group) {
			g.running.Go(func() {
				if err := g.confirmLate(r.ID, r.By, entries...); err != nil { // the next press tries again
					g.deps.Log.Warn("a late confirmation isn't written down", "order", r.ID.String(), "error", err)
				}
			})
		}
	}
}

// lateEntries returns the entries that a press confirms. A page must show the order, and a telephone or a radio must
// have heard its signal, and no exercise's since.
func (a answer) lateEntries(r state.RollCall) (entries []state.RollEntry) {
	if (a.atPage && a.shown != r.ID) || (r.Exercise == "" && a.exerciseSignal > r.Start) {
		return nil
	}
	for _, e := range r.Called {
		sameNet, sameUnit := e.Net != "" && e.Net == a.net, e.Net == "" && e.Unit != 0 && e.Unit == a.unit
		knowsOrder := a.atPage || (!e.Absent && e.How != state.RollVoided)
		if e.State != state.RollAnswered && (sameNet || sameUnit) && knowsOrder {
			entries = append(entries, state.RollEntry{Unit: e.Unit, Name: e.Name, Net: e.Net, How: state.RollByKey})
		}
	}
	return entries
}

func (g *Giver) confirmLate(order fusion.ID, by string, entries ...state.RollEntry) error {
	g.mu.Lock()
	ctx := g.ctx
	g.mu.Unlock()
	if ctx == nil {
		return fusion.E(fusion.CutOff, "shutting_down", "this node is stopping")
	}
	ctx, cancel := context.WithTimeout(ctx, lateTimeout)
	defer cancel()
	return g.deps.ConfirmLate(ctx, by, state.OrderConfirmation{Order: order, Entries: entries})
}

// ConfirmLate implements Deps.ConfirmLate.
func (s Store) ConfirmLate(ctx context.Context, by string, x state.OrderConfirmation) error {
	return s.Record.WriteAs(ctx, command.OrderConfirm, s.NewID(), by, "", x)
}

// Recent implements Deps.Recent: the lists that are open or stand, and those of the last hour, since a press may answer
// the signal of an exercise that is over.
func (s Store) Recent(now time.Time) ([]state.RollCall, error) {
	at := state.MillisOf(now)
	return state.Look(s.Record, func(v *state.View) ([]state.RollCall, error) {
		lists, err := state.Collect(v.CurrentRollCalls(at))
		if err != nil {
			return lists, err
		}
		past, err := state.Collect(v.RollCallsIn(state.RollCallSpan{From: state.MillisOf(now.Add(-time.Hour))}))
		isCurrent := func(r state.RollCall) bool { return r.End == 0 || r.Stands(at) }
		return append(lists, slices.DeleteFunc(past, isCurrent)...), err
	})
}
