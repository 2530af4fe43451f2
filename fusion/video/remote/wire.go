package remote

import (
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/video"
)

// errDatagram says that a datagram is invalid.
var errDatagram = errors.New("far: bad datagram")

// The first octet of a datagram is its kind. Smaller values belong to speech between sites (fusion/talk/intersite).
const (
	kindControl   = 0x40
	kindPicture   = 0x41 // packets of pictures
	kindContinued = 0x42 // the same; its first packet continues one from the datagram before
	kindRepair    = 0x43 // redundancy that restores lost datagrams of its block (a run of datagrams)
	kindProbe     = 0x44 // padding, which lets the bearer measure whether it has become faster
	kindSound     = 0x45 // a packet of a source's sound

	kindUpperLayers = 0x46 // and up: a pair like kindPicture and kindContinued for each further layer
)

// Kind is the high four bits of the first octet of all this package's datagrams. Other protocols on the same
// link recognise them by it.
const Kind = 0x40

// controlMessage is everything that two neighbours exchange besides pictures and sound.
type controlMessage struct {
	// The sender's Config.Life; a new value means that it has restarted and forgotten everything.
	Life       uint32 `cbor:"1,keyasint"`
	PeerLife   uint32 `cbor:"2,keyasint,omitempty"` // the receiver's Config.Life that the rest refers to
	Sources    *page  `cbor:"3,keyasint,omitempty"` // the sender's sources, as sourceInfo
	Streams    *page  `cbor:"4,keyasint,omitempty"` // the state of streams in both directions, as streamState
	SourcesAck uint64 `cbor:"5,keyasint,omitempty"` // the sender has received the other's Sources up to here
	StreamsAck uint64 `cbor:"6,keyasint,omitempty"` // the same for the other's Streams
	Nacks      []nack `cbor:"7,keyasint,omitempty"`
	// Greets says whether the sender waits for an answer. Older releases omit it, and wait for a keepalive.
	Greets *bool `cbor:"8,keyasint,omitempty"`
}

// nack requests datagrams that didn't arrive.
type nack struct {
	Stream  uint16   `cbor:"1,keyasint"`
	Numbers []uint16 `cbor:"2,keyasint"`
}

// sourceInfo is video.Info in a message.
type sourceInfo struct {
	Name   string          `cbor:"1,keyasint,omitempty"`
	Kind   string          `cbor:"2,keyasint,omitempty"`
	Codec  uint8           `cbor:"3,keyasint,omitempty"`
	Unit   fusion.Number   `cbor:"4,keyasint,omitempty"`
	Groups []fusion.Number `cbor:"5,keyasint,omitempty"`
	Site   fusion.Site     `cbor:"6,keyasint,omitempty"`
	Place  string          `cbor:"7,keyasint,omitempty"`
	Folder string          `cbor:"8,keyasint,omitempty"`
	Online bool            `cbor:"9,keyasint,omitempty"`
	Powers uint8           `cbor:"10,keyasint,omitempty"`
	By     string          `cbor:"11,keyasint,omitempty"` // the user who steers it
	Number []string        `cbor:"12,keyasint,omitempty"` // video.Info.Numbers
	Flaw   uint8           `cbor:"13,keyasint,omitempty"`
}

// streamState is what one side reports about a source that is sent, or wanted, between the two.
type streamState struct {
	Request *streamRequest `cbor:"1,keyasint,omitempty"` // from the receiving side
	Report  *streamReport  `cbor:"2,keyasint,omitempty"` // from the sending side
}

// streamRequest asks for the pictures of a source.
type streamRequest struct {
	// Number of the stream to send them in; a new number starts again.
	Stream   uint16   `cbor:"1,keyasint"`
	MaxLayer uint8    `cbor:"2,keyasint,omitempty"` // the largest layer that anybody wants
	Rate     uint64   `cbor:"3,keyasint,omitempty"` // the highest limit among the viewers, in bit/s
	Keys     uint32   `cbor:"4,keyasint,omitempty"` // number of requests for a key frame so far
	Loss     uint16   `cbor:"5,keyasint,omitempty"` // lost datagrams of 1000
	Steering steering `cbor:"6,keyasint,omitempty"`
	Sound    bool     `cbor:"7,keyasint,omitempty"` // somebody listens
	Stills   uint32   `cbor:"8,keyasint,omitempty"` // number of requests for a current picture so far
	// Asks for the layers in Layers, if the other side supports it, instead of the one that MaxLayer, Rate
	// and Keys describe.
	PerLayer bool          `cbor:"9,keyasint,omitempty"`
	Layers   layerRequests `cbor:"10,keyasint,omitzero"`
}

