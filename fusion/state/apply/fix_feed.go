package apply

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// The feed holds each unit's latest fix that other sites may need, numbered in order of arrival. Nodes send it to their
// neighbours in batches, outside the ledger. A fix's "audience" is the set of sites that may show it.

const feedLife = state.Millis(24 * 3600e3) // how long a fix stays in the feed

// feedAsSigner feeds a fix that this site will sign: that of our own unit, or one that came as an op from below.
func (c *Change) feedAsSigner(f state.Fix, sites []fusion.Site) {
	if x, shared := c.ownSharedFix(f, sites); shared {
		c.feedFix(x)
	}
}

func (c *Change) ownSharedFix(f state.Fix, sites []fusion.Site) (x state.SharedFix, shared bool) {
	audience := tree.SetOf(sites...).And(state.TreeOf(c).Members)
	if audience.Minus(tree.SetOf(f.Unit.Site())).Empty() {
		return x, false
	}
	self := c.Self().Number
	audience.Add(self) // so the fixes of a group's sites have the same audience, which a batch names once
	return state.SharedFix{Fix: f, Audience: audience, Urgent: HasOpenAlert(c, f.Unit), Signer: self}, true
}

// feedFix puts a unit's fix into the feed, unless the fix that is there is at least as new.
func (c *Change) feedFix(x state.SharedFix) {
	unit := x.Fix.Unit
	if old, there := kv.Get[state.FedFix](c, state.FedFixKey(unit)); there {
		if !x.Replaces(old.Shared) && !c.FromWrongClock(old.Shared.Fix.At) {
			return
		}
		c.Delete(table.FixFeed.Seq(old.Serial))
	}
	serial, _ := kv.Get[uint64](c, feedSerialKey())
	serial++
	c.Save(feedSerialKey(), serial)
	c.Save(state.FedFixKey(unit), state.FedFix{Shared: x, Serial: serial})
	c.Save(table.FixFeed.Seq(serial), state.FeedEntry{Serial: serial, Unit: unit, Urgent: x.Urgent, Came: c.At()})
}

func feedSerialKey() kv.Key { return table.FixRelay.Named("n") } // the last serial

func (c *Change) dropFromFeed(unit fusion.Number) {
	if old, there := kv.Get[state.FedFix](c, state.FedFixKey(unit)); there {
		c.Delete(state.FedFixKey(unit), table.FixFeed.Seq(old.Serial))
	}
}

// trimFeed drops old fixes. While no fast route leads to the root they get another day, since sites above may lack
// them.
func (c *Change) trimFeed(now state.Millis, limit *int) {
	cutOff := !state.RoutesOf(c).Fast.Has(state.TreeOf(c).Root.Site)
	for _, unit := range staleFeed(c, now, *limit) {
		if !c.Roomy() {
			return
		}
		old, _ := kv.Get[state.FedFix](c, state.FedFixKey(unit))
		c.dropFromFeed(unit)
		if cutOff && now-old.Shared.Fix.At < catchUpLife {
			c.feedFix(old.Shared)
		}
		*limit--
	}
}

func staleFeed(r kv.Source, now state.Millis, limit int) (units []fusion.Number) {
	kv.Each(r, table.FixFeed.Key(), nil, false, func(_ kv.Key, e state.FeedEntry) bool {
		if e.Came > now-feedLife || len(units) >= limit {
			return false
		}
		units = append(units, e.Unit)
		return true
	})
	return units
}

// takeFixNews stores the fixes that a node has received in batches. It skips a bad one, and keeps the others.
func (c *Change) takeFixNews(x state.FixNews) error {
	if len(x.Fixes) > state.MaxFixes {
		return refuse.Bad("bad_payload", "more than %d locations at once", state.MaxFixes)
	}
	t, self := state.TreeOf(c), c.Self().Number
	for _, s := range x.Fixes {
		home := s.Fix.Unit.Site()
		if home == self || !t.Members.Has(s.Signer) || !t.Within(home, s.Signer) || s.Fix.Check(c.At()) != nil {
			continue
		}
		c.feedFix(s)
		if s.Audience.Has(self) {
			c.Rules.On.ForeignFix.Run(c, s.Fix)
			c.saveFix(s.Fix)
			c.askNameOnMap(s.Fix.Unit)
		}
	}
	for _, w := range x.Watches {
		w.At = c.At()
		c.Save(state.FixWatchesKey().Site(w.By), w)
	}
	if !x.Framed.Or(x.Unframed).Empty() {
		c.Save(state.FramedKey(), state.FramedSites(c).Or(x.Framed).Minus(x.Unframed))
	}
	c.renewFixes()
	return nil
}

