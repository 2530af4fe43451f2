package inbox

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
)

// An order is stored in two parts, either of which may come first or be missing: a message with its text, and a list (a
// state.RollCall) of who must confirm it. An order "stands" while people must obey it, even if they have confirmed.

// orderOf returns the order whose text a message is, or zero. A partner's order is named by its message.
func (s *survey) orderOf(m state.Message) fusion.ID {
	if m.Order.IsZero() && m.Precedence == fusion.Flash && notify.IsPartnersOrder(s.v, m) {
		return m.ID
	}
	return m.Order
}

// standingOrders returns the orders that stand for the person, however old. known has the IDs of all orders that were
// looked at, including those without an item, such as the person's own.
func (s *survey) standingOrders() (list []Item, known map[fusion.ID]bool) {
	known = make(map[fusion.ID]bool)
	for r, err := range s.v.StandingOrdersOf(cmp.Or(s.device.Only, s.vis.Unit.Number), s.now) {
		if !s.ok(err) || r.Start < s.from {
			break
		}
		if r.IsPartners() { // withOlderOwed has its message
			continue
		}
		known[r.ID] = true
		if it, found := s.order(r); found {
			list = append(list, it)
		}
	}
	return list, known
}

// order returns the item for an order's list, and whether the person gets it. The order's giver doesn't. Somebody on
// the list gets it even if its message is lost or hidden from them.
func (s *survey) order(r state.RollCall) (Item, bool) {
	for _, id := range state.OrderMessageIDs(r.ID) {
		if m, err := s.v.Message(id); err == nil && s.vis.IsOwn(m.From) {
			return Item{}, false
		} else if err == nil && s.gets(m) {
			it := s.message(m)
			it.Kind, it.Order = Order, r.ID
			s.addEntry(&it, r)
			return it, true
		}
	}
	e, listed := s.entry(r)
	it := Item{Kind: Order, ID: state.OrderMessageID(r.ID), Order: r.ID, At: r.Start, Text: r.Order, Level: fusion.Flash,
		Exercise: r.Exercise, Recipient: e.Unit, Urgent: true, Confirm: true, Waits: true}
	s.address(&it, r.To())
	s.addEntry(&it, r)
	return it, (listed || slices.Contains(r.To(), s.device.Only)) && s.device.Guest == nil
}

// stands reports whether an order still holds. It also marks the item as confirmed if the order's list says so.
func (s *survey) stands(it *Item) bool {
	r, there, err := s.v.RollCall(it.Order)
	if !s.ok(err) || !there { // a partner's order
		isIt := func(m state.Message) bool { return m.ID == it.Order }
		return s.v.Age(it.hereSince(), s.now) < state.OrderLapsesAfter || slices.ContainsFunc(s.lastingOrders(), isIt)
	}
	s.addEntry(it, r)
	return r.Stands(s.now)
}

func (s *survey) lastingOrders() []state.Message {
	orders, err := s.v.LastingPartnersOrders(s.mailboxes, s.now)
	s.ok(err)
	return orders
}

// maxCallOffs limits the call-offs to one group or person that are looked at beyond UrgentLifetime.
const maxCallOffs = 20

// withOlderOwed adds the older orders of partners that stand, and the older call-offs of orders that the person has
// got, and may still obey.
func (s *survey) withOlderOwed(oldestFirst []state.Message) []state.Message {
	if s.from != 0 {
		return oldestFirst
	}
	for _, m := range s.lastingOrders() {
		if i, listed := slices.BinarySearchFunc(oldestFirst, m, byTime); !listed && s.gets(m) {
			oldestFirst = slices.Insert(oldestFirst, i, m)
		}
	}
	for _, n := range s.mailboxes {
		count := 0
		for m, err := range s.v.CallOffsTo(n) {
			if count++; !s.ok(err) || count > maxCallOffs {
				break
			}
			if i, listed := slices.BinarySearchFunc(oldestFirst, m, byTime); !listed && s.gets(m) && s.hadItsOrder(m) {
				oldestFirst = slices.Insert(oldestFirst, i, m)
			}
		}
	}
	return oldestFirst
}

// hadItsOrder reports whether a message calls off an order that has reached a device of the person.
func (s *survey) hadItsOrder(callOff state.Message) bool {
	if callOff.CallsOff.IsZero() {
		return false
	}
	partnersOrder := callOff.CallsOff // it is named by its message
	for _, id := range append([]fusion.ID{partnersOrder}, state.OrderMessageIDs(callOff.CallsOff)...) {
		if m, err := s.v.Message(id); err == nil && s.gets(m) {
			_, reached := s.progress(m)
			return reached >= state.Delivered
		}
	}
	return false
}

// addEntry notes a confirmation by other means, such as the talk key or a dispatcher's word.
func (s *survey) addEntry(it *Item, r state.RollCall) {
	if e, _ := s.entry(r); e.State == state.RollAnswered {
		it.Confirmed, it.Confirm, it.Waits = true, false, false
	}
}

func (s *survey) entry(r state.RollCall) (_ state.RollEntry, listed bool) {
	for _, e := range r.Called {
		if (e.Net == "" || e.Unit == s.device.Net) && s.vis.IsOwn(e.Unit) { // an entry with a net is a radio system
			return e, true
		}
	}
	return state.RollEntry{}, false
}

// ofListEvent returns the item for a changed roll-call or order. A message that came before its list is thus shown
// again as an order. If the message is still to come, its own event brings the item.
func (s *survey) ofListEvent(r state.RollCall) (Item, bool) {
	if !r.IsOrder() {
		return s.rollCall(r)
	}
	if !r.IsOpenOrder() {
		return Item{}, false
	}
	it, found := s.order(r)
	messageFollows := it.Message == nil && !r.Unwritten
	return it, found && it.Waits && !messageFollows
}

func (s *survey) rollCalls() (list []Item) {
	for r, err := range s.v.OpenPlainRollCalls() {
		if !s.ok(err) {
			continue
		}
		if it, listed := s.rollCall(r); listed {
			list = append(list, it)
		}
	}
	return list
}

// rollCall returns the item that asks a person to answer a roll-call, or later says whether their answer was noted.
func (s *survey) rollCall(r state.RollCall) (Item, bool) {
	e, listed := s.entry(r)
	it := Item{Kind: RollCall, ID: r.ID, At: r.Start, Exercise: r.Exercise, Waits: true}
	switch {
	case e.State == state.RollAnswered:
		it.Text, it.Confirmed, it.Waits = textRollAnswered, true, false
	case r.End != 0:
		it.Text = textRollMissed
	default:
		it.Text, it.Urgent = textRollCall, true
	}
	return it, listed && s.device.Guest == nil
}
