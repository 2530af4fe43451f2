package adapter

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/people/owners"
	"github.com/guantong-net/guantong/fusion/radio/fleet"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

const maxCommands = 64 // that wait for their radios

var (
	errRadioSilent = fusion.E(fusion.Busy, "radio_silent", "the radio hasn't answered within %v", protocol.RadioWithin)
	errMayBeLost   = fusion.E(fusion.Busy, notify.OutOfReach, "the radio may be in a stranger's hands")
)

// commands is the role that keeps the roll of an adapter's radios, and passes a dispatcher's commands to them.
type commands struct {
	roll    *fleet.Roll
	sender  *sender
	session atomic.Pointer[session] // nil: the device is down
	waiting atomic.Int32
	// registered is told of each radio that comes into range. It must be set before the adapter runs.
	registered func(number string)

	mu       sync.Mutex
	locating map[chan struct{}]string // each is closed when the radio with that number has told its place
}

// addCommands must come before the other roles, so that it sees every line.
func (a *Adapter) addCommands(f *fleet.Fleet, people owners.System) *commands {
	c := &commands{sender: a.sender, registered: func(string) {}, locating: make(map[chan struct{}]string)}
	system := fleet.System{Name: a.settings.Name, Owners: people, Command: c.command}
	if !a.settings.has(protocol.Radio) {
		system.Prefix = system.Name
	}
	c.roll, a.roles, a.mayBeLost = f.NewRoll(system), append(a.roles, c), c.mayBeLost
	return c
}

func (c *commands) mayBeLost(number string) bool { return c.roll.Of(number).MayBeLost() }

func (c *commands) run(ctx context.Context)           { c.roll.Run(ctx) }
func (c *commands) describe(*transports.GatewayState) {}

func (c *commands) attach(s *session) {
	var can []fleet.Verb
	for _, verb := range []fleet.Verb{fleet.Call, fleet.Check, fleet.Locate, fleet.Stun} {
		if s.hello.Offers(string(verb)) {
			can = append(can, verb)
		}
	}
	if s.hello.Offers(protocol.Stun) {
		can = append(can, fleet.Revive)
	}
	c.session.Store(s)
	c.roll.Up(can)
}

func (c *commands) detach() {
	c.session.Store(nil)
	c.roll.Down()
}

func (c *commands) hear(s *session, m protocol.Message) bool {
	switch number := string(m.From); {
	case m.Type == protocol.Register:
		if m.Stunned != nil { // a lost radio that is switched on again is still stunned
			c.roll.Told(number, *m.Stunned)
		}
		c.roll.Register(number)
		c.registered(number)
	case m.Type == protocol.Leave:
		c.roll.Leave(number)
	case number != "" && m.Type != protocol.Packet:
		c.roll.Heard(number)
		return false
	default:
		return false
	}
	s.reply(m.ID, nil)
	return true
}

// command implements fleet.System.Command. The verbs are also the types of their lines.
func (c *commands) command(ctx context.Context, verb fleet.Verb, number string) error {
	defer c.waiting.Add(-1)
	s := c.session.Load()
	if c.waiting.Add(1) > maxCommands {
		return fusion.E(fusion.Busy, "too_many_requests", "%d commands wait for their radios", maxCommands)
	} else if s == nil {
		return errDown
	}
	if verb == fleet.Stun {
		isItsText := func(x *outgoing) bool { return x.message.Type == protocol.Text && string(x.message.To) == number }
		c.sender.giveBack(isItsText, func(*outgoing) error { return errMayBeLost })
	}
	ctx, cancel := context.WithTimeoutCause(ctx, protocol.RadioWithin, errRadioSilent)
	defer cancel()
	located, forget := c.awaitPlace(number)
	defer forget()
	err := c.ask(ctx, s, verb, number)
	if r, refused := errors.AsType[refusal](err); refused {
		return fusion.E(fusion.Conflict, "radio_refused", "%s", r.why)
	} else if errors.Is(err, errUnanswered) {
		return errDown
	} else if err != nil || verb != fleet.Locate {
		return err
	}
	select {
	case <-located:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// ask also notes an answer that comes too late for the dispatcher, since the radio has obeyed all the same.
func (c *commands) ask(ctx context.Context, s *session, verb fleet.Verb, number string) error {
	answer, noted := s.askRadio(protocol.Message{Type: string(verb), To: protocol.Word(number)}), make(chan error, 1)
	go func() { // ends with the session at the latest
		err := <-answer
		if err == nil && (verb == fleet.Stun || verb == fleet.Revive) {
			c.roll.Obeyed(number, verb)
		} else if err == nil && verb == fleet.Check {
			c.roll.Heard(number)
		}
		noted <- err
	}()
	select {
	case err := <-noted:
		return err
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func (c *commands) awaitPlace(number string) (_ <-chan struct{}, forget func()) {
	located := make(chan struct{})
	c.mu.Lock()
	defer c.mu.Unlock()
	c.locating[located] = strings.TrimLeft(number, "0")
	return located, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.locating, located)
	}
}

// located takes a place that has been stored. An old one answers no request.
func (c *commands) located(number string, at time.Time) {
	const fresh = 2 * time.Minute
	c.mu.Lock()
	defer c.mu.Unlock()
	for located, awaited := range c.locating {
		if awaited == strings.TrimLeft(number, "0") && time.Since(at) < fresh {
			close(located)
			delete(c.locating, located)
		}
	}
}
