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
	"github.com/guantong-net/guantong/transports/httpgate"
)

// program is a running adapter; child.Process implements it.
type program interface {
	io.ReadWriter
	Stderr() io.Reader
	Stop() error
	Close()
}

// Adapter keeps an adapter's program running. It implements transports.Gateway.
type Adapter struct {
	settings  Settings
	roles     roles
	sender    *sender // of packets and texts, which share the device's period
	calls     *calls  // nil without the role radio
	remote    *remote // nil: the server starts the program
	health    *health
	log       *slog.Logger
	logLines  *rate.Limiter // of all runs
	start     func() (program, error)
	mayBeLost func(radio string) bool
}

const (
	firstPause  = 500 * time.Millisecond // before a restart; it doubles each time
	maxPause    = 10 * time.Second
	steadyAfter = time.Minute // a run of this length resets the pause
)

// newAdapter returns an Adapter that still lacks its roles.
func newAdapter(s Settings, log *slog.Logger) *Adapter {
	log = log.With("adapter", s.Name)
	start := func() (program, error) { return child.Start(s.Command, cmp.Or(s.Directory, "/")) }
	h := newHealth(log)
	return &Adapter{settings: s, health: h, sender: newSender(s, h), log: log, start: start,
		logLines: rate.NewLimiter(loggedPerSecond, loggedAtOnce), mayBeLost: func(string) bool { return false }}
}

// Name implements transports.Gateway.
func (a *Adapter) Name() string { return a.settings.Name }

// State implements transports.Gateway. It leaves out the command's arguments, which may hold a password.
func (a *Adapter) State() transports.GatewayState {
	s := a.health.state()
	s.Name, s.Kind = a.settings.Name, kindName
	switch {
	case a.remote == nil:
		s.Port = a.settings.Command[0]
	case a.isShownElsewhere():
		return transports.GatewayState{Name: s.Name}
	default:
		s.Kind, s.Port = remoteKind, cmp.Or(s.Port, httpgate.Prefix+s.Name+"/")
	}
	s.Port = fmt.Sprintf("%s (%s)", s.Port, a.settings.role())
	a.roles.describe(&s)
	return s
}

// Run implements transports.Gateway.
func (a *Adapter) Run(ctx context.Context) error {
	var running sync.WaitGroup
	defer running.Wait()
	// The roles outlast the last session, which may still say that a text has left.
	roleCtx, stopRole := context.WithCancel(context.WithoutCancel(ctx))
	defer stopRole()
	running.Go(func() { a.roles.run(roleCtx) })
	running.Go(func() { a.sender.run(roleCtx) })
	if a.remote != nil {
		a.remote.run(ctx)
		return nil
	}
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
	a.serve(ctx, a.newSession(ctx), p)
}

// serve speaks with a program until it fails or ctx ends.
func (a *Adapter) serve(ctx context.Context, s *session, p program) {
	defer p.Close()
	var running sync.WaitGroup
	defer running.Wait()
	running.Go(func() { s.write(p) })
	running.Go(func() { s.read(p) })
	running.Go(func() { a.logErrors(p.Stderr()) })
	cause := s.supervise()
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