// beyondFeed picks from sites those that need a fix as an op: the neighbours that no batch reaches, and, while the unit
// has an open alert, such sites further above too. Batches cross only fast links that carry our own frames (framed).
func (c *Change) beyondFeed(unit fusion.Number, sites []fusion.Site) []fusion.Site {
	routes, framed, far := state.RoutesOf(c), state.FramedSites(c), state.FarSites(c)
	linked := state.LinksOf(c, c.Self().Number).Fast
	if !far.Empty() && HasOpenAlert(c, unit) {
		far = far.Minus(tree.SetOf(state.TreeOf(c).Above(unit.Site())...))
	}
	return slices.DeleteFunc(sites, func(s fusion.Site) bool {
		if far.Has(s) {
			return true
		}
		if linked.Has(s) && routes.Fast.Has(s) {
			return framed.Has(s)
		}
		// We can't see whether the links beyond a configured forwarder carry batches.
		forwarded := routes.Next.Get(s) != s && len(c.neighbour(s).Via) > 0
		return !forwarded && routes.Fast.Has(s) && framed.Has(routes.Next.Get(s))
	})
}

// A unit that stands still may report nothing. So its last fix is fed again when new sites above may see it.

const (
	renewedAtOnce = 32            // fixes; finding each one's audience may take a millisecond
	catchUpLife   = 30 * feedLife // an older fix isn't fed again
)

func (c *Change) renewFixesLater() { c.Delete(kv.Keys(c, state.FixRenewalKey(), 1)...) }

// renewFixesFor feeds our fixes again if a site above us has begun to share a group that has members.
func (c *Change) renewFixesFor(group fusion.Number, before, now []fusion.Site) {
	isNew := func(s fusion.Site) bool { return slices.Contains(now, s) && !slices.Contains(before, s) }
	if slices.ContainsFunc(state.TreeOf(c).Above(c.Self().Number), isNew) && kv.Any(c, table.Member.Of(group)) {
		c.renewFixesLater()
	}
}

// renewFixes feeds our next few fixes again, until all are done.
func (c *Change) renewFixes() {
	x, self := state.RenewalOf(c, state.TreeOf(c)), c.Self().Number
	if x.Done {
		return
	}
	var fixes []state.Fix
	kv.Each(c, table.Fix.Key(), table.Fix.Of(x.Next), kv.Ascending, func(_ kv.Key, f state.Fix) bool {
		if f.Unit.Site() != self {
			return false
		}
		fixes = append(fixes, f)
		return len(fixes) < renewedAtOnce
	})
	for _, f := range fixes {
		x.Next = f.Unit + 1
		if c.At()-f.At < catchUpLife {
			c.renewFix(f)
		}
	}
	x.Done = len(fixes) < renewedAtOnce
	// Our people with undialled IDs are in a second range of keys, after the numbers of all sites.
	if first := fusion.NewUndialled(self, 1); x.Done && x.Next < first && state.HighestUndialled(c) >= first {
		x.Done, x.Next = false, first
	}
	c.Save(state.FixRenewalKey(), x)
}

// renewFix keeps the fix's former audience: other sites replace an equally old fix only if its audience is larger.
func (c *Change) renewFix(f state.Fix) {
	x, shared := c.ownSharedFix(f, c.sitesSeeingUnit(f.Unit))
	if !shared {
		return
	}
	if old, _ := kv.Get[state.FedFix](c, state.FedFixKey(f.Unit)); old.Shared.Fix.At == f.At {
		x.Audience = x.Audience.Or(old.Shared.Audience)
	}
	c.feedFix(x)
}
