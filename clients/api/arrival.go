package api

import (
	"cmp"
	"net/http"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// arrivalRoutes serves the received warnings that were set aside.
type arrivalRoutes struct {
	base
	arrivals *dutyroom.Arrivals
}

func (s *arrivalRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /arrivals", handler: answer(s.listArrivals), query: "state limit cursor",
				summary: "Received warnings that weren't distributed, the newest first. `state` is held (the " +
					"default), shown, folded or closed."},
			{pattern: "POST /arrivals/{id}/release",
				handler: withIDBody(asRequest2(s, s.arrivals.Release)),
				right:   identity.Warn, limit: 8 << 10,
				summary: "Distribute a received warning, in its own area or in `divisions`. The reply is its notice."},
			{pattern: "POST /arrivals/{id}/dismiss", handler: withID(asRequest1(s, s.arrivals.Dismiss)),
				right: identity.Warn, limit: 1 << 10,
				summary: "Decide not to distribute a received warning. It can still be released later."},
		},
		events: eventRules{"arrival": seenBy[state.WarningArrival]((*dispatch.Actor).SeesAll)},
	}
}

func (s *arrivalRoutes) listArrivals(r *http.Request) (page[state.WarningArrival], error) {
	q := &query{r: r}
	kept, before, limit := cmp.Or(state.ArrivalState(q.text("state")), state.ArrivalHeld), q.cursor(), q.limit()
	if err := cmp.Or(actorOf(r).NeedSeesAll(), q.err); err != nil {
		return page[state.WarningArrival]{}, err
	}
	if !kept.After("") {
		return page[state.WarningArrival]{}, bad("bad_query", "state is held, shown, folded or closed")
	}
	list, err := view(s, func(v *state.View) ([]state.WarningArrival, error) { return v.Arrivals(kept, before, limit) })
	p := pageOf(list)
	if len(list) == limit {
		p.Next = list[limit-1].ID.String()
	}
	return p, err
}
