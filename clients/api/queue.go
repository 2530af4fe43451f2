package api

import (
	"net/http"
	"slices"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/situation"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// partsInItem limits the parts that GET /queue gives of one item.
const partsInItem = 20

// queueRoutes serves the duty room's queue.
type queueRoutes struct {
	base
	sites  *dutyroom.Sites
	alerts *dispatch.Alerts
}

func (s *queueRoutes) subject() subject {
	q := queueReader(s.readQueue)
	return subject{routes: []route{
		{pattern: "GET /queue", handler: answer(q.items), query: "limit cursor", right: identity.TalkAnywhere,
			summary: "All that needs a human, gathered by person and incident, lives first. An item ends when its " +
				"parts are read, taken over, returned or cleared by their own routes."},
		{pattern: "GET /queue/{id}/parts", handler: withID(q.parts), query: "limit cursor",
			right:   identity.TalkAnywhere,
			summary: "All parts of an item of the queue, the most urgent first."},
	}}
}

// readQueue reads the live parts before it opens the record, since some of them read the record too.
func (s *queueRoutes) readQueue() ([]queue.QueueItem, error) {
	sites, err := s.sites.States()
	if err != nil {
		return nil, err
	}
	live := queue.Live{Now: msOf(s.now())}
	parts, err := view(s, func(v *state.View) (_ []queue.QueuePart, err error) {
		if live.Dark, err = situation.DarkSites(v, sites); err != nil {
			return nil, err
		}
		live.Alerts = s.alerts.Unrecorded(v)
		return queue.Parts(v, live)
	})
	return queue.Gather(parts), err
}

// queueReader returns the whole queue, and cuts it into pages.
type queueReader func() ([]queue.QueueItem, error)

func (read queueReader) items(r *http.Request) (wire.Queue, error) {
	all, err := read()
	if err != nil {
		return wire.Queue{}, err
	}
	p, err := pageByPlace(r, all)
	out := wire.Queue{Items: p.Items, Next: p.Next, Total: len(all), Counts: map[queue.Kind]int{}}
	for _, x := range all {
		for kind, n := range x.Counts {
			out.Counts[kind] += n
		}
	}
	for i, x := range out.Items {
		out.Items[i].Parts = x.Parts[:min(len(x.Parts), partsInItem)]
	}
	return out, err
}

func (read queueReader) parts(r *http.Request, id fusion.ID) (page[queue.QueuePart], error) {
	all, err := read()
	i := slices.IndexFunc(all, func(x queue.QueueItem) bool { return x.ID == id })
	if err == nil && i < 0 {
		err = fusion.E(fusion.NotFound, "item_unknown", "the queue has no item %s", id)
	}
	if err != nil {
		return page[queue.QueuePart]{}, err
	}
	return pageByPlace(r, all[i].Parts)
}

func pageByPlace[T interface{ Place() string }](r *http.Request, all []T) (page[T], error) {
	q := query{r: r}
	limit := q.limit()
	return searchPage(all, func(x T) entry { return entry{key: x.Place()} }, "", q.text("cursor"), limit), q.err
}
