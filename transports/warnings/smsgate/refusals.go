package smsgate

import (
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

const (
	// A gateway that has just taken a text counts as working until it refuses so many numbers in a row.
	refusedNumbers = 3
	takenLately    = 10 * time.Minute
)

// refusals tells a number on the operator's blacklist from a gateway that takes nothing.
type refusals struct {
	mu      sync.Mutex
	taken   time.Time
	numbers []string // refused since then
}

// ofOneNumber notes the result of a text, and reports whether it is a refusal that says nothing of the gateway.
func (r *refusals) ofOneNumber(to string, err error, now time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err == nil {
		r.taken, r.numbers = now, nil
	}
	if err == nil || fusion.ReasonOf(err) != "sms_refused" {
		return false
	}
	if len(r.numbers) < refusedNumbers && !slices.Contains(r.numbers, to) {
		r.numbers = append(r.numbers, to)
	}
	return len(r.numbers) < refusedNumbers && now.Sub(r.taken) < takenLately
}
