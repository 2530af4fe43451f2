package api

import (
	"context"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
)

// Limits of the pace that a client may ask for. From idlePace on nobody is looking at the client's page, so it
// gets only what it needs.
const (
	quickestPace = 400 * time.Millisecond
	idlePace     = 5 * time.Second
	slowestPace  = 30 * time.Second
)

// clientPace is the heartbeat interval that one client has asked for; 0 means the default.
type clientPace struct{ atomic.Int64 }

func (p *clientPace) set(ms int64) {
	p.Store(int64(min(max(time.Duration(ms)*time.Millisecond, quickestPace), slowestPace)))
}

func (p *clientPace) every() time.Duration { return time.Duration(p.Load()) }

func (p *clientPace) idle() bool { return p.every() >= idlePace }

// readTimeout is how long a client may be silent.
func (c *conn) readTimeout() time.Duration { return max(c.hub.patience, 3*c.pace.every()) }

// changePace handles the message "pace". A client that was idle gets the live state again, since it has
// missed some.
func (c *conn) changePace(_ context.Context, f clientFrame) error {
	if f.MS <= 0 {
		return bad("bad_message", "ms says how often the server sends something")
	}
	wasIdle := c.pace.idle()
	c.setPace(f.MS)
	if wasIdle && !c.pace.idle() && !c.events.ownOnly {
		const includeEnded = true
		c.sendLiveState(includeEnded)
	}
	return nil
}

// In a crowd, one talker would otherwise make the node ping thousands of listeners several times a second.
const (
	crowdSize = 500
	crowdPace = 1500 * time.Millisecond
)

func (c *conn) inCrowd() bool { return c.events.ownOnly && c.hub.len() > crowdSize }

// paceForTalking gives a talker the pace that it has asked for, since it must notice a dead node at once.
func (c *conn) paceForTalking() {
	if c.askedPace > 0 {
		c.pace.set(c.askedPace)
	}
	c.hasPressed = true
}

// setPace also tells the parts of the connection whether the client is idle.
func (c *conn) setPace(ms int64) {
	c.askedPace, c.hasPressed = ms, c.hasPressed && ms < idlePace.Milliseconds()
	if c.inCrowd() && !c.hasPressed {
		ms = max(ms, crowdPace.Milliseconds())
	}
	c.pace.set(ms)
	idle := c.pace.idle()
	c.events.idle.Store(idle)
	every := time.Duration(0)
	if idle {
		every = c.pace.every()
	}
	c.live.set(func() { c.live.presenceDelay = every })
}

// trimForIdle drops what an idle client doesn't need: conversations that it isn't in,
// visibleUnits that share no group with it, and an unchanged status.
func (c *conn) trimForIdle(vis *visibility, d dueUpdates) (dueUpdates, error) {
	if !c.pace.idle() || c.events.ownOnly { // the hub has trimmed it already
		return d, nil
	}
	d.sourcesChanged = false
	d.talks = dispatch.Filter(d.talks, func(x *sharedTalk) bool { return c.speech.In(x.talk) })
	if d.status != nil && d.status.digest == c.sentDigest {
		d.status = nil
	} else if d.status != nil {
		c.sentDigest = d.status.digest
	}
	if len(d.units) == 0 {
		return d, nil
	}
	kept := d.units[:0]
	err := c.hub.record.View(func(v *state.View) error {
		for _, e := range d.units {
			sharesGroup, err := vis.SharesGroup(v, e.Unit)
			if err != nil {
				return err
			}
			if sharesGroup {
				kept = append(kept, e)
			}
		}
		return nil
	})
	d.units = kept
	return d, err
}

// urgentAge is how old an urgent event may be and still need an answer at once.
const urgentAge = time.Minute

func millisAgo(s hasBase, d time.Duration) state.Millis { return msOf(s.shared().now().Add(-d)) }

// probe asks an idle client to answer soon, because something urgent was sent. If its page is dead, the person's
// telephone rings (package silentphone), which mustn't wait for three slow heartbeats.
// It returns false if the connection is broken.
func (c *conn) probe() bool {
	if !c.events.urgent {
		return true
	}
	c.events.urgent = false
	if !c.pace.idle() {
		return true
	}
	_ = c.ws.SetReadDeadline(time.Now().Add(2 * c.hub.patience)) // a read shows any error
	return c.putFrame(pingFrame{"ping", c.pace.every().Milliseconds()})
}

// withPtime adds the length of packets that a client wants to its offer, in the form in which other programs
// say it themselves (RFC 8866 §6.4).
func withPtime(sdp string, ms int) string {
	if ms <= 0 {
		return sdp
	}
	const maxPtime = 120 // ms
	return strings.TrimRight(sdp, "\r\n") + "\r\na=ptime:" + strconv.Itoa(min(ms, maxPtime)) + "\r\n"
}
