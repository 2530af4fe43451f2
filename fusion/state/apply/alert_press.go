package apply

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A device has at most one open alert, however often its SOS key is pressed. A further press is "gathered" into that
// alert while nobody has taken it. After that, a press opens a new alert in its place. See Alerts in ../DESIGN.md.

const (
	keptPresses = 16 // request IDs of further presses that an alert keeps
	soundStage  = 1  // the stage at which every console sounds
	dutyStage   = 2  // the last stage within a site

	// pressedAgain is the result of an alert that was replaced by a new one.
	pressedAgain = "再次求救，已并入新的告警" // "called for help again; merged into a new alert"
	carriedAgain = "有新情况，已并入新的告警" // "there is news; merged into a new alert"
)

// alertOfDevice finds the open alert of the device that a press came from. A real call for help is never
// gathered with one of an exercise.
func (c *Change) alertOfDevice(press state.Alert) (state.Alert, bool) {
	if press.Device == "" {
		return state.Alert{}, false
	}
	restore := c.LastRestore()
	for _, a := range state.OpenAlerts(c) {
		// After a restore, a site above returns our alerts without their device.
		returned := a.Device == "" && a.Raised < restore.At && a.Came >= restore.At && c.AwaitsReturns(c.Place().Parent)
		if (a.Device == press.Device || returned) && a.Unit == press.Unit && a.Exercise == press.Exercise {
			a.Device = press.Device
			return a, true
		}
	}
	return state.Alert{}, false
}

// gather adds a press to the open alert of its device, and lets it sound again.
func (c *Change) gather(old, press state.Alert) {
	a := withPress(old, press)
	otherGroup := press.Group != 0 && press.Group != old.Group
	// A terminal waits for the outcome of each press, so none of their IDs may be dropped.
	full := len(old.Gathered) == keptPresses && c.isOurTerminal(old.Unit)
	if old.State != state.AlertRaised || otherGroup || full {
		a.Group, c.MadeObject = press.Group, true
		c.replaceAlert(old, a, press.ID)
		return
	}
	excess := max(0, len(old.Gathered)+1-keptPresses)
	a.Gathered = append(slices.Clone(old.Gathered[excess:]), press.ID)
	a.Stage = max(a.Stage, soundStage)
	if !sameTextAndPlace(a, old) {
		c.spreadAlert(a, 0, false) // to all sites concerned
	}
	c.saveAlert(a)
}

// withPress returns the alert after one more press. A press that was delayed doesn't replace a newer place.
func withPress(a state.Alert, press state.Alert) state.Alert {
	latest := cmp.Or(a.Pressed, a.Raised)
	if press.Lat != nil && (a.Lat == nil || press.Raised >= latest) {
		a.Lat, a.Lon = press.Lat, press.Lon
	}
	a.Presses, a.Pressed = max(a.Presses, 1)+1, max(latest, press.Raised) // Presses is 0 after a single press
	a.Text = state.AddLine(a.Text, press.Text)
	return a
}

// addLines merges two versions of an alert's text. It returns only the later one if both together are too long.
func addLines(earlier, later string) string {
	if strings.HasPrefix(later, earlier) || len(earlier)+len(later) >= state.MaxText {
		return later
	}
	for line := range strings.SplitSeq(later, "\n") {
		earlier = state.AddLine(earlier, line)
	}
	return earlier
}

func sameTextAndPlace(a state.Alert, b state.Alert) bool {
	if a.Lat == nil || b.Lat == nil {
		return a.Text == b.Text && a.Lat == b.Lat
	}
	return a.Text == b.Text && *a.Lat == *b.Lat && *a.Lon == *b.Lon
}

// replaceAlert opens a new alert in place of an old one. An alert's state only advances between sites, so one
// that was taken can't be raised again under its own ID.
func (c *Change) replaceAlert(old, a state.Alert, id fusion.ID) {
	next := state.Alert{ID: id, Unit: a.Unit, By: a.By, Group: a.Group, Text: a.Text, Lat: a.Lat, Lon: a.Lon,
		State: state.AlertRaised, Raised: a.Pressed, Came: c.At(), Stage: soundStage, Exercise: a.Exercise,
		Device: a.Device, Presses: a.Presses, Pressed: a.Pressed, First: cmp.Or(old.First, old.Raised),
		Carries: a.Carries}
	if old.State == state.AlertRaised { // pressing again must not delay the escalation
		next.Came, next.Stage = cmp.Or(old.Came, old.Raised), min(max(old.Stage, soundStage), dutyStage)
	}
	c.openAlert(next)
	c.repeatCalls(next, old)
	c.keepHelpers(old.ID, id)
	// Every open incident that lists the old alert gets the new one too.
	for _, k := range kv.Keys(c, table.IncidentOpen.Key(), kv.NoLimit) {
		item := state.IncidentItem{Incident: k.LastID(), Kind: state.AlertItem, Key: old.ID.String()}
		if item, filed := kv.Get[state.IncidentItem](c, incidentItemKey(item)); filed {
			item.Key = id.String()
			c.AddToIncident(item)
		}
	}
	if old.State != state.AlertCleared {
		old = c.closeAsReplaced(old, id)
		c.relayAlert(old)
		c.saveAlert(old)
	}
}

