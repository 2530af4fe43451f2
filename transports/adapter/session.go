package adapter

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

const (
	pingEvery = time.Second
	// Each time that a device comes up, all its links are made anew.
	upsPerSecond, upsAtOnce = 1, 20
)

var errEnded = errors.New("the program has ended")

// session is one run of an adapter's program.
type session struct {
	start    protocol.Message
	role     role
	sender   *sender
	pace     pace
	keyed    atomic.Int32 // channels that transmit
	health   *health
	ctx      context.Context
	fail     context.CancelCauseFunc // ends the session
	out      chan []byte
	spare    chan []byte // the buffers of lines that were written
	requests requests

	greeted chan struct{}    // is closed by hello
	hello   protocol.Message // doesn't change after that

	mu       sync.Mutex
	attached bool
	ups      *rate.Limiter
}

func (a *Adapter) newSession(ctx context.Context) *session {
	s := &session{start: a.settings.start(), role: a.roles, sender: a.sender, health: a.health,
		pace: newPace(a.health, len(a.settings.Talkgroups)), out: make(chan []byte, maxQueuedLines),
		spare: make(chan []byte, speechRoom), greeted: make(chan struct{}),
		ups: rate.NewLimiter(upsPerSecond, upsAtOnce)}
	s.ctx, s.fail = context.WithCancelCause(ctx)
	return s
}

// supervise greets the program and pings it. It returns why the session has ended.
func (s *session) supervise() error {
	defer s.setAttached(false, func() {})
	s.tell(s.start, anyRoom)
	select {
	case <-s.greeted:
	case <-s.ctx.Done():
	case <-time.After(protocol.HelloWithin):
		s.fail(fmt.Errorf("the program hasn't said hello within %v", protocol.HelloWithin))
	}
	for range jobs.Every(s.ctx, pingEvery) {
		s.ask(protocol.Message{Type: protocol.Ping}, protocol.AnswerWithin)
	}
	return context.Cause(s.ctx)
}

// read reads until the program has gone. It goes on after the session has failed, since a program that hung may
// wake up and say that a text has left.
func (s *session) read(r io.Reader) {
	defer s.requests.abandon()
	defer s.fail(errEnded)
	parser := protocol.NewParser(s.start.Role)
	for line := range protocol.Lines(r, s.pace.wait) {
		m, usable, flaw := parser.Parse(line)
		if flaw != nil {
			s.health.nonsense(flaw, line)
		}
		switch {
		case usable:
			s.handle(m, line)
		case m.Type == protocol.Hello:
			s.fail(flaw)
		case m.Type == protocol.OK || m.Type == protocol.Error:
			s.requests.answer(m.ID, refusal{why: flaw.Error()})
		default:
			s.reply(m.ID, refusal{why: flaw.Error(), final: true})
		}
	}
}

func (s *session) handle(m protocol.Message, line []byte) {
	switch {
	case m.Type == protocol.Hello && !isClosed(s.greeted):
		s.hello = m
		close(s.greeted)
		s.setAttached(true, func() { s.health.greeted(m.Device, m.Can) })
	case m.Type == protocol.Hello:
		s.health.nonsense(errors.New("hello comes only once"), line)
	case m.Type == protocol.OK:
		s.requests.answer(m.ID, nil)
	case m.Type == protocol.Error:
		s.requests.answer(m.ID, refusal{why: input.Excerpt(m.Why), final: m.Final})
	case !isClosed(s.greeted) && m.Type != protocol.SOS:
		s.health.nonsense(errors.New("the first line must be hello"), line)
	case m.Type == protocol.Status:
		s.setAttached(*m.Up, func() { s.health.reported(m) })
	default:
		s.role.hear(s, m)
	}
}

// setAttached tells the role whether the device works, and calls note unless the session is over.
func (s *session) setAttached(works bool, note func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if works && !s.attached && !s.ups.Allow() {
		s.fail(errors.New("its device goes down and up more than once a second"))
	}
	if s.ctx.Err() == nil {
		note()
	} else {
		works = false
	}
	switch {
	case works && !s.attached:
		s.sender.attach(s)
		s.role.attach(s)
	case !works && s.attached:
		s.role.detach()
		s.sender.detach()
	}
	s.attached = works
}
