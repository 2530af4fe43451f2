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

// Each site tells the others which release of the software it runs, so that they send it only what it can read.

// ReleaseSubject declares the command that notes our own release, and the op that tells it to another site.
func ReleaseSubject() Subject {
	return Subject{
		Commands: Commands{
			command.ReleaseSet: OnCommand[state.ReleaseName]{Run: (*Change).setRelease},
		},
		Ops: Ops{
			// On a thin link only the newest one is sent, after all that people have written.
			op.ReleaseTold: OnOp[releaseOp]{Thin: op.State, FromSite: (*Change).takeRelease},
		},
		Again: Resenders{ // for a site that has lost our op by restoring a backup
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
		letter := ledger.Letter{Op: o, About: releaseRef, Stays: true} // it replaces an earlier one, and is never given up
		c.Send(letter, releaseOp{own.Name, own.Version}, batch)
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

// saveRelease stores another site's release, which decides the ops that the site can read.
func (c *Change) saveRelease(s fusion.Site, x state.Release) {
	c.Save(state.ReleaseKey(s, x.Incarnation), x)
	c.askAgainIfGoneBack(s) // after a downgrade it needs our untaken alerts in the older form
	c.markLongTextsShown(s) // after an upgrade it shows the long texts that it has kept
}
