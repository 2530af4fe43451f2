package api

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/clients/internal/admission"
	"github.com/guantong-net/guantong/clients/mumble"
	"github.com/guantong-net/guantong/clients/tak"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/fusion/quota"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/timeline"
)

// Server serves clients. Make one with New, start Run, and serve Handler. It joins the subjects and their parts, and
// gives none of them itself.
type Server struct {
	base
	offer
	parts

	cfg      Config
	deps     Deps
	reloaded atomic.Pointer[Lines] // nil: those of cfg
	secret   dispatch.Secret       // passwords are made from it and the request ID
	dispatch dispatch.Services
	inboxes  *inbox.Service
	rules    rules
	counters *counters
	tasks    jobs.Group   // requests, WebSockets and the goroutines that they started
	exports  *quota.Tally // running exports

	handler    http.Handler
	apiMux     http.Handler // only the API's routes
	rate       *quota.Rate
	conns      *quota.Tally
	handshakes *admission.Handshakes
	storm      *stormControl
}

// New makes a Server. It starts nothing; Run does.
func New(cfg Config, d Deps) (*Server, error) {
	if d.Phones == nil {
		d.Phones = gossip.SharePhones(gossip.Alone, d.Log)
	}
	if d.WatchLocations == nil {
		d.WatchLocations = func() {}
	}
	s := &Server{cfg: cfg.withDefaults(), deps: d, secret: d.Secret, offer: offer{eventRules: eventRules{}},
		exports: quota.NewTally(2, 2), handshakes: admission.NewHandshakes()}
	if len(s.secret) == 0 {
		s.secret = make([]byte, 32)
		if _, err := io.ReadFull(d.Rand, s.secret); err != nil {
			return nil, fmt.Errorf("new API server: %w", err)
		}
	}
	s.rate = quota.NewRate(s.cfg.RatePerSource, s.cfg.Burst, d.Now)
	s.conns = quota.NewTally(maxConnsPerSource, max(leastConns, connsPerClient*s.cfg.MaxClients))
	s.dispatch = dispatch.New(dispatch.Deps{Record: d.Record, Current: d.Current, Stamp: d.Stamp, Orders: d.Orders,
		Sound:       func(a state.Alert) { s.hub.each(func(c *conn) { c.soundEarly(a) }) },
		AuditLost:   func(entries int) { s.counters.auditLost.Add(float64(entries)) },
		RefusedPlea: d.Help.DiskRefused, NewID: d.NewID, Now: d.Now, Log: d.Log,
		FlashHour: cfg.FlashHour, SeparateAdmins: cfg.Rules.SeparateAdmins, TeamPlaces: cfg.TeamPlaces})
	s.base = base{record: d.Record, viewer: s.dispatch.Viewer, commit: s.dispatch.Committer, audit: s.dispatch.Auditor,
		newID: d.NewID, now: d.Now, log: d.Log}
	s.inboxes = inbox.New(inbox.Deps{Dispatch: s.dispatch, Refusals: d.Refusals, NewID: d.NewID, Now: d.Now})
	s.storm = &stormControl{base: s.base, queue: admission.NewQueue(s.handshakes.Backlog)}
	var err error
	if s.counters, err = newCounters(d.Metrics, d.Sessions.Len, s.Sockets, s.storm.queue.Len); err != nil {
		return nil, fmt.Errorf("new API server: %w", err)
	}
	s.joinRules()
	s.joinParts()
	s.declareSubjects()
	s.handler, s.hub.socketMux = s.mux(), s.muxForSockets()
	return s, nil
}

// Handler serves the API, and the console if there is one. WebSockets are served only while Run is running.
func (s *Server) Handler() http.Handler { return s.handler }

// Dispatch returns the rules by which this server acts. Gateways use the same ones, so that they share its quotas,
// its audit and its unrecorded alerts.
func (s *Server) Dispatch() dispatch.Services { return s.dispatch }

// Inboxes gives gateways the inboxes of their devices.
func (s *Server) Inboxes() *inbox.Service { return s.inboxes }

// Sockets gives the number of open WebSockets.
func (s *Server) Sockets() int { return s.hub.len() }

// Sound sounds an alert that isn't recorded yet. See dispatch.Alerts.Sound.
func (s *Server) Sound(a state.Alert) { s.dispatch.Alerts.Sound(a) }

// DoStep does a step of a plan. See plans.Steps.Do.
func (s *Server) DoStep(ctx context.Context, step state.RunStep) (state.StepOutcome, error) {
	return s.rules.steps.Do(ctx, step)
}

// TimelineSite returns what this node reads timelines from.
func (s *Server) TimelineSite() timeline.Site {
	return timeline.Site{
		Record: s.deps.Record, File: s.deps.Files.Open,
		KeepMessages: s.cfg.KeepMessages, KeepRecordings: s.cfg.KeepRecordings,
		Audio: func(ctx context.Context, b state.Burst) (io.ReadSeekCloser, error) {
			f, _, err := s.deps.Journal.Audio(ctx, b, false)
			return f, err
		},
	}
}

// Overloaded reports whether the node has lacked CPU for some seconds.
func (s *Server) Overloaded() bool { return s.storm.overload.On() }

// MumbleLogIn implements mumble.Deps.LogIn.
func (s *Server) MumbleLogIn(ctx context.Context, secret, remote string) (mumble.Account, error) {
	return s.appAccounts.MumbleLogIn(ctx, secret, addressOf(remote))
}

// TAKLogIn implements tak.Deps.LogIn.
func (s *Server) TAKLogIn(ctx context.Context, id fusion.ID, remote string) (tak.Account, error) {
	return s.appAccounts.TAKLogIn(ctx, id, addressOf(remote))
}

// RefusedLogins lists the users who were refused within a day, and haven't logged in since.
func (s *Server) RefusedLogins(v *state.View) ([]wire.RefusedLogin, error) {
	return refusedLogins(v, s.cfg.Rules, s.now())
}

// ClearDelays lets a user try again at once at this node.
func (s *Server) ClearDelays(user string) { s.deps.Throttle.Clear(user) }

// Run does the work that belongs to no request: it sends events, writes audit entries and ends sessions. It
// returns when ctx has ended and every connection has been told.
func (s *Server) Run(ctx context.Context) error {
	// The background jobs outlive ctx, since clients are served until they are disconnected.
	inner, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	done := make(chan struct{}, 3)
	for _, f := range []func(context.Context){s.hub.run, s.audit.Run, s.housekeep} {
		go func() { f(inner); done <- struct{}{} }()
	}
	<-ctx.Done()
	for _, stopSubject := range s.stops {
		stopSubject()
	}
	s.hub.closeAll("shutting_down")
	stop()
	for range 3 {
		<-done
	}
	return nil
}

// housekeep ends expired sessions and those of changed users, and lets the subjects drop what is old.
func (s *Server) housekeep(ctx context.Context) {
	var checked time.Time
	for now := range jobs.Every(ctx, 10*time.Second) {
		s.hub.each(func(c *conn) { s.deps.Sessions.Touch(c.caller.session) }) // an open WebSocket keeps it alive
		s.deps.Sessions.Sweep()
		s.hub.recheckRestraints()
		if s.hub.len() <= crowdSize || now.Sub(checked) >= time.Minute { // it reads three records for each phone
			s.callers.checkSessions()
			checked = now
		}
		for _, sweep := range s.sweeps {
			sweep(s.now())
		}
	}
}
