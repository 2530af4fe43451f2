package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// releaseSubject declares the releases that sites run.
func releaseSubject() subject {
	return subject{
		commands: commands{
			command.ReleaseSet: onCommand[ReleaseName]{run: (*change).setRelease},
		},
		ops: ops{
			op.ReleaseTold: onOp[releaseOp]{thin: op.State, fromSite: (*change).takeRelease},
		},
		again: resenders{
			releaseRef: func(c *change, dest fusion.Site, _ string) { c.tellRelease([]fusion.Site{dest}) },
		},
	}
}

// ReleaseName names the program that this site runs.
type ReleaseName struct {
	Name string `json:"name"`
}

// Release is what one incarnation of a site is known to run.
type Release struct {
	Name string `cbor:"1,keyasint,omitempty"` // empty: it hasn't said
	// Version is its cluster version. For a site that hasn't said, it is what the tree says, or 0.
	Version     uint32 `cbor:"2,keyasint,omitempty"`
	Incarnation uint64 `cbor:"3,keyasint,omitempty"`
	Seq         uint64 `cbor:"4,keyasint,omitempty"` // of the op that told the name
}

type releaseOp struct {
	Name    string `cbor:"1,keyasint,omitempty"`
	Version uint32 `cbor:"2,keyasint"`
}

const releaseRef = "release"

func ownReleaseKey() kv.Key            { return tRelease.Named("o") }
func (c *change) tracksReleases() bool { return kv.Has(c, ownReleaseKey()) }

func releasesKey(s fusion.Site) kv.Key                    { return tRelease.Named("p").Site(s) }
func releaseKey(s fusion.Site, incarnation uint64) kv.Key { return releasesKey(s).U64(incarnation) }

// releaseOf returns the release of the incarnation that we treat as the site. Each incarnation has its own,
// since a restore may have brought an older program back.
func releaseOf(r kv.Source, s fusion.Site) Release {
	if !kv.Has(r, tPeer.OfSite(s)) {
		return Release{Version: entryOf(r, treeOf(r), s).Version}
	}
	x, _ := kv.Get[Release](r, releaseKey(s, lineageOf(r, s).Followed))
	forgotUs := x.Version < version03 && oneSided(r).Has(s)         // so it won't tell us
	onlyInferred := x.Version < version03 && peerOf(r, s).OnlyMet() // such a site sends no greeting
	if (x.Version != 0 && !forgotUs && !onlyInferred) || !kv.Has(r, treeKey()) {
		return x
	}
	// Until a new neighbour has spoken, the tree says what it runs.
	p, e := peerOf(r, s), entryOf(r, treeOf(r), s)
	if p.Uninvited || (e.Identity == p.identity() && (forgotUs || !kv.Any(r, releasesKey(s)))) {
		x.Version = e.Version
	}
	return x
}

// setRelease notes what this site runs, and tells all other sites.
func (c *change) setRelease(x ReleaseName) error {
	if err := checkLabel("release", x.Name); err != nil {
		return err
	}
	c.Save(ownReleaseKey(), Release{Name: x.Name, Version: clusterVersion(c), Incarnation: c.self().Incarnation})
	var all []fusion.Site
	for _, p := range kv.List[Peer](c, tPeer.Key()) {
		if !p.Site.Terminal() {
			all = append(all, p.Site)
		}
	}
	c.tellRelease(all)
	return nil
}

func (c *change) tellRelease(to []fusion.Site) {
	own, there := kv.Get[Release](c, ownReleaseKey())
	if !there {
		return
	}
	for batch := range slices.Chunk(to, op.MaxAudience) {
		o := op.Op{ID: c.ownOpID(releaseRef, batch[0]), Type: op.ReleaseTold, Precedence: uint8(fusion.Priority)}
		c.send(ledger.Letter{Op: o, About: releaseRef, Stays: true}, releaseOp{own.Name, own.Version}, batch)
	}
}

func (c *change) takeRelease(x releaseOp, o *op.Op, seq uint64) error {
	if err := checkLabel("release", x.Name); err != nil {
		return err
	}
	if old, _ := kv.Get[Release](c, releaseKey(o.Origin, o.Incarnation)); old.Seq < seq {
		c.saveRelease(o.Origin, Release{Name: x.Name, Version: x.Version, Incarnation: o.Incarnation, Seq: seq})
		c.queueAnnotations(o.Origin) // the site is new, upgraded or restored
	}
	return nil
}

// OwnRelease returns what this site has told the others; it is zero before that.
func (v *View) OwnRelease() (Release, error) {
	x, _, err := kv.Find[Release](v.r, ownReleaseKey())
	return x, err
}

// Release returns what another site is known to run.
func (v *View) Release(s fusion.Site) (Release, error) {
	return kv.Ask(v.r, func(r kv.Source) Release { return releaseOf(r, s) })
}

func (c *change) saveRelease(s fusion.Site, x Release) {
	c.Save(releaseKey(s, x.Incarnation), x)
	c.askAgainIfGoneBack(s)
	c.markLongTextsShown(s)
}
