package adapter

import (
	"cmp"
	"encoding/binary"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

const (
	frameOctets = 2 * codec.FrameSamples
	// quietAfter ends a burst whose speech has stopped, or nobody else could talk.
	quietAfter                    = 2 * time.Second
	framesPerSecond, framesAtOnce = 100, 1500 // twice as fast as anybody talks, after what a channel keeps
	callsPerSecond, callsAtOnce   = 20, 50
)

// listener is the receiving side of a radio.Channel.
type listener interface {
	Carrier(radio.Call)
	Speech(payload []byte, missing int)
	Gone()
}

// receiver passes the radios' speech to the channel, in frames of 20 ms.
type receiver struct {
	channel       listener
	health        *health
	frames, calls *rate.Limiter

	mu        sync.Mutex
	converter *converter // nil: the device is down
	call      radio.Call
	inBurst   bool
	rest      []byte // less than a frame
}

func newReceiver(l listener, h *health) *receiver {
	return &receiver{channel: l, health: h, frames: rate.NewLimiter(framesPerSecond, framesAtOnce),
		calls: rate.NewLimiter(callsPerSecond, callsAtOnce)}
}

func (r *receiver) attach(sampleRate int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.converter = newConverter(sampleRate, binary.LittleEndian, codec.PCMRate, binary.NativeEndian)
}

func (r *receiver) detach() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.endBurst()
	r.converter, r.call = nil, radio.Call{}
}

// talk begins a burst, or tells more about its talker. It returns all that is known of the call.
func (r *receiver) talk(call radio.Call) radio.Call {
	r.mu.Lock()
	defer r.mu.Unlock()
	if sameTalker := call.Unit == 0 || call.Unit == r.call.Unit; sameTalker && r.inBurst {
		call = radio.Call{Address: cmp.Or(call.Address, r.call.Address), Unit: r.call.Unit, Name: cmp.Or(call.Name, r.call.Name),
			Emergency: call.Emergency || r.call.Emergency, Stranger: call.Stranger || r.call.Stranger}
	}
	if r.call.Unit != 0 && call.Unit != r.call.Unit {
		r.endBurst()
	}
	r.call = call
	r.announce()
	return call
}

// speech begins a burst if there is none, so that a lost talk line silences nobody.
func (r *receiver) speech(samples []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.inBurst && !r.announce() {
		return
	}
	r.rest = append(r.rest, r.converter.convert(samples)...)
	whole := len(r.rest) - len(r.rest)%frameOctets
	for at := 0; at < whole; at += frameOctets {
		r.pass(r.rest[at : at+frameOctets])
	}
	r.rest = append(r.rest[:0], r.rest[whole:]...)
}

func (r *receiver) end() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.endBurst()
	r.call = radio.Call{}
}

// pause ends a burst whose speech has stopped. Its talker is still known if it goes on.
func (r *receiver) pause() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.endBurst()
}

// The remaining methods need r.mu.

// announce reports whether the channel was told of the call.
func (r *receiver) announce() bool {
	if r.converter == nil {
		return false
	}
	if !r.calls.Allow() {
		r.health.flooded("it begins more than 20 bursts a second")
		return false
	}
	r.channel.Carrier(r.call)
	r.inBurst = true
	return true
}

func (r *receiver) pass(frame []byte) {
	const noneLost = 0
	if r.frames.Allow() {
		r.channel.Speech(frame, noneLost)
	} else {
		r.health.flooded("it brings speech faster than anybody talks")
	}
}

func (r *receiver) endBurst() {
	if !r.inBurst {
		return
	}
	if len(r.rest) > 0 {
		r.pass(append(r.rest, make([]byte, frameOctets-len(r.rest))...))
	}
	r.inBurst, r.rest = false, r.rest[:0]
	r.channel.Gone()
}
