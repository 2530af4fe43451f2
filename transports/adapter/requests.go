package adapter

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

// A line is left out if this many wait for the program.
const (
	maxQueuedLines = 1024
	anyRoom        = maxQueuedLines
	refusalRoom    = maxQueuedLines / 2 // the refusals of a flood leave room for pings and for the answer to an SOS
	speechRoom     = 25                 // for each channel that transmits; later speech is of no use
)

// errUnanswered means that the program has gone, and may or may not have done what it was asked.
var errUnanswered = errors.New("the adapter ended before it answered")

// refusal is a line of the type error.
type refusal struct {
	why   string
	final bool // another attempt would fail too
}

func (r refusal) Error() string { return r.why }

// write passes the queued lines to the program.
func (s *session) write(w io.Writer) {
	for {
		select {
		case line := <-s.out:
			if _, err := w.Write(line); err != nil {
				s.fail(errEnded)
			}
			select {
			case s.spare <- line[:0]:
			default:
			}
		case <-s.ctx.Done():
			return
		}
	}
}

// tell queues a line, unless room lines wait already.
func (s *session) tell(m protocol.Message, room int) {
	if len(s.out) < room {
		select {
		case s.out <- m.AppendLine(s.spareBuffer()):
			return
		default:
		}
	}
	s.health.count("line_not_taken")
}

func (s *session) spareBuffer() []byte {
	select {
	case b := <-s.spare:
		return b
	default:
		return nil
	}
}

// reply answers an input of the program, if that has an ID.
func (s *session) reply(id protocol.Word, err error) {
	switch r, _ := errors.AsType[refusal](err); {
	case id == "":
	case err == nil:
		s.tell(protocol.Message{Type: protocol.OK, ID: id}, anyRoom)
	default:
		s.tell(protocol.Message{Type: protocol.Error, ID: id, Why: err.Error(), Final: r.final}, refusalRoom)
	}
}

// ask sends a request. The channel gets nil, a refusal or errUnanswered. Without an answer in time the program
// counts as hung, and the session ends.
func (s *session) ask(m protocol.Message, within time.Duration) <-chan error {
	if m.ID == "" {
		m.ID = newID()
	}
	result := s.requests.add(m.ID, within, func() {
		s.fail(fmt.Errorf("the program hangs: it hasn't answered a line of the type %s within %v", m.Type, within))
	})
	s.tell(m, anyRoom)
	return result
}

// askRadio sends a request that a radio answers. The radio may be off, so silence doesn't restart the program.
func (s *session) askRadio(m protocol.Message) <-chan error {
	m.ID = newID()
	result := s.requests.add(m.ID, protocol.SendWithin, func() { s.requests.answer(m.ID, errRadioSilent) })
	s.tell(m, anyRoom)
	return result
}

func newID() protocol.Word { return protocol.Word(rand.Text()) }

// requests are those that the program hasn't answered yet.
type requests struct {
	mu      sync.Mutex
	waiting map[protocol.Word]request
	gone    bool
}

type request struct {
	result  chan error
	overdue *time.Timer
}

func (r *requests) add(id protocol.Word, within time.Duration, overdue func()) <-chan error {
	r.mu.Lock()
	defer r.mu.Unlock()
	result := make(chan error, 1)
	if r.gone {
		result <- errUnanswered
		return result
	}
	if r.waiting == nil {
		r.waiting = make(map[protocol.Word]request)
	}
	r.waiting[id] = request{result, time.AfterFunc(within, overdue)}
	return result
}

// answer ignores an unknown ID: a program may answer the repetition of a text twice.
func (r *requests) answer(id protocol.Word, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if x, found := r.waiting[id]; found {
		delete(r.waiting, id)
		x.overdue.Stop()
		x.result <- err
	}
}

// abandon says that no more answers will come.
func (r *requests) abandon() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, x := range r.waiting {
		x.overdue.Stop()
		x.result <- errUnanswered
	}
	r.waiting, r.gone = nil, true
}
