package talk

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk/indication"
	"github.com/guantong-net/guantong/fusion/voice"
)

// Leg (支路) is how one participant takes part in a conversation. A transport implements it: it hears as a
// voice.Sink, and gets the floor's messages.
type Leg interface {
	voice.Sink
	// Unit gives the participant's unit; 0 for a caller from outside.
	Unit() fusion.Number
	// Indicate gets one floor message for this leg. It must not block.
	Indicate(Indication)
}

// A leg is told what the floor says.
type (
	Indication = indication.Indication
	Kind       = indication.Kind
)

// The kinds of indication.
const (
	Granted  = indication.Granted
	Taken    = indication.Taken
	Denied   = indication.Denied
	Idle     = indication.Idle
	Revoked  = indication.Revoked
	Queued   = indication.Queued
	Unqueued = indication.Unqueued
	Expiring = indication.Expiring
	Ended    = indication.Ended
)

// Request asks for the floor.
type Request struct {
	ID         fusion.ID         // answers name it; the burst gets the same ID, so it is never used twice
	Precedence fusion.Precedence // must be set: the zero value is FlashOverride
	Ordinary   bool              // use the group's precedence (GroupConfig.Prec), or routine in a call
	Emergency  bool
	BreakIn    bool      // a dispatcher takes the floor from its holder (强插)
	Resume     fusion.ID // a burst that the loss of its node cut off; its talker continues before anybody else
	// Continued says that the key went down earlier: a radio's talker was refused or cut off, and still talks.
	Continued bool
	// Stranger says that the radio is stunned, and so may be in a stranger's hands.
	Stranger bool
	// Name is the talker's name, for a leg with several talkers such as a radio net. The default is the leg's
	// name.
	Name string
	// Press is the same in all requests of one key press in several conversations (多选), so that a device in
	// two of them hears the speech once.
	Press fusion.ID
}

// Seat is a leg's place in one conversation.
type Seat interface {
	// Request asks for the floor; the answer comes as an Indication.
	Request(Request)
	// Release gives up the floor or withdraws the request.
	Release()
	// Push sends one packet of the leg's speech. It is heard only while the leg has the floor, or in a
	// full-duplex call. It allocates nothing and doesn't block.
	Push(*voice.Packet)
	// Hold stops (true) or resumes what the leg hears, and releases the floor. In a full-duplex call a leg on
	// hold isn't heard either.
	Hold(bool)
	// Leave ends the seat. It may be called more than once.
	Leave()
}
