package board

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/duty/problem"
)

// settler hides what comes or goes only for a moment, such as a node during its restart.
type settler struct {
	after time.Duration
	began time.Time
	seen  map[string]*sighting
}

type sighting struct {
	problem.Problem
	first, last time.Time
}

// settle returns the problems that have lasted. known is false while it is too early to tell.
func (s *settler) settle(now time.Time, list []problem.Problem) (lasting []problem.Problem, known bool) {
	if s.seen == nil {
		s.began, s.seen = now, make(map[string]*sighting)
	}
	for _, p := range list {
		if s.seen[p.Key()] == nil {
			s.seen[p.Key()] = &sighting{first: now}
		}
		s.seen[p.Key()].Problem, s.seen[p.Key()].last = p, now
	}
	undecided := false
	for key, x := range s.seen {
		switch {
		case now.Sub(x.last) > s.after:
			delete(s.seen, key)
		case x.last.Sub(x.first) >= s.after:
			lasting = append(lasting, x.Problem)
		default:
			undecided = true
		}
	}
	slices.SortFunc(lasting, byUrgency)
	// Nobody is told that all is well, or after a restart that something is mended, while a problem is undecided.
	running := now.Sub(s.began)
	return lasting, running >= s.after && (!undecided || (len(lasting) > 0 && running >= 2*s.after))
}
