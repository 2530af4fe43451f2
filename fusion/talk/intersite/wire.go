package intersite

import (
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// errDatagram means that a datagram is malformed.
var errDatagram = errors.New("bridge: bad datagram")

// The first octet of a datagram is its kind.
const (
	kindControl      = 1
	kindSpeech       = 2
	kindMarked       = 3 // the same, after a silence
	kindCodec2       = 4 // speech in Codec2 at 2400 bit/s; each packet is one frame
	kindCodec2Marked = 5 // the same, after a silence
	kindRouted       = 6 // see Routed
	kindOpens        = 7
	kindNoWay        = 8
)

const (
	speechHeaderSize = 1 + 2 + 2 + 4 // kind, stream, sequence number and timestamp of the first packet
	maxPackets       = 16            // packets in a datagram
	maxPayload       = 1275          // octets of an Opus packet (RFC 6716 §3.2.1)
	maxGroups        = 64            // groups in a control message
	maxAway          = 64            // sites that are listed as not heard
	maxName          = 100           // octets of a name
	maxCause         = 32
	maxListeners     = 1 << 20
)

// controlMessage is what a site tells another one about its groups.
type controlMessage struct {
	// Changes when the sender has forgotten everything that was said before.
	Life     uint32       `cbor:"1,keyasint"`
	PeerLife uint32       `cbor:"2,keyasint,omitempty"` // the receiver's life, as the sender knows it
	Groups   []groupState `cbor:"3,keyasint,omitempty"`
	Acks     []ack        `cbor:"4,keyasint,omitempty"`
	Aside    bool         `cbor:"5,keyasint,omitempty"` // speech uses another link
	Codec2   bool         `cbor:"6,keyasint,omitempty"` // the sender can decode Codec2

	Tree         bool            `cbor:"7,keyasint,omitempty"` // both are members of the sender's tree
	Interests    []interestState `cbor:"8,keyasint,omitempty"`
	InterestAcks []ack           `cbor:"9,keyasint,omitempty"`
	Pace         pace            `cbor:"10,keyasint,omitempty"`
	Echo         uint8           `cbor:"11,keyasint,omitempty"` // the receiver's Aside and Tree, as last heard
}

// longestList returns the length of the message's longest list.
func (msg controlMessage) longestList() int {
	return max(len(msg.Groups), len(msg.Acks), len(msg.Interests), len(msg.InterestAcks))
}

// groupState is a group's state at the sender.
type groupState struct {
	Group   fusion.Number `cbor:"1,keyasint"`
	Rev     uint32        `cbor:"2,keyasint"`           // the highest revision counts
	Hearing int           `cbor:"3,keyasint,omitempty"` // how many people hear the group there
	Talk    *burstState   `cbor:"4,keyasint,omitempty"` // the talker, if any
	Ended   fusion.ID     `cbor:"5,keyasint,omitempty"` // if nobody talks: the last burst
	Cause   string        `cbor:"6,keyasint,omitempty"` // why that burst ended
	Lane    uint8         `cbor:"7,keyasint,omitempty"` // in a conference, where several talk at once
	// If the sender is the home of a conference: other sites in it that aren't heard there.
	Away []fusion.Site `cbor:"8,keyasint,omitempty"`
}

// burstState is the burst on the air.
type burstState struct {
	Burst      fusion.ID         `cbor:"1,keyasint"`
	Stream     uint16            `cbor:"2,keyasint"` // the number in its speech datagrams
	Unit       fusion.Number     `cbor:"3,keyasint,omitempty"`
	Name       string            `cbor:"4,keyasint,omitempty"`
	Precedence fusion.Precedence `cbor:"5,keyasint"`
	Emergency  bool              `cbor:"6,keyasint,omitempty"`
	Exercise   string            `cbor:"7,keyasint,omitempty"`
	Site       fusion.Site       `cbor:"8,keyasint,omitempty"` // where it was granted, if not at the sender
	// The radio net that it came from, so that no other site's gateway sends it back there.
	Net  string `cbor:"9,keyasint,omitempty"`
	Hops uint8  `cbor:"10,keyasint,omitempty"` // how many links it crossed before this one

	Yields bool `cbor:"11,keyasint,omitempty"` // see talk.JoinOptions
}

type ack struct {
	Group fusion.Number `cbor:"1,keyasint"`
	Rev   uint32        `cbor:"2,keyasint"`
	Lane  uint8         `cbor:"3,keyasint,omitempty"`
}

func encodeControl(msg controlMessage) ([]byte, error) {
	b, err := command.Marshal(msg)
	return append([]byte{kindControl}, b...), err
}

func decodeControl(b []byte) (msg controlMessage, err error) {
	if len(b) == 0 || b[0] != kindControl {
		return msg, errDatagram
	}
	if err := command.UnmarshalLoose(b[1:], &msg); err != nil {
		return msg, fmt.Errorf("%w: %w", errDatagram, err)
	}
	if msg.longestList() > maxGroups {
		return msg, fmt.Errorf("%w: %d groups", errDatagram, msg.longestList())
	}
	for _, st := range msg.Interests {
		if !st.Group.Valid() || !st.Interest.Valid() {
			return msg, fmt.Errorf("%w: of an interest", errDatagram)
		}
	}
	for i := range msg.Groups {
		g := &msg.Groups[i]
		if len(g.Cause) > maxCause || g.Hearing < 0 || g.Hearing > maxListeners || !g.Group.Valid() ||
			len(g.Away) > maxAway {
			return msg, fmt.Errorf("%w: of a group", errDatagram)
		}
		if t := g.Talk; t != nil && (t.Burst.IsZero() || !t.Precedence.Valid() || len(t.Exercise) > maxName) {
			return msg, fmt.Errorf("%w: of a burst", errDatagram)
		}
		if g.Talk != nil {
			g.Talk.Name, g.Talk.Exercise, g.Talk.Net = label(g.Talk.Name), label(g.Talk.Exercise), label(g.Talk.Net)
		}
	}
	return msg, nil
}

// header describes the first packet of a speech datagram.
type header struct {
	codec  codec.ID
	marker bool
	stream uint16
	seq    uint16
	time   uint32
}

func appendHeader(b []byte, h header) []byte {
	kind := byte(kindSpeech)
	if h.codec == codec.Codec2 {
		kind = kindCodec2
	}
	if h.marker {
		kind++ // to kindMarked or kindCodec2Marked
	}
	b = binary.BigEndian.AppendUint16(append(b, kind), h.stream)
	return binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint16(b, h.seq), h.time)
}