// streamReport tells the receiver at which quality pictures are sent. It is video.Shown in a message.
type streamReport struct {
	Stream uint16 `cbor:"1,keyasint"`
	Step   uint8  `cbor:"2,keyasint,omitempty"`
	Layer  uint8  `cbor:"3,keyasint,omitempty"`
	Every  uint32 `cbor:"4,keyasint,omitempty"` // ms between stills
	Why    uint8  `cbor:"5,keyasint,omitempty"`
	Ended  string `cbor:"6,keyasint,omitempty"` // why the stream has ended; empty while it runs
	Slower bool   `cbor:"7,keyasint,omitempty"` // some of the moving pictures are left out
}

const (
	maxNackNumbers = 64  // datagram numbers in one request
	nackOverhead   = 8   // octets of a request without its numbers
	nackNumberSize = 3   // octets of one number in CBOR, at most
	maxText        = 120 // octets of a text
	minText        = 30  // texts aren't made shorter than this; a camera's number has 20 octets
	maxGroups      = 64

	maxNumbers = 4 // entries of a source's video.Info.Numbers
)

func (m *controlMessage) encode() ([]byte, error) {
	b, err := command.Marshal(m)
	return append([]byte{kindControl}, b...), err
}

func decodeControl(b []byte) (msg controlMessage, err error) {
	if err := command.UnmarshalLoose(b[1:], &msg); err != nil {
		return msg, fmt.Errorf("%w: %w", errDatagram, err)
	}
	if msg.Life == 0 || len(msg.Nacks) > maxNackNumbers {
		return msg, fmt.Errorf("%w: words without a life, or too many", errDatagram)
	}
	return msg, nil
}

func encodeEntry(v any) []byte {
	b, err := command.Marshal(v)
	if err != nil {
		return nil // can't happen with these types
	}
	return b
}

// encodeSource describes a source in at most limit octets. Since a device can choose any names, it shortens
// the texts first, and then leaves out groups.
func encodeSource(i video.Info, limit int) []byte {
	for textLimit, groupLimit := maxText, maxGroups; ; {
		s := sourceInfo{
			Name: fusion.Shorten(i.Name, textLimit), Kind: fusion.Shorten(string(i.Kind), textLimit),
			Codec: uint8(i.Codec), Unit: i.Unit, Groups: i.Groups[:min(len(i.Groups), groupLimit)], Site: i.Site,
			Place: fusion.Shorten(i.Place, textLimit), Folder: fusion.Shorten(i.Folder, textLimit),
			Online: i.Online, Flaw: uint8(i.Flaw), Powers: uint8(i.Powers), By: fusion.Shorten(i.SteeredBy, textLimit),
		}
		for _, n := range i.Numbers[:min(len(i.Numbers), maxNumbers)] {
			s.Number = append(s.Number, fusion.Shorten(n, textLimit))
		}
		b := encodeEntry(s)
		switch {
		case len(b) <= limit || groupLimit == 0:
			return b
		case textLimit > minText:
			textLimit /= 2
		default:
			groupLimit /= 2
		}
	}
}

// info converts a neighbour's description of a source. If its codec is unknown here, the source is shown but
// can't be watched.
func (s sourceInfo) info(id fusion.ID) video.Info {
	if video.Codec(s.Codec) > video.VP8 { // the last known codec
		s.Codec, s.Online = 0, false
	}
	numbers := s.Number[:min(len(s.Number), maxNumbers)]
	for i := range numbers {
		numbers[i] = label(numbers[i])
	}
	return video.Info{
		ID: id, Name: label(s.Name), Kind: video.Kind(label(s.Kind)), Codec: video.Codec(s.Codec), Unit: s.Unit,
		Groups: s.Groups[:min(len(s.Groups), maxGroups)], Site: s.Site, Place: label(s.Place), Folder: label(s.Folder),
		Online: s.Online, Flaw: video.Flaw(s.Flaw), Powers: video.Power(s.Powers), SteeredBy: label(s.By), Numbers: numbers,
	}
}

func reportOf(stream uint16, s video.Shown) *streamReport {
	return &streamReport{Stream: stream, Step: uint8(s.Step), Layer: s.Layer, Slower: s.Slower,
		Every: uint32(s.Every.Milliseconds()), Why: uint8(s.Why)}
}