// keepHelpers moves the helpers' groups that were made for an alert to the alert that replaces it.
func (c *Change) keepHelpers(old, next fusion.ID) {
	for _, g := range state.HelperGroups(c, old) {
		g.Alert, g.Revision = next, c.NextSeq()
		c.Save(table.Group.Of(g.Number), g)
		c.Emit("group", g.Number.String(), g)
	}
}

func (c *Change) closeAsReplaced(a state.Alert, next fusion.ID) state.Alert {
	a.State, a.ClearedAt, a.ClearedBy, a.Result, a.Into = state.AlertCleared, c.At(), "system", pressedAgain, next
	if a.OfZone() {
		a.Result = zoneAlertedAgain
	} else if a.Carries != "" {
		a.Result = carriedAgain
	}
	c.Delete(table.AlertOpen.OfID(a.ID))
	return a
}

const zoneAlertedAgain = "危险区有新情况，已并入新的告警" // "news from the zone; merged into a new alert"

// unseenBeforeEnd applies when an untaken alert is cleared without naming the last press seen. A press within this time
// before the end counts as unseen: other sites aren't told of a press without news, and a console delays the command.
const unseenBeforeEnd = state.Millis(60_000)

// clearSeenPresses clears an alert. Older programs can't name the last press that their user saw. For them, a press
// that has only just come raises the alert anew.
func (c *Change) clearSeenPresses(x state.AlertChange) error {
	before, _ := kv.Get[state.Alert](c, table.Alert.OfID(x.ID))
	if err := c.clearAlert(x); err != nil {
		return err
	}
	if namesPress(x) || before.State != state.AlertRaised || len(before.Gathered) == 0 || !state.IsUpgraded(c) {
		return nil
	}
	if presses := state.AlertPresses(c, before); c.At()-presses[len(presses)-1].Came < unseenBeforeEnd {
		cleared, _ := kv.Get[state.Alert](c, table.Alert.OfID(x.ID))
		c.raiseAnew(cleared)
	}
	return nil
}

// keepLaterPress raises an alert anew if another site took or cleared it without having seen its latest press: either
// the press came later, or the news of it hadn't arrived there yet (onItsWay).
func (c *Change) keepLaterPress(before, a state.Alert, onItsWay bool) {
	acted := cmp.Or(a.AckedAt, a.ClearedAt)
	if a.AckedAt == 0 && len(a.Gathered) > 0 && state.IsUpgraded(c) {
		acted -= unseenBeforeEnd
	}
	justTakenOrCleared := before.State == state.AlertRaised && a.State != state.AlertRaised
	if justTakenOrCleared && (a.Pressed > acted || onItsWay) {
		c.raiseAnew(a)
	}
}

// raiseAnew opens an alert for the latest press of one that was taken or cleared.
func (c *Change) raiseAnew(a state.Alert) {
	next := a
	if !kv.Has(c, table.Group.Of(a.Group)) {
		next.Group = 0
	}
	c.replaceAlert(a, next, c.OpID("pressed again "+a.ID.String()))
}

// takePress applies a further press that another site reports, and passes it on to the sites that we have asked. The
// unit's home site is always believed. Another site is believed only if it has asked us to take the alert, and we don't
// hear from the home site, by a call or through the alert's group.
func (c *Change) takePress(before state.Alert, x state.AlertOp, from fusion.Site) state.Alert {
	self, home := c.Self().Number, before.Unit.Site()
	askedUs := func(s fusion.Site) bool {
		return slices.ContainsFunc(before.Calls, func(call state.AlertCall) bool { return call.From == s && call.To == self })
	}
	if c.isReturnedAlert(x, from) {
		return c.takeLostPresses(before, x, from)
	}
	believed := from == home || (askedUs(from) && !askedUs(home) && before.Group == 0)
	if !believed {
		return before
	}
	outdated := x.Text != before.Text && strings.HasPrefix(before.Text, x.Text)
	if outdated && state.TreeOf(c).Members.Has(home) {
		return before
	}
	a := updatedBy(before, x)
	if state.TreeOf(c).Members.Has(home) { // a restore there may have lost lines that we have
		a.Text = addLines(before.Text, a.Text)
	}
	if !sameTextAndPlace(a, before) && state.IsUpgraded(c) { // an end made here must then name this press
		a.Presses = max(a.Presses, 1) + 1
	}
	for _, call := range a.Calls {
		if call.From == self && !sameTextAndPlace(a, before) {
			c.sendToAsked(a, call.To)
		}
	}
	return a
}

