package tak

import (
	"maps"
	"sync"
	"sync/atomic"

	"golang.org/x/time/rate"
)

// device is what this node keeps between a device's connections, so that connecting again resets no limit.
type device struct {
	events, octets, drawings *rate.Limiter

	alerted atomic.Bool // an alert was raised, and the app hasn't cancelled it

	mu sync.Mutex
	// sent has the type of each item that the device was ever sent, by uid. A deleted item stays, since its
	// deletion may have been lost with the connection.
	sent map[string]shownItem
}

func newDevice(isFeed bool) *device {
	d := &device{events: rate.NewLimiter(eventRate, eventBurst), octets: rate.NewLimiter(octetRate, octetBurst),
		drawings: rate.NewLimiter(drawRate, drawBurst), sent: make(map[string]shownItem)}
	if isFeed {
		d.events = rate.NewLimiter(feedRate, feedBurst)
	}
	return d
}

func (d *device) noteSent(uid string, x shownItem) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(d.sent) >= maxSentItems {
		clear(d.sent) // items that are still shown come back when they are renewed
	}
	d.sent[uid] = shownItem{kind: x.kind, zone: x.zone, over: x.over, caller: x.caller}
}

func (d *device) everSent() map[string]shownItem {
	d.mu.Lock()
	defer d.mu.Unlock()
	return maps.Clone(d.sent)
}