// bounded limits a neighbour's request to valid values.
func (r *streamRequest) bounded() *streamRequest {
	if r == nil {
		return nil
	}
	b := *r
	b.MaxLayer = min(b.MaxLayer, video.MaxLayers-1)
	b.Rate = min(b.Rate, video.Unlimited)
	b.Loss = min(b.Loss, maxLoss)
	for i := range b.Layers {
		b.Layers[i].Rate = min(b.Layers[i].Rate, video.Unlimited)
	}
	return &b
}

// reason returns why the stream has ended. Only our own side may say that a view was closed, so that reason
// isn't passed on.
func (s *streamReport) reason() string {
	if why := label(s.Ended); why != "" && why != "closed" {
		return why
	}
	return "source_ended"
}

// shown converts the report, and limits each field to its highest valid value.
func (s *streamReport) shown() video.Shown {
	return video.Shown{
		Step: min(video.Step(s.Step), video.Nothing), Layer: min(s.Layer, video.MaxLayers-1), Slower: s.Slower,
		Every: min(time.Duration(s.Every)*time.Millisecond, time.Hour), Why: min(video.Why(s.Why), video.LinkLost),
	}
}

// Picture and repair datagrams share a header: kind, stream, number and flags. A picture datagram continues
// with its first packet's sequence number and timestamp, then pieces. A repair datagram continues with the
// block's counts of picture and repair datagrams, then a Reed-Solomon shard.
const (
	headerSize        = 1 + 2 + 2 + 1
	pictureHeaderSize = headerSize + 2 + 4
	repairHeaderSize  = headerSize + 2

	streamOffset = 1
	numberOffset = 3
	flagsOffset  = 5 // from the top: freshBit, the codec (2 bits), the datagram's index in its block (5 bits)

	freshBit   = 0x80 // the receiver must not wait for datagrams from before this block
	codecShift = 5
)

type header struct {
	kind   byte
	stream uint16
	number uint16
	index  uint8
	codec  video.Codec
	fresh  bool
}

func (h header) append(b []byte) []byte {
	flags := h.index | byte(h.codec)<<codecShift
	if h.fresh {
		flags |= freshBit
	}
	return append(binary.BigEndian.AppendUint16(binary.BigEndian.AppendUint16(append(b, h.kind), h.stream), h.number), flags)
}

// readHeader reads the header of a picture or repair datagram.
func readHeader(b []byte) (h header, err error) {
	if len(b) <= repairHeaderSize || (b[0] != kindRepair && len(b) <= pictureHeaderSize) {
		return h, errDatagram
	}
	return header{
		kind: b[0], stream: binary.BigEndian.Uint16(b[streamOffset:]),
		number: binary.BigEndian.Uint16(b[numberOffset:]), index: indexInBlock(b),
		codec: video.Codec(b[flagsOffset] &^ freshBit >> codecShift), fresh: b[flagsOffset]&freshBit != 0,
	}, nil
}

// indexInBlock returns the datagram's index in its block.
func indexInBlock(b []byte) uint8 { return b[flagsOffset] & (1<<codecShift - 1) }

// piece is a packet of pictures, or a part of one. Its header is a varint: the length above two flag bits.
type piece struct {
	data      []byte
	marker    bool
	continues bool
}

const pieceHeaderSize = 2 // longest header of a piece in octets, since no piece is longer than a packet

const (
	continuesBit = 1 // the packet continues in the next datagram
	markerBit    = 2 // the last packet of a picture
	lengthShift  = 2
)

func appendPiece(b []byte, p piece) []byte {
	n := uint64(len(p.data)) << lengthShift
	if p.marker {
		n |= markerBit
	}
	if p.continues {
		n |= continuesBit
	}
	return append(binary.AppendUvarint(b, n), p.data...)
}

func readPiece(b []byte) (p piece, rest []byte, err error) {
	n, start := binary.Uvarint(b)
	length := n >> lengthShift
	validLength := length > 0 && length <= video.MaxPayload
	if start <= 0 || !validLength || length > uint64(len(b)-start) {
		return p, nil, errDatagram
	}
	end := start + int(length)
	return piece{data: b[start:end], marker: n&markerBit != 0, continues: n&continuesBit != 0}, b[end:], nil
}

// label makes a name from another site fit to be shown.
func label(s string) string { return fusion.Label(s, maxText) }
