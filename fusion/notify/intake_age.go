package notify

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

const (
	// A message without an end is current for assumedLife after it was sent, and old after surelyOld.
	assumedLife = 24 * time.Hour
	surelyOld   = 3 * assumedLife
	// firstYear had begun when this program was written. It proves a message's age without any clock.
	firstYear = 2026
)

// age folds a message only if a witness besides this site's clocks shows that it is old, and no clock disagrees.
func (s *screening) age() verdict {
	sent, end := s.Warning.ID.Sent, s.Warning.End()
	current, old := cmp.Or(end, sent.Add(assumedLife)), cmp.Or(end, sent.Add(surelyOld))
	behind := func(t time.Time) bool { return t.Before(sent.Add(-issuerAhead)) && t.Before(current) }
	ours := slices.DeleteFunc(slices.Concat([]time.Time{s.clocks.own}, s.clocks.issuer, s.clocks.others), behind)
	all, witnessed := ours, (s.clocks.above && len(ours) > 1) || old.Year() < firstYear
	if !behind(s.SourceTime) {
		all, witnessed = append(all, s.SourceTime), true
	}
	switch {
	case len(all) == 0, slices.ContainsFunc(ours, current.After), s.justEnded():
		return verdict{}
	case slices.ContainsFunc(all, current.After) && (end.IsZero() || len(ours) == 0):
		return verdict{} // our clocks are wrong, but won't end it early
	case end.IsZero() && s.Warning.Original.Listed && old.Year() >= firstYear: // its service still lists it
	case witnessed && len(ours) > 0 && !slices.ContainsFunc(all, old.After):
		return foldedAs(state.ArrivalOld)
	}
	return heldAs(state.ArrivalMaybeOld)
}

// justEnded reports whether a message is new, and was over when it was sent. Some issuers end a warning so.
func (s *screening) justEnded() bool {
	sent, period := s.Warning.ID.Sent, warning.Period{Expires: s.Warning.End()}
	return period.Over(sent) && period.Over(s.clocks.own) && s.clocks.own.Sub(sent).Abs() < issuerAhead
}

func setEnd(w *warning.Warning, end time.Time) {
	for i := range w.Parts {
		w.Parts[i].Period.Expires = end.Truncate(time.Second)
	}
}
