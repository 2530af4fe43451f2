package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// lookupRoutes serves the search for people at the sites below.
type lookupRoutes struct {
	base
	lookups *dutyroom.Lookups
}

func (s *lookupRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "POST /lookups",
				handler: withBody(asRequest1(s, s.lookups.Begin)),
				right:   identity.TalkAnywhere, limit: 4 << 10,
				summary: "Search the address books of the sites below by name, duty or organisation. Names of " +
					"sites in the text narrow the search."},
			{pattern: "GET /lookups/{id}",
				handler: withID(asActor1(s.lookups.Get)),
				right:   identity.TalkAnywhere,
				summary: "The people whom one of the caller's lookups has found so far, and the sites that haven't " +
					"answered. It is kept for ten minutes, and has no events."},
			{pattern: "POST /lookups/{id}/units/{n}", handler: withID(s.adoptFound), right: identity.TalkAnywhere,
				summary: "Make a found person's unit known at this site, so that messages and groups can name it."},
		},
	}
}

func (s *lookupRoutes) adoptFound(r *http.Request, id fusion.ID) (state.Unit, error) {
	n, err := pathNumber(r, "n")
	if err != nil {
		return state.Unit{}, err
	}
	return changeAndGet(s, r, command.LookupAdopt, state.LookupUnit{Lookup: id, Unit: n}, (*state.View).Unit, n)
}
