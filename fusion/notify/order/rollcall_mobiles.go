package order

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
)

const (
	promptTime   = 10 * time.Second // a mobile first hears how to talk
	linePoll     = 250 * time.Millisecond
	maxLostLines = 3 // in a row; then the exchange is taken to refuse the call
)

// StartWithMobiles is Start for a roll-call that goes on to the mobiles of those who haven't answered.
func (c *RollCaller) StartWithMobiles(ctx context.Context, id fusion.ID, by switchboard.User, group fusion.Number,
	units []fusion.Number, lines int) (state.RollCall, error) {
	return c.start(ctx, &round{by: by, mobiles: true, roll: state.RollCall{ID: id, Group: group, Lines: lines}}, units)
}

// Waiting returns how many calls wait for an outside line.
func (c *RollCaller) Waiting() int { return int(c.waiting.Load()) }

// callMobiles calls the mobiles of those who haven't answered. A call that never rang, for example for lack of a line,
// is repeated at once. A person stays Absent only if none of their telephones has rung.
func (x *round) callMobiles(ctx context.Context) {
	before := x.snapshot().Called
	for i, e := range before {
		if x.caller.deps.Mobile(e.Unit) != "" {
			x.setEntry(i, state.RollWaiting, func(e *state.RollEntry) { e.Absent = false })
		}
	}
	for try := 0; try < x.caller.cfg.Tries && ctx.Err() == nil; try++ {
		x.callAll(ctx, func(ctx context.Context, i int) {
			mobile, rung := x.caller.deps.Mobile(before[i].Unit), false
			for lost := 0; mobile != "" && lost < maxLostLines && !rung && ctx.Err() == nil; lost++ {
				rung = x.callMobile(ctx, i, before[i].Unit, mobile)
			}
			if before[i].Absent = before[i].Absent && !rung; mobile != "" && ctx.Err() == nil {
				x.setEntry(i, state.RollSilent, func(e *state.RollEntry) { e.Absent = before[i].Absent })
			}
		})
	}
}

// callMobile calls one mobile, updates entry i, and reports whether the person had the chance to answer. A mailbox
// picks up too, so only asking for the floor counts as an answer.
func (x *round) callMobile(ctx context.Context, i int, unit fusion.Number, mobile string) (rung bool) {
	call := switchboard.CallRequest{ID: x.caller.deps.NewID(), Digits: mobile, Owner: unit, Group: x.snapshot().Group,
		RollCall: true}
	changes := x.caller.watchCall(call.ID)
	defer x.caller.unwatchCall(call.ID)
	if !x.placeOutside(ctx, call) {
		return false
	}
	defer x.hang(ctx, call.ID)
	x.setEntry(i, state.RollCalling, func(e *state.RollEntry) { e.Tries, e.Call, e.Absent = e.Tries+1, call.ID, false })
	var answered time.Time
	for range jobs.Every(ctx, speechPoll) {
		for len(changes) > 0 {
			switch c := <-changes; {
			case c.Status == switchboard.StatusEnded && c.Cause == switchboard.Overloaded:
				x.setEntry(i, state.RollWaiting, nil)
				return false
			case c.Status == switchboard.StatusEnded:
				return c.Cause != switchboard.Failed
			case c.Status == switchboard.StatusInGroup && answered.IsZero():
				answered = time.Now()
			}
		}
		switch {
		case answered.IsZero():
		case x.caller.deps.Speaks(call.Group, unit):
			x.setEntry(i, state.RollAnswered, nil)
			x.hearOut(ctx, unit)
			return true
		case time.Since(answered) >= promptTime+x.caller.cfg.Report:
			return true
		}
	}
	x.setEntry(i, state.RollWaiting, nil) // the roll-call was stopped before they had their time
	return false
}

// placeOutside waits for a line, and reports whether the call was placed.
func (x *round) placeOutside(ctx context.Context, call switchboard.CallRequest) bool {
	x.caller.waiting.Add(1)
	defer x.caller.waiting.Add(-1)
	try := func() (waits bool, err error) {
		x.dialling.Lock()
		defer x.dialling.Unlock()
		var spare int
		if call.Trunk, spare = x.caller.deps.Trunk(); call.Trunk != "" && spare <= 0 {
			return true, nil
		}
		_, err = x.caller.deps.Switchboard.Place(x.by, call) // it refuses a call without a trunk
		return false, err
	}
	for {
		if waits, err := try(); !waits || !jobs.Pause(ctx, linePoll) {
			return !waits && err == nil
		}
	}
}
