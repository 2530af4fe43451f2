package tie

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/talk/intersite"
)

// The first octet inside a datagram's seal is its kind.
const (
	kindStatus = 1
	kindSpeech = 2
)

// phase is how far a call has come at one end. It never goes back.
type phase uint8

const (
	opening phase = iota
	ringing
	answered
	ended
)

// status is all that one end tells the other besides speech.
type status struct {
	Peer  uint64            `cbor:"1,keyasint,omitempty"` // the receiver's line; 0 until it has been heard
	Rev   uint32            `cbor:"2,keyasint"`           // the highest revision counts
	Has   uint32            `cbor:"3,keyasint,omitempty"` // the receiver's revision that has arrived
	Asks  bool              `cbor:"4,keyasint,omitempty"` // the sender waits to hear that this one has
	Phase phase             `cbor:"5,keyasint,omitempty"`
	Cause switchboard.Cause `cbor:"6,keyasint,omitempty"`
	Waits bool              `cbor:"7,keyasint,omitempty"` // the sender has put the receiver on hold, or transfers it
	Rung  intersite.Rung    `cbor:"8,keyasint,omitempty"` // the coding that fits the way to the sender
	Setup *setup            `cbor:"9,keyasint,omitempty"` // while Peer is 0
}

// setup says who calls whom.
type setup struct {
	To       fusion.Number `cbor:"1,keyasint"`
	From     fusion.Number `cbor:"2,keyasint,omitempty"`
	Name     string        `cbor:"3,keyasint,omitempty"`
	Digits   string        `cbor:"4,keyasint,omitempty"` // of an outside caller whom a dispatcher has put through
	Exercise string        `cbor:"5,keyasint,omitempty"`
}

const maxLabel = 100 // octets

// causeOf returns the cause with which the other end's line has ended, as far as it means the same here.
func causeOf(c switchboard.Cause) switchboard.Cause {
	same := []switchboard.Cause{switchboard.Normal, switchboard.BusyHere, switchboard.NoAnswer, switchboard.NotAllowed,
		switchboard.NotFound, switchboard.Refused, switchboard.Overloaded, switchboard.NoWay}
	switch {
	case slices.Contains(same, c):
		return c
	case c == switchboard.Elsewhere:
		return switchboard.Normal
	}
	return switchboard.Failed
}
