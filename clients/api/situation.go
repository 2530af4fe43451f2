package api

import (
	"crypto/sha256"
	"net/http"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/pictures"
	"github.com/guantong-net/guantong/clients/situation"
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

// admitScreen checks the secret of a screen's link, and counts the request.
func (g *guards) admitScreen(r *http.Request) error {
	l, err := g.screens.ValidLink(linkHash(r))
	if err == nil && !g.screenRate.Allow(l.ID.String()) {
		return fusion.E(fusion.Busy, "too_many_requests", "this link is open on too many screens")
	}
	return err
}

// linkHash gives the hash by which the record knows a request's link.
func linkHash(r *http.Request) []byte {
	secret, _ := token(r)
	hash := sha256.Sum256([]byte(secret))
	return hash[:]
}

func (s *situationRoutes) getSituation(r *http.Request) (wire.Situation, error) {
	return s.situationFor(linkHash(r))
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
