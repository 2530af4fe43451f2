package state

import (
	"bytes"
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
	if r.IsPartners() {
		c.Delete(partnersOrderKey(r.ID))
	}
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

// rollCallKey returns a list's key in tRollCall, or nil for an unknown ID.
func rollCallKey(s kv.Source, id fusion.ID) kv.Key {
	key, err := s.Get(rollPlaceKey(id))
	s.Fail(err)
	return key
}

func findRollCall(s kv.Source, id fusion.ID) (r RollCall, there bool) {
	if k := rollCallKey(s, id); k != nil {
		return kv.Get[RollCall](s, k)
	}
	return r, false
}

func openRollCallKeys(s kv.Source) []kv.Key {
	return rollCallKeysUnder(s, openRollCallsKey())
}

// standingKeys reads some indexes of standing orders.
func standingKeys(s kv.Source, prefixes ...kv.Key) (keys []kv.Key) {
	for _, prefix := range prefixes {
		keys = append(keys, rollCallKeysUnder(s, prefix)...)
	}
	return keys
}

// currentRollCallKeys has the lists that are open, stand, or may have ended since a time, the oldest first.
func currentRollCallKeys(s kv.Source, endedSince Millis) []kv.Key {
	longest, _ := kv.Get[Millis](s, longestRollCallKey())
	return sortedKeysOnce(slices.Concat(openRollCallKeys(s), rollCallKeysUnder(s, standingOrdersKey()),
		rollCallKeysSince(s, endedSince-longest)))
}

func rollCallKeysUnder(s kv.Source, prefix kv.Key) []kv.Key {
	keys := kv.Keys(s, prefix, noLimit)
	for i, k := range keys {
		keys[i] = append(tRollCall.Key(), k[len(prefix):]...)
	}
	return keys
}

func rollCallKeysSince(s kv.Source, start Millis) (keys []kv.Key) {
	kv.Scan(s, tRollCall.Key(), tRollCall.Key().Time(int64(start)), ascending, func(k kv.Key, _ []byte) bool {
		keys = append(keys, slices.Clone(k))
		return true
	})
	return keys
}

func sortedKeysOnce(keys []kv.Key) []kv.Key {
	slices.SortFunc(keys, func(a, b kv.Key) int { return bytes.Compare(a, b) })
	return slices.CompactFunc(keys, func(a, b kv.Key) bool { return bytes.Equal(a, b) })
}

// startIn returns the time in a key of tRollCall.
func startIn(k kv.Key) Millis { return Millis(k[:1+u64Octets].LastU64()) }

// orderUpkeep does what is due in tOrderDue.
func orderUpkeep() expiry {
	return expiry{
		run: func(c *change, x ExpireChange, limit *int) error {
			c.EachUntil(tOrderDue, int64(x.Now), limit, nil, func(k kv.Key) {
				c.Delete(k)
				c.tendListless(k.LastID(), x.Now)
				c.tendOrder(k.LastID(), x.Now)
			})
			return nil
		},
		due: func(s kv.Source, x ExpireChange) bool {
			return len(kv.Until(s, tOrderDue, int64(x.Now), 1, nil)) > 0
		},
	}
}

// tendSoon leaves the rest of some work on an order to the next Expire.
func (c *change) tendSoon(order fusion.ID) { c.Set(tOrderDue.At(0, order), kv.Present) }

func (c *change) tendOrder(id fusion.ID, now Millis) {
	r, there := findRollCall(c, id)
	switch {
	case !there:
	case r.CalledOff != 0:
		c.continueCallOff(r)
	case !r.Stands(now):
		c.indexStanding(r, false)
	case r.givenHere() && r.Exercise != "" && r.Exercise != c.self().Exercise:
		c.endWithExercise(r)
	default:
		c.tickOffLateSignatures(r)
	}
}

// rollCallsBefore lists the keys of the lists that had ended, and had ceased to stand, before until.
func rollCallsBefore(s kv.Source, until Millis, limit int) []kv.Key {
	return kv.Until(s, tRollCall, int64(until-1), limit, func(k kv.Key) bool {
		if kv.Has(s, append(standingOrdersKey(), k[1:]...)) {
			return true
		}
		r, _ := kv.Get[RollCall](s, k)
		return r.End == 0 || max(r.End, r.CalledOff) >= until || kv.Has(s, untoldKey(r.ID))
	})
}

// retainRollCalls keeps roll-calls and orders as long as messages.
func (c *change) retainRollCalls(until Millis, limit *int) {
	for _, k := range rollCallsBefore(c, until, *limit) {
		if !c.Roomy() {
			return
		}
		r, _ := kv.Get[RollCall](c, k)
		c.forgetRollCall(r)
		*limit--
	}
}

// indexProgress says how far the lists and messages of release 0.3 or earlier have been indexed.
type indexProgress struct {
	NextList    kv.Key `cbor:"1,keyasint,omitempty"` // in tRollCall
	NextMessage kv.Key `cbor:"2,keyasint,omitempty"` // in tMessageSeq
	Done        bool   `cbor:"3,keyasint,omitempty"`
	KeptFrom    Millis `cbor:"4,keyasint,omitempty"` // see View.RollCallsKeptFrom
}
