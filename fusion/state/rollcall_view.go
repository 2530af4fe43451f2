package state

import (
	"bytes"
	"cmp"
	"iter"
	"math"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Roll-calls and orders, such as to evacuate, are both stored as a RollCall, called a "list" here. A list is open
// while its people are being called. An order stands while people must obey it, which may be much longer. The
// iterators give the newest list first, and have no limit; an error is their last item.

// OpenRollCalls visits the roll-calls and orders whose people are still being called.
func (v *View) OpenRollCalls() iter.Seq2[RollCall, error] {
	return v.rollCallsAt(OpenRollCallKeys, func(_ kv.Source, r RollCall) bool { return r.End == 0 })
}

// OpenPlainRollCalls is OpenRollCalls without the orders, however many of those are open.
func (v *View) OpenPlainRollCalls() iter.Seq2[RollCall, error] {
	keys := func(s kv.Source) []kv.Key { return RollCallKeysUnder(s, OpenPlainKey()) }
	return v.rollCallsAt(keys, func(_ kv.Source, r RollCall) bool { return r.End == 0 && !r.IsOrder() })
}

// StandingOrders visits the orders that stand.
func (v *View) StandingOrders(now Millis) iter.Seq2[RollCall, error] {
	keys := func(s kv.Source) []kv.Key { return StandingKeys(s, StandingOrdersKey()) }
	return v.rollCallsAt(keys, func(_ kv.Source, r RollCall) bool { return r.Stands(now) })
}

// CurrentRollCalls visits the lists that are open, or stand, or both.
func (v *View) CurrentRollCalls(now Millis) iter.Seq2[RollCall, error] {
	keys := func(s kv.Source) []kv.Key {
		return append(OpenRollCallKeys(s), StandingKeys(s, StandingOrdersKey())...)
	}
	return v.rollCallsAt(keys, func(_ kv.Source, r RollCall) bool { return r.End == 0 || r.Stands(now) })
}

// StandingOrdersOf visits the orders that stand for a group or a person. A person is under an order if they are on its
// list, or in one of its groups if the list is full.
func (v *View) StandingOrdersOf(n fusion.Number, now Millis) iter.Seq2[RollCall, error] {
	var own, groups []fusion.Number
	keys := func(s kv.Source) []kv.Key {
		own, groups = SamePerson(s, n), groupsOfUnit(s, n)
		var prefixes []kv.Key
		for _, to := range slices.Concat(own, groups) {
			prefixes = append(prefixes, table.StandingOrder.Of(to))
		}
		return StandingKeys(s, prefixes...)
	}
	return v.rollCallsAt(keys, func(s kv.Source, r RollCall) bool {
		listed := slices.ContainsFunc(r.Called, func(e RollEntry) bool { return slices.Contains(own, e.Unit) })
		if stands := r.Stands(now); listed || !stands {
			return stands
		}
		m, _ := kv.Get[Message](s, table.Message.OfID(r.Message))
		return slices.ContainsFunc(slices.Concat(r.To(), m.To), func(to fusion.Number) bool {
			return to == n || (r.ListIsFull() && slices.Contains(groups, to))
		})
	})
}

// RollCallSpan selects the lists that were open at some time from From to before To.
type RollCallSpan struct {
	From, To Millis    // To 0: no end
	Before   fusion.ID // continues after this list; if that is deleted, the result is empty
}

// RollCallsIn visits the roll-calls and orders of a span.
func (v *View) RollCallsIn(span RollCallSpan) iter.Seq2[RollCall, error] {
	return func(yield func(RollCall, error) bool) {
		var above, lowest kv.Key
		if err := v.try(func(s kv.Source) { above, lowest = span.bounds(s) }); err != nil {
			yield(RollCall{}, err)
			return
		}
		key := func(_ kv.Source, k kv.Key, _ []byte) (kv.Key, bool) { return slices.Clone(k), !bytes.Equal(k, above) }
		for k, err := range walk(v, table.RollCall.Key(), above, kv.Descending, key) {
			if err == nil && bytes.Compare(k, lowest) < 0 {
				break
			}
			var r RollCall
			if err == nil {
				r, _, err = kv.Find[RollCall](v.r, k)
			}
			if r.End != 0 && r.End < span.From { // it ended before the span
				continue
			}
			if !yield(r, err) || err != nil {
				return
			}
		}
		// Lists that are still open may have begun before the lowest key.
		older := func(s kv.Source) []kv.Key {
			return slices.DeleteFunc(OpenRollCallKeys(s), func(k kv.Key) bool {
				return bytes.Compare(k, lowest) >= 0 || bytes.Compare(k, above) >= 0
			})
		}
		v.rollCallsAt(older, func(kv.Source, RollCall) bool { return true })(yield)
	}
}

// bounds returns the range of keys to scan. Keys are ordered by start, so the range begins earlier than the span by
// the duration of the longest list.
func (span RollCallSpan) bounds(s kv.Source) (above, lowest kv.Key) {
	longest, _ := kv.Get[Millis](s, LongestRollCallKey())
	above = table.RollCall.Key().Time(int64(cmp.Or(span.To, math.MaxInt64)))
	lowest = table.RollCall.Key().Time(int64(span.From - longest))
	if span.Before.IsZero() {
		return above, lowest
	}
	if k := RollCallKey(s, span.Before); k == nil {
		above = table.RollCall.Key()
	} else if bytes.Compare(k, above) < 0 {
		above = k
	}
	return above, lowest
}

// rollCallsAt visits the matching lists among some keys of table.RollCall, each once.
func (v *View) rollCallsAt(
	find func(kv.Source) []kv.Key, match func(kv.Source, RollCall) bool,
) iter.Seq2[RollCall, error] {
	return func(yield func(RollCall, error) bool) {
		keys, err := kv.Ask(v.r, find)
		keys = SortedKeysOnce(keys)
		for i := len(keys) - 1; i >= 0 && err == nil; i-- {
			var r RollCall
			var counts bool
			err = v.try(func(s kv.Source) {
				r, counts = v.listAt(s, keys[i])
				counts = counts && match(s, r)
			})
			if err == nil && counts && !yield(r, nil) {
				return
			}
		}
		if err != nil {
			yield(RollCall{}, err)
		}
	}
}

// KeepingLists returns a view that decodes each list only once, for a query that asks about many people. One
// goroutine may use it, and must not change the lists.
func (v *View) KeepingLists() *View {
	keeping := *v
	keeping.lists = make(map[string]RollCall)
	return &keeping
}

// listAt reads a list, from the cache of KeepingLists if there is one.
func (v *View) listAt(s kv.Source, k kv.Key) (r RollCall, there bool) {
	if r, there = v.lists[string(k)]; there || k == nil {
		return r, there
	}
	if r, there = kv.Get[RollCall](s, k); there && v.lists != nil {
		v.lists[string(k)] = r
	}
	return r, there
}

// ListIsFull reports whether an order's list has MaxOrdered entries, so that some members may be missing from it.
func (r RollCall) ListIsFull() bool { return r.IsOrder() && len(r.Called) >= MaxOrdered }

// WholeOrder returns an order together with the members who didn't fit into its stored list. They confirm by signing
// for the order's message, or on a call list.
func (v *View) WholeOrder(order RollCall) (RollCall, error) {
	if !order.ListIsFull() {
		return order, nil
	}
	rest := order
	var err error
	if rest.Called, err = kv.Ask(v.r, order.Unlisted); err != nil {
		return order, err
	}
	telephoned, err := v.TicksByCallLists(rest)
	for i, e := range rest.Called {
		if tick, found := telephoned[e.Unit]; found && (e.State != RollAnswered || tick.At <= e.At) {
			rest.Called[i].State, rest.Called[i].At, rest.Called[i].How = RollAnswered, tick.At, tick.How
		}
		if closed := order.closedAt(); closed != 0 && rest.Called[i].At > closed { // too late to count
			rest.Called[i] = RollEntry{Unit: e.Unit, State: RollSilent, Absent: true}
		}
	}
	order.Called = slices.Concat(order.Called, rest.Called)
	return order, err
}

// closedAt returns the time after which people who didn't fit into the list can't confirm, or 0.
func (r RollCall) closedAt() Millis {
	if r.UntilCalledOff {
		return r.CalledOff
	}
	return r.End
}

// Unlisted returns entries for the people who didn't fit into an order's list. Those who have signed for its
// message count as answered.
func (r RollCall) Unlisted(s kv.Source) (entries []RollEntry) {
	units, kept := kv.Get[[]fusion.Number](s, table.Unlisted.OfID(r.ID))
	if !kept {
		units = r.UnlistedNow(s)
	}
	for _, unit := range units {
		entries = append(entries, RollEntry{Unit: unit, State: RollSilent, Absent: true})
	}
	TickOffSigned(s, entries, r.Message)
	return entries
}

// UnlistedNow works out who those people are, from the present and former members of the order's groups.
func (r RollCall) UnlistedNow(s kv.Source) (units []fusion.Number) {
	m, _ := kv.Get[Message](s, table.Message.OfID(r.Message))
	self, _ := kv.Get[Site](s, table.Site.Key())
	known := map[fusion.Number]bool{m.From: true}
	for _, e := range r.Called {
		known[e.Unit] = true
	}
	add := func(unit fusion.Number) {
		if !known[unit] && (r.GivenHere() || unit.Site() == self.Number) {
			known[unit], units = true, append(units, unit)
		}
	}
	for _, group := range m.To {
		for _, k := range kv.Keys(s, table.Member.Of(group), kv.NoLimit) {
			if known[k.LastNumber()] {
				continue
			}
			if u, _ := UnitOrUnnamed(s, k.LastNumber()); !u.Revoked {
				add(u.Number)
			}
		}
		for _, f := range kv.List[FormerMember](s, FormerMembersKey(group)) {
			if m.IsFor(f) {
				add(f.Unit)
			}
		}
	}
	for _, x := range kv.List[Receipt](s, table.Receipt.OfID(m.ID)) { // an open group's listeners needn't be members
		if x.State == Signed && !known[x.Recipient] && KindOf(s, x.Recipient) == "unit" {
			add(CurrentNumber(s, x.Recipient))
		}
	}
	return units
}

// MergedNumbers gives the present number of those on a list whose entry was merged into another.
func (v *View) MergedNumbers(list []RollEntry) (map[fusion.Number]fusion.Number, error) {
	return kv.Ask(v.r, func(s kv.Source) map[fusion.Number]fusion.Number { return MergedNumbers(s, list) })
}

func MergedNumbers(s kv.Source, list []RollEntry) map[fusion.Number]fusion.Number {
	merged := make(map[fusion.Number]fusion.Number)
	for _, e := range list {
		if n := CurrentNumber(s, e.Unit); n != e.Unit {
			merged[e.Unit] = n
		}
	}
	return merged
}

// FollowMerges leaves one row for each person whose entries were merged (PeopleMerge), under the present number.
// Another site's order keeps the former row too, since that site waits for its answer. A full list keeps both rows as
// well, since only its length shows that people are missing from it.
func (r *RollCall) FollowMerges(merged map[fusion.Number]fusion.Number) (changed bool) {
	for i := len(r.Called) - 1; i >= 0; i-- {
		former := r.Called[i]
		present := RollEntry{Unit: merged[former.Unit], State: former.State, Absent: true}
		if present.Unit == 0 || former.Net != "" { // it wasn't merged, or is a radio net
			continue
		}
		j := slices.IndexFunc(r.Called, present.Same) // the row with the present number, or -1
		switch {
		case j < 0 && r.GivenHere():
			r.Called[i].Unit, changed = present.Unit, true
		case j < 0:
			if former.State != RollAnswered && !r.ListIsFull() {
				r.Called, changed = append(r.Called, present), true
			}
		case r.GivenHere() && !r.ListIsFull():
			r.Called[j].TakeAnswer(former)
			r.Called[j].Absent = r.Called[j].Absent && former.Absent
			r.Called, changed = slices.Delete(r.Called, i, i+1), true
		default: // both rows stay, and share an answer
			changed = r.Called[j].TakeAnswer(former) || r.Called[i].TakeAnswer(r.Called[j]) || changed
		}
	}
	return changed
}

// WithoutDoubles joins the rows that a stored list keeps for one merged person.
func (v *View) WithoutDoubles(list []RollEntry) ([]RollEntry, error) {
	merged, err := v.MergedNumbers(list)
	rows, rowOf := make([]RollEntry, 0, len(list)), make(map[fusion.Number]int)
	for _, e := range list {
		person := cmp.Or(merged[e.Unit], e.Unit)
		if i, listed := rowOf[person]; listed && person != 0 && e.Net == rows[i].Net {
			rows[i].Unit = person
			rows[i].TakeAnswer(e)
			continue
		}
		rowOf[person], rows = len(rows), append(rows, e)
	}
	return rows, err
}

// TakeAnswer copies another entry's answer, unless this entry has its own. Of the two head counts it keeps the later.
func (e *RollEntry) TakeAnswer(from RollEntry) (taken bool) {
	e.TakeCount(from)
	if taken = from.State == RollAnswered && e.State != RollAnswered; taken {
		e.State, e.At, e.How = from.State, from.At, from.How
	}
	return taken
}

// SignatureOf returns when a person signed for a message, under any of their numbers.
func SignatureOf(s kv.Source, message fusion.ID, unit fusion.Number) (at Millis, signed bool) {
	for _, n := range SamePerson(s, unit) {
		if r, _ := kv.Get[Receipt](s, ReceiptKey(message, n)); r.State == Signed {
			return r.Steps[len(r.Steps)-1].At, true
		}
	}
	return 0, false
}
