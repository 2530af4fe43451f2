package chaos

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/check/linear"
	"github.com/guantong-net/guantong/testbed/peer"
)

// talked is the group in which all clients talk.
var talked = fusion.GroupTalk(fusion.NewNumber(1, 1))

const (
	answer = 2 * time.Second // how long a press waits for the floor
	talks  = 300 * time.Millisecond
)

// seat is a session at a console of a client that talks.
type seat struct {
	session *sdk.Session
	floor   chan talk.Indication
}

// sit opens a session at the client's own node. Clients that talk don't change nodes.
func (c *client) sit(ctx context.Context) (*seat, error) {
	n := c.r.s.Nodes[c.number%len(c.r.s.Nodes)]
	ctx, cancel := context.WithTimeout(ctx, attempt)
	defer cancel()
	api := sdk.New("https://"+n.HTTP, sdk.Options{TLS: peer.Pinned(n.Trust)})
	api.SetToken(n.Admin().Token())
	s := &seat{floor: make(chan talk.Indication, 256)}
	var err error
	s.session, err = api.Open(ctx, -1, sdk.Handler{Floor: func(i talk.Indication) {
		select {
		case s.floor <- i:
		default: // a client that is so slow loses its press
		}
	}})
	if err != nil {
		return nil, err
	}
	if _, err := s.session.Join(ctx, talked, false); err != nil {
		_ = s.session.Close() // the error of Join is the interesting one
		return nil, err
	}
	return s, nil
}

// talk requests the floor, talks for a moment if it gets it, and releases it.
func (c *client) talk(ctx context.Context) {
	if c.seat == nil {
		var err error
		if c.seat, err = c.sit(ctx); err != nil {
			_ = delivery.Pause(ctx, time.Second/2)
			return
		}
	}
	if !c.press(ctx) || ctx.Err() != nil {
		_ = c.seat.session.Close() // broken, or the end
		c.seat = nil
	}
}

// press takes the floor once. It returns false when the session is over.
func (c *client) press(ctx context.Context) bool {
	request := c.id()
	granted := c.r.floor.Take(c.number, talked.String(), request.String())
	ask, cancel := context.WithTimeout(ctx, answer)
	defer cancel()
	if _, err := c.seat.session.Press(ask, sdk.Press{Talks: []fusion.Talk{talked}, Request: request}); err != nil {
		return false
	}
	for {
		select {
		case i := <-c.seat.floor:
			switch {
			case i.Request == request && i.Kind == talk.Granted:
				return c.granted(ctx, granted)
			case i.Request == request && i.Kind == talk.Denied:
				return true
			}
		case <-c.seat.session.Done():
			return false
		case <-ask.Done():
			// The floor may be granted right now. The end of the session releases it again, and nobody has
			// used it.
			return false
		}
	}
}

// granted keeps the floor for a moment. If the node has a fault, or just had one, the grant is counted
// separately, because the node may have been isolated. If a fault begins while the floor is held, only the
// site knows how long that was.
func (c *client) granted(ctx context.Context, taken func() *linear.Hold) bool {
	node, begun := c.number%len(c.r.s.Nodes), time.Now()
	if c.r.harm.since(node, begun) {
		c.r.apart.Add(1)
		_ = delivery.Pause(ctx, talks)
		return c.release(ctx)
	}
	c.r.grants.Add(1)
	hold := taken()
	over := time.NewTimer(time.Duration(c.rand.Int64N(int64(2 * talks))))
	defer over.Stop()
	for {
		select {
		case i := <-c.seat.floor:
			if i.Kind == talk.Revoked {
				hold.Ended()
				return true
			}
			continue
		case <-c.seat.session.Done():
			hold.Lost()
			return false
		case <-ctx.Done():
		case <-over.C:
		}
		if c.r.harm.since(node, begun) {
			hold.Lost()
			return c.release(ctx)
		}
		hold.Releasing()
		if !c.release(context.WithoutCancel(ctx)) {
			hold.Lost()
			return false
		}
		hold.Ended()
		return true
	}
}

func (c *client) release(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, answer)
	defer cancel()
	return c.seat.session.Release(ctx, talked) == nil
}
