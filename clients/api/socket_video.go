package api

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/clients/pictures"
	"github.com/guantong-net/guantong/clients/webrtc"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/video"
)

// This file handles a socket's messages about video. It checks the caller's rights, and leaves the work to conn.wall,
// a pictures.Wall: all the video that one client watches, each source in a numbered slot, and all that it films. To
// film is to send one's camera or screen live. The wall calls back May, Groups, Screen and Rate.

var _ pictures.Client = (*conn)(nil)

// tracks and trackKinds tell what a page can send pictures of, in the order of its m-lines.
var (
	tracks     = []string{"camera", "screen"}
	trackKinds = []video.Kind{video.Console, video.Screen}
)

// May returns a source if the caller may watch it, or was sent it in a message.
func (c *conn) May(source, message fusion.ID) (*video.Source, error) {
	vis, err := c.currentVisibility()
	if err != nil {
		return nil, err
	}
	src, err := c.hub.cameras.Source(vis, source)
	if err != nil && !message.IsZero() {
		return c.hub.cameras.PushedSource(vis, source, message)
	}
	return src, err
}

// Groups returns the groups to which the caller may go on sending pictures. A failed query takes none away.
func (c *conn) Groups(all []fusion.Number) []fusion.Number {
	vis, err := c.currentVisibility()
	if err != nil {
		return all
	}
	return dispatch.Filter(all, vis.MayJoin)
}

// Screen tells the page what a slot of its wall shows now.
func (c *conn) Screen(now wire.VideoSlot) { c.send(videoSlotFrame{"video_slot", now}) }

// Rate tells the page at which bit rate to send a layer of its picture.
func (c *conn) Rate(track int, layer uint8, bps uint64) {
	c.send(videoRateFrame{"video_rate", wire.VideoRate{What: tracks[track], Layer: int(layer), BPS: bps}})
}

func (c *conn) videoOffer(ctx context.Context, f clientFrame) error {
	if f.SDP == "" {
		return bad("bad_message", "sdp holds the offer")
	}
	answer, err := c.wall.Offer(ctx, webrtc.VideoOffer{SDP: f.SDP, Screens: webrtc.MaxScreens, Tracks: len(tracks)})
	if err == nil {
		c.send(answerFrame{T: "video_answer", Re: f.ID, SDP: answer})
	}
	return err
}

func (c *conn) watch(_ context.Context, f clientFrame) error {
	if f.Slot < 0 || f.Slot >= webrtc.MaxScreens || f.Layer < 0 || f.Layer >= video.MaxLayers {
		return bad("bad_message", "slot is 0 to %d, layer 0 to %d", webrtc.MaxScreens-1, video.MaxLayers-1)
	}
	return c.wall.Watch(f.Slot, f.Source, uint8(f.Layer), f.Message)
}

// film makes the page's camera or screen a source. Asked again, it only changes the groups.
func (c *conn) film(_ context.Context, f clientFrame, vis *visibility) error {
	track := slices.Index(tracks, f.What)
	if track < 0 || len(f.Groups) > maxTalks {
		return bad("bad_message", "what is camera or screen, for %d groups at the most", maxTalks)
	}
	for _, g := range f.Groups {
		if !vis.MayJoin(g) {
			return fusion.E(fusion.NotAllowed, "not_a_member", "you are no member of group %s", g)
		}
	}
	info := video.Info{ID: c.filmID(f.What), Name: vis.Unit.Label(), Kind: trackKinds[track], Unit: vis.Unit.Number,
		Groups: f.Groups}
	if vis.OnPhone() {
		info.Powers = video.Roams // marks a smartphone's camera, whose Kind is the same as a console's
	}
	source, err := c.wall.Film(track, info)
	if err == nil {
		c.send(filmingFrame{T: "filming", Re: f.ID, Source: source})
	}
	return err
}

// filmID gives the ID of what a page films. It stays the same when the session moves to another node, so that
// viewers continue. A second page of the same session gets new IDs.
func (c *conn) filmID(what string) fusion.ID {
	sum := sha256.Sum256(fmt.Appendf(nil, "film %x %s", c.hub.sessions.SavedOf(c.caller.session).Key, what))
	id := fusion.ID(sum[:16])
	if c.hub.videoSwitch.Source(id) != nil {
		return c.hub.newID()
	}
	return id
}
