package api

import (
	"context"
	"slices"
	"sync/atomic"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
)

// An emergency press is a request for the floor with the emergency key. Maybe no dispatcher listens to that
// group, so the server also raises an alert, unless the client raises one itself.

// pageClientName is what our own pages call themselves in their hello. They retry their alert until the site has it.
const pageClientName = "guantong-page"

// pressAlerts is what a connection knows about the alerts for its emergency presses.
type pressAlerts struct {
	byClient bool        // the client raises them; only the reading goroutine uses it
	busy     atomic.Bool // an alert is being raised
	done     atomic.Bool // an earlier press has its alert
}

// alertForPress raises an emergency press's alert in the background, whether or not the press gets the floor.
func (c *conn) alertForPress(ctx context.Context, vis *visibility, talks []fusion.Talk) {
	p := dispatch.Press{At: msOf(c.hub.now())}
	for _, t := range talks {
		now, _ := c.hub.talks.State(t)
		p.Ongoing = p.Ongoing || slices.Contains(now.Alarms, vis.Unit.Number)
		if p.Group == 0 {
			p.Group = t.Group
		}
	}
	alerts := &c.pressAlerts
	alreadyRaised := p.Ongoing && alerts.done.Load()
	if alerts.byClient || alreadyRaised {
		return
	}
	if !alerts.busy.CompareAndSwap(false, true) { // an earlier press's alert is still being raised
		return
	}
	c.hub.tasks.Go(func() {
		defer alerts.busy.Store(false)
		alerts.done.Store(c.hub.alerts.RaiseForPress(ctx, vis.Actor, p))
	})
}
