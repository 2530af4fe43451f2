package state

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// An alert is a call for help: somebody has pressed SOS. It is raised, then acknowledged by the dispatcher who takes
// it, and at last cleared. While nobody takes it, it escalates by stages, from parentStage on to the sites above.

// alertSubject declares the commands, events and ops of alerts.
func alertSubject() subject {
	return subject{
		commands: commands{
			command.AlertRaise: onCommand[Alert]{
				run: (*change).raiseAlert, class: Holdable, reserve: alertReserveUse,
			},
			command.AlertAck: onCommand[AlertChange]{
				run: (*change).ackAlert, audit: "alert.acknowledge", class: Holdable, reserve: alertReserveUse,
				usesNew: AlertChange.usesNew,
			},
			command.AlertClear: onCommand[AlertChange]{
				run: (*change).clearSeenPresses, audit: "alert.clear", class: Holdable, reserve: alertReserveUse,
				usesNew: AlertChange.usesNew,
			},
			command.AlertEscalate: onCommand[AlertChange]{
				run: (*change).escalateAlert, class: FollowUp, reserve: alertReserveUse, usesNew: AlertChange.usesNew,
			},
			command.AlertReal: onCommand[IDKey]{
				run: (*change).declareReal, audit: "exercise.real", reserve: wholeReserve,
				class: Holdable,
			},
			command.AlertPlay: onCommand[AlertChange]{
				run: (*change).declarePlay, isNew: true, audit: "exercise.play", reserve: wholeReserve,
				class: Holdable,
			},
		},
		events: events{"alert": eventOf[Alert]},
		ops: ops{
			op.AlertChanged: onOp[alertOp]{
				claim:    alertOp.claim,
				fromSite: (*change).takeAlert, fromTerminal: (*change).alertOfTerminal,
				fromHome: (*change).alertFromHome, vital: true,
				brings: refBy(func(x alertOp) string { return alertRef(x.Alert) }),
			},
			op.AlertClimbed: onOp[callsOp]{claim: callsOp.claim, fromSite: (*change).takeCalls, vital: true},
		},
		again: resenders{
			"alert": resend(tAlert.OfID, (*change).alertAgain),
			"calls": resend(tAlert.OfID, (*change).callsAgain),
		},
		retention: retainBy(messageAge, (*change).retainAlerts, alertsBefore),
	}
}

func (x AlertChange) namesPress() bool { return x.Presses != 0 || !x.Press.IsZero() }
func (x AlertChange) usesNew() bool    { return x.namesPress() }

// parentStage is the stage at which the parent site is asked. Each further stage asks a site above that.
const parentStage = 3

// raiseAlert opens an alert. Bad details are left out instead of refused, and a further press of
// a device's key is added to the device's open alert.
func (c *change) raiseAlert(a Alert) error {
	if a.ID.IsZero() {
		a.ID = c.cmd.ID
	}
	c.target = a.ID.String()
	if a.ID != c.cmd.ID {
		return bad("bad_id", "an alert's ID is its request ID")
	}
	if old, there := kv.Get[Alert](c, tAlert.OfID(a.ID)); there && old.Unit == a.Unit {
		return nil // a site above has returned it after a restore, and now the phone repeats it
	}
	a = c.mendAlert(a)
	if a.Raised <= 0 {
		a.Raised = c.at()
	}
	c.markAlert(&a)
	raised := Alert{ID: a.ID, Unit: a.Unit, By: c.cmd.By, Group: a.Group, Text: a.Text, Lat: a.Lat, Lon: a.Lon,
		State: AlertRaised, Raised: a.Raised, Exercise: a.Exercise, Device: a.Device, Came: min(max(a.Came, 0), c.at())}
	if old, there := c.alertOfDevice(raised); there {
		c.gather(old, raised)
		return nil
	}
	c.madeObject = true
	c.openAlert(raised)
	return nil
}

// openAlert stores a new alert, and tells the other sites.
func (c *change) openAlert(a Alert) {
	c.Set(tAlertTime.At(int64(a.Raised), a.ID), kv.Present)
	c.Set(tAlertOpen.OfID(a.ID), kv.Present)
	c.relayAlert(a)
	c.saveAlert(a)
}

