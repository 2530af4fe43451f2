package switchboard

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
)

// VoicemailTime is how long a caller may speak, after the prompt.
const VoicemailTime = 70 * time.Second

// Voicemail is a call in which a telephone's user speaks to a site that no live way reached.
type Voicemail struct {
	Call     fusion.ID
	From, To fusion.Number
	Exercise string
	Line     state.CallRecord // for the call log, if a crash ends the call
}

// Recording takes the speech of a Voicemail.
type Recording interface {
	Push(*voice.Packet) // never waits
	Send()              // ends the recording, and may take its time
}

// voicemailSeat gives the speech of a line to a Recording. It implements talk.Seat.
type voicemailSeat struct{ Recording }

func (*voicemailSeat) Request(talk.Request) {}
func (*voicemailSeat) Release()             {}
func (*voicemailSeat) Hold(bool)            {}
func (*voicemailSeat) Leave()               {}

// offerVoicemail tells an extension that no way leads to the other site, and records what it says. It returns false
// for other callers, whose pages offer a message themselves.
func (s *Switchboard) offerVoicemail(c *liveCall) bool {
	p := c.calling
	if p == nil || p.gone || c.From.Unit == 0 || c.From.Site != 0 || s.deps.Voicemail == nil {
		return false
	}
	s.nextPhase(c)
	s.setTimeout(c, VoicemailTime, func() { s.finish(c, NoWay) })
	phase, ended := c.phase, c.Call
	ended.Cause = NoWay
	x := Voicemail{Call: c.ID, From: c.From.Unit, To: c.To, Exercise: c.Exercise, Line: ended.record(time.Now())}
	s.background(func(ctx context.Context) {
		if !s.ensureAnswered(ctx, p) {
			return
		}
		seat, seated := &voicemailSeat{s.deps.Voicemail(x)}, false // it is on the disk before the prompt promises that
		s.locked(func() {
			if seated = c.phase == phase; seated {
				p.answered, c.voicemail = true, seat
				p.line.Sit(seat, true)
				p.line.Play(LeaveMessage)
			}
		})
		if !seated { // the other site still learns of the call
			seat.Send()
		}
	})
	return true
}

// sendVoicemail passes on the recording of a call that ends or is rerouted, if it has one.
func (s *Switchboard) sendVoicemail(c *liveCall) {
	if v := c.voicemail; v != nil {
		c.voicemail = nil
		s.background(func(context.Context) { v.Send() })
	}
}
