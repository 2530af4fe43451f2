package main

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"fmt"
	"net"
	"os"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cluster/forward"
	"github.com/guantong-net/guantong/cluster/mux"
	"github.com/guantong-net/guantong/cluster/overview"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/alerting"
	"github.com/guantong-net/guantong/fusion/board"
	"github.com/guantong-net/guantong/fusion/command"
	"github.com/guantong-net/guantong/fusion/deadline"
	"github.com/guantong-net/guantong/fusion/identity"
	"github.com/guantong-net/guantong/fusion/outage"
	"github.com/guantong-net/guantong/fusion/sealed"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/transports"
)

// console runs the web pages, the API with its WebSocket, and the escalation of alerts.
type console struct {
	s        *server
	api      *api.Server
	listener net.Listener
	trust    *browserTrust
	ladder   *alerting.Watch
	duty     *alerting.DutyRinger
	sessions *identity.Sessions
	saved    sealed.JSON[[]identity.Saved]
}

func (s *server) openConsole(ctx context.Context) error {
	token, err := s.metricsToken()
	if err != nil {
		return err
	}
	c := &console{s: s}
	if c.listener, err = transports.ListenTCP(ctx, s.cfg.Console.Listen); err != nil {
		return err
	}
	s.api = c
	if c.trust, err = s.openTrust(ctx); err != nil {
		return err
	}
	pages, err := s.pages()
	if err != nil {
		return err
	}
	cfg := api.Config{
		Node: s.cfg.Node, Version: version, Nodes: s.cfg.Console.Nodes, MetricsToken: token, FlashHour: s.cfg.Desk.FlashHour,
		PhoneTime: s.cfg.Console.Phones, TeamPlaces: s.cfg.Console.TeamPlaces, HSTS: s.cfg.Console.HSTS, Trust: c.trust.forInvitations(),
		Trunks: s.cfg.dialled(), Classes: s.cfg.classes(), Telephones: s.telephoneAddress(), Emergency: s.cfg.emergencies(),
		DutyNumber: s.cfg.Alerts.DutyNumber,
	}
	sessions := identity.NewSessions(identity.SessionConfig{Now: time.Now, Rand: rand.Reader})
	c.sessions, c.saved = sessions, sealed.JSON[[]identity.Saved]{Vault: s.vault, Name: s.keyFile("sessions.json")}
	sessions.Restore(c.saved, s.log)
	board.ShareSessions(sessions, s.topics(), s.log)
	secret, err := s.authority.PasswordKey()
	if err != nil {
		return err
	}
	var others api.Others
	if s.port != nil {
		others = &forwarder{forward.NewRequests(s.others, s.port.mux.Dialer(mux.Ask)), s}
	}
	if s.push, err = s.openPush(); err != nil {
		return err
	}
	var push api.Push
	if s.push != nil {
		push = s.push
	}
	c.api, err = api.New(cfg, api.Deps{
		Record: s.node, Current: s.node.ViewCurrent, Held: heldMessages{s}, Others: others, Origins: s.origins.All, Push: push, Ringing: s.ringing,
		Talks: conversations{s.talks, s.directory}, Desk: deskCalls{s.calls, s}, RollCalls: rollCalls{s.rolls, s.orders}, Orders: s.orders,
		Backlog: s.orders,
		Media:   s.openSpeech, Video: s.video, Pictures: s.openPictures, Recordings: s.pictures, Player: s.player,
		Files: s.library(), Journal: s.recorder, FloorLog: s.floorLog, Warnings: s.sender.Receive, Forecast: s.sender.Forecast,
		Hasher: s.hasher, Sessions: sessions, Throttle: identity.NewThrottle(identity.ThrottleConfig{Now: time.Now}),
		Presence: s.presence, Nodes: s.nodes.All, Sites: s.sites.All, Ways: s.sites.Fill, Gateways: s.gateways.All, Registrations: s.telephones.All,
		Stamp: s.stamp, Status: s.siteStatus, Ready: s.ready, Away: s.nodes.Away,
		Console: s.ways.routes.Beside(c.trust.page.Beside(pages)), Metrics: s.metrics(), NewID: newID, Rand: rand.Reader, Secret: secret, Now: time.Now, Log: s.log,
	})
	if err != nil {
		return err
	}
	c.duty = alerting.NewDutyRinger(alerting.DutyDeps{
		Open: func() ([]state.Alert, error) { return state.Look(s.node, (*state.View).OpenAlerts) }, Leads: s.node.Leads, Phones: s.directory.DutyPhones,
		Place: s.board.Place, Call: s.calls.Call, NewID: newID, Now: time.Now, Log: s.log,
	})
	c.ladder = alerting.NewWatch(s.cfg.Alerts.ladder(), alerting.Deeds{
		Open:  func() ([]state.Climb, error) { return state.Look(s.node, (*state.View).Climbs) },
		Leads: s.node.Leads, Escalate: s.escalate, RingDutyPhones: c.duty.Ring, CallParent: s.callParent, Now: time.Now, Log: s.log,
	})
	return nil
}

