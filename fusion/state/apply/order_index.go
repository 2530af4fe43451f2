package apply

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file indexes roll-calls and orders to evacuate, does their timed work, and deletes old ones. Both are stored as
// a RollCall, which is open while its people are being called. Open or not, an order stands (must be obeyed) until it
// is called off or lapses. A call list is a separate object: a notice that texts and rings an order's people.

// IndexRollCall updates the indexes for a RollCall that has just been stored.
func (c *Change) IndexRollCall(r state.RollCall) {
	if !kv.Has(c, state.RollPlaceKey(r.ID)) {
		c.Set(state.RollPlaceKey(r.ID), r.Under(table.RollCall.Key()))
		c.linkOrder(r)
	}
	c.setPresent(r.Under(state.OpenRollCallsKey()), r.End == 0)
	c.setPresent(r.Under(state.OpenPlainKey()), r.End == 0 && !r.IsOrder())
	// RollCalls are sorted by start, so the longest duration says how far back to search for those that ended lately.
	if longest, _ := kv.Get[state.Millis](c, state.LongestRollCallKey()); r.End-r.Start > longest {
		c.Save(state.LongestRollCallKey(), r.End-r.Start)
	}
	c.indexStanding(r, r.Stands(c.At()))
}

// setPresent writes or deletes an index entry, and reports whether that was a change.
func (c *Change) setPresent(k kv.Key, present bool) (changed bool) {
	switch {
	case kv.Has(c, k) == present:
		return false
	case present:
		c.Set(k, kv.Present)
	default:
		c.Delete(k)
	}
	return true
}

// indexStanding updates the indexes of standing orders, schedules an order's lapse, and tells our field terminals of a
// change. It files an order under its people too, since their temporary group may end before the order does.
func (c *Change) indexStanding(r state.RollCall, stands bool) {
	wasStanding := kv.Has(c, r.Under(state.StandingOrdersKey()))
	if !stands && !wasStanding {
		return
	}
	if !wasStanding && !r.UntilCalledOff {
		c.Set(table.OrderDue.At(int64(r.HereSince()+state.OrderLapsesAfter), r.ID), kv.Present)
	}
	c.setPresent(r.Under(state.StandingOrdersKey()), stands)
	for _, n := range r.Addressees(c) {
		if c.setPresent(r.Under(table.StandingOrder.Of(n)), stands) && c.isOurTerminal(n) {
			c.orderToTerminal(r, stands, n) // setPresent writes for every addressee; only terminals get an op
		}
	}
}

// linkOrder stores links that lead to a new order from the IDs of its messages, call-offs and call lists. Those IDs are
// derived from the order's ID, so they are known before the objects exist. Of our own order only the first message
// needs a link, since the further ones carry the order's ID.
func (c *Change) linkOrder(r state.RollCall) {
	if !r.IsOrder() {
		return
	}
	inForce := r.End == 0 || r.Stands(c.At()) // open or standing: a call-off or a call list may still follow
	for i, id := range state.OrderMessageIDs(r.ID) {
		// markOrderMessage writes the order's ID into a message that is here already. Only a missing one needs a link.
		if !c.markOrderMessage(id, r.ID) && (i == 0 || !r.GivenHere()) {
			c.Set(orderLinkKey(id), r.ID[:])
		}
		if inForce && (i == 0 || !r.GivenHere()) {
			c.Set(callOffLinkKey(state.CallOffID(r.ID, i)), r.ID[:])
		}
	}
	for round := range state.MaxCallListRounds {
		if list := state.CallListID(r.ID, round); inForce || kv.Has(c, state.NoticeKey(list)) {
			c.Set(state.CallListLinkKey(list), r.ID[:]) // list is the ID of the call list's notice
		}
	}
}

// markOrderMessage sets Order in a message that arrived before its order, and reports whether the message exists. It
// emits no event, since gateways would deliver the message again.
func (c *Change) markOrderMessage(message, order fusion.ID) bool {
	m, there := kv.Get[state.Message](c, table.Message.OfID(message))
	if there && m.Order.IsZero() {
		m.Order = order
		c.Save(table.Message.OfID(m.ID), m)
		c.IndexHeeded(m)
	}
	return there
}

// heededKeys returns a message's keys in the indexes of messages that chatter must not bury, and of call-offs.
func (c *Change) heededKeys(m state.Message) (keys []kv.Key) {
	if !m.MustBeHeeded() {
		return nil
	}
	// A message that came late is filed under its arrival (Came, as a stamp), so a search for recent ones finds it.
	stamp := max(m.HLC, uint64(m.Came)<<state.HLCCounterBits)
	for _, to := range m.To {
		keys = append(keys, table.Heeded.Of(to).U64(stamp).U64(m.Seq))
		// The previous release has no index of call-offs, and all nodes must write the same keys.
		if !m.CallsOff.IsZero() && state.IsUpgraded(c) {
			keys = append(keys, state.CallOffsKey(to).U64(m.Seq))
		}
	}
	return keys
}

