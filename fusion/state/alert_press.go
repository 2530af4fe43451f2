package state

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// A device has at most one open alert, however often its key is pressed: see Alerts in DESIGN.md.

const (
	keptPresses = 16 // request IDs of further presses that an alert keeps
	soundStage  = 1  // the stage at which every console sounds
	dutyStage   = 2  // the last stage within a site

	// pressedAgain is the result of an alert that was replaced by a new one.
	pressedAgain = "再次求救，已并入新的告警" // "called for help again; merged into a new alert"
	carriedAgain = "有新情况，已并入新的告警" // "there is news; merged into a new alert"
)

// Holds reports whether a request raised the alert, or is one of the latest that were gathered into it.
func (a Alert) Holds(request fusion.ID) bool {
	return a.ID == request || slices.Contains(a.Gathered, request)
}

// LastPress returns the request ID of the latest press that has come.
func (a Alert) LastPress() fusion.ID {
	if len(a.Gathered) == 0 {
		return a.ID
	}
	return a.Gathered[len(a.Gathered)-1]
}

// CheckSeen refuses to end an open alert for somebody who hasn't seen all its presses. The count reveals one that
// another node has put before the last, and one at another site, whose ID doesn't come here.
func (a Alert) CheckSeen(x AlertChange) error {
	unseen := (!x.Press.IsZero() && x.Press != a.LastPress()) || (x.Presses != 0 && a.Presses > x.Presses)
	if unseen && a.State != AlertCleared {
		return conflict("alert_pressed_again", "the caller has called for help again; read the alert first")
	}
	return nil
}

// AlertOfRequest returns the alert that holds a request. A gathered request is only found among the open alerts
// and those that ended within the last day.
func (v *View) AlertOfRequest(request fusion.ID) (Alert, error) {
	a, notFound := v.Alert(request)
	if notFound == nil {
		return a, nil
	}
	current, err := kv.Ask(v.r, func(r kv.Source) []Alert { return append(openAlerts(r), currentAlerts(r, 0)...) })
	for _, a := range current {
		if a.Holds(request) {
			return a, nil
		}
	}
	return a, cmp.Or(err, notFound)
}

// alertOfDevice finds the open alert of the device that a press came from. A real call for help is never
// gathered with one of an exercise.
func (c *change) alertOfDevice(press Alert) (Alert, bool) {
	if press.Device == "" {
		return Alert{}, false
	}
	restore := c.lastRestore()
	for _, a := range openAlerts(c) {
		// An alert that a site above has returned names no device.
		returned := a.Device == "" && a.Raised < restore.At && a.Came >= restore.At && c.awaitsReturns(c.place().Parent)
		if (a.Device == press.Device || returned) && a.Unit == press.Unit && a.Exercise == press.Exercise {
			a.Device = press.Device
			return a, true
		}
	}
	return Alert{}, false
}

// gather adds a press to the open alert of its device, and lets it sound again.
func (c *change) gather(old, press Alert) {
	a := old.withPress(press)
	otherGroup := press.Group != 0 && press.Group != old.Group
	// A terminal waits for the outcome of each press, so none of their IDs may be dropped.
	full := len(old.Gathered) == keptPresses && c.isOurTerminal(old.Unit)
	if old.State != AlertRaised || otherGroup || full {
		a.Group, c.madeObject = press.Group, true
		c.replaceAlert(old, a, press.ID)
		return
	}
	excess := max(0, len(old.Gathered)+1-keptPresses)
	a.Gathered = append(slices.Clone(old.Gathered[excess:]), press.ID)
	a.Stage = max(a.Stage, soundStage)
	if !a.sameTextAndPlace(old) {
		c.spreadAlert(a, 0, false) // to all sites concerned
	}
	c.saveAlert(a)
}

// withPress returns the alert after one more press. A press that was delayed doesn't replace a newer place.
func (a Alert) withPress(press Alert) Alert {
	latest := cmp.Or(a.Pressed, a.Raised)
	if press.Lat != nil && (a.Lat == nil || press.Raised >= latest) {
		a.Lat, a.Lon = press.Lat, press.Lon
	}
	a.Presses, a.Pressed = max(a.Presses, 1)+1, max(latest, press.Raised) // Presses is 0 after a single press
	a.Text = AddLine(a.Text, press.Text)
	return a
}

