package queue

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/matter"
)

func (r *reader) orders() error {
	for order, err := range r.view.CurrentRollCalls(r.Now) {
		if err == nil && order.IsOrder() {
			order, err = r.view.Account(order)
			r.addOrder(order)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (r *reader) addOrder(order state.RollCall) {
	silent := 0
	for _, e := range order.Called {
		if e.State == state.RollSilent {
			silent++
		}
	}
	p := QueuePart{Kind: Standing, Object: OrderObject, Key: order.ID.String(), Since: order.Start, Words: order.Order,
		Count: order.Totals.Unconfirmed(), Total: order.Totals.Meant, Exercise: order.Exercise}
	if order.End == 0 && p.Count > 0 {
		p.Kind = Order
	}
	r.add(p)
	if p.Kind == Order && silent > 0 {
		p.Kind, p.Count = Overdue, silent
		r.add(p)
	}
}

func (r *reader) heldWarnings() error {
	for a, err := range r.view.AllArrivals(state.ArrivalHeld) {
		if err != nil {
			return err
		}
		r.add(QueuePart{Kind: HeldWarning, Object: ArrivalObject, Key: a.ID.String(), Since: a.At, Words: a.Title,
			Colour: a.Colour, Exercise: a.Exercise})
	}
	return nil
}

func (r *reader) signoffs() error {
	requests, err := r.view.Signoffs()
	for _, x := range requests {
		p := QueuePart{Kind: Signoff, Object: SignoffObject, Key: x.ID.String(), Since: x.At, Words: x.Title,
			Exercise: x.Exercise, about: matter.About(NoticeObject, x.CallList().String(), x.Exercise)} // with its signers' calls
		if x.Notice != nil {
			p.Colour = x.Notice.Colour
		}
		r.add(p)
	}
	return err
}

func (r *reader) notices() error {
	open, err := r.view.OpenNotices()
	for _, id := range open {
		if err := r.addNotice(id); err != nil {
			return err
		}
	}
	return err
}

func (r *reader) addNotice(id fusion.ID) error {
	n, err := r.view.Notice(id)
	if err != nil {
		return err
	}
	tally, err := r.view.NoticeTotals(n)
	open := max(tally.ToCall, tally.Unreachable-tally.Withheld)
	if err != nil || open+tally.Overdue == 0 {
		return err
	}
	p := QueuePart{Kind: Unconfirmed, Object: NoticeObject, Key: id.String(), Since: n.At, Words: n.Title,
		Count: tally.Listed - tally.Confirmed, Total: tally.Listed, Colour: n.Colour, Exercise: n.Exercise}
	if p.about, err = r.aboutNotice(n); err != nil {
		return err
	}
	if n.Kind != state.WarningExpired { // nobody is called for an expiry
		r.add(p)
	}
	if tally.Overdue > 0 {
		p.Kind, p.Count = Overdue, tally.Overdue
		r.add(p)
	}
	return nil
}

// aboutNotice puts a call list with the order or the warning that it is for.
func (r *reader) aboutNotice(n state.Notice) (fusion.ID, error) {
	order, err := r.view.OrderOfCallList(n)
	key := order.String()
	if i := slices.IndexFunc(r.parts, func(p QueuePart) bool { return p.Object == OrderObject && p.Key == key }); i >= 0 {
		return r.parts[i].about, err
	}
	return matter.About(NoticeObject, cmp.Or(n.About, n.ID).String(), n.Exercise), err
}
