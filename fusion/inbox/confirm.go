package inbox

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/reply"
	"github.com/guantong-net/guantong/fusion/state"
)

// This file decides which item a typed 收到 ("received") confirms. The text may name the item by its three-digit code,
// as in 收到 123. Without a code it is a bare word, and the device's Proof decides.

// asked is an item that waits for a confirmation, with what is known of its way to the device.
type asked struct {
	Item
	sent  Sent
	place int // among the sent texts; -1: it wasn't sent
}

// unconfirmed lists what waits for a confirmation: real things first, and then those that were sent last.
func (b *Inbox) unconfirmed(sent []Sent) (list []asked, _ error) {
	items, err := read(b, func(s *survey) ([]Item, error) {
		return s.finish(dispatch.Filter(append(s.heededItems(), s.notices()...), func(it Item) bool { return it.Confirm }))
	})
	for _, it := range items {
		x := asked{Item: it, place: indexOf(sent, it.ID)}
		if x.place >= 0 {
			x.sent = sent[x.place]
		}
		list = append(list, x)
	}
	slices.SortStableFunc(list, func(a, b asked) int {
		return cmp.Or(cmp.Compare(a.Exercise, b.Exercise), b.place-a.place)
	})
	return list, err
}

func wasSent(x asked) bool { return x.place >= 0 }

// isOwn reports whether an item was sent and is meant for this person. Nobody is urged to confirm other groups' texts.
func isOwn(x asked) bool { return wasSent(x) && !x.sent.ForOthers }

// confirm confirms the item that the text means, if it is a confirmation, and reports whether that item is confirmed.
// It also adds the answer, which tells the person if nothing was confirmed, and which item still waits.
func (t *typed) confirm(ctx context.Context) bool {
	proof := t.box.device.Proof
	confirms := t.said.Confirms
	if proof == ByButton || !t.said.Acknowledges { // 正在巡查 ("patrolling") alone may be about anything
		return false
	}
	list, err := t.box.unconfirmed(t.Sent)
	if t.code == "" && t.Answering != 0 {
		list = dispatch.Filter(list, func(x asked) bool { return x.From == t.Answering })
	}
	meant, found := t.meant(list)
	others := dispatch.Filter(list, func(x asked) bool { return isOwn(x) && (!found || x.ID != meant.ID) })
	switch {
	case found && confirms:
		return t.sign(ctx, meant.Item, others)
	case found: // the text says "received" but isn't wholly understood, so it confirms nothing
		t.outcome.answer(Attention, textNothingConfirmed+t.box.reminder(slices.Insert(others, 0, meant)))
	case err != nil: // the text becomes a message, which a dispatcher reads
		t.outcome.answer(Attention, textNothingConfirmed)
	case t.code != "" && confirms && t.wasConfirmed():
		t.outcome.answer(Plain, textConfirmedBefore+t.box.reminder(others))
		return true
	case t.code != "":
		t.outcome.answer(Attention, textNoSuchCode+t.box.reminder(others))
	case slices.ContainsFunc(list, wasSent):
		t.outcome.answer(Attention, textNothingConfirmed+t.box.reminder(others))
	}
	return false
}

// freshText is how long a page's text may have waited, in milliseconds. An older one was written offline, and so maybe
// without sight of the order.
const freshText = 5000

// confirmOrderByText takes 收到 in a group as the confirmation of the latest order there, which the page shows. If that
// fails, the page goes on asking.
func (s *Service) confirmOrderByText(ctx context.Context, a *dispatch.Actor, q dispatch.Message) {
	if q.Age > freshText || !reply.SaysReceived(q.Text) {
		return
	}
	b := s.Attach(s.As(func(*state.View) (*dispatch.Actor, error) { return a, nil }), Device{Proof: ByButton})
	orders, _ := read(b, func(s *survey) ([]Item, error) {
		orders, _ := s.standingOrders()
		return orders, s.err
	})
	orders = dispatch.Filter(orders, func(it Item) bool {
		inGroup := slices.ContainsFunc(q.To, func(n fusion.Number) bool { return n == it.Group || slices.Contains(it.Groups, n) })
		return inGroup && it.At <= b.now()-state.Millis(q.Age)
	})
	if len(orders) == 0 {
		return
	}
	// A page shows a real order before an exercise's.
	latest := slices.MinFunc(orders, func(x, y Item) int { return cmp.Or(cmp.Compare(x.Exercise, y.Exercise), cmp.Compare(y.At, x.At)) })
	if latest.Confirm {
		_ = b.Mark(ctx, latest, state.Signed)
	}
}

