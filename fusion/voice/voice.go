package voice

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// Packet is one packet of coded speech. It and its Payload belong to the caller: to keep them, copy them.
type Packet struct {
	Codec codec.ID
	// The first packet after silence, or the first from another source: Seq and Time may start anew.
	Marker  bool
	Seq     uint16 // the talker's numbering; gaps are losses, and are passed on
	Time    uint32 // the talker's timestamp, in the codec's RTP clock
	Payload []byte
	Arrived time.Time // at this node
	Level   uint8     // dB below the loudest level (RFC 6464), 1 to 127 for silence; 0: unknown
}

// Info describes a stream to its listeners.
type Info struct {
	Burst      fusion.ID         // the talk burst; streams of a full-duplex call have IDs, too
	Talk       fusion.Talk       // the conversation
	Talker     fusion.Number     // 0 when unknown (a call from outside)
	Name       string            // the talker's name, as it is shown
	Precedence fusion.Precedence // that of the request
	Emergency  bool
	Yields     bool        // the talker gives way to anybody who presses a key
	Exercise   string      // the exercise (演练), or empty
	Site       fusion.Site // the talker's site; 0: this one
	From       fusion.Site // the neighbour that it came from; 0: none
	Hops       uint8       // how many links between sites it has crossed
	// The talker's radio net. The speech isn't sent back to it, and the talker isn't authenticated (未鉴权)
	Net string
}

// Sink is the listening half of a leg. Begin and End are called for every stream that it hears, from any
// goroutine, but never two at once for one stream. They must not block; no lock of the switch is held. A Sink
// must be comparable: a pointer.
type Sink interface {
	// Outlet gives the part that sends for this sink. All sinks of one Outlet are served by one call.
	Outlet() Outlet
	// Format says what the leg takes. After a change call Switch.Reformat.
	Format() codec.Params
	// SingleStream reports that the leg takes only one stream, such as a telephone or a radio: several are
	// mixed for it. A browser has slots and returns false.
	SingleStream() bool
	// Begin announces a stream. Its handle, for example a slot, comes back with each packet. With ok false
	// the leg doesn't get the stream.
	Begin(info Info) (handle int, ok bool)
	// End says that the stream is over and its last packet was sent.
	End(info Info, handle int)
}

// Target is one listening sink, with the handle that its Begin returned.
type Target struct {
	Sink   Sink
	Handle int
}

// Outlet sends packets. One call serves all listeners of an outlet, so that it can batch its system calls:
// that makes two hundred listeners cheap.
type Outlet interface {
	// Deliver sends one packet to every target at once, in the codec of their Format. It must not keep its
	// arguments, block on anything but the socket, or allocate.
	Deliver(p *Packet, to []Target)
}

// Tap sees every packet of a stream as it arrived, for example to record it. It must not block, and copies
// what it keeps.
type Tap interface {
	Packet(p *Packet)
}
