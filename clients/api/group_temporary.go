package api

import (
	"net/http"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch/groups"
	"github.com/guantong-net/guantong/fusion/state"
)

func (s *groupRoutes) addTemporary(r *http.Request, read bodyReader[groups.Temporary]) (groups.TemporaryReply, error) {
	q := groups.Temporary{Minutes: 120}
	if err := read(&q); err != nil {
		return groups.TemporaryReply{}, err
	}
	id, err := s.requestID(r)
	if err != nil {
		return groups.TemporaryReply{}, err
	}
	return s.temporaries.Create(r.Context(), actorOf(r), id, q)
}

func (s *groupRoutes) listLeftOut(_ *http.Request, group fusion.Number) (page[fusion.Number], error) {
	units, err := view(s, func(v *state.View) ([]fusion.Number, error) { return v.LeftOut(group) })
	return pageOf(units), err
}
