package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func (s *phoneRoutes) listPersonalCodes(r *http.Request, id fusion.ID) (page[wire.PersonalCode], error) {
	rows, err := view(s, func(v *state.View) (rows []wire.PersonalCode, _ error) {
		i, err := s.codes.PersonalInvitation(v, actorOf(r), id)
		for _, n := range i.People {
			row, _ := s.codes.OfPerson(v, actorOf(r), i, n) // the row names the refusal
			rows = append(rows, row)
		}
		return rows, err
	})
	return pageOf(rows), err
}
