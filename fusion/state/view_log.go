package state

import (
	"crypto/sha256"
	"encoding/binary"
	"hash"

	"github.com/fxamacker/cbor/v2"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// These queries read the record's two numbered logs: the events, by which clients follow changes, and the audit log.
// The file ends with the hash by which nodes compare their states.

// Events lists the events after a sequence number, at most limit (0: DefaultLimit). If some of them are
// already deleted, the error is a Conflict, events_trimmed, and the caller must read the whole state again.
func (v *View) Events(after uint64, limit int) ([]Event, error) {
	if err := v.CheckEventsAfter(after); err != nil {
		return nil, err
	}
	return kv.Ask(v.r, func(r kv.Source) (out []Event) {
		kv.Each(r, table.Event.Key(), table.Event.Seq(after+1), kv.Ascending, func(k kv.Key, s StoredEvent) bool {
			e := Event{Seq: k.LastU64(), At: s.At, Type: s.Type, Key: s.Key, Gone: s.Data == nil}
			if !e.Gone {
				e.Data = v.rules.DecodeEvent(r, k, s.Type, s.Data)
			}
			out = append(out, e)
			return len(out) < clampLimit(limit)
		})
		return out
	})
}

// CheckEventsAfter returns the Conflict that Events would, without reading an event.
func (v *View) CheckEventsAfter(after uint64) error {
	switch n, err := v.counters(); {
	case err != nil:
		return err
	case after < n.Trimmed:
		return fusion.E(fusion.Conflict, "events_trimmed", "events up to %d are forgotten", n.Trimmed)
	case after > n.Event || n.Provisional.skips(after):
		return fusion.E(fusion.Conflict, "events_ahead", "this node has no event %d; its last one is %d", after, n.Event)
	}
	return nil
}

// StoredEvent is an Event in the form in which it is stored.
type StoredEvent struct {
	At   Millis          `cbor:"1,keyasint"`
	Type string          `cbor:"2,keyasint"`
	Key  string          `cbor:"3,keyasint"`
	Data cbor.RawMessage `cbor:"4,keyasint,omitempty"` // absent if the object was deleted
}

func (v *View) counters() (Counters, error) {
	n, _, err := kv.Find[Counters](v.r, table.Counters.Key())
	return n, err
}

// LastEvent returns the sequence number of the last event, 0 before the first.
func (v *View) LastEvent() (uint64, error) {
	n, err := v.counters()
	return n.Event, err
}

// LastHLC returns the latest stamp of all applied commands. A node's clock must continue above it.
func (v *View) LastHLC() (uint64, error) {
	n, err := v.counters()
	return n.HLC, err
}

// Trimmed returns the sequence number up to which events are deleted.
func (v *View) Trimmed() (uint64, error) {
	n, err := v.counters()
	return n.Trimmed, err
}

// EventTime returns the time of an event, or 0 if it is deleted.
func (v *View) EventTime(seq uint64) (Millis, error) {
	s, _, err := kv.Find[StoredEvent](v.r, table.Event.Seq(seq))
	return s.At, err
}

// Audit lists audit entries from a sequence number on, at most limit (0: DefaultLimit).
func (v *View) Audit(from uint64, limit int) ([]Audit, error) {
	return kv.Ask(v.r, func(r kv.Source) (out []Audit) {
		kv.Each(r, table.Audit.Key(), table.Audit.Seq(from), kv.Ascending, func(_ kv.Key, a Audit) bool {
			out = append(out, a)
			return len(out) < clampLimit(limit)
		})
		return out
	})
}

// AuditHead returns the sequence number and the hash of the last audit entry. A checkpoint stores them as
// proof of how far the chain went.
func (v *View) AuditHead() (seq uint64, head []byte, err error) {
	n, err := v.counters()
	return n.Audit, n.Head, err
}

// Hash covers every record of the state: nodes that applied the same log get the same hash.
func Hash(r kv.Reader) ([]byte, error) { return hashOf(r, nil) }

func hashOf(r kv.Reader, prefix kv.Key) ([]byte, error) {
	h := sha256.New()
	if err := hashInto(h, r, prefix); err != nil {
		return nil, err
	}
	return h.Sum(nil), nil
}

func hashInto(h hash.Hash, r kv.Reader, prefix kv.Key) error {
	return r.Scan(prefix, nil, kv.Ascending, func(k, v []byte) (bool, error) {
		for _, part := range [][]byte{k, v} {
			h.Write(binary.BigEndian.AppendUint32(nil, uint32(len(part))))
			h.Write(part)
		}
		return true, nil
	})
}