// updatedBy returns another site's open alert with the place and the text of its latest press.
func updatedBy(a state.Alert, x state.AlertOp) state.Alert {
	if a.State != state.AlertRaised || x.AckedAt != 0 || x.ClearedAt != 0 {
		return a
	}
	update := state.Alert{Text: x.Text, Lat: x.Lat, Lon: x.Lon}.Mended()
	a.Text = cmp.Or(update.Text, a.Text)
	if update.Lat != nil {
		a.Lat, a.Lon = update.Lat, update.Lon
	}
	return a
}

// When a press replaces an alert, the sites above must also get the new one. A "call" is a request to take an alert.

// succeedsWithin is how far apart the ops about an alert and its replacement may arrive, including clock errors.
const succeedsWithin = state.Millis(5 * 60_000)

// repeatCalls sends a new alert at once to the sites that we had asked to take the one before it. They
// see the old one end, and would believe that all is well until the new one has climbed.
func (c *Change) repeatCalls(a, old state.Alert) {
	self, calls := c.Self().Number, len(a.Calls)
	askedByOthers := c.askedByOthers(old)
	for _, x := range append(c.leftOutAbove(a, old), old.Calls...) {
		hadOldAlert := x.From == self || slices.Contains(askedByOthers, x.To)
		if hadOldAlert && !a.CallsInvolve(x.To) {
			a.Calls, _ = addCall(a.Calls, state.AlertCall{From: self, To: x.To, At: c.At(), Down: x.Down})
			c.sendToAsked(a, x.To)
		}
	}
	if len(a.Calls) > calls {
		c.saveAlert(a)
	}
}

// leftOutAbove returns a call for each site above that had our old alert through a group which the new one lacks.
func (c *Change) leftOutAbove(a, old state.Alert) (calls []state.AlertCall) {
	self := c.Self().Number
	if a.Unit.Site() != self {
		return nil
	}
	for _, s := range state.SitesAbove(c, self) {
		if c.SharedWith(old.Group, s) && !c.SharedWith(a.Group, s) {
			calls = append(calls, state.AlertCall{From: self, To: s})
		}
	}
	return calls
}

// predecessorOf finds the alert that another site's new alert may continue. Ops don't link the two, and may
// arrive in any order. So it takes the unit's latest alert that is still open, or was just replaced.
func (c *Change) predecessorOf(a state.Alert) (found state.Alert) {
	for _, old := range state.CurrentAlerts(c, c.At()-succeedsWithin) {
		// A replaced alert is cleared by "system". Names from another site end in "@" and that site.
		justReplaced := strings.HasPrefix(old.ClearedBy, "system@") && c.At()-old.ClearedAt < succeedsWithin
		sameCaller := old.Unit == a.Unit && old.Carries == "" && a.Carries == "" // carriers all have one unit
		continued := sameCaller && old.ID != a.ID && (old.State != state.AlertCleared || justReplaced)
		if continued && (found.ID.IsZero() || old.Raised > found.Raised) {
			found = old
		}
	}
	return found
}

// reopenTakenAt raises our alerts anew that were taken at a site which is cut out (revoked): it will send no help.
func (c *Change) reopenTakenAt(s fusion.Site) {
	for _, a := range state.OpenAlerts(c) {
		takenThere := a.State == state.AlertAcknowledged && strings.HasSuffix(a.AckedBy, state.ForeignName("", s))
		if !takenThere || a.Unit.Site() != c.Self().Number || !c.Roomy() {
			continue
		}
		next := c.mendAlert(a)
		next.Pressed = c.At()
		id := c.OpID("taker cut out " + a.ID.String())
		a = c.closeAsReplaced(a, id)
		a.Result = "接警的站点已被断开关系，重新告警" // "the site that took it was cut out, so it is raised anew"
		c.replaceAlert(a, next, id)
		c.relayAlert(a)
		c.saveAlert(a)
	}
}

// These limit an alert's list of presses. Beyond them, a new press is merged with the last one, under the new time.
const (
	maxAlertPresses     = 32
	maxAlertPressOctets = 2 * state.MaxText
)

// notePress adds a further press, or a new text or place, to the timeline of an alert that is about to be saved.
func (c *Change) notePress(a state.Alert) {
	old, there := kv.Get[state.Alert](c, table.Alert.OfID(a.ID))
	pressedHere := a.Presses > old.Presses
	if !there || (!pressedHere && sameTextAndPlace(a, old)) || c.IsTerminal() {
		return
	}
	press := state.AlertPress{At: c.At(), Came: c.At(), Text: state.NewLines(old.Text, a.Text), Lat: a.Lat, Lon: a.Lon}
	if pressedHere && a.Pressed > cmp.Or(old.Pressed, old.Raised) {
		press.At = min(a.Pressed, c.At())
	}
	list, octets := state.AlertPresses(c, old), 0
	for _, x := range list {
		octets += len(x.Text)
	}
	if last := len(list) - 1; len(list) == maxAlertPresses || octets > maxAlertPressOctets {
		press.Text, list = state.AddLine(list[last].Text, press.Text), list[:last]
	}
	c.Save(state.AlertPressesKey(a.ID), append(list, press))
}
