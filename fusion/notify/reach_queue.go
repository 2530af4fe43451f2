package notify

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Reach tests (test calls and test texts to people) wait in the record. The site makes one test call and one test text
// at a time, and gives all tests up as soon as a notice has anything to send.

const (
	reachTestWait = 4 * time.Hour // a test that has waited longer would ring at an hour that nobody chose
	hangUpWait    = time.Second
	noticeStart   = time.Minute // for so long a new notice counts as sending
)

// runningTest is a test that this node is making.
type runningTest struct {
	stop     context.CancelFunc
	released chan struct{} // closed when its line or gateway is free again
	recorded atomic.Bool
}

// ReachRequest returns the payload that has this node test some people.
func (s *Sender) ReachRequest(units []fusion.Number, m state.Medium) state.ReachRequest {
	return state.ReachRequest{Units: units, Means: m, Node: s.deps.Node}
}

// superviseTests begins and ends tests. It comes first in a round, so that a warning finds their telephones free.
func (s *Sender) superviseTests(ctx context.Context) {
	for i, m := range []state.Medium{state.ByCall, state.ByText} {
		running := s.tests[i]
		idle := running == nil || running.recorded.Load() // before the record is read, or a test could look open
		next, _ := state.Find(s.deps.Record, (*state.View).NextReachTest, m)
		reason := ""
		if !next.ID.IsZero() {
			reason = s.reasonToStopTests(next)
		}
		if !idle && (reason != "" || next.ID.IsZero()) {
			running.hangUp(m)
		}
		switch {
		case reason != "" && s.deps.Leads() && !s.stopsTests.Swap(true):
			s.attempts.Go(func() {
				defer s.stopsTests.Store(false)
				_ = s.write(ctx, command.ReachStop, state.ReachStop{Reason: reason}) // the next round tries again
			})
		case reason == "" && idle && !next.ID.IsZero() && next.Node == s.deps.Node:
			s.tests[i] = s.startTest(ctx, next)
		}
	}
}

// hangUp stops a test, once. For a call it waits briefly until the line is free, since a warning may need it.
func (t *runningTest) hangUp(m state.Medium) {
	if t.stop == nil {
		return
	}
	t.stop()
	if t.stop = nil; m == state.ByCall {
		select {
		case <-t.released:
		case <-time.After(hangUpWait):
		}
	}
}

func (s *Sender) reasonToStopTests(next state.ReachTest) string {
	site, _ := state.Look(s.deps.Record, (*state.View).Site)
	switch {
	case slices.ContainsFunc(s.notices, s.isSending):
		return "warning_first"
	case site.Exercise != "":
		return "exercise"
	case next.Node != s.deps.Node && s.orphaned(next.ID, next.Node):
		return "node_failed"
	case s.deps.Now().Sub(time.UnixMilli(int64(next.At))) > reachTestWait:
		return "too_late"
	}
	return ""
}

// isSending reports whether a notice has texts or calls under way or still to come. Late repetitions of a
// refused text don't count, or one wrong number would prevent tests for hours.
func (s *Sender) isSending(l *openNotice) bool {
	if l.expired || l.Elsewhere || distributedBelow(l.Notice) {
		return false
	}
	isNew := len(l.people) > 0 && time.Since(l.arrived) < noticeStart
	return isNew || slices.ContainsFunc(l.people, func(p *person) bool {
		_, textDue := s.textDue(p)
		if p.Calling || p.text.UnderWay() || (textDue && len(p.gateways) > 0 && p.Texts < quickTextTries) {
			return true
		}
		if !p.OnCallList() || s.cfg.Lines == 0 {
			return false
		}
		_, callDue := l.callDue(p, len(s.telephones(l.Exercise, p)))
		return callDue || time.Since(l.firstCall(p)) < unsentWait
	})
}

func (s *Sender) startTest(ctx context.Context, t state.ReachTest) *runningTest {
	testCtx, stop := context.WithCancel(ctx)
	running := &runningTest{stop: stop, released: make(chan struct{})}
	s.attempts.Go(func() {
		defer stop()
		defer running.recorded.Store(true)
		r := result{outcome: state.AttemptDropped, reason: "node_failed"} // if it began before a restart
		if t.Began == 0 {
			r, t.Via = s.makeTest(ctx, testCtx, t)
		}
		close(running.released)
		if testCtx.Err() != nil && r.outcome != state.AttemptConfirmed && r.outcome != state.AttemptSent {
			r = result{outcome: state.AttemptDropped, reason: "cut_short"}
		}
		s.reportTest(ctx, t, r)
	})
	return running
}

func (s *Sender) reportTest(ctx context.Context, t state.ReachTest, r result) {
	t.Outcome, t.Reason, t.Detail = r.outcome, r.reason, r.detail
	s.persist(ctx, func(ctx context.Context) error { return s.write(ctx, command.ReachReport, t) })
}
