package adapter

import (
	"context"
	"slices"
	"sync"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

// call is a private call with a radio. It implements switchboard.Line.
type call struct {
	*radio.Private
	all      *calls
	session  *session
	channel  *channel
	id       fusion.ID
	name     protocol.Word // in the lines
	caller   switchboard.Caller
	incoming bool

	answered func()
	taken    chan struct{} // is closed when the call is answered, by either side
	ending   sync.Once
	ended    chan struct{}
	cause    switchboard.Cause // is set before ended is closed
}

// newCall needs all.mu.
func newCall(all *calls, name protocol.Word, caller switchboard.Caller) (_ *call, err error) {
	c := &call{all: all, session: all.session, id: all.deps.NewID(), name: name, caller: caller,
		taken: make(chan struct{}), ended: make(chan struct{})}
	c.answered = sync.OnceFunc(func() { close(c.taken) })
	cfg, deps := all.settings.channel(), all.deps
	c.Private = radio.NewPrivate(&cfg, &deps)
	if c.channel, err = newChannel(cfg, deps, all.health, protocol.Message{Call: name}); err != nil {
		return nil, err
	}
	c.channel.attach(c.session)
	return c, nil
}

// run tells the switchboard what happens, in order, since the goroutine that reads the program mustn't wait for it.
func (c *call) run(begin func()) {
	defer c.all.running.Done()
	ctx, stop := context.WithCancel(context.Background())
	var carrying sync.WaitGroup
	carrying.Go(func() { _ = c.channel.Run(ctx) }) // it returns only when ctx ends
	begin()
	select {
	case <-c.taken:
	case <-c.ended:
	}
	if !c.incoming && isClosed(c.taken) {
		c.all.board.Events.Answered(c, false)
	} else if !isClosed(c.ended) {
		c.session.tell(protocol.Message{Type: protocol.Answer, Call: c.name}, anyRoom)
	}
	<-c.ended
	c.channel.detach()
	stop()
	carrying.Wait()
	c.all.board.Events.Ended(c, c.cause)
}

// end ends the call. The end of a call also switches its transmitter off, so no line follows.
func (c *call) end(cause switchboard.Cause) (first bool) {
	c.ending.Do(func() {
		c.channel.transmitter.silence()
		c.all.remove(c)
		c.cause, first = cause, true
		close(c.ended)
	})
	return first
}

// causeOf reads why the radio side has hung up.
func (c *call) causeOf(why string) switchboard.Cause {
	known := []switchboard.Cause{switchboard.BusyHere, switchboard.NoAnswer, switchboard.Refused, switchboard.NotFound,
		switchboard.Failed}
	switch cause := switchboard.Cause(why); {
	case slices.Contains(known, cause):
		return cause
	case !c.incoming && !isClosed(c.taken):
		return switchboard.NoAnswer
	}
	return switchboard.Normal
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// ID implements switchboard.Line.
func (c *call) ID() fusion.ID { return c.id }

// Caller implements switchboard.Line.
func (c *call) Caller() switchboard.Caller { return c.caller }

// HalfDuplex implements switchboard.HalfDuplexLine.
func (c *call) HalfDuplex() {}

// Ringing implements switchboard.Line. The radio system lets the caller hear that it rings.
func (c *call) Ringing() {}

// Play implements switchboard.Line. A tone would key the transmitter, and keep the radio from talking.
func (c *call) Play(switchboard.Tone) {}

// Answer implements switchboard.Line. The switchboard also answers to play a prompt, so the radio is told only by Sit.
func (c *call) Answer(context.Context) error {
	if isClosed(c.ended) {
		return errDown
	}
	return nil
}

// Sit implements switchboard.Line.
func (c *call) Sit(seat talk.Seat, fullDuplex bool) {
	if c.Private.Sit(seat, fullDuplex); seat != nil && c.incoming {
		c.answered()
	}
}

// Hang implements switchboard.Line.
func (c *call) Hang(cause switchboard.Cause) {
	if c.end(cause) {
		c.session.tell(protocol.Message{Type: protocol.Hang, Call: c.name, Why: string(cause)}, anyRoom)
	}
}