func appendPacket(b, payload []byte) []byte {
	return append(binary.AppendUvarint(b, uint64(len(payload))), payload...)
}

// decodeSpeech decodes a speech datagram. It calls onPacket for each packet, with its own sequence number and
// timestamp. The whole datagram is checked before the first call. The payloads share its memory.
func decodeSpeech(b []byte, onPacket func(h header, payload []byte)) (header, error) {
	if len(b) < speechHeaderSize || b[0] < kindSpeech || b[0] > kindCodec2Marked {
		return header{}, errDatagram
	}
	h := header{codec: codec.Opus, marker: b[0] == kindMarked || b[0] == kindCodec2Marked,
		stream: binary.BigEndian.Uint16(b[1:]), seq: binary.BigEndian.Uint16(b[3:]),
		time: binary.BigEndian.Uint32(b[5:])}
	if b[0] >= kindCodec2 {
		h.codec = codec.Codec2
	}
	var payloads [maxPackets][]byte
	var ticks [maxPackets]uint32
	n := 0
	for rest := b[speechHeaderSize:]; len(rest) > 0; n++ {
		size, k := binary.Uvarint(rest)
		if k <= 0 || size > maxPayload || size > uint64(len(rest)-k) || n == maxPackets {
			return h, fmt.Errorf("%w: a packet of %d bytes", errDatagram, size)
		}
		p := rest[k : k+int(size)]
		d, err := codec.Duration(h.codec, p)
		if err != nil {
			return h, fmt.Errorf("%w: %w", errDatagram, err)
		}
		payloads[n], ticks[n], rest = p, h.codec.Ticks(d), rest[k+int(size):]
	}
	next := h
	for i := range n {
		if onPacket != nil {
			onPacket(next, payloads[i])
		}
		next.marker, next.seq, next.time = false, next.seq+1, next.time+ticks[i]
	}
	return h, nil
}

// packetDuration returns how long a packet plays, or 20 ms if it doesn't say.
func packetDuration(id codec.ID, payload []byte) time.Duration {
	d, err := codec.Duration(id, payload)
	if err != nil {
		return 20 * time.Millisecond
	}
	return d
}

// label makes a name from another site fit to be shown.
func label(s string) string { return fusion.Label(s, maxName) }
