package sdk

import (
	"context"
	"errors"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
)

// Events calls f, in order and once, with every durable event whose number is above the argument after (-1: only
// new events). It reconnects until ctx ends, f returns an error or the session isn't valid any more. The conflict
// events_trimmed means that the server no longer has the next events: then read the current state anew.
// Events with Provisional come besides those, and maybe more than once.
func (c *Client) Events(ctx context.Context, after int64, f func(Event) error) error {
	pause := 100 * time.Millisecond
	for {
		node := c.currentNode()
		last, err := c.follow(ctx, after, f)
		if last > after {
			pause = 100 * time.Millisecond
		}
		after = last
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if unanswered(err) {
			c.abandonNode(node)
		}
		if fromCallback, ok := errors.AsType[callbackError](err); ok {
			return fromCallback.error
		}
		// Try again only after a lost connection or a busy node. A revoked session also ends with CutOff.
		fault := fusion.FaultOf(err)
		temporary := fault == fusion.CutOff || fault == fusion.Busy
		if !temporary || fusion.ReasonOf(err) == "revoked" {
			return err
		}
		if !jobs.Pause(ctx, pause) {
			return ctx.Err()
		}
		pause = min(2*pause, 5*time.Second)
	}
}

// follow reads events from one connection until that breaks, and gives the last one's number.
func (c *Client) follow(ctx context.Context, after int64, f func(Event) error) (last int64, err error) {
	events := make(chan Event)
	returned := make(chan struct{})
	defer close(returned)
	s, err := c.Open(ctx, after, Handler{Event: func(e Event) {
		select {
		case events <- e:
		case <-returned:
		}
	}})
	if err != nil {
		return after, err
	}
	defer func() { go func() { _ = s.Close() }() }()
	if after < 0 {
		after = int64(s.Welcome.Seq)
	}
	for {
		select {
		case e := <-events:
			if int64(e.Seq) <= after && !e.Provisional {
				continue
			}
			if err := f(e); err != nil {
				return after, callbackError{err}
			}
			after = max(after, int64(e.Seq))
		case <-s.Done():
			return after, s.Err()
		case <-ctx.Done():
			return after, ctx.Err()
		}
	}
}

// callbackError marks an error of the caller's callback, so that Events doesn't take it for a lost connection.
type callbackError struct{ error }

func (s callbackError) Unwrap() error { return s.error }
