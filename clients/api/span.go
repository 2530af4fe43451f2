package api

import (
	"net/http"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// listSpan gives a page of what was made in a span of time. Only callers who may see everything get it.
func listSpan[T any](s hasBase, r *http.Request, read spanReader[T], id func(T) fusion.ID) (page[T], error) {
	if err := actorOf(r).NeedSeesAll(); err != nil {
		return page[T]{}, err
	}
	q := query{r: r}
	from, to, limit, before := q.millis("from"), q.millis("to"), q.limit(), q.cursor()
	if q.err != nil {
		return page[T]{}, q.err
	}
	found, err := view(s, func(v *state.View) ([]T, error) { return read(v, from, to, before, limit) })
	out := pageOf(found)
	if len(found) == limit {
		out.Next = id(found[limit-1]).String()
	}
	return out, err
}

// spanReader reads a page of what was made in a span of time.
type spanReader[T any] = func(v *state.View, from, to state.Millis, before fusion.ID, limit int) ([]T, error)
