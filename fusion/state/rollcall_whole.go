package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// ListIsFull reports whether an order may have members for whom its list has no room.
func (r RollCall) ListIsFull() bool { return r.IsOrder() && len(r.Called) >= MaxOrdered }

// WholeOrder returns an order with the members for whom its stored list had no room. They confirm by their
// signature, or on a call list.
func (v *View) WholeOrder(order RollCall) (RollCall, error) {
	if !order.ListIsFull() {
		return order, nil
	}
	rest := order
	var err error
	if rest.Called, err = kv.Ask(v.r, order.unlisted); err != nil {
		return order, err
	}
	telephoned, err := v.TicksByCallLists(rest)
	for i, e := range rest.Called {
		if tick, found := telephoned[e.Unit]; found && (e.State != RollAnswered || tick.At <= e.At) {
			rest.Called[i].State, rest.Called[i].At, rest.Called[i].How = RollAnswered, tick.At, tick.How
		}
		if closed := order.closedAt(); closed != 0 && rest.Called[i].At > closed { // only its receipt tells of it
			rest.Called[i] = RollEntry{Unit: e.Unit, State: RollSilent, Absent: true}
		}
	}
	order.Called = slices.Concat(order.Called, rest.Called)
	return order, err
}

// closedAt returns from when on confirmations beyond the list don't count, or 0.
func (r RollCall) closedAt() Millis {
	if r.UntilCalledOff {
		return r.CalledOff
	}
	return r.End
}

func (r RollCall) unlisted(s kv.Source) (entries []RollEntry) {
	units, kept := kv.Get[[]fusion.Number](s, tUnlisted.OfID(r.ID))
	if !kept {
		units = r.unlistedNow(s)
	}
	for _, unit := range units {
		entries = append(entries, RollEntry{Unit: unit, State: RollSilent, Absent: true})
	}
	tickOffSigned(s, entries, r.Message)
	return entries
}

// maxUnlisted is how many numbers fit a command beside the order's list.
const maxUnlisted = 40_000

// keepUnlisted stores the people beyond an order's list at its end, since its groups go on changing.
func (c *change) keepUnlisted(r RollCall) {
	key := tUnlisted.OfID(r.ID)
	if r.End == 0 || !r.ListIsFull() || !c.clusterReached(UndialledSince) || kv.Has(c, key) || !c.Roomy() {
		return
	}
	if units := r.unlistedNow(c); len(units) <= maxUnlisted {
		c.Save(key, units)
	}
}

func (r RollCall) unlistedNow(s kv.Source) (units []fusion.Number) {
	m, _ := kv.Get[Message](s, tMessage.OfID(r.Message))
	self, _ := kv.Get[Site](s, tSite.Key())
	known := map[fusion.Number]bool{m.From: true}
	for _, e := range r.Called {
		known[e.Unit] = true
	}
	add := func(unit fusion.Number) {
		if !known[unit] && (r.givenHere() || unit.Site() == self.Number) {
			known[unit], units = true, append(units, unit)
		}
	}
	for _, group := range m.To {
		for _, k := range kv.Keys(s, tMember.Of(group), noLimit) {
			if u, _ := unitOrUnnamed(s, k.LastNumber()); !u.Revoked {
				add(u.Number)
			}
		}
		for _, f := range kv.List[FormerMember](s, formerMembersKey(group)) {
			if m.IsFor(f) {
				add(f.Unit)
			}
		}
	}
	for _, x := range kv.List[Receipt](s, tReceipt.OfID(m.ID)) { // an open group's listeners needn't be members
		if x.State == Signed && !known[x.Recipient] && kindOf(s, x.Recipient) == "unit" {
			add(currentNumber(s, x.Recipient))
		}
	}
	return units
}

// signBeyondList stores another site's confirmation as a signature if our list has no room for the person.
// Confirmations that don't fit this command come again with that site's next news.
func (c *change) signBeyondList(r RollCall, a confirmationOp, from fusion.Site) {
	if !r.ListIsFull() || !c.clusterReached(UndialledSince) || !c.Roomy() {
		return
	}
	m, receipt, err := c.receiptFor(r.Message, a.Unit)
	if err == nil && receipt.State < Signed {
		receipt.State = Signed
		receipt.Steps = append(receipt.Steps, ReceiptStep{State: Signed, At: a.At, By: foreignName("system", from)})
		c.putReceipt(m, receipt)
	}
}
