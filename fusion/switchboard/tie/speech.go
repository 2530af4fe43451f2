package tie

import (
	"time"

	"github.com/guantong-net/guantong/fusion/talk/intersite"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/tone"
)

// riseAfter is how long the way must have had more room before the other end is told to use it.
const riseAfter = 5 * time.Second

// speech is the sound of a line. line.mu guards it.
type speech struct {
	packer    intersite.CallPacker
	crampedAt time.Time // when the way last had no room for a better coding

	tone   *tone.Generator // nil unless we are kept waiting
	toneAt time.Time       // when its next frame is due
	pushed voice.Packet    // the numbers of the last packet that the seat has got
	// Sound from the other end continues the numbers of the tone, since both are one stream here.
	resumes bool
	seqOff  uint16
	timeOff uint32

	encoder codec.Encoder
}

// rungFor returns the coding to ask for, given the present one and what the links say of a datagram.
func (s *speech) rungFor(present, way intersite.Rung, now time.Time) intersite.Rung {
	if way >= present || now.Sub(s.crampedAt) >= riseAfter {
		s.crampedAt = now
		return way
	}
	return present
}

// Format implements voice.Sink.
func (l *line) Format() codec.Params {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.theirs.Rung.Format()
}

// Outlet implements voice.Sink.
func (l *line) Outlet() voice.Outlet { return l }

// SingleStream implements voice.Sink.
func (l *line) SingleStream() bool { return true }

// Begin implements voice.Sink.
func (l *line) Begin(voice.Info) (int, bool) { return 0, true }

// End implements voice.Sink.
func (l *line) End(voice.Info, int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.speech.packer.Flush(l.sendSpeech)
}

// Deliver implements voice.Outlet.
func (l *line) Deliver(p *voice.Packet, _ []voice.Target) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.speech.packer.Add(p, l.theirs.Rung, l.sendSpeech)
}

func (l *line) sendSpeech(d []byte) {
	if l.ours.Phase == answered {
		l.send(kindSpeech, d, time.Now())
	}
}

func (l *line) hearSpeech(d []byte, now time.Time) {
	_ = intersite.UnpackCall(d, now, func(p *voice.Packet) { // a malformed datagram is a loss
		l.mu.Lock()
		seat, s := l.seat, &l.speech
		if s.resumes {
			s.resumes, p.Marker = false, true
			s.seqOff, s.timeOff = s.pushed.Seq+1-p.Seq, s.pushed.Time+frameTicks-p.Time
		}
		p.Seq, p.Time = p.Seq+s.seqOff, p.Time+s.timeOff
		s.pushed.Seq, s.pushed.Time = p.Seq, p.Time
		waits := s.tone != nil
		l.mu.Unlock()
		if seat != nil && !waits {
			seat.Push(p)
		}
	})
}

const frameTicks = 960 // 20 ms in Opus's clock

// playWaiting lets our side hear a tone while the other one keeps it waiting. Silence would seem a broken line.
func (l *line) playWaiting(now time.Time) {
	l.mu.Lock()
	seat, s := l.seat, &l.speech
	var due []voice.Packet
	if seat != nil && l.theirs.Waits {
		due = s.toneFrames(now)
	} else if s.tone != nil {
		s.tone, s.resumes = nil, true
	}
	l.mu.Unlock()
	for i := range due {
		seat.Push(&due[i])
	}
}

func (s *speech) toneFrames(now time.Time) (due []voice.Packet) {
	if s.tone == nil {
		encoder, err := codec.NewEncoder(intersite.BestRung.Format())
		if err != nil {
			return nil
		}
		s.tone, s.toneAt, s.encoder = tone.NewGenerator(tone.Waiting()), now, encoder
	}
	for ; !s.toneAt.After(now); s.toneAt = s.toneAt.Add(voice.FrameTime) {
		var pcm [codec.FrameSamples]int16
		s.tone.Read(pcm[:])
		if payload, err := s.encoder.Encode(nil, pcm[:]); err == nil {
			s.pushed.Seq, s.pushed.Time = s.pushed.Seq+1, s.pushed.Time+frameTicks
			due = append(due, voice.Packet{Codec: codec.Opus, Seq: s.pushed.Seq, Time: s.pushed.Time, Payload: payload, Arrived: now})
		}
	}
	return due
}
