package frame

import (
	"bytes"
	"encoding/binary"
	"time"

	"github.com/guantong-net/guantong/fusion/video"
)

// Fitter adapts a foreign RTP stream to the switch, packet by packet. It splits packets that are too large,
// puts the parameter sets in front of each key frame, and continues one numbering when the camera restarts.
// Lost packets stay a gap. It is for one goroutine.
type Fitter struct {
	codec video.Codec
	sets  [3][]byte // the last parameter sets: VPS, SPS, PPS

	began      bool
	next       uint16 // next outgoing sequence number
	expected   uint16 // next expected incoming sequence number
	shift      uint32 // from the camera's clock to ours
	time       uint32 // timestamp of the last outgoing picture
	hasSets    bool   // that picture has its parameter sets
	restartGap uint32 // ticks from the last picture to the next, if a new run begins; 0: none
	keys       uint64 // key frames so far
	inKeyFrame bool   // the current picture is a key frame
}

// Indexes of Fitter.sets, in the order of the sets' NAL unit types.
const noSlot, spsSlot = -1, 1

// maxSet is the longest parameter set that is kept, in octets. Real ones have tens of octets.
const maxSet = 512

// A larger jump in sequence numbers counts as a restart of the camera, and a larger one in timestamps as a
// change of its clock.
const (
	maxSeqJump  = 2000
	maxTimeJump = 10 * video.ClockRate
)

// NewFitter makes a fitter for a codec, with the parameter sets that are already known.
func NewFitter(c video.Codec, sets ...[]byte) *Fitter {
	f := &Fitter{codec: c}
	f.Know(sets...)
	return f
}

// Codec returns the fitter's codec.
func (f *Fitter) Codec() video.Codec { return f.codec }

// Keys returns how many key frames have begun.
func (f *Fitter) Keys() uint64 { return f.keys }

// Know takes parameter sets that came outside the stream.
func (f *Fitter) Know(sets ...[]byte) {
	for _, s := range sets {
		f.learn(s)
	}
}

// Again says that the camera starts a new run, which is unrelated to the last one in its numbers and its
// clock. after is the time since the last picture.
func (f *Fitter) Again(after time.Duration) {
	f.restartGap = uint32(max(after, frameTime) * video.ClockRate / time.Second)
}

// frameTime is the time between two pictures if the camera's clock doesn't tell it.
const frameTime = time.Second / 25

// Fit calls emit with the packets that a packet becomes, in order. They are valid only during the call.
func (f *Fitter) Fit(seq uint16, stamp uint32, marker bool, payload []byte, emit func(*video.Packet)) {
	if len(payload) == 0 || !f.place(seq, stamp) {
		return
	}
	p := video.Packet{Time: stamp + f.shift, Marker: marker}
	if !f.began || p.Time != f.time { // a new picture begins
		f.began, f.time = true, p.Time
		f.hasSets, f.inKeyFrame = false, false
	}
	send := func(b []byte, last bool) {
		if len(b) > video.MaxPayload {
			return // it can't be split, so it counts as lost
		}
		p.Seq, p.Payload, p.Marker = f.next, b, marker && last
		f.next++
		emit(&p)
	}
	f.units(payload, f.learn)
	if !f.inKeyFrame && f.startsKeyFrame(payload) {
		f.inKeyFrame = true
		f.keys++
		if b := f.setsPacket(); b != nil && !f.hasSets {
			send(b, false)
		}
	}
	f.cut(payload, send)
}

// place finds a packet's place in our numbering. It returns false for a packet that comes too late, since its
// number is taken.
func (f *Fitter) place(seq uint16, stamp uint32) bool {
	if !f.began {
		f.expected = seq + 1
		return true
	}
	ahead := int16(seq - f.expected)
	timeDelta := int32(stamp + f.shift - f.time)
	switch {
	case f.restartGap != 0:
		f.next++ // leave a gap, since the last picture of the old run may be incomplete
		f.shift, f.restartGap = f.time+f.restartGap-stamp, 0
		f.expected = seq + 1
		return true
	case ahead < -maxSeqJump || ahead > maxSeqJump: // the camera has restarted by itself
		f.next++
	case ahead < 0:
		return false
	default:
		f.next += uint16(ahead)
	}
	if timeDelta < -maxTimeJump || timeDelta > maxTimeJump {
		f.shift = f.time + uint32(frameTime*video.ClockRate/time.Second) - stamp
	}
	f.expected = seq + 1
	return true
}

// startsKeyFrame reports whether a key frame's coded pictures begin in a packet.
func (f *Fitter) startsKeyFrame(payload []byte) (found bool) {
	if f.codec == video.VP8 {
		return payload[0]&(vp8Start|vp8PartitionMask) == vp8Start && len(payload) > vp8DescriptorSize(payload) &&
			payload[vp8DescriptorSize(payload)]&vp8InterFrame == 0
	}
	f.units(payload, func(unit []byte) {
		if isKeyFrameUnit(f.codec, unit) {
			found = true
		}
	})
	return found
}

func (f *Fitter) kind(unit []byte) byte { return kindOf(f.codec, unit) }

// learn keeps a parameter set.
func (f *Fitter) learn(unit []byte) {
	if len(unit) < 2 || len(unit) > maxSet {
		return
	}
	slot := noSlot
	switch kind := f.kind(unit); {
	case f.codec == video.H264 && (kind == h264SPS || kind == h264PPS):
		slot = int(kind) - (h264SPS - spsSlot)
	case f.codec == video.H265 && kind >= h265VPS && kind <= h265PPS:
		slot = int(kind) - h265VPS
	}
	if slot < 0 {
		return
	}
	if !bytes.Equal(f.sets[slot], unit) {
		f.sets[slot] = bytes.Clone(unit)
	}
	f.hasSets = f.hasSets || slot == spsSlot // a key frame begins with the SPS
}

// setsPacket puts the parameter sets into one packet (RFC 6184 §5.7.1, RFC 7798 §4.4.2). It returns nil if
// one is unknown.
func (f *Fitter) setsPacket() []byte {
	var b []byte
	var sets [][]byte
	switch f.codec {
	case video.H264:
		b, sets = []byte{h264STAPA | h264MaxRefIDC}, f.sets[spsSlot:]
	case video.H265:
		b, sets = []byte{h265AP << 1, 1}, f.sets[:]
	default:
		return nil
	}
	for _, s := range sets {
		if s == nil {
			return nil
		}
		b = binary.BigEndian.AppendUint16(b, uint16(len(s)))
		b = append(b, s...)
	}
	return b
}

// units calls emit with each whole NAL unit in a payload. For a unit's first fragment, it passes the unit's
// header alone.
func (f *Fitter) units(payload []byte, emit func([]byte)) {
	head, aggregate, fragment := layout(f.codec)
	if f.codec == video.VP8 || len(payload) <= head {
		return
	}
	switch f.kind(payload) {
	case aggregate:
		for b := payload[head:]; len(b) > 2; {
			n := int(binary.BigEndian.Uint16(b))
			if n == 0 || n > len(b)-2 {
				return
			}
			emit(b[2 : 2+n])
			b = b[2+n:]
		}
	case fragment:
		if payload[head]&fuStart != 0 {
			emit(headOf(f.codec, payload))
		}
	default:
		emit(payload)
	}
}
