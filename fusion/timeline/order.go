package timeline

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func (p *reading) orders() error {
	if !p.filter.wants(Order, Receipt, Log) {
		return nil
	}
	return p.view.EachRollCall(p.Reader.from-lookAround, func(start Millis, r state.RollCall) bool {
		at := start
		if r.Site != 0 {
			at = p.messageKnown(r.Message, start)
		}
		if at < p.until && !r.IsPartners() && (r.End == 0 || at+r.End-start+day >= p.from) { // people may sign after its end
			p.addOrder(r, at)
		}
		return start < p.until+lookAround
	})
}

func (p *reading) addOrder(r state.RollCall, at Millis) {
	x := Item{Key: "order " + r.ID.String(), Of: r.ID.String(), Kind: Order, What: "order", At: at,
		Who: p.sender(r.By, r.Message, r.Start), Text: r.Order, Exercise: r.Exercise, Urgent: r.IsOrder(),
		Incoming: r.Site != 0, Coverage: &Coverage{}}
	if _, x.Groups = p.recipients(r.Start, r.To()...); !r.IsOrder() {
		x.What = "roll_call"
	} else if !x.Incoming {
		p.addOwn(Item{Key: x.Key + " end", Of: x.Of, Kind: Log, What: "order_end", At: r.End, Groups: x.Groups,
			Text: x.Text, Exercise: x.Exercise})
	} else if m, err := p.view.Message(r.Message); err == nil {
		x.Earlier = m.At < p.Reader.from
	}
	if !p.has(at) && !p.filter.wants(Receipt) {
		return
	}
	r, err := p.view.Account(r)
	p.note(err)
	texts := p.textsOf(r, at)
	for _, e := range r.Called {
		one := p.orderReceipt(x, r, e, texts[e.Unit])
		x.Coverage.count(one.What)
		p.addOwn(one)
	}
	p.addLateSites(x, r)
	p.addOwn(x)
}

// addLateSites names the sites that an order hadn't reached by its end, since their people could not have known of it.
func (p *reading) addLateSites(order Item, r state.RollCall) {
	carried, err := p.view.Carriages(r.Message)
	p.note(err)
	for _, c := range carried {
		arrived := c.State == state.Arrived || c.State == state.Unreadable
		if inTime := arrived && (r.End == 0 || c.At <= r.End); !inTime && !c.Wide && !c.Site.Terminal() {
			x := receipt(order, r.Order, unreached, 0, p.siteName(c.Site))
			x.Reason = orderLate
			p.addOwn(x)
		}
	}
}

func (c *Coverage) count(outcome string) {
	if c.Meant++; outcome != unreached {
		c.Reached++
	}
	if outcome == confirmed {
		c.Confirmed++
	}
}

// orderText says when an order's words reached a person, and when they signed for them; 0: never.
type orderText struct{ delivered, signed Millis }

// textsOf reads the receipts of an order's messages, and its call lists.
func (p *reading) textsOf(r state.RollCall, given Millis) map[fusion.Number]orderText {
	texts := make(map[fusion.Number]orderText)
	note := func(unit fusion.Number, at Millis, signed bool) {
		t, at := texts[unit], p.answeredAt(unit.Site(), at, given)
		if t.delivered = min(cmp.Or(t.delivered, at), at); signed {
			t.signed = at
		}
		texts[unit] = t
	}
	for _, id := range state.OrderMessageIDs(r.ID) {
		receipts, err := p.view.Receipts(id)
		p.note(err)
		for _, x := range receipts {
			for _, s := range slices.DeleteFunc(x.Steps, func(s state.ReceiptStep) bool { return s.State < state.Delivered }) {
				note(x.Recipient, s.At, s.State == state.Signed)
			}
		}
	}
	lists, _, err := p.view.OrderCallLists(r.ID)
	p.note(err)
	for _, list := range lists {
		p.note(p.view.EachRecipient(list.ID, 0, 0, func(x state.Recipient) bool {
			if x.Reached() {
				note(x.Unit, cmp.Or(x.Delivered.At, x.Confirmed.At), false)
			}
			return true
		}))
	}
	return texts
}

// orderReceipt tells somebody who didn't confirm from somebody who was never told.
func (p *reading) orderReceipt(order Item, r state.RollCall, e state.RollEntry, text orderText) Item {
	title := cmp.Or(r.Order, "点名") // "roll-call"
	x := receipt(order, title, unconfirmed, e.Unit, cmp.Or(e.Name, p.nameAt(e.Unit, order.At)))
	if !p.filter.own { // a site above may not gather the person's own site
		x.Site = e.Unit.Site()
	}
	wasOver := func(at Millis) bool { return r.End != 0 && at > r.End }
	switch {
	case e.State == state.RollAnswered:
		x.What, x.At = confirmed, p.answeredAt(confirmedAt(e), e.At, order.At)
		if strings.HasPrefix(e.How, state.RollByWord) {
			x.Reason, x.Site = byWord, confirmedAt(e)
		} else if e.How == state.RollBySignature && wasOver(text.signed) {
			x.Reason = afterEnd
		}
	case text.signed != 0 && e.How != state.RollVoided:
		if x.What, x.At = confirmed, text.signed; wasOver(text.signed) {
			x.Reason = afterEnd
		}
	case !r.IsOrder() && text.delivered == 0 && (e.Absent || (e.State == state.RollWaiting && e.Tries == 0)):
		x.What, x.Reason = unreached, notRung
	case !e.Absent && !r.Unheard:
	case e.IsPartners():
		x.What, x.Reason = unreached, atPartner
	case text.delivered == 0:
		x.What, x.Reason = unreached, notHeard
	case wasOver(text.delivered):
		x.Reason = cameLate
	}
	return x
}

// confirmedAt returns the site whose clock has dated a confirmation.
func confirmedAt(e state.RollEntry) fusion.Site {
	if user, spoken := strings.CutPrefix(e.How, state.RollByWord); spoken {
		return siteOfUser(user)
	}
	return e.Unit.Site()
}
