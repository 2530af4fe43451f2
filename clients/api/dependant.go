package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// dependantRoutes says what relies on an object, before it is deleted.
type dependantRoutes struct{ base }

func (s *dependantRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /users/{name}/dependants", handler: answer(s.ofUser), right: identity.AdminUsers,
				summary: "What relies on a log-in: its position, its API keys, and running plans."},
			{pattern: "GET /numbers/{n}/dependants", handler: withNumber(s.ofNumber),
				summary: "What relies on a unit, group or position, such as duty rosters, plans, and the people " +
					"whose deputy it is. It needs `admin_objects` or `admin_users`."},
		},
	}
}

func (s *dependantRoutes) ofUser(r *http.Request) (page[wire.Dependant], error) {
	list, err := getObject(s, dutyroom.UserDependants, r.PathValue("name"))
	return pageOf(list), err
}

func (s *dependantRoutes) ofNumber(r *http.Request, n fusion.Number) (page[wire.Dependant], error) {
	if by := actorOf(r); !by.May(identity.AdminObjects) && !by.May(identity.AdminUsers) { // the latter erases people
		return page[wire.Dependant]{}, dispatch.Lacks(identity.AdminObjects)
	}
	list, err := view(s, func(v *state.View) ([]wire.Dependant, error) {
		return dutyroom.NumberDependants(v, n, s.now())
	})
	return pageOf(list), err
}
