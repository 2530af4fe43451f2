package sdk

import (
	"context"
	"net/url"
	"strconv"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// VideoSources lists the cameras, shared screens and drones that the user may watch.
func (c *Client) VideoSources(ctx context.Context) ([]wire.VideoSource, error) {
	return list[wire.VideoSource](ctx, c, "/video/sources", nil, noLimit)
}

// OfferVideo negotiates the session for pictures. Use it as the Signal of media.DialVideo.
func (s *Session) OfferVideo(ctx context.Context, offer string) (answer string, err error) {
	return s.negotiate(ctx, map[string]any{"t": "video_offer", "sdp": offer})
}

// Watch shows a source on a slot, with pictures of at most the given layer (video.MaxLayers-1 is the
// largest). Handler.VideoSlot tells what the slot shows.
func (s *Session) Watch(ctx context.Context, slot int, source fusion.ID, layer int) error {
	return s.roundTrip(ctx, map[string]any{"t": "watch", "slot": slot, "source": source, "layer": layer}, nil)
}

// Unwatch frees a slot.
func (s *Session) Unwatch(ctx context.Context, slot int) error {
	return s.roundTrip(ctx, map[string]any{"t": "unwatch", "slot": slot}, nil)
}

// Film makes this client's camera or screen a source for groups. Without groups, only dispatchers may watch
// it. Handler.VideoRate tells what to send.
func (s *Session) Film(ctx context.Context, what string, groups ...fusion.Number) (source fusion.ID, err error) {
	var filming struct {
		Source fusion.ID `json:"source"`
	}
	err = s.roundTrip(ctx, map[string]any{"t": "film", "what": what, "groups": groups}, &filming)
	return filming.Source, err
}

// Unfilm ends the source.
func (s *Session) Unfilm(ctx context.Context, what string) error {
	return s.roundTrip(ctx, map[string]any{"t": "unfilm", "what": what}, nil)
}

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
