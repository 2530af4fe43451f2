package sdk

import (
	"context"
	"io"
	"net/url"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// Annotations lists what people have drawn on the map (标绘), here and at other sites.
func (c *Client) Annotations(ctx context.Context) ([]state.Annotation, error) {
	return list[state.Annotation](ctx, c, "/annotations", nil, noLimit)
}

// PutAnnotation makes an annotation under an ID of the caller's choice, or replaces the one with that ID.
func (c *Client) PutAnnotation(ctx context.Context, id fusion.ID, x state.AnnotationShape) (state.Annotation, error) {
	return put[state.Annotation](ctx, c, "/annotations/"+id.String(), x)
}

// DeleteAnnotation deletes an annotation at all sites.
func (c *Client) DeleteAnnotation(ctx context.Context, id fusion.ID) error {
	return c.delete(ctx, "/annotations/"+id.String())
}

// AnnotationSites says which sites have the latest change of an annotation.
func (c *Client) AnnotationSites(ctx context.Context, id fusion.ID) ([]state.AnnotationSite, error) {
	return list[state.AnnotationSite](ctx, c, "/annotations/"+id.String()+"/sites", nil, noLimit)
}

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
