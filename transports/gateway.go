package transports

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/radio"
)

// Gateway (网关) connects a device or a foreign system: a trunked or analogue radio, a Beidou terminal, a
// satellite phone. It is configured with a serial port or an address. After it was disconnected and connected
// again, it works again without help.
//
// A gateway for speech takes part in talk groups, with a radio.Channel for each of its half-duplex channels.
type Gateway interface {
	// Name returns the name in the configuration. It is unique on the node.
	Name() string
	// Run serves until ctx ends. Faults of the device or the far end don't end it. An error means that it
	// can't go on, and it is started again after a while. When Run returns, its transmitters are off.
	Run(ctx context.Context) error
	// State returns the current state. It is called about once a second, from any goroutine, even before and
	// after Run, and doesn't block.
	State() GatewayState
}

// GatewayState is the state of a gateway, for people. All kinds use the same fields, so that one page can
// show them.
type GatewayState struct {
	Name   string
	Kind   string    // dmr, mmdvm, analogue, beidou, satphone, …; empty: shown by another node of the site
	Device string    // maker, model and version as the device reports them, made printable
	Port   string    // where it is connected: "/dev/ttyUSB0", "udp 10.0.0.7:62031"
	Up     bool      // it works
	Idle   bool      // it is up, and waits for a device that connects only when it is used, such as a drone
	Since  time.Time // when it went up or down; zero: when the server started
	Signal string    // in the device's own terms: "-97 dBm", "beam 4: 44 dBHz"
	Bars   int       // Signal from 0 to 5; -1: not known
	Fault  string    // one of the Fault… constants; empty: no fault
	Why    string    // the fault and its remedy, in one line of plain words

	Channels []radio.State     // channels for speech, with their groups and who is heard
	Facts    []Fact            // properties that only this kind has: a card's number, its period, a frequency
	Bad      map[string]uint64 // number of unusable inputs, by reason in snake_case
	Stations []StationState    // the other stations of a data radio
}

// StationState is what a data radio has learnt of another station since its start. It isn't authenticated.
type StationState struct {
	Site    fusion.Site // or a field terminal
	Call    string
	Heard   time.Time     // when we last heard it; zero: never
	HeardUs time.Time     // when it last showed that it hears us; zero: not known
	Silent  bool          // it has left our packets unanswered since
	Hears   []fusion.Site // our other stations that it has heard lately
}

// Fact is one property of a device. The console translates the names that it knows, and shows others as they
// are.
type Fact struct {
	Name  string // in snake_case
	Value string
}

// The faults of a gateway.
const (
	FaultUnplugged   = "unplugged"    // the port or the command is missing
	FaultNoAnswer    = "no_answer"    // it is connected, but says nothing, or nothing that makes sense
	FaultRefused     = "refused"      // the far end refuses a password, an identity or an address
	FaultNoCard      = "no_card"      // no card, or a locked one
	FaultNoSignal    = "no_signal"    // no network, no beam
	FaultTransmitter = "transmitter"  // it receives, but can't transmit
	FaultStuck       = "stuck"        // a carrier blocks one of its channels; the server finds this in Channels
	FaultDoubled     = "doubled"      // another device claims the same identity
	FaultWrongDevice = "wrong_device" // the port belongs to another kind of device
	FaultOverloaded  = "overloaded"   // it gets more than it can carry
	FaultPaused      = "paused"       // its service wants no requests for a while
	FaultNoPictures  = "no_pictures"  // a camera is connected, but what it sends can't be shown
	FaultNoStream    = "no_stream"    // a camera should send pictures, but nothing comes
	FaultNoIDR       = "no_idr"       // a camera's pictures are recorded, but browsers can't begin to show them
	FaultMissedCall  = "missed_call"  // a call from outside couldn't be taken lately
	FaultUnchecked   = "unchecked"    // its refusals can't be told from success
	FaultBFrames     = "b_frames"     // a camera's pictures stutter in browsers
	FaultNoCredit    = "no_credit"    // the account has no money
	FaultLowCredit   = "low_credit"   // it will soon have none
	FaultNoReplies   = "no_replies"   // replies and delivery reports can't be fetched
	FaultNoBalance   = "no_balance"   // the operator doesn't tell how much it has
	FaultRestarted   = "restarted"    // an adapter's program has lately ended or hung
	FaultMisbehaves  = "misbehaves"   // it has lately broken the protocol
	FaultNotSent     = "not_sent"     // its last packet or text didn't leave

	FaultNoKeyFrame      = "no_key_frame"     // a camera sends no picture that decoding can begin with
	FaultOtherCodec      = "other_codec"      // it announces one codec and sends another
	FaultBadCodec        = "bad_codec"        // it sends a codec that can't be shown
	FaultOnlySound       = "only_sound"       // it sends sound, but no pictures
	FaultPicturesStopped = "pictures_stopped" // its pictures have stopped, and its sound goes on

	FaultMisconfigured = "misconfigured" // the device and its settings don't fit each other
)

// Tester may be implemented by a Gateway. It allows testing a device before people rely on it (guantong
// gateway test).
type Tester interface {
	// Test tests the device while the gateway runs, and returns its findings. It calls progress with status
	// lines. An error means that the test wasn't possible. Faults of the device are findings.
	Test(ctx context.Context, t Trial, progress func(line string)) ([]Finding, error)
}

// Trial says what to test.
type Trial struct {
	Listen   time.Duration // how long to watch the input
	Transmit bool          // transmit too, for some seconds; meanwhile the gateway is out of service
}

// Finding is one result of a Test.
type Finding struct {
	Name   string // in a few words
	Value  string // with its unit
	Good   bool
	Advice string // what to change in the configuration or at the device; may be empty
}
