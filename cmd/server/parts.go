package server

import (
	"context"

	"github.com/guantong-net/guantong/fusion/jobs"
)

// stage says when a part stops. All parts start together, and the stages stop in this order.
type stage int

const (
	consoleStage stage = iota // takes requests and starts new work; calls are hung up after it
	speechStage               // carries speech, pictures and messages
	journalStage              // writes the last bursts and alerts to the record
	recordStage               // the record and its files, which all earlier stages use
	stageCount
)

// part is a job that runs as long as the server does. If it fails, the server stops.
type part struct {
	stage   stage
	name    string // unique; prefixes the part's errors
	run     func(context.Context) error
	enabled bool
}

// parts lists all jobs of a server.
func (s *server) parts() []part { return append(s.consoleParts(), s.laterParts()...) }

// consoleParts lists the jobs of the first stage.
func (s *server) consoleParts() []part {
	always, hasNodePort, hasRelay := true, s.nodes.port != nil, s.links.relay != nil
	return []part{
		{consoleStage, "console", s.console.Run, always},
		{consoleStage, "forwarded requests", s.serveClientRequests, hasNodePort},
		{consoleStage, "control", s.control.Run, always},
		{consoleStage, "reload", s.equipment.reloader.Run, always},
		{consoleStage, "profiles", s.profiles.Run, always},
		{consoleStage, "backups", s.runBackups, always},
		{consoleStage, "watchdog", s.speech.feedWatchdog, always},
		{consoleStage, "follow", s.follower().Run, always},
		{consoleStage, "log-ins", s.health.security.WatchLogins, always},
		{consoleStage, "syslog", s.health.security.SendAudit, s.cfg.Security.Syslog.Address != "" && !s.rehearsal},
		{consoleStage, "last seen", s.people.lastSeen.Run, always},
		{consoleStage, "positions", s.people.vacatePositions, always},
		{consoleStage, "warnings", s.warnings.sender.Run, always},
		{consoleStage, "alerts and notices", s.followAlertsAndNotices, always},
		{consoleStage, "escalation", s.duty.runEscalation, always},
		{consoleStage, "duty telephones", s.duty.dutyRinger.Run, always},
		{consoleStage, "silent phones", s.orders.wakeSilentPhones, always},
		{consoleStage, "danger zones", s.duty.watchDangerZones, always},
		{consoleStage, "partners", s.partners.run, !s.rehearsal},
		{consoleStage, "outside lines", s.telephony.keepLineBudget, always},
		{consoleStage, "plans", s.duty.runPlans, always},
		{consoleStage, "bulletins", s.duty.sendBulletins, always},
		{consoleStage, "timelines", s.duty.answerTimelines, hasRelay},
		{consoleStage, "checkups", s.health.checkups.Run, always},
		{consoleStage, "usage", s.health.checkups.WatchUsage, always},
		{consoleStage, "deadlines", s.duty.watchDeadlines, always},
		{consoleStage, "outages", s.health.history.Run, always},
		{consoleStage, "faults", s.health.problems.Run, always},
		{consoleStage, "readiness", s.health.readiness.Run, always},
		{consoleStage, "problem reports", s.health.reportProblems, always},
		{consoleStage, "problem dates", s.health.problems.SaveDates, always},
		{consoleStage, "conditions", s.health.history.ReportConditions, hasRelay},
		{consoleStage, "key contacts", s.health.history.ReportContacts, hasRelay},
		{consoleStage, "townships' address books", s.keepTownshipBooks, hasRelay},
		{consoleStage, "registrations", s.telephony.keepContacts, always},
		{consoleStage, "fence", s.nodes.watchFence, hasNodePort},
		{consoleStage, "spare heap", releaseHeap, always},
		{consoleStage, "battery", s.watchBattery, s.power.shedder != nil},
	}
}

