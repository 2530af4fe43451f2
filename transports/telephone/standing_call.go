package telephone

import (
	"encoding/json"
	"sync"
	"sync/atomic"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/telephone/standing"
)

// standingCall is a call of a standing line. It implements standing.Call.
type standingCall struct {
	call     *call
	take     func(standing.Call) // only for an incoming call
	answered chan struct{}
	ended    chan struct{}
	cause    switchboard.Cause // set before ended is closed
	listener atomic.Pointer[transports.CallListener]
	probedAt int64 // as media.lastSent; guarded by media.mu

	sendMu sync.Mutex
	out    soundSender
}

func newStandingCall(c *call) *standingCall {
	return &standingCall{call: c, answered: make(chan struct{}), ended: make(chan struct{})}
}

// begin says that the call is answered.
func (c *standingCall) begin() {
	close(c.answered)
	c.call.server.background.Go(c.watch)
}

func (c *standingCall) Answered() <-chan struct{} { return c.answered }
func (c *standingCall) Ended() <-chan struct{}    { return c.ended }
func (c *standingCall) Hang()                     { c.call.Hang(switchboard.Normal) }
func (c *standingCall) Held() bool                { return !c.call.media.session().send }
func (c *standingCall) Refused() bool             { return c.cause != switchboard.NoAnswer }

func (c *standingCall) Listen(l transports.CallListener) { c.listener.Store(&l) }

func (c *standingCall) Dialog() string {
	data, _ := json.Marshal(c.call.carried()) // it has only texts, numbers and addresses
	return string(data)
}

func (c *standingCall) Facts() []transports.Fact {
	return []transports.Fact{{Name: "address", Value: c.call.caller.Addr},
		{Name: "codec", Value: c.call.media.session().codec.String()}}
}

// audio decodes a packet for the listener.
func (c *standingCall) audio(p *voice.Packet) {
	s := &c.call.speech
	s.mu.Lock()
	defer s.mu.Unlock()
	if l := c.listener.Load(); l != nil && s.prepareDecoder(p.Codec) == nil {
		s.decode(p)
		(*l).Sound(s.pcm)
	}
}

func (c *standingCall) key(key byte) {
	if l := c.listener.Load(); l != nil {
		(*l).Key(key)
	}
}

// noteTalker passes on the number that a request asserts, unless that is the device's own.
func (c *standingCall) noteTalker(req *sip.Request) {
	number := assertedNumber(req)
	if l := c.listener.Load(); l != nil && number != "" && number != c.call.caller.Digits {
		(*l).Talker(number)
	}
}

// events returns who is told what the far end does.
func (c *call) events() switchboard.LineEvents {
	if c.standing != nil {
		return standingEvents{c.standing}
	}
	return c.server.deps.Events
}

// standingEvents takes the place of the switchboard for a standing call.
type standingEvents struct{ to *standingCall }

func (e standingEvents) Held(switchboard.Line, bool) {}

func (e standingEvents) Answered(_ switchboard.Line, early bool) {
	if !early {
		e.to.begin()
	}
}

func (e standingEvents) Transfer(switchboard.Line, string) {
	e.to.call.Transferred(switchboard.NotAllowed)
}

func (e standingEvents) Ended(_ switchboard.Line, cause switchboard.Cause) {
	e.to.cause = cause
	close(e.to.ended)
}
