package state

import (
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// RollByCallList is RollEntry.How for a unit that has confirmed one of the order's call lists.
const RollByCallList = "call_list"

// OrderCallLists returns the call lists that were started for an order, and the ID for the next one. The IDs
// follow from the order's, so two desks start the same list.
func (v *View) OrderCallLists(order fusion.ID) (lists []Notice, next fusion.ID, err error) {
	for round := 0; ; round++ {
		next = order.Derive("call list " + strconv.Itoa(round))
		if list, err := v.Notice(next); err == nil {
			lists = append(lists, list)
			continue
		}
		// The ID of a refused list is used up.
		if _, used, err := v.Outcome(next); !used || err != nil {
			return lists, next, err
		}
	}
}

// OpenOrderOf returns the open order for which a notice is a call list, if there is one.
func (v *View) OpenOrderOf(n Notice) (order RollCall, found bool, err error) {
	if n.Kind != CallList {
		return order, false, nil
	}
	orders, err := v.RollCalls(0)
	for _, r := range orders {
		if r.Order == "" || r.End != 0 {
			continue
		}
		lists, _, err := v.OrderCallLists(r.ID)
		if err != nil || slices.ContainsFunc(lists, func(list Notice) bool { return list.ID == n.ID }) {
			return r, err == nil, err
		}
	}
	return order, false, err
}

// ConfirmedByCallLists returns those on an order's list who have confirmed one of its call lists. A reply to a
// text doesn't count, because a later text may take it back.
func (v *View) ConfirmedByCallLists(order RollCall) (map[fusion.Number]bool, error) {
	times, err := v.callListConfirmations(order)
	confirmed := make(map[fusion.Number]bool, len(times))
	for unit := range times {
		confirmed[unit] = true
	}
	return confirmed, err
}

func (v *View) callListConfirmations(order RollCall) (map[fusion.Number]Millis, error) {
	lists, _, err := v.OrderCallLists(order.ID)
	if err != nil {
		return nil, err
	}
	site, err := v.Site()
	confirmed := make(map[fusion.Number]Millis)
	for _, list := range lists {
		for _, e := range order.Called {
			r, _, err := v.Recipient(list.ID, site.Number, e.Unit)
			if err != nil {
				return confirmed, err
			}
			if r.Confirmed.At != 0 && r.Confirmed.Means != ByText {
				confirmed[e.Unit] = r.Confirmed.At
			}
		}
	}
	return confirmed, err
}

// NewsForCallList returns the confirmations of an order that its running call list lacks. Somebody who has
// confirmed only the signal is still to be called, and so is a deputy who is asked to stand in.
func (v *View) NewsForCallList(order RollCall) ([]Finding, error) {
	lists, _, err := v.OrderCallLists(order.ID)
	if err != nil || len(lists) == 0 || lists[len(lists)-1].Ended != 0 {
		return nil, err
	}
	if order, err = v.WholeOrder(order); err != nil {
		return nil, err
	}
	list := lists[len(lists)-1].ID
	site, err := v.Site()
	var news []Finding
	for _, e := range order.Called {
		if e.State != RollAnswered || e.Net != "" {
			continue
		}
		if r, listed, _ := v.Recipient(list, site.Number, e.Unit); !listed || r.Confirmed.At != 0 || r.StandIn.Open {
			continue
		}
		if user, spoken := strings.CutPrefix(e.How, RollByWord); spoken {
			news = append(news, Finding{Notice: list, Unit: e.Unit, What: FoundConfirmed, Means: ByOperator, Via: user})
		} else if v.hasReceived(order.Message, e.Unit) {
			news = append(news, Finding{Notice: list, Unit: e.Unit, What: FoundConfirmed, Means: ByPage})
		}
	}
	return news, err
}

func (v *View) hasReceived(message fusion.ID, unit fusion.Number) bool {
	received, _ := kv.Ask(v.r, func(s kv.Source) bool {
		r, _ := kv.Get[Receipt](s, receiptKey(message, unit))
		return r.State >= Delivered
	})
	return received
}
