package state

import (
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// callSubject declares the log of telephone calls.
func callSubject() subject {
	return subject{
		commands: commands{
			command.CallLog: onCommand[CallRecord]{
				run: (*change).logCall, class: Holdable, reserve: reserveShare, // a missed call may be a call for help
			},
		},
		events:    events{"call": eventOf[CallRecord]},
		retention: retainBy(messageAge, (*change).retainCalls, callsBefore),
	}
}

// isUnreturned reports whether a missed call still waits to be called back. The site's automatic calls don't
// count: one warning makes thousands of them.
func (r CallRecord) isUnreturned() bool {
	noCaller := r.From == 0 && !r.Outside && r.Position == 0
	automatic := r.By == "system" || noCaller
	return r.Result == "missed" && !r.Returned && !automatic
}

// logCall logs a call, or marks a logged call as returned.
func (c *change) logCall(r CallRecord) error {
	if r.ID.IsZero() {
		r.ID = c.cmd.ID
	}
	c.target = r.ID.String()
	for _, label := range []string{r.FromName, r.ToDigits, r.By, r.Exercise} {
		if err := checkLabel("call's label", label); err != nil {
			return err
		}
	}
	switch r.Result {
	case "answered", "missed", "busy", "refused", "failed":
	default:
		return bad("bad_call", "no result of a call %q", r.Result)
	}
	old, there := kv.Get[CallRecord](c, tCall.OfID(r.ID))
	switch {
	case there:
		r.Start, r.Returned = old.Start, r.Returned || old.Returned
	case r.ID != c.cmd.ID:
		return bad("bad_id", "a new call record's ID is its request ID")
	default:
		c.madeObject = true
	}
	c.Set(tCallTime.At(int64(r.Start), r.ID), kv.Present)
	c.Save(tCall.OfID(r.ID), r)
	c.indexMissed(r, r.isUnreturned())
	c.filePlacedCall(r)
	c.emit("call", r.ID.String(), r)
	return nil
}

func (c *change) dropCall(r CallRecord) {
	c.Delete(tCall.OfID(r.ID), tCallTime.At(int64(r.Start), r.ID))
	c.indexMissed(r, false)
	c.leaveTombstone(r.ID)
	c.emitDeleted("call", r.ID.String())
}

func (c *change) retainCalls(until Millis, limit *int) {
	c.EachUntil(tCallTime, int64(until-1), limit, nil, func(k kv.Key) {
		if r, there := kv.Get[CallRecord](c, tCall.OfID(k.LastID())); there {
			c.dropCall(r)
		}
	})
}

func callsBefore(r kv.Source, until Millis, limit int) []kv.Key {
	return kv.Until(r, tCallTime, int64(until-1), limit, nil)
}

func (r CallRecord) missedKey() kv.Key { return tMissedCall.At(int64(r.Start), r.ID) }

// indexMissed keeps a call in the index until it is returned or deleted. Without the index the queue would read
// the thousands of calls that a warning makes.
func (c *change) indexMissed(r CallRecord, waits bool) {
	if waits {
		c.Set(r.missedKey(), kv.Present)
	} else if kv.Has(c, r.missedKey()) {
		c.Delete(r.missedKey())
	}
}

// MissedCalls lists the calls since a time that nobody has returned, the oldest first.
func (v *View) MissedCalls(since Millis) (list []CallRecord, _ error) {
	err := oldest(v, tMissedCall.Key(), since, tCall.OfID, func(_ Millis, r CallRecord) bool {
		if r.isUnreturned() {
			list = append(list, r)
		}
		return true
	})
	return list, err
}
