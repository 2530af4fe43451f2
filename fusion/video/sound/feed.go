package sound

import (
	"time"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// Coding is the codec of a camera's sound.
type Coding uint8

// The supported codecs.
const (
	Opus Coding = 1 + iota // whole packets
	PCMA                   // G.711 A-law, 8 kHz, in pieces of any length
	PCMU
	AAC  // ADTS frames (ISO/IEC 14496-3 §1.A.2.2), in pieces of any length
	MPEG // MPEG audio, layers 1 to 3, in pieces of any length
)

func (c Coding) String() string {
	switch c {
	case Opus:
		return "Opus"
	case PCMA:
		return "G.711 A-law"
	case PCMU:
		return "G.711 µ-law"
	case AAC:
		return "AAC"
	case MPEG:
		return "MPEG"
	}
	return "?"
}

// Heard reports whether this codec can be converted. h is nil if ffmpeg isn't installed.
func (c Coding) Heard(h *Helper) bool {
	known := c != 0
	needsFFmpeg := c == AAC || c == MPEG
	return known && (!needsFFmpeg || h != nil)
}

// Feed passes sound to a source. Push and Close are for one goroutine.
type Feed struct {
	source   *video.Source
	coding   Coding
	helper   *Helper
	ffmpeg   *process  // nil while it isn't running
	failedAt time.Time // when ffmpeg last failed
	decoder  codec.Decoder
	pcm      []int16

	sender *opusSender
}

// NewFeed makes the feed of a source. Coding.Heard must be true for c.
func NewFeed(s *video.Source, c Coding, h *Helper) (*Feed, error) {
	f := &Feed{source: s, coding: c, helper: h, sender: &opusSender{source: s}}
	var err error
	switch c {
	case PCMA:
		f.decoder, err = codec.NewDecoder(codec.PCMA)
	case PCMU:
		f.decoder, err = codec.NewDecoder(codec.PCMU)
	}
	return f, err
}

// Pass passes on an Opus packet with its own sequence number (RFC 7587), so that listeners can conceal lost
// ones.
func (f *Feed) Pass(seq uint16, timestamp uint32, payload []byte) {
	f.source.Hear(&video.Sound{Seq: seq, Time: timestamp, Payload: payload})
}

// maxG711Piece is how much G.711 is decoded at once, in octets.
const maxG711Piece = codec.MaxPacketSamples / 2

// Push takes the next piece. While nobody listens it does nothing.
func (f *Feed) Push(payload []byte) {
	if !f.source.Heard() {
		f.pcm = f.pcm[:0]
		f.stopFFmpeg()
		return
	}
	switch f.coding {
	case Opus:
		f.sender.send(payload)
	case PCMA, PCMU:
		for len(payload) > 0 {
			n := min(len(payload), maxG711Piece)
			var err error
			if f.pcm, err = f.decoder.Decode(f.pcm, payload[:n]); err != nil {
				return
			}
			payload = payload[n:]
		}
		f.pcm = f.sender.encodeAndSend(f.pcm)
	case AAC, MPEG:
		f.pushToFFmpeg(payload)
	}
}

// Close ends ffmpeg if it is running.
func (f *Feed) Close() { f.stopFFmpeg() }

// opusSender encodes and numbers the sound of a source. It is for one goroutine.
type opusSender struct {
	source  *video.Source
	encoder codec.Encoder
	seq     uint16
	time    uint32
	due     time.Time // when the next packet should come
	buf     []byte
}

// maxLateness is how late a packet may be before it counts as a new beginning.
const maxLateness = 200 * time.Millisecond

// send sends an Opus packet that has no number of its own.
func (s *opusSender) send(payload []byte) {
	d, err := codec.OpusDuration(payload)
	if err != nil {
		return
	}
	now := time.Now()
	if late := now.Sub(s.due); !s.due.IsZero() && late > maxLateness {
		s.time += codec.Opus.Ticks(min(late, time.Hour)) // the timestamp skips the pause
		s.due = now
	} else if s.due.IsZero() {
		s.due = now
	}
	s.source.Hear(&video.Sound{Seq: s.seq, Time: s.time, Payload: payload})
	s.seq++
	s.time += codec.Opus.Ticks(d)
	s.due = s.due.Add(d)
}

// encodeAndSend encodes whole frames and returns the rest.
func (s *opusSender) encodeAndSend(pcm []int16) []int16 {
	rest := pcm
	for ; len(rest) >= codec.FrameSamples; rest = rest[codec.FrameSamples:] {
		if s.encoder == nil {
			var err error
			if s.encoder, err = codec.NewEncoder(codec.Params{ID: codec.Opus}); err != nil {
				return pcm[:0]
			}
		}
		b, err := s.encoder.Encode(s.buf[:0], rest[:codec.FrameSamples])
		if err != nil {
			s.encoder = nil // start again with a new encoder
			continue
		}
		s.buf = b
		s.send(b)
	}
	return append(pcm[:0], rest...)
}
