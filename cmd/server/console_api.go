package server

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/api"
	webconsole "github.com/guantong-net/guantong/clients/console"
	"github.com/guantong-net/guantong/clients/enrolment"
	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cluster/forward"
	"github.com/guantong-net/guantong/cmd/internal/health"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/relay/sketch"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
	"github.com/guantong-net/guantong/transports"
)

// openConsole gives the API all the parts that it serves.
func (s *server) openConsole(ctx context.Context) error {
	metricsToken, err := s.metricsToken()
	if err != nil {
		return err
	}
	c := &s.console
	if c.listener, err = transports.ListenTCP(ctx, s.cfg.Console.Listen); err != nil {
		return err
	}
	if c.trust, err = c.openTrust(ctx); err != nil {
		return err
	}
	pages, err := s.pages()
	if err != nil {
		return err
	}
	cfg := s.apiConfig(metricsToken)
	sessions := identity.NewSessions(identity.SessionConfig{Total: s.cfg.Console.LogIns(), Now: time.Now,
		Jumps: s.node.Jumps, Rand: rand.Reader})
	c.sessions = sessions
	c.savedSessions = sealed.JSON[[]identity.Saved]{Vault: s.data.Vault, Name: s.data.KeyFile("sessions.json")}
	sessions.Restore(c.savedSessions, s.log)
	gossip.ShareSessions(sessions, s.nodes.topics(), s.log)
	passwordKey, err := s.data.Authority.PasswordKey() // generated passwords are derived from it
	signingKey, keyErr := s.data.Authority.LetterKey()
	if err = cmp.Or(err, keyErr); err != nil {
		return err
	}
	var otherNodes api.Others
	if s.nodes.port != nil { // the port for other nodes is open
		otherNodes = videoRequests{s.nodes.requests(), s.pictures.remoteVideo}
	}
	if s.orders.push, err = s.orders.openPush(); err != nil {
		return err
	}
	var push enrolment.Push // must stay a nil interface if the pointer is nil
	if s.orders.push != nil {
		push = s.orders.push
	}
	c.api, err = api.New(cfg, api.Deps{
		Record: s.node, Current: s.node.ViewCurrent, Refusals: refusalsAt(s.node), Stamp: s.stamp, Ready: s.ready,
		Files: s.storage.library(), Maps: s.storage.baseMaps, Journal: s.storage.recorder,
		FloorLog: s.storage.floorLog,
		Others:   otherNodes, Origins: s.nodes.origins.All, Nodes: s.nodes.overview.All, Away: s.nodes.overview.Away,
		Sites: s.links.sites.All, Ways: s.links.sites.Fill, Thin: s.links.sites,
		ShowSketch:     sketch.NewCoder(s.speech.codec2).Show,
		WatchLocations: s.links.watchLocations, Partners: s.partners.gate, PartnerLinks: s.partners.links,

		Hasher: s.people.hasher, Sessions: sessions, Presence: s.people.presence, Phones: s.people.enrolledPhones,
		Throttle: identity.NewThrottle(identity.ThrottleConfig{Now: time.Now}),
		Talks:    conversations{s.speech.talks, s.people.directory}, Media: s.speech.openSpeech,
		Desk: siteCalls{s.telephony.calls, &s.telephony}, Registrations: s.telephony.telephones.All,
		AskSources: s.pictures.askForSources,
		Video:      s.pictures.video, Pictures: s.pictures.openPictures, Recordings: s.pictures.videoRecorder,
		Player: s.pictures.player,

		RollCalls: rollCalls{s.orders.rollCalls, s.orders.giver}, Orders: s.orders.giver, Backlog: s.orders.giver,
		Push: push, Ringing: s.orders.ringing, Help: s.help.gate,
		Warnings: s.warnings.sender.Receive, Forecast: s.warnings.sender.Forecast, Calling: s.warnings.sender,
		PreviewSpeech: s.warnings.gateways.voice.Preview,
		Gateways:      s.equipment.gateways.All, Texters: s.equipment.texters, Reloader: s.equipment.reloader,
		Texted: s.equipment.texted.Of, Fleet: s.equipment.fleet,
		Equipment: equipmentPages{s.equipment.reloader, func() *health.Checkups { return s.health.checkups }},

		JoinCodes: joinCodes{&s.core, &s.enrolment},
		FirstPage: &firstPage{core: &s.core, hasher: s.people.hasher, leave: s.leaveTrial},

		Status: s.health.problems.SiteStatus, Problems: s.health.problems.List,
		Checkup: s.health.checkups.Runner.Prepare, Metrics: s.metrics(),
		Console: s.warnings.gatewayRoutes(c.trust.Beside(pages)), Trust: c.trust.forLink, Viewer: webconsole.Viewer(),
		Secret: passwordKey, SigningKey: signingKey,
		NewID: newID, Rand: rand.Reader, Now: func() time.Time { return s.now() }, Log: s.log,
	})
	return err
}

