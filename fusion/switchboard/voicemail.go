package switchboard

import (
	"bytes"
	"context"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
)

const (
	// voicemailTime is how long a caller may speak, after the prompt.
	voicemailTime       = 70 * time.Second
	maxVoicemailPackets = int(voicemailTime/voice.FrameTime) * 2 // some telephones send every 10 ms
)

// Voicemail is what a telephone's user has said to a site that no live way reached.
type Voicemail struct {
	Call     fusion.ID
	From, To fusion.Number
	Exercise string
	Speech   []voice.Packet // as the line has sent them
}

// voicemailSeat keeps the speech of a line. It implements talk.Seat.
type voicemailSeat struct {
	mu     sync.Mutex
	speech []voice.Packet
}

func (*voicemailSeat) Request(talk.Request) {}
func (*voicemailSeat) Release()             {}
func (*voicemailSeat) Hold(bool)            {}
func (*voicemailSeat) Leave()               {}

func (v *voicemailSeat) Push(p *voice.Packet) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if len(v.speech) < maxVoicemailPackets {
		kept := *p
		kept.Payload = bytes.Clone(p.Payload)
		v.speech = append(v.speech, kept)
	}
}

// offerVoicemail tells an extension that no way leads to the other site, and records what it says. It returns false
// for other callers, whose pages offer a message themselves.
func (s *Switchboard) offerVoicemail(c *liveCall) bool {
	p := c.calling
	if p == nil || p.gone || c.From.Unit == 0 || c.From.Site != 0 || s.deps.Voicemail == nil {
		return false
	}
	s.nextPhase(c)
	s.setTimeout(c, voicemailTime, func() { s.finish(c, NoWay) })
	phase := c.phase
	s.background(func(ctx context.Context) {
		if !s.ensureAnswered(ctx, p) {
			return
		}
		s.locked(func() {
			if c.phase == phase {
				p.answered, c.voicemail = true, new(voicemailSeat)
				p.line.Sit(c.voicemail, true)
				p.line.Play(LeaveMessage)
			}
		})
	})
	return true
}

// sendVoicemail passes on the recording of a call that ends or is rerouted, if it has one.
func (s *Switchboard) sendVoicemail(c *liveCall) {
	v, x := c.voicemail, Voicemail{Call: c.ID, From: c.From.Unit, To: c.To, Exercise: c.Exercise}
	if c.voicemail = nil; v == nil {
		return
	}
	s.background(func(context.Context) {
		v.mu.Lock()
		x.Speech = v.speech
		v.mu.Unlock()
		s.deps.Voicemail(x)
	})
}
