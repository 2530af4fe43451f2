package state

import (
	"math"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file has the units' last locations, and what is needed to share them with other sites. A fix to be shared enters
// the feed, a numbered list with one entry for each unit, which fusion/relay/locations reads and sends. A watch says at
// which sites somebody is looking at locations.

// Fix is the last known location of a unit (定位). The newest measurement counts, in whatever order they
// arrive.
type Fix struct {
	Unit     fusion.Number `json:"unit"`                 // the unit's number
	Lat      float64       `json:"lat"`                  // WGS 84 degrees
	Lon      float64       `json:"lon"`                  // WGS 84 degrees
	Accuracy float64       `json:"accuracy_m,omitempty"` // radius that contains 68 % of fixes; 0: unknown
	At       Millis        `json:"at"`                   // when it was measured; 0: now
	Exercise string        `json:"exercise,omitempty"`   // the exercise's name; empty: it is real
}

// MaxClockAhead is how far a time may lie in the future. A fix from further ahead would hide all later ones.
const MaxClockAhead = Millis(5 * 60 * 1000)

// Check refuses a fix that is not on Earth, or too far in the future.
func (f Fix) Check(now Millis) error {
	onEarth := math.Abs(f.Lat) <= 90 && math.Abs(f.Lon) <= 180 // false for NaN too
	accuracyValid := f.Accuracy >= 0 && f.Accuracy <= 1e7
	if !onEarth || !accuracyValid {
		return refuse.Bad("bad_position", "a position is a latitude and a longitude in WGS 84 degrees, and an accuracy in metres")
	}
	if f.At <= 0 || f.At > now+MaxClockAhead {
		return refuse.Bad("bad_time", "a position was measured at some time, at most 5 minutes ahead of ours")
	}
	return CheckLabel("exercise", f.Exercise)
}

// Fixes lists the last locations of all units, by number.
func (v *View) Fixes() ([]Fix, error) { return all[Fix](v, table.Fix.Key()) }

// Fix returns the last location of a unit.
func (v *View) Fix(unit fusion.Number) (Fix, error) {
	return one[Fix](v, table.Fix.Of(unit), "fix_unknown", "position of the unit")
}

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

// FedFix is a unit's current SharedFix, with the serial of its entry in the feed.
type FedFix struct {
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

// FixFeed lists the feed's entries after a serial.
func (v *View) FixFeed(after uint64, limit int) ([]FeedEntry, error) {
	return kv.Ask(v.r, func(r kv.Source) (list []FeedEntry) {
		kv.Each(r, table.FixFeed.Key(), table.FixFeed.Seq(after+1), kv.Ascending, func(_ kv.Key, e FeedEntry) bool {
			list = append(list, e)
			return len(list) < limit
		})
		return list
	})
}

// SharedFix returns a unit's fix in the feed.
func (v *View) SharedFix(unit fusion.Number) (x SharedFix, found bool, err error) {
	fed, found, err := kv.Find[FedFix](v.r, FedFixKey(unit))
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

// FramedSites returns FixRoutes.Framed.
func FramedSites(r kv.Source) tree.Set {
	sites, _ := kv.Get[tree.Set](r, FramedKey())
	return sites
}

// FixRoutes returns what decides where fixes go now.
func (v *View) FixRoutes(now Millis) (FixRoutes, error) {
	return kv.Ask(v.r, func(r kv.Source) FixRoutes {
		x := FixRoutes{Tree: TreeOf(r), Routes: RoutesOf(r), Framed: FramedSites(r), Watches: map[fusion.Site]tree.Set{}}
		x.Renewing = !RenewalOf(r, x.Tree).Done
		for _, w := range kv.List[FixWatch](r, FixWatchesKey()) {
			if max(now-w.At, w.At-now) < watchLife { // the clock may have been set back
				x.Watches[w.By] = w.Sites
			}
		}
		return x
	})
}

// MemberKey returns the public key of another member of the tree. It is nil if the site is no member, was revoked, or
// is enrolled here with another key.
func (v *View) MemberKey(t *tree.Tree, s fusion.Site) ([]byte, error) {
	return kv.Ask(v.r, func(r kv.Source) []byte {
		if !t.Members.Has(s) {
			return nil
		}
		e := EntryOf(r, t, s)
		if p, isPeer := kv.Get[Peer](r, table.Peer.OfSite(s)); isPeer && (!p.Enrolled() || p.Identity() != e.Identity) {
			return nil
		}
		return e.Key[:]
	})
}

// fixRenewal is the progress of putting our own units' fixes into the feed again, for new sites above.
type fixRenewal struct {
	Above tree.Set      `cbor:"1,keyasint"` // the members for which it was begun
	Next  fusion.Number `cbor:"2,keyasint"`
	Done  bool          `cbor:"3,keyasint,omitempty"`
}

// RenewalOf returns the current renewal, or a fresh one if the sites above have changed.
func RenewalOf(r kv.Source, t *tree.Tree) fixRenewal {
	self, _ := kv.Get[Site](r, table.Site.Key())
	above := tree.SetOf(t.Above(self.Number)...).And(t.Members)
	if x, there := kv.Get[fixRenewal](r, FixRenewalKey()); there && x.Above == above {
		return x
	}
	return fixRenewal{Above: above, Next: fusion.NewNumber(self.Number, 0)}
}

func FedFixKey(unit fusion.Number) kv.Key { return table.FixRelay.Named("u").Number(unit) } // FedFix
func FixWatchesKey() kv.Key               { return table.FixRelay.Named("w") }              // site → FixWatch
func FramedKey() kv.Key                   { return table.FixRelay.Named("f") }              // FixRoutes.Framed

func FixRenewalKey() kv.Key { return table.FixRelay.Named("r") } // fixRenewal
