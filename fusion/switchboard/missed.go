package switchboard

import (
	"context"
	"maps"
	"time"
)

// MissedCalls is implemented by an Incoming that records the calls that a transport can't take.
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

// refusedCall identifies a caller from outside, or an extension and what it dialled.
type refusedCall struct{ trunk, from, dialled string }

// Missed implements MissedCalls, so that dispatchers can call back.
func (s *Switchboard) Missed(from Caller, dialled, cause string) {
	s.locked(func() { s.recordMissed(from, dialled, cause) })
}

// recordMissed records a call that never became a live call.
func (s *Switchboard) recordMissed(from Caller, dialled, cause string) {
	if from.Unit != 0 {
		s.recordMissedInside(from, dialled, cause)
		return
	}
	now, caller := time.Now(), refusedCall{trunk: from.Trunk, from: from.Digits}
	if s.isRepeated(caller, now) {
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

// recordMissedInside records an extension's refused call if it may be a call for help.
func (s *Switchboard) recordMissedInside(from Caller, dialled, cause string) {
	now, caller := time.Now(), refusedCall{from: from.Unit.String(), dialled: dialled}
	d := s.destination(dialled)
	mayBeForHelp := d.kind == ToEmergency || d.kind == ToPosition
	if !mayBeForHelp || s.isRepeated(caller, now) {
		return
	}
	s.deps.Log.Warn("an extension's call couldn't be taken", "from", caller.from, "dialled", dialled, "cause", cause)
	if len(s.refused) < maxRefused {
		s.refused[caller] = now
	}
	c := Call{ID: s.deps.NewID(), From: from, Started: now}
	if d.kind == ToPosition {
		c.Position = d.number
	} else {
		c.Digits = d.digits
		s.reportAbandoned(c)
	}
	s.background(func(context.Context) { s.deps.Record(c.record(now)) })
}

func (s *Switchboard) isRepeated(call refusedCall, now time.Time) bool {
	maps.DeleteFunc(s.refused, func(_ refusedCall, at time.Time) bool { return now.Sub(at) >= repeatWithin })
	_, repeated := s.refused[call]
	return repeated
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
