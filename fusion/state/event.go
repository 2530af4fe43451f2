package state

import (
	"fmt"

	"github.com/fxamacker/cbor/v2"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// storedEvent is an Event in the form in which it is stored.
type storedEvent struct {
	At   Millis          `cbor:"1,keyasint"`
	Type string          `cbor:"2,keyasint"`
	Key  string          `cbor:"3,keyasint"`
	Data cbor.RawMessage `cbor:"4,keyasint,omitempty"` // absent if the object was deleted
}

func (c *change) saveEvent(e Event) {
	s := storedEvent{At: e.At, Type: e.Type, Key: e.Key}
	if !e.Gone {
		s.Data = c.Encode(e.Data)
	}
	c.Save(tEvent.Seq(e.Seq), s)
}

func (s storedEvent) event(r kv.Source, k kv.Key) Event {
	e := Event{Seq: k.LastU64(), At: s.At, Type: s.Type, Key: s.Key, Gone: s.Data == nil}
	switch decode, known := declared.events[s.Type]; {
	case e.Gone:
	case known:
		e.Data = decode(r, k, s.Data)
	default:
		r.Fail(fmt.Errorf("state: event of unknown type %q", s.Type))
	}
	return e
}

// eventOf declares that an event's object is a T.
func eventOf[T any](r kv.Source, k kv.Key, data []byte) any {
	var v T
	kv.Decode(r, k, data, &v)
	return v
}

// EventObjects returns an empty object for each type of event.
func EventObjects() map[string]any {
	const emptyMap = 0xa0 // in CBOR
	objects := make(map[string]any)
	for name, decode := range declared.events {
		objects[name] = decode(kv.NewOverlay(kv.NewMemory()), nil, []byte{emptyMap})
	}
	return objects
}

// trimEvents deletes old events, but never the last one.
func (c *change) trimEvents(k SeqKey) error {
	if k.Seq >= c.counters.Event {
		return fusion.E(fusion.BadRequest, "trim_too_far", "event %d is the last one and stays", c.counters.Event)
	}
	last := min(k.Seq, c.counters.Trimmed+kv.MaxWrites/2) // stay within one command's write limit
	for seq := c.counters.Trimmed + 1; seq <= last; seq++ {
		c.Delete(tEvent.Seq(seq))
	}
	c.counters.Trimmed = max(c.counters.Trimmed, last)
	return nil
}
