package api

import (
	"net/http"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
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
	// An order sounds even without a disk or a quorum. It then waits in this node's memory, the backlog.
	unrecorded := s.backlog != nil && !s.backlog.Recorded(r.Context(), id)
	return orderReply{RollCall: given, Unrecorded: unrecorded}, nil
}

// orderReply has two forms, since an order that isn't recorded has its own status.
type orderReply wire.GivenOrder

func (orderReply) forms() []any { return []any{wire.GivenOrder{}, wire.GivenOrder{Unrecorded: true}} }
func (x orderReply) form() any  { return wire.GivenOrder(x) }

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
}

func (s *rollCallRoutes) confirmOrder(r *http.Request, id fusion.ID, q reachedRequest) (empty, error) {
	return empty{}, s.orders.Confirm(actorOf(r), id, state.RollEntry{Unit: q.Unit, Name: q.Name, Net: q.Net})
}
