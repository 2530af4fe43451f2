package api

import (
	"io"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/pictures"
	"github.com/guantong-net/guantong/clients/situation"
	"github.com/guantong-net/guantong/clients/webrtc"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/quota"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/video"
)

// situationRoutes serves situation screens: read-only overviews of the site. A screen has no log-in; it is
// opened by a link (a URL) with a secret.
type situationRoutes struct {
	base
	guards         *guards
	screens        *dutyroom.Screens
	isBehind       func() bool
	situations     *situations
	nodes          *siteNodes
	gateways       func() []wire.GatewayState
	desk           Desk
	sessions       *identity.Sessions
	videoSwitch    *video.Switch
	sites          *dutyroom.Sites
	reach          *dutyroom.Reach
	problems       func() []problem.Problem
	status         *statusReporter
	presence       *presence.Board
	talks          Talks
	alerts         *dispatch.Alerts
	watchLocations func()
	files          Files
	pictures       *pictures.Deps
	tasks          *jobs.Group
	node           string
	version        string
}

func (s *situationRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /situation", handler: answer(s.getSituation), guard: screenLink,
				summary: "The content of a situation screen. The bearer token is the secret of the screen's link, " +
					"which is valid only for the screen's routes."},
			{pattern: "GET /situation/map", handler: answer(s.getSituationMap).through(s.guards.withPlaces),
				guard:   screenLink,
				summary: "Everything on a situation screen's map. The screen's link must allow `places`."},
			{pattern: "GET /situation/layers/{id}",
				handler: download(mediaGeoJSON, s.getSituationLayer).through(s.guards.withPlaces),
				guard:   screenLink, timeout: downloadTimeout,
				summary: "The content of a layer. The screen's link must allow `places`."},
			{pattern: "POST /situation/pictures/{id}",
				handler: upload(mediaSDP, stream(raw{http.StatusCreated, mediaSDP}, s.showScreenPicture)),
				guard:   screenLink, limit: offerLimit,
				summary: "Watch a video of the situation's `pictures` by WebRTC, without sound. It ends when the " +
					"connection is closed, the link ends, or the source leaves the list."},
			{pattern: "GET /situation/table", handler: answer(s.getSituationSheet),
				summary: "The leader's table of a situation screen, for a user who may read all reports."},
			{pattern: "GET /situation/links", handler: listOf(s, (*state.View).SituationLinks, nil, nil),
				right:   identity.AdminUsers,
				summary: "The links of situation screens, the newest first, and some that have ended."},
			{pattern: "POST /situation/links", handler: withKey(s, asActor2(s.screens.AddLink)),
				right: identity.AdminUsers, limit: 4 << 10,
				summary: "Create a link for a situation screen. The reply shows its secret once."},
			{pattern: "DELETE /situation/links/{id}", handler: s.byID(command.SituationLinkRevoke),
				right:   identity.AdminUsers,
				summary: "Revoke a link. Its screens go dark."},
		},
		stop: func() { close(s.situations.stopped) },
	}
}

const (
	// situationAge is how old an answer may be. However many screens there are, the data are read only this
	// often.
	situationAge = time.Second
	// situationRate and situationBurst limit the requests by one link, on all its screens together.
	situationRate, situationBurst = 10, 40
)

// situations is what a node keeps for situation screens.
type situations struct {
	overview screenAnswer[wire.Situation]
	places   screenAnswer[wire.SituationMap]
	viewers  *quota.Tally  // pictures, by link
	stopped  chan struct{} // closed when the node stops
}

func newSituations() *situations {
	return &situations{viewers: quota.NewTally(maxPicturesPerLink, maxScreenPictures), stopped: make(chan struct{})}
}

// screenAnswer keeps the last answer for all screens.
type screenAnswer[T any] struct {
	mu   sync.Mutex
	last T
	at   time.Time
}

