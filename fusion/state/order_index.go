package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// The keys of tRollIndex. A link is written before its message or call list exists, since their IDs follow from
// the order's. So they name their order without a byte on any link, and may arrive in any sequence.

func rollPlaceKey(id fusion.ID) kv.Key        { return tRollIndex.Named("i").ID(id) }      // → its key in tRollCall
func orderLinkKey(message fusion.ID) kv.Key   { return tRollIndex.Named("m").ID(message) } // → the order's ID
func callOffLinkKey(message fusion.ID) kv.Key { return tRollIndex.Named("x").ID(message) } // → the order's ID
func callListLinkKey(list fusion.ID) kv.Key   { return tRollIndex.Named("l").ID(list) }    // → the order's ID
func openRollCallsKey() kv.Key                { return tRollIndex.Named("o") }             // start, ID → nothing
func openPlainKey() kv.Key                    { return tRollIndex.Named("p") }             // the same, without orders
func standingOrdersKey() kv.Key               { return tRollIndex.Named("s") }             // start, ID → nothing
func longestRollCallKey() kv.Key              { return tRollIndex.Named("d") }             // → the longest End - Start
func indexProgressKey() kv.Key                { return tRollIndex.Named("f") }             // → indexProgress

// callOffsKey is followed by the Seq of a call-off's message, and leads to its ID.
func callOffsKey(to fusion.Number) kv.Key { return tRollIndex.Named("c").Number(to) }

// under returns a list's key in an index that is sorted like tRollCall.
func (r RollCall) under(prefix kv.Key) kv.Key { return prefix.Time(int64(r.Start)).ID(r.ID) }

// indexRollCall brings the indexes up to a list that has just been stored.
func (c *change) indexRollCall(r RollCall) {
	if !c.clusterReached(OrdersStandSince) {
		return
	}
	if !kv.Has(c, rollPlaceKey(r.ID)) {
		c.Set(rollPlaceKey(r.ID), r.under(tRollCall.Key()))
		c.linkOrder(r)
	}
	c.setPresent(r.under(openRollCallsKey()), r.End == 0)
	c.setPresent(r.under(openPlainKey()), r.End == 0 && !r.IsOrder())
	if longest, _ := kv.Get[Millis](c, longestRollCallKey()); r.End-r.Start > longest {
		c.Save(longestRollCallKey(), r.End-r.Start)
	}
	c.indexStanding(r, r.Stands(c.at()))
}

func (c *change) setPresent(k kv.Key, present bool) (changed bool) {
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

// indexStanding files an order under its people too, since their temporary group may end before the order does.
func (c *change) indexStanding(r RollCall, stands bool) {
	wasStanding := kv.Has(c, r.under(standingOrdersKey()))
	if !stands && !wasStanding {
		return
	}
	if !wasStanding && !r.UntilCalledOff {
		c.Set(tOrderDue.At(int64(r.HereSince()+OrderLapsesAfter), r.ID), kv.Present)
	}
	c.setPresent(r.under(standingOrdersKey()), stands)
	for _, n := range r.addressees(c) {
		if c.setPresent(r.under(tStandingOrder.Of(n)), stands) && c.isOurTerminal(n) {
			c.orderToTerminal(r, stands, n)
		}
	}
}

// addressees lists an order's groups, with those that were patched to them, and the people on its list.
func (r RollCall) addressees(s kv.Source) []fusion.Number {
	m, _ := kv.Get[Message](s, tMessage.OfID(r.Message))
	numbers := slices.Concat(r.To(), m.To)
	for _, e := range r.Called {
		if e.Unit != 0 {
			numbers = append(numbers, samePerson(s, e.Unit)...)
		}
	}
	return numbers
}

// linkOrder lets a new order's messages and call lists lead to it. Our own further messages name it themselves.
func (c *change) linkOrder(r RollCall) {
	if !r.IsOrder() {
		return
	}
	inForce := r.End == 0 || r.Stands(c.at())
	for i, id := range OrderMessageIDs(r.ID) {
		if !c.markOrderMessage(id, r.ID) && (i == 0 || !r.givenHere()) {
			c.Set(orderLinkKey(id), r.ID[:])
		}
		if inForce && (i == 0 || !r.givenHere()) {
			c.Set(callOffLinkKey(callOffID(r.ID, i)), r.ID[:])
		}
	}
	for round := range maxCallListRounds {
		if list := callListID(r.ID, round); inForce || kv.Has(c, noticeKey(list)) {
			c.Set(callListLinkKey(list), r.ID[:])
		}
	}
}

// forgetRollCall deletes a list that has ended and doesn't stand, with all that leads to it.
func (c *change) forgetRollCall(r RollCall) {
	c.Delete(r.under(tRollCall.Key()), rollPlaceKey(r.ID), tUnlisted.OfID(r.ID))
	if r.IsOrder() {
		for i, id := range OrderMessageIDs(r.ID) {
			c.Delete(orderLinkKey(id), callOffLinkKey(callOffID(r.ID, i)))
		}
		for round := range maxCallListRounds {
			c.Delete(callListLinkKey(callListID(r.ID, round)))
		}
	}
	c.leaveTombstone(r.ID)
	c.emitDeleted("roll_call", r.ID.String())
}
