package api

import (
	"slices"

	"github.com/guantong-net/guantong/clients/account"
	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/enrolment"
	"github.com/guantong-net/guantong/clients/imports"
	"github.com/guantong-net/guantong/clients/roster"
	"github.com/guantong-net/guantong/fusion/quota"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

// subjects lists every subject with what it is given.
func (s *Server) subjects() []declarer {
	return slices.Concat(s.peopleSubjects(), s.talkSubjects(), s.dutyRoomSubjects(), s.videoSubjects(), s.siteSubjects())
}

func (s *Server) peopleSubjects() []declarer {
	d, cfg, b, rules := &s.deps, &s.cfg, s.base, &s.rules
	return []declarer{
		&loginRoutes{base: b, nodes: s.nodes, opener: s.opener, credentials: rules.credentials, counters: s.counters,
			sessions: d.Sessions, hasOtherPage: s.hub.hasOtherPage, presence: d.Presence, positions: rules.positions,
			throttle: d.Throttle, hasher: d.Hasher, tasks: &s.tasks, help: d.Help, alerts: s.dispatch.Alerts},
		&arrangementRoutes{base: b},
		&siteRoutes{base: b, site: s.site},
		&nameplateRoutes{base: b},
		&unitRoutes{base: b, presence: d.Presence, people: rules.people, lines: s.lines, sameUnits: s.hub.sameUnits},
		&userRoutes{base: b, secret: s.secret, sessions: d.Sessions, loginRules: cfg.Rules,
			users: &account.Users{Record: b.record, Hasher: d.Hasher, Rules: cfg.Rules}},
		&dependantRoutes{base: b},
		&restraintRoutes{base: b, callers: s.callers, sessions: d.Sessions},
		&lockRoutes{base: b, throttle: d.Throttle, loginRules: cfg.Rules},
		&approvalRoutes{base: b, approvals: rules.approvals},
		&programKeyRoutes{base: b, keys: &account.Keys{Record: b.record, Commit: b.commit, Secret: s.secret}},
		&personDataRoutes{base: b, people: rules.people},
		&extensionRoutes{base: b, registrations: d.Registrations,
			extensions: &account.Extensions{Record: b.record, Secret: s.secret}},
		&contactRoutes{base: b, masks: rules.masks, lines: s.lines},
		&lookupRoutes{base: b, lookups: &dutyroom.Lookups{Commit: b.commit, Record: b.record}},
		&importRoutes{base: b, imports: s.newImports()},
		&phoneRoutes{base: b, nodes: s.nodes, help: d.Help, phones: rules.phones, counters: s.counters,
			sessions: d.Sessions, opener: s.opener, book: rules.book, texts: rules.texts,
			credentials: rules.credentials, trustByLink: d.Trust, keepMessages: cfg.KeepMessages,
			keepRecordings: cfg.KeepRecordings, loginRules: cfg.Rules, trust: cfg.Trust,
			enrolments: &enrolment.Enrolments{Phones: rules.phones, Book: rules.book, People: rules.people,
				Record: b.record, Now: b.now, Commit: b.commit, Secret: s.secret, Texts: rules.texts,
				UndialledTeams: cfg.UndialledTeams, Emergency: s.emergencyPlan},
			subscriptions: &enrolment.Subscriptions{Push: d.Push, Commit: b.commit},
			telephones:    &enrolment.Telephones{Record: b.record, Commit: b.commit, Ringing: d.Ringing},
			invitations: &enrolment.Invitations{Record: b.record, Commit: b.commit, Now: b.now,
				PhoneTime: cfg.PhoneTime},
			codes: &enrolment.Codes{Secret: s.secret, Guesses: s.dispatch.Guesses, Signoff: cfg.Signoff, Now: b.now,
				Record: b.record}},
		&deviceRoutes{base: b, connectedPhones: d.Phones,
			batteryReports: quota.NewRate(batteryRate, batteryBurst, d.Now),
			devices: &enrolment.Devices{Handsets: s.handsetDevices, Presence: d.Presence, Connected: d.Phones,
				Apps: rules.apps, Now: b.now}},
		&mumbleRoutes{base: b, apps: rules.apps, phoneQuota: s.dispatch.PhoneQuota, mumbleLinks: s.mumbleLinks,
			mumbleAddress: cfg.Mumble},
		&takRoutes{base: b, apps: rules.apps, mumbleLinks: s.mumbleLinks, others: d.Others, forwarder: s.forwarder,
			takGateway: cfg.TAK, mumbleAddress: cfg.Mumble},
	}
}

func (s *Server) newImports() *imports.Service {
	rules := &enrolment.Imports{Record: s.record, Secret: s.secret, Emergency: s.emergencyPlan}
	server := func() roster.Server {
		return roster.Server{Record: s.record, Machine: rulebook.Current, Emergency: s.lines().Emergency,
			Classes: s.lines().Classes, Password: rules.Password, Hash: s.deps.Hasher.HashMade, Fault: wireFault,
			Mask: s.rules.masks.ShownNumber, RadioSystems: s.deps.Fleet.Systems()}
	}
	return imports.New(imports.Deps{Record: s.record, Commit: s.commit, Audit: s.audit, Rules: rules, Server: server,
		Go: s.tasks.Go, NewID: s.newID, Now: s.now, Log: s.log})
}

func (s *Server) talkSubjects() []declarer {
	d, b, rules := &s.deps, s.base, &s.rules
	return []declarer{
		&groupRoutes{base: b, temporaries: rules.temporaries, talks: d.Talks},
		&groupEditRoutes{base: b},
		&patchRoutes{base: b},
		&positionRoutes{base: b, positions: rules.positions,
			shiftLogs: &dutyroom.ShiftLogs{Record: b.record, Reach: rules.reach, Emergency: s.emergencyPlan}},
		&messageRoutes{base: b, receipts: s.dispatch.Receipts, carriages: s.carriages, inboxes: s.inboxes},
		&inboxRoutes{base: b, inboxes: s.inboxes},
		&fileRoutes{base: b, phoneQuota: s.dispatch.PhoneQuota, files: d.Files, uploads: s.dispatch.Uploads},
		&alertRoutes{base: b, alerts: s.dispatch.Alerts},
		&queueRoutes{base: b, sites: rules.sites, reach: rules.reach, alerts: s.dispatch.Alerts},
		&matterRoutes{base: b, matters: &dutyroom.Matters{Commit: b.commit, Viewer: b.viewer, Alerts: s.dispatch.Alerts,
			Receipts: s.dispatch.Receipts, Now: b.now}},
		&radioRoutes{base: b, fleet: d.Fleet, forwarder: s.forwarder},
		&callRoutes{base: b, desk: d.Desk, dialling: rules.dialling, masks: rules.masks, alerts: s.dispatch.Alerts,
			cameras: rules.cameras},
		&rollCallRoutes{base: b, orders: s.dispatch.Orders, backlog: d.Backlog, notices: rules.notices,
			inboxes: s.inboxes, rollCalls: d.RollCalls},
		&conferenceRoutes{base: b, conferences: rules.conferences},
		&burstRoutes{base: b, carriages: s.carriages, journal: d.Journal, floorLog: d.FloorLog, notices: rules.notices,
			exports: s.exports, archive: s.archive, ledgers: rules.ledgers},
	}
}

func (s *Server) dutyRoomSubjects() []declarer {
	d, cfg, b, rules := &s.deps, &s.cfg, s.base, &s.rules
	return []declarer{
		&annotationRoutes{base: b},
		&fixRoutes{base: b, watchLocations: d.WatchLocations, locations: s.dispatch.Locations,
			teamPlaces: cfg.TeamPlaces},
		&trackRoutes{base: b, tracks: &dutyroom.Tracks{Viewer: b.viewer}},
		&timelineRoutes{base: b, exports: s.exports, signingKey: d.SigningKey, reviewPage: d.Viewer,
			masks: rules.masks, library: d.Maps, archive: s.archive, recordings: d.Recordings, node: cfg.Node,
			timelines: &dutyroom.Timelines{Record: b.record, Now: b.now, Commit: b.commit, NewID: b.newID,
				Site: s.TimelineSite, Audit: b.audit, Counting: quota.NewTally(4, 4)}},
		&personStatusRoutes{base: b, statuses: &dutyroom.Statuses{Commit: b.commit, Now: b.now}},
		newLayerRoutes(b, d.Files, s.dispatch.Uploads),
		&baseMapRoutes{base: b, library: d.Maps, maps: &dutyroom.Maps{Library: d.Maps, Commit: b.commit}},
		&incidentRoutes{base: b,
			incidents: &dutyroom.Incidents{Record: b.record, Commit: b.commit, LiveCalls: s.liveCalls},
			dutyLog:   &dutyroom.DutyLog{Record: b.record, Commit: b.commit}},
		&reportRoutes{base: b, reports: rules.reports,
			fieldReports: &dutyroom.FieldReports{Reports: rules.reports, Commit: b.commit, Poster: s.dispatch.Poster}},
		&warningWordsRoutes{base: b, readAloud: d.PreviewSpeech},
		&warningRoutes{base: b, signoffs: rules.signoffs, takeWarning: d.Warnings, arrivals: rules.arrivals,
			forecast: d.Forecast,
			warnings: &dutyroom.Warnings{Notices: rules.notices}},
		&arrivalRoutes{base: b, arrivals: rules.arrivals},
		&noticeRoutes{base: b, notices: rules.notices, evidence: rules.evidence, siteLinks: d.Sites,
			ownNotices: s.dispatch.OwnNotices, receipts: s.dispatch.Receipts},
		&answerRoutes{base: b, evidence: rules.evidence, answers: s.dispatch.Answers},
		&deliveryRoutes{deliveries: rules.deliveries},
		&ledgerRoutes{base: b, ledgers: rules.ledgers},
		&planRoutes{base: b, reviews: s.reviews, steps: rules.steps,
			plans: &dutyroom.Plans{Record: b.record, Commit: b.commit},
			runs:  &dutyroom.Runs{Record: b.record, Commit: b.commit, Signoffs: rules.signoffs, Log: b.log}},
		&signoffRoutes{base: b,
			signoffSheets: &dutyroom.SignoffSheets{Record: b.record, Signoff: cfg.Signoff, Now: b.now}},
		&bulletinRoutes{base: b, siteLinks: d.Sites},
		&exerciseRoutes{base: b, alerts: s.dispatch.Alerts, reviews: s.reviews,
			exercises: &dutyroom.Exercises{HasPush: d.Push != nil, Trunks: s.trunkNames, GatewayStates: d.Gateways,
				Record: b.record, Commit: b.commit, Rand: d.Rand}},
		&checkupRoutes{base: b,
			checkups: &dutyroom.Checkups{Record: b.record, Prepare: d.Checkup, Commit: b.commit,
				Bearers: cfg.Kinds.Bearers}},
		&rosterRoutes{base: b, calling: d.Calling, callers: s.callers,
			callRules: &dutyroom.CallRules{Record: b.record, Commit: b.commit, Calling: d.Calling},
			rosters:   &dutyroom.Rosters{Commit: b.commit}},
	}
}

func (s *Server) videoSubjects() []declarer {
	d, cfg, b, rules := &s.deps, &s.cfg, s.base, &s.rules
	return []declarer{
		&videoRoutes{base: b, cameras: rules.cameras, videoSwitch: d.Video, askSources: d.AskSources,
			pictures: s.pictures, tasks: &s.tasks, sessions: d.Sessions, callers: s.callers,
			whipSessions: newWHIPSessions()},
		&streamKeyRoutes{base: b, secret: s.secret, streamAddresses: cfg.StreamAddresses},
		&cameraRoutes{base: b, forwarder: s.forwarder, cameras: rules.cameras, recordings: d.Recordings},
		&equipmentRoutes{base: b, forwarder: s.forwarder, equipment: d.Equipment},
		&reloadRoutes{forwarder: s.forwarder, reloader: d.Reloader, node: cfg.Node},
		&recordingRoutes{base: b, recordings: d.Recordings, archive: s.archive, forwarder: s.forwarder,
			cameras: rules.cameras},
		&pictureRequestRoutes{base: b, cameras: rules.cameras, videoSwitch: d.Video, recordings: d.Recordings},
		&playerRoutes{base: b, cameras: rules.cameras, player: d.Player, random: d.Rand, callers: s.callers},
	}
}

func (s *Server) siteSubjects() []declarer {
	d, cfg, b, rules := &s.deps, &s.cfg, s.base, &s.rules
	return []declarer{
		&situationRoutes{base: b, guards: s.guards, screens: rules.screens, isBehind: d.Away, nodes: s.nodes,
			gateways: d.Gateways, desk: d.Desk, sessions: d.Sessions, videoSwitch: d.Video, sites: rules.sites,
			reach: rules.reach, problems: d.Problems, status: s.status, presence: d.Presence, talks: d.Talks,
			alerts: s.dispatch.Alerts, watchLocations: d.WatchLocations, files: d.Files, pictures: s.pictures,
			tasks: &s.tasks, node: cfg.Node, version: cfg.Version, situations: newSituations()},
		&partnerRoutes{base: b, partners: rules.partners, guards: s.guards, partnerLinks: d.PartnerLinks,
			others: d.Others, forwarder: s.forwarder, partnerPresence: rules.partnerPresence, secret: s.secret,
			nodes:       s.nodes,
			disclosures: &dutyroom.Disclosures{Record: b.record, Commit: b.commit}},
		&partnerSideRoutes{partnerGate: d.Partners, partnerPresence: rules.partnerPresence,
			partnerLinks: d.PartnerLinks},
		&peerRoutes{base: b, sites: rules.sites, masks: rules.masks, siteLinks: d.Sites},
		&joinCodeRoutes{base: b, codes: d.JoinCodes, secret: s.secret, masks: rules.masks, siteLinks: d.Sites},
		&sharingRoutes{base: b},
		&firstPageRoutes{page: d.FirstPage},
		&thinRoutes{base: b, poster: s.dispatch.Poster, thinLinks: d.Thin, carriages: s.carriages},
		&sketchRoutes{base: b, thinLinks: d.Thin, show: d.ShowSketch},
		&eventRoutes{base: b, acceptSocket: s.hub.accept, eventRules: s.eventRules, ownNotices: s.dispatch.OwnNotices,
			masks: rules.masks},
		&auditRoutes{base: b},
		&statusRoutes{nodes: s.nodes, status: s.status, ready: d.Ready, callers: s.callers, guards: s.guards,
			registry: d.Metrics, gateways: d.Gateways, problems: d.Problems, metricsToken: cfg.MetricsToken},
	}
}
