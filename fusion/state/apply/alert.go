package apply

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// An alert is a call for help: somebody has pressed SOS. It is raised, then acknowledged ("taken") by a dispatcher, and
// at last cleared. While nobody takes it, it escalates by stages: first within the site, then to the sites above.

// AlertSubject declares the commands, events and ops of alerts.
func AlertSubject() Subject {
	return Subject{
		Commands: Commands{
			command.AlertRaise: OnCommand[state.Alert]{
				Run: (*Change).raiseAlert, Class: Holdable, Reserve: AlertReserveUse,
			},
			command.AlertAck: OnCommand[state.AlertChange]{
				Run: (*Change).ackAlert, Audit: "alert.acknowledge", Class: Holdable, Reserve: AlertReserveUse,
				UsesNew: alertChangeUsesNew,
			},
			command.AlertClear: OnCommand[state.AlertChange]{
				Run: (*Change).clearSeenPresses, Audit: "alert.clear", Class: Holdable, Reserve: AlertReserveUse,
				UsesNew: alertChangeUsesNew,
			},
			command.AlertEscalate: OnCommand[state.AlertChange]{
				Run: (*Change).escalateAlert, Class: FollowUp, Reserve: AlertReserveUse, UsesNew: alertChangeUsesNew,
			},
			command.AlertReal: OnCommand[state.IDKey]{
				Run: (*Change).declareReal, Audit: "exercise.real", Reserve: UseWholeReserve,
				Class: Holdable,
			},
			command.AlertPlay: OnCommand[state.AlertChange]{
				Run: (*Change).declarePlay, IsNew: true, Audit: "exercise.play", Reserve: UseWholeReserve,
				Class: Holdable,
			},
		},
		Events: Events{"alert": EventOf[state.Alert]},
		Ops: Ops{
			op.AlertChanged: OnOp[state.AlertOp]{
				Claim:    alertOpClaim,
				FromSite: (*Change).takeAlert, FromTerminal: (*Change).alertOfTerminal,
				FromHome: (*Change).alertFromHome, Vital: true,
				Brings: RefBy(func(x state.AlertOp) string { return state.AlertRef(x.Alert) }),
			},
			op.AlertClimbed: OnOp[callsOp]{Claim: callsOp.claim, FromSite: (*Change).takeCalls, Vital: true},
		},
		Again: Resenders{
			"alert": Resend(table.Alert.OfID, (*Change).alertAgain),
			"calls": Resend(table.Alert.OfID, (*Change).callsAgain),
		},
		Retention: RetainBy(MessageAge, (*Change).retainAlerts, alertsBefore),
	}
}

// parentStage is the stage at which the parent site is asked. Each further stage asks a site above that.
const parentStage = 3

// raiseAlert opens an alert. Bad details are left out instead of refused, and a further press of
// a device's key is added to the device's open alert.
func (c *Change) raiseAlert(a state.Alert) error {
	if a.ID.IsZero() {
		a.ID = c.Cmd.ID
	}
	c.Target = a.ID.String()
	if a.ID != c.Cmd.ID {
		return refuse.Bad("bad_id", "an alert's ID is its request ID")
	}
	if old, there := kv.Get[state.Alert](c, table.Alert.OfID(a.ID)); there && old.Unit == a.Unit {
		return nil // a site above has returned it after a restore, and now the phone repeats it
	}
	person := a.PersonInNeed() // mending drops a number that is only in the address book
	a = c.mendAlert(a)
	if a.Raised <= 0 {
		a.Raised = c.At()
	}
	c.markAlert(&a)
	raised := state.Alert{ID: a.ID, Unit: a.Unit, By: c.Cmd.By, Group: a.Group, Text: a.Text, Lat: a.Lat, Lon: a.Lon,
		State: state.AlertRaised, Raised: a.Raised, Exercise: a.Exercise, Device: a.Device, Came: min(max(a.Came, 0), c.At())}
	if old, there := c.alertOfDevice(raised); there {
		c.gather(old, raised)
		return nil
	}
	c.MadeObject = true
	c.openPersonsAlert(raised, person)
	return nil
}

// mendAlert repairs bad fields, and removes a group that has ended. An alert without a unit gets the number of the
// site's duty room, so that it can be escalated to the sites above.
func (c *Change) mendAlert(a state.Alert) state.Alert {
	if !kv.Has(c, table.Group.Of(a.Group)) {
		a.Group = 0
	}
	if !a.Unit.Addressable() {
		a.Unit = fusion.NewNumber(c.Self().Number, 0)
	}
	return a.Mended()
}

func (c *Change) openAlert(a state.Alert) {
	c.Set(table.AlertTime.At(int64(a.Raised), a.ID), kv.Present)
	c.Set(table.AlertOpen.OfID(a.ID), kv.Present)
	c.relayAlert(a)
	c.saveAlert(a)
}

// saveAlert stores an alert, and updates all that depends on it: its list of presses, its quiet copy, and the index of
// ended alerts. Other subjects learn of its end by a hook.
func (c *Change) saveAlert(a state.Alert) {
	c.notePress(a)
	c.updateCopy(a)
	c.dropCopy(a)
	c.Save(table.Alert.OfID(a.ID), a)
	c.indexEnded(a)
	c.Emit("alert", a.ID.String(), a)
	if a.State == state.AlertCleared && a.Into.IsZero() {
		c.Rules.On.AlertEnded.Run(c, a)
	}
}

func (c *Change) alert(id fusion.ID) (state.Alert, error) {
	c.Target = id.String()
	a, there := kv.Get[state.Alert](c, table.Alert.OfID(id))
	if !there {
		return a, refuse.Missing("alert_unknown", "no alert %s", id)
	}
	return a, nil
}

