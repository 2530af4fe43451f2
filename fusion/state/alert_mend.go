package state

import (
	"math"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// GatherSince is the cluster version since which the presses of one device are gathered into one alert, and
// an alert is accepted whatever has become of its group and its unit.
const GatherSince = 10

// Mended returns the alert without the details that the record would refuse. An alert with fewer details is
// better than none.
func (a Alert) Mended() Alert {
	if !a.placeValid() {
		a.Lat, a.Lon = nil, nil
	}
	a.Text = fusion.Shorten(withoutControls(a.Text, "\n\r\t"), MaxText)
	a.Exercise = fusion.Shorten(withoutControls(a.Exercise, ""), MaxName)
	a.Device = fusion.Shorten(withoutControls(a.Device, ""), MaxName)
	return a
}

// ForVersion returns the alert in the form that a site of that cluster version accepts.
func (a Alert) ForVersion(version uint32) Alert {
	if version < GatherSince {
		a.Device, a.Came = "", 0
	}
	return a
}

// needsGathering reports whether an alert uses a field that older nodes don't know or would ignore.
func (a Alert) needsGathering() bool {
	return a.Device != "" || a.Came != 0 || a.Presses != 0 || a.Pressed != 0 || a.First != 0 ||
		a.Gathered != nil || !a.Into.IsZero()
}

func (a Alert) placeValid() bool {
	if a.Lat == nil || a.Lon == nil {
		return a.Lat == a.Lon
	}
	return math.Abs(*a.Lat) <= 90 && math.Abs(*a.Lon) <= 180
}

func withoutControls(s, allowed string) string {
	return strings.Map(func(r rune) rune {
		if isControl(r) && !strings.ContainsRune(allowed, r) {
			return -1
		}
		return r
	}, strings.ToValidUTF8(s, ""))
}

// mendAlert is Mended, and also removes a group that has ended. An alert without a unit gets the site's
// number 0000, so that it can be escalated to the sites above.
func (c *change) mendAlert(a Alert) Alert {
	if !kv.Has(c, tGroup.Of(a.Group)) {
		a.Group = 0
	}
	if !a.Unit.Addressable() {
		a.Unit = fusion.NewNumber(c.self().Number, 0)
	}
	return a.Mended()
}

// sendPlaceholderUnit sends other sites a unit in place of one of ours that doesn't exist. They would
// otherwise wait for the unit, and never show its alert.
func (c *change) sendPlaceholderUnit(n fusion.Number, sites []fusion.Site) {
	if !c.clusterReached(GatherSince) || n.Site() != c.self().Number || n == DutyRoom(n) || kv.Has(c, tUnit.Of(n)) {
		return
	}
	var need []fusion.Site
	toldFar := c.farUnit(n).Ever
	for _, s := range sites {
		if !toldFar.Has(s) && !kv.Has(c, toldKey(n).Site(s)) { // the site wasn't told of this unit yet
			need = append(need, s)
		}
	}
	c.sendUnit(Unit{Number: n, Name: n.String(), Kind: PersonUnit}, uint8(fusion.Flash), need)
}

// groupLost reports whether a group has ended here, or is no longer shared with a site. That site may not know
// it yet.
func (c *change) groupLost(group fusion.Number, s fusion.Site) bool {
	if kv.Has(c, tGroup.Of(group)) {
		// awaitShare returns "" if no announcement that the site shares the group is to be expected.
		return !c.sharedWith(group, s) && c.awaitShare(group, s) == ""
	}
	copied, _ := kv.Get[copyOf](c, tCopy.Of(group))
	return copied.Gone || group.Site() == c.self().Number
}

// raiseWithoutGroup raises a terminal's alert again after an older home site has refused it for its group.
func (c *change) raiseWithoutGroup(refused fusion.ID) {
	old, there := kv.Get[Alert](c, tAlert.OfID(refused))
	if !there || old.State != AlertRaised || old.Group == 0 {
		return
	}
	a := old
	a.ID, a.Group = c.opID("without group "+old.ID.String()), 0
	c.openAlert(a)
	c.saveAlert(c.closeAsReplaced(old, a.ID))
}
