package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/partnerlink"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/controlapi"
	"github.com/guantong-net/guantong/cmd/internal/health"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/checkup"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// siteHealth holds the parts of package health.
type siteHealth struct {
	status    *health.Status
	problems  *health.Problems
	reports   *health.Reports
	readiness *health.Readiness
	security  *health.Security
	checkups  *health.Checkups
	history   *health.History
}

// openHealth needs the gateways and the warnings. It uses partners and console, which are opened later, only when
// it runs.
func (s *server) openHealth(context.Context) error {
	h, consoleAPI := &s.health, func() *api.Server { return s.console.api }
	n := health.Node{Config: &s.cfg, Data: s.data, Record: s.node, Log: s.log, Started: s.started,
		Now: func() time.Time { return s.now() }, Rehearsal: s.rehearsal}
	h.status = &health.Status{
		Node: n, SIP: s.telephony.sip, Switchboard: s.telephony.switchboard, Talks: s.speech.talks,
		Journal: s.storage.recorder, Recordings: s.pictures.videoRecorder, FileSync: s.storage.fileSync,
		BaseMaps: s.storage.baseMaps, Relay: s.links.relay, API: consoleAPI, Clock: s.clock.verdict,
		Power: s.power.status, CopyAlarms: s.links.copyAlarmStatuses,
		Absence:     health.NewAbsence(s.nodes.alive, s.nodes.topics()),
		LacksCodec2: func() bool { return s.speech.codec2 == nil && s.speech.wantsCodec2() },
		Trust:       func() []string { return s.console.trust.problems() },
	}
	h.reports = health.NewReports(n, s.equipment.texters, s.nodes.topics())
	h.readiness = &health.Readiness{Node: n, Texters: s.equipment.texters, Presence: s.people.presence,
		HasConsole: s.people.hasConsole, Warnings: s.warnings.sender}
	h.security = &health.Security{Node: n, API: consoleAPI}
	h.checkups = s.newCheckups(n)
	checks := &health.Checks{Node: n, Certificate: s.cert, Gateways: s.equipment.gateways, Video: s.pictures.video,
		Warnings: s.warnings.sender, HasFFmpeg: s.equipment.aacDecoder != nil}
	h.problems = health.NewProblems(health.ProblemsDeps{
		Node: n, Status: h.status.Own, Nodes: s.nodes.overview, Sites: s.links.sites, Gateways: s.equipment.gateways,
		Telephones: s.telephony.telephones, Presence: s.people.presence, Checks: s.problemChecks(checks),
		CertificateEnds: checks.CertificateEnds,
	}, s.nodes.topics())
	h.history = &health.History{
		Node: n, Nodes: s.nodes.overview, Sites: s.links.sites, HasRelay: s.links.relay != nil,
		PartnerLink: func(id fusion.ID) partnerlink.PartnerLink { return s.partners.links.State(id) },
		Problems:    h.problems, Readiness: h.readiness,
		HasBackup: s.backups.schedule.HasSafeCopy,
	}
	return nil
}

func (s *server) newCheckups(n health.Node) *health.Checkups {
	return health.NewCheckups(health.CheckupsDeps{
		Node: n, Alive: s.nodes.alive, NewID: newID, Readiness: s.health.readiness,
		Links: &health.Links{Node: n, Relay: s.links.relay, Sites: s.links.sites, LinkErrors: s.links.linkErrors,
			Devices: &s.equipment.devices},
		Present: s.equipment.present, Devices: &s.equipment.devices, Gateways: s.equipment.gateways,
		Texters:   s.equipment.texters,
		Directory: s.people.directory, Talks: s.speech.talks, SIP: s.telephony.sip, Calls: s.telephony.calls,
		Caller: s.warnings.gateways.caller, Voice: s.warnings.gateways.voice,
		RehearseBackup: s.backups.rehearseLastBackup,
	}, s.nodes.topics())
}

// problemChecks lists the parts that this node asks for their problems.
func (s *server) problemChecks(checks *health.Checks) []problem.Check {
	return []problem.Check{
		checks.Certificates,
		checks.Programs,
		s.warnings.voiceProblems,
		s.health.reports.Problems,
		s.backups.problems,
		s.storage.damageProblems,
		s.upgrade.problems,
		s.nodes.addressProblems,
		s.clock.problems,
		s.warnings.heldWarningProblems,
		checks.Arrivals,
		s.duty.locationProblems,
		s.health.checkups.Runner.Problems,
		checks.Signoffs,
		s.partners.problems,
		s.apps.problems,
		s.health.checkups.Usage.Problems,
		checks.Rosters,
		checks.Cameras,
		s.health.readiness.Problems,
		s.equipment.reloadProblems,
		s.health.security.Problems,
	}
}

// ownStatus serves the overview of nodes, which is opened before the status.
func (h *siteHealth) ownStatus() wire.Status { return h.status.Own() }

func (h *siteHealth) reportProblems(ctx context.Context) error {
	return h.reports.Run(ctx, h.problems.List)
}

func (h *siteHealth) problemsSentAt(mobile string) time.Time { return h.reports.LastSent(mobile) }

// answerCheckup carries out "begin", "stop" or "last", and returns the last sheet as JSON.
func (s *server) answerCheckup(ctx context.Context, words []string) (string, error) {
	last, err := state.Look(s.node, (*state.View).LastCheckup)
	switch {
	case err != nil:
	case len(words) != 1:
		err = cmdline.ErrUsage
	case words[0] == "begin":
		var start state.CheckupStart
		if start, err = s.health.checkups.Runner.Prepare(); err == nil {
			err = s.data.WriteAsOperator(ctx, command.CheckupBegin, start)
		}
	case words[0] == "stop":
		err = s.data.WriteAsOperator(ctx, command.CheckupStop, state.CheckupStop{ID: last.ID, Cause: checkup.ByHand})
	case last.Serial == 0:
		err = errors.New("no checkup has run yet")
	}
	if err == nil {
		last, err = state.Look(s.node, (*state.View).LastCheckup)
	}
	if err != nil {
		return "", err
	}
	text, err := json.Marshal(checkup.SheetOf(last, s.cfg.Program.AllKinds().Names().Bearers))
	return string(text), err
}

func (s *server) operatorStatus() controlapi.Status {
	starting := s.health.problems.Starting() // first, so that it covers a list that comes meanwhile
	st := controlapi.Status{Starting: starting, Node: s.health.problems.SiteStatus(), Record: s.node.Status(),
		Journal: s.storage.recorder.Stats(), Voice: s.speech.voice.Stats(),
		Files: s.storage.fileSync.Stats(), Certificates: s.console.trust.status(), Problems: s.health.problems.List(),
		Nodes: s.nodes.overview.All()}
	for _, t := range s.equipment.present().Telephone.Trunks {
		if st.Trunks == nil {
			st.Trunks = make(map[string]bool)
		}
		st.Trunks[t.Name] = s.telephony.sip.TrunkUp(t.Name)
	}
	if s.nodes.port != nil {
		port := s.nodes.port.mux.Stats()
		st.Port = &port
		st.Link = &controlapi.LinkStatus{Arbiter: s.nodes.link.Arbiter(), Peers: s.nodes.link.Peers(),
			Strayed: s.nodes.link.Strayed()}
		if port.Newer != 0 { // another node has shown a later incarnation of this site
			st.Record.Fault = fmt.Sprintf("a restored copy, incarnation %s, has answered at a node's address. This node isn't "+
				"fenced: stop the copy, or, if that is the site now, stop this node and run guantong rejoin",
				state.IncarnationText(port.Newer))
		}
	}
	return st
}
