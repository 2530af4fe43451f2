package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// A lifetime is a duration, and each site counts it on its own clock. See "Lifetimes" in DESIGN.md.

// moment is a reading of a wall clock, with that clock's recent jumps.
type moment struct {
	at    Millis
	jumps clock.Jumps
}

func (c *change) moment() moment { return moment{c.at(), c.cmd.Jumps} }

func (v *View) moment(now Millis) moment { return moment{now, v.Jumps} }

// since returns how long ago a time of this site was.
func (m moment) since(t Millis) Millis { return m.at - Millis(m.jumps.Start(int64(t))) }

// until returns how long it is to a deadline of this site.
func (m moment) until(t Millis) Millis {
	return Millis(m.jumps.End(int64(t), clock.LongestWait)) - m.at
}

// Age returns how long ago a time of this site was. A jump of the node's clock doesn't count.
func (v *View) Age(t, now Millis) Millis { return v.moment(now).since(t) }

// TimeLeft returns how long it is to a deadline of this site. A jump of the node's clock doesn't count.
func (v *View) TimeLeft(t, now Millis) Millis { return v.moment(now).until(t) }

// Ago returns the time from which to search for all that is younger than an age.
func (v *View) Ago(age, now Millis) Millis { return Millis(v.Jumps.Ago(int64(now), int64(age))) }

// cameAfter returns the present time if it is later than a time by another clock, and else 0. Nothing shows
// whether that clock is slow or the way was long, so neither may use up a lifetime.
func (c *change) cameAfter(written Millis) Millis {
	if c.at() <= written || !isUpgraded(c) {
		return 0
	}
	return c.at()
}

// HereSince returns the time from which a message's lifetime and its wait for a device count.
func (m Message) HereSince() Millis { return max(m.At, m.Came) }

// HereSince returns the time from which an order's calling and its lapse count.
func (r RollCall) HereSince() Millis { return max(r.Start, r.Came) }

// HereSince returns the time from which an alert's wait for its caller's group counts.
func (a Alert) HereSince() Millis { return max(a.Raised, a.Came) }

// checkLifetime validates a message's lifetime. Release 0.4 gives a flash message one.
func (c *change) checkLifetime(m *Message) error {
	switch {
	case m.Lifetime < 0 || m.Lifetime > maxLifetime:
		return bad("bad_lifetime", "a lifetime is 0 to %d seconds", maxLifetime)
	case !m.Precedence.Above(fusion.Immediate) || isUpgraded(c):
	case m.Lifetime > oldUrgentLife:
		return bad("bad_lifetime", "flash and above live 72 hours at most")
	case m.Lifetime == 0:
		m.Lifetime = oldUrgentLife
	}
	return nil
}

func (m Message) lifetimeKey() kv.Key {
	return tLifetime.Key().Time(int64(m.HereSince() + Millis(m.Lifetime)*1000)).U64(m.Seq)
}

func lifetimesOver(r kv.Source, now moment, limit int) []kv.Key {
	return kv.Until(r, tLifetime, int64(now.at), limit, stillLives(r, now))
}

// stillLives tells the keys of tLifetime that are due only because the clock has jumped.
func stillLives(r kv.Source, now moment) func(kv.Key) bool {
	if len(now.jumps) == 0 {
		return nil
	}
	return func(k kv.Key) bool {
		m, there := kv.Get[Message](r, tMessage.OfID(kv.IDAt(r, k)))
		return there && now.since(m.HereSince()) < Millis(m.Lifetime)*1000
	}
}

func (c *change) endLifetimes(now moment, limit *int) {
	c.EachUntil(tLifetime, int64(now.at), limit, stillLives(c, now), func(k kv.Key) {
		id := kv.IDAt(c, k)
		c.Delete(k)
		if m, there := kv.Get[Message](c, tMessage.OfID(id)); there {
			m.Expired = true
			c.Save(tMessage.OfID(m.ID), m)
			c.emit("message", m.ID.String(), m)
		}
	})
}

// endOfGroup returns when a temporary group ends by this site's clock. Its home site also tells of its end.
func endOfGroup(r kv.Source, g Group, now moment) Millis {
	if g.Ends == 0 {
		return 0
	}
	copied, _ := kv.Get[copyOf](r, tCopy.Of(g.Number))
	const longest = 7 * 24 * 3600e3 // ms
	return Millis(now.jumps.End(int64(g.Ends+copied.Late), longest))
}

// noteLateGroup lets another site's temporary group last as long here as it had left when it was sent.
func (c *change) noteLateGroup(g Group, sent Millis) {
	if late := c.cameAfter(sent) - sent; g.Kind == TemporaryGroup && late > maxClockAhead {
		copied, _ := kv.Get[copyOf](c, tCopy.Of(g.Number))
		copied.Late = late
		c.Save(tCopy.Of(g.Number), copied)
	}
}