// laterParts lists the jobs that go on while the first stage stops.
func (s *server) laterParts() []part {
	always, hasNodePort, hasLink, hasRelay := true, s.nodes.port != nil, s.nodes.link != nil, s.links.relay != nil
	return []part{
		{speechStage, "telephone", s.telephony.sip.Run, always},
		{speechStage, "media", s.speech.media.Run, s.speech.media != nil},
		{speechStage, "gateways", s.equipment.gateways.Run, always},
		{speechStage, "devices", s.equipment.devices.Run, always},
		{speechStage, "spooled texts", s.equipment.spool.Run, always},
		{speechStage, "conferences", s.speech.runConferences, always},
		{speechStage, "orders", s.orders.giver.Run, always},
		{speechStage, "roll-calls", s.orders.rollCalls.Run, always},
		{speechStage, "video", s.pictures.video.Run, always},
		{speechStage, "base maps", s.storage.baseMaps.Run, always},
		{speechStage, "player", s.pictures.player.Run, always},
		{speechStage, "clips", s.pictures.clips.Run, always},
		{speechStage, "nodes", s.nodes.overview.Run, always},
		{speechStage, "floating address", s.nodes.holdFloatingAddress, s.cfg.Nodes.Floating != ""},
		{speechStage, "link", s.nodes.link.Run, hasLink},
		{speechStage, "remote video", s.pictures.remoteVideo.Run, hasLink},
		{speechStage, "relay", s.links.runRelay, hasRelay},
		{speechStage, "intersite", s.links.intersite.Run, hasRelay},
		{speechStage, "tie lines", s.telephony.ties.Run, hasRelay},
		{speechStage, "sites", s.links.sites.Run, hasRelay},
		{speechStage, "sketches", s.links.sendSketches, hasRelay},
		{speechStage, "file sketches", s.links.sendFileSketches, hasRelay},

		{journalStage, "journal", s.storage.recorder.Run, always},
		{journalStage, "recordings", s.pictures.videoRecorder.Run, always},
		{journalStage, "floor log", s.storage.floorLog.Run, always},
		{journalStage, "alarms", s.help.alarms.Run, always},
		{journalStage, "open calls", s.telephony.keepOpenCalls, always},
		{journalStage, "spool", s.equipment.spool.Keep, always},
		{journalStage, "voicemail", s.telephony.voicemail.Run, always},
		{journalStage, "prune", s.storage.prune, always},
		{journalStage, "scrub", s.storage.scrubFiles, always},

		{recordStage, "record", s.node.Run, always},
		{recordStage, "files", s.storage.followFiles, always},
		{recordStage, "file sync", s.storage.fileSync.Run, always},
		{recordStage, "power", s.power.monitor.Run, s.power.monitor != nil},
		{recordStage, "forward", s.nodes.serveNodes, hasNodePort},
		{recordStage, "greet", s.nodes.greeter.Run, hasNodePort},
		{recordStage, "answer greetings", s.nodes.greeter.Serve, hasNodePort},
		{recordStage, "clock ranks", s.clock.rankSites, hasNodePort},
		{recordStage, "clock", s.clock.follow, s.cfg.Clock.From != ""},
		{recordStage, "join", s.nodes.serveJoins, hasNodePort},
		{recordStage, "share files", s.storage.serveFiles, hasNodePort},
		{recordStage, "enrol", s.enrolment.serveEnrolments, hasNodePort},
		{recordStage, "nearby", s.enrolment.meetNearby, len(s.cfg.Nodes.Nearby.Interfaces) > 0},
	}
}

// run runs the enabled parts until ctx ends or one fails, then stops them stage by stage.
func (s *server) run(ctx context.Context) error {
	stages := make([]jobs.Stage, stageCount)
	for i := range stages {
		stages[i].Parts = make(map[string]func(context.Context) error)
	}
	for _, p := range s.parts() {
		if p.enabled {
			stages[p.stage].Parts[p.name] = p.run
		}
	}
	stages[consoleStage].After = s.hangUp
	return jobs.RunStages(ctx, stages...)
}
