package sdk

import (
	"context"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// Conferences lists the last conferences (会商) that the user may see, the newest first.
func (c *Client) Conferences(ctx context.Context) ([]state.Conference, error) {
	return list[state.Conference](ctx, c, "/conferences", nil, noLimit)
}

// Conference gives a conference with its attendees and minutes.
func (c *Client) Conference(ctx context.Context, id fusion.ID) (wire.ConferenceInfo, error) {
	return get[wire.ConferenceInfo](ctx, c, "/conferences/"+id.String(), nil)
}

// OpenConference opens a conference. Repeated with the same ID, it gives the same one. To take part, join its
// group: speech needs no key there.
func (c *Client) OpenConference(ctx context.Context, id fusion.ID, q wire.ConferenceRequest) (state.Conference, error) {
	return post[state.Conference](ctx, c, "/conferences", id, q)
}

// Act does something in a conference. Everybody may raise their own hand; everything else is for the chair.
func (c *Client) Act(ctx context.Context, conference, id fusion.ID, d wire.ConferenceDeed) (state.Conference, error) {
	return post[state.Conference](ctx, c, "/conferences/"+conference.String()+"/acts", id, d)
}

// Mic turns the microphone on or off for a full-duplex conversation. It is on at first. Of several such
// conversations, only the one where it was turned on last gets the speech.
func (s *Session) Mic(ctx context.Context, t fusion.Talk, on bool) error {
	return s.roundTrip(ctx, map[string]any{"t": "mic", "talk": t, "on": on}, nil)
}
