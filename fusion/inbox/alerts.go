package inbox

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion/state"
)

// alerts returns the open calls for help of the person's groups, and news of their own.
func (s *survey) alerts() []Item {
	open, err := s.v.OpenAlerts()
	list := s.alertsAmong(open)
	if s.ok(err) && s.device.Backlog > 0 && !slices.ContainsFunc(open, s.isOwnAlert) {
		return append(list, s.pastEnd()...)
	}
	return list
}

func (s *survey) alertsAmong(open []state.Alert) (list []Item) {
	for _, x := range open {
		if !s.vis.SeesAlert(x) {
			continue
		}
		if it, concerns := s.alert(x); concerns {
			list = append(list, it)
		}
	}
	return list
}

func (s *survey) isOwnAlert(x state.Alert) bool { return s.vis.IsOwn(x.Unit) }

// pastEnd tells a caller who may have been away that their last alert is over, so that they don't wait for help.
func (s *survey) pastEnd() []Item {
	recent, err := state.Collect(s.v.AlertsIn(max(s.v.Ago(Lifetime, s.now), s.device.Since), 0))
	i := slices.IndexFunc(recent, s.isOwnAlert)
	if !s.ok(err) || i < 0 {
		return nil
	}
	it, told := s.alert(recent[i])
	if !told {
		return nil
	}
	it.At, it.Urgent, it.pastEnd = recent[i].ClearedAt, false, true // it comes again at each log-in
	return []Item{it}
}

// alert returns an alert's item, and whether the person is to get it. The caller is told when a dispatcher takes or
// clears the alert; their group and helpers are also told of its start. Each stage has its own item ID.
func (s *survey) alert(x state.Alert) (Item, bool) {
	it := Item{Kind: Alert, ID: x.ID, Exercise: x.Exercise, Urgent: true, Waits: true, Alert: &x}
	if s.isOwnAlert(x) {
		it.Kind, it.ID, it.Text = News, x.ID.Derive(fmt.Sprint(x.State, x.AckedAt)), textAlertTaken
		if x.State == state.AlertCleared {
			it.Text = textAlertCleared
		}
		return it, x.State != state.AlertRaised && x.Into.IsZero()
	}
	unit, _ := s.v.Unit(x.Unit) // without a name, its number is shown
	name := cmp.Or(unit.Label(), x.Unit.String())
	it.Group, it.Text = x.Group, fmt.Sprintf(textOthersAlert, name, x.Text)
	concerns := func(x state.Alert) bool { return s.vis.Groups[x.Group] || slices.Contains(s.vis.Helped, x.Unit) }
	switch {
	case !x.Into.IsZero(): // a later press continues it in another alert: tell those who won't hear of that one
		next, _ := s.v.Alert(x.Into)
		it.ID, it.Text = x.ID.Derive("moved"), fmt.Sprintf(textOthersAlertMoved, name)
		return it, concerns(x) && !concerns(next)
	case x.ClearedAt != 0:
		it.ID, it.Urgent, it.Text = x.ID.Derive("cleared"), false, fmt.Sprintf(textOthersAlertCleared, name)
	case x.AckedAt != 0:
		it.ID, it.Urgent, it.Text = x.ID.Derive("taken"), false, it.Text+textOthersAlertTaken
	}
	return it, concerns(x)
}
