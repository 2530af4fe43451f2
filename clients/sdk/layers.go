package sdk

import (
	"context"
	"io"
	"net/url"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// ReadMap lets the server read a map in any known format and tells what it contains. AddLayer needs its hash.
// The options are the query parameters of POST /layers/file.
func (c *Client) ReadMap(ctx context.Context, r io.Reader, options url.Values) (wire.LayerFile, error) {
	return call[wire.LayerFile](ctx, c, request{
		method: "POST", path: v1 + "/layers/file", query: options, body: r, contentType: "application/octet-stream",
	})
}

// AddLayer shows a map on all consoles, below the units.
func (c *Client) AddLayer(ctx context.Context, id fusion.ID, q wire.LayerRequest) (state.Layer, error) {
	return post[state.Layer](ctx, c, "/layers", id, q)
}

// Layers lists the maps that consoles show.
func (c *Client) Layers(ctx context.Context) ([]state.Layer, error) {
	return list[state.Layer](ctx, c, "/layers", nil, noLimit)
}
