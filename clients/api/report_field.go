package api

import (
	"net/http"

	"github.com/guantong-net/guantong/fusion/state"
)

func (s *reportRoutes) listFieldReports(r *http.Request) (page[state.Report], error) {
	q := query{r: r}
	limit, before := q.limit(), q.cursor()
	if q.err != nil {
		return page[state.Report]{}, q.err
	}
	found, err := view(s, func(v *state.View) ([]state.Report, error) {
		return v.ReportsFrom(actorOf(r).Unit.Number, before, limit)
	})
	out := pageOf(found)
	if len(found) == limit {
		out.Next = found[limit-1].ID.String()
	}
	return out, err
}
