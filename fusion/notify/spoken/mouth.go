package spoken

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// Talks are the live conversations: a talk.Exchange.
type Talks interface {
	Join(context.Context, fusion.Talk, talk.Leg, talk.JoinOptions) (talk.Seat, error)
	State(fusion.Talk) (talk.State, bool)
}

// soundSender sends sound to a seat in real time.
type soundSender struct {
	seat    talk.Seat
	encoder codec.Encoder
	tick    *time.Ticker
	packet  voice.Packet
	frame   [codec.FrameSamples]int16
}

// newSoundSender begins a stream. The caller closes it.
func newSoundSender(seat talk.Seat, p codec.Params) (*soundSender, error) {
	encoder, err := codec.NewEncoder(p)
	if err != nil {
		return nil, err
	}
	return &soundSender{seat: seat, encoder: encoder, tick: time.NewTicker(voice.FrameTime),
		packet: voice.Packet{Codec: p.ID, Marker: true}}, nil
}

func (s *soundSender) close() { s.tick.Stop() }

// send plays sound until it ends or stop returns true, and reports whether it reached the end. stop is called
// before each frame.
func (s *soundSender) send(pcm []int16, stop func() bool) (finished bool, err error) {
	p := &s.packet
	for len(pcm) > 0 {
		if stop() {
			return false, nil
		}
		n := copy(s.frame[:], pcm)
		clear(s.frame[n:])
		pcm = pcm[n:]
		if p.Payload, err = s.encoder.Encode(p.Payload[:0], s.frame[:]); err != nil {
			return false, err
		}
		p.Arrived = time.Now()
		s.seat.Push(p)
		p.Marker, p.Seq, p.Time = false, p.Seq+1, p.Time+p.Codec.Ticks(voice.FrameTime)
		<-s.tick.C
	}
	return true, nil
}

// deafLeg is a leg that belongs to no unit and hears nothing.
type deafLeg struct{}

func (deafLeg) Unit() fusion.Number                   { return 0 }
func (deafLeg) Format() codec.Params                  { return codec.Params{ID: codec.Opus} }
func (deafLeg) Outlet() voice.Outlet                  { return deafLeg{} }
func (deafLeg) SingleStream() bool                    { return false }
func (deafLeg) Begin(voice.Info) (int, bool)          { return 0, false }
func (deafLeg) End(voice.Info, int)                   {}
func (deafLeg) Deliver(*voice.Packet, []voice.Target) {}
func (deafLeg) Indicate(talk.Indication)              {}
