package smsgate

import (
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

const (
	// A gateway that has just taken a text counts as working until it refuses so many numbers in a row.
	refusedNumbers = 3
	takenLately    = 10 * time.Minute
	retriedWithin  = 20 * time.Minute // longer than the longest pause between the tries of a text
	maxRemembered  = 10_000           // numbers whose last refusal is kept
)

// refusals tells a number on the operator's blacklist from a gateway that takes nothing.
type refusals struct {
	mu       sync.Mutex
	taken    time.Time
	inARow   int // new refusals since then
	byNumber map[string]refusal
}

type refusal struct {
	words string
	at    time.Time
}

// ofOneNumber notes the result of a text, and reports whether it is a refusal that says nothing new of the gateway.
// Refused texts are tried again for hours, when all others have long left.
func (r *refusals) ofOneNumber(to string, err error, now time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err == nil {
		r.taken, r.inARow = now, 0
		delete(r.byNumber, to)
	}
	if err == nil || fusion.ReasonOf(err) != "sms_refused" {
		return false
	}
	if r.byNumber == nil || len(r.byNumber) >= maxRemembered {
		r.byNumber = make(map[string]refusal)
	}
	last, words := r.byNumber[to], fusion.DetailOf(err)
	r.byNumber[to] = refusal{words, now}
	if last.words == words && now.Sub(last.at) < retriedWithin {
		return true
	}
	r.inARow++
	return r.inARow < refusedNumbers && now.Sub(r.taken) < takenLately
}
