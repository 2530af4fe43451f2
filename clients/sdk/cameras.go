package sdk

import (
	"context"
	"net/url"
	"strconv"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func sourcePath(id fusion.ID) string { return "/video/sources/" + id.String() }

// Steer moves a camera. Repeat the command every second while the movement lasts.
func (c *Client) Steer(ctx context.Context, source fusion.ID, s wire.VideoSteer) error {
	_, err := post[struct{}](ctx, c, sourcePath(source)+"/steer", NewID(), s)
	return err
}

// Presets lists a camera's presets.
func (c *Client) Presets(ctx context.Context, source fusion.ID) ([]wire.VideoPreset, error) {
	return list[wire.VideoPreset](ctx, c, sourcePath(source)+"/presets", nil, noLimit)
}

// Clips lists a device's own recordings between two times.
func (c *Client) Clips(ctx context.Context, source fusion.ID, from, to state.Millis) ([]wire.VideoClip, error) {
	q := url.Values{"from": {strconv.FormatInt(int64(from), 10)}, "to": {strconv.FormatInt(int64(to), 10)}}
	return list[wire.VideoClip](ctx, c, sourcePath(source)+"/recordings", q, noLimit)
}

// Download copies a device's recording to the site's own. It gives the part that is being copied: the first
// one that the site lacks.
func (c *Client) Download(ctx context.Context, source fusion.ID, clip wire.VideoClip) (wire.VideoClip, error) {
	return post[wire.VideoClip](ctx, c, sourcePath(source)+"/download", NewID(), clip)
}

// Replay makes a source that shows a clip, and gives its ID.
func (c *Client) Replay(ctx context.Context, source fusion.ID, clip wire.VideoClip) (fusion.ID, error) {
	r, err := post[wire.VideoReplay](ctx, c, sourcePath(source)+"/replay", NewID(), clip)
	return r.Source, err
}
