package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

const (
	// feedLife is how long a fix is passed on.
	feedLife = Millis(24 * 3600e3)
)

func fedFixKey(unit fusion.Number) kv.Key { return tFixRelay.Named("u").Number(unit) } // fedFix
func feedSerialKey() kv.Key               { return tFixRelay.Named("n") }              // the last serial
func fixWatchesKey() kv.Key               { return tFixRelay.Named("w") }              // site → FixWatch
func framedKey() kv.Key                   { return tFixRelay.Named("f") }              // FixRoutes.Framed

// SharedFix is a fix on its way through the tree.
type SharedFix struct {
	Fix       Fix         `cbor:"1,keyasint"`
	Audience  tree.Set    `cbor:"2,keyasint"`           // the sites that may show it
	Urgent    bool        `cbor:"3,keyasint,omitempty"` // the unit has an open alert
	Signer    fusion.Site `cbor:"4,keyasint"`
	Signature []byte      `cbor:"5,keyasint,omitempty"` // ours are signed when they are sent
	From      fusion.Site `cbor:"6,keyasint,omitempty"` // the neighbour that brought it
}

// Replaces reports whether x is newer than old, or is the same fix for more sites.
func (x SharedFix) Replaces(old SharedFix) bool {
	return x.Fix.At > old.Fix.At || (x.Fix.At == old.Fix.At && x.Audience.Len() > old.Audience.Len())
}

type fedFix struct {
	Shared SharedFix `cbor:"1,keyasint"`
	Serial uint64    `cbor:"2,keyasint"`
}

// FeedEntry says that a unit has a new SharedFix. The feed has one entry for each unit.
type FeedEntry struct {
	Serial uint64        `cbor:"1,keyasint"`
	Unit   fusion.Number `cbor:"2,keyasint"`
	Urgent bool          `cbor:"3,keyasint,omitempty"`
	Came   Millis        `cbor:"4,keyasint"`
}

// feedOwnFix passes on a fix for which this site speaks.
func (c *change) feedOwnFix(f Fix, sites []fusion.Site) {
	if x, shared := c.ownSharedFix(f, sites); shared {
		c.feedFix(x)
	}
}

func (c *change) ownSharedFix(f Fix, sites []fusion.Site) (x SharedFix, shared bool) {
	audience := tree.SetOf(sites...).And(treeOf(c).Members)
	if audience.Minus(tree.SetOf(f.Unit.Site())).Empty() {
		return x, false
	}
	self := c.self().Number
	audience.Add(self) // so the fixes of a group's sites have the same audience, which a batch names once
	return SharedFix{Fix: f, Audience: audience, Urgent: hasOpenAlert(c, f.Unit), Signer: self}, true
}

// feedFix replaces a unit's fix in the feed, unless that is as new.
func (c *change) feedFix(x SharedFix) {
	unit := x.Fix.Unit
	if old, there := kv.Get[fedFix](c, fedFixKey(unit)); there {
		if !x.Replaces(old.Shared) && !c.fromWrongClock(old.Shared.Fix.At) {
			return
		}
		c.Delete(tFixFeed.Seq(old.Serial))
	}
	serial, _ := kv.Get[uint64](c, feedSerialKey())
	serial++
	c.Save(feedSerialKey(), serial)
	c.Save(fedFixKey(unit), fedFix{x, serial})
	c.Save(tFixFeed.Seq(serial), FeedEntry{Serial: serial, Unit: unit, Urgent: x.Urgent, Came: c.at()})
}

func (c *change) dropFromFeed(unit fusion.Number) {
	if old, there := kv.Get[fedFix](c, fedFixKey(unit)); there {
		c.Delete(fedFixKey(unit), tFixFeed.Seq(old.Serial))
	}
}

// trimFeed gives the fixes another day while we are cut off from the root, since the sites above may lack them.
func (c *change) trimFeed(now Millis, limit *int) {
	cutOff := !routesOf(c).Fast.Has(treeOf(c).Root.Site)
	for _, unit := range staleFeed(c, now, *limit) {
		if !c.Roomy() {
			return
		}
		old, _ := kv.Get[fedFix](c, fedFixKey(unit))
		c.dropFromFeed(unit)
		if cutOff && now-old.Shared.Fix.At < catchUpLife {
			c.feedFix(old.Shared)
		}
		*limit--
	}
}

