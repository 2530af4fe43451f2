package sdk

import (
	"context"
	"fmt"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// Sites gives the state of other sites.
func (c *Client) Sites(ctx context.Context) ([]wire.SiteState, error) {
	return list[wire.SiteState](ctx, c, "/sites", nil, noLimit)
}

// Edits lists shared groups, and edits that wait for a group's home site.
func (c *Client) Edits(ctx context.Context) (wire.Edits, error) {
	return get[wire.Edits](ctx, c, "/groups/edits", nil)
}

// AnswerEdit accepts or refuses another site's request to edit a group of this one.
func (c *Client) AnswerEdit(ctx context.Context, group fusion.Number, site fusion.Site, a wire.EditAnswer) error {
	return c.do(ctx, request{
		method: "POST", path: fmt.Sprintf("%s/groups/%s/requests/%d", v1, group, site), body: a,
		idempotencyKey: NewID(),
	}, nil)
}

// PutFix sets where a unit is, and gives the newest known location.
func (c *Client) PutFix(ctx context.Context, f state.Fix) (state.Fix, error) {
	return call[state.Fix](ctx, c, request{
		method: "PUT", path: v1 + "/units/" + f.Unit.String() + "/fix", body: f, idempotencyKey: NewID(),
	})
}

// Fixes lists where units were last.
func (c *Client) Fixes(ctx context.Context) ([]state.Fix, error) {
	return list[state.Fix](ctx, c, "/fixes", nil, noLimit)
}

// EndEdit withdraws an edit of another site's group, or clears one that was answered.
func (c *Client) EndEdit(ctx context.Context, group fusion.Number) error {
	return c.delete(ctx, "/groups/"+group.String()+"/overlay")
}

// Gateways gives the state of the site's gateways.
func (c *Client) Gateways(ctx context.Context) ([]wire.GatewayState, error) {
	return list[wire.GatewayState](ctx, c, "/gateways", nil, noLimit)
}
