package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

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
		if a.Unit.Site() == site.Number && clusterVersion(r) >= HelpSince {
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
