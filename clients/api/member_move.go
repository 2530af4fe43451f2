package api

import (
	"net/http"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// maxMoved limits the units of one request, so that its changes fit one command.
const maxMoved = 200

// moveRequest is the body of POST /members/move.
type moveRequest struct {
	Units []fusion.Number `json:"units"`          // the members that move
	From  fusion.Number   `json:"from,omitempty"` // the group that they leave
	To    fusion.Number   `json:"to,omitempty"`   // the group that they join
}

func (s *groupRoutes) moveMembers(r *http.Request, q moveRequest) (empty, error) {
	c := actorOf(r)
	if err := mayEdit(c); err != nil {
		return empty{}, err
	}
	if len(q.Units) > maxMoved {
		return empty{}, bad("bad_move", "a move names at most %d units", maxMoved)
	}
	return s.do(r, command.MembersMove,
		state.MembersMove{Units: q.Units, From: q.From, To: q.To, AnyGroup: c.May(identity.AdminObjects)})
}

func (s *groupRoutes) listMemberships(r *http.Request, n fusion.Number) (page[state.Member], error) {
	return listOfUnit(s, r, n, func(v *state.View, _ state.Unit) ([]state.Member, error) { return v.MembershipsOf(n) })
}
