package api

import (
	"context"

	"github.com/guantong-net/guantong/clients/account"
	"github.com/guantong-net/guantong/clients/appaccount"
	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/enrolment"
	"github.com/guantong-net/guantong/clients/participant"
	"github.com/guantong-net/guantong/clients/pictures"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/dispatch/calls"
	"github.com/guantong-net/guantong/fusion/dispatch/groups"
	"github.com/guantong-net/guantong/fusion/dispatch/plans"
	"github.com/guantong-net/guantong/fusion/quota"
	"github.com/guantong-net/guantong/fusion/switchboard/emergency"
)

// rules are those that several subjects or other rules use, besides dispatch.Services. They know nothing of HTTP.
// A rule that only one subject uses is made in that subject's row in subjects.go.
type rules struct {
	reach           *dutyroom.Reach
	masks           *dispatch.Masks
	temporaries     *groups.Temporaries
	cameras         *calls.Cameras
	dialling        *calls.Dialling
	conferences     *calls.Conferences
	signoffs        *plans.Signoffs
	steps           *plans.Steps
	credentials     *account.Credentials
	approvals       *account.Approvals
	texts           *enrolment.Texts
	book            *enrolment.Book
	phones          *enrolment.Phones
	people          *enrolment.People
	apps            *enrolment.Apps
	reports         *dutyroom.Reports
	notices         *dutyroom.Notices
	arrivals        *dutyroom.Arrivals
	partners        *dutyroom.Partners
	partnerPresence *dutyroom.PartnerPresence
	screens         *dutyroom.Screens
	sites           *dutyroom.Sites
	deliveries      *dutyroom.Deliveries
	positions       *dutyroom.Positions
	evidence        *dutyroom.Evidence
	ledgers         *dutyroom.Ledgers
}

// joinRules makes the rules. Each uses only those before it, except that reach asks for partners.
func (s *Server) joinRules() {
	d, cfg, b, rules := &s.deps, &s.cfg, s.base, &s.rules
	rules.reach = &dutyroom.Reach{Sites: d.Sites, Now: b.now, Presence: d.Presence, Thin: d.Thin,
		Handsets: func() []fusion.Number { return s.lines().Handsets }, Texted: d.Texted}
	rules.masks = &dispatch.Masks{Rules: cfg.Rules, Audit: b.audit}
	rules.temporaries = &groups.Temporaries{Node: cfg.Node, Record: b.record, Commit: b.commit, Now: b.now}
	rules.cameras = &calls.Cameras{Video: d.Video, Record: b.record, Log: b.log, Now: b.now, Viewer: b.viewer}
	rules.dialling = &calls.Dialling{Emergency: s.emergencyPlan, Record: b.record}
	rules.conferences = &calls.Conferences{Temporaries: rules.temporaries, Record: b.record, Commit: b.commit,
		Cameras: rules.cameras, Viewer: b.viewer, Dialling: rules.dialling, Masks: rules.masks,
		Place: s.place, Presence: d.Presence, Audit: b.audit, Emergency: s.emergencyPlan, Video: d.Video}
	rules.signoffs = &plans.Signoffs{Record: b.record, Signoff: cfg.Signoff, Commit: b.commit}
	rules.steps = &plans.Steps{Record: b.record, Secret: s.secret, Now: b.now, Commit: b.commit,
		Signoffs: rules.signoffs, Reach: rules.reach.Live, Log: b.log, Temporaries: rules.temporaries,
		Conferences: rules.conferences, Dialling: rules.dialling, Trunks: s.trunkNames, Video: d.Video,
		FlashQuota: s.dispatch.FlashQuota}
	rules.credentials = &account.Credentials{Throttle: d.Throttle, Hasher: d.Hasher, Record: b.record,
		Rules: cfg.Rules, Now: b.now, NewID: b.newID, Log: b.log, Commit: b.commit, Sessions: d.Sessions,
		Rand: d.Rand}
	rules.approvals = &account.Approvals{Commit: b.commit, Now: b.now}
	rules.texts = enrolment.NewTexts(d.Texters, s.secret, b.newID, b.now)
	rules.book = enrolment.NewBook(b.record, cfg.Signoff, b.now)
	rules.phones = &enrolment.Phones{Guesses: s.dispatch.Guesses, Record: b.record, Now: b.now, Sessions: d.Sessions,
		Commit: b.commit}
	rules.people = &enrolment.People{Commit: b.commit, Record: b.record, Signoff: cfg.Signoff,
		LiveCalls: s.liveCalls, PhoneQuota: s.dispatch.PhoneQuota, NewID: b.newID}
	rules.apps = &enrolment.Apps{Record: b.record, Commit: b.commit, Secret: s.secret, Connected: d.Phones,
		Now: b.now}
	rules.reports = &dutyroom.Reports{Record: b.record, Commit: b.commit, Viewer: b.viewer}
	rules.notices = &dutyroom.Notices{Signoffs: rules.signoffs, Record: b.record, Now: b.now, Commit: b.commit,
		Forecast: d.Forecast, NewID: b.newID, Sites: d.Sites}
	rules.arrivals = &dutyroom.Arrivals{Record: b.record, Commit: b.commit, Signoffs: rules.signoffs, NewID: b.newID,
		Now: b.now}
	rules.partners = &dutyroom.Partners{Gate: d.Partners, Links: d.PartnerLinks, Away: d.Away}
	rules.partnerPresence = &dutyroom.PartnerPresence{Connected: d.Phones, Apps: rules.apps}
	rules.screens = &dutyroom.Screens{Record: b.record, Now: b.now, Commit: b.commit, Secret: s.secret}
	rules.sites = &dutyroom.Sites{Record: b.record, Links: d.Sites}
	rules.deliveries = &dutyroom.Deliveries{Record: b.record, Reach: rules.reach, Masks: rules.masks}
	rules.positions = &dutyroom.Positions{Record: b.record, Commit: b.commit, NewID: b.newID}
	rules.evidence = &dutyroom.Evidence{Record: b.record, Commit: b.commit, Audit: b.audit}
	rules.ledgers = &dutyroom.Ledgers{Notices: rules.notices, Masks: rules.masks, Exports: s.exports}
	rules.reach.Looks = rules.partnerPresence.IsLooking
}