// AddLine appends a line to an alert's text unless it is there already. The oldest lines make room for it.
func AddLine(text, line string) string {
	if strings.Contains(text, line) {
		return text
	}
	for text != "" && len(text)+1+len(line) > MaxText {
		_, text, _ = strings.Cut(text, "\n")
	}
	if text == "" {
		return line
	}
	return text + "\n" + line
}

// addLines returns a later text as it is, unless it lacks lines of the earlier one and has room for them.
func addLines(earlier, later string) string {
	if strings.HasPrefix(later, earlier) || len(earlier)+len(later) >= MaxText {
		return later
	}
	for line := range strings.SplitSeq(later, "\n") {
		earlier = AddLine(earlier, line)
	}
	return earlier
}

func (a Alert) sameTextAndPlace(b Alert) bool {
	if a.Lat == nil || b.Lat == nil {
		return a.Text == b.Text && a.Lat == b.Lat
	}
	return a.Text == b.Text && *a.Lat == *b.Lat && *a.Lon == *b.Lon
}

// replaceAlert opens a new alert in place of an old one. An alert's state only advances between sites, so one
// that was taken can't be raised again under its own ID.
func (c *change) replaceAlert(old, a Alert, id fusion.ID) {
	next := Alert{ID: id, Unit: a.Unit, By: a.By, Group: a.Group, Text: a.Text, Lat: a.Lat, Lon: a.Lon,
		State: AlertRaised, Raised: a.Pressed, Came: c.at(), Stage: soundStage, Exercise: a.Exercise,
		Device: a.Device, Presses: a.Presses, Pressed: a.Pressed, First: cmp.Or(old.First, old.Raised),
		Carries: a.Carries}
	if old.State == AlertRaised { // pressing again must not delay the escalation
		next.Came, next.Stage = cmp.Or(old.Came, old.Raised), min(max(old.Stage, soundStage), dutyStage)
	}
	c.openAlert(next)
	c.repeatCalls(next, old)
	c.keepHelpers(old.ID, id)
	// Every open incident that lists the old alert gets the new one too.
	for _, k := range kv.Keys(c, tIncidentOpen.Key(), noLimit) {
		item := IncidentItem{Incident: k.LastID(), Kind: AlertItem, Key: old.ID.String()}
		if item, filed := kv.Get[IncidentItem](c, item.key()); filed {
			item.Key = id.String()
			c.addToIncident(item)
		}
	}
	if old.State != AlertCleared {
		old = c.closeAsReplaced(old, id)
		c.relayAlert(old)
		c.saveAlert(old)
	}
}

// closeAsReplaced closes an alert, and notes which one replaces it.
func (c *change) closeAsReplaced(a Alert, next fusion.ID) Alert {
	a.State, a.ClearedAt, a.ClearedBy, a.Result, a.Into = AlertCleared, c.at(), "system", pressedAgain, next
	if a.OfZone() {
		a.Result = zoneAlertedAgain
	} else if a.Carries != "" {
		a.Result = carriedAgain
	}
	c.Delete(tAlertOpen.OfID(a.ID))
	return a
}

// unseenBeforeEnd is how long before the end of an untaken alert a press counts as unseen, if the end names none.
// Another site isn't told of a press without news, and a console holds the end back for a while.
const unseenBeforeEnd = Millis(60_000)

// clearSeenPresses ends an alert. An end that names no press isn't refused, since older programs can't name one.
// Instead, a further press that has only just come sounds anew.
func (c *change) clearSeenPresses(x AlertChange) error {
	before, _ := kv.Get[Alert](c, tAlert.OfID(x.ID))
	if err := c.clearAlert(x); err != nil {
		return err
	}
	if x.namesPress() || before.State != AlertRaised || len(before.Gathered) == 0 || !isUpgraded(c) {
		return nil
	}
	if presses := alertPresses(c, before); c.at()-presses[len(presses)-1].Came < unseenBeforeEnd {
		cleared, _ := kv.Get[Alert](c, tAlert.OfID(x.ID))
		c.raiseAnew(cleared)
	}
	return nil
}

