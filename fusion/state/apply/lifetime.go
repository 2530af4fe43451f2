package apply

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// FromWrongClock reports whether a stored time is so far in the future that it came from a wrong clock.
func (c *Change) FromWrongClock(t state.Millis) bool { return t > c.At()+state.MaxClockAhead }

// OpTime returns when an op of another site was made, for comparing it with other actions. It checks the op's
// stamp first against the sender's wall clock, then against ours.
func (c *Change) OpTime(o *op.Op) state.Millis {
	at := c.plausibleTime(state.Millis(o.HLC>>state.HLCCounterBits), state.Millis(o.At))
	return c.plausibleTime(at, c.At())
}

// CommandTime is OpTime for the command itself.
func (c *Change) CommandTime() state.Millis { return c.plausibleTime(stampTime(c.Cmd), c.At()) }

// plausibleTime returns a stamp's time, or the wall clock's if the stamp is further ahead of it than clocks
// may differ.
func (c *Change) plausibleTime(stamp, at state.Millis) state.Millis {
	if stamp > at+state.MaxClockAhead {
		return at
	}
	return stamp
}

func (c *Change) Moment() state.Moment { return state.Moment{At: c.At(), Jumps: c.Cmd.Jumps} }

// cameAfter returns the present time if it is later than a time by another clock, and else 0. Nothing shows
// whether that clock is slow or the way was long, so neither may use up a lifetime.
func (c *Change) cameAfter(written state.Millis) state.Millis {
	if c.At() <= written || !state.IsUpgraded(c) {
		return 0
	}
	return c.At()
}

// checkLifetime validates a message's lifetime. Release 0.4 gives a flash message one.
func (c *Change) checkLifetime(m *state.Message) error {
	switch {
	case m.Lifetime < 0 || m.Lifetime > state.MaxLifetime:
		return refuse.Bad("bad_lifetime", "a lifetime is 0 to %d seconds", state.MaxLifetime)
	case !m.Precedence.Above(fusion.Immediate) || state.IsUpgraded(c):
	case m.Lifetime > oldUrgentLife:
		return refuse.Bad("bad_lifetime", "flash and above live 72 hours at most")
	case m.Lifetime == 0:
		m.Lifetime = oldUrgentLife
	}
	return nil
}

func messageLifetimeKey(m state.Message) kv.Key {
	return table.Lifetime.Key().Time(int64(m.HereSince() + state.Millis(m.Lifetime)*1000)).U64(m.Seq)
}

func lifetimesOver(r kv.Source, now state.Moment, limit int) []kv.Key {
	return kv.Until(r, table.Lifetime, int64(now.At), limit, stillLives(r, now))
}

// stillLives tells the keys of table.Lifetime that are due only because the clock has jumped.
func stillLives(r kv.Source, now state.Moment) func(kv.Key) bool {
	if len(now.Jumps) == 0 {
		return nil
	}
	return func(k kv.Key) bool {
		m, there := kv.Get[state.Message](r, table.Message.OfID(kv.IDAt(r, k)))
		return there && now.Since(m.HereSince()) < state.Millis(m.Lifetime)*1000
	}
}

func (c *Change) endLifetimes(now state.Moment, limit *int) {
	c.EachUntil(table.Lifetime, int64(now.At), limit, stillLives(c, now), func(k kv.Key) {
		id := kv.IDAt(c, k)
		c.Delete(k)
		if m, there := kv.Get[state.Message](c, table.Message.OfID(id)); there {
			m.Expired = true
			c.Save(table.Message.OfID(m.ID), m)
			c.Emit("message", m.ID.String(), m)
		}
	})
}

// endOfGroup returns when a temporary group ends by this site's clock. Its home site also tells of its end.
func endOfGroup(r kv.Source, g state.Group, now state.Moment) state.Millis {
	if g.Ends == 0 {
		return 0
	}
	copied, _ := kv.Get[CopyOf](r, table.Copy.Of(g.Number))
	const longest = 7 * 24 * 3600e3 // ms
	return state.Millis(now.Jumps.End(int64(g.Ends+copied.Late), longest))
}

// noteLateGroup lets another site's temporary group last as long here as it had left when it was sent.
func (c *Change) noteLateGroup(g state.Group, sent state.Millis) {
	if late := c.cameAfter(sent) - sent; g.Kind == state.TemporaryGroup && late > state.MaxClockAhead {
		copied, _ := kv.Get[CopyOf](c, table.Copy.Of(g.Number))
		copied.Late = late
		c.Save(table.Copy.Of(g.Number), copied)
	}
}

func (c *Change) AsOf(began state.Millis) state.Millis { return c.Moment().AsOf(began) }
