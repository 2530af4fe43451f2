package telephone

import (
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/tone"
)

// speech carries a call's packets to its seat. They pass unchanged unless key tones or voice activity must be
// detected in them, or the seat expects another codec. Removing key tones delays speech by 60 ms.
type speech struct {
	mu    sync.Mutex  // guards everything below, and is taken before call.mu
	pause *time.Timer // ends a burst when packets stop; nil until vad first opens

	codec   codec.ID
	dec     codec.Decoder
	format  codec.Params
	enc     codec.Encoder
	muter   *tone.Muter // finds and removes key tones
	vad     *tone.Voice // voice activity detector: speaking presses the talk key
	next    uint16      // expected sequence number
	begun   bool
	unheard int // frames of voice since the floor was refused or taken away

	pcm    []int16
	clean  []int16 // samples without key tones, until they fill a frame
	voiced []int16 // samples that vad has let through
	events []tone.Event
	out    voice.Packet
	buf    []byte
	frame  [codec.FrameSamples]int16
}

// take passes on a packet. The seat gets the speech only if audible is set. With detectTones, key tones are
// reported and removed.
func (s *speech) take(c *call, seat talk.Seat, p *voice.Packet, audible bool, detectTones bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	vad, format := c.Keying() != switchboard.StarKey && !c.isFullDuplex(), c.Format()
	needsDecoding := detectTones || vad || p.Codec != format.ID
	decodedBefore := s.dec != nil // then the seat gets our own sequence numbers for the rest of the call
	if !needsDecoding && !decodedBefore {
		if audible {
			seat.Push(p)
		}
		return
	}
	if s.prepare(p.Codec, format) != nil {
		return
	}
	s.decode(p)
	if detectTones {
		s.clean, s.events = s.muter.Feed(s.clean, s.pcm, s.events[:0])
		for _, e := range s.events {
			if e.Begin {
				c.key(e.Digit, byTone)
			}
		}
	} else {
		s.clean = append(s.clean, s.pcm...)
	}
	s.drain(c, seat, p.Arrived, audible, vad)
	if vad && s.vad.Active() {
		s.awaitPacket(c)
	}
}

// packetPause is how long packets may be missing before a burst by voice activation is over. Many devices send
// nothing during silence, so the detector would never hear the burst's end.
const packetPause = 500 * time.Millisecond

func (s *speech) awaitPacket(c *call) {
	if s.pause == nil {
		s.pause = time.AfterFunc(packetPause, func() { s.endBurst(c) })
		return
	}
	s.pause.Reset(packetPause)
}

// endBurst closes the voice detector, and releases the talk key.
func (s *speech) endBurst(c *call) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.vad.Active() {
		return
	}
	for s.vad.Active() {
		s.vad.Hear(s.vad.Noise()) // silence would spoil its estimate of the noise
	}
	s.out.Marker = true
	if !c.isFullDuplex() { // in a conference, a release would lower a raised hand
		c.release()
	}
}

// prepare makes the decoder and encoder if they don't match the codecs.
func (s *speech) prepare(from codec.ID, to codec.Params) (err error) {
	if s.muter == nil {
		s.muter, s.vad, s.buf = tone.NewMuter(), tone.NewVoice(tone.VoiceConfig{}), make([]byte, 0, codec.MaxPayload)
	}
	if err = s.prepareDecoder(from); err != nil {
		return err
	}
	if s.enc == nil || s.format != to {
		s.enc, err = codec.NewEncoder(to)
		s.format, s.out.Marker = to, true
	}
	return err
}

func (s *speech) prepareDecoder(from codec.ID) (err error) {
	if s.dec == nil || s.codec != from {
		s.dec, err = codec.NewDecoder(from)
		s.codec, s.begun = from, false
	}
	return err
}

// decode turns a packet into PCM. It conceals the loss of a few packets, so that time advances, and drops a
// late packet.
func (s *speech) decode(p *voice.Packet) {
	const (
		maxConcealed = 10     // packets
		lateFrom     = 0xfff0 // a packet that is 1 to 16 places late makes lost wrap around to this or more
	)
	s.pcm = s.pcm[:0]
	lost := p.Seq - s.next
	jumped := lost > maxConcealed && lost < lateFrom
	switch {
	case !s.begun || p.Marker || jumped: // a new start: conceal nothing
	case lost >= lateFrom:
		return
	default:
		for range lost {
			s.pcm = s.dec.Conceal(s.pcm, codec.FrameSamples)
		}
	}
	s.begun, s.next = true, p.Seq+1
	if pcm, err := s.dec.Decode(s.pcm, p.Payload); err == nil {
		s.pcm = pcm
	}
}

// drain passes on whole frames.
func (s *speech) drain(c *call, seat talk.Seat, arrived time.Time, audible, vad bool) {
	n := 0
	for ; len(s.clean)-n >= codec.FrameSamples; n += codec.FrameSamples {
		copy(s.frame[:], s.clean[n:])
		if !vad {
			s.push(seat, s.frame[:], arrived, audible)
			continue
		}
		was := s.vad.Active()
		s.voiced = s.vad.Feed(s.voiced[:0], &s.frame)
		if on := s.vad.Active(); on != was {
			c.voice(on)
			audible = on
		} else if on && !audible {
			audible = s.askAgain(c)
		}
		for i := 0; i+codec.FrameSamples <= len(s.voiced); i += codec.FrameSamples {
			s.push(seat, s.voiced[i:i+codec.FrameSamples], arrived, audible)
		}
	}
	s.clean = append(s.clean[:0], s.clean[n:]...)
}

// askAgain asks for the floor once a second while a conference system goes on talking without it. A person would hear
// the tone and begin anew.
func (s *speech) askAgain(c *call) (asked bool) {
	if s.unheard++; s.unheard < framesPerSecond || !c.isConference() {
		return false
	}
	s.unheard = 0
	c.press()
	return true
}

// push gives one frame of speech to the seat.
func (s *speech) push(seat talk.Seat, pcm []int16, arrived time.Time, audible bool) {
	s.out.Seq++
	s.out.Time += uint32(s.format.ID.Clock() / framesPerSecond)
	if !audible {
		s.out.Marker = true // for the next frame that is heard
		return
	}
	payload, err := s.enc.Encode(s.buf[:0], pcm)
	if err != nil {
		return
	}
	s.out.Codec, s.out.Payload, s.out.Arrived = s.format.ID, payload, arrived
	seat.Push(&s.out)
	s.out.Marker = false
}

// voice presses and releases the talk key for voice activation.
func (c *call) voice(on bool) {
	if on {
		c.press()
	} else {
		c.release()
	}
}

func (c *call) isFullDuplex() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.fullDuplex
}