// keepLaterPress raises an alert anew if another site took or cleared it without having seen its latest press:
// before that was made, or while it was on its way.
func (c *change) keepLaterPress(before, a Alert, onItsWay bool) {
	acted := cmp.Or(a.AckedAt, a.ClearedAt)
	if a.AckedAt == 0 && len(a.Gathered) > 0 && isUpgraded(c) {
		acted -= unseenBeforeEnd
	}
	if before.State != AlertRaised || a.State == AlertRaised || (a.Pressed <= acted && !onItsWay) {
		return
	}
	c.raiseAnew(a)
}

// raiseAnew opens an alert for the latest press of one that was taken or cleared.
func (c *change) raiseAnew(a Alert) {
	next := a
	if !kv.Has(c, tGroup.Of(a.Group)) {
		next.Group = 0
	}
	c.replaceAlert(a, next, c.opID("pressed again "+a.ID.String()))
}

// takePress applies a further press, and passes it on to the sites that we have asked to take the alert. A site on the
// way up is believed unless the unit's own site tells us, whose word may be newer.
func (c *change) takePress(before Alert, x alertOp, from fusion.Site) Alert {
	self, home := c.self().Number, before.Unit.Site()
	askedUs := func(s fusion.Site) bool {
		return slices.ContainsFunc(before.Calls, func(call AlertCall) bool { return call.From == s && call.To == self })
	}
	if c.isReturnedAlert(x, from) {
		return c.takeLostPresses(before, x, from)
	}
	if from != home && (!askedUs(from) || askedUs(home) || before.Group != 0) {
		return before
	}
	if overtaken := x.Text != before.Text && strings.HasPrefix(before.Text, x.Text); overtaken && treeOf(c).Members.Has(home) {
		return before
	}
	a := before.updatedBy(x)
	if treeOf(c).Members.Has(home) { // a restore there may have lost lines that we have
		a.Text = addLines(before.Text, a.Text)
	}
	if !a.sameTextAndPlace(before) && isUpgraded(c) { // so that an end here must have seen it
		a.Presses = max(a.Presses, 1) + 1
	}
	for _, call := range a.Calls {
		if call.From == self && !a.sameTextAndPlace(before) {
			c.sendToAsked(a, call.To)
		}
	}
	return a
}

// updatedBy returns another site's open alert with the place and the text of its latest press.
func (a Alert) updatedBy(x alertOp) Alert {
	if a.State != AlertRaised || x.AckedAt != 0 || x.ClearedAt != 0 {
		return a
	}
	update := Alert{Text: x.Text, Lat: x.Lat, Lon: x.Lon}.Mended()
	a.Text = cmp.Or(update.Text, a.Text)
	if update.Lat != nil {
		a.Lat, a.Lon = update.Lat, update.Lon
	}
	return a
}

// A further press of the key may close an alert and open a new one, its successor. A call below is an AlertCall,
// which asks a site above to take an alert.

// succeedsWithin is how far apart the ops about an alert and its successor may arrive, clocks' errors included.
const succeedsWithin = Millis(5 * 60_000)

// repeatCalls sends a new alert at once to the sites above that we had asked to take the one before it. They
// see the old one end, and would believe that all is well until the new one has climbed.
func (c *change) repeatCalls(a, old Alert) {
	self, calls := c.self().Number, len(a.Calls)
	further := c.askedByOthers(old)
	for _, x := range append(c.leftOutAbove(a, old), old.Calls...) {
		if (x.From != self && !slices.Contains(further, x.To)) || a.callsInvolve(x.To) {
			continue
		}
		a.Calls, _ = addCall(a.Calls, AlertCall{From: self, To: x.To, At: c.at()})
		c.sendToAsked(a, x.To)
	}
	if len(a.Calls) > calls {
		c.saveAlert(a)
	}
}

// leftOutAbove returns a call for each site above that had our old alert through a group which the new one lacks.
func (c *change) leftOutAbove(a, old Alert) (calls []AlertCall) {
	self := c.self().Number
	if a.Unit.Site() != self {
		return nil
	}
	for _, s := range sitesAbove(c, self) {
		if c.sharedWith(old.Group, s) && !c.sharedWith(a.Group, s) {
			calls = append(calls, AlertCall{From: self, To: s})
		}
	}
	return calls
}

