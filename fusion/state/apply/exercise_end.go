package apply

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// cleanUpExercise ends what an exercise has left open. Alerts that people raised stay: one of them may be
// real, and be the very reason for the end.
func (c *Change) cleanUpExercise(x state.Exercise) {
	target := c.Target // EndAlert overwrites the audit entry's target
	for _, id := range scriptedAlerts(c, x.ID) {
		if c.Roomy() { // the command may still write more
			c.EndAlert(id, state.EndedWithExercise)
		}
	}
	c.Target = target
	var afterOrders []func()
	for _, cleanUp := range c.Rules.On.ExerciseCleanUp {
		afterOrders = append(afterOrders, cleanUp(c, x))
	}
	c.endOrdersOf(x)
	for _, finish := range afterOrders {
		finish()
	}
}

// endOrdersOf calls off an exercise's orders that are still being called or in force. An order is stored as a RollCall.
func (c *Change) endOrdersOf(x state.Exercise) {
	for _, k := range state.SortedKeysOnce(append(state.OpenRollCallKeys(c),
		state.StandingKeys(c, state.StandingOrdersKey())...)) {
		r, _ := kv.Get[state.RollCall](c, k)
		if mustEnd := r.Exercise == x.Name && (r.IsOpenOrder() || r.Stands(c.At())); !mustEnd {
			continue
		}
		if c.Roomy() {
			c.endWithExercise(r)
		} else {
			c.tendSoon(r.ID) // leaves the call-off to the next Expire command
		}
	}
}

// endWithExercise calls an order off without a message, since everybody learns that the exercise is over.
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

// CancellationIDLabel derives a cancellation's ID from its warning's, so that each warning is cancelled once.
const CancellationIDLabel = "exercise over"

// InForceElsewhere reports whether a warning began here, and may still apply at another site. Stopping a
// notice affects only this site.
func InForceElsewhere(n state.Notice) bool {
	beganHere := len(n.Above) == 0 && n.Watched == 0
	sentToOtherSites := len(n.Below) > 0 || n.Escalated
	return n.Kind.Warns() && beganHere && sentToOtherSites && (n.Open() || n.Cause == state.NoticeStopped)
}
