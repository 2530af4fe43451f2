package state

import (
	"math"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/warning"
)

// sitesAlerted lists the sites that get a unit's open alerts, some of them twice.
func (c *change) sitesAlerted(unit fusion.Number) (sites []fusion.Site) {
	for _, a := range openAlerts(c) {
		if a.Unit != unit {
			continue
		}
		sites = append(sites, c.sharers(a.Group)...)
		for _, call := range a.Calls {
			sites = append(sites, call.To)
		}
	}
	return sites
}

// sendLastFix follows an alert with its caller's last fix, since the caller may never report another. It is an op,
// so it gets wherever the alert does. follows is the ID of the alert's op.
func (c *change) sendLastFix(a Alert, follows fusion.ID, to []fusion.Site) {
	f, known := kv.Get[Fix](c, tFix.Of(a.Unit))
	if !known || a.State != AlertRaised {
		return
	}
	t, fast, self, home := treeOf(c), routesOf(c).Fast, c.self().Number, a.Unit.Site()
	to = slices.DeleteFunc(slices.Clone(to), func(s fusion.Site) bool {
		believesUs := home == self || (t.Within(home, self) && t.Within(self, s) && t.Members.Has(s))
		worthIt := a.Lat == nil || fast.Has(s) // a thin link needn't carry a second place
		return s.Terminal() || !believesUs || !worthIt
	})
	if len(to) == 0 {
		return
	}
	about := "lastfix " + f.Unit.String() // a routine fix mustn't replace it
	o := op.Op{ID: c.ownOpID(about+" after "+follows.String(), to[0]), Type: op.UnitFixed,
		Precedence: uint8(fusion.Immediate), Lifetime: c.urgentLife(), Exercise: f.Exercise}
	c.send(ledger.Letter{Op: o, About: about, Fleeting: true}, fixOp{f.Unit, f.Lat, f.Lon, f.Accuracy, f.At}, to)
}

// placeOpenAlerts copies a unit's last fix into its alerts that have no place or an old one, before that fix is dropped.
func (c *change) placeOpenAlerts(unit fusion.Number) {
	f, known := kv.Get[Fix](c, tFix.Of(unit))
	for _, a := range openAlerts(c) {
		if known && a.Unit == unit && (a.Lat == nil || a.MovedTo(f)) {
			// "the device is revoked; the place is its last fix, of …"
			note := "（设备已停用，位置是其" + warning.TimeInWords(time.UnixMilli(int64(f.At))) + "的最后定位）"
			a.Lat, a.Lon, a.Text = &f.Lat, &f.Lon, AddLine(a.Text, note)
			c.saveAlert(a)
		}
	}
}

// MovedTo reports whether a later location of its caller is clearly away from an alert's place. Other alerts than
// those of a person's own key tell of a place where the sender needn't be.
func (a Alert) MovedTo(f Fix) bool {
	const (
		metresPerDegree = 111e3
		scatter         = 100 // metres
	)
	isOwnKey := a.isFrom("phone ", "user ", terminalDevice, radioPrefix)
	if !isOwnKey || a.Lat == nil || a.Lon == nil || f.Unit != a.Unit || f.At <= max(a.Raised, a.Pressed) {
		return false
	}
	degrees := math.Hypot(f.Lat-*a.Lat, (f.Lon-*a.Lon)*math.Cos(f.Lat*math.Pi/180))
	return degrees*metresPerDegree > scatter+f.Accuracy
}

// Following puts an alert at its caller's last location, if they have moved or it has no place, and says so.
func (a Alert) Following(f Fix) Alert {
	const maxAge = Millis(3600e3)
	switch {
	case a.MovedTo(f):
		a.Lat, a.Lon, a.Text = &f.Lat, &f.Lon, "（求救后已移动，位置取自最后一次定位）"+a.Text
	case (a.Lat == nil || a.Lon == nil) && f.At >= a.Raised-maxAge:
		a.Lat, a.Lon, a.Text = &f.Lat, &f.Lon, "（位置取自最后一次定位）"+a.Text
	}
	return a
}
