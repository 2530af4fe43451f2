package speech

import (
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// logCall logs a call, or marks a logged call as returned.
func logCall(c *apply.Change, r state.CallRecord) error {
	if r.ID.IsZero() {
		r.ID = c.Cmd.ID
	}
	c.Target = r.ID.String()
	for _, label := range []string{r.FromName, r.ToDigits, r.By, r.Exercise} {
		if err := state.CheckLabel("call's label", label); err != nil {
			return err
		}
	}
	switch r.Result {
	case "answered", "missed", "busy", "refused", "failed":
	default:
		return refuse.Bad("bad_call", "no result of a call %q", r.Result)
	}
	old, there := kv.Get[state.CallRecord](c, table.Call.OfID(r.ID))
	switch {
	case there:
		r.Start, r.Returned = old.Start, r.Returned || old.Returned
	case r.ID != c.Cmd.ID:
		return refuse.Bad("bad_id", "a new call record's ID is its request ID")
	default:
		c.MadeObject = true
	}
	c.Set(table.CallTime.At(int64(r.Start), r.ID), kv.Present)
	c.Save(table.Call.OfID(r.ID), r)
	indexMissed(c, r, r.IsUnreturned())
	c.FilePlacedCall(r)
	c.Emit("call", r.ID.String(), r)
	return nil
}

func dropCall(c *apply.Change, r state.CallRecord) {
	c.Delete(table.Call.OfID(r.ID), table.CallTime.At(int64(r.Start), r.ID))
	indexMissed(c, r, false)
	c.LeaveTombstone(r.ID)
	c.EmitDeleted("call", r.ID.String())
}

func retainCalls(c *apply.Change, until state.Millis, limit *int) {
	c.EachUntil(table.CallTime, int64(until-1), limit, nil, func(k kv.Key) {
		if r, there := kv.Get[state.CallRecord](c, table.Call.OfID(k.LastID())); there {
			dropCall(c, r)
		}
	})
}

func callsBefore(r kv.Source, until state.Millis, limit int) []kv.Key {
	return kv.Until(r, table.CallTime, int64(until-1), limit, nil)
}

func callRecordMissedKey(r state.CallRecord) kv.Key { return table.MissedCall.At(int64(r.Start), r.ID) }

// indexMissed keeps a missed call in an index until it is returned or deleted. Without the index, the dispatchers'
// queue would read the thousands of calls that a warning makes.
func indexMissed(c *apply.Change, r state.CallRecord, waits bool) {
	if waits {
		c.Set(callRecordMissedKey(r), kv.Present)
	} else if kv.Has(c, callRecordMissedKey(r)) {
		c.Delete(callRecordMissedKey(r))
	}
}
