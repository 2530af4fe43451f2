package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// An order has two lives. It is open while its people are called: until RollCall.End. It stands, that is, people
// must obey it, until it is called off. See fusion/notify/order/DESIGN.md.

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
	if !r.IsOrder() {
		return false
	}
	return r.givenHere() ||
		(r.Exercise == "" && (isUpgraded(c) || !mayRun03(c, r.Site)))
}

// IsPartnersOrder reports whether a message is an order of a joint group's other side. Its list names nobody.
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
		orders := lastingPartnersOrders(s, groups, v.moment(now))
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

// No node keeps an order's list after its calling has ended. While the order stands, Apply ticks people off.

// OrderConfirmation ticks people off on a standing order.
type OrderConfirmation struct {
	Order   fusion.ID   `json:"order"`   // the order's ID
	Entries []RollEntry `json:"entries"` // who has confirmed, and How
}

func (c *change) confirmStandingOrder(x OrderConfirmation) error {
	c.target = x.Order.String()
	old, _ := findRollCall(c, x.Order)
	if !old.Stands(c.at()) {
		return conflict("roll_call_over", "the order no longer stands")
	}
	if len(x.Entries) > MaxOrdered {
		return bad("bad_payload", "an order's list has at most %d entries", MaxOrdered)
	}
	called := slices.Clone(old.Called)
	for _, e := range x.Entries {
		if err := checkLabel("confirmation", e.How); err != nil {
			return err
		}
		i := slices.IndexFunc(called, e.Same)
		if i < 0 {
			return missing("not_on_the_list", "they are not on the order's list")
		}
		called[i].takeAnswer(RollEntry{State: RollAnswered, At: c.at(), How: e.How})
	}
	c.saveLateConfirmations(old, called)
	return nil
}

// noteLateSignature is called for each stored receipt. A long list waits for the next Expire, since one command may
// bring hundreds of signatures, and each store sends the whole list to every desk.
func (c *change) noteLateSignature(m Message, state ReceiptState) {
	if state != Signed || m.Order.IsZero() {
		return
	}
	k := rollCallKey(c, m.Order)
	if k == nil || kv.Has(c, append(openRollCallsKey(), k[1:]...)) || kv.Has(c, tOrderDue.At(0, m.Order)) {
		return
	}
	switch r, _ := kv.Get[RollCall](c, k); {
	case !r.Stands(c.at()):
	case len(r.Called) > MaxRolled || !c.Roomy():
		c.tendSoon(r.ID)
	default:
		c.tickOffLateSignatures(r)
	}
}

func (c *change) tickOffLateSignatures(old RollCall) {
	called := slices.Clone(old.Called)
	for _, id := range OrderMessageIDs(old.ID) {
		if kv.Has(c, tMessage.OfID(id)) {
			tickOffSigned(c, called, id)
		}
	}
	c.saveLateConfirmations(old, called)
}

// lateReply is an SMS that confirms a call list after its order's calling has ended.
type lateReply struct {
	order fusion.ID
	unit  fusion.Number
	at    Millis
}

// tickOffLateReplies stores each list once. A signature would hide that the proof is only a text.
func (c *change) tickOffLateReplies(replies []lateReply) {
	for len(replies) > 0 && c.Roomy() {
		id := replies[0].order
		old, _ := findRollCall(c, id)
		called := slices.Clone(old.Called)
		for _, x := range replies {
			if i := slices.IndexFunc(called, RollEntry{Unit: x.unit}.Same); x.order == id && i >= 0 && !called[i].Voids(x.at) {
				called[i].takeAnswer(RollEntry{State: RollAnswered, At: x.at, How: RollByText})
			}
		}
		if old.Stands(c.at()) {
			c.saveLateConfirmations(old, called)
		}
		replies = slices.DeleteFunc(replies, func(x lateReply) bool { return x.order == id })
	}
}

func (c *change) saveLateConfirmations(old RollCall, called []RollEntry) {
	if !slices.Equal(old.Called, called) {
		r := old
		r.Called = called
		c.saveRollCall(r)
		c.shareOrder(old, r)
	}
}

// HasList reports whether a message is the text of an order that has a list.
func (m Message) HasList() bool { return !m.Order.IsZero() && !m.IsPartnersOrder() }

// markOrderMessage names the order in a message that came before it, and reports whether there is one. It emits no
// event, since gateways would deliver the message again.
func (c *change) markOrderMessage(message, order fusion.ID) bool {
	m, there := kv.Get[Message](c, tMessage.OfID(message))
	if there && m.Order.IsZero() {
		m.Order = order
		c.Save(tMessage.OfID(m.ID), m)
		c.indexHeeded(m)
	}
	return there
}
