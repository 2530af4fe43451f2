package partnerlink

import (
	"encoding/binary"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// A binary frame is its kind, the group's ID in the receiver's picture, a flag, and a body. Unknown kinds are ignored.
const (
	beginFrame   byte = 1 // flag: it belongs to an exercise; body: the talker's name
	packetFrame  byte = 2 // flag: RTP's marker; body: sequence number (2 octets), timestamp (4), Opus
	endFrame     byte = 3
	unheardFrame byte = 4 // the receiver's talker hasn't got the floor here, or has lost it
	// addressesFrame is about no group. Body: the inviting site's host:port, with spaces between them.
	addressesFrame byte = 5

	frameHead  = 1 + len(fusion.ID{}) + 1
	packetHead = 6
	maxOpus    = 1500 // octets
)

// frame is a value of fixed size, so that queuing one allocates nothing.
type frame struct {
	size int
	data [frameHead + packetHead + maxOpus]byte
}

func newFrame(kind byte, group fusion.ID, flag bool) (f frame) {
	f.size, f.data[0] = frameHead, kind
	copy(f.data[1:], group[:])
	if flag {
		f.data[frameHead-1] = 1
	}
	return f
}

func (f *frame) add(body []byte) { f.size += copy(f.data[f.size:], body) }

func (f *frame) addPacket(p *voice.Packet) {
	binary.BigEndian.PutUint16(f.data[frameHead:], p.Seq)
	binary.BigEndian.PutUint32(f.data[frameHead+2:], p.Time)
	f.size += packetHead
	f.add(p.Payload)
}

func parseFrame(data []byte) (f frame, _ error) {
	if len(data) < frameHead || len(data) > len(f.data) || (data[0] == packetFrame && len(data) <= frameHead+packetHead) {
		return f, partner.ErrMalformed
	}
	f.add(data)
	return f, nil
}

func (f *frame) kind() byte       { return f.data[0] }
func (f *frame) group() fusion.ID { return fusion.ID(f.data[1 : frameHead-1]) }
func (f *frame) flag() bool       { return f.data[frameHead-1] != 0 }
func (f *frame) body() []byte     { return f.data[frameHead:f.size] }

// packet returns the speech of a packetFrame. The payload points into the frame.
func (f *frame) packet() voice.Packet {
	body := f.body()
	return voice.Packet{Codec: codec.Opus, Marker: f.flag(), Seq: binary.BigEndian.Uint16(body),
		Time: binary.BigEndian.Uint32(body[2:]), Payload: body[packetHead:]}
}
