package frame

import (
	"encoding/binary"

	"github.com/pion/rtp/codecs"

	"github.com/guantong-net/guantong/fusion/video"
)

// packetSize leaves room for headers and encryption in a packet of 1280 octets, which every IPv6 path can
// carry.
const packetSize = 1180

// Packer splits pictures into packets. It is for one goroutine.
type Packer struct {
	codec video.Codec
	vp8   codecs.VP8Payloader
	seq   uint16
}

// NewPacker makes a packer for a codec.
func NewPacker(c video.Codec) *Packer {
	return &Packer{codec: c, vp8: codecs.VP8Payloader{EnablePictureID: true}}
}

// Pack calls emit with the packets of a picture, numbered in order. They are valid only during the call.
func (k *Packer) Pack(layer uint8, pic Picture, emit func(*video.Packet)) {
	if len(pic.Data) == 0 || len(pic.Data) > MaxPicture {
		return
	}
	var parts [][]byte
	switch k.codec {
	case video.H264, video.H265:
		parts = payloads(k.codec, pic.Data)
	case video.VP8:
		parts = k.vp8.Payload(packetSize, pic.Data)
	}
	for i, part := range parts {
		p := video.Packet{Layer: layer, Marker: i == len(parts)-1, Seq: k.seq, Time: pic.Time, Payload: part}
		k.seq++
		emit(&p)
	}
}

// Skip leaves out a sequence number, so that viewers notice a missing picture and ask for a key frame.
func (k *Packer) Skip() { k.seq++ }

// payloads packs the units of a picture (RFC 6184 §5.6 to 5.8, RFC 7798 §4.4). Parameter sets share a packet, so
// that a viewer can't begin between them.
func payloads(c video.Codec, data []byte) (parts [][]byte) {
	head, _, _ := layout(c)
	inAggregate := false
	for unit := range Units(data) {
		if len(unit) < head || isPadding(c, unit) {
			continue
		}
		switch size := 2 + len(unit); {
		case setSlot(c, unit) != noSlot && head+size <= packetSize:
			if !inAggregate || len(parts[len(parts)-1])+size > packetSize {
				parts = append(parts, aggregateHead(c))
			}
			last := &parts[len(parts)-1]
			*last = append(binary.BigEndian.AppendUint16(*last, uint16(len(unit))), unit...)
			inAggregate = true
		case len(unit) <= packetSize:
			parts, inAggregate = append(parts, unit), false
		default:
			parts, inAggregate = appendFragments(parts, c, unit), false
		}
	}
	return parts
}

func isPadding(c video.Codec, unit []byte) bool {
	kind := kindOf(c, unit)
	return c == video.H264 && (kind == h264Delimiter || kind == h264Filler) || c == video.H265 && kind == h265Delimiter
}

func aggregateHead(c video.Codec) []byte {
	if c == video.H265 {
		return []byte{h265AP << 1, 1}
	}
	return []byte{h264STAPA | h264MaxRefIDC}
}

// appendFragments cuts a unit into pieces of about equal size.
func appendFragments(parts [][]byte, c video.Codec, unit []byte) [][]byte {
	head := []byte{unit[0]&h264OtherBits | h264FUA}
	if c == video.H265 {
		head = []byte{unit[0]&h265OtherBits | h265FU<<1, unit[1]}
	}
	body, maxBody := unit[len(head):], packetSize-len(head)-1
	n := (len(body) + maxBody - 1) / maxBody
	for i := range n {
		mark := kindOf(c, unit)
		if i == 0 {
			mark |= fuStart
		}
		if i == n-1 {
			mark |= fuEnd
		}
		piece := body[int64(i)*int64(len(body))/int64(n) : int64(i+1)*int64(len(body))/int64(n)]
		b := make([]byte, 0, len(head)+1+len(piece))
		parts = append(parts, append(append(append(b, head...), mark), piece...))
	}
	return parts
}
