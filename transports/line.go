package transports

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// Lines opens standing lines (专线): SIP calls that stay up for as long as a gateway runs. The switchboard doesn't
// see them, so they get no prompts and no tones.
type Lines interface {
	// Line returns the line to a device. It calls serve for each call, with a context that ends with the call.
	Line(to LineTarget, serve func(context.Context, Call)) Line
}

// LineTarget is the device at the far end of a Line.
type LineTarget struct {
	Unit   fusion.Number // identifies the line in the site. Without a Trunk, the device is this unit's extension
	Trunk  string
	Number string // the device's number on Trunk
	// The device's call is this line if it dials Unit or one of Groups. Its other calls are ordinary ones.
	Groups []fusion.Number
	Waits  bool // only the device calls
}

// Line is a standing line. If several nodes of a site run it, one of them has the call.
type Line interface {
	// Run keeps a call up until ctx ends.
	Run(ctx context.Context) error
	State() LineState
}

// LineState is the state of a Line at this node.
type LineState struct {
	Up    bool
	Since time.Time
	// Elsewhere names the node that has the call, or that reports its loss. It is empty for this node.
	Elsewhere  string
	Fault, Why string // as in GatewayState
}

// Call is one call of a Line. Sound is PCM at codec.PCMRate. Send and Press are called one at a time.
type Call interface {
	// Listen passes on what the device sends from now on.
	Listen(CallListener)
	// Send sends 20 ms of sound. The call sends no packets of sound by itself.
	Send(pcm []int16)
	// Press sends a DTMF key, and returns when the key and the pause after it are over.
	Press(key byte)
	// Held reports whether the device has asked us not to send.
	Held() bool
	// Facts returns the device's address and the codec.
	Facts() []Fact
}

// CheckedCall is a Call whose sound path can be checked. The server's calls are.
type CheckedCall interface {
	Call
	// CheckPath returns what was found since its last call. It is called several times a second, and probes the
	// device's port while nothing is sent.
	CheckPath() SoundPath
	// Hang ends the call. The line then gets a new one.
	Hang()
}

// SoundPath says what is wrong with the way of a Call's sound.
type SoundPath struct {
	Rejected   bool // the network has rejected a packet of ours (ICMP)
	Unreadable bool // a packet has come in a codec or with a key that wasn't agreed
}

// CallListener gets what a device sends. Its methods may be called concurrently, and must not block.
type CallListener interface {
	// Sound takes the sound of one packet, which is valid only during the call.
	Sound(pcm []int16)
	// Key takes a DTMF key that came as an event (RFC 4733) or by INFO. Tones stay in the sound.
	Key(key byte)
	// Talker takes a number that the device asserts during the call (RFC 3325).
	Talker(number string)
}