// URL returns the console's address for a browser on this machine.
func (c *console) URL() string {
	_, port, err := net.SplitHostPort(c.listener.Addr().String())
	if err != nil {
		return "https://" + c.s.cfg.Console.Listen
	}
	return "https://localhost:" + port
}

// Run serves until ctx ends.
func (c *console) Run(ctx context.Context) error {
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { return c.api.Run(ctx) })
	g.Go(func() error {
		return c.api.Serve(ctx, c.listener, &tls.Config{GetCertificate: c.trust.certificate, MinVersion: tls.VersionTLS13})
	})
	g.Go(func() error { return c.trust.servePlain(ctx) })
	g.Go(func() error { return c.trust.acme.Run(ctx) })
	g.Go(func() error { return c.s.watchFaults(ctx) })
	g.Go(func() error { return c.ladder.Run(ctx) })
	g.Go(func() error { return c.duty.Run(ctx) })
	g.Go(func() error { return outage.New(c.s.node, c.s.things, c.s.log).Run(ctx) })
	g.Go(func() error { return deadline.New(c.s.node, c.s.log).Run(ctx) })
	g.Go(func() error { return c.sessions.Keep(ctx, c.saved, c.s.log) })
	g.Go(func() error { return c.s.wakeSilentPages(ctx) })
	g.Go(func() error { return c.alerts(ctx) })
	g.Go(func() error { return c.runPlans(ctx) })
	return g.Wait()
}

// things returns which nodes and links to other sites have failed.
func (s *server) things() (map[outage.Thing]bool, error) {
	sites, err := s.sites.All()
	return overview.Outages(s.nodes.All(), sites), err
}

// alerts tells the escalation about each change of an alert, and the sender of warnings about its own.
func (c *console) alerts(ctx context.Context) error {
	return c.s.node.Follow(ctx, func() error { return nil }, func(e state.Event) {
		c.s.sender.Follow(e)
		if a, is := e.Data.(state.Alert); is {
			c.ladder.Changed()
			c.s.alertRaised(a)
		}
	})
}

func (s *server) escalate(ctx context.Context, alert fusion.ID, stage uint8) error {
	return s.node.Write(ctx, command.AlertEscalate, newID(), state.AlertChange{ID: alert, Stage: stage})
}

// callParent logs that nobody here has taken an alert. The next escalation stage is recorded after it; that
// makes package state call the site above, where the stages begin again.
func (s *server) callParent(_ context.Context, a state.Alert) error {
	s.log.Error("an emergency alert has not been acknowledged by anybody; the site above is told, if there is one",
		"alert", a.ID.String(), "unit", a.Unit.String(), "asked", len(a.Calls))
	return nil
}

func (s *server) metricsToken() (string, error) {
	if s.cfg.Metrics.TokenFile == "" {
		return "", nil
	}
	b, err := os.ReadFile(s.cfg.Metrics.TokenFile)
	if err != nil {
		return "", fmt.Errorf("metrics.token_file: %w", err)
	}
	return strings.TrimSpace(string(b)), nil
}

func (s *server) stamp() (hlc uint64, at int64) {
	stamp, at := s.node.Stamp()
	return uint64(stamp), at
}

func (s *server) ready() error {
	if st := s.node.Status(); st.Fault != "" {
		return fusion.E(fusion.CutOff, "not_ready", "%s", st.Fault)
	}
	return nil
}

// status returns what this node knows about itself. The API adds its own figures.
func (s *server) status() wire.Status {
	st := s.node.Status()
	w := wire.Status{
		Node: s.cfg.Node, Version: version, Uptime: int64(time.Since(s.began) / time.Second), Time: state.Millis(time.Now().UnixMilli()),
		Leader: s.node.Leads(), Quorum: st.Leader != "", Degraded: []string{}, DiskFree: int64(st.DiskFree), DiskTotal: diskTotal(s.cfg.Data),
		Phones: s.phones.Registrations(), Calls: len(s.board.Calls()), Talking: s.talks.Talking(), Consoles: s.api.api.Sockets(), RSS: residentMemory(),
	}
	for _, d := range []struct {
		when bool
		name string
	}{
		{st.DiskFree < st.Reserve, "disk_reserve"},
		{st.DiskFree >= st.Reserve && st.DiskFree < uint64(s.cfg.Disk.Warn), "disk_low"},
		{st.DiskFull, "disk_full"},
		{st.Leader == "" && !st.DiskFull, "no_quorum"},
		{st.ClockAhead > 0 || st.ClockJump, "clock_untrusted"},
		{s.recorder.Stats().Broken, "recorder_failed"},
		{s.pictures.Stats().Broken != nil, "pictures_not_recorded"},
		{s.codec2 == nil && s.wantsCodec2(), "no_codec2"},
	} {
		if d.when {
			w.Degraded = append(w.Degraded, d.name)
		}
	}
	w.Degraded = append(w.Degraded, s.copyTroubles()...)
	var degraded []string
	w.Power, degraded = s.powerStatus()
	w.Degraded, w.FilesLacking = append(w.Degraded, degraded...), s.shelf.Stats().Lacking
	return w
}
