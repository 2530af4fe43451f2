package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

const (
	// fixFeedSince is the cluster version that made locations live state: see fusion/relay/locations/DESIGN.md.
	fixFeedSince = 10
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
