package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
)

// callMissing starts a call list for those who haven't confirmed an order, unless one is running.
func (s *rollCallRoutes) callMissing(r *http.Request, order fusion.ID) (wire.NoticeInfo, error) {
	id, err := view(s, func(v *state.View) (fusion.ID, error) {
		lists, next, err := v.OrderCallLists(order)
		if last := len(lists) - 1; last >= 0 && lists[last].Ended == 0 {
			return lists[last].ID, err
		}
		return next, err
	})
	if err != nil {
		return wire.NoticeInfo{}, err
	}
	return s.notices.Add(r.Context(), actorOf(r), id, func(w notify.Writer) (state.Notice, error) {
		draft, err := callListFor(w.View, order)
		if err != nil {
			return state.Notice{}, err
		}
		return w.CallList(draft)
	})
}

func (s *rollCallRoutes) listOrderCallLists(_ *http.Request, order fusion.ID) (page[state.Notice], error) {
	return view(s, func(v *state.View) (page[state.Notice], error) {
		lists, _, err := v.OrderCallLists(order)
		return pageOf(lists), err
	})
}

// callListFor names the missing people of this site. Other sites call their own.
func callListFor(v *state.View, id fusion.ID) (d notify.CallListDraft, err error) {
	order, _, err := v.RollCall(id)
	if err != nil {
		return d, err
	}
	if !order.IsOpenOrder() {
		return d, fusion.E(fusion.NotFound, "order_unknown", "there is no such open order")
	}
	if order, err = v.WholeOrder(order); err != nil {
		return d, err
	}
	site, err := v.Site()
	d = notify.CallListDraft{Title: "撤离令", Text: order.Order, Actual: order.Exercise == ""} // "order to evacuate"
	if group, gone := v.Group(order.Group); gone == nil {
		d.Title = fusion.Label(d.Title+"："+group.Name, state.MaxName)
	}
	d.Audience.NamedOnly = true
	for _, e := range order.Called {
		ours := (e.Unit.Site() == site.Number && !e.IsPartners()) || e.Unit.InBook()
		if _, gone := v.Unit(e.Unit); gone == nil && ours && e.State != state.RollAnswered {
			if len(d.Audience.Units) == state.MaxNamed {
				// All members are listed then, and the order takes those off who have confirmed.
				m, err := v.Message(order.Message)
				d.Audience.Groups = dispatch.Filter(m.To,
					func(n fusion.Number) bool { kind, _ := v.KindOf(n); return kind == "group" })
				return d, err
			}
			d.Audience.Units = append(d.Audience.Units, e.Unit)
		}
	}
	return d, err
}
