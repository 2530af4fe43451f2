package state

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/warning"
)

// EndedWithExercise is the result of a scripted alert that was still open when its exercise ended.
const EndedWithExercise = "演练结束" // "exercise ended"

// cleanUpExercise ends what an exercise has left open. Alerts that people raised stay: one of them may be
// real, and be the very reason for the end.
func (c *change) cleanUpExercise(x Exercise) {
	target := c.target // clearAlert overwrites the audit entry's target
	for _, id := range scriptedAlerts(c, x.ID) {
		if c.Roomy() { // the command may still write more
			_ = c.clearAlert(AlertChange{ID: id, Result: EndedWithExercise}) // fails only if retention has deleted it
		}
	}
	c.target = target
	cancelled := c.cancelExerciseWarnings(x)
	c.endOrdersOf(x)
	for _, l := range cancelled { // late, since long lists may reach the command's write limit
		c.listUnreached(l)
	}
	limit := maxExpire
	c.endAnnotations(c.at(), &limit)
}

// endOrdersOf calls an exercise's orders off.
func (c *change) endOrdersOf(x Exercise) {
	for _, k := range sortedKeysOnce(append(openRollCallKeys(c), standingKeys(c, standingOrdersKey())...)) {
		r, _ := kv.Get[RollCall](c, k)
		switch {
		case r.Exercise != x.Name || !(r.IsOpenOrder() || r.Stands(c.at())):
		case c.Roomy():
			c.endWithExercise(r)
		default:
			c.tendSoon(r.ID)
		}
	}
}

// endWithExercise writes no message, since everybody learns that the exercise is over.
func (c *change) endWithExercise(r RollCall) { c.endOrder(r, "") }

// scriptedAlerts lists the alerts that an exercise's scenario has raised.
func scriptedAlerts(r kv.Source, exercise fusion.ID) (list []fusion.ID) {
	kv.Each(r, injectsOf(exercise), nil, ascending, func(_ kv.Key, i Inject) bool {
		if i.Kind == AlertInject && !i.Object.IsZero() {
			list = append(list, i.Object)
		}
		return true
	})
	return list
}

// declareReal replaces an alert that got an exercise's mark by one without it. As a new alert it sounds again,
// and every site that had the old one learns of it, whatever its release.
func (c *change) declareReal(k IDKey) error {
	old, err := c.alert(k.ID)
	switch {
	case err != nil:
		return err
	case old.State == AlertCleared:
		return conflict("alert_over", "the alert has ended")
	case old.Exercise == "":
		return nil
	case old.Unit.Site() != c.self().Number:
		return conflict("alert_elsewhere", "only site %d knows whether its alert is real", old.Unit.Site())
	case slices.Contains(scriptedAlerts(c, kv.IDAt(c, currentExerciseKey())), old.ID):
		return conflict("alert_scripted", "the alert is an event of the exercise's scenario")
	}
	c.madeObject = true
	c.replaceByRealAlert(old, c.cmd.ID)
	return nil
}

// MadeReal is the result of an exercise's alert that goes on as a real one: "changed to a real emergency".
const MadeReal = "改为真实险情"

func (c *change) replaceByRealAlert(old Alert, id fusion.ID) {
	actual := old
	actual.Exercise, actual.Pressed = "", cmp.Or(old.Pressed, old.Raised)
	actual.Text = frozenWithoutDoubt(old.Text)
	if c.hasMarkedDrawings(old.Unit) {
		actual.Text = AddLine(actual.Text, markedDrawingsNote)
	}
	c.replaceAlert(old, actual, id)
	old, _ = kv.Get[Alert](c, tAlert.OfID(old.ID))
	old.ClearedBy, old.Result = c.cmd.By, MadeReal
	c.saveAlert(old)
}

// markOfOrder returns the mark of a new roll-call or order.
func (c *change) markOfOrder() string {
	return c.self().Exercise
}

// markOfIncident returns the mark of a new incident. One that is opened from a real message, alert, call or order is
// real during an exercise too.
func (c *change) markOfIncident(o IncidentOpening) string {
	present := c.self().Exercise
	if present == "" {
		return present
	}
	id, _ := fusion.ParseID(o.Key)
	var actual bool
	switch o.Kind {
	case MessageItem:
		m, there := kv.Get[Message](c, tMessage.OfID(id))
		actual = there && m.Exercise == ""
	case AlertItem:
		a, there := kv.Get[Alert](c, tAlert.OfID(id))
		actual = there && a.Exercise == ""
	case CallItem:
		r, there := kv.Get[CallRecord](c, tCall.OfID(id))
		actual = o.RealCall || (there && r.Exercise == "")
	case OrderItem:
		r, there := findRollCall(c, id)
		actual = there && r.Exercise == ""
	}
	if actual {
		return ""
	}
	return present
}

