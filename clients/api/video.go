package api

import (
	"cmp"
	"net/http"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/clients/pictures"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch/calls"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/remote"
)

// videoRoutes serves sources of pictures, and WHIP and WHEP.
type videoRoutes struct {
	base
	cameras      *calls.Cameras
	videoSwitch  *video.Switch
	askSources   func(tree.Set)
	whipSessions *whipSessions
	pictures     *pictures.Deps
	tasks        *jobs.Group
	sessions     *identity.Sessions
	callers      *callers
}

func (s *videoRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /video/sources", handler: answer(s.listSources), query: "sites",
				summary: "The cameras, screens and drones that you may watch. This asks the nearest levels below, up to " +
					"64 sites, and up to 64 further `sites`, separated by commas. Their sources follow within a round " +
					"trip, and stay listed for 3 minutes or while somebody watches."},
			{pattern: "POST /whip", handler: upload(mediaSDP, stream(raw{http.StatusCreated, mediaSDP}, s.whip)),
				limit: offerLimit, query: "name kind groups",
				summary: "Send video by WHIP (RFC 9725). It is a source until the session ends, and the same unit " +
					"and `name` give the same source. `kind` is mobile, body, drone, fixed, screen or console. " +
					"`groups` may watch it, besides dispatchers."},
			{pattern: "POST /whep/{id}", handler: upload(mediaSDP, stream(raw{http.StatusCreated, mediaSDP}, s.whep)),
				limit: offerLimit, query: "layer",
				summary: "Watch a source by WHEP. `layer=0` has the lowest resolution."},
			{pattern: "DELETE /whip/sessions/{id}", handler: download("text/plain", s.endWHIPSession),
				summary: "End a WHIP session."},
			{pattern: "PATCH /whip/sessions/{id}",
				handler: upload(mediaCandidates, stream(raw{status: http.StatusNoContent}, s.trickle)), limit: 16 << 10,
				summary: "Send ICE candidates. They are ignored, since the server has a fixed address."},
			{pattern: "DELETE /whep/sessions/{id}", handler: download("text/plain", s.endWHIPSession),
				summary: "End a WHEP session."},
			{pattern: "PATCH /whep/sessions/{id}",
				handler: upload(mediaCandidates, stream(raw{status: http.StatusNoContent}, s.trickle)), limit: 16 << 10,
				summary: "Send ICE candidates. They are ignored, since the server has a fixed address."},
		},
		stop: s.whipSessions.closeAll,
	}
}

func (s *videoRoutes) listSources(r *http.Request) (page[wire.VideoSource], error) {
	vis, err := s.viewer.Now(actorOf(r))
	if err == nil {
		err = s.askForSources(r)
	}
	if err != nil {
		return page[wire.VideoSource]{}, err
	}
	shown, list := s.cameras.ShownTo(vis), []wire.VideoSource{}
	for _, i := range s.videoSwitch.List() {
		if calls.MayWatch(vis, i) || shown[i.ID] {
			list = append(list, videoOf(i))
		}
	}
	return pageOf(list), nil
}

// askForSources asks the sites that a request names, and the nearest ones below.
func (s *videoRoutes) askForSources(r *http.Request) error {
	var named tree.Set
	for text := range strings.FieldsFuncSeq(r.URL.Query().Get("sites"), func(c rune) bool { return c == ',' }) {
		n, err := strconv.ParseUint(text, 10, 16)
		if named.Add(fusion.Site(n)); err != nil || named.Len() > remote.MaxAsk {
			return bad("bad_query", "sites= lists at most %d numbers of sites, separated by commas", remote.MaxAsk)
		}
	}
	if s.askSources == nil {
		return nil
	}
	return s.record.View(func(v *state.View) error {
		site, err := v.Site()
		t, treeErr := v.Tree()
		if err = cmp.Or(err, treeErr); err == nil {
			s.askSources(t.LevelsBelow(site.Number, remote.MaxAsk).Or(named.And(t.Members)))
		}
		return err
	})
}

// videoOf turns a source's description into the form for clients.
func videoOf(i video.Info) wire.VideoSource {
	w := wire.VideoSource{
		ID: i.ID, Name: i.Name, Kind: string(i.Kind), Codec: i.Codec.String(), Unit: i.Unit, Groups: i.Groups, Site: i.Site, Place: i.Place,
		Numbers: i.Numbers, Folder: i.Folder, Online: i.Online, Fault: i.Flaw.String(), SteeredBy: i.SteeredBy,
	}
	for _, p := range []struct {
		power video.Power
		name  string
	}{{video.Steers, "steers"}, {video.Records, "records"}, {video.Speaks, "speaks"}, {video.Sounds, "sounds"}, {video.Plays, "plays"}} {
		if i.Powers&p.power != 0 {
			w.Powers = append(w.Powers, p.name)
		}
	}
	return w
}
