package frame

import (
	"bytes"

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

// Key reports whether decoding can begin with a picture: it is a key frame or a recovery point.
func Key(c video.Codec, data []byte) bool {
	if c == video.VP8 {
		return len(data) > 0 && data[0]&vp8InterFrame == 0
	}
	for unit := range Units(data) {
		if len(unit) > 0 && (isKeyFrameUnit(c, unit) || c.Recovery(unit) != video.NoRecovery) {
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

const startCode = "\x00\x00\x01"

// AppendUnit appends a NAL unit to a byte stream.
func AppendUnit(stream, unit []byte) []byte { return append(append(stream, 0, 0, 0, 1), unit...) }

// Units iterates over the NAL units of a byte stream (ITU-T H.264 Annex B), without their start codes.
func Units(data []byte) func(yield func([]byte) bool) {
	start := []byte(startCode)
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
