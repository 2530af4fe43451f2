package camera

import (
	"time"

	"github.com/pion/rtp"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
)

// Feed is the way of every camera's pictures into its source. It takes them as the sender cuts them, and passes on
// whole ones (frame.Fitter). It is for one goroutine.
type Feed struct {
	Layer  uint8 // which of the source's picture sizes this feed carries
	Second bool  // a second stream of a camera, which must use the codec of the main one

	source    *video.Source
	fitter    *frame.Fitter // nil until the codec is known
	push      func(*video.Packet)
	announced bool // the source has the fitter's codec
	changed   bool
	pictures  uint64
	last      time.Time // of the last picture
}

// NewFeed makes the feed of a source.
func NewFeed(s *video.Source) *Feed {
	f := &Feed{source: s}
	f.push = f.pushPacket
	return f
}

// Begin says that a new stream begins. Its packets are numbered on from the last one's.
func (f *Feed) Begin(c video.Codec, sets ...[]byte) {
	if f.Codec() == c {
		f.fitter.Again(time.Since(f.last))
	}
	f.announced, f.changed = false, false
	f.Use(c, sets...)
}

// Use names the stream's codec, and the parameter sets that come apart from the pictures.
func (f *Feed) Use(c video.Codec, sets ...[]byte) {
	if f.Codec() != c {
		f.fitter, f.announced = frame.NewFitter(c), false
	}
	f.fitter.Know(sets...)
}

// Codec returns the stream's codec, or 0 while it is unknown.
func (f *Feed) Codec() video.Codec {
	if f.fitter == nil {
		return 0
	}
	return f.fitter.Codec()
}

// Packet takes an RTP packet.
func (f *Feed) Packet(p *rtp.Packet) {
	f.source.Arrived(f.Codec(), p.Payload)
	f.fitter.Fit(p.SequenceNumber, p.Timestamp, p.Marker, p.Payload, f.push)
}

// Write takes the next octets of a byte stream (Annex B). Its time counts at 90 kHz.
func (f *Feed) Write(at uint32, b []byte) {
	for unit := range frame.Units(b) {
		f.source.Arrived(f.Codec(), unit)
	}
	if f.fitter != nil {
		f.fitter.Write(at, b, f.push)
	}
}

// End says that a message of the sender ends here.
func (f *Feed) End() {
	if f.fitter != nil {
		f.fitter.End(f.push)
	}
}

// Lost says that octets are missing here.
func (f *Feed) Lost() {
	if f.fitter != nil {
		f.fitter.Lost(f.push)
	}
}

// Flush passes on the last picture of a stream that has ended.
func (f *Feed) Flush() {
	if f.fitter != nil {
		f.fitter.Flush(f.push)
	}
}

// Arrived says that the sender has sent something, of whatever kind.
func (f *Feed) Arrived() { f.source.Arrived(0, nil) }

// Sound says that the sender has sent sound.
func (f *Feed) Sound() { f.source.SoundArrived() }

// Stray takes a message that should hold pictures, but can't be used.
func (f *Feed) Stray(b []byte) { f.source.Arrived(0, b) }

// Pictures returns how many pictures have passed.
func (f *Feed) Pictures() uint64 { return f.pictures }

// Losses returns how often incomplete pictures were left out since the codec became known.
func (f *Feed) Losses() uint64 {
	if f.fitter == nil {
		return 0
	}
	return f.fitter.Losses()
}

// CodecChanged reports whether the stream's codec isn't the one that viewers were told. Their views have then
// ended, unless f.Second is set, and new viewers get the right codec.
func (f *Feed) CodecChanged() bool { return f.changed }

func (f *Feed) pushPacket(p *video.Packet) {
	if !f.announced && !f.announce() {
		return
	}
	if p.Marker {
		f.pictures, f.last = f.pictures+1, time.Now()
	}
	p.Layer = f.Layer
	f.source.Push(p)
}

// announce gives the source the codec once a picture has shown it to be right.
func (f *Feed) announce() (ok bool) {
	info := f.source.Info()
	if told := info.Codec; told != f.Codec() {
		f.changed = told != 0 || f.Second
		if f.Second {
			return false
		}
		info.Codec = f.Codec()
		f.source.Change(info)
		if told != 0 {
			f.source.Fail(video.CodecChanged)
		}
	}
	f.announced = true
	return true
}
