package apply

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A command is applied once: its outcome is stored under its request ID, and a retry gets that outcome. Old IDs are
// forgotten. The horizon is the stamp of the newest forgotten one, and unknown commands up to it are refused.

// forgetAfter is how long a request ID is kept after its command, or after the deletion of the object that it made.
const forgetAfter state.Millis = 30 * 24 * 3600 * 1000

// storedResult returns the result if the command was applied before. It refuses a command so old that its ID
// may be forgotten, since that could have been applied already.
func storedResult(r kv.Source, n state.Counters, cmd command.Command) (state.Result, bool) {
	o, ok := kv.Get[state.Outcome](r, table.Done.OfID(cmd.ID))
	if ok {
		return o.Result, ok
	}
	if n.Horizon > 0 && stampTime(cmd) <= n.Horizon {
		return state.Result{Fault: uint8(fusion.Conflict), Reason: "request_too_old",
			Detail: "a request this old may have been applied and forgotten; make it again with a new ID"}, true
	}
	return state.Result{}, false
}

// storeResult stores the outcome, to be forgotten after forgetAfter. If the command made an object, that period begins
// only when the object is deleted (LeaveTombstone).
func (c *Change) storeResult(res state.Result) {
	object := c.MadeObject && res.Reason == ""
	c.Save(table.Done.OfID(c.Cmd.ID), state.Outcome{Result: res, Type: c.Cmd.Type, Object: object, Origin: c.circularOf})
	if object {
		return
	}
	c.Set(table.DoneTime.At(int64(stampTime(c.Cmd)), c.Cmd.ID), kv.Present)
}

// LeaveTombstone keeps the request ID of a deleted object for another forgetAfter.
func (c *Change) LeaveTombstone(id fusion.ID) {
	if !kv.Has(c, table.Done.OfID(id)) {
		return
	}
	c.Set(table.DoneTime.At(int64(stampTime(c.Cmd)), id), kv.Present)
}

// forgetRequests deletes request IDs whose time is over, and moves the horizon.
func (c *Change) forgetRequests(now state.Millis, limit *int) {
	const timeEnd = 1 + 8 // a key of table.DoneTime begins with the table and the time
	until := forgetUntil(stampTime(c.Cmd), now)
	old := kv.Until(c, table.DoneTime, int64(until), *limit, nil)
	for _, k := range old {
		c.Delete(table.Done.OfID(k.LastID()))
		c.Delete(k)
		c.Counters.Horizon = max(c.Counters.Horizon, state.Millis(k[:timeEnd].LastU64()))
	}
	*limit -= len(old)
}

// forgetUntil returns the stamp up to which request IDs are forgotten. It counts from the stamp of the Expire
// command or from the wall clock, whichever is earlier: stamps never go back, so after a clock that was once
// a year ahead every ID would look old.
func forgetUntil(stamp, now state.Millis) state.Millis {
	if now > 0 {
		stamp = min(stamp, now)
	}
	return stamp - forgetAfter
}

// stampTime returns the physical time in the command's hybrid logical clock.
func stampTime(cmd command.Command) state.Millis {
	return state.Millis(cmd.HLC >> state.HLCCounterBits)
}

func expiredOutcomes(r kv.Source, now state.Millis, limit int) []kv.Key {
	n, _ := kv.Get[state.Counters](r, table.Counters.Key())
	return kv.Until(r, table.DoneTime, int64(forgetUntil(state.Millis(n.HLC>>state.HLCCounterBits), now)), limit, nil)
}
