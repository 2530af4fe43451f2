package frame

import (
	"cmp"
	"time"

	"github.com/guantong-net/guantong/fusion/video"
)

// Fitter makes the switch's packets from a foreign stream: RTP packets (Fit) or a byte stream in any pieces
// (Write). It passes on only whole pictures, puts the parameter sets in front of each one where decoding can begin,
// and continues one numbering when the sender restarts. A loss leaves a gap. It is for one goroutine.
//
// The packets that emit gets are valid only during the call.
type Fitter struct {
	pictures assembler
	vp8      *Joiner // takes the assembler's place for VP8
	packer   *Packer
	clock    clock
	emit     func(*video.Packet) // of the running call
	keys     uint64
	losses   uint64
	sent     bool // a picture has gone out since the last gap

	unpack     unpacker
	scratch    []byte
	hasSeq     bool
	expected   uint16 // the next incoming sequence number
	inLostUnit bool   // the packets may continue a unit whose beginning is missing
	packetTime uint32 // of the last packet
}

// A larger jump in sequence numbers counts as a restart of the sender.
const maxSeqJump = 2000

// NewFitter makes a fitter for a codec, with the parameter sets that are already known.
func NewFitter(c video.Codec, sets ...[]byte) *Fitter {
	f := &Fitter{packer: NewPacker(c), unpack: unpacker{codec: c}}
	f.begin(parameterSets{codec: c})
	f.Know(sets...)
	return f
}

func (f *Fitter) begin(sets parameterSets) {
	f.pictures, f.hasSeq = assembler{sets: sets, onPicture: f.send, onLoss: f.noteLoss}, false
	if sets.codec == video.VP8 {
		f.vp8 = NewJoiner(video.VP8)
	}
}

// Codec returns the fitter's codec.
func (f *Fitter) Codec() video.Codec { return f.unpack.codec }

// Keys returns how many key frames and recovery points have gone out.
func (f *Fitter) Keys() uint64 { return f.keys }

// Losses returns how often pictures were left out because they were incomplete.
func (f *Fitter) Losses() uint64 { return f.losses }

// Garbled reports whether the stream has turned to noise, and no real picture has come since.
func (f *Fitter) Garbled() bool { return f.pictures.sieve.owed > 0 }

// Know takes parameter sets that came outside the stream.
func (f *Fitter) Know(sets ...[]byte) {
	for _, s := range sets {
		for unit := range Units(AppendUnit(nil, s)) { // some senders leave start codes in them
			f.pictures.sets.learn(unit)
		}
	}
}

// Again says that the sender starts a new run, which is unrelated to the last one in its numbers and its clock.
// after is the time since the last picture.
func (f *Fitter) Again(after time.Duration) {
	f.begin(f.pictures.sets)
	f.leaveGap()
	f.clock.pause = uint32(max(after.Milliseconds()*(video.ClockRate/1000), frameTicks))
}

// Write takes the next octets of a byte stream (Annex B), which came with a timestamp.
func (f *Fitter) Write(stamp uint32, b []byte, emit func(*video.Packet)) {
	f.emit = emit
	f.pictures.write(stamp, b)
}

// End says that a message of the sender ends here. That may be the end of a picture.
func (f *Fitter) End(emit func(*video.Packet)) {
	f.emit = emit
	f.pictures.endMessage()
}

// Lost says that octets of the byte stream are missing here.
func (f *Fitter) Lost(emit func(*video.Packet)) {
	f.emit = emit
	f.pictures.lose()
}

// Flush passes on the last picture of a stream that has ended.
func (f *Fitter) Flush(emit func(*video.Packet)) {
	f.emit = emit
	f.pictures.flush()
}

// Fit takes an RTP packet. It drops one that comes late.
func (f *Fitter) Fit(seq uint16, stamp uint32, marker bool, payload []byte, emit func(*video.Packet)) {
	f.emit = emit
	ahead := int16(seq - f.expected)
	if late := f.hasSeq && ahead < 0 && ahead >= -maxSeqJump; late || f.Codec() == 0 {
		return
	}
	if !f.hasSeq || ahead != 0 {
		if f.hasSeq {
			f.pictures.lose()
		}
		f.unpack.open, f.inLostUnit, f.packetTime = false, true, stamp
		if f.vp8 != nil {
			f.vp8 = NewJoiner(video.VP8)
		}
	}
	f.hasSeq, f.expected = true, seq+1
	f.inLostUnit = f.inLostUnit && stamp == f.packetTime && !f.unpack.startsUnit(payload)
	if f.inLostUnit {
		return
	}
	if f.vp8 != nil {
		if pic, ok := f.vp8.Push(&video.Packet{Seq: seq, Time: stamp, Marker: marker, Payload: payload}); ok {
			f.send(pic)
		}
		return
	}
	if f.unpack.isStray(payload) {
		return
	}
	if stamp != f.packetTime {
		f.unpack.open, f.packetTime = false, stamp // no fragmented unit continues at another time
	}
	var valid bool
	if f.scratch, valid = f.unpack.add(f.scratch[:0], payload); !valid {
		return
	}
	f.pictures.write(stamp, f.scratch)
	if marker {
		f.pictures.endMessage()
	}
}

func (f *Fitter) send(pic Picture) {
	if pic.Key {
		f.keys++
	}
	pic.Time, f.sent = f.clock.place(pic.Time), true
	f.packer.Pack(0, pic, f.emit)
}

func (f *Fitter) noteLoss() {
	if f.sent {
		f.losses++
	}
	f.leaveGap()
}

func (f *Fitter) leaveGap() {
	if f.sent {
		f.packer.Skip()
	}
	f.sent = false
}

// Times in ticks of video.ClockRate.
const (
	frameTicks  = video.ClockRate / 25 // between two pictures if the sender's clock doesn't tell
	maxTimeJump = 10 * video.ClockRate // a larger one counts as a change of the sender's clock
)

// clock gives each picture a time of its own, on one line across the sender's restarts.
type clock struct {
	began   bool
	stamp   uint32 // the sender's last time
	shift   uint32 // from the sender's clock to ours
	last    uint32 // our last time
	pause   uint32 // until the first picture of a new run; 0: the run goes on
	repeats uint32 // further pictures that came with stamp
	step    uint32 // the time that each picture took lately; 0: unknown
}

func (c *clock) place(stamp uint32) uint32 {
	elapsed := int32(stamp - c.stamp)
	switch {
	case !c.began:
	case c.pause != 0:
		c.shift = c.last + c.pause - stamp
	case elapsed == 0: // several pictures in one message
		c.repeats++
		c.last += min(cmp.Or(c.step, frameTicks/4), frameTicks)
		return c.last
	case elapsed < -maxTimeJump || elapsed > maxTimeJump:
		c.shift = c.last + frameTicks - stamp
	case elapsed > 0:
		c.step = uint32(elapsed) / (c.repeats + 1)
	}
	c.began, c.stamp, c.last, c.pause, c.repeats = true, stamp, stamp+c.shift, 0, 0
	return c.last
}
