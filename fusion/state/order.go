package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// An order has two lives. It is open while its people are called: until RollCall.End. It stands, that is, people
// must obey it, until it is called off. See fusion/notify/order/DESIGN.md.

// OrdersStandSince is the cluster version from which orders can be called off, are indexed, and are kept by age.
const OrdersStandSince = 11

// OrderLapsesAfter is how long an order stands if no word of its call-off can be expected.
const OrderLapsesAfter = Millis(24 * 3600e3)

// IsOrder reports whether the list is an order's, and not that of a plain roll-call.
func (r RollCall) IsOrder() bool { return r.Order != "" }

// IsOpenOrder reports whether it is an order whose people are still being called.
func (r RollCall) IsOpenOrder() bool { return r.IsOrder() && r.End == 0 }

// Stands reports whether it is an order that people must still obey, whether or not they have confirmed it.
func (r RollCall) Stands(now Millis) bool {
	switch {
	case !r.IsOrder() || r.CalledOff != 0:
		return false
	case r.UntilCalledOff:
		return true
	}
	exerciseMayBeOver := r.Exercise != "" && r.End != 0
	return !exerciseMayBeOver && now-r.HereSince() < OrderLapsesAfter
}

// willBeCalledOff reports whether a new order stands until its call-off. No site tells of the end of its exercise.
// An older site can't call its order off, so our desk does.
func (c *change) willBeCalledOff(r RollCall) bool {
	if !r.IsOrder() || !c.clusterReached(OrdersStandSince) {
		return false
	}
	return r.givenHere() ||
		(r.Exercise == "" && (c.clusterReached(DurationsSince) || releaseOf(c, r.Site).Version >= OrdersStandSince))
}

// IsPartnersOrder reports whether a message is an order of a joint group's other side. Such an order has no list.
func (m Message) IsPartnersOrder() bool { return !m.Order.IsZero() && m.Order == m.ID }

// UnderOrder reports whether an order stands for a person or a group, so that an all-clear mustn't send them back.
// exercise is the all-clear's: an exercise's order doesn't concern a real one.
func (v *View) UnderOrder(n fusion.Number, exercise string, now Millis) (bool, error) {
	for r, err := range v.StandingOrdersOf(n, now) {
		if err != nil || r.Exercise == "" || exercise != "" {
			return err == nil, err
		}
	}
	return kv.Ask(v.r, func(s kv.Source) bool {
		groups := append(groupsOfUnit(s, n), n)
		orders := lastingPartnersOrders(s, groups, now)
		for _, g := range groups {
			orders = append(orders, partnersOrdersSince(s, g, v.Ago(OrderLapsesAfter, now))...)
		}
		return slices.ContainsFunc(orders, func(m Message) bool { return m.Exercise == "" || exercise != "" })
	})
}

func groupsOfUnit(s kv.Source, unit fusion.Number) (groups []fusion.Number) {
	for _, k := range kv.Keys(s, tMembership.Of(unit), noLimit) {
		groups = append(groups, k.LastNumber())
	}
	return groups
}
