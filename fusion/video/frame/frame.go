package frame

import (
	"bytes"

	"github.com/pion/rtp/codecs"

	"github.com/guantong-net/guantong/fusion/video"
)

// MaxPicture is the largest picture, in octets.
const MaxPicture = 4 << 20

// Picture is one coded picture.
type Picture struct {
	Time uint32 // in units of video.ClockRate
	Key  bool   // decoding can begin here
	Data []byte // H.264 and H.265: a byte stream (Annex B); VP8: the frame
}

// Packer splits pictures into packets. It is for one goroutine.
type Packer struct {
	codec video.Codec
	h264  codecs.H264Payloader
	h265  codecs.H265Payloader
	vp8   codecs.VP8Payloader
	seq   uint16
}

// NewPacker makes a packer for a codec.
func NewPacker(c video.Codec) *Packer {
	return &Packer{codec: c, vp8: codecs.VP8Payloader{EnablePictureID: true}}
}

// packetSize leaves room for headers and encryption in a packet of 1280 octets, which every IPv6 path can
// carry.
const packetSize = 1180

// Pack calls emit with the packets of a picture, numbered in order. They are valid only during the call.
func (k *Packer) Pack(layer uint8, pic Picture, emit func(*video.Packet)) {
	if len(pic.Data) == 0 || len(pic.Data) > MaxPicture {
		return
	}
	var parts [][]byte
	switch k.codec {
	case video.H264:
		parts = k.h264.Payload(packetSize, pic.Data)
	case video.H265:
		parts = k.h265.Payload(packetSize, pic.Data)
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

// Joiner reassembles pictures from the packets of one layer, in the order in which they arrive. It doesn't
// keep the packets, and buffers at most MaxPicture octets. It is for one goroutine.
type Joiner struct {
	unpack  unpacker
	data    []byte
	time    uint32
	next    uint16
	started bool // a packet has come
	open    bool // a picture is incomplete so far
	damaged bool
}

// NewJoiner makes a joiner for a codec.
func NewJoiner(c video.Codec) *Joiner { return &Joiner{unpack: unpacker{codec: c}} }

// Push takes a packet and returns the picture that it completes. The caller may keep the picture's data. A
// late packet is dropped, and its picture with it.
func (j *Joiner) Push(p *video.Packet) (Picture, bool) {
	if unknownCodec := j.unpack.codec == 0; unknownCodec {
		return Picture{}, false
	}
	if late := j.started && p.Seq-j.next >= 1<<15; late { // the numbers wrap around
		return Picture{}, false
	}
	gap := j.started && p.Seq != j.next
	if !j.open || p.Time != j.time {
		j.data, j.time = nil, p.Time
		j.open = true
		j.unpack.open = false // no fragmented unit continues into a new picture
		j.damaged = gap && !j.unpack.startsUnit(p.Payload)
	} else if gap {
		j.damaged = true
	}
	j.started, j.next = true, p.Seq+1
	j.add(p.Payload)
	if !p.Marker {
		return Picture{}, false
	}
	pic := Picture{Time: j.time, Data: j.data, Key: Key(j.unpack.codec, j.data)}
	whole := !j.damaged && len(j.data) > 0
	j.data, j.open, j.damaged = nil, false, false
	return pic, whole
}

// add appends a packet's payload, unless the picture is damaged or too large already.
func (j *Joiner) add(payload []byte) {
	if !j.damaged {
		data, ok := j.unpack.add(j.data, payload)
		j.data, j.damaged = data, !ok || len(data) > MaxPicture
	}
	if j.damaged {
		j.data = nil
	}
}

// Key reports whether decoding can begin with a picture, since it needs no other one.
func Key(c video.Codec, data []byte) bool {
	if c == video.VP8 {
		return len(data) > 0 && data[0]&vp8InterFrame == 0
	}
	for unit := range Units(data) {
		if len(unit) > 0 && isKeyFrameUnit(c, unit) {
			return true
		}
	}
	return false
}

// isKeyFrameUnit reports whether a NAL unit holds coded data of a key frame.
func isKeyFrameUnit(c video.Codec, unit []byte) bool {
	kind := kindOf(c, unit)
	switch c {
	case video.H264:
		return kind == h264IDR
	case video.H265:
		return kind >= h265BLA && kind <= h265CRA
	}
	return false
}

// Units iterates over the NAL units of a byte stream (ITU-T H.264 Annex B), without their start codes.
func Units(data []byte) func(yield func([]byte) bool) {
	start := []byte{0, 0, 1}
	return func(yield func([]byte) bool) {
		at := bytes.Index(data, start)
		for at >= 0 {
			unit := data[at+3:]
			next := bytes.Index(unit, start)
			if next >= 0 {
				at += 3 + next
				unit = unit[:next]
			} else {
				at = -1
			}
			if !yield(bytes.TrimRight(unit, "\x00")) {
				return
			}
		}
	}
}
