package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// forgetAfter is how long the request ID of a command is remembered: from the command on, or from the
// deletion of the object that it made. See forgetUntil.
const forgetAfter Millis = 30 * 24 * 3600 * 1000

// counters is the record that every command reads and writes.
type counters struct {
	Event   uint64 `cbor:"1,keyasint"`           // last event
	Trimmed uint64 `cbor:"2,keyasint,omitempty"` // events up to this one are deleted
	Message uint64 `cbor:"3,keyasint,omitempty"` // last message
	Audit   uint64 `cbor:"4,keyasint,omitempty"` // last audit entry
	Head    []byte `cbor:"5,keyasint,omitempty"` // hash of the last audit entry
	Oldest  uint64 `cbor:"6,keyasint,omitempty"` // first audit entry that is still kept
	// Horizon: request IDs of commands stamped up to then may be forgotten.
	Horizon Millis `cbor:"7,keyasint,omitempty"`
	HLC     uint64 `cbor:"8,keyasint,omitempty"` // latest stamp of a command
	// Tail is the first message that isn't in a search block yet; 0: there are no blocks.
	Tail    uint64 `cbor:"9,keyasint,omitempty"`
	Weight  uint64 `cbor:"10,keyasint,omitempty"` // octets of the messages' texts from Tail on
	Transit int    `cbor:"11,keyasint,omitempty"` // letters of other sites that this site forwards
	Pace    Millis `cbor:"12,keyasint,omitempty"` // see noteMessagePace

	Provisional provisional `cbor:"13,keyasint,omitzero"`
}

// outcome is the stored result of a request ID.
type outcome struct {
	Result Result       `cbor:"1,keyasint"`
	Type   command.Type `cbor:"2,keyasint"`
	// Object: the command made an object. The outcome is kept as long as that exists, and forgetAfter longer.
	Object bool        `cbor:"3,keyasint,omitempty"`
	Origin fusion.Site `cbor:"4,keyasint,omitempty"` // of a circular
}

// storedResult returns the result if the command was applied before. It refuses a command so old that its ID
// may be forgotten, since that could have been applied already.
func storedResult(r kv.Source, n counters, cmd command.Command) (Result, bool) {
	o, ok := kv.Get[outcome](r, tDone.OfID(cmd.ID))
	if ok {
		return o.Result, ok
	}
	if n.Horizon > 0 && stampTime(cmd) <= n.Horizon {
		return Result{Fault: uint8(fusion.Conflict), Reason: "request_too_old",
			Detail: "a request this old may have been applied and forgotten; make it again with a new ID"}, true
	}
	return Result{}, false
}

// Used reports whether a request ID was used here, even if the request was refused.
func (v *View) Used(id fusion.ID) (bool, error) { return v.has(tDone.OfID(id)) }

// storeResult stores the outcome under the request ID.
func (c *change) storeResult(res Result) {
	object := c.madeObject && res.Reason == ""
	c.Save(tDone.OfID(c.cmd.ID), outcome{Result: res, Type: c.cmd.Type, Object: object, Origin: c.circularOf})
	if object {
		return
	}
	c.Set(tDoneTime.At(int64(stampTime(c.cmd)), c.cmd.ID), kv.Present)
}

// leaveTombstone keeps the request ID of a deleted object for another forgetAfter.
func (c *change) leaveTombstone(id fusion.ID) {
	if !kv.Has(c, tDone.OfID(id)) {
		return
	}
	c.Set(tDoneTime.At(int64(stampTime(c.cmd)), id), kv.Present)
}

// forgetRequests deletes request IDs whose time is over, and moves the horizon: older commands are refused
// from now on.
func (c *change) forgetRequests(now Millis, limit *int) {
	const timeEnd = 1 + 8 // a key of tDoneTime begins with the table and the time
	until := forgetUntil(stampTime(c.cmd), now)
	old := kv.Until(c, tDoneTime, int64(until), *limit, nil)
	for _, k := range old {
		c.Delete(tDone.OfID(k.LastID()))
		c.Delete(k)
		c.counters.Horizon = max(c.counters.Horizon, Millis(k[:timeEnd].LastU64()))
	}
	*limit -= len(old)
}

// forgetUntil returns the stamp up to which request IDs are forgotten. It counts from the stamp of the Expire
// command or from the wall clock, whichever is earlier: stamps never go back, so after a clock that was once
// a year ahead every ID would look old.
func forgetUntil(stamp, now Millis) Millis {
	if now > 0 {
		stamp = min(stamp, now)
	}
	return stamp - forgetAfter
}

// stampTime returns the physical time in the command's hybrid logical clock.
func stampTime(cmd command.Command) Millis { return Millis(cmd.HLC >> hlcCounterBits) }

func expiredOutcomes(r kv.Source, now Millis, limit int) []kv.Key {
	n, _ := kv.Get[counters](r, tCounters.Key())
	return kv.Until(r, tDoneTime, int64(forgetUntil(Millis(n.HLC>>hlcCounterBits), now)), limit, nil)
}