func staleFeed(r kv.Source, now Millis, limit int) (units []fusion.Number) {
	kv.Each(r, tFixFeed.Key(), nil, false, func(_ kv.Key, e FeedEntry) bool {
		if e.Came > now-feedLife || len(units) >= limit {
			return false
		}
		units = append(units, e.Unit)
		return true
	})
	return units
}

// FixFeed lists the feed's entries after a serial.
func (v *View) FixFeed(after uint64, limit int) ([]FeedEntry, error) {
	return kv.Ask(v.r, func(r kv.Source) (list []FeedEntry) {
		kv.Each(r, tFixFeed.Key(), tFixFeed.Seq(after+1), false, func(_ kv.Key, e FeedEntry) bool {
			list = append(list, e)
			return len(list) < limit
		})
		return list
	})
}

// SharedFix returns a unit's fix in the feed.
func (v *View) SharedFix(unit fusion.Number) (x SharedFix, found bool, err error) {
	fed, found, err := kv.Find[fedFix](v.r, fedFixKey(unit))
	return fed.Shared, found, err
}

const (
	// MaxFixes limits the fixes of one FixNews.
	MaxFixes = 256
	// watchLife is how long a FixWatch lasts.
	watchLife = Millis(3 * 60e3)
)

// FixNews is what a node has learned of locations. The node has checked the signatures.
type FixNews struct {
	Fixes   []SharedFix `cbor:"1,keyasint,omitempty"`
	Watches []FixWatch  `cbor:"2,keyasint,omitempty"`
	// Framed and Unframed are added to FixRoutes.Framed, and taken from it.
	Framed   tree.Set `cbor:"3,keyasint"`
	Unframed tree.Set `cbor:"4,keyasint"`
}

// FixWatch names the sites at which somebody looks at locations.
type FixWatch struct {
	By    fusion.Site `cbor:"1,keyasint"` // this site, or the neighbour that asks for them
	Sites tree.Set    `cbor:"2,keyasint"`
	At    Millis      `cbor:"3,keyasint,omitempty"` // set by the record
}

// FixRoutes has all that decides where fixes go.
type FixRoutes struct {
	Tree    *tree.Tree
	Routes  tree.Routes
	Framed  tree.Set                 // the members whose last fast link to us carried our own frames
	Watches map[fusion.Site]tree.Set // by FixWatch.By
	// Renewing asks for a FixNews, even an empty one: see renewFixes.
	Renewing bool
}

// takeFixNews skips a bad fix, so that it doesn't hold up the others.
func (c *change) takeFixNews(x FixNews) error {
	if len(x.Fixes) > MaxFixes {
		return bad("bad_payload", "more than %d locations at once", MaxFixes)
	}
	t, self := treeOf(c), c.self().Number
	for _, s := range x.Fixes {
		home := s.Fix.Unit.Site()
		if home == self || !t.Members.Has(s.Signer) || !t.Within(home, s.Signer) || s.Fix.Check(c.at()) != nil {
			continue
		}
		c.feedFix(s)
		if s.Audience.Has(self) {
			c.extendTrack(s.Fix)
			c.saveFix(s.Fix)
			c.askNameOnMap(s.Fix.Unit)
		}
	}
	for _, w := range x.Watches {
		w.At = c.at()
		c.Save(fixWatchesKey().Site(w.By), w)
	}
	if !x.Framed.Or(x.Unframed).Empty() {
		c.Save(framedKey(), framedSites(c).Or(x.Framed).Minus(x.Unframed))
	}
	c.renewFixes()
	return nil
}

func framedSites(r kv.Source) tree.Set {
	sites, _ := kv.Get[tree.Set](r, framedKey())
	return sites
}

