package notify

import (
	"maps"

	"github.com/guantong-net/guantong/fusion/state"
)

// Stats are a Sender's figures.
type Stats struct {
	Open     int              // notices that haven't ended
	People   state.Tally      // the site's own recipients of those
	Attempts map[Ended]uint64 // this node's, since its start
}

// Ended says how an attempt by some means ended.
type Ended struct {
	Means   state.Medium
	Outcome state.AttemptEnd
}

func (s *Stats) note(means state.Medium, outcome state.AttemptEnd) {
	if s.Attempts == nil {
		s.Attempts = make(map[Ended]uint64)
	}
	s.Attempts[Ended{means, outcome}]++
}

// count updates the figures of the open notices.
func (s *Sender) count() {
	var people state.Tally
	for _, notice := range s.notices {
		people.Add(notice.tally, 1)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stats.Open, s.stats.People = len(s.notices), people
}

// Stats returns the figures.
func (s *Sender) Stats() Stats {
	s.mu.Lock()
	defer s.mu.Unlock()
	stats := s.stats
	stats.Attempts = maps.Clone(stats.Attempts)
	return stats
}
