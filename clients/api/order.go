package api

import (
	"net/http"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// orderRequest is an order that everybody in some groups must hear and confirm, such as to withdraw (撤离).
type orderRequest struct {
	Group  fusion.Number   `json:"group,omitempty"`  // and the groups that are patched to it
	Groups []fusion.Number `json:"groups,omitempty"` // instead of Group, or besides it
	Text   string          `json:"text"`             // the order
	// Also are people who are meant but can't join the groups. They are listed and get the text, but no signal.
	Also []fusion.Number `json:"also,omitempty"`
}

// allGroups lists the groups without duplicates.
func (q orderRequest) allGroups() (groups []fusion.Number) {
	for _, n := range append([]fusion.Number{q.Group}, q.Groups...) {
		if n != 0 && !slices.Contains(groups, n) {
			groups = append(groups, n)
		}
	}
	return groups
}

// giveOrder gives an order in the caller's name. It has the request's ID, and the roll-calls show who has
// confirmed it.
func (s *rollCallRoutes) giveOrder(r *http.Request, id fusion.ID, q orderRequest) (orderReply, error) {
	given, err := s.orders.Give(r.Context(), actorOf(r), id, q.allGroups(), q.Text, q.Also)
	if err != nil {
		return orderReply{}, err
	}
	// An order sounds even without a disk that works. It then waits in this node's memory, the backlog.
	unrecorded := s.backlog != nil && !s.backlog.Recorded(r.Context(), id)
	return orderReply{RollCall: given, Unrecorded: unrecorded}, nil
}

// orderReply has two forms, since an order that isn't recorded has its own status.
type orderReply wire.GivenOrder

func (orderReply) forms() []any { return []any{wire.GivenOrder{}, wire.GivenOrder{Unrecorded: true}} }

func (x orderReply) form() any { return wire.GivenOrder(x) }

// listUnrecordedOrders gives the orders that the record lacks, or has only in an earlier state.
func (s *rollCallRoutes) listUnrecordedOrders(r *http.Request) (page[state.RollCall], error) {
	var list []state.RollCall
	vis := &visibility{Actor: actorOf(r)}
	seesOrders := vis.SeesRollCall(state.RollCall{}) // the right is the same for every order
	if s.backlog != nil && seesOrders {
		list = s.backlog.Unrecorded()
	}
	return pageOf(list), nil
}

// reachedRequest names an entry on an order's list: a person by the unit, a radio user by name and net.
type reachedRequest struct {
	Unit fusion.Number `json:"unit,omitempty"` // the person's number
	Name string        `json:"name,omitempty"` // the radio user's name
	Net  string        `json:"net,omitempty"`  // the radio net
	// Moved is the head count: how many people they have moved to safety so far. It replaces their earlier one.
	Moved *int `json:"moved,omitempty"`
}

func (s *rollCallRoutes) confirmOrder(r *http.Request, id fusion.ID, q reachedRequest) (empty, error) {
	who := state.RollEntry{Unit: q.Unit, Name: q.Name, Net: q.Net}
	if q.Moved != nil {
		who.Moved, who.Counted = *q.Moved, msOf(s.now())
	}
	return empty{}, s.orders.Confirm(actorOf(r), id, who)
}

// callMissing starts a call list for those who haven't confirmed an order, unless one is running.
func (s *rollCallRoutes) callMissing(r *http.Request, order fusion.ID) (wire.NoticeInfo, error) {
	id, err := view(s, func(v *state.View) (fusion.ID, error) {
		if r, _, err := v.RollCall(order); err == nil && r.IsOrder() && !r.Asks(msOf(s.now())) {
			return fusion.ID{}, notify.ErrOrderOver // its last list may still be about to end
		}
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
		return w.OrderCallList(order)
	})
}

func (s *rollCallRoutes) listOrderCallLists(_ *http.Request, order fusion.ID) (page[state.Notice], error) {
	return view(s, func(v *state.View) (page[state.Notice], error) {
		lists, _, err := v.OrderCallLists(order)
		return pageOf(lists), err
	})
}

// callOffOrder calls an order off. It repeats the command while people remain to be told; should it be interrupted,
// the record's upkeep tells the rest.
func (s *rollCallRoutes) callOffOrder(r *http.Request, id fusion.ID) (state.RollCall, error) {
	order, err := getObject(s, findOrder, id)
	by := actorOf(r).AtSwitchboard()
	x := state.OrderCallOff{Order: id, From: by.Unit, Position: by.Position, Text: notify.CallOffText(order)}
	for unfinished := true; unfinished && err == nil; {
		if err = s.commit.Propose(r.Context(), actorOf(r), s.newID(), command.OrderCallOff, x); err == nil {
			unfinished, err = getObject(s, (*state.View).CallOffUnfinished, id)
		}
	}
	if err != nil {
		return state.RollCall{}, err
	}
	if err := s.markAreaCalledOff(r, order); err != nil {
		s.log.Warn("the area of an order that was called off still shows as evacuated", "order", id, "error", err)
	}
	return getObject(s, findOrder, id)
}

// markAreaCalledOff relabels the evacuated area, which is the annotation with the order's ID. It isn't deleted,
// since the review would lose it. Another site's order still stands there, so its area stays as it is.
func (s *rollCallRoutes) markAreaCalledOff(r *http.Request, order state.RollCall) error {
	const calledOff = "已解除："
	area, _ := state.Find(s.record, (*state.View).Annotation, order.ID) // an order to groups has none
	if area.ID.IsZero() || order.Site != 0 || strings.HasPrefix(area.Text, calledOff) {
		return nil
	}
	text := []rune(calledOff + area.Text)
	area.Text, area.Colour = string(text[:min(len(text), state.MaxAnnotationText)]), "blue" // not green: nobody has confirmed it
	x := state.AnnotationChange{ID: area.ID, Shape: area.AnnotationShape}
	return s.commit.Propose(r.Context(), actorOf(r), s.newID(), command.AnnotationSet, x)
}

func (s *rollCallRoutes) listOrderSequels(r *http.Request, order fusion.ID) (wire.OrderSequels, error) {
	return viewAs(s, actorOf(r), func(v *state.View, vis *visibility) (wire.OrderSequels, error) {
		return dutyroom.OrderSequels(v, vis, &s.inboxes.Reader, order, msOf(s.now()))
	})
}
