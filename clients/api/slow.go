package api

import (
	"context"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
)

// Limits of the pace that a client may ask for. From idlePace on nobody is looking at the client's page, so it
// gets only what it needs.
const (
	quickestPace = 400 * time.Millisecond
	idlePace     = 5 * time.Second
	slowestPace  = 30 * time.Second
)

// ownPace is how often one client wants to hear from the server; 0: as all do.
type ownPace struct{ atomic.Int64 }

func (p *ownPace) set(ms int64) {
	p.Store(int64(min(max(time.Duration(ms)*time.Millisecond, quickestPace), slowestPace)))
}

func (p *ownPace) every() time.Duration { return time.Duration(p.Load()) }

func (p *ownPace) idle() bool { return p.every() >= idlePace }

// patience is how long a client may be silent.
func (c *conn) patience() time.Duration { return max(c.s.cfg.Patience, 3*c.own.every()) }

// changePace carries out a client's message. A client that was idle gets the live state again, since it has
// missed some.
func (c *conn) changePace(_ context.Context, f clientFrame) error {
	if f.MS <= 0 {
		return bad("bad_message", "ms says how often the server sends something")
	}
	was := c.own.idle()
	c.own.set(f.MS)
	c.calm()
	if was && !c.own.idle() {
		c.tellLive(true)
	}
	return nil
}

// calm tells the parts of the connection whether the client is idle.
func (c *conn) calm() {
	idle := c.own.idle()
	c.events.idle.Store(idle)
	every := time.Duration(0)
	if idle {
		every = c.own.every()
	}
	c.live.set(func() { c.live.gather = every })
}

// needed leaves out what an idle client doesn't need: conversations that it isn't in and the names of all who
// are, units that share no group with it, and a status that says nothing new.
func (c *conn) needed(st *visibility, d due) (due, error) {
	if !c.own.idle() {
		return d, nil
	}
	d.sources = false
	d.talks = keep(d.talks, func(x talk.State) bool { return c.speech.In(x.Talk) })
	for i := range d.talks {
		d.talks[i].Seats = nil
	}
	if d.status != nil && d.status.says == c.told {
		d.status = nil
	} else if d.status != nil {
		c.told = d.status.says
	}
	if len(d.units) == 0 {
		return d, nil
	}
	known := d.units[:0]
	err := c.s.d.Record.View(func(v *state.View) error {
		for _, e := range d.units {
			mate, err := st.mate(v, e.Unit)
			if err != nil {
				return err
			}
			if mate {
				known = append(known, e)
			}
		}
		return nil
	})
	d.units = known
	return d, err
}

// mate reports whether a unit shares a group with the caller.
func (s *visibility) mate(v *state.View, unit fusion.Number) (bool, error) {
	members, err := v.MembershipsOf(unit)
	for _, m := range members {
		if s.groups[m.Group] {
			return true, err
		}
	}
	return unit == s.unit.Number, err
}

// urgentAge is how old an urgent event may be and still need an answer at once.
const urgentAge = time.Minute

func millisAgo(s *Server, d time.Duration) state.Millis { return msOf(s.d.Now().Add(-d)) }

// probe asks an idle client to answer soon, because something urgent was sent. If its page is dead, the person's
// telephone rings (package silentphone), which mustn't wait for three slow heartbeats.
func (c *conn) probe() bool {
	if !c.events.urgent {
		return true
	}
	c.events.urgent = false
	if !c.own.idle() {
		return true
	}
	_ = c.ws.SetReadDeadline(time.Now().Add(2 * c.s.cfg.Patience)) // a read shows any error
	return c.putFrame(pingFrame{"ping", c.own.every().Milliseconds()})
}

// withPtime adds the length of packets that a client wants to its offer, in the form in which other programs
// say it themselves (RFC 8866 §6.4).
func withPtime(sdp string, ms int) string {
	if ms <= 0 {
		return sdp
	}
	return strings.TrimRight(sdp, "\r\n") + "\r\na=ptime:" + strconv.Itoa(min(ms, 120)) + "\r\n"
}
