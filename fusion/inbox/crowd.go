package inbox

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
)

// UrgentSince returns, by unit, the orders, flash messages and untaken alerts that came since a time and still wait.
// asked selects the units. To stay cheap for a large site, it reads only the inboxes of those items' recipients.
func (r *Reader) UrgentSince(
	v *state.View, since state.Millis, asked func(fusion.Number) bool, d Device, now state.Millis,
) (map[fusion.Number][]Item, error) {
	v = v.KeepingLists()
	alerts, err1 := v.OpenAlerts()
	isNew := func(a state.Alert) bool { return a.State == state.AlertRaised && a.HereSince() >= since }
	alerts = dispatch.Filter(alerts, isNew)
	people, err2 := addressedSince(v, since, alerts)
	if err := cmp.Or(err1, err2); err != nil {
		return nil, err
	}
	isDue := func(it Item) bool { return it.Waits && it.Urgent && (it.Kind == Alert || it.hereSince() >= since) }
	due := make(map[fusion.Number][]Item)
	for _, unit := range dispatch.Filter(people, asked) {
		vis, err := r.visibilityOf(v, unit)
		if vis != nil {
			s := r.survey(v, vis, d, now)
			s.from = since
			due[unit], err = s.finish(dispatch.Filter(append(s.heededItems(), s.alertsAmong(alerts)...), isDue))
		}
		if err != nil {
			return nil, err
		}
	}
	return due, nil
}

// addressedSince lists the recipients of recent alerts, orders and flash messages, with the members of the groups.
func addressedSince(v *state.View, since state.Millis, alerts []state.Alert) (numbers []fusion.Number, _ error) {
	for _, a := range alerts {
		numbers = append(numbers, a.Group)
	}
	for m, err := range v.AllMessages(state.MessageFilter{Since: since, Flash: true}) {
		if err != nil {
			return nil, err
		}
		numbers = append(numbers, m.To...)
	}
	err := v.EachMessageCame(since, func(_ state.Millis, m state.Message) bool { // whatever time its site gave it
		if m.Precedence.Above(fusion.Immediate) {
			numbers = append(numbers, m.To...)
		}
		return true
	})
	if err != nil {
		return nil, err
	}
	for _, n := range slices.Compact(slices.Sorted(slices.Values(numbers))) {
		members, err := v.Members(n)
		if err != nil {
			return nil, err
		}
		for _, m := range members {
			numbers = append(numbers, m.Unit)
		}
	}
	for r, err := range v.OpenRollCalls() { // an order's message may not be written yet
		if err != nil {
			return nil, err
		}
		if r.Start < since {
			break
		}
		for _, e := range r.Called {
			numbers = append(numbers, e.Unit)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(numbers))), nil
}
