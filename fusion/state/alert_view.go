package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// An alert that has just ended may have been raised long ago, behind any number of others. So ended alerts have an
// index by the time of their end.

// endedIndexedFor is how long an alert stays in that index at least.
const endedIndexedFor = Millis(24 * 3600_000)

func endedAlertKey(a Alert) kv.Key { return tAlertEnded.At(int64(a.ClearedAt), a.ID) }

// indexEnded adds an alert that is cleared, and drops a few that are too old.
func (c *change) indexEnded(a Alert) {
	if a.State != AlertCleared {
		return
	}
	const droppedAtOnce = 8
	c.Delete(kv.Until(c, tAlertEnded, int64(c.at()-endedIndexedFor), droppedAtOnce, nil)...)
	c.Set(endedAlertKey(a), kv.Present)
}

func (c *change) forgetEnded(a Alert) {
	if k := endedAlertKey(a); kv.Has(c, k) {
		c.Delete(k)
	}
}

// currentAlerts lists the open alerts, and those of the index that were cleared from a time on.
func currentAlerts(r kv.Source, clearedFrom Millis) []Alert {
	list := openAlerts(r)
	kv.Scan(r, tAlertEnded.Key(), tAlertEnded.Key().Time(int64(clearedFrom)), ascending, func(k kv.Key, _ []byte) bool {
		if a, there := kv.Get[Alert](r, tAlert.OfID(k.LastID())); there {
			list = append(list, a)
		}
		return true
	})
	return list
}

// HelpersOf returns the group that was made for an alert. Its number is 0 if there is none.
func (v *View) HelpersOf(alert fusion.ID) (Group, error) {
	return kv.Ask(v.r, func(r kv.Source) Group {
		if groups := helperGroups(r, alert); len(groups) > 0 {
			return groups[0]
		}
		return Group{}
	})
}

func helperGroups(r kv.Source, alert fusion.ID) (groups []Group) {
	if alert.IsZero() {
		return nil
	}
	for _, g := range kv.List[Group](r, tGroup.Key()) {
		if g.Alert == alert {
			groups = append(groups, g)
		}
	}
	return groups
}

// keepHelpers hands the groups that were made for an alert to the one that replaces it.
func (c *change) keepHelpers(old, next fusion.ID) {
	for _, g := range helperGroups(c, old) {
		g.Alert, g.Revision = next, c.nextSeq()
		c.Save(tGroup.Of(g.Number), g)
		c.emit("group", g.Number.String(), g)
	}
}

// AlertOfRescue returns the alert that a group was made for, or the one in which later presses continue it.
func (v *View) AlertOfRescue(g Group) (Alert, error) {
	alert, err := v.Alert(g.Alert)
	for seen := []fusion.ID{}; err == nil && !alert.Into.IsZero() && !slices.Contains(seen, alert.Into); {
		seen = append(seen, alert.Into)
		alert, err = v.Alert(alert.Into)
	}
	return alert, err
}

// These functions work out alerts that aren't in the record yet, for example while the disk is full.

// UntakenAlertsIn returns the alerts that some ops of other sites would open here, unless one of the ops says that
// somebody has taken them. It returns no more than one site may open.
func (v *View) UntakenAlertsIn(ops []*op.Op) ([]Alert, error) {
	var open []Alert
	taken := make(map[fusion.ID]bool)
	for _, o := range ops {
		x, err := opPayload[alertOp](o)
		if err != nil {
			continue // a bad payload is handled when the op is applied
		}
		taken[x.Alert] = taken[x.Alert] || x.AckedAt != 0 || x.ClearedAt != 0
		open = append(open, Alert{ID: x.Alert, Unit: x.Unit, By: qualifiedName(x.By, o.Origin), Group: x.Group, Text: x.Text,
			Lat: x.Lat, Lon: x.Lon, State: AlertRaised, Raised: x.Raised, First: x.First,
			Exercise: o.Exercise, Carries: x.carried()}.Mended())
	}
	return kv.Ask(v.r, func(r kv.Source) (alerts []Alert) {
		for _, a := range open {
			if !taken[a.ID] && !kv.Has(r, tAlert.OfID(a.ID)) && len(alerts) < maxAlerts {
				alerts = append(alerts, a)
			}
		}
		return alerts
	})
}

// ExerciseOfAlert returns the exercise's mark that an alert will have when it is recorded.
func (v *View) ExerciseOfAlert(a Alert) (string, error) {
	return kv.Ask(v.r, func(r kv.Source) string {
		site, _ := kv.Get[Site](r, tSite.Key())
		if a.Unit.Site() == site.Number && isUpgraded(r) {
			return a.ownMark()
		}
		exercise, _ := currentExercise(r)
		// Came is set only if the alert arrived later than its key was pressed.
		pressedBefore := a.Came != 0 && a.Raised < exercise.Began
		keepsOwnMark := a.Exercise != "" || a.Unit.Site() != site.Number
		if keepsOwnMark || a.isOutside(exercise) || pressedBefore {
			return a.Exercise
		}
		return site.Exercise
	})
}
