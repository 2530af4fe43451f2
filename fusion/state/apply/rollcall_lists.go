package apply

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A call list is a notice that texts and rings the people who haven't confirmed an order. This file carries their
// confirmations over to the order's own list. It also deals with unlisted people: those beyond a full list.

// SignByCallLists passes the confirmations among some stored findings on to the orders of their call lists.
func (c *Change) SignByCallLists(findings []state.Finding) {
	orders := make(map[fusion.ID]state.RollCall) // by notice
	var replies []lateReply
	for _, f := range findings {
		if f.What != state.FoundConfirmed && f.Outcome != state.AttemptConfirmed {
			continue
		}
		order, known := orders[f.Notice]
		if !known {
			n, _ := kv.Get[state.Notice](c, state.NoticeKey(f.Notice))
			order = state.OrderOf(c, n)
			orders[f.Notice] = order
		}
		if !order.IsOrder() {
			continue
		}
		r, _ := state.FindRecipient(c, f.Notice, c.Self().Number, f.Unit)
		switch how := state.TickByCallList(r.Confirmed); {
		case how == state.RollByText && order.End != 0 &&
			slices.ContainsFunc(order.Called, state.RollEntry{Unit: r.Unit}.Same):
			replies = append(replies, lateReply{order.ID, r.Unit, r.Confirmed.At})
		case how != "":
			c.signByCallList(order, r.Unit)
		}
	}
	c.tickOffLateReplies(replies)
}

// signByCallList turns a call list's confirmation into a signature if the order's list can't take it: that list has
// ended, or has no room for the person. A signature also reaches the site that gave the order.
func (c *Change) signByCallList(order state.RollCall, unit fusion.Number) {
	i := slices.IndexFunc(order.Called, state.RollEntry{Unit: unit}.Same)
	listSuffices := i >= 0 && (order.End == 0 || order.Called[i].State == state.RollAnswered)
	if order.Message.IsZero() || listSuffices || !c.Roomy() {
		return
	}
	target := c.Target
	// This is refused for a deputy who was rung in the person's place, and isn't a recipient of the message.
	_ = c.AddReceipt(state.ReceiptChange{Message: order.Message, Recipient: unit, State: state.Signed})
	c.Target = target
}

// tickOffCallLists gives an ending order the confirmations of its call lists that its node hasn't fetched yet.
func (c *Change) tickOffCallLists(order state.RollCall) {
	if order.End == 0 || !order.IsOrder() {
		return
	}
	site := c.Self().Number
	for round := range state.MaxCallListRounds {
		list := state.CallListID(order.ID, round)
		if !kv.Has(c, state.NoticeKey(list)) {
			continue
		}
		for i, e := range order.Called {
			if e.State == state.RollAnswered || e.Net != "" {
				continue
			}
			r, _ := state.FindRecipient(c, list, site, e.Unit)
			if how := state.TickByCallList(r.Confirmed); how != "" && r.Confirmed.At <= order.End {
				order.Called[i].TakeAnswer(state.RollEntry{State: state.RollAnswered, At: r.Confirmed.At, How: how})
			}
		}
	}
}

// maxUnlisted is how many numbers fit a command beside the order's list.
const maxUnlisted = 40_000

// keepUnlisted stores the people beyond an order's list at its end, since its groups go on changing.
func (c *Change) keepUnlisted(r state.RollCall) {
	key := table.Unlisted.OfID(r.ID)
	if r.End == 0 || !r.ListIsFull() || kv.Has(c, key) || !c.Roomy() {
		return
	}
	if units := r.UnlistedNow(c); len(units) <= maxUnlisted {
		c.Save(key, units)
	}
}

// signBeyondList stores another site's confirmation as a signature if our list has no room for the person.
// Confirmations that don't fit this command come again with that site's next news.
func (c *Change) signBeyondList(r state.RollCall, a confirmationOp, from fusion.Site) {
	if !r.ListIsFull() || !c.Roomy() {
		return
	}
	m, receipt, err := c.ReceiptFor(r.Message, a.Unit)
	if err == nil && receipt.State < state.Signed {
		receipt.State = state.Signed
		receipt.Steps = append(receipt.Steps, state.ReceiptStep{State: state.Signed, At: a.At,
			By: state.ForeignName("system", from)})
		c.PutReceipt(m, receipt)
	}
}
