package switchboard

import (
	"context"
	"maps"
	"time"
)

// MissedCalls is implemented by an Incoming that records the calls from outside that a transport can't take.
type MissedCalls interface {
	// Missed records such a call. The cause is for the log. It doesn't block.
	Missed(from Caller, dialled, cause string)
}

const (
	// An exchange repeats a refused call by its other routes. Within this time that is one missed call.
	repeatWithin = 30 * time.Second
	// At most so many callers are recorded within repeatWithin. Further ones are only logged.
	maxRefused = 1000
)

// outsideCaller identifies a caller from outside.
type outsideCaller struct{ trunk, digits string }

// Missed implements MissedCalls, so that dispatchers can call back.
func (s *Switchboard) Missed(from Caller, dialled, cause string) {
	s.locked(func() { s.recordMissed(from, dialled, cause) })
}

// recordMissed records a call from outside that never became a live call.
func (s *Switchboard) recordMissed(from Caller, dialled, cause string) {
	now, caller := time.Now(), outsideCaller{from.Trunk, from.Digits}
	maps.DeleteFunc(s.refused, func(_ outsideCaller, at time.Time) bool { return now.Sub(at) >= repeatWithin })
	if _, repeated := s.refused[caller]; repeated {
		return
	}
	s.logMissed(from, cause)
	if len(s.refused) >= maxRefused {
		return
	}
	s.refused[caller] = now
	c := Call{ID: s.deps.NewID(), From: from, Started: now}
	c.Position, _ = s.deps.Directory.TrunkEntry(from.Trunk, dialled)
	s.background(func(context.Context) { s.deps.Record(c.record(now)) })
}

func (s *Switchboard) logMissed(from Caller, cause string) {
	s.deps.Log.Warn("a call from outside couldn't be taken", "trunk", from.Trunk, "from", from.Digits, "cause", cause)
}

// turnedAway reports whether a call from outside ended unanswered because we couldn't take it.
func (c Call) turnedAway() bool {
	if c.From.Trunk == "" || !c.Answered.IsZero() {
		return false
	}
	return c.Cause == BusyHere || c.Cause == Overloaded || c.Cause == NotFound || c.Cause == Failed
}