// meant returns the item that the text provably means.
func (t *typed) meant(list []asked) (_ asked, found bool) {
	proof := t.box.device.Proof
	if t.code != "" {
		// A device that needs codes may answer after a new connection, before its texts are sent again.
		anyCounts := proof == ByCode && !slices.ContainsFunc(t.Sent, t.hasCode)
		return first(list, func(x asked) bool { return x.Code() == t.code && (wasSent(x) || anyCounts) })
	}
	// A bare word confirms no other group's text while one of the person's own waits.
	candidates := dispatch.Filter(list, isOwn)
	if len(candidates) == 0 {
		candidates = dispatch.Filter(list, wasSent)
	}
	if proof == ByReply && len(candidates) == 1 {
		return candidates[0], true
	}
	return first(candidates, func(x asked) bool { return proof == ByArrival && x.sent.Arrived })
}

func first(list []asked, match func(asked) bool) (_ asked, found bool) {
	if i := slices.IndexFunc(list, match); i >= 0 {
		return list[i], true
	}
	return asked{}, false
}

func (t *typed) hasCode(x Sent) bool { return x.Kind != RollCall && codeOf(x.ID) == t.code }

// wasConfirmed reports whether the code is that of a sent item which is confirmed, maybe on another device.
func (t *typed) wasConfirmed() bool {
	confirmed, _ := read(t.box, func(s *survey) (bool, error) { // false after an error
		return slices.ContainsFunc(t.Sent, func(x Sent) bool {
			if !t.hasCode(x) {
				return false
			}
			if m, err := s.v.Message(x.ID); err == nil {
				it := s.message(m)
				return (it.Kind != Order || s.stands(&it)) && it.Confirmed
			}
			n, _, _ := s.ownNotices.One(s.v, x.ID, s.vis.Unit.Number)
			return n.Confirmed != 0
		}), nil
	})
	return confirmed
}

func (t *typed) sign(ctx context.Context, it Item, others []asked) bool {
	what := marked(orderMark(it)+excerpt(it.Text), it) + t.box.shown.quoteLater(it)
	if err := t.box.Mark(ctx, it, state.Signed); err != nil {
		t.outcome.answer(Failed, fmt.Sprintf(textNotConfirmed, it.Code(), what))
		return false // the desk then sees it as a message
	}
	t.outcome.Confirmed = it.ID
	t.outcome.answer(Done, textConfirmed+what)
	// An order and its call list are confirmed together.
	others = dispatch.Filter(others, func(x asked) bool { return it.Order.IsZero() || x.Order != it.Order })
	if len(others) > 0 {
		t.outcome.answer(Plain, t.box.reminder(others))
	}
	return true
}

// Reminder names the first of the sent items that still wait for a confirmation. It is empty if there is none.
func (b *Inbox) Reminder(sent []Sent) string {
	list, _ := b.unconfirmed(sent) // after a failure it names what could be read
	return b.reminder(dispatch.Filter(list, isOwn))
}

// reminder takes one line, since a notification may show no more.
func (b *Inbox) reminder(list []asked) string {
	if len(list) == 0 {
		return ""
	}
	it := list[0].Item
	text := fmt.Sprintf(textAlsoWaits, marked(orderMark(it)+it.Text, it), it.Writer(), it.Code())
	if len(list) > 1 {
		text += fmt.Sprintf(textMoreWait, len(list)-1)
	}
	return strings.ReplaceAll(text+b.shown.quoteLater(it), "\n", " ")
}