// get gathers the answer unless it is fresh. If this node can't show new events, it refuses, and the screen
// asks the next node.
func (c *screenAnswer[T]) get(s *situationRoutes, gather func() (T, error)) (none T, _ error) {
	if s.isBehind() {
		return none, fusion.E(fusion.CutOff, reasonBehind, "this node cannot show what is new")
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	now := s.now()
	if age := now.Sub(c.at); age >= 0 && age < situationAge {
		return c.last, nil
	}
	fresh, err := gather()
	if err == nil {
		c.last, c.at = fresh, now
	}
	return fresh, err
}

func (s *situationRoutes) getSituation(r *http.Request) (wire.Situation, error) {
	return s.situationFor(linkHash(r))
}

func (s *situationRoutes) getSituationSheet(r *http.Request) (wire.SituationSheet, error) {
	if err := actorOf(r).NeedSeesAll(); err != nil {
		return wire.SituationSheet{}, err
	}
	x, err := s.gatherSituation()
	return wire.SituationSheet{Site: x.Site, Time: x.Time, Sites: x.Sites, Table: x.Table}, err
}

// situationFor gives as much of the situation as a link allows.
func (s *situationRoutes) situationFor(hash []byte) (wire.Situation, error) {
	link, err := s.screens.ValidLink(hash)
	if err != nil {
		return wire.Situation{}, err
	}
	out, err := s.situations.overview.get(s, s.gatherSituation)
	out.Places = link.Places
	if !link.Pictures {
		out.Pictures = nil
	}
	return out, err
}

// gatherSituation collects the present situation. It reads the live parts before it opens the record, since
// some of them read the record too.
func (s *situationRoutes) gatherSituation() (out wire.Situation, err error) {
	out = wire.Situation{Node: s.node, Version: s.version, Time: msOf(s.now()), Nodes: s.nodes.list()}
	live := situation.Live{Nodes: s.nodes.states(), Gateways: s.gateways(), Calls: s.desk.Calls(),
		LoggedOut: s.sessions.LoggedOut(), Sources: s.videoSwitch.List()}
	if live.Sites, err = s.sites.States(); err != nil {
		return out, err
	}
	live.Reach = s.reach.By(live.Sites)
	if s.problems != nil {
		live.Problems = s.problems()
	}
	status := s.status.current()
	here := situation.WithoutFaults(status)
	if len(status.Degraded) == 0 && status.Problems.Count > 0 { // the screen mustn't say that all is well
		here.Degraded = []string{"upkeep"}
	}
	for i := range live.Nodes {
		if live.Nodes[i].Here {
			live.Nodes[i].Status = &here
		}
	}
	for _, e := range s.presence.Known() {
		live.Seen = append(live.Seen, state.Seen{Unit: e.Unit, Via: e.Via, At: msOf(e.Since), Here: e.Online})
	}
	groups, err := view(s, (*state.View).Groups)
	if err != nil {
		return out, err
	}
	for _, g := range groups {
		if st, ok := s.talks.State(fusion.GroupTalk(g.Number)); ok && !st.Burst.IsZero() { // somebody talks
			live.Talks = append(live.Talks, talkState(st))
		}
	}
	err = s.record.View(func(v *state.View) error {
		live.Alerts = s.alerts.Unrecorded(v)
		return situation.Gather(v, live, &out)
	})
	return out, err
}

func (s *situationRoutes) getSituationMap(*http.Request) (wire.SituationMap, error) {
	return s.situations.places.get(s, s.gatherSituationMap)
}

func (s *situationRoutes) gatherSituationMap() (wire.SituationMap, error) {
	s.watchLocations()
	sites, err := s.sites.States()
	if err != nil {
		return wire.SituationMap{}, err
	}
	live := situation.Live{Sites: sites, Reach: s.reach.By(sites)}
	return view(s, func(v *state.View) (wire.SituationMap, error) {
		live.Alerts = s.alerts.Unrecorded(v)
		return situation.Map(v, live, msOf(s.now()))
	})
}

const mediaGeoJSON = "application/geo+json"

// getSituationLayer finds the file by its layer, so that a link opens no other file.
func (s *situationRoutes) getSituationLayer(w http.ResponseWriter, r *http.Request) error {
	id, err := pathID(r, "id")
	if err != nil {
		return err
	}
	layer, err := getObject(s, (*state.View).Layer, id)
	if err != nil {
		return err
	}
	f, err := s.files.Open(r.Context(), layer.Hash)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	w.Header().Set("Content-Type", mediaGeoJSON)
	http.ServeContent(w, r, "", time.Time{}, f)
	return nil
}

// Limits of the pictures that a node sends to situation screens.
const maxPicturesPerLink, maxScreenPictures = 16, 128

// screenViewer is a situation screen that watches one source. It is a pictures.Client.
type screenViewer struct {
	routes *situationRoutes
	link   []byte // the hash of its link's secret
	source fusion.ID
	wall   *pictures.Wall
	ended  chan struct{}
	end    func() // closes ended once
}

// showScreenPicture answers a screen's offer. It never calls Wall.Listen, so no offer gets the source's
// sound. Screens use WebRTC, because browsers need no library for it, and our HLS carries the sound. A screen
// has no WebSocket, so each picture is a session of its own.
func (s *situationRoutes) showScreenPicture(w http.ResponseWriter, r *http.Request) error {
	source, err := pathID(r, "id")
	if err != nil {
		return err
	}
	offer, err := readOffer(r)
	if err != nil {
		return err
	}
	v := &screenViewer{routes: s, link: linkHash(r), source: source, ended: make(chan struct{})}
	v.end = sync.OnceFunc(func() { close(v.ended) })
	v.wall = pictures.New(s.pictures, v, v.end)
	if err := v.start(); err != nil {
		return err
	}
	answer, err := v.wall.Offer(r.Context(), webrtc.VideoOffer{SDP: offer, Screens: 1, Near: localAddr(r)})
	if err != nil {
		v.end()
		return err
	}
	w.Header().Set("Content-Type", mediaSDP)
	w.WriteHeader(http.StatusCreated)
	_, _ = io.WriteString(w, answer) // without the answer the screen never connects, and the session ends
	return nil
}

// start checks the link's right and its limit, and supervises the viewer from then on.
func (v *screenViewer) start() error {
	const onlySlot, largest = 0, video.MaxLayers - 1
	if err := v.wall.Watch(onlySlot, v.source, largest, fusion.ID{}); err != nil {
		return err
	}
	leave, ok := v.routes.situations.viewers.Enter(string(v.link))
	if !ok {
		return fusion.E(fusion.Busy, "too_many_pictures", "screens show at most %d videos by one link, and %d in all",
			maxPicturesPerLink, maxScreenPictures)
	}
	if !v.routes.tasks.Go(func() { defer leave(); v.supervise() }) {
		leave()
		return fusion.E(fusion.CutOff, "shutting_down", "this node stops")
	}
	return nil
}

// supervise ends the picture when the link ends or the source leaves the list.
func (v *screenViewer) supervise() {
	defer v.wall.End()
	tick := time.NewTicker(situationAge)
	defer tick.Stop()
	for {
		select {
		case <-v.ended:
			return
		case <-v.routes.situations.stopped:
			return
		case <-tick.C:
		}
		if _, err := v.May(v.source, fusion.ID{}); err != nil {
			return
		}
	}
}

// May implements pictures.Client. A screen may watch only what the situation lists.
func (v *screenViewer) May(source, _ fusion.ID) (*video.Source, error) {
	shown, err := v.routes.situationFor(v.link)
	if err != nil {
		return nil, err
	}
	listed := slices.ContainsFunc(shown.Pictures, func(p wire.SituationPicture) bool { return p.ID == source })
	if src := v.routes.videoSwitch.Source(source); listed && src != nil {
		return src, nil
	}
	return nil, fusion.E(fusion.NotFound, "source_unknown", "there is no such source for this link")
}

// Screen implements pictures.Client. The session ends with its source; the page then makes a new offer.
func (v *screenViewer) Screen(now wire.VideoSlot) {
	if now.Source.IsZero() {
		v.end()
	}
}

// Groups implements pictures.Client. A screen sends no pictures.
func (*screenViewer) Groups([]fusion.Number) []fusion.Number { return nil }

// Rate implements pictures.Client. A screen has no encoder.
func (*screenViewer) Rate(int, uint8, uint64) {}
