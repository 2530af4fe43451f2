package state

import (
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// An order, such as to evacuate, is stored as a RollCall. People who haven't confirmed it can be telephoned and
// texted by a call list, which is a kind of Notice. This file links an order to its call lists, and carries
// confirmations both ways. A "tick" is a confirmation in the order's RollCall.

// OrderCallLists returns the call lists that were started for an order, and the ID for the next one. The IDs
// follow from the order's, so two dispatchers who act at once start the same list.
func (v *View) OrderCallLists(order fusion.ID) (lists []Notice, next fusion.ID, err error) {
	for round := 0; ; round++ {
		next = CallListID(order, round)
		if list, err := v.Notice(next); err == nil {
			lists = append(lists, list)
			continue
		}
		// A refused command has used up its ID, so try the next round.
		if _, used, err := v.Outcome(next); !used || err != nil {
			return lists, next, err
		}
	}
}

// MaxCallListRounds limits the call lists that are linked to one order. Each lasts for up to a day.
const MaxCallListRounds = 16

// CallListID returns the ID of an order's call list. Rounds count from 0.
func CallListID(order fusion.ID, round int) fusion.ID {
	return order.Derive("call list " + strconv.Itoa(round))
}

// RollByCallList is RollEntry.How for a unit that has confirmed one of the order's call lists.
const RollByCallList = "call_list"

// RollByText is RollEntry.How for a typed reply by SMS, from a handset or from a radio. It is weaker proof than a
// signature, since nobody has verified the number.
const RollByText = "text"

// TickByCallList returns the RollEntry.How for a call list's confirmation, or "" if there is none.
func TickByCallList(p Proof) string {
	switch {
	case p.At == 0:
		return ""
	case p.Means != ByText:
		return RollByCallList
	}
	return RollByText
}

// OrderOfCallList returns the ID of the order for which a notice is a call list, or zero.
func OrderOfCallList(s kv.Source, n Notice) fusion.ID {
	if n.Kind != CallList || !n.Audience.NamedOnly {
		return fusion.ID{}
	}
	return kv.IDAt(s, CallListLinkKey(n.ID))
}

// OrderOfCallList returns the ID of the order for which a notice is a call list, or zero. It decodes no list.
func (v *View) OrderOfCallList(n Notice) (fusion.ID, error) {
	return kv.Ask(v.r, func(s kv.Source) fusion.ID { return OrderOfCallList(s, n) })
}

// OrderOf returns the order for which a notice is a call list, or zero.
func OrderOf(s kv.Source, n Notice) (order RollCall) {
	if id := OrderOfCallList(s, n); !id.IsZero() {
		order, _ = FindRollCall(s, id)
	}
	return order
}

// OpenOrderOf returns the order for which a notice is a call list, or zero. found says that it is open.
func (v *View) OpenOrderOf(n Notice) (order RollCall, found bool, err error) {
	order, err = kv.Ask(v.r, func(s kv.Source) RollCall { return OrderOf(s, n) })
	return order, err == nil && order.IsOpenOrder(), err
}

// TicksByCallLists returns when and how those on an order's list have confirmed one of its call lists.
func (v *View) TicksByCallLists(order RollCall) (map[fusion.Number]RollEntry, error) {
	lists, _, err := v.OrderCallLists(order.ID)
	if err != nil {
		return nil, err
	}
	site, err := v.Site()
	confirmed := make(map[fusion.Number]RollEntry)
	for _, list := range lists {
		for _, e := range order.Called {
			r, _, err := v.Recipient(list.ID, site.Number, e.Unit)
			if err != nil {
				return confirmed, err
			}
			if how := TickByCallList(r.Confirmed); how != "" {
				confirmed[e.Unit] = RollEntry{State: RollAnswered, At: r.Confirmed.At, How: how}
			}
		}
	}
	return confirmed, err
}

// NewsForCallList returns the confirmations of an order that its running call list lacks. A person who has confirmed
// the alarm tone without getting the order's text is still to be called, and so is a deputy who is asked to stand in.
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
		signedLate := order.End != 0 && e.How != RollVoided && v.receiptOf(order.Message, e.Unit) == Signed
		confirmed, isRadioNet := e.State == RollAnswered || signedLate, e.Net != ""
		if !confirmed || isRadioNet {
			continue
		}
		if r, listed, _ := v.Recipient(list, site.Number, e.Unit); !listed || r.Confirmed.At != 0 || r.StandIn.Open {
			continue
		}
		if user, spoken := strings.CutPrefix(e.How, RollByWord); spoken {
			news = append(news, Finding{Notice: list, Unit: e.Unit, What: FoundConfirmed, Means: ByOperator, Via: user})
		} else if v.receiptOf(order.Message, e.Unit) >= Delivered {
			news = append(news, Finding{Notice: list, Unit: e.Unit, What: FoundConfirmed, Means: ByPage})
		}
	}
	return news, err
}

func (v *View) receiptOf(message fusion.ID, unit fusion.Number) ReceiptState {
	r, _, _ := kv.Find[Receipt](v.r, ReceiptKey(message, unit)) // after an error the person is still called
	return r.State
}
