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
		if err != nil {
			return err
		}
		if order.IsOrder() {
			r.addOrder(order)
		}
	}
	return nil
}

func (r *reader) addOrder(order state.RollCall) {
	in := map[state.RollState]int{}
	for _, e := range order.Called {
		in[e.State]++
	}
	p := QueuePart{Kind: Standing, Object: OrderObject, Key: order.ID.String(), Since: order.Start, Words: order.Order,
		Count: len(order.Called) - in[state.RollAnswered], Total: len(order.Called), Exercise: order.Exercise}
	if order.End == 0 && p.Count > 0 {
		p.Kind = Order
	}
	r.add(p)
	if p.Kind == Order && in[state.RollSilent] > 0 {
		p.Kind, p.Count = Overdue, in[state.RollSilent]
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
	tally, err := r.view.NoticeTally(id)
	open := max(tally.ToCall, tally.Unreachable-tally.Withheld)
	if err != nil || open+tally.Overdue == 0 {
		return err
	}
	n, err := r.view.Notice(id)
	if err != nil {
		return err
	}
	p := QueuePart{Kind: Unconfirmed, Object: NoticeObject, Key: id.String(), Since: n.At, Words: n.Title,
		Count: open, Total: tally.Listed, Colour: n.Colour, Exercise: n.Exercise}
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
