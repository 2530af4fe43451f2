package queue

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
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
	if order.End == 0 && (p.Count > 0 || r.mayLackIt(order)) {
		p.Kind = Order
	}
	r.add(p)
	if p.Kind == Order && silent > 0 {
		p.Kind, p.Count = Overdue, silent
		r.add(p)
	}
}

// mayLackIt reports whether somebody beyond an order's list may not have it. The list has only the people known here.
func (r *reader) mayLackIt(order state.RollCall) bool {
	if order.Unheard || order.Unwritten {
		return true
	}
	s, err := r.delivery.Order(order)
	r.source.Fail(err)
	return s.Sites.Unreachable+s.Sites.Waiting+s.Sites.Sent > 0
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
	p := QueuePart{Kind: Unconfirmed, Object: NoticeObject, Key: id.String(), Since: n.At, Words: n.Title,
		Count: tally.Listed - tally.Confirmed, Total: tally.Listed, Colour: n.Colour, Exercise: n.Exercise}
	isOpen := false
	if n.Kind != state.WarningExpired { // nobody is called for an expiry
		r.noteGaps(&p, n, tally)
		isUnlisted := n.Listed == 0 && n.Kind.Warns() && !n.Elsewhere && n.Watched == 0
		isOpen = isUnlisted || p.Who != "" || p.ToCall+p.Unreachable+p.Outlets > 0
	}
	if err != nil || (!isOpen && tally.Overdue == 0) {
		return err
	}
	if err = r.placeNotice(&p, n); isOpen {
		r.add(p)
	}
	if tally.Overdue > 0 {
		p.Kind, p.Count = Overdue, tally.Overdue
		r.add(p)
	}
	return err
}

// noteGaps gives a part the people, sites and outlets that its notice hasn't reached.
func (r *reader) noteGaps(p *QueuePart, n state.Notice, tally state.Tally) {
	s, err := r.delivery.Notice(n)
	r.source.Fail(err)
	var sites []string
	for _, x := range s.Unreached {
		switch isStalled := x.Reason == delivery.NotWarned && x.People > 0; {
		case x.Reason == delivery.NotPublished:
			p.Outlets++
		case x.Site != 0 && x.Unit == 0 && !isStalled: // a stalled site has the notice, and its people are counted
			sites = append(sites, cmp.Or(x.Name, state.SiteName(x.Site)))
		}
	}
	p.Who, p.ToCall = firstSites(sites), tally.ToCall
	p.Unreachable = max(max(s.People.Unreachable, tally.Unreachable)-tally.Withheld, 0)
}

// placeNotice puts a call list with the order or the warning that it is for. An order asks as long as its list does.
func (r *reader) placeNotice(p *QueuePart, n state.Notice) error {
	order, err := r.view.OrderOfCallList(n)
	key := order.String()
	i := slices.IndexFunc(r.parts, func(x QueuePart) bool { return x.Object == OrderObject && x.Key == key })
	if i < 0 {
		p.about = matter.About(NoticeObject, cmp.Or(n.About, n.ID).String(), n.Exercise)
	} else {
		p.about, r.parts[i].Kind = r.parts[i].about, Order
	}
	return err
}
