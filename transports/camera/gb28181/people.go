package gb28181

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion"
)

// subscription is one of our subscriptions at a device (GB/T 28181 §9.11): to the state of a recorder's
// cameras, or to the position and alarms of a carried device.
type subscription struct {
	dialog  *dialog
	at      hop // the device's address when we subscribed
	renewAt time.Time
}

// isDue reports whether a device at this address needs a SUBSCRIBE. sub is nil before the first one.
func (sub *subscription) isDue(at hop, now time.Time) bool {
	return sub == nil || sub.at != at || now.After(sub.renewAt)
}

const (
	subscriptionLife = time.Hour
	positionEvery    = 5 * time.Second // between positions

	catalogueMaxAge = 30 * time.Minute // a catalogue older than this is requested again
)

// refreshSubscriptions makes or renews the subscriptions that are due. A device that doesn't support them may
// report changes unasked. In case it doesn't, tick requests its catalogue (list of cameras) regularly.
func (d *device) refreshSubscriptions() {
	wanted := make(map[string]message) // by SIP Event header
	if !d.id.isCamera() {
		wanted["Catalog"] = message{CmdType: "Catalog"}
	}
	if d.isCarried() {
		wanted["presence"] = message{CmdType: "MobilePosition", Interval: seconds(positionEvery)}
	}
	// Any device may have an emergency key. "0" selects all priorities and all methods.
	wanted["Alarm"] = message{CmdType: "Alarm", StartPriority: "0", EndPriority: "0", AlarmMethod: "0"}
	now, at := d.server.deps.Now(), d.hop()
	for event, m := range wanted {
		d.server.mu.Lock()
		due := d.subscriptions[event].isDue(at, now)
		d.server.mu.Unlock()
		if due {
			m.DeviceID = d.id
			d.enqueue(func(ctx context.Context) { d.subscribe(ctx, event, m) })
		}
	}
}

// isCarried reports whether somebody carries the device, or a camera or an alarm box behind it.
func (d *device) isCarried() bool {
	d.server.mu.Lock()
	defer d.server.mu.Unlock()
	carried := d.cfg.Unit != 0
	for id := range d.cameras {
		carried = carried || d.server.configured[id].Unit != 0
	}
	for id := range d.alarmBoxes {
		carried = carried || d.server.configured[id].Unit != 0
	}
	return carried
}

func (d *device) subscribe(ctx context.Context, event string, m message) {
	at := d.hop()
	d.server.mu.Lock()
	sub := d.subscriptions[event]
	if !sub.isDue(at, d.server.deps.Now()) { // it was queued twice: at the registration, and with the catalogue
		d.server.mu.Unlock()
		return
	}
	if sub == nil || sub.at != at {
		sub = &subscription{at: at}
		d.subscriptions[event] = sub
	}
	sub.renewAt = d.server.deps.Now().Add(subscriptionLife / 2)
	d.server.mu.Unlock()
	if sub.dialog == nil {
		sub.dialog = d.server.newDialog(at, d.server.cfg.ID, d.id, "")
	}
	m.XMLName, m.SN = element("Query"), d.server.nextSN()
	body, err := encode(m)
	if err != nil {
		return
	}
	res, err := sub.dialog.do(ctx, sip.SUBSCRIBE, contentXML, body, sip.NewHeader("Event", event),
		sip.NewHeader("Expires", seconds(subscriptionLife)))
	if err != nil {
		d.server.deps.Log.Info("GB/T 28181: a device cannot be followed", "id", d.id, "event", event, "error", err)
		sub.dialog = nil
		return
	}
	sub.dialog.confirm(res)
}

// tick renews what is due.
func (d *device) tick(now time.Time) {
	d.server.mu.Lock()
	due := false
	catalogueOld := !d.catalogueAskedAt.IsZero() && now.Sub(d.catalogueAskedAt) > catalogueMaxAge
	for _, sub := range d.subscriptions {
		due = due || now.After(sub.renewAt)
	}
	if catalogueOld {
		d.catalogueAskedAt = now
	}
	d.server.mu.Unlock()
	if due {
		d.refreshSubscriptions()
	}
	if catalogueOld {
		d.enqueue(d.askCatalogue)
	}
}

// handleLocations updates units' locations from a device's report. Since 2022 locations come as a list, also
// from platforms with many devices; before, there was a single one at the top level (GB/T 28181 §A.2.5.6).
func (d *device) handleLocations(m message) {
	if m.Devices == nil || len(m.Devices.Items) == 0 {
		d.recordFix(m.DeviceID, m.Longitude, m.Latitude, m.Time)
		return
	}
	// Go backwards: a device's last entry is its newest, and the rate limit lets only one through.
	for _, it := range slices.Backward(m.Devices.Items) {
		d.recordFix(cmp.Or(it.DeviceID, m.DeviceID), it.Longitude, it.Latitude, cmp.Or(it.CaptureTime, m.Time))
	}
}

// recordFix sets a unit's location to that of its device.
func (d *device) recordFix(id ID, longitude, latitude, taken string) {
	unit, _ := d.unitOf(id)
	if unit == 0 { // nobody carries it
		return
	}
	lat, lon, ok := parsePosition(longitude, latitude)
	if !ok {
		if v, valid := parseNumber(longitude); !valid || v != 0 { // 0, 0 means that the device has no fix yet
			d.server.bad.positions.Add(1)
		}
		return
	}
	now := d.server.deps.Now()
	at, ok := parseTime(taken)
	if !ok || at.After(now.Add(time.Minute)) || now.Sub(at) > 24*time.Hour {
		at = now // the device's clock is wrong
	}
	if d.server.deps.Located != nil && d.rateAllows("at", unit, now, minFixInterval) {
		d.server.deps.Located(unit, lat, lon, at)
	}
}

// minFixInterval is the shortest time between two recorded positions of one unit.
const minFixInterval = time.Second

// rateAllows reports whether enough time has passed since it last allowed the same thing for this unit. Its
// memory is bounded, since only configured units appear in it.
func (d *device) rateAllows(what string, unit fusion.Number, now time.Time, interval time.Duration) bool {
	key := what + " " + unit.String()
	d.server.mu.Lock()
	defer d.server.mu.Unlock()
	if now.Sub(d.lastAllowed[key]) < interval {
		return false
	}
	d.lastAllowed[key] = now
	return true
}
