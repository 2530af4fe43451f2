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

// talkGroup is the group in which all clients talk.
var talkGroup = fusion.GroupTalk(fusion.NewNumber(1, 1))

const (
	floorTimeout = 2 * time.Second // how long a press waits for the floor
	meanTalkTime = 300 * time.Millisecond
)

// console is the session of a client that talks.
type console struct {
	session *sdk.Session
	floor   chan talk.Indication
}

// openConsole opens a session at the client's own node. Clients that talk don't change nodes.
func (c *client) openConsole(ctx context.Context) (*console, error) {
	n := c.run.site.Nodes[c.number%len(c.run.site.Nodes)]
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	api := sdk.New("https://"+n.HTTP, sdk.Options{TLS: peer.Pinned(n.Trust)})
	api.SetToken(n.Admin().Token())
	s := &console{floor: make(chan talk.Indication, 256)}
	var err error
	const onlyNewEvents, notAsMonitor = -1, false
	s.session, err = api.Open(ctx, onlyNewEvents, sdk.Handler{Floor: func(i talk.Indication) {
		select {
		case s.floor <- i:
		default: // a client that is so slow loses its press
		}
	}})
	if err != nil {
		return nil, err
	}
	if _, err := s.session.Join(ctx, talkGroup, notAsMonitor); err != nil {
		_ = s.session.Close() // the error of Join is the interesting one
		return nil, err
	}
	return s, nil
}

// talk requests the floor, talks for a moment if it gets it, and releases it.
func (c *client) talk(ctx context.Context) {
	if c.console == nil {
		var err error
		if c.console, err = c.openConsole(ctx); err != nil {
			_ = delivery.Pause(ctx, time.Second/2)
			return
		}
	}
	if !c.press(ctx) || ctx.Err() != nil {
		_ = c.console.session.Close() // the session is broken, or the run has ended
		c.console = nil
	}
}

// press takes the floor once. It returns false when the session is over.
func (c *client) press(ctx context.Context) bool {
	request := c.newID()
	// The history of the floor is checked at the end for two holders at once.
	recordGrant := c.run.floor.Take(c.number, talkGroup.String(), request.String())
	pressCtx, cancel := context.WithTimeout(ctx, floorTimeout)
	defer cancel()
	if _, err := c.console.session.Press(pressCtx, sdk.Press{Talks: []fusion.Talk{talkGroup}, Request: request}); err != nil {
		return false
	}
	for {
		select {
		case i := <-c.console.floor:
			switch {
			case i.Request == request && i.Kind == talk.Granted:
				return c.holdFloor(ctx, recordGrant)
			case i.Request == request && i.Kind == talk.Denied:
				return true
			}
		case <-c.console.session.Done():
			return false
		case <-pressCtx.Done():
			// The floor may be granted right now. The end of the session releases it again, and nobody has
			// used it.
			return false
		}
	}
}

// holdFloor keeps the floor for a moment. If the node has a fault, or just had one, the grant is counted
// separately, because the node may have been isolated. If a fault begins while the floor is held, the end
// of the hold is recorded as unknown (Lost). It returns false when the session is over.
func (c *client) holdFloor(ctx context.Context, recordGrant func() *linear.Hold) bool {
	node, begun := c.number%len(c.run.site.Nodes), time.Now()
	if c.run.faulty.hadFaultSince(node, begun) {
		c.run.suspectGrants.Add(1)
		_ = delivery.Pause(ctx, meanTalkTime)
		return c.release(ctx)
	}
	c.run.grants.Add(1)
	hold := recordGrant()
	talkTimer := time.NewTimer(time.Duration(c.rand.Int64N(int64(2 * meanTalkTime))))
	defer talkTimer.Stop()
	for {
		select {
		case i := <-c.console.floor:
			if i.Kind == talk.Revoked {
				hold.Ended()
				return true
			}
			continue
		case <-c.console.session.Done():
			hold.Lost()
			return false
		case <-ctx.Done():
		case <-talkTimer.C:
		}
		if c.run.faulty.hadFaultSince(node, begun) {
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
	ctx, cancel := context.WithTimeout(ctx, floorTimeout)
	defer cancel()
	return c.console.session.Release(ctx, talkGroup) == nil
}
