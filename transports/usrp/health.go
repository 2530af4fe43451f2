package usrp

import (
	"context"
	"errors"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/transports"
)

// Bridges are silent between bursts, and most answer no ping. So a dead one is known only by the network, which
// rejects our pings (ICMP). A firewall may hide that.

// pingEvery is longer than a machine takes to find that its neighbour is off.
const pingEvery = 5 * time.Second

var errClosed = errors.New("the gateway isn't running")

// health is what is known about the way to the bridge.
type health struct {
	closed   error // why our port isn't open
	rejected bool  // the network has rejected a packet since the last ping but one
	since    time.Time
}

func (h health) fault() (fault, why string) {
	switch {
	case h.closed != nil:
		return transports.FaultUnplugged, "its port cannot be opened: " + h.closed.Error()
	case h.rejected:
		return transports.FaultNoAnswer, "nothing listens at the bridge's address: is its program running?"
	}
	return "", ""
}

func (g *Gateway) updateHealth(change func(*health)) {
	g.mu.Lock()
	defer g.mu.Unlock()
	before, whyBefore := g.health.fault()
	change(&g.health)
	g.channel.Reaches(!g.health.rejected)
	fault, why := g.health.fault()
	if (fault == "") != (before == "") {
		g.health.since = time.Now()
	}
	if why != whyBefore && fault != "" && !errors.Is(g.health.closed, errClosed) {
		g.deps.Log.Warn("a USRP bridge doesn't work", "bridge", g.settings.Name, "why", why)
	}
}

// watch pings the bridge. A fault ends when a whole pause between pings has passed without a rejection.
func (g *Gateway) watch(ctx context.Context) {
	for range jobs.NowAndEvery(ctx, g.pingEvery) {
		g.updateHealth(func(h *health) { h.rejected = g.port.rejected.Swap(false) })
		g.sender.ping()
	}
}
