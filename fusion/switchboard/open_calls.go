package switchboard

import (
	"context"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
)

// CallFile stores calls on this node's disk. sealed.JSON implements it.
type CallFile interface {
	Load() ([]Call, error)
	Save([]Call) error
}

const (
	saveCallsEvery = 500 * time.Millisecond
	// catchUpTime lets a node that has just started learn what the others did with its calls.
	catchUpTime = 5 * time.Second
)

// KeepOpenCalls saves the calls that may be calls for help, until ctx ends. It logs those that a crash has cut
// off, so that somebody calls back. accountedFor reports whether another node has taken over or logged a call.
func (s *Switchboard) KeepOpenCalls(ctx context.Context, file CallFile, accountedFor func(fusion.ID) bool) {
	cutOff, err := file.Load()
	if err != nil {
		s.deps.Log.WarnContext(ctx, "the calls before the restart aren't known", "error", err)
	}
	saved, started := cutOff, time.Now()
	for range jobs.EveryAndAtEnd(ctx, saveCallsEvery) {
		if time.Since(started) >= catchUpTime {
			s.logCutOff(cutOff, accountedFor)
			cutOff = nil
		}
		open := append(s.incomingCalls(), cutOff...)
		if slices.EqualFunc(open, saved, func(a, b Call) bool { return a.ID == b.ID && a.Rev == b.Rev }) {
			continue
		}
		saved = open
		if err := file.Save(open); err != nil {
			s.deps.Log.WarnContext(ctx, "a crash would lose the numbers of callers", "error", err)
		}
	}
}

// incomingCalls lists the calls from outside, those at a position, and emergency calls.
func (s *Switchboard) incomingCalls() (list []Call) {
	for _, c := range s.Calls() {
		if c.From.Trunk != "" || c.Position != 0 || s.isEmergency(c.Digits) {
			c.Carried = "" // the data for taking over its line is kept off the disk, in case it has keys
			list = append(list, c)
		}
	}
	return list
}

// logCutOff logs calls as ended at their last change, since the time of the crash is unknown.
func (s *Switchboard) logCutOff(calls []Call, accountedFor func(fusion.ID) bool) {
	for _, c := range calls {
		if !accountedFor(c.ID) {
			c.Cause = NodeLost
			s.locked(func() { s.reportAbandoned(c) })
			s.deps.Record(c.record(c.Since))
		}
	}
}
