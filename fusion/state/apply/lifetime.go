package apply

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Clocks differ between sites, and may jump. This file says which times a command believes, and ends the lifetimes of
// messages. A lifetime may last longer than its writer meant, but never shorter: see Lifetimes in ../DESIGN.md.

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

// plausibleTime returns stamp, or the wall time at if stamp is further ahead of it than clocks may differ.
func (c *Change) plausibleTime(stamp, at state.Millis) state.Millis {
	if stamp > at+state.MaxClockAhead {
		return at
	}
	return stamp
}

// Moment returns the command's time with the known jumps of the site's clock, for measuring durations.
func (c *Change) Moment() state.Moment { return state.Moment{At: c.At(), Jumps: c.Cmd.Jumps} }

// AsOf returns the command's time as if the clock hadn't jumped since began.
func (c *Change) AsOf(began state.Millis) state.Millis { return c.Moment().AsOf(began) }

// cameAfter returns the arrival time of something that another site's clock has dated as written, or 0 if the arrival
// isn't later. Lifetimes count from the arrival, since a slow clock can't be told from a long journey.
func (c *Change) cameAfter(written state.Millis) state.Millis {
	if c.At() <= written || !state.IsUpgraded(c) {
		return 0
	}
	return c.At()
}

// checkLifetime validates a message's lifetime. Until the upgrade is confirmed, the rule of release 0.4 holds: a flash
// message lives 72 hours at most.
func (c *Change) checkLifetime(m *state.Message) error {
	switch {
	case m.Lifetime < 0 || m.Lifetime > state.MaxLifetime:
		return refuse.Bad("bad_lifetime", "a lifetime is 0 to %d seconds", state.MaxLifetime)
	case !m.Precedence.Above(fusion.Immediate) || state.IsUpgraded(c): // no further limit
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

// stillLives returns a filter for the keys of table.Lifetime that are due only because the clock has jumped.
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

// IsOverForGood reports whether a key or the like needn't be revoked any more. That its time seems over isn't enough:
// another node's clock, or a jump that this command doesn't carry, may still let it work.
func (c *Change) IsOverForGood(revoked state.Millis, ended func(now state.Millis) state.Millis) bool {
	return revoked != 0 || (!state.IsUpgraded(c) && ended(c.At()) != 0)
}
