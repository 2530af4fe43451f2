package switchboard

import (
	"slices"
	"time"
)

// emergencyQueue holds the calls for one emergency number, the longest waiting first. Only one of them tries
// at a time, so that a trunk that is busy or has just come back isn't overloaded, and nobody overtakes.
type emergencyQueue struct {
	calls  []*liveCall
	trying *liveCall
	timer  *time.Timer // when the next try begins
}

// silentAttemptFactor times Config.Retry is how long an attempt that reports no ringing blocks the queue.
// Some exchanges never report ringing, so after that the next call tries too.
const silentAttemptFactor = 4

// stopTimer cancels the next attempt.
func (q *emergencyQueue) stopTimer() {
	if q.timer != nil {
		q.timer.Stop()
	}
	q.timer = nil
}

// endAttempt notes that a call has stopped trying.
func (q *emergencyQueue) endAttempt(c *liveCall) {
	if q.trying == c {
		q.trying = nil
		q.stopTimer()
	}
}

// waitForTrunk makes an emergency call wait for a trunk. A call that failed again keeps its position in the
// queue.
func (s *Switchboard) waitForTrunk(c *liveCall) {
	q := s.emergencyQueues[c.emergency.digits]
	if q == nil {
		q = &emergencyQueue{}
		s.emergencyQueues[c.emergency.digits] = q
	}
	if !slices.Contains(q.calls, c) {
		i := slices.IndexFunc(q.calls, func(o *liveCall) bool { return o.Started.After(c.Started) })
		if i < 0 {
			i = len(q.calls)
		}
		q.calls = slices.Insert(q.calls, i, c)
		s.deps.Log.Warn("an emergency call waits for a trunk", "number", c.emergency.digits, "call", c.ID.String())
		s.setStatus(c, StatusQueued)
		s.greet(c)
	}
	q.endAttempt(c)
	s.tryLater(q)
}

func (s *Switchboard) tryLater(q *emergencyQueue) {
	if q.trying == nil && q.timer == nil {
		s.tryAfter(q, s.cfg.Retry, func() { s.tryFirst(q) })
	}
}

func (s *Switchboard) tryAfter(q *emergencyQueue, d time.Duration, try func()) {
	var t *time.Timer
	t = time.AfterFunc(d, func() {
		s.locked(func() {
			if q.timer == t {
				q.timer = nil
				try()
			}
		})
	})
	q.timer = t
}

func (s *Switchboard) tryFirst(q *emergencyQueue) {
	if q.trying != nil || len(q.calls) == 0 {
		return
	}
	q.stopTimer()
	c := q.calls[0]
	q.trying = c
	s.tryAfter(q, silentAttemptFactor*s.cfg.Retry, func() { s.leaveEmergencyQueue(c, true) })
	s.tryAllTrunks(c)
}

// leaveEmergencyQueue removes a call from the queue. If it got through, the next one tries at once.
func (s *Switchboard) leaveEmergencyQueue(c *liveCall, gotThrough bool) {
	if c.emergency == nil {
		return
	}
	q := s.emergencyQueues[c.emergency.digits]
	if q == nil || !slices.Contains(q.calls, c) {
		return
	}
	q.calls = slices.DeleteFunc(q.calls, func(o *liveCall) bool { return o == c })
	q.endAttempt(c)
	switch {
	case len(q.calls) == 0:
		q.stopTimer()
		delete(s.emergencyQueues, c.emergency.digits)
	case gotThrough:
		s.tryFirst(q)
	default:
		s.tryLater(q)
	}
}