// beyondFeed returns those of some sites that get fixes as ops: the neighbours that no batch reaches. While a
// unit calls for help, so do such sites further above.
func (c *change) beyondFeed(unit fusion.Number, sites []fusion.Site) []fusion.Site {
	routes, framed, far := routesOf(c), framedSites(c), farSites(c)
	linked := linksOf(c, c.self().Number).Fast
	if !far.Empty() && hasOpenAlert(c, unit) {
		far = far.Minus(tree.SetOf(treeOf(c).Above(unit.Site())...))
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

// FixRoutes returns what decides where fixes go now.
func (v *View) FixRoutes(now Millis) (FixRoutes, error) {
	return kv.Ask(v.r, func(r kv.Source) FixRoutes {
		x := FixRoutes{Tree: treeOf(r), Routes: routesOf(r), Framed: framedSites(r), Watches: map[fusion.Site]tree.Set{}}
		x.Renewing = !renewalOf(r, x.Tree).Done
		for _, w := range kv.List[FixWatch](r, fixWatchesKey()) {
			if max(now-w.At, w.At-now) < watchLife { // the clock may have been set back
				x.Watches[w.By] = w.Sites
			}
		}
		return x
	})
}

// MemberKey returns the key of another member of the tree. It is nil if the site is no member, is cut out, or is
// enrolled here with another key.
func (v *View) MemberKey(t *tree.Tree, s fusion.Site) ([]byte, error) {
	return kv.Ask(v.r, func(r kv.Source) []byte {
		if !t.Members.Has(s) {
			return nil
		}
		e := entryOf(r, t, s)
		if p, near := kv.Get[Peer](r, tPeer.OfSite(s)); near && (!p.enrolled() || p.identity() != e.Identity) {
			return nil
		}
		return e.Key[:]
	})
}

// A unit that stands still may report nothing. So its last fix is fed again when new sites above may see it.

const (
	renewedAtOnce = 32            // fixes; finding each one's audience may take a millisecond
	catchUpLife   = 30 * feedLife // an older fix isn't fed again
)

func fixRenewalKey() kv.Key { return tFixRelay.Named("r") } // fixRenewal

// fixRenewal is the work of going through the fixes of our own units.
type fixRenewal struct {
	Above tree.Set      `cbor:"1,keyasint"` // the members for which it was begun
	Next  fusion.Number `cbor:"2,keyasint"`
	Done  bool          `cbor:"3,keyasint,omitempty"`
}

// renewalOf returns a new renewal if the sites above have changed.
func renewalOf(r kv.Source, t *tree.Tree) fixRenewal {
	self, _ := kv.Get[Site](r, tSite.Key())
	above := tree.SetOf(t.Above(self.Number)...).And(t.Members)
	if x, there := kv.Get[fixRenewal](r, fixRenewalKey()); there && x.Above == above {
		return x
	}
	return fixRenewal{Above: above, Next: fusion.NewNumber(self.Number, 0)}
}

func (c *change) renewFixesLater() { c.Delete(kv.Keys(c, fixRenewalKey(), 1)...) }

// renewFixesFor is called when the sites of a group change.
func (c *change) renewFixesFor(group fusion.Number, before, now []fusion.Site) {
	isNew := func(s fusion.Site) bool { return slices.Contains(now, s) && !slices.Contains(before, s) }
	if slices.ContainsFunc(treeOf(c).Above(c.self().Number), isNew) && kv.Any(c, tMember.Of(group)) {
		c.renewFixesLater()
	}
}

// renewFixes does one command's share of the renewal.
func (c *change) renewFixes() {
	x, self := renewalOf(c, treeOf(c)), c.self().Number
	if x.Done {
		return
	}
	var fixes []Fix
	kv.Each(c, tFix.Key(), tFix.Of(x.Next), ascending, func(_ kv.Key, f Fix) bool {
		if f.Unit.Site() != self {
			return false
		}
		fixes = append(fixes, f)
		return len(fixes) < renewedAtOnce
	})
	for _, f := range fixes {
		if x.Next = f.Unit + 1; c.at()-f.At < catchUpLife {
			c.renewFix(f)
		}
	}
	x.Done = len(fixes) < renewedAtOnce
	if first := fusion.NewUndialled(self, 1); x.Done && x.Next < first && highestUndialled(c) >= first {
		x.Done, x.Next = false, first
	}
	c.Save(fixRenewalKey(), x)
}

// renewFix keeps the fix's former audience, since only a larger one replaces it at other sites.
func (c *change) renewFix(f Fix) {
	x, shared := c.ownSharedFix(f, c.sitesSeeingUnit(f.Unit))
	if !shared {
		return
	}
	if old, _ := kv.Get[fedFix](c, fedFixKey(f.Unit)); old.Shared.Fix.At == f.At {
		x.Audience = x.Audience.Or(old.Shared.Audience)
	}
	c.feedFix(x)
}
