package apply

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// cleanUpExercise ends what an exercise has left open. Alerts that people raised stay: one of them may be
// real, and be the very reason for the end.
func (c *Change) cleanUpExercise(x state.Exercise) {
	target := c.Target // clearAlert overwrites the audit entry's target
	for _, id := range scriptedAlerts(c, x.ID) {
		if c.Roomy() { // the command may still write more
			_ = c.clearAlert(state.AlertChange{ID: id, Result: state.EndedWithExercise}) // fails only if retention has deleted it
		}
	}
	c.Target = target
	var last []func()
	for _, cleanUp := range c.Rules.On.ExerciseCleanUp {
		last = append(last, cleanUp(c, x))
	}
	c.endOrdersOf(x)
	for _, finish := range last {
		finish()
	}
}

// endOrdersOf calls an exercise's orders off.
func (c *Change) endOrdersOf(x state.Exercise) {
	for _, k := range state.SortedKeysOnce(append(state.OpenRollCallKeys(c),
		state.StandingKeys(c, state.StandingOrdersKey())...)) {
		r, _ := kv.Get[state.RollCall](c, k)
		switch {
		case r.Exercise != x.Name || !(r.IsOpenOrder() || r.Stands(c.At())):
		case c.Roomy():
			c.endWithExercise(r)
		default:
			c.tendSoon(r.ID)
		}
	}
}

// endWithExercise writes no message, since everybody learns that the exercise is over.
func (c *Change) endWithExercise(r state.RollCall) { c.endOrder(r, "") }

// scriptedAlerts lists the alerts that an exercise's scenario has raised.
func scriptedAlerts(r kv.Source, exercise fusion.ID) (list []fusion.ID) {
	kv.Each(r, state.InjectsOf(exercise), nil, kv.Ascending, func(_ kv.Key, i state.Inject) bool {
		if i.Kind == state.AlertInject && !i.Object.IsZero() {
			list = append(list, i.Object)
		}
		return true
	})
	return list
}

// declareReal replaces an alert that got an exercise's mark by one without it. As a new alert it sounds again,
// and every site that had the old one learns of it, whatever its release.
func (c *Change) declareReal(k state.IDKey) error {
	old, err := c.alert(k.ID)
	switch {
	case err != nil:
		return err
	case old.State == state.AlertCleared:
		return refuse.Conflict("alert_over", "the alert has ended")
	case old.Exercise == "":
		return nil
	case old.Unit.Site() != c.Self().Number:
		return refuse.Conflict("alert_elsewhere", "only site %d knows whether its alert is real", old.Unit.Site())
	case slices.Contains(scriptedAlerts(c, kv.IDAt(c, state.CurrentExerciseKey())), old.ID):
		return refuse.Conflict("alert_scripted", "the alert is an event of the exercise's scenario")
	}
	c.MadeObject = true
	c.replaceByRealAlert(old, c.Cmd.ID)
	return nil
}

func (c *Change) replaceByRealAlert(old state.Alert, id fusion.ID) {
	actual := old
	actual.Exercise, actual.Pressed = "", cmp.Or(old.Pressed, old.Raised)
	actual.Text = frozenWithoutDoubt(old.Text)
	if c.hasMarkedDrawings(old.Unit) {
		actual.Text = state.AddLine(actual.Text, markedDrawingsNote)
	}
	c.replaceAlert(old, actual, id)
	old, _ = kv.Get[state.Alert](c, table.Alert.OfID(old.ID))
	old.ClearedBy, old.Result = c.Cmd.By, state.MadeReal
	c.saveAlert(old)
}

// markOfOrder returns the mark of a new roll-call or order.
func (c *Change) markOfOrder() string {
	return c.Self().Exercise
}

// markOfIncident returns the mark of a new incident. One that is opened from a real message, alert, call or order is
// real during an exercise too.
func (c *Change) markOfIncident(o state.IncidentOpening) string {
	present := c.Self().Exercise
	if present == "" {
		return present
	}
	id, _ := fusion.ParseID(o.Key)
	var actual bool
	switch o.Kind {
	case state.MessageItem:
		m, there := kv.Get[state.Message](c, table.Message.OfID(id))
		actual = there && m.Exercise == ""
	case state.AlertItem:
		a, there := kv.Get[state.Alert](c, table.Alert.OfID(id))
		actual = there && a.Exercise == ""
	case state.CallItem:
		r, there := kv.Get[state.CallRecord](c, table.Call.OfID(id))
		actual = o.RealCall || (there && r.Exercise == "")
	case state.OrderItem:
		r, there := state.FindRollCall(c, id)
		actual = there && r.Exercise == ""
	}
	if actual {
		return ""
	}
	return present
}

// markOfEntry returns the mark of a new entry of the duty log. Failures are always real, and an incident's
// entries are as real as the incident, whenever they are written.
func (c *Change) markOfEntry(e state.Entry) string {
	if e.Outage() {
		return ""
	}
	if x, there := kv.Get[state.Incident](c, table.Incident.OfID(e.Incident)); there {
		return x.Exercise
	}
	return c.Self().Exercise
}

// InRealDanger reports whether a unit has an open alert without a mark during an exercise. Its messages and reports
// are real then, and so are the answers to it.
func (c *Change) InRealDanger(unit fusion.Number) bool {
	return c.Self().Exercise != "" && c.HasRealAlert(unit)
}

func (c *Change) HasRealAlert(unit fusion.Number) bool {
	return slices.ContainsFunc(state.OpenAlerts(c), func(a state.Alert) bool {
		return a.Exercise == "" && a.Unit == unit
	})
}

// CancellationIDLabel derives a cancellation's ID from its warning's, so that each warning is cancelled once.
const CancellationIDLabel = "exercise over"

// InForceElsewhere reports whether a warning began here, and may still apply at another site. Stopping a
// notice affects only this site.
func InForceElsewhere(n state.Notice) bool {
	beganHere := len(n.Above) == 0 && n.Watched == 0
	sentToOtherSites := len(n.Below) > 0 || n.Escalated
	return n.Kind.Warns() && beganHere && sentToOtherSites && (n.Open() || n.Cause == state.NoticeStopped)
}
