package adapter

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
	"github.com/guantong-net/guantong/transports/kind"
)

const maxCalls = 64

var errCallsFull = fusion.E(fusion.Busy, "too_many_calls", "the adapter has %d private calls", maxCalls)

// calls are an adapter's private calls. To the switchboard they are lines of a trunk, since a radio's number is as
// unproved as a caller's. That number is written as in the address book, so that a call back goes to the radio.
type calls struct {
	settings Settings
	deps     radio.Deps
	health   *health
	board    kind.Calls // must be set before the adapter runs
	running  sync.WaitGroup

	mu      sync.Mutex
	session *session // nil: the device is down
	open    map[protocol.Word]*call
}

func newCalls(s Settings, d radio.Deps, h *health) *calls {
	return &calls{settings: s, deps: d, health: h, open: make(map[protocol.Word]*call)}
}

func (all *calls) attach(s *session) {
	all.mu.Lock()
	defer all.mu.Unlock()
	all.session = s
}

func (all *calls) detach() {
	all.mu.Lock()
	open := slices.Collect(maps.Values(all.open))
	all.session = nil
	all.mu.Unlock()
	for _, c := range open {
		c.Hang(switchboard.Failed)
	}
}

func (all *calls) count() int {
	all.mu.Lock()
	defer all.mu.Unlock()
	return len(all.open)
}

func (all *calls) find(name protocol.Word) *call {
	all.mu.Lock()
	defer all.mu.Unlock()
	return all.open[name]
}

func (all *calls) channelOf(name protocol.Word) *channel {
	if c := all.find(name); c != nil {
		return c.channel
	}
	return nil
}

// add makes a call with a radio. The caller must run it.
func (all *calls) add(name protocol.Word, number string) (*call, error) {
	all.mu.Lock()
	defer all.mu.Unlock()
	switch {
	case all.session == nil:
		return nil, errDown
	case len(all.open) >= maxCalls:
		return nil, errCallsFull
	}
	system := all.settings.Name
	c, err := newCall(all, name, switchboard.Caller{Name: all.deps.Owner(system, number), Trunk: system,
		Digits: string(state.RadioIn(system, number))})
	if err == nil {
		all.open[name] = c
		all.running.Add(1)
	}
	return c, err
}

func (all *calls) remove(c *call) {
	all.mu.Lock()
	defer all.mu.Unlock()
	delete(all.open, c.name)
}

func (all *calls) hear(s *session, m protocol.Message) error {
	switch c := all.find(m.Call); {
	case c == nil && m.Type == protocol.Dial:
		return all.take(s, m)
	case c == nil && m.Type == protocol.Answer: // we have hung up meanwhile
		s.tell(protocol.Message{Type: protocol.Hang, Call: m.Call}, anyRoom)
	case c == nil, m.Type == protocol.Dial, m.Type == protocol.Answer && c.incoming: // nothing new
	case m.Type == protocol.Answer:
		c.answered()
	default:
		c.end(c.causeOf(m.Why))
	}
	return nil
}

// take passes a radio's call to the duty room.
func (all *calls) take(s *session, m protocol.Message) error {
	c, err := all.add(m.Call, string(m.From))
	if err != nil {
		all.health.note("missed_call", transports.FaultMissedCall, "the call of radio "+string(m.From)+" wasn't taken: "+err.Error())
		s.tell(protocol.Message{Type: protocol.Hang, Call: m.Call, Why: string(switchboard.BusyHere)}, anyRoom)
		return err
	}
	c.incoming = true
	go c.run(func() { all.board.Incoming.Incoming(c, "") })
	return nil
}

// Registered implements switchboard.Dialler. A radio is dialled by its own number, and never by its owner's.
func (a *Adapter) Registered(fusion.Number) bool { return false }

// Dial implements switchboard.Dialler.
func (a *Adapter) Dial(ctx context.Context, to switchboard.Target) (switchboard.Line, error) {
	number := strings.TrimPrefix(to.Digits, a.Name()+":")
	if err := state.RadioIn(a.Name(), number).Check(); err != nil || a.calls == nil || strings.Contains(number, ":") {
		return nil, fusion.E(fusion.NotFound, "bad_radio", "%s has no such radio", a.Name())
	}
	c, err := a.calls.add(newID(), number)
	if err != nil {
		return nil, err
	}
	select {
	case err = <-c.session.ask(protocol.Message{Type: protocol.Dial, Call: c.name, To: protocol.Word(number),
		From: protocol.Word(to.From)}, protocol.AnswerWithin):
	case <-ctx.Done():
		err = ctx.Err()
	}
	if err != nil {
		c.Hang(switchboard.Failed)
		a.calls.running.Done()
		if r, refused := errors.AsType[refusal](err); refused {
			err = fusion.E(fusion.Conflict, "radio_refused", "%s", r.why)
		}
		return nil, err
	}
	const onlyRings = true
	go c.run(func() { a.calls.board.Events.Answered(c, onlyRings) })
	return c, nil
}
