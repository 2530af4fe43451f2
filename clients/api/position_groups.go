package api

import (
	"net/http"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// ownPosition gives the position in the path. Only its occupant and administrators may arrange it.
func ownPosition(r *http.Request) (fusion.Number, error) {
	n, err := pathNumber(r, "n")
	if err != nil {
		return 0, err
	}
	c := actorOf(r)
	if c.Position != nil && c.Position.Number == n {
		return n, nil
	}
	return n, c.Need(identity.AdminObjects)
}

func (s *positionRoutes) getPositionGroups(r *http.Request) (state.PositionGroups, error) {
	n, err := ownPosition(r)
	if err != nil {
		return state.PositionGroups{}, err
	}
	return getObject(s, (*state.View).PositionGroups, n)
}

func (s *positionRoutes) putPositionGroups(
	r *http.Request, read bodyReader[state.PositionGroups],
) (state.PositionGroups, error) {
	if _, err := ownPosition(r); err != nil {
		return state.PositionGroups{}, err
	}
	var p state.PositionGroups
	n, err := readNumbered(r, read, &p, func(p *state.PositionGroups) *fusion.Number { return &p.Position })
	if err != nil {
		return state.PositionGroups{}, err
	}
	return changeAndGet(s, r, command.PositionGroups, p, (*state.View).PositionGroups, n)
}
