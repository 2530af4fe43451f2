package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/state/kv"
)

func formerDevicesKey() kv.Key { return tAnnotation.Named("d") }

// keepAsFormer lets an ending device's drawings stay with their groups, and its alert with its own team. It forgets
// the former devices of which nothing is left.
func (c *change) keepAsFormer(d TAKDevice) {
	alerts := openAlerts(c)
	isShown := func(sent SentDrawing) bool {
		stored, _ := kv.Get[storedAnnotation](c, annotationKey(sent.Annotation))
		return stored.Latest.Annotation.shown()
	}
	leavesSomething := func(d TAKDevice) bool {
		return slices.ContainsFunc(d.Sent, isShown) ||
			slices.ContainsFunc(alerts, func(a Alert) bool { return a.Unit == d.Unit })
	}
	for _, former := range kv.List[TAKDevice](c, formerDevicesKey()) {
		if !leavesSomething(former) {
			c.Delete(formerDevicesKey().ID(former.ID))
		}
	}
	if u, _ := kv.Get[Unit](c, tUnit.Of(d.Unit)); leavesSomething(d) {
		c.Save(formerDevicesKey().ID(d.ID),
			TAKDevice{ID: d.ID, Name: u.Name, Partner: d.Partner, Unit: d.Unit, Sent: d.Sent, Originals: d.Originals})
	}
}

// FormerTAKDevices lists the ended devices that have left drawings or an alert. Each has the name of its unit.
func (v *View) FormerTAKDevices() ([]TAKDevice, error) { return all[TAKDevice](v, formerDevicesKey()) }
