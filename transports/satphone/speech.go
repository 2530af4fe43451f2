package satphone

import (
	"encoding/binary"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/tone"
)

// press is the state of a call's talk key, which the caller operates with telephone keys or by speaking.
// Guarded by line.mu.
type press struct {
	down    bool
	refused bool // the floor was denied or revoked: speech doesn't press the key until the caller has paused
	request fusion.ID
}

// speech processes the caller's voice before it goes to the seat. It removes the tones of telephone keys. If
// callers don't use keys, their voice operates the talk key, and the start of the first word isn't lost. Only
// the listening goroutine uses it.
type speech struct {
	audio  *audio
	muter  *tone.Muter
	voice  *tone.Voice // detects speech
	clean  []int16     // unprocessed samples, without key tones
	voiced []int16     // samples that the detector has let through
	events []tone.Event
	frame  [codec.FrameSamples]int16
	out    voice.Packet
	buf    [frameOctets]byte
	gap    bool // frames were skipped, so the next packet gets the marker bit
}

func newSpeech(a *audio) *speech {
	return &speech{audio: a, muter: tone.NewMuter(), voice: tone.NewVoice(tone.VoiceConfig{}), gap: true}
}

func (s *speech) process(pcm *[codec.FrameSamples]int16, now time.Time) {
	l := s.audio.line
	s.clean, s.events = s.muter.Feed(s.clean, pcm[:], s.events[:0])
	for _, e := range s.events {
		switch {
		case e.Begin && e.Digit == '*':
			l.pressKey()
		case e.Begin && e.Digit == '#':
			l.releaseKey()
		}
	}
	n := 0
	for ; len(s.clean)-n >= codec.FrameSamples; n += codec.FrameSamples {
		copy(s.frame[:], s.clean[n:])
		seat, fullDuplex, down, refused := l.seatState()
		if fullDuplex || l.phone.cfg.Keys {
			s.push(seat, s.frame[:], now, fullDuplex || down)
			continue
		}
		wasSpeaking := s.voice.Active()
		s.voiced = s.voice.Feed(s.voiced[:0], &s.frame)
		speaking := s.voice.Active()
		mayPress := !down && !refused
		switch {
		case speaking && mayPress && !s.audio.mayBeEcho(now):
			l.pressKey()
		case wasSpeaking && !speaking:
			l.releaseKey()
		}
		_, _, down, _ = l.seatState()
		for i := 0; i+codec.FrameSamples <= len(s.voiced); i += codec.FrameSamples {
			s.push(seat, s.voiced[i:i+codec.FrameSamples], now, down)
		}
	}
	s.clean = append(s.clean[:0], s.clean[n:]...)
}

// push sends one frame to the seat. A frame that isn't audible only advances the sequence number and time.
func (s *speech) push(seat talk.Seat, pcm []int16, now time.Time, audible bool) {
	s.out.Seq++
	s.out.Time += codec.FrameSamples
	if seat == nil || !audible {
		s.gap = true
		return
	}
	for i, v := range pcm {
		binary.NativeEndian.PutUint16(s.buf[2*i:], uint16(v))
	}
	s.out.Codec, s.out.Payload, s.out.Arrived, s.out.Marker = codec.L16, s.buf[:2*len(pcm)], now, s.gap
	seat.Push(&s.out)
	s.gap = false
}

func (l *line) seatState() (seat talk.Seat, fullDuplex, down, refused bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.seat, l.fullDuplex, l.press.down, l.press.refused
}

// pressKey presses the talk key, which requests the floor.
func (l *line) pressKey() {
	l.mu.Lock()
	seat := l.seat
	if seat == nil || l.fullDuplex || l.press.down {
		l.mu.Unlock()
		return
	}
	l.press = press{down: true, request: l.phone.cfg.NewID()}
	req := talk.Request{ID: l.press.request, Ordinary: true} // with the group's own precedence
	l.mu.Unlock()
	seat.Request(req)
}

// releaseKey releases the talk key and the floor.
func (l *line) releaseKey() {
	l.mu.Lock()
	seat, was := l.seat, l.press.down
	l.press = press{}
	l.mu.Unlock()
	if seat != nil && was {
		seat.Release()
	}
}

// Indicate implements talk.Leg. The caller hears the floor's answers as tones.
func (l *line) Indicate(i talk.Indication) {
	var p tone.Pattern
	l.mu.Lock()
	switch i.Kind {
	case talk.Granted:
		p = tone.Grant()
		if i.Hearing == 0 { // nobody is listening
			p = tone.Deaf()
		}
		if !l.phone.cfg.Keys {
			p = tone.Pattern{} // the caller is already speaking
		}
	case talk.Denied, talk.Unqueued:
		p, l.press = tone.Deny(), press{refused: true}
	case talk.Queued:
		p = tone.Queued()
	case talk.Revoked:
		p, l.press = tone.Revoked(), press{refused: true}
	case talk.Ended:
		l.press = press{}
	}
	a := l.audio
	l.mu.Unlock()
	if a != nil && len(p.Parts) > 0 {
		a.play(p)
	}
}

// patternOf returns the tone pattern for a switchboard.Tone.
func patternOf(t switchboard.Tone) tone.Pattern {
	switch t {
	case switchboard.RingBack:
		return tone.RingBack()
	case switchboard.Waiting, switchboard.OnHold:
		return tone.Waiting()
	case switchboard.NotInGroup:
		return tone.Deny()
	case switchboard.GroupJoined, switchboard.ConferenceJoined:
		return tone.Grant()
	case switchboard.ConferenceOver, switchboard.ConferenceRemoved:
		return tone.Revoked()
	}
	return tone.Pattern{}
}