func (c *Change) IndexHeeded(m state.Message) {
	for _, k := range c.heededKeys(m) {
		c.Set(k, m.ID[:])
	}
}

func orderLinkKey(message fusion.ID) kv.Key   { return table.RollIndex.Named("m").ID(message) } // → the order's ID
func callOffLinkKey(message fusion.ID) kv.Key { return table.RollIndex.Named("x").ID(message) } // → the order's ID

// orderID returns the ID by which messages name an order. A partner (an outside organisation) gives its order as a
// message, whose ID names the order. We store an empty RollCall with it, under a derived ID.
func orderID(r state.RollCall) fusion.ID {
	if r.IsPartners() {
		return r.Message
	}
	return r.ID
}

// findOrder returns the RollCall of the order that a message names, which may be a partner's order.
func findOrder(s kv.Source, order fusion.ID) (state.RollCall, bool) {
	if r, there := state.FindRollCall(s, order); there {
		return r, true
	}
	return state.FindRollCall(s, state.PartnersListID(order))
}

// forgetRollCall deletes a RollCall that has ended and doesn't stand, with its index entries.
func (c *Change) forgetRollCall(r state.RollCall) {
	c.Delete(r.Under(table.RollCall.Key()), state.RollPlaceKey(r.ID), table.Unlisted.OfID(r.ID))
	if r.IsPartners() {
		c.Delete(state.PartnersOrderKey(r.ID))
	}
	if r.IsOrder() {
		for i, id := range state.OrderMessageIDs(r.ID) {
			c.Delete(orderLinkKey(id), callOffLinkKey(state.CallOffID(r.ID, i)))
		}
		for round := range state.MaxCallListRounds {
			c.Delete(state.CallListLinkKey(state.CallListID(r.ID, round)))
		}
	}
	c.LeaveTombstone(r.ID)
	c.EmitDeleted("roll_call", r.ID.String())
}

// currentRollCallKeys returns the RollCalls that are open, stand, or may have ended since a time, the oldest first.
func currentRollCallKeys(s kv.Source, endedSince state.Millis) []kv.Key {
	longest, _ := kv.Get[state.Millis](s, state.LongestRollCallKey())
	return state.SortedKeysOnce(slices.Concat(state.OpenRollCallKeys(s),
		state.RollCallKeysUnder(s, state.StandingOrdersKey()),
		state.RollCallKeysSince(s, endedSince-longest)))
}

// orderUpkeep does what is due in table.OrderDue.
func orderUpkeep() Expiry {
	return Expiry{
		Run: func(c *Change, x state.ExpireChange, limit *int) error {
			c.EachUntil(table.OrderDue, int64(x.Now), limit, nil, func(k kv.Key) {
				c.Delete(k)
				c.tendListless(k.LastID(), x.Now)
				c.tendOrder(k.LastID(), x.Now)
			})
			return nil
		},
		Due: func(s kv.Source, x state.ExpireChange) bool {
			return len(kv.Until(s, table.OrderDue, int64(x.Now), 1, nil)) > 0
		},
	}
}

// tendSoon leaves the rest of some work on an order to the next Expire, by making it due at time 0.
func (c *Change) tendSoon(order fusion.ID) { c.Set(table.OrderDue.At(0, order), kv.Present) }

func (c *Change) isTendedSoon(order fusion.ID) bool { return kv.Has(c, table.OrderDue.At(0, order)) }

// tendOrder does the work that is due on an order, or that an earlier command has left over.
func (c *Change) tendOrder(id fusion.ID, now state.Millis) {
	r, there := state.FindRollCall(c, id)
	switch {
	case !there: // it was deleted, or is another site's order without a RollCall here (ListlessOrder)
	case r.CalledOff != 0:
		c.continueCallOff(r)
	case !r.Stands(now):
		c.indexStanding(r, false)
	case r.GivenHere() && r.Exercise != "" && r.Exercise != c.Self().Exercise:
		c.endWithExercise(r)
	default:
		c.tickOffLateSignatures(r)
	}
}

// rollCallsBefore returns the keys of the RollCalls that had ended, and had ceased to stand, before until.
func rollCallsBefore(s kv.Source, until state.Millis, limit int) []kv.Key {
	return kv.Until(s, table.RollCall, int64(until-1), limit, func(k kv.Key) bool {
		if kv.Has(s, append(state.StandingOrdersKey(), k[1:]...)) {
			return true
		}
		r, _ := kv.Get[state.RollCall](s, k)
		return r.End == 0 || max(r.End, r.CalledOff) >= until || kv.Has(s, state.UntoldKey(r.ID))
	})
}

// retainRollCalls keeps roll-calls and orders as long as messages.
func (c *Change) retainRollCalls(until state.Millis, limit *int) {
	for _, k := range rollCallsBefore(c, until, *limit) {
		if !c.Roomy() {
			return
		}
		r, _ := kv.Get[state.RollCall](c, k)
		c.forgetRollCall(r)
		*limit--
	}
}
