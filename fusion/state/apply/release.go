package apply

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// ReleaseSubject declares the releases that sites run. Each tells its neighbours, so that they send only what it reads.
func ReleaseSubject() Subject {
	return Subject{
		Commands: Commands{
			command.ReleaseSet: OnCommand[state.ReleaseName]{Run: (*Change).setRelease},
		},
		Ops: Ops{
			op.ReleaseTold: OnOp[releaseOp]{Thin: op.State, FromSite: (*Change).takeRelease},
		},
		Again: Resenders{
			releaseRef: func(c *Change, dest fusion.Site, _ string) { c.tellRelease([]fusion.Site{dest}) },
		},
	}
}

type releaseOp struct {
	Name    string `cbor:"1,keyasint,omitempty"`
	Version uint32 `cbor:"2,keyasint"`
}

const releaseRef = "release"

// TracksReleases reports whether this site has noted its own release, and so tells it to others.
func (c *Change) TracksReleases() bool { return kv.Has(c, state.OwnReleaseKey()) }

// setRelease notes what this site runs, and tells all other sites.
func (c *Change) setRelease(x state.ReleaseName) error {
	if err := state.CheckLabel("release", x.Name); err != nil {
		return err
	}
	c.Save(state.OwnReleaseKey(), state.Release{Name: x.Name, Version: state.VersionOf(c), Incarnation: c.Self().Incarnation})
	var all []fusion.Site
	for _, p := range kv.List[state.Peer](c, table.Peer.Key()) {
		if !p.Site.Terminal() {
			all = append(all, p.Site)
		}
	}
	c.tellRelease(all)
	return nil
}

func (c *Change) tellRelease(to []fusion.Site) {
	own, there := kv.Get[state.Release](c, state.OwnReleaseKey())
	if !there {
		return
	}
	for batch := range slices.Chunk(to, op.MaxAudience) {
		o := op.Op{ID: c.OwnOpID(releaseRef, batch[0]), Type: op.ReleaseTold, Precedence: uint8(fusion.Priority)}
		c.Send(ledger.Letter{Op: o, About: releaseRef, Stays: true}, releaseOp{own.Name, own.Version}, batch)
	}
}

func (c *Change) takeRelease(x releaseOp, o *op.Op, seq uint64) error {
	if err := state.CheckLabel("release", x.Name); err != nil {
		return err
	}
	if old, _ := kv.Get[state.Release](c, state.ReleaseKey(o.Origin, o.Incarnation)); old.Seq < seq {
		c.saveRelease(o.Origin, state.Release{Name: x.Name, Version: x.Version, Incarnation: o.Incarnation, Seq: seq})
		c.Rules.On.NeighbourChanged.Run(c, o.Origin) // the site is new, upgraded or restored
	}
	return nil
}

func (c *Change) saveRelease(s fusion.Site, x state.Release) {
	c.Save(state.ReleaseKey(s, x.Incarnation), x)
	c.askAgainIfGoneBack(s)
	c.markLongTextsShown(s)
}
