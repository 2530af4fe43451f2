package api

import (
	"net/http"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/dispatch/calls"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/video"
)

// pictureRequestRoutes serves pictures that arrive by message (调取画面).
type pictureRequestRoutes struct {
	base
	cameras     *calls.Cameras
	videoSwitch *video.Switch
	recordings  Recordings
}

func (s *pictureRequestRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "POST /video/sources/{id}/fetch", handler: withReader(s.fetchPictures), limit: 32 << 10,
				summary: "Ask for a still or a clip. It arrives as a message to a group, as soon as the links allow."},
			{pattern: "GET /video/requests",
				handler: listOf(s, (*state.View).PictureRequests, seesPictureRequest, nil),
				summary: "The requests for stills and clips, with their progress or the reason for a refusal. " +
					"Dispatchers and auditors get all, others their own."},
		},
		events: eventRules{
			"picture": seenIf(seesPictureRequest),
		},
	}
}

// seesPictureRequest reports whether the caller sees a request for pictures: its own, or all if it may see
// everything.
func seesPictureRequest(vis *visibility, r state.PictureRequest) bool {
	return vis.SeesAll() || vis.IsOwn(r.Unit) || r.By == vis.User.Name
}

// fetchPictures asks for a still or a clip. If the source is at another site, that site decides whether the
// group may see it.
func (s *pictureRequestRoutes) fetchPictures(
	r *http.Request, read bodyReader[wire.PictureAsk],
) (state.PictureRequest, error) {
	source, err := pathID(r, "id")
	if err != nil {
		return state.PictureRequest{}, err
	}
	q := wire.PictureAsk{Precedence: fusion.Routine}
	if err := read(&q); err != nil {
		return state.PictureRequest{}, err
	}
	id, err := s.requestID(r)
	if err != nil {
		return state.PictureRequest{}, err
	}
	c := actorOf(r)
	if err := s.record.View(func(v *state.View) error { return dispatch.MayAddress(v, c, q.Group) }); err != nil {
		return state.PictureRequest{}, err
	}
	if q.Site, err = s.siteOfSource(c, source, q); err != nil {
		return state.PictureRequest{}, err
	}
	if q.From == 0 { // without a start, the clip ends now
		q.From = state.Millis(s.now().Add(-time.Duration(q.Seconds) * time.Second).UnixMilli())
	}
	x := state.PictureRequest{ID: id.Derive("pictures"), Source: source, Site: q.Site, Group: q.Group, Unit: c.Unit.Number, Text: q.Text, From: q.From, Seconds: q.Seconds, Precedence: q.Precedence}
	if err := s.commit.Propose(r.Context(), c, id, command.PictureAsk, x); err != nil {
		return state.PictureRequest{}, err
	}
	return view(s, func(v *state.View) (state.PictureRequest, error) { return v.PictureRequest(x.ID) })
}

// siteOfSource gives the site to ask; 0 is ours. If a link has been cut for long, this site no longer knows
// the source, and the caller names the site.
func (s *pictureRequestRoutes) siteOfSource(
	c *dispatch.Actor, source fusion.ID, q wire.PictureAsk,
) (fusion.Site, error) {
	vis, err := s.viewer.Now(c)
	if err != nil {
		return 0, err
	}
	src, err := s.cameras.Source(vis, source)
	if err == nil {
		info := src.Info()
		ofOtherSite := info.Site != 0
		if ofOtherSite && !slices.Contains(info.Groups, q.Group) {
			return 0, fusion.E(fusion.NotAllowed, "source_not_shown", "site %d does not show this source to group %s", info.Site, q.Group)
		}
		return info.Site, nil
	}
	site, siteErr := view(s, (*state.View).Site)
	if siteErr != nil {
		return 0, siteErr
	}
	namesOtherSite := q.Site != 0 && q.Site != site.Number
	if s.videoSwitch.Source(source) == nil && namesOtherSite {
		return q.Site, nil
	}
	if info, recorded := s.recordings.Source(source); recorded && seesRecording(vis, info) {
		return 0, nil // our own recordings have the pictures
	}
	return 0, err
}
