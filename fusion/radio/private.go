package radio

import (
	"context"
	"encoding/binary"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/tone"
)

const (
	// privateGroup stands for the call in a channel's routes. Nothing joins a group of this number.
	privateGroup fusion.Number = 19999
	// pauseAfter ends a burst whose packets have stopped, as a browser's do while nobody speaks.
	pauseAfter = 700 * time.Millisecond
)

// Private is the talk.Leg of a private call (单呼) with a radio. It stands between the call's conversation and a
// Channel of its own. A radio can't talk while it receives, so in a full-duplex call a voice keys the transmitter.
type Private struct {
	newID func() fusion.ID

	mu         sync.Mutex
	leg        talk.Leg  // the channel's; nil: it doesn't run yet
	seat       talk.Seat // nil: the call rings, or is on hold
	fullDuplex bool
	stream     voice.Info
	voice      *tone.Voice
	rest       []byte // less than a frame
	voiced     []int16
	burst      voice.Info
	target     [1]voice.Target // its Sink is nil between bursts
	packet     voice.Packet
	pause      *time.Timer
}

// NewPrivate makes the leg of a call, and changes c and d so that a channel of L16 with them carries the call.
func NewPrivate(c *Config, d *Deps) *Private {
	p := &Private{newID: d.NewID, voice: tone.NewVoice(tone.VoiceConfig{}), packet: voice.Packet{Codec: codec.L16}}
	c.Routes, c.MayEmergency = []Route{{Group: privateGroup, Net: "private"}}, false
	d.Talks, d.Nets, d.Standby = privateSeat{p}, NewNets(""), nil
	return p
}

// Sit is switchboard.Line.Sit.
func (p *Private) Sit(seat talk.Seat, fullDuplex bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.seat, p.fullDuplex = seat, fullDuplex
}

func (p *Private) place() (leg talk.Leg, seat talk.Seat, fullDuplex bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.leg, p.seat, p.fullDuplex
}

// Unit implements talk.Leg. It is 0, because a radio's number is only a claim.
func (p *Private) Unit() fusion.Number { return 0 }

// Indicate implements talk.Leg. The channel outlasts a conversation, since the call may be transferred.
func (p *Private) Indicate(i talk.Indication) {
	if leg, _, _ := p.place(); leg != nil && i.Kind != talk.Ended {
		leg.Indicate(i)
	}
}

// Outlet implements voice.Sink.
func (p *Private) Outlet() voice.Outlet { return p }

// Format implements voice.Sink.
func (p *Private) Format() codec.Params { return codec.Params{ID: codec.L16} }

// SingleStream implements voice.Sink.
func (p *Private) SingleStream() bool { return true }

// Begin implements voice.Sink.
func (p *Private) Begin(info voice.Info) (handle int, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.stream = info
	return 0, true
}

// End implements voice.Sink.
func (p *Private) End(voice.Info, int) { p.endBurst() }

func (p *Private) endBurst() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.unkey()
}

// Deliver implements voice.Outlet.
func (p *Private) Deliver(packet *voice.Packet, _ []voice.Target) {
	const frameOctets = 2 * codec.FrameSamples
	p.mu.Lock()
	defer p.mu.Unlock()
	p.rest = append(p.rest, packet.Payload...)
	whole := len(p.rest) - len(p.rest)%frameOctets
	for at := 0; at < whole; at += frameOctets {
		var frame [codec.FrameSamples]int16
		_, _ = binary.Decode(p.rest[at:], binary.NativeEndian, frame[:]) // there is a whole frame
		if p.voiced = append(p.voiced[:0], frame[:]...); p.fullDuplex {
			p.voiced = p.voice.Feed(p.voiced[:0], &frame)
		}
		if len(p.voiced) == 0 {
			p.unkey()
		}
		for i := 0; i < len(p.voiced) && p.key(); i += codec.FrameSamples {
			p.send(p.voiced[i:i+codec.FrameSamples], packet.Arrived)
		}
	}
	p.rest = append(p.rest[:0], p.rest[whole:]...)
}

// The next three methods need p.mu.

// key begins a burst if there is none, and reports whether the channel takes it.
func (p *Private) key() bool {
	if p.target[0].Sink != nil || p.leg == nil {
		return p.leg != nil
	}
	p.burst = voice.Info{Burst: p.newID(), Talker: p.stream.Talker, Name: p.stream.Name, Precedence: fusion.Routine}
	handle, ok := p.leg.Begin(p.burst)
	if ok {
		p.target[0], p.packet.Marker = voice.Target{Sink: p.leg, Handle: handle}, true
		p.pause = time.AfterFunc(pauseAfter, p.endBurst)
	}
	return ok
}

func (p *Private) send(frame []int16, arrived time.Time) {
	p.packet.Payload, _ = binary.Append(p.packet.Payload[:0], binary.NativeEndian, frame) // it knows samples
	p.packet.Arrived = arrived
	p.leg.Outlet().Deliver(&p.packet, p.target[:])
	p.packet.Seq, p.packet.Time, p.packet.Marker = p.packet.Seq+1, p.packet.Time+codec.FrameSamples, false
	p.pause.Reset(pauseAfter)
}

func (p *Private) unkey() {
	if p.target[0].Sink != nil {
		p.pause.Stop()
		p.leg.End(p.burst, p.target[0].Handle)
		p.target[0] = voice.Target{}
	}
}

// privateSeat is what the channel takes for its group.
type privateSeat struct{ p *Private }

func (s privateSeat) Join(_ context.Context, _ fusion.Talk, leg talk.Leg, _ talk.JoinOptions) (talk.Seat, error) {
	s.p.mu.Lock()
	defer s.p.mu.Unlock()
	s.p.leg = leg
	return s, nil
}

func (s privateSeat) Request(r talk.Request) {
	switch leg, seat, fullDuplex := s.p.place(); {
	case seat == nil:
		leg.Indicate(talk.Indication{Kind: talk.Denied, Request: r.ID, Cause: InQueue})
	case fullDuplex:
		leg.Indicate(talk.Indication{Kind: talk.Granted, Request: r.ID, Burst: r.ID})
	default:
		seat.Request(r)
	}
}

func (s privateSeat) Release() {
	if _, seat, fullDuplex := s.p.place(); seat != nil && !fullDuplex {
		seat.Release()
	}
}

func (s privateSeat) Push(packet *voice.Packet) {
	if _, seat, _ := s.p.place(); seat != nil {
		seat.Push(packet)
	}
}

func (s privateSeat) Hold(bool) {}
func (s privateSeat) Leave()    { s.p.endBurst() }
