package apply

import (
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Events are stored by number, so that a client can catch up on those that it missed. Change.Emit makes them.

// DecodeEvent implements state.Rules.
func (m *Machine) DecodeEvent(r kv.Source, k kv.Key, kind string, data []byte) any {
	decode, known := m.events[kind]
	if !known {
		r.Fail(fmt.Errorf("state: event of unknown type %q", kind))
		return nil
	}
	return decode(r, k, data)
}

// EventOf decodes an event's object as a T. A Subject lists it for each of its types of event.
func EventOf[T any](r kv.Source, k kv.Key, data []byte) any {
	var v T
	kv.Decode(r, k, data, &v)
	return v
}

// EventObjects returns an empty object for each type of event.
func (m *Machine) EventObjects() map[string]any {
	const emptyMap = 0xa0 // in CBOR
	objects := make(map[string]any)
	for name, decode := range m.events {
		objects[name] = decode(kv.NewOverlay(kv.NewMemory()), nil, []byte{emptyMap})
	}
	return objects
}

// trimEvents deletes old events, but never the last one.
func (c *Change) trimEvents(k state.SeqKey) error {
	if k.Seq >= c.Counters.Event {
		return fusion.E(fusion.BadRequest, "trim_too_far", "event %d is the last one and stays", c.Counters.Event)
	}
	last := min(k.Seq, c.Counters.Trimmed+kv.MaxWrites/2) // stay within one command's write limit
	for seq := c.Counters.Trimmed + 1; seq <= last; seq++ {
		c.Delete(table.Event.Seq(seq))
	}
	c.Counters.Trimmed = max(c.Counters.Trimmed, last)
	return nil
}
