package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Sites tell each other which release they run, so that a sender can leave out what the receiver can't read.

// Release is what one incarnation of a site is known to run.
type Release struct {
	Name string `cbor:"1,keyasint,omitempty"` // empty: it hasn't said
	// Version is its cluster version. For a site that hasn't said, it is what the tree says, or 0.
	Version     uint32 `cbor:"2,keyasint,omitempty"`
	Incarnation uint64 `cbor:"3,keyasint,omitempty"`
	Seq         uint64 `cbor:"4,keyasint,omitempty"` // of the op that told the name
}

// ReleaseName names the program that this site runs.
type ReleaseName struct {
	Name string `json:"name"`
}

// releaseOf returns the release of the incarnation that we treat as the site. Each incarnation has its own,
// since a restore may have brought an older program back.
func releaseOf(r kv.Source, s fusion.Site) Release {
	if !kv.Has(r, table.Peer.OfSite(s)) {
		return Release{Version: EntryOf(r, TreeOf(r), s).Version}
	}
	x, _ := kv.Get[Release](r, ReleaseKey(s, LineageOf(r, s).Followed))
	forgotUs := x.Version < Version03 && OneSided(r).Has(s)         // it was restored, and won't tell us
	onlyInferred := x.Version < Version03 && PeerOf(r, s).OnlyMet() // such a site sends no greeting
	isReliable := x.Version != 0 && !forgotUs && !onlyInferred
	if isReliable || !kv.Has(r, TreeKey()) {
		return x
	}
	// Until a neighbour has told its release, the version in its entry of the tree counts.
	p, e := PeerOf(r, s), EntryOf(r, TreeOf(r), s)
	sameKey := e.Identity == p.Identity() // otherwise the entry describes another server
	if p.Uninvited || (sameKey && (forgotUs || !kv.Any(r, ReleasesKey(s)))) {
		x.Version = e.Version
	}
	return x
}

// OwnRelease returns what this site has told the others; it is zero before that.
func (v *View) OwnRelease() (Release, error) {
	x, _, err := kv.Find[Release](v.r, OwnReleaseKey())
	return x, err
}

// Release returns what another site is known to run.
func (v *View) Release(s fusion.Site) (Release, error) {
	return kv.Ask(v.r, func(r kv.Source) Release { return releaseOf(r, s) })
}

func OwnReleaseKey() kv.Key                               { return table.Release.Named("o") }
func ReleasesKey(s fusion.Site) kv.Key                    { return table.Release.Named("p").Site(s) }
func ReleaseKey(s fusion.Site, incarnation uint64) kv.Key { return ReleasesKey(s).U64(incarnation) }
