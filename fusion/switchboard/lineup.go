package switchboard

import (
	"slices"
	"time"
)

// lineup is the queue of calls for one emergency number, the longest waiting first. Only one of them tries at
// a time. So a trunk that is busy or has just come back isn't overloaded, and nobody overtakes.
type lineup struct {
	calls  []*liveCall
	trying *liveCall
	timer  *time.Timer // when the next try begins
}

// silentTries limits an attempt without a sign of ringing, in multiples of Retry. Some exchanges give no
// sign; then the next call tries too.
const silentTries = 4

// stop cancels the next attempt.
func (q *lineup) stop() {
	if q.timer != nil {
		q.timer.Stop()
	}
	q.timer = nil
}

// rest notes that a call has stopped trying.
func (q *lineup) rest(c *liveCall) {
	if q.trying == c {
		q.trying = nil
		q.stop()
	}
}

// lineUp makes an emergency call wait for a trunk. A call that failed again keeps its position in the queue.
func (s *Switchboard) lineUp(c *liveCall) {
	q := s.lineups[c.emergency.digits]
	if q == nil {
		q = &lineup{}
		s.lineups[c.emergency.digits] = q
	}
	if !slices.Contains(q.calls, c) {
		i := slices.IndexFunc(q.calls, func(o *liveCall) bool { return o.Started.After(c.Started) })
		if i < 0 {
			i = len(q.calls)
		}
		q.calls = slices.Insert(q.calls, i, c)
		s.deps.Log.Warn("an emergency call waits for a trunk", "number", c.emergency.digits, "call", c.ID.String())
		s.set(c, StatusQueued)
		s.greet(c)
	}
	q.rest(c)
	s.tryLater(q)
}

func (s *Switchboard) tryLater(q *lineup) {
	if q.trying == nil && q.timer == nil {
		s.tryAfter(q, s.cfg.Retry, func() { s.tryFirst(q) })
	}
}

func (s *Switchboard) tryAfter(q *lineup, d time.Duration, try func()) {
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

func (s *Switchboard) tryFirst(q *lineup) {
	if q.trying != nil || len(q.calls) == 0 {
		return
	}
	q.stop()
	c := q.calls[0]
	q.trying = c
	s.tryAfter(q, silentTries*s.cfg.Retry, func() { s.leaveLineup(c, true) })
	s.tryHelp(c)
}

// leaveLineup removes a call from the queue. If it got through, the next one tries at once.
func (s *Switchboard) leaveLineup(c *liveCall, through bool) {
	if c.emergency == nil {
		return
	}
	q := s.lineups[c.emergency.digits]
	if q == nil || !slices.Contains(q.calls, c) {
		return
	}
	q.calls = slices.DeleteFunc(q.calls, func(o *liveCall) bool { return o == c })
	q.rest(c)
	switch {
	case len(q.calls) == 0:
		q.stop()
		delete(s.lineups, c.emergency.digits)
	case through:
		s.tryFirst(q)
	default:
		s.tryLater(q)
	}
}
