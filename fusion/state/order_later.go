package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A person may hear of an order late, when a newer one has changed it. This file finds those newer orders, so that they
// are shown or read out with it. Overtakers in message_heeded.go has the rule. An order is stored as a RollCall (its
// list), and its text as a Message.

// LaterOrdersFor returns the messages of the orders that may have overtaken an order for a person, the newest first.
// Each has its order's start as its time. Orders count even if they were confirmed or called off, or if a partner gave
// them.
func (v *View) LaterOrdersFor(order fusion.ID, unit fusion.Number) (list []Message, err error) {
	if order.IsZero() {
		return nil, nil
	}
	u, _ := v.Unit(unit)
	var first Message
	followers, err := kv.Ask(v.r, func(s kv.Source) []Follower {
		const clockMargin = Millis(3600e3) // other sites' clocks may be behind ours
		first = firstMessageOf(s, order)
		first.At, first.To = startOfOrder(s, first), openGroupsAmong(s, first.To)
		since := first.At - clockMargin
		if u.IsPartners() {
			first.To = nil // a partner's device listens in no open group; it reads what is disclosed to it
			return allOrdersSince(s, since)
		}
		return ordersTo(s, slices.Concat(groupsOfUnit(s, unit), first.To, []fusion.Number{unit}), since)
	})
	reachesUnit := func(to fusion.Number) bool {
		_, isMember, _ := kv.Find[Member](v.r, MemberKey(to, unit))
		return isMember || to == unit
	}
	for i, f := range followers {
		followers[i].IsOwn = slices.ContainsFunc(f.To, reachesUnit) || (u.IsPartners() && v.deviceReads(unit, f.Message))
	}
	slices.SortStableFunc(followers, func(a, b Follower) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Seq, b.Seq))
	})
	for i := range Overtakers(first, followers) {
		list = append(list, followers[i].Message)
	}
	return slices.CompactFunc(list, func(a, b Message) bool { return a.Order == b.Order }), err
}

// LatestOrderText returns the text that a call list adds for a person: that of our newest later order, or "".
func (v *View) LatestOrderText(order fusion.ID, unit fusion.Number) (string, error) {
	later, err := v.LaterOrdersFor(order, unit)
	if later = slices.DeleteFunc(later, Message.IsPartnersOrder); len(later) > 0 {
		return later[0].Text, err
	}
	return "", err
}

// firstMessageOf returns an order's message, or a substitute made from its list if there is none.
func firstMessageOf(s kv.Source, order fusion.ID) Message {
	for _, id := range []fusion.ID{OrderMessageID(order), order} { // a partner's order has its message's ID
		if m, there := kv.Get[Message](s, table.Message.OfID(id)); there {
			m.Order = order
			return m
		}
	}
	r, _ := FindRollCall(s, order)
	return Message{Order: order, To: r.To(), Exercise: r.Exercise, At: r.Start}
}

// startOfOrder prefers the list's time to the message's, since another site's clock may be ahead.
func startOfOrder(s kv.Source, m Message) Millis {
	if k := RollCallKey(s, m.Order); k != nil {
		return StartIn(k)
	}
	return m.At
}

// ordersTo lists the orders' messages to some groups or units since a time, each dated by its order's start.
func ordersTo(s kv.Source, numbers []fusion.Number, since Millis) (list []Follower) {
	for _, to := range SortedOnce(numbers) {
		for _, m := range heededSince(s, to, since) {
			if !m.Order.IsZero() {
				m.At = startOfOrder(s, m)
				list = append(list, Follower{Message: m})
			}
		}
	}
	return list
}

func openGroupsAmong(s kv.Source, numbers []fusion.Number) []fusion.Number {
	return slices.DeleteFunc(slices.Clone(numbers), func(n fusion.Number) bool {
		g, _ := kv.Get[Group](s, table.Group.Of(n))
		return !g.Open
	})
}

// allOrdersSince lists the messages of all orders since a time. It reads only the keys of their lists, which are long.
func allOrdersSince(s kv.Source, since Millis) (list []Follower) {
	for _, k := range RollCallKeysSince(s, since) {
		for _, id := range OrderMessageIDs(k.LastID()) {
			m, there := kv.Get[Message](s, table.Message.OfID(id))
			if !there {
				break
			}
			m.Order, m.At = k.LastID(), StartIn(k)
			list = append(list, Follower{Message: m})
		}
	}
	return list
}

// WithLatestOrder returns a call list's text, followed by a later order if there is one.
func WithLatestOrder(text, latest string) string {
	if latest == "" {
		return text
	}
	return "原命令：" + text + "。注意，最新命令：" + latest // "the original order: … Note the latest order: …"
}