// markOfEntry returns the mark of a new entry of the duty log. Failures are always real, and an incident's
// entries are as real as the incident, whenever they are written.
func (c *change) markOfEntry(e Entry) string {
	if e.Outage() {
		return ""
	}
	if x, there := kv.Get[Incident](c, tIncident.OfID(e.Incident)); there {
		return x.Exercise
	}
	return c.self().Exercise
}

// inRealDanger reports whether a unit has an open alert without a mark during an exercise. Its messages and reports
// are real then, and so are the answers to it.
func (c *change) inRealDanger(unit fusion.Number) bool {
	return c.self().Exercise != "" && c.hasRealAlert(unit)
}

func (c *change) hasRealAlert(unit fusion.Number) bool {
	return slices.ContainsFunc(openAlerts(c), func(a Alert) bool {
		return a.Exercise == "" && a.Unit == unit
	})
}

// cancelExerciseWarnings cancels an exercise's warnings at the other sites that have them. It uses ordinary
// cancellations, since those wait for a cut link, may overtake their warning, and are known to every release.
func (c *change) cancelExerciseWarnings(x Exercise) (cancelled []cancelledWarning) {
	var inForce []Notice
	kv.Scan(c, tNoticeTime.Key(), nil, descending, func(k kv.Key, _ []byte) bool {
		n, _ := kv.Get[Notice](c, noticeKey(k.LastID()))
		if n.Exercise == x.Name && n.inForceElsewhere() && n.Warning.Status == warning.Exercise {
			inForce = append(inForce, n)
		}
		// A clock that was set during the exercise may have dated a warning before its beginning.
		return n.At >= x.Began-MaxExercise*1000
	})
	for _, n := range inForce {
		if c.Roomy() && !kv.Has(c, noticeKey(n.ID.Derive(cancellationIDLabel))) {
			cancelled = append(cancelled, c.cancelElsewhere(n))
		}
	}
	return cancelled
}

// cancellationIDLabel derives a cancellation's ID from its warning's, so that each warning is cancelled once.
const cancellationIDLabel = "exercise over"

// inForceElsewhere reports whether a warning began here, and may still apply at another site. Stopping a
// notice affects only this site.
func (n Notice) inForceElsewhere() bool {
	beganHere := len(n.Above) == 0 && n.Watched == 0
	sentToOtherSites := len(n.Below) > 0 || n.Escalated
	return n.Kind.Warns() && beganHere && sentToOtherSites && (n.Open() || n.Cause == NoticeStopped)
}

// cancelElsewhere sends the cancellation of a warning to other sites. Nobody here gets it: the exercise's
// gateways are closed.
func (c *change) cancelElsewhere(old Notice) cancelledWarning {
	w := warning.Warning{ID: OwnWarningID(c.self().Number, old.ID.Derive(cancellationIDLabel)), Kind: warning.Cancel,
		Status: warning.Exercise, Scope: old.Warning.Scope, Audience: old.Warning.Audience,
		Refers: []warning.ID{old.Warning.ID}, Note: EndedWithExercise}
	w.ID.Sent = time.Unix(int64(c.at())/1000, 0).UTC()
	if w.ID.Sent.Before(old.Warning.ID.Sent) {
		w.ID.Sent = old.Warning.ID.Sent
	}
	n := Notice{Warning: &StoredWarning{w}, Exercise: old.Exercise, Audience: Audience{NamedOnly: true}}
	n.fillFromWarning()
	c.beginNotice(n, Notice{})
	c.tryKeepingAuditTarget(func() error { return c.endNotice(NoticeEnding{ID: n.ID, Cause: NoticeDone}) })
	return cancelledWarning{warning: old.ID, cancellation: n.ID}
}

// cancelledWarning is a warning that an exercise's end has cancelled.
type cancelledWarning struct{ warning, cancellation fusion.ID }

// listUnreached lists the people who got a warning by text or call as not reached by its cancellation.
// Otherwise the cancellation would count only other sites, and look complete.
func (c *change) listUnreached(x cancelledWarning) {
	n, err := c.notice(x.cancellation)
	if err != nil {
		return
	}
	site := c.self().Number
	var unreached []Recipient
	kv.Each(c, listKey(x.warning, recipientTag).Site(site), nil, ascending, func(_ kv.Key, r Recipient) bool {
		gotTextOrCall := r.Sent.At != 0 && ((r.Sent.Means != ByPage && r.Sent.Means != ByApp) || r.Texts+r.Calls > 0)
		if gotTextOrCall {
			unreached = append(unreached, Recipient{Site: site, Unit: r.Unit, Name: r.Name, Duty: r.Duty,
				Division: r.Division, Why: GotEarlier, Listed: c.at(), Unreachable: GatewaysShut})
		}
		return len(unreached) < MaxListed
	})
	l := c.openList(n)
	for _, r := range unreached {
		if c.Roomy() { // the command may still write more
			l.put(Recipient{}, r)
		}
	}
	l.close()
}
