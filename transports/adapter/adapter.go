package adapter

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/adapter/child"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

// role joins an adapter's sessions to the server. Only run may block.
type role interface {
	// run does the work that outlasts the sessions.
	run(ctx context.Context)
	// attach says that a session's device works, and detach that it no longer does.
	attach(s *session)
	detach()
	// hear takes a line of the role. It is called even while the device is down.
	hear(s *session, m protocol.Message)
	// describe adds what only this role knows.
	describe(*transports.GatewayState)
}

// program is a running adapter; child.Process implements it.
type program interface {
	io.ReadWriter
	Stderr() io.Reader
	Stop() error
	Close()
}

// Adapter keeps an adapter's program running. It implements transports.Gateway.
type Adapter struct {
	settings Settings
	role     role
	health   *health
	log      *slog.Logger
	logLines *rate.Limiter // of all runs
	start    func() (program, error)
}

const (
	firstPause  = 500 * time.Millisecond // before a restart; it doubles each time
	maxPause    = 10 * time.Second
	steadyAfter = time.Minute // a run of this length resets the pause
)

// newAdapter returns an Adapter that still lacks its role.
func newAdapter(s Settings, log *slog.Logger) *Adapter {
	log = log.With("adapter", s.Name)
	start := func() (program, error) { return child.Start(s.Command, cmp.Or(s.Directory, "/")) }
	return &Adapter{settings: s, health: newHealth(log), log: log, start: start,
		logLines: rate.NewLimiter(loggedPerSecond, loggedAtOnce)}
}

// Name implements transports.Gateway.
func (a *Adapter) Name() string { return a.settings.Name }

// State implements transports.Gateway. It leaves out the command's arguments, which may hold a password.
func (a *Adapter) State() transports.GatewayState {
	s := a.health.state()
	s.Name, s.Kind = a.settings.Name, kindName
	s.Port = fmt.Sprintf("%s (%s)", a.settings.Command[0], a.settings.Role)
	a.role.describe(&s)
	return s
}

// Run implements transports.Gateway.
func (a *Adapter) Run(ctx context.Context) error {
	var running sync.WaitGroup
	defer running.Wait()
	// The role outlasts the last session, which may still say that a text has left.
	roleCtx, stopRole := context.WithCancel(context.WithoutCancel(ctx))
	defer stopRole()
	running.Go(func() { a.role.run(roleCtx) })
	backoff := jobs.Backoff{First: firstPause, Longest: maxPause}
	backoff.Reconnect(ctx, steadyAfter, func() { a.runOnce(ctx) })
	return nil
}

// runOnce runs the program until it fails or ctx ends.
func (a *Adapter) runOnce(ctx context.Context) {
	p, err := a.start()
	if err != nil {
		a.health.down(transports.FaultUnplugged, "the program can't be started: "+err.Error())
		return
	}
	defer p.Close()
	s := newSession(ctx, a.settings.Role, a.role, a.health)
	var running sync.WaitGroup
	defer running.Wait()
	running.Go(func() { s.write(p) })
	running.Go(func() { s.read(p) })
	running.Go(func() { a.logErrors(p.Stderr()) })
	cause := s.supervise(a.settings.Name)
	if ctx.Err() != nil {
		a.health.stopped()
		_ = p.Stop()
		return
	}
	if errors.Is(cause, errEnded) {
		cause = fmt.Errorf("%w: %w", cause, cmp.Or(p.Stop(), errors.New("exit status 0")))
	}
	a.health.failed(cause)
	_ = p.Stop()
}