// ackAlert records the dispatcher who took the alert. A second acknowledgement changes nothing.
func (c *Change) ackAlert(x state.AlertChange) error {
	a, err := c.alert(x.ID)
	if err != nil || a.State != state.AlertRaised {
		return err
	}
	// A node without a quorum hands its commands in late. Its dispatcher can't have seen a press that came since.
	if c.IsHandedIn() && !c.IsProvisional() && a.Pressed > c.At() {
		return refuse.Conflict("alert_pressed_again", "the caller has pressed again since it was taken at another node")
	}
	if x.Position != 0 {
		if _, err := c.position(x.Position); err != nil {
			return err
		}
	}
	a.State, a.AckedAt, a.AckedBy, a.AckedPos = state.AlertAcknowledged, c.At(), c.Cmd.By, x.Position
	c.relayAlert(a)
	c.saveAlert(a)
	return nil
}

func (c *Change) clearAlert(x state.AlertChange) error {
	a, err := c.alert(x.ID)
	if err != nil {
		return err
	}
	if a.State == state.AlertCleared {
		c.Rules.On.AlertEndedAgain.Run(c, x)
		return nil
	}
	if err := cmp.Or(state.CheckText(x.Result), a.CheckSeen(x)); err != nil {
		return err
	}
	a.State, a.ClearedAt, a.ClearedBy, a.Result = state.AlertCleared, c.At(), c.Cmd.By, x.Result
	c.Delete(table.AlertOpen.OfID(a.ID))
	c.relayAlert(a)
	c.saveAlert(a)
	return nil
}

// TakeAlert acknowledges and returns an alert as part of another command, whose audit target it keeps.
func (c *Change) TakeAlert(id fusion.ID) state.Alert {
	defer func(target string) { c.Target = target }(c.Target)
	_ = c.ackAlert(state.AlertChange{ID: id}) // if it is refused, the alert goes on sounding
	a, _ := c.alert(id)
	return a
}

// EndAlert clears an alert with a result that the caller has checked.
func (c *Change) EndAlert(id fusion.ID, result string) {
	_ = c.clearAlert(state.AlertChange{ID: id, Result: result}) // fails only if retention has deleted it
}

func (c *Change) escalateAlert(x state.AlertChange) error {
	a, err := c.alert(x.ID)
	if err != nil {
		return err
	}
	if x.Stage > parentStage+state.MaxAbove {
		return refuse.Bad("bad_stage", "an alert escalates to stage %d at most", parentStage+state.MaxAbove)
	}
	if a.State != state.AlertRaised || x.Stage <= a.Stage {
		return nil
	}
	a.Stage = x.Stage
	if a.Stage >= parentStage {
		a = c.climb(a) // asks the next site above
	}
	c.saveAlert(a)
	return nil
}

func namesPress(x state.AlertChange) bool         { return x.Presses != 0 || !x.Press.IsZero() }
func alertChangeUsesNew(x state.AlertChange) bool { return namesPress(x) }

// AlertReserveUse says how much of a full disk's reserve an alert's command may use. The system's own
// commands may use all of it: a gateway's air time already limits how many alarms it can raise.
func AlertReserveUse(cmd command.Command) ReserveUse {
	if cmd.By == "system" {
		return WholeReserve
	}
	return ReserveShare
}

// isOpenAlert returns the filter that makes retention skip an open alert, however old it is.
func isOpenAlert(r kv.Source) func(kv.Key) bool {
	return func(k kv.Key) bool { return kv.Has(r, table.AlertOpen.OfID(k.LastID())) }
}

func (c *Change) retainAlerts(until state.Millis, limit *int) {
	c.EachUntil(table.AlertTime, int64(until-1), limit, isOpenAlert(c), func(k kv.Key) {
		if a, there := kv.Get[state.Alert](c, table.Alert.OfID(k.LastID())); there {
			c.dropAlert(a)
		}
	})
}

func (c *Change) dropAlert(a state.Alert) {
	c.forgetEnded(a)
	c.Delete(table.Alert.OfID(a.ID), table.AlertTime.At(int64(a.Raised), a.ID), table.AlertOpen.OfID(a.ID),
		state.AlertPressesKey(a.ID))
	c.LeaveTombstone(a.ID)
	c.EmitDeleted("alert", a.ID.String())
}

func alertsBefore(r kv.Source, until state.Millis, limit int) []kv.Key {
	return kv.Until(r, table.AlertTime, int64(until-1), limit, isOpenAlert(r))
}

func HasOpenAlert(r kv.Source, unit fusion.Number) bool {
	return slices.ContainsFunc(state.OpenAlerts(r), func(a state.Alert) bool { return a.Unit == unit })
}

// An alert that has just ended may have been raised long ago, so ended alerts are also indexed by their end.
// endedIndexedFor is how long an alert stays in that index at least.
const endedIndexedFor = state.Millis(24 * 3600_000)

func endedAlertKey(a state.Alert) kv.Key { return table.AlertEnded.At(int64(a.ClearedAt), a.ID) }

// indexEnded adds a cleared alert to that index, and drops a few entries that are too old.
func (c *Change) indexEnded(a state.Alert) {
	if a.State != state.AlertCleared {
		return
	}
	const droppedAtOnce = 8
	c.Delete(kv.Until(c, table.AlertEnded, int64(c.At()-endedIndexedFor), droppedAtOnce, nil)...)
	c.Set(endedAlertKey(a), kv.Present)
}

func (c *Change) forgetEnded(a state.Alert) {
	if k := endedAlertKey(a); kv.Has(c, k) {
		c.Delete(k)
	}
}
