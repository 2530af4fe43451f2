package api

import (
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/delivery"
	"github.com/guantong-net/guantong/fusion/state"
)

func deliveryOperations() map[string]operation {
	return map[string]operation{
		"GET /deliveries/{id}": {"How far a message, an order or a signed report has come with everybody who was meant. " +
			"It names the sites and people that aren't reached, with the reason and what to do instead.", nil, delivery.Summary{}, ""},
		"GET /deliveries": {"The same for up to 50 IDs, separated by commas, with at most 20 names each.",
			nil, list{delivery.Summary{}}, "of"},
		"GET /plan-runs/{id}/deliveries": {"The same for each step of a run that concerns somebody, with at most 200 names.",
			nil, list{delivery.Summary{}}, ""},
		"GET /unrecorded-orders": {"The orders that only this node's memory has, or whose latest changes only it has: " +
			"its disk is full, or it has no quorum.", nil, list{state.RollCall{}}, ""},
		"GET /unarrived-reports": {"The reports that this site has signed and the site above doesn't have yet.",
			nil, list{wire.UnarrivedReport{}}, ""},
	}
}
