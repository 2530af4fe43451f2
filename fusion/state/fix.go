package state

import (
	"cmp"
	"fmt"
	"math"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// fixSubject declares where units are.
func fixSubject() subject {
	return subject{
		commands: commands{
			command.FixSet: onCommand[Fix]{run: (*change).setFix, class: Passing, repeatable: true},
			command.FixesTake: onCommand[FixNews]{
				run: (*change).takeFixNews, class: Passing, repeatable: true,
			},
		},
		events: events{"fix": eventOf[Fix]},
		ops: ops{
			op.UnitFixed: onOp[fixOp]{
				claim: fixOp.claim, fromSite: (*change).takeFix, fromTerminal: (*change).fixOfTerminal,
			},
		},
		retention: retainBy(currentTime, (*change).trimFeed, staleFeed),
	}
}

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

type fixOp struct {
	Unit     fusion.Number `cbor:"1,keyasint"`
	Lat      float64       `cbor:"2,keyasint"`
	Lon      float64       `cbor:"3,keyasint"`
	Accuracy float64       `cbor:"4,keyasint,omitempty"`
	At       Millis        `cbor:"5,keyasint"`
}

const (
	maxClockAhead = Millis(5 * 60 * 1000) // a fix from further in the future would hide all later ones
	fixLife       = 15 * 60               // seconds: an older fix is useless at other sites
)

// Check refuses a fix that is not on Earth, or too far in the future.
func (f Fix) Check(now Millis) error {
	onEarth := math.Abs(f.Lat) <= 90 && math.Abs(f.Lon) <= 180 // false for NaN too
	accuracyValid := f.Accuracy >= 0 && f.Accuracy <= 1e7
	if !onEarth || !accuracyValid {
		return bad("bad_position", "a position is a latitude and a longitude in WGS 84 degrees, and an accuracy in metres")
	}
	if f.At <= 0 || f.At > now+maxClockAhead {
		return bad("bad_time", "a position was measured at some time, at most 5 minutes ahead of ours")
	}
	return checkLabel("exercise", f.Exercise)
}

// setFix stores a unit's location, unless a newer one is known, and sends it to the sites that may see it.
func (c *change) setFix(f Fix) error {
	c.target = f.Unit.String()
	self := c.self()
	if ok := kv.Has(c, tUnit.Of(f.Unit)); !ok && !self.Number.Terminal() {
		return missing("unit_unknown", "no unit %s", f.Unit)
	}
	f.At = cmp.Or(f.At, c.at())
	f.Exercise = cmp.Or(f.Exercise, self.Exercise)
	if err := f.Check(c.at()); err != nil {
		return err
	}
	if self.Number.Terminal() {
		return c.setOwnFix(self, f)
	}
	c.extendOwnTrack(f)
	fresh := c.saveFix(f)
	if !fresh || f.Unit.Site() != self.Number {
		return nil
	}
	if !treeOf(c).Members.Has(self.Number) {
		c.renewFixesLater() // for our return, even if that is to the same parent
	}
	sites := c.sitesSeeingUnit(f.Unit)
	if len(sites) == 0 {
		return nil
	}
	c.tellUnit(f.Unit, uint8(fusion.Priority), sites)
	c.feedOwnFix(f, sites)
	o := op.Op{ID: c.fixOpID(f), Type: op.UnitFixed, Precedence: uint8(fusion.Routine), Lifetime: fixLife, Exercise: f.Exercise}
	// First: if the store is full, this op is given up before others of its precedence.
	letter := ledger.Letter{Op: o, About: "fix " + f.Unit.String(), First: true, Fleeting: true}
	c.send(letter, fixOp{f.Unit, f.Lat, f.Lon, f.Accuracy, f.At}, c.beyondFeed(f.Unit, sites))
	return nil
}

// fixOpID differs for each fix, even if a client uses a request ID twice.
func (c *change) fixOpID(f Fix) fusion.ID {
	return c.opID(fmt.Sprintf("fix %d %d", f.Unit, f.At))
}

func (c *change) saveFix(f Fix) (fresh bool) {
	old, there := kv.Get[Fix](c, tFix.Of(f.Unit))
	if wrongClock := c.fromWrongClock(old.At); there && old.At >= f.At && !wrongClock {
		return false
	}
	c.Save(tFix.Of(f.Unit), f)
	c.emit("fix", f.Unit.String(), f)
	return true
}

// sitesSeeingUnit lists the other sites that may see a unit's location: they share one of its groups, or get its
// open alert.
func (c *change) sitesSeeingUnit(unit fusion.Number) []fusion.Site {
	groups := kv.Keys(c, tMembership.Of(unit), noLimit)
	all := c.sitesAlerted(unit)
	for _, k := range groups {
		all = append(all, c.sharers(k.LastNumber())...)
	}
	return c.enrolledPeers(all)
}

// takeFix applies the location of another site's unit. A site above that one may send it up with an alert.
func (c *change) takeFix(x fixOp, o *op.Op, _ uint64) error {
	t, home := treeOf(c), x.Unit.Site()
	fromBelow := t.Within(o.Origin, c.self().Number)
	if home != o.Origin && (!fromBelow || !t.Within(home, o.Origin)) {
		return fusion.E(fusion.NotAllowed, "not_its_own", "site %d does not speak for number %s", o.Origin, x.Unit)
	}
	f := Fix{Unit: x.Unit, Lat: x.Lat, Lon: x.Lon, Accuracy: x.Accuracy, At: x.At, Exercise: o.Exercise}
	if err := f.Check(c.at()); err != nil {
		return err
	}
	if !kv.Has(c, tUnit.Of(x.Unit)) {
		return errWaits{unitRef(x.Unit)}
	}
	c.extendTrack(f)
	if c.saveFix(f) && fromBelow {
		c.feedOwnFix(f, c.sitesSeeingUnit(f.Unit)) // we speak for a site below that can't send batches
	}
	return nil
}

// dropFix deletes the location of a deleted unit.
func (c *change) dropFix(unit fusion.Number) {
	if !kv.Has(c, tFix.Of(unit)) {
		return
	}
	c.Delete(tFix.Of(unit))
	c.dropFromFeed(unit)
	c.emitDeleted("fix", unit.String())
}

// Fixes lists the last locations of all units, by number.
func (v *View) Fixes() ([]Fix, error) { return all[Fix](v, tFix.Key()) }

// Fix returns the last location of a unit.
func (v *View) Fix(unit fusion.Number) (Fix, error) {
	return one[Fix](v, tFix.Of(unit), "fix_unknown", "position of the unit")
}
