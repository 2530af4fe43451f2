package apply

import (
	"cmp"
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A fix is a unit's last known location. It reaches other sites in one of two ways. Most get it from the feed
// (fix_feed.go): a table of each unit's latest fix, which nodes send to their neighbours in batches, outside the
// ledger. A site that no batch reaches, such as one behind a thin link, gets it as an op.

// FixSubject declares fixes. Their commands are Passing: a fix is soon outdated, so a node without a quorum applies it
// but doesn't keep it in its outbox.
func FixSubject() Subject {
	return Subject{
		Commands: Commands{
			command.FixSet: OnCommand[state.Fix]{Run: (*Change).setFix, Class: Passing, Repeatable: true},
			command.FixesTake: OnCommand[state.FixNews]{
				Run: (*Change).takeFixNews, Class: Passing, Repeatable: true,
			},
		},
		Events: Events{"fix": EventOf[state.Fix]},
		Ops: Ops{
			op.UnitFixed: OnOp[fixOp]{
				Claim: fixOp.claim, FromSite: (*Change).takeFix, FromTerminal: (*Change).fixOfTerminal,
			},
		},
		Retention: RetainBy(CurrentTime, (*Change).trimFeed, staleFeed),
	}
}

type fixOp struct {
	Unit     fusion.Number `cbor:"1,keyasint"`
	Lat      float64       `cbor:"2,keyasint"`
	Lon      float64       `cbor:"3,keyasint"`
	Accuracy float64       `cbor:"4,keyasint,omitempty"`
	At       state.Millis  `cbor:"5,keyasint"`
}

const fixLife = 15 * 60 // seconds: an older fix is useless at other sites

// setFix stores a unit's location, unless a newer one is known, and sends it to the sites that may see it.
func (c *Change) setFix(f state.Fix) error {
	c.Target = f.Unit.String()
	self := c.Self()
	if ok := kv.Has(c, table.Unit.Of(f.Unit)); !ok && !self.Number.Terminal() {
		return refuse.Missing("unit_unknown", "no unit %s", f.Unit)
	}
	f.At = cmp.Or(f.At, c.At())
	f.Exercise = cmp.Or(f.Exercise, self.Exercise)
	if err := f.Check(c.At()); err != nil {
		return err
	}
	if self.Number.Terminal() {
		return c.setOwnFix(self, f)
	}
	c.Rules.On.OwnFix.Run(c, f)
	fresh := c.saveFix(f)
	if !fresh || f.Unit.Site() != self.Number {
		return nil
	}
	if !state.TreeOf(c).Members.Has(self.Number) {
		// We are outside the tree, so all our fixes must be fed again when we rejoin. Ask for that here: it starts by
		// itself only if the sites above us change, and we may get the same parent.
		c.renewFixesLater()
	}
	sites := c.sitesSeeingUnit(f.Unit)
	if len(sites) == 0 {
		return nil
	}
	c.TellUnit(f.Unit, uint8(fusion.Priority), sites) // a site can't apply a fix before it knows the unit
	c.feedAsSigner(f, sites)
	o := op.Op{ID: c.fixOpID(f), Type: op.UnitFixed, Precedence: uint8(fusion.Routine), Lifetime: fixLife,
		Exercise: f.Exercise}
	// First: if the store is full, this op is given up before others of its precedence.
	// Fleeting: it isn't sent again to a site that was restored from a backup.
	letter := ledger.Letter{Op: o, About: "fix " + f.Unit.String(), First: true, Fleeting: true}
	c.Send(letter, fixOp{f.Unit, f.Lat, f.Lon, f.Accuracy, f.At}, c.beyondFeed(f.Unit, sites))
	return nil
}

// fixOpID differs for each fix, even if a client uses a request ID twice.
func (c *Change) fixOpID(f state.Fix) fusion.ID {
	return c.OpID(fmt.Sprintf("fix %d %d", f.Unit, f.At))
}

func (c *Change) saveFix(f state.Fix) (fresh bool) {
	old, there := kv.Get[state.Fix](c, table.Fix.Of(f.Unit))
	if there && old.At >= f.At && !c.FromWrongClock(old.At) {
		return false
	}
	c.Save(table.Fix.Of(f.Unit), f)
	c.Emit("fix", f.Unit.String(), f)
	return true
}

// sitesSeeingUnit lists the other sites that may see a unit's location: they share its groups, or get its open alert.
func (c *Change) sitesSeeingUnit(unit fusion.Number) []fusion.Site {
	groups := kv.Keys(c, table.Membership.Of(unit), kv.NoLimit)
	all := c.sitesAlerted(unit)
	for _, k := range groups {
		all = append(all, c.Sharers(k.LastNumber())...)
	}
	return c.EnrolledPeers(all)
}

// takeFix applies the location of another site's unit. With a climbing alert, a site between us may send it up too.
func (c *Change) takeFix(x fixOp, o *op.Op, _ uint64) error {
	t, home := state.TreeOf(c), x.Unit.Site()
	fromBelow := t.Within(o.Origin, c.Self().Number)
	if home != o.Origin && (!fromBelow || !t.Within(home, o.Origin)) {
		return fusion.E(fusion.NotAllowed, "not_its_own", "site %d does not speak for number %s", o.Origin, x.Unit)
	}
	f := state.Fix{Unit: x.Unit, Lat: x.Lat, Lon: x.Lon, Accuracy: x.Accuracy, At: x.At, Exercise: o.Exercise}
	if err := f.Check(c.At()); err != nil {
		return err
	}
	if !kv.Has(c, table.Unit.Of(x.Unit)) {
		return state.ErrWaits{Ref: UnitRef(x.Unit)}
	}
	c.Rules.On.ForeignFix.Run(c, f)
	if c.saveFix(f) && fromBelow {
		c.feedAsSigner(f, c.sitesSeeingUnit(f.Unit)) // we speak for a site below that can't send batches
	}
	return nil
}

// DropFix deletes a unit's location.
func (c *Change) DropFix(unit fusion.Number) {
	if !kv.Has(c, table.Fix.Of(unit)) {
		return
	}
	c.Delete(table.Fix.Of(unit))
	c.dropFromFeed(unit)
	c.EmitDeleted("fix", unit.String())
}
