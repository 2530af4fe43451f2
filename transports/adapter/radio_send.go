package adapter

import (
	"encoding/binary"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

// transmitter implements radio.Air and radio.Refuser.
type transmitter struct {
	health   *health
	address  protocol.Message        // the Talkgroup or the Call of its lines
	silenced atomic.Bool             // its call has ended
	session  atomic.Pointer[session] // nil: the device is down

	mu   sync.Mutex
	turn int // each attach and each Key begins one

	// Only Key, Send and Unkey use these.
	keyed     *session
	converter *converter
}

// reset begins a session with unkey, since the program before may have died with the transmitter on.
func (t *transmitter) reset(s *session) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.turn++
	go t.insist(s, t.turn, t.askUnkey(s)) // ends with the session at the latest
}

func (t *transmitter) line(ofType string) protocol.Message {
	m := t.address
	m.Type = ofType
	return m
}

func (t *transmitter) askUnkey(s *session) <-chan error {
	return s.ask(t.line(protocol.Unkey), protocol.AnswerWithin)
}

// insist repeats a refused unkey until it works, or the turn is over.
func (t *transmitter) insist(s *session, turn int, answer <-chan error) {
	const every = 3 * time.Second
	for {
		err := <-answer
		if errors.Is(err, errUnanswered) {
			return
		}
		t.health.sent(transports.FaultTransmitter, "switch the transmitter off", err)
		if err == nil || !jobs.Pause(s.ctx, every) {
			return
		}
		t.mu.Lock()
		if t.turn != turn {
			t.mu.Unlock()
			return
		}
		answer = t.askUnkey(s)
		t.mu.Unlock()
	}
}

// silence ends the lines of a private call.
func (t *transmitter) silence() { t.silenced.Store(true) }

// Key implements radio.Air.
func (t *transmitter) Key(x radio.Transmission) error {
	s := t.session.Load()
	if s == nil || t.silenced.Load() {
		return radio.ErrNobody
	}
	if t.keyed != s {
		t.keyed = s
		s.keyed.Add(1)
		t.converter = newConverter(codec.PCMRate, binary.NativeEndian, s.hello.SampleRate, binary.LittleEndian)
	}
	m := t.line(protocol.Key)
	if m.Name, m.Precedence, m.Emergency = x.Name, x.Precedence.String(), x.Emergency; m.Call == "" {
		m.Group = protocol.Word(x.Route.Group.String())
	}
	if x.Talker != 0 {
		m.From = protocol.Word(x.Talker.String())
	}
	t.mu.Lock()
	t.turn++
	answer := s.ask(m, protocol.AnswerWithin)
	t.mu.Unlock()
	err := awaitKey(answer)
	if !errors.Is(err, errUnanswered) && !t.silenced.Load() {
		t.health.sent(transports.FaultTransmitter, "key the transmitter", err)
	}
	return err
}

// awaitKey waits only as long as a channel may be held up.
func awaitKey(answer <-chan error) error {
	select {
	case err := <-answer:
		return err
	case <-time.After(protocol.KeyWithin):
		return fmt.Errorf("the program hasn't answered within %v", protocol.KeyWithin)
	}
}

// Send implements radio.Air.
func (t *transmitter) Send(payload []byte) {
	if s := t.keyed; s != nil && !t.silenced.Load() {
		m := t.line(protocol.Speech)
		m.Data = t.converter.convert(payload)
		s.tell(m, min(speechRoom*max(1, int(s.keyed.Load())), refusalRoom))
	}
}

// Unkey implements radio.Air. A program that can't unkey is restarted, and its successor is told again.
func (t *transmitter) Unkey() {
	s := t.keyed
	if t.keyed = nil; s == nil {
		return
	}
	if s.keyed.Add(-1); t.silenced.Load() {
		return
	}
	answer, answered := t.askUnkey(s), make(chan error, 1)
	go func() { // the answer may take longer than the channel waits
		if r, refused := errors.AsType[refusal](<-answer); refused && t.address.Call == "" { // a call may have just ended
			s.fail(fmt.Errorf("the program can't switch the transmitter off: %w", r))
		}
		close(answered)
	}()
	_ = awaitKey(answered)
}

// Refuse implements radio.Refuser.
func (t *transmitter) Refuse(why string) {
	if s := t.session.Load(); s != nil {
		m := t.line(protocol.Refused)
		m.Why = why
		s.tell(m, refusalRoom)
	}
}
