package rosterfile

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
)

// shiftsKept is how long past shifts outlast imports.
const shiftsKept = 92 * day

// Merge returns a roster with imported shifts. They replace whatever their post had at their times.
func Merge(old state.DutyRoster, imported []state.RosterShift, now time.Time) state.DutyRoster {
	merged := slices.SortedStableFunc(slices.Values(imported), func(a, b state.RosterShift) int {
		return cmp.Compare(a.From, b.From)
	})
	for _, s := range old.Shifts {
		for _, x := range merged[:len(imported)] {
			if x.Post != s.Post || x.To <= s.From || x.From >= s.To {
				continue
			}
			if s.From < x.From {
				merged = append(merged, state.RosterShift{Post: s.Post, From: s.From, To: x.From, Units: s.Units})
			}
			s.From = x.To
		}
		if s.From < s.To && s.To > state.MillisOf(now.Add(-shiftsKept)) {
			merged = append(merged, s)
		}
	}
	old.Shifts = merged
	return old
}
