package api

import (
	"net/http"
	"strings"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
)

// deliveryRoutes reports who has received a message, order or report, and who can't be reached.
type deliveryRoutes struct {
	deliveries *dutyroom.Deliveries
}

func (s *deliveryRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /deliveries", handler: answer(s.listDeliveries), query: "of",
				summary: "The progress of up to 50 messages, orders or reports, with at most 20 names each. `of` " +
					"lists their IDs, separated by commas."},
			{pattern: "GET /deliveries/{id}", handler: withID(asActor1(s.deliveries.Of)),
				summary: "The progress of a message, an order or a signed report with everybody who was meant. It " +
					"names the sites and people that aren't reached, with the reason and what to do instead."},
			{pattern: "GET /plan-runs/{id}/deliveries", handler: withID(asActor1(paged1(s.deliveries.OfSteps))),
				summary: "The progress of each step of a run that is meant for somebody or needs a dispatcher, " +
					"with at most 200 names each."},
			{pattern: "GET /unarrived-reports", handler: answer(asActor0(paged0(s.deliveries.UnarrivedReports))),
				summary: "The reports that this site has signed and the site above doesn't have yet."},
		},
	}
}

// maxDeliveries limits GET /deliveries. It is low because pages poll that for every item on the screen.
const maxDeliveries = 50

func (s *deliveryRoutes) listDeliveries(r *http.Request) (page[delivery.Summary], error) {
	var ids []fusion.ID
	for text := range strings.SplitSeq(r.URL.Query().Get("of"), ",") {
		id, err := fusion.ParseID(text)
		if err != nil || len(ids) == maxDeliveries {
			return page[delivery.Summary]{}, bad("bad_query",
				"of= lists 1 to %d IDs, separated by commas", maxDeliveries)
		}
		ids = append(ids, id)
	}
	list, err := s.deliveries.OfSeveral(actorOf(r), ids)
	return pageOf(list), err
}
