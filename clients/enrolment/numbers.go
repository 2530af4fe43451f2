package enrolment

import (
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/roster"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

const (
	teamCandidates  = 100 // for one new unit, since other phones may enrol at the same moment
	keepTeamNumbers = time.Minute
)

// teamNumbers remembers free numbers for a while, since finding them reads every unit.
type teamNumbers struct {
	mu    sync.Mutex
	free  []fusion.Number
	last  bool // no more are given after these
	found time.Time
}

// next returns the numbers of which the record is to take the first free one. Without any, it gives an
// undialled ID.
func (t *teamNumbers) next(s *Enrolments) ([]fusion.Number, error) {
	if s.UndialledTeams {
		return nil, nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	return state.Look(s.Record, func(v *state.View) ([]fusion.Number, error) {
		for len(t.free) > 0 {
			kind, _ := v.KindOf(t.free[0]) // the record checks again
			if retired, _ := v.Retired(t.free[0]); kind == "" && !retired {
				break
			}
			t.free = t.free[1:]
		}
		if now := s.Now(); (len(t.free) < teamCandidates && !t.last) || now.Sub(t.found).Abs() > keepTeamNumbers {
			f, err := roster.NewFreeNumbers(v, s.Emergency(), "unit")
			if err != nil {
				return nil, err
			}
			t.free, t.found, t.last = nil, now, false
			for !t.last && len(t.free) < 10*teamCandidates {
				n := f.Next()
				if t.last = n == 0 || f.Scarce(); !t.last {
					t.free = append(t.free, n)
				}
			}
		}
		return t.free[:min(len(t.free), teamCandidates)], nil
	})
}