// predecessorOf finds the alert that another site's new alert may continue. Ops don't link the two, and may
// arrive in any order. So it takes the unit's latest alert that is still open, or was just replaced.
func (c *change) predecessorOf(a Alert) (found Alert) {
	for _, old := range currentAlerts(c, c.at()-succeedsWithin) {
		// A replaced alert is cleared by "system". Names from another site end in "@" and that site.
		justReplaced := strings.HasPrefix(old.ClearedBy, "system@") && c.at()-old.ClearedAt < succeedsWithin
		sameCaller := old.Unit == a.Unit && old.Carries == "" && a.Carries == "" // carriers all have one unit
		continued := sameCaller && old.ID != a.ID && (old.State != AlertCleared || justReplaced)
		if continued && (found.ID.IsZero() || old.Raised > found.Raised) {
			found = old
		}
	}
	return found
}

// reopenTakenAt raises our alerts anew that were taken at a site which is now cut out: nobody there will help.
func (c *change) reopenTakenAt(s fusion.Site) {
	for _, a := range openAlerts(c) {
		takenThere := a.State == AlertAcknowledged && strings.HasSuffix(a.AckedBy, foreignName("", s))
		if !takenThere || a.Unit.Site() != c.self().Number || !c.Roomy() {
			continue
		}
		next := c.mendAlert(a)
		next.Pressed = c.at()
		id := c.opID("taker cut out " + a.ID.String())
		a = c.closeAsReplaced(a, id)
		a.Result = "接警的站点已被断开关系，重新告警" // "the site that took it was cut out, so it is raised anew"
		c.replaceAlert(a, next, id)
		c.relayAlert(a)
		c.saveAlert(a)
	}
}

// A further press changes an open alert's text and place. A review must tell when each was known.

// AlertPress is what one press has added to an alert.
type AlertPress struct {
	At   Millis   `cbor:"1,keyasint"` // of a further press at another site only the arrival is known
	Came Millis   `cbor:"2,keyasint"`
	Text string   `cbor:"3,keyasint,omitempty"` // the new lines
	Lat  *float64 `cbor:"4,keyasint,omitempty"`
	Lon  *float64 `cbor:"5,keyasint,omitempty"`
}

// Beyond these limits a press takes the one before it in, so nothing is dated too early.
const (
	maxAlertPresses     = 32
	maxAlertPressOctets = 2 * MaxText
)

func alertPressesKey(id fusion.ID) kv.Key { return tTimeline.Named("p").ID(id) }

func (a Alert) firstPress() AlertPress {
	return AlertPress{At: a.Raised, Came: cmp.Or(a.Came, a.Raised), Text: a.Text, Lat: a.Lat, Lon: a.Lon}
}

// notePress adds a further press, or a new text or place, to the timeline of an alert that is about to be saved.
func (c *change) notePress(a Alert) {
	old, there := kv.Get[Alert](c, tAlert.OfID(a.ID))
	pressedHere := a.Presses > old.Presses
	if !there || (!pressedHere && a.sameTextAndPlace(old)) || c.isTerminal() {
		return
	}
	press := AlertPress{At: c.at(), Came: c.at(), Text: NewLines(old.Text, a.Text), Lat: a.Lat, Lon: a.Lon}
	if pressedHere && a.Pressed > cmp.Or(old.Pressed, old.Raised) {
		press.At = min(a.Pressed, c.at())
	}
	list, octets := alertPresses(c, old), 0
	for _, x := range list {
		octets += len(x.Text)
	}
	if last := len(list) - 1; len(list) == maxAlertPresses || octets > maxAlertPressOctets {
		press.Text, list = AddLine(list[last].Text, press.Text), list[:last]
	}
	c.Save(alertPressesKey(a.ID), append(list, press))
}

// NewLines returns the lines of an alert's text that an earlier text lacks.
func NewLines(earlier, text string) string {
	isOld := func(line string) bool { return strings.Contains(earlier, line) }
	return strings.Join(slices.DeleteFunc(strings.Split(text, "\n"), isOld), "\n")
}

func alertPresses(r kv.Source, a Alert) []AlertPress {
	if list, _ := kv.Get[[]AlertPress](r, alertPressesKey(a.ID)); len(list) > 0 {
		return list
	}
	return []AlertPress{a.firstPress()}
}

// AlertPresses lists an alert's presses, from the one that raised it.
func (v *View) AlertPresses(a Alert) ([]AlertPress, error) {
	return kv.Ask(v.r, func(r kv.Source) []AlertPress { return alertPresses(r, a) })
}
