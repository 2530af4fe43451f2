package api

import (
	"net/http"
	"strconv"

	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
)

// eventRoutes serves events, in pages or by the WebSocket.
type eventRoutes struct {
	base
	acceptSocket serveFunc
	eventRules   eventRules
	ownNotices   *dispatch.OwnNotices
	masks        *dispatch.Masks
}

func (s *eventRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /events", handler: answer(s.listEvents), query: "after limit cursor provisional",
				summary: "The stored events after a sequence number. A list shorter than `limit` ends with the " +
					"newest event. `provisional` adds those that only this node has, without a quorum."},
			{pattern: "GET /ws", handler: stream(raw{status: http.StatusSwitchingProtocols}, s.acceptSocket),
				timeout: noTimeout, query: "gather own urgent paged",
				summary: "Open the WebSocket. PROTOCOL.md describes its messages."},
		},
	}
}

func (s *eventRoutes) listEvents(r *http.Request) (page[state.Event], error) {
	q := query{r: r}
	after, limit := uint64(q.integer("after")), q.limit()
	provisional := q.flag("provisional")
	if c := q.text("cursor"); c != "" {
		after = uint64(q.integer("cursor"))
	}
	if q.err != nil {
		return page[state.Event]{}, q.err
	}
	return viewAs(s, actorOf(r), func(v *state.View, vis *visibility) (page[state.Event], error) {
		return s.events(v, vis, after, limit, provisional)
	})
}

// events lists the events that the caller may see. A list shorter than the limit reaches to the last event.
func (s *eventRoutes) events(
	v *state.View, vis *visibility, after uint64, limit int, provisional bool,
) (page[state.Event], error) {
	out := pageOf[state.Event](nil)
	for {
		some, err := v.Events(after, limit)
		if err != nil || len(some) == 0 {
			return out, err
		}
		for _, e := range some {
			if after = e.Seq; state.IsProvisionalEvent(after) && !provisional {
				return out, nil
			}
			seen, err := s.eventRules.seen(vis, v, e)
			if err != nil {
				return out, err
			}
			// A caller who may not see the whole event may still get its own part of a notice or an order.
			if !seen {
				if e, seen, err = ownNoticeEvent(s.ownNotices, v, e, vis.Unit.Number); err != nil {
					return out, err
				}
			}
			if !seen {
				if e, seen = ownOrderEvent(vis, e); !seen {
					continue
				}
			}
			out.Items = append(out.Items, s.masks.MaskedEvent(vis.Actor, e))
			if len(out.Items) == limit {
				out.Next = strconv.FormatUint(after, 10)
				return out, nil
			}
		}
	}
}
