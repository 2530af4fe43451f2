package sdk

import (
	"context"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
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
