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

// A duty roster says who is on duty in each shift, and an absence who is away and who stands in. Both decide who is
// called for a notice.

// setRoster makes or replaces a roster, or deletes it if it has no shifts.
func setRoster(c *apply.Change, x state.DutyRoster) error {
	if err := x.Check(); err != nil {
		return err
	}
	c.Target = x.Name
	old, there := kv.Get[state.DutyRoster](c, state.RosterKey(x.Name))
	before := old.Units() // these aren't checked again, since some of them may have been deleted
	added := slices.DeleteFunc(x.Units(), func(n fusion.Number) bool { return slices.Contains(before, n) })
	err := cmp.Or(c.CheckRevision(there, old.Revision, x.Revision, "roster"), checkNamed(c, state.Audience{Units: added}))
	if err != nil {
		return err
	}
	if !there && len(kv.Keys(c, state.RosterKey(""), state.MaxRosters)) == state.MaxRosters {
		return refuse.Bad("roster_too_large", "a site has at most %d rosters", state.MaxRosters)
	}
	c.Detail = fmt.Sprintf("shifts: %d → %d", len(old.Shifts), len(x.Shifts))
	x.Revision = reviseRosters(c)
	slices.SortStableFunc(x.Shifts, func(a, b state.RosterShift) int { return cmp.Compare(a.From, b.From) })
	if len(x.Shifts) == 0 {
		c.Delete(state.RosterKey(x.Name))
	} else {
		c.Save(state.RosterKey(x.Name), x)
	}
	return nil
}

// reviseRosters raises and returns the one revision that all rosters and absences share.
func reviseRosters(c *apply.Change) uint64 {
	revision, _ := kv.Get[uint64](c, state.RosterRevisionKey())
	revision = max(revision+1, uint64(c.At())) // the time keeps it growing after a restore from a backup
	c.Save(state.RosterRevisionKey(), revision)
	return revision
}

// moveInRosters replaces one unit by another in all rosters and absences.
func moveInRosters(c *apply.Change, m state.RosterMove) error {
	revision := reviseRosters(c)
	move := func(n *fusion.Number) bool { return state.SetIf(n, m.To, *n == m.From) }
	for _, x := range kv.List[state.DutyRoster](c, state.RosterKey("")) {
		for _, s := range x.Shifts {
			for i := range s.Units {
				state.SetIf(&x.Revision, revision, move(&s.Units[i]))
			}
		}
		if x.Revision == revision {
			c.Save(state.RosterKey(x.Name), x)
		}
	}
	for _, a := range kv.List[state.Absence](c, state.AbsencesKey()) {
		if move(&a.Unit) || move(&a.StandIn) {
			c.Save(state.AbsencesKey().ID(a.ID), a)
		}
	}
	return nil
}

const (
	maxAbsences = 2000
	absenceKept = 31 * 24 * 3600 * 1000 // milliseconds after its end
)

func addAbsence(c *apply.Change, x state.Absence) error {
	c.Target, x.ID = x.Unit.String(), c.Cmd.ID
	if !state.ValidPeriod(x.From, x.To) {
		return refuse.Bad("roster_period", "an absence ends after it begins, and within a year")
	}
	if x.StandIn == x.Unit {
		return refuse.Bad("own_deputy", "the stand-in must be another person")
	}
	if err := checkNamed(c, state.Audience{Units: []fusion.Number{x.Unit, cmp.Or(x.StandIn, x.Unit)}}); err != nil {
		return err
	}
	kept := 0
	for _, old := range kv.List[state.Absence](c, state.AbsencesKey()) {
		switch {
		case old.To+absenceKept < c.At():
			c.Delete(state.AbsencesKey().ID(old.ID))
		case old.Unit == x.Unit && old.From < x.To && x.From < old.To:
			return refuse.Conflict("absence_overlaps", "this person has another absence at that time")
		default:
			kept++
		}
	}
	if kept >= maxAbsences {
		return refuse.Conflict("too_many_absences", "a site has at most %d absences", maxAbsences)
	}
	c.Detail = fmt.Sprintf("from %d to %d", x.From, x.To)
	c.Save(state.AbsencesKey().ID(x.ID), x)
	reviseRosters(c)
	return nil
}

func deleteAbsence(c *apply.Change, k state.IDKey) error {
	x, there := kv.Get[state.Absence](c, state.AbsencesKey().ID(k.ID))
	if !there {
		return refuse.Missing("absence_unknown", "there is no such absence")
	}
	c.Target = x.Unit.String()
	c.Delete(state.AbsencesKey().ID(k.ID))
	reviseRosters(c)
	return nil
}
