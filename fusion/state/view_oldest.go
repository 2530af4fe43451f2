package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// The queries here visit objects from a time on, the oldest first, until visit returns false. visit gets each
// object's time in its index, and may make other queries.

// EachMessage goes by the messages' hybrid logical clocks.
func (v *View) EachMessage(from Millis, visit func(Millis, Message) bool) error {
	load := func(r kv.Source, _ kv.Key, id []byte) (Message, bool) {
		return kv.Get[Message](r, table.Message.OfID(fusion.ID(id)))
	}
	start := table.MessageTime.Seq(uint64(max(from, 0)) << HLCCounterBits)
	return eachInBatches(v, table.MessageTime.Key(), start, load, func(_ kv.Key, m Message) bool {
		return visit(Millis(m.HLC>>HLCCounterBits), m)
	})
}

// EachBurst goes by the bursts' starts.
func (v *View) EachBurst(from Millis, visit func(Millis, Burst) bool) error {
	return oldest(v, table.BurstTime.Key(), from, table.Burst.OfID, visit)
}

// EachCall goes by the calls' starts.
func (v *View) EachCall(from Millis, visit func(Millis, CallRecord) bool) error {
	return oldest(v, table.CallTime.Key(), from, table.Call.OfID, visit)
}

// EachAlert goes by when the alerts were raised.
func (v *View) EachAlert(from Millis, visit func(Millis, Alert) bool) error {
	return oldest(v, table.AlertTime.Key(), from, table.Alert.OfID, visit)
}

// EachEntry visits the duty log.
func (v *View) EachEntry(from Millis, visit func(Millis, Entry) bool) error {
	return oldest(v, table.EntryTime.Key(), from, table.Entry.OfID, visit)
}

// EachNotice goes by when this site got the notices.
func (v *View) EachNotice(from Millis, visit func(Millis, Notice) bool) error {
	return oldest(v, table.NoticeTime.Key(), from, NoticeKey, visit)
}

// EachIncident goes by when the incidents were opened.
func (v *View) EachIncident(from Millis, visit func(Millis, Incident) bool) error {
	return oldest(v, table.IncidentTime.Key(), from, table.Incident.OfID, visit)
}

// EachRollCall visits roll-calls and orders by their starts.
func (v *View) EachRollCall(from Millis, visit func(Millis, RollCall) bool) error {
	return eachInBatches(v, table.RollCall.Key(), table.RollCall.Key().Time(int64(from)), decoded[RollCall],
		func(_ kv.Key, x RollCall) bool { return visit(x.Start, x) })
}

// RollCallsKeptFrom returns the start of the oldest roll-call if release 0.3 has deleted older ones for room, and
// otherwise 0.
func (v *View) RollCallsKeptFrom() (Millis, error) {
	p, _, err := kv.Find[IndexProgress](v.r, IndexProgressKey())
	return p.KeptFrom, err
}

// oldest reads an index whose keys end with a time and an ID.
func oldest[T any](v *View, index kv.Key, from Millis, keyOf func(fusion.ID) kv.Key, visit func(Millis, T) bool) error {
	load := func(r kv.Source, k kv.Key, _ []byte) (T, bool) { return kv.Get[T](r, keyOf(k.LastID())) }
	return eachInBatches(v, index, slices.Clone(index).Time(int64(from)), load, func(k kv.Key, x T) bool {
		return visit(Millis(k[:len(index)+u64Octets].LastU64()), x)
	})
}

// eachInBatches is walk for a visitor that needs the keys.
func eachInBatches[T any](
	v *View, prefix, from kv.Key, load func(kv.Source, kv.Key, []byte) (T, bool), visit func(kv.Key, T) bool,
) error {
	type record struct {
		key    kv.Key
		object T
	}
	withKey := func(s kv.Source, k kv.Key, data []byte) (record, bool) {
		x, there := load(s, k, data)
		return record{slices.Clone(k), x}, there
	}
	for x, err := range walk(v, prefix, from, kv.Ascending, withKey) {
		if err != nil || !visit(x.key, x.object) {
			return err
		}
	}
	return nil
}

func decoded[T any](r kv.Source, k kv.Key, data []byte) (x T, ok bool) {
	ok = kv.Decode(r, k, data, &x)
	return x, ok
}
