package notify

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Somebody who hasn't confirmed an order is texted and called with its words, until they confirm, the order is called
// off, or its list is closed. The leader starts a call list for that, unless a dispatcher has. Each site calls its own
// people.

const (
	checkOrdersEvery = 5 * time.Second
	// The call list begins this long after the order: sooner for somebody with no page open to show its text.
	withoutPageWait, withPageWait = 10 * time.Second, time.Minute
	// An older order gets no first list: after an upgrade or a restore it may only lack its call-off.
	newestOrderAge = time.Hour
	orderTextWait  = 45 * time.Second // for a reply to the text, before the first call
	lateRoundPause = 10 * time.Minute // between rounds of calls, once those of the rule are used up
)

// ErrOrderOver refuses a call list for an order that is called off, or whose list is closed.
var ErrOrderOver = fusion.E(fusion.Conflict, "roll_call_over", "the order is called off, or its list is closed")

// OrderCallList writes the call list for this site's people who haven't confirmed an order.
func (w Writer) OrderCallList(id fusion.ID) (none state.Notice, _ error) {
	v := w.View
	order, _, err1 := v.RollCall(id)
	site, err2 := v.Site()
	switch err := cmp.Or(err1, err2); {
	case err != nil:
		return none, err
	case !order.IsOrder():
		return none, fusion.E(fusion.NotFound, "order_unknown", "there is no such order")
	case !order.Asks(state.MillisOf(w.Now)):
		return none, ErrOrderOver
	}
	order, err := v.Account(order)
	if err != nil {
		return none, err
	}
	d := CallListDraft{Title: "撤离令", Text: order.Order, Audience: state.Audience{NamedOnly: true}} // "order to evacuate"
	if group, gone := v.Group(order.Group); gone == nil {
		d.Title = fusion.Label(d.Title+"："+group.Name, state.MaxName)
	}
	units := slices.DeleteFunc(order.Unconfirmed(site.Number), func(n fusion.Number) bool {
		_, gone := v.Unit(n)
		return gone != nil
	})
	d.Audience.Units = units[:min(len(units), state.MaxNamed)] // the lister adds the rest from the order
	n, err := w.CallList(d)
	n.Exercise = order.Exercise
	return n, err
}

// followOrders starts and ends the call lists of orders, while this node leads.
func (s *Sender) followOrders(ctx context.Context) {
	var lastFailure string
	for range jobs.Every(ctx, checkOrdersEvery) {
		if s.deps.Leads() {
			s.logNewFailure(ctx, &lastFailure, "the people of an order aren't called", s.callForOrders(ctx))
		}
	}
}

// callForOrders stops the call lists of orders that need no more confirmations, and starts those that are due. An order
// has one running call list at a time, and at most state.MaxCallListRounds in all.
func (s *Sender) callForOrders(ctx context.Context) error {
	var begin []state.Notice
	var stop []fusion.ID
	now := s.deps.Now()
	err := s.deps.Record.View(func(v *state.View) (failure error) {
		for order, err := range v.StandingOrders(state.MillisOf(now)) {
			if err != nil {
				return err
			}
			lists, next, err := v.OrderCallLists(order.ID)
			last, due := state.Notice{}, false
			if len(lists) > 0 {
				last = lists[len(lists)-1]
			}
			switch running := len(lists) > 0 && last.Open(); {
			case err != nil:
			case running && !order.Asks(state.MillisOf(now)):
				stop = append(stop, last.ID)
			case !running && next != state.CallListID(order.ID, state.MaxCallListRounds):
				due, err = s.needsCallList(v, order, last, now)
			}
			if due {
				var n state.Notice
				if n, err = s.automaticCallList(Writer{View: v, ID: next, Now: now}, order.ID); err == nil {
					begin = append(begin, n)
				}
			}
			failure = cmp.Or(failure, err) // one order's failure must not keep the others' people waiting
		}
		return failure
	})
	for _, n := range begin {
		err = cmp.Or(err, s.writeOnce(ctx, command.NoticeAdd, n.ID, n))
	}
	for _, id := range stop {
		err = cmp.Or(err, s.write(ctx, command.NoticeEnd, state.NoticeEnding{ID: id, Cause: state.NoticeStopped}))
	}
	return err
}

// needsCallList reports whether somebody with a telephone has had their time to confirm an order. last is its latest
// call list, which has ended, or zero. A dispatcher who has stopped that one wants no other.
func (s *Sender) needsCallList(v *state.View, order state.RollCall, last state.Notice, now time.Time) (bool, error) {
	age := func(since state.Millis) time.Duration {
		return time.Duration(v.Age(since, state.MillisOf(now))) * time.Millisecond
	}
	if !order.Asks(state.MillisOf(now)) || last.Cause == state.NoticeStopped ||
		age(max(order.HereSince(), last.Ended)) > newestOrderAge {
		return false, nil
	}
	order, err1 := v.Account(order)
	site, err2 := v.Site()
	if err := cmp.Or(err1, err2); err != nil {
		return false, err
	}
	return slices.ContainsFunc(order.Unconfirmed(site.Number), func(unit fusion.Number) bool {
		wait := withoutPageWait
		if !unit.InBook() && s.deps.Listening(unit) {
			wait = withPageWait
		}
		if age(order.HereSince()) < wait {
			return false
		}
		contact, _ := v.Contact(unit) // the next check reads again
		hasTelephone := len(contact.Mobiles) > 0 || (!unit.InBook() && s.deps.Registered(unit))
		// Another list is no use for somebody whose deputy has answered, or whom the last one couldn't list.
		earlier, listed, _ := v.Recipient(last.ID, site.Number, unit)
		return hasTelephone && !earlier.Answered() && (listed || !slices.Contains(last.Audience.Units, unit))
	}), nil
}

// automaticCallList writes an order's call list, whose calls wait a moment for a reply to the text: a call takes a
// line.
func (s *Sender) automaticCallList(w Writer, order fusion.ID) (state.Notice, error) {
	n, err1 := w.OrderCallList(order)
	cfg, err2 := s.cfg.forNotice(w.View, fusion.ID{})
	times := cfg.Lists
	times.Unread, times.Read = orderTextWait, orderTextWait
	n.Rules = []state.CallRule{times.rule(listRuleName, true)}
	return n, cmp.Or(err1, err2)
}

// awaitsOrdersConfirmation reports whether a notice is the call list of an order that stands. A reply confirms such an
// order even after the list has ended.
func awaitsOrdersConfirmation(v *state.View, n state.Notice, now time.Time) bool {
	order, _, _ := v.OpenOrderOf(n) // after an error the reply goes to a dispatcher
	return order.Stands(state.MillisOf(now))
}
