package switchboard

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// An emergency call that finds a trunk full takes the line of an automatic call. A call list would otherwise
// take each line as it comes free, for an hour.
const (
	// maxPreemptions limits the calls that one emergency call ends: the exchange may refuse it for another reason.
	maxPreemptions = 3
	keepLineFor    = 40 * time.Second // a freed line is kept longer than the emergency call's pause between tries
)

// preemption is what an emergency call has done to get a line.
type preemption struct {
	count int
	trunk string
	at    time.Time
}

// isAutomatic reports whether a program has made the call, so that it may lose its line. The system's calls
// to extensions don't count: a duty telephone that rings for an SOS may be forwarded outside.
func (c *liveCall) isAutomatic() bool {
	systemCallsOutside := c.By == "system" && c.To == 0
	return (c.robot != nil || systemCallsOutside) && c.emergency == nil
}

// preempt ends an automatic call on the trunk that an emergency call has just found full: if possible one that
// still rings, and else a robot's.
func (s *Switchboard) preempt(urgent *liveCall) {
	var automatic []*liveCall
	for _, c := range s.calls {
		if c.isAutomatic() && c.called != nil && c.trunk == urgent.trunk {
			automatic = append(automatic, c)
		}
	}
	last := &urgent.emergency.preemption
	if len(automatic) == 0 || last.count == maxPreemptions {
		return
	}
	*last = preemption{count: last.count + 1, trunk: urgent.trunk, at: time.Now()}
	victim := slices.MinFunc(automatic, func(a, b *liveCall) int { return cmp.Compare(a.worth(), b.worth()) })
	s.deps.Log.Warn("an automatic call gives its line to an emergency call", "call", victim.ID.String())
	s.finish(victim, Overloaded)
}

// worth ranks automatic calls. The one with the lowest worth is ended first.
func (c *liveCall) worth() int {
	switch {
	case c.Answered.IsZero():
		return 0
	case c.robot != nil:
		return 1
	}
	return 2
}

// checkKeptLine refuses an automatic call while its trunk's free line waits for an emergency call.
func (s *Switchboard) checkKeptLine(c *liveCall) error {
	if !c.isAutomatic() {
		return nil
	}
	for _, urgent := range s.calls {
		e := urgent.emergency
		waitsForLine := e != nil && urgent.called == nil
		if waitsForLine && e.preemption.trunk == c.trunk && time.Since(e.preemption.at) < keepLineFor {
			return fusion.E(fusion.Busy, "calls_full", "")
		}
	}
	return nil
}