func (s *server) apiConfig(metricsToken string) api.Config {
	return api.Config{
		Node: s.cfg.Node, Version: s.cfg.Program.Version, Nodes: s.cfg.Console.Nodes, MetricsToken: metricsToken,
		HSTS: s.cfg.Console.HSTS, HTTP2: s.cfg.Console.HTTP2, Proxies: s.cfg.Console.ProxyPrefixes(),
		MaxClients: s.cfg.Console.MaxClients, RatePerSource: float64(s.cfg.Console.RequestRate),
		Burst: 4 * s.cfg.Console.RequestRate, Rules: s.cfg.Security.Rules, Trust: s.console.trust.forInvitations(),

		PhoneTime: s.cfg.Console.Phones, TeamPlaces: s.cfg.Console.TeamPlaces,
		UndialledTeams: s.cfg.Console.UndialledTeams, FlashHour: s.cfg.Desk.FlashHour, Signoff: s.cfg.Signoff,
		KeepMessages: s.cfg.Retention.Messages, KeepRecordings: s.cfg.Retention.Recordings,

		Trunks: s.cfg.DialledTrunks(), Classes: s.cfg.Classes(), Telephones: s.telephony.telephoneAddress(),
		ConferenceTrunks: conferenceTrunks(s.cfg.Telephone.Trunks),
		Emergency:        s.cfg.Emergencies(), DutyNumber: s.cfg.Alerts.DutyNumber, SatelliteNumbers: s.cfg.SatelliteNumbers(),
		Handsets: s.cfg.HandsetUnits(), HandsetDevices: s.cfg.HandsetDevices(),
		Mumble: s.apps.mumble.address(), TAK: s.apps.tak, StreamAddresses: s.equipment.streamAddresses,
		Kinds: s.cfg.Program.AllKinds().Names(),
	}
}

func (s *server) metricsToken() (string, error) {
	if s.cfg.Metrics.TokenFile == "" {
		return "", nil
	}
	b, err := os.ReadFile(s.cfg.Metrics.TokenFile)
	if err != nil {
		return "", fmt.Errorf("metrics.token_file: %w", err)
	}
	return strings.TrimSpace(input.Secret(b)), nil
}

// pages returns the handler of the web pages.
func (s *server) pages() (http.Handler, error) {
	if s.rehearsal {
		return webconsole.RehearsalPages()
	}
	return webconsole.Pages()
}

// stamp reads the node's hybrid logical clock (HLC), and the time that goes with the reading.
func (s *server) stamp() (hlc uint64, at int64) {
	stamp, at := s.node.Stamp()
	return uint64(stamp), at
}

func (s *server) ready() error {
	// A proxy mustn't take the last server out of service.
	if st := s.node.Status(); st.Fault != "" && !(st.Fault == cluster.NoLeaderFault && s.node.StandsIn()) {
		return fusion.E(fusion.CutOff, "not_ready", "%s", st.Fault)
	}
	return nil
}

// serveClientRequests answers the requests of other nodes' clients until ctx ends.
func (s *server) serveClientRequests(ctx context.Context) error {
	return forward.ServeRequests(ctx, s.nodes.port.clientRequests, s.storage.besideBaseMaps(s.console.api.ForNodes()),
		s.log)
}
