package apply

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/table"
	"github.com/guantong-net/guantong/fusion/warning"
)

// An alert may lack a location, or have an old one. The caller's last fix then tells helpers where to look.

// sendLastFix sends the caller's last fix after an alert, since the caller may never report another. It goes as an op,
// which reaches every site that the alert does. follows is the ID of the alert's op.
func (c *Change) sendLastFix(a state.Alert, follows fusion.ID, to []fusion.Site) {
	f, known := kv.Get[state.Fix](c, table.Fix.Of(a.Unit))
	if !known || a.State != state.AlertRaised {
		return
	}
	t, fast, self, home := state.TreeOf(c), state.RoutesOf(c).Fast, c.Self().Number, a.Unit.Site()
	to = slices.DeleteFunc(slices.Clone(to), func(s fusion.Site) bool {
		believesUs := home == self || (t.Within(home, self) && t.Within(self, s) && t.Members.Has(s))
		worthIt := a.Lat == nil || fast.Has(s) // a thin link needn't carry a second place
		return s.Terminal() || !believesUs || !worthIt
	})
	if len(to) == 0 {
		return
	}
	about := "lastfix " + f.Unit.String() // a routine fix mustn't replace it
	o := op.Op{ID: c.OwnOpID(about+" after "+follows.String(), to[0]), Type: op.UnitFixed,
		Precedence: uint8(fusion.Immediate), Lifetime: c.UrgentLife(), Exercise: f.Exercise}
	c.Send(ledger.Letter{Op: o, About: about, Fleeting: true}, fixOp{f.Unit, f.Lat, f.Lon, f.Accuracy, f.At}, to)
}

// PlaceOpenAlerts copies a unit's last fix into its alerts that have no place or an old one, before that fix is dropped.
func (c *Change) PlaceOpenAlerts(unit fusion.Number) {
	f, known := kv.Get[state.Fix](c, table.Fix.Of(unit))
	for _, a := range state.OpenAlerts(c) {
		if known && a.Unit == unit && (a.Lat == nil || a.MovedTo(f)) {
			// "the device is revoked; the place is its last fix, of …"
			note := "（设备已停用，位置是其" + warning.TimeInWords(time.UnixMilli(int64(f.At))) + "的最后定位）"
			a.Lat, a.Lon, a.Text = &f.Lat, &f.Lon, state.AddLine(a.Text, note)
			c.saveAlert(a)
		}
	}
}

// sitesAlerted lists the sites that get a unit's open alerts, some of them twice.
func (c *Change) sitesAlerted(unit fusion.Number) (sites []fusion.Site) {
	for _, a := range state.OpenAlerts(c) {
		if a.Unit != unit {
			continue
		}
		sites = append(sites, c.Sharers(a.Group)...)
		for _, call := range a.Calls {
			sites = append(sites, call.To)
		}
	}
	return sites
}
