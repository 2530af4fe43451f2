package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file has the bookkeeping that every command does: the record's counters, and the outcome of each request ID.

// Counters is the one stored value that every command reads and writes.
type Counters struct {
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
	Pace    Millis `cbor:"12,keyasint,omitempty"` // measures the rate of messages: see noteMessagePace

	Provisional Provisional `cbor:"13,keyasint,omitzero"`
}

// Outcome is the stored result of a request ID. A repeated command gets it, and isn't applied again.
type Outcome struct {
	Result Result       `cbor:"1,keyasint"`
	Type   command.Type `cbor:"2,keyasint"`
	// Object says that the command made an object. The outcome is kept while the object exists, and for forgetAfter
	// more.
	Object bool        `cbor:"3,keyasint,omitempty"`
	Origin fusion.Site `cbor:"4,keyasint,omitempty"` // of a circular
}

// Used reports whether a request ID was used here, even if the request was refused.
func (v *View) Used(id fusion.ID) (bool, error) { return v.has(table.Done.OfID(id)) }
