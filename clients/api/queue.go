package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/situation"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// queueRoutes serves the duty room's queue.
type queueRoutes struct {
	base
	sites  *dutyroom.Sites
	reach  *dutyroom.Reach
	alerts *dispatch.Alerts
}

func (s *queueRoutes) subject() subject {
	return subject{routes: []route{
		{pattern: "GET /queue", handler: answer(s.items), query: "limit cursor", right: identity.TalkAnywhere,
			summary: "All that needs a human, gathered by person and incident, lives first. An item with a `state` " +
				"is a matter: it stays when it is taken, until it is ended or its alert is cleared."},
		{pattern: "GET /queue/{id}/parts", handler: withID(s.parts), query: "limit cursor",
			right:   identity.TalkAnywhere,
			summary: "All parts of an item of the queue, the most urgent first."},
	}}
}

// readQueue reads the live parts before it opens the record, since some of them read the record too.
func readQueue[T any](s *queueRoutes, read func(*state.View, queue.Live) (T, error)) (none T, _ error) {
	sites, err := s.sites.States()
	if err != nil {
		return none, err
	}
	reach := s.reach.By(sites)
	return view(s, func(v *state.View) (T, error) {
		dark, err := situation.DarkSites(v, sites)
		if err != nil {
			return none, err
		}
		return read(v, queue.Live{Now: msOf(s.now()), Dark: dark, Reach: reach, Alerts: s.alerts.Unrecorded(v)})
	})
}

func (s *queueRoutes) items(r *http.Request) (wire.Queue, error) {
	q := query{r: r}
	limit := q.limit()
	if q.err != nil {
		return wire.Queue{}, q.err
	}
	p, err := readQueue(s, func(v *state.View, live queue.Live) (queue.Page, error) {
		return queue.ReadPage(v, live, q.text("cursor"), limit)
	})
	out := wire.Queue{Items: p.Items, Total: p.Total, Counts: p.Counts}
	if p.More {
		out.Next = p.Items[len(p.Items)-1].Place()
	}
	return out, err
}

func (s *queueRoutes) parts(r *http.Request, id fusion.ID) (page[queue.QueuePart], error) {
	item, err := readQueue(s, func(v *state.View, live queue.Live) (queue.QueueItem, error) {
		return queue.Item(v, live, id)
	})
	if err != nil {
		return page[queue.QueuePart]{}, err
	}
	q := query{r: r}
	limit := q.limit()
	byPlace := func(p queue.QueuePart) entry { return entry{key: p.Place()} }
	return searchPage(item.Parts, byPlace, "", q.text("cursor"), limit), q.err
}
