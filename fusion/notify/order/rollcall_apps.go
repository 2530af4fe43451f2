package order

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/reply"
	"github.com/guantong-net/guantong/fusion/state"
)

const (
	appAnswerTime = time.Minute // to take the phone out, and type
	appPoll       = 500 * time.Millisecond
)

// WroteHere implements RollCallDeps.WroteHere. It reads the record, since the app may be at another node.
func (s Store) WroteHere(unit fusion.Number, since state.Millis) bool {
	list, _ := state.Look(s.Record, func(v *state.View) ([]state.Message, error) {
		return state.Collect(v.AllMessages(state.MessageFilter{With: unit, Since: since}))
	})
	return slices.ContainsFunc(list, func(m state.Message) bool {
		isFresh := m.Written == 0 || m.Written >= since
		return m.From == unit && m.Outside == nil && isFresh && reply.Read(m.Text).Present
	})
}

func (x *round) hasApp(unit fusion.Number) bool {
	return x.caller.deps.HasApp != nil && x.caller.deps.HasApp(unit)
}

// followApps watches for the written answers of people with a Mumble app, which can't be rung. The caller runs await
// after the last call; it returns when each of these people has answered or has used up appAnswerTime.
func (x *round) followApps(ctx context.Context) (await func()) {
	asked := make(map[fusion.Number]time.Time)
	calls, endCalls := context.WithCancel(ctx)
	var following sync.WaitGroup
	following.Go(func() {
		for jobs.Pause(calls, appPoll) {
			x.noteWritten(asked)
		}
	})
	return func() {
		endCalls()
		following.Wait()
		for x.noteWritten(asked) && ctx.Err() == nil {
			jobs.Pause(ctx, appPoll)
		}
	}
}

// noteWritten marks the app users who have written an answer, and reports whether another one still has time to. It
// keeps in asked when each unit's app was first seen.
func (x *round) noteWritten(asked map[fusion.Number]time.Time) (waits bool) {
	r, now := x.snapshot(), x.caller.deps.Now()
	for i, e := range r.Called {
		if asked[e.Unit].IsZero() && x.hasApp(e.Unit) {
			asked[e.Unit] = now
		}
		switch {
		case e.State == state.RollAnswered || asked[e.Unit].IsZero():
		case x.caller.deps.WroteHere(e.Unit, r.Start):
			x.setEntry(i, state.RollAnswered, func(e *state.RollEntry) { e.Absent = false })
		case now.Sub(asked[e.Unit]) < appAnswerTime:
			waits = true
		}
	}
	return waits
}