// The rules ask for these each time, since they change while the node runs.

func (s *Server) emergencyPlan() emergency.Plan                   { return s.lines().Emergency }
func (s *Server) trunkNames() []string                            { return s.lines().Trunks }
func (s *Server) handsetDevices() map[fusion.Number][]wire.Device { return s.lines().HandsetDevices }
func (s *Server) liveCalls() []wire.CallInfo                      { return s.deps.Desk.Calls() }

func (s *Server) place(ctx context.Context, id fusion.ID, by Actor, p calls.Placing) error {
	_, err := s.deps.Desk.Place(ctx, id, by, wire.Placing(p))
	return err
}

// parts are what several subjects share of HTTP, sessions and WebSockets.
type parts struct {
	nodes       *siteNodes
	forwarder   *forwarder
	callers     *callers
	guards      *guards
	opener      *sessionOpener
	site        *siteDescriber
	status      *statusReporter
	carriages   *carriages
	reviews     *reviews
	archive     *recordingArchive
	mumbleLinks *mumbleLinks
	appAccounts *appaccount.Accounts
	pictures    *pictures.Deps
	hub         *hub
}

// joinParts makes the parts. Each uses only those before it, except that some count the hub's sockets.
func (s *Server) joinParts() {
	d, cfg, b, rules := &s.deps, &s.cfg, s.base, &s.rules
	s.nodes = &siteNodes{announced: d.Nodes, origins: d.Origins, sockets: s.Sockets, node: cfg.Node,
		extraURLs: cfg.Nodes}
	s.forwarder = &forwarder{base: b, others: d.Others, sessions: d.Sessions, node: cfg.Node}
	s.callers = &callers{base: b, sessions: d.Sessions, phones: rules.phones, masks: rules.masks,
		approvals: rules.approvals, loginRules: cfg.Rules}
	s.guards = &guards{base: b, callers: s.callers, sessions: d.Sessions, screens: rules.screens,
		partnerRate: quota.NewRate(partnerRate, partnerBurst, d.Now), partnerGate: d.Partners,
		partners: rules.partners, storm: s.storm, screenRate: quota.NewRate(situationRate, situationBurst, d.Now)}
	s.opener = &sessionOpener{sessions: d.Sessions, callers: s.callers, counters: s.counters, nodes: s.nodes}
	s.site = &siteDescriber{base: b, nodes: s.nodes, lines: s.lines, version: cfg.Version, node: cfg.Node,
		telephones: cfg.Telephones, kinds: cfg.Kinds, dutyNumber: cfg.DutyNumber, teamPlaces: cfg.TeamPlaces}
	s.status = &statusReporter{base: b, ownStatus: d.Status, sockets: s.Sockets, talks: d.Talks, desk: d.Desk,
		nodes: s.nodes, node: cfg.Node, version: cfg.Version}
	s.carriages = &carriages{base: b, ways: d.Ways}
	s.reviews = &reviews{base: b, deliveries: rules.deliveries}
	s.archive = &recordingArchive{recordings: d.Recordings, others: d.Others, forwarder: s.forwarder, node: cfg.Node}
	s.mumbleLinks = &mumbleLinks{nodes: s.nodes, mumbleAddress: cfg.Mumble}
	s.appAccounts = &appaccount.Accounts{Deps: appaccount.Deps{Record: b.record, Viewer: b.viewer, Committer: b.commit,
		Auditor: b.audit, Guesses: s.dispatch.Guesses, PhoneQuota: s.dispatch.PhoneQuota, Poster: s.dispatch.Poster,
		Inboxes: s.inboxes, Connected: d.Phones, Presence: d.Presence, PartnerGate: d.Partners,
		CheckCurrent: rules.partners.CheckCurrent, WatchLocations: d.WatchLocations, NewID: b.newID, Now: b.now}}
	s.pictures = &pictures.Deps{Switch: d.Video, Media: d.Pictures, Go: s.tasks.Go}
	speech := participant.Deps{Talks: d.Talks, Media: d.Media, NewID: d.NewID, Go: s.tasks.Go,
		Stray: s.counters.strayPackets.Inc}
	s.hub = newHub(hubDeps{base: b, alerts: s.dispatch.Alerts, talks: d.Talks, tasks: &s.tasks, isBehind: d.Away,
		announced: d.Nodes, eventRules: s.eventRules, ownNotices: s.dispatch.OwnNotices, masks: rules.masks,
		presence: d.Presence, desk: d.Desk, videoSwitch: d.Video, refusals: d.Refusals, storm: s.storm,
		book: rules.book, callers: s.callers, throttle: d.Throttle, nodeStatus: s.status, problems: d.Problems,
		nodes: s.nodes, counters: s.counters, speech: speech, pictures: s.pictures, connectedPhones: d.Phones,
		site: s.site, cameras: rules.cameras, sessions: d.Sessions, heartbeat: cfg.Heartbeat, patience: cfg.Patience,
		maxClients: cfg.MaxClients})
}