// saveAlert stores an alert, and brings in step all that follows from it: its presses, the copy that the parent site
// watches, the list of alerts that ended lately, and the caller's "need help" under a warning.
func (c *change) saveAlert(a Alert) {
	c.notePress(a)
	c.updateCopy(a)
	c.dropCopy(a)
	c.Save(tAlert.OfID(a.ID), a)
	c.indexEnded(a)
	c.emit("alert", a.ID.String(), a)
	if a.State == AlertCleared && a.Into.IsZero() {
		c.endNeedForHelp(a)
	}
}

func (c *change) alert(id fusion.ID) (Alert, error) {
	c.target = id.String()
	a, there := kv.Get[Alert](c, tAlert.OfID(id))
	if !there {
		return a, missing("alert_unknown", "no alert %s", id)
	}
	return a, nil
}

// ackAlert records the dispatcher who took the alert. A second acknowledgement changes nothing.
func (c *change) ackAlert(x AlertChange) error {
	a, err := c.alert(x.ID)
	if err != nil || a.State != AlertRaised {
		return err
	}
	if c.isHandedIn() && !c.isProvisional() && a.Pressed > c.at() {
		return conflict("alert_pressed_again", "the caller has pressed again since it was taken at another node")
	}
	if x.Position != 0 {
		if _, err := c.position(x.Position); err != nil {
			return err
		}
	}
	a.State, a.AckedAt, a.AckedBy, a.AckedPos = AlertAcknowledged, c.at(), c.cmd.By, x.Position
	c.relayAlert(a)
	c.saveAlert(a)
	return nil
}

func (c *change) clearAlert(x AlertChange) error {
	a, err := c.alert(x.ID)
	if err != nil || a.State == AlertCleared {
		return err
	}
	if err := cmp.Or(checkText(x.Result), a.CheckSeen(x)); err != nil {
		return err
	}
	a.State, a.ClearedAt, a.ClearedBy, a.Result = AlertCleared, c.at(), c.cmd.By, x.Result
	c.Delete(tAlertOpen.OfID(a.ID))
	c.relayAlert(a)
	c.saveAlert(a)
	return nil
}

// escalateAlert raises the stage of an alert that nobody has taken.
func (c *change) escalateAlert(x AlertChange) error {
	a, err := c.alert(x.ID)
	if err != nil {
		return err
	}
	if x.Stage > parentStage+maxAbove {
		return bad("bad_stage", "an alert escalates to stage %d at most", parentStage+maxAbove)
	}
	if a.State != AlertRaised || x.Stage <= a.Stage {
		return nil
	}
	a.Stage = x.Stage
	if a.Stage >= parentStage {
		a = c.climb(a) // asks the next site above
	}
	c.saveAlert(a)
	return nil
}

func (c *change) dropAlert(a Alert) {
	c.forgetEnded(a)
	c.Delete(tAlert.OfID(a.ID), tAlertTime.At(int64(a.Raised), a.ID), tAlertOpen.OfID(a.ID), alertPressesKey(a.ID))
	c.leaveTombstone(a.ID)
	c.emitDeleted("alert", a.ID.String())
}

// alertReserveUse says how much of a full disk's reserve an alert's command may use. The system's own
// commands may use all of it: a gateway's air time already limits how many alarms it can raise.
func alertReserveUse(cmd command.Command) ReserveUse {
	if cmd.By == "system" {
		return WholeReserve
	}
	return ReserveShare
}

func isOpenAlert(r kv.Source) func(kv.Key) bool {
	return func(k kv.Key) bool { return kv.Has(r, tAlertOpen.OfID(k.LastID())) }
}

// retainAlerts deletes cleared alerts. An open one stays, however old.
func (c *change) retainAlerts(until Millis, limit *int) {
	c.EachUntil(tAlertTime, int64(until-1), limit, isOpenAlert(c), func(k kv.Key) {
		if a, there := kv.Get[Alert](c, tAlert.OfID(k.LastID())); there {
			c.dropAlert(a)
		}
	})
}

func alertsBefore(r kv.Source, until Millis, limit int) []kv.Key {
	return kv.Until(r, tAlertTime, int64(until-1), limit, isOpenAlert(r))
}

func hasOpenAlert(r kv.Source, unit fusion.Number) bool {
	return slices.ContainsFunc(openAlerts(r), func(a Alert) bool { return a.Unit == unit })
}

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
