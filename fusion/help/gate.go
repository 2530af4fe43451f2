package help

import (
	"context"
	"sync"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// Alerts may use the disk's whole reserve. So after a burst, a device's calls are gathered into one press a minute.
const (
	callBurst   = 20
	gatherFor   = time.Minute
	maxRecalled = 50_000 // devices, and IDs of calls
)

// Deps are what a Gate needs.
type Deps struct {
	// Raise sounds an alert, and tries until it is stored, without waiting: escalation.Alarms.RaiseOf.
	Raise func(device, key string, alert func() state.Alert)
	// Store returns when an alert that was raised is on a disk: escalation.Store.
	Store func(context.Context, state.Alert) error
}

// Gate takes what the ways in would refuse, and raises an alert for all that may be a call for help. It is safe for
// concurrent use.
type Gate struct {
	deps Deps

	mu      sync.Mutex
	raised  *lru.Cache[fusion.ID, bool] // the calls that were heard; false: it was gathered
	devices *lru.Cache[string, *device]
}

type device struct {
	limit *rate.Limiter
	flood *state.Alert // the calls that wait for the device's next turn
}

// NewGate makes a Gate.
func NewGate(d Deps) *Gate {
	g := &Gate{deps: d}
	g.raised, _ = lru.New[fusion.ID, bool](maxRecalled) // fails only for a size below 1
	g.devices, _ = lru.New[string, *device](maxRecalled)
	return g
}

// Hear raises an alert if a call may be for help, and reports whether it may. It doesn't wait.
func (g *Gate) Hear(c Call) bool {
	if !c.MayBeForHelp() {
		return false
	}
	g.raise(c.Alert())
	return true
}

// HearAndStore is Hear for a device that repeats a call under its ID until there is no error. It waits until the alert
// is on a disk, unless the call is gathered with a flood.
func (g *Gate) HearAndStore(ctx context.Context, c Call) (heard bool, err error) {
	if !c.MayBeForHelp() {
		return false, nil
	}
	if a := c.Alert(); g.raise(a) {
		err = g.deps.Store(ctx, a)
	}
	return true, err
}

// DiskRefused raises an alert for a message that may call for help, and for which the disk has no room. Unlike a
// message, an alert is shown without the record.
func (g *Gate) DiskRefused(id fusion.ID, m state.Message) {
	c := Call{ID: id.Derive("refused plea"), Device: "text of " + m.From.String(), Unit: m.From, Text: m.Text,
		Note: "磁盘已满，消息转为求救"} // "the disk is full, so the message has become an SOS"
	if m.Outside != nil { // an alert can't name somebody who is only in the address book
		c.Device, c.Text = state.OutsideText+m.Outside.Number, m.Outside.Name+m.Text
	}
	g.raise(c.Alert())
}

// raise reports whether the alert is raised under its own ID, now or by an earlier repetition.
func (g *Gate) raise(a state.Alert) (own bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if own, repeated := g.raised.Get(a.ID); repeated {
		return own
	}
	d, known := g.devices.Get(a.Device)
	if !known {
		d = &device{limit: rate.NewLimiter(rate.Every(gatherFor), callBurst)}
		g.devices.Add(a.Device, d)
	}
	if own = d.flood == nil && d.limit.Allow(); own {
		g.handOn(a)
	} else {
		g.gather(d, a)
	}
	if !a.ID.IsZero() {
		g.raised.Add(a.ID, own)
	}
	return own
}

func (g *Gate) handOn(a state.Alert) {
	g.deps.Raise(a.Device, a.Device+a.ID.String()+a.Text, func() state.Alert { return a })
}

// gather adds a call to its device's next press, which has all different words and the newest place. g.mu is held.
func (g *Gate) gather(d *device, a state.Alert) {
	if d.flood == nil {
		d.flood = &a
		time.AfterFunc(d.limit.Reserve().Delay(), func() {
			g.mu.Lock()
			defer g.mu.Unlock()
			g.handOn(*d.flood)
			d.flood = nil
		})
		return
	}
	if a.Lat != nil {
		d.flood.Lat, d.flood.Lon = a.Lat, a.Lon
	}
	d.flood.Text = state.AddLine(d.flood.Text, a.Text)
}
