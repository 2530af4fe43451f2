package sdk

import (
	"context"
	"net/url"
	"strings"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
)

// Delivery tells how far a message, an order or a signed report has come, and names all who aren't reached.
func (c *Client) Delivery(ctx context.Context, id fusion.ID) (delivery.Summary, error) {
	return get[delivery.Summary](ctx, c, "/deliveries/"+id.String(), nil)
}

// Deliveries does the same for up to 50 IDs, with at most 20 names each. Unknown IDs are left out.
func (c *Client) Deliveries(ctx context.Context, ids ...fusion.ID) ([]delivery.Summary, error) {
	words := make([]string, len(ids))
	for i, id := range ids {
		words[i] = id.String()
	}
	return list[delivery.Summary](ctx, c, "/deliveries", url.Values{"of": {strings.Join(words, ",")}}, noLimit)
}

// StepDeliveries tells whom each step of a run has reached. A step that concerns nobody is left out.
func (c *Client) StepDeliveries(ctx context.Context, run fusion.ID) ([]delivery.Summary, error) {
	return list[delivery.Summary](ctx, c, "/plan-runs/"+run.String()+"/deliveries", nil, noLimit)
}

// UnarrivedReports lists the reports that the site has signed and the site above doesn't have yet.
func (c *Client) UnarrivedReports(ctx context.Context) ([]wire.UnarrivedReport, error) {
	return list[wire.UnarrivedReport](ctx, c, "/unarrived-reports", nil, noLimit)
}
