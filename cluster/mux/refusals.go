package mux

import (
	"maps"
	"sync"
	"time"
)

const (
	refusalInterval = time.Minute // between two reports of the same address and reason
	maxRefusals     = 256         // addresses and reasons that are remembered
)

// refusalLog keeps addresses that are refused again and again from filling the log.
type refusalLog struct {
	mu   sync.Mutex
	last map[string]time.Time
}

// shouldReport is true at most once per refusalInterval for an address and reason. It is false for all new
// ones while maxRefusals are remembered.
func (s *refusalLog) shouldReport(from, reason string, now time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.last == nil {
		s.last = make(map[string]time.Time)
	}
	key := from + " " + reason
	if now.Sub(s.last[key]) < refusalInterval {
		return false
	}
	maps.DeleteFunc(s.last, func(_ string, at time.Time) bool { return now.Sub(at) >= refusalInterval })
	if len(s.last) >= maxRefusals {
		return false
	}
	s.last[key] = now
	return true
}
