package satphone

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

type callState int

const (
	dialling   callState = iota // the modem has not been told yet
	ringingOut                  // an outgoing call
	ringingIn                   // an incoming one
	connected
	callEnded
)

// line is one call. It implements switchboard.Line. Answer and Hang only note what is wanted, and wake the
// session, which is the goroutine that sends commands to the modem.
type line struct {
	phone       *Phone
	id          fusion.ID
	caller      switchboard.Caller
	began       time.Time
	outgoing    bool
	noRingLimit bool

	mu         sync.Mutex
	state      callState
	hangCause  switchboard.Cause // set by Hang: the session must hang up
	answer     *answerAttempt
	alerted    bool
	seat       talk.Seat
	fullDuplex bool
	press      press  // the state of the talk key
	audio      *audio // nil until the call is answered
}

// answerAttempt is an attempt to answer a call. All callers of Answer wait for the same attempt.
type answerAttempt struct {
	begun bool
	done  chan struct{} // closed when it is over
	err   error
}

func (a *answerAttempt) end(err error) {
	a.err = err
	close(a.done)
}

var _ switchboard.Line = (*line)(nil)

func (p *Phone) newLine(c switchboard.Caller, outgoing bool) *line {
	l := &line{phone: p, id: p.cfg.NewID(), caller: c, began: time.Now(), outgoing: outgoing, state: ringingIn}
	if outgoing {
		l.state = dialling
	}
	return l
}

// ID implements switchboard.Line.
func (l *line) ID() fusion.ID { return l.id }

// Caller implements switchboard.Line.
func (l *line) Caller() switchboard.Caller { return l.caller }

// Unit implements talk.Leg. It is 0, because a caller's number may be forged.
func (l *line) Unit() fusion.Number { return 0 }

// Ringing implements switchboard.Line. The telephone network lets the caller hear that it rings.
func (l *line) Ringing() {}

// Answer implements switchboard.Line.
func (l *line) Answer(ctx context.Context) error {
	l.mu.Lock()
	a := l.answer
	switch {
	case l.state == connected:
		l.mu.Unlock()
		return nil
	case a == nil && l.state != ringingIn:
		l.mu.Unlock()
		return errNoAnswer
	case a == nil:
		a = &answerAttempt{done: make(chan struct{})}
		l.answer = a
	}
	l.mu.Unlock()
	l.phone.wake()
	select {
	case <-a.done:
		return a.err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Hang implements switchboard.Line.
func (l *line) Hang(cause switchboard.Cause) {
	l.mu.Lock()
	l.hangCause = cmp.Or(l.hangCause, cause)
	l.mu.Unlock()
	l.phone.wake()
}

// pending returns what the session has to do for the call. It returns each answer only once.
func (l *line) pending() (state callState, hangCause switchboard.Cause, answer *answerAttempt) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.answer != nil && !l.answer.begun {
		l.answer.begun = true
		answer = l.answer
	}
	return l.state, l.hangCause, answer
}

func (l *line) setState(s callState) {
	l.mu.Lock()
	l.state = s
	l.mu.Unlock()
}

// noteAlerting notes that the other telephone rings, and reports whether that is new.
func (l *line) noteAlerting() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	was := l.alerted
	l.alerted = true
	return !was
}

// endCause returns the cause if the other end, or the network, has ended the call.
func (l *line) endCause() switchboard.Cause {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.state == ringingOut {
		return switchboard.NoAnswer
	}
	return switchboard.Normal
}

// begin marks the call as answered, and starts its sound.
func (l *line) begin(sound Sound) {
	a := newAudio(l, sound)
	l.mu.Lock()
	l.state, l.audio = connected, a
	answer := l.answer
	l.answer = nil
	l.mu.Unlock()
	a.start()
	if answer != nil {
		answer.end(nil)
	}
}

// end ends the call, and reports false if it was over already.
func (l *line) end() bool {
	l.mu.Lock()
	if l.state == callEnded {
		l.mu.Unlock()
		return false
	}
	a, seat, answer := l.audio, l.seat, l.answer
	l.state, l.audio, l.seat, l.answer = callEnded, nil, nil, nil
	l.mu.Unlock()
	if answer != nil {
		answer.end(errNoAnswer)
	}
	if seat != nil {
		seat.Leave()
	}
	if a != nil {
		a.close()
	}
	return true
}

// Sit implements switchboard.Line.
func (l *line) Sit(seat talk.Seat, fullDuplex bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.seat, l.fullDuplex, l.press = seat, fullDuplex, press{}
}

// Play implements switchboard.Line.
func (l *line) Play(t switchboard.Tone) {
	if a := l.sound(); a != nil {
		a.play(patternOf(t))
	}
}

func (l *line) sound() *audio {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.audio
}

// Outlet implements voice.Sink.
func (l *line) Outlet() voice.Outlet { return outlet{} }

// Format implements voice.Sink.
func (l *line) Format() codec.Params { return codec.Params{ID: codec.L16} }

// SingleStream implements voice.Sink.
func (l *line) SingleStream() bool { return true }

// Begin implements voice.Sink.
func (l *line) Begin(voice.Info) (int, bool) {
	a := l.sound()
	return 0, a != nil && a.beginStream()
}

// End implements voice.Sink.
func (l *line) End(voice.Info, int) {
	if a := l.sound(); a != nil {
		a.drain()
	}
}

// outlet hands speech to the lines.
type outlet struct{}

// Deliver implements voice.Outlet.
func (outlet) Deliver(p *voice.Packet, to []voice.Target) {
	for i := range to {
		if l, ok := to[i].Sink.(*line); ok {
			if a := l.sound(); a != nil {
				a.putPacket(p)
			}
		}
	}
}
