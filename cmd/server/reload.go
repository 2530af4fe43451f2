package server

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/devices"
	"github.com/guantong-net/guantong/cmd/internal/forms"
	"github.com/guantong-net/guantong/cmd/internal/support"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/transports/kind"
)

// reloader reads the configuration again, and follows the devices of the record. It implements api.Reloader.
type reloader struct {
	equipment *equipment
	source    *reloadSource
	requests  chan reloadRequest

	forms     forms.Forms
	relatives func() []kind.Relative
	inForce   atomic.Pointer[devicesInForce]

	busy    sync.Mutex // while a plan is made or carried out
	secrets forms.SecretFiles
	putOff  reloadPlan // the record's last change, if it would have ended a call

	// Only Run uses this.
	waiting *waitingReload
}

type reloadRequest struct {
	by, from string // for the audit
	result   chan wire.Reload
}

// waitingReload would have ended a call.
type waitingReload struct {
	reloadRequest
	plan reloadPlan
}

func newReloader(s *equipment) (r *reloader, err error) {
	r = &reloader{equipment: s, source: cmp.Or(s.reloads, &reloadSource{}), requests: make(chan reloadRequest)}
	r.relatives = cachedViewFor(3*time.Second, s.node, relativesOf)
	r.inForce.Store(new(devicesInForce))
	r.forms, err = forms.New(s.cfg.Program.Forms(), s.cfg)
	return r, err
}

// Run serves requests and SIGHUP until ctx ends.
func (r *reloader) Run(ctx context.Context) error {
	if len(r.Last().Waiting) > 0 { // the server has started over meanwhile
		r.reload(ctx, reloadRequest{by: "system"})
	}
	look := time.NewTicker(time.Second)
	defer look.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-r.source.hangUps:
			r.reload(ctx, reloadRequest{by: "operator", from: "SIGHUP"})
		case q := <-r.requests:
			r.reload(ctx, q)
			q.result <- r.Last()
		case <-look.C:
			if r.waiting != nil && len(r.waiting.plan.devices.WaitsFor()) == 0 {
				r.reload(ctx, r.waiting.reloadRequest)
			}
			r.followRecord(ctx)
		}
	}
}

// Reload implements api.Reloader. A reload that has begun goes on when ctx ends.
func (r *reloader) Reload(ctx context.Context, by, from string) (wire.Reload, error) {
	q := reloadRequest{by, from, make(chan wire.Reload, 1)}
	for requests := r.requests; ; requests = nil {
		select {
		case requests <- q:
		case result := <-q.result:
			return result, nil
		case <-ctx.Done():
			return wire.Reload{}, ctx.Err()
		}
	}
}

// maxReloadError limits the reason for a refusal, in octets.
const maxReloadError = 4000

func (r *reloader) reload(ctx context.Context, q reloadRequest) {
	s := r.equipment
	r.busy.Lock()
	defer r.busy.Unlock()
	plan, restart, err := r.planFile()
	result := wire.Reload{Node: s.cfg.Node, At: state.MillisOf(time.Now()), Restart: restart}
	r.waiting = nil
	if err != nil {
		result.Error = fusion.Shorten(err.Error(), maxReloadError)
		s.log.ErrorContext(ctx, support.NotReloaded, "error", err)
	} else if result.Waiting = plan.devices.WaitsFor(); len(result.Waiting) > 0 {
		r.waiting = &waitingReload{q, plan}
		s.log.InfoContext(ctx, "the configuration is reloaded when calls have ended", "devices", result.Waiting)
	} else {
		result.Applied = config.ChangedKeys(*s.present(), plan.cfg)
		result.Changes = r.apply(ctx, plan)
		r.source.reloaded = &plan.file
		s.log.InfoContext(ctx, "the configuration was reloaded", "keys", result.Applied,
			"gateways", len(result.Changes), "need_restart", result.Restart)
	}
	s.console.api.AuditReload(q.by, q.from, result)
	r.source.mu.Lock()
	defer r.source.mu.Unlock()
	r.source.last = result
}

// planFile reads and checks the file, and also returns the changed keys that need a restart.
func (r *reloader) planFile() (p reloadPlan, restart []string, err error) {
	if r.equipment.rehearsal {
		return p, nil, errRehearsal
	}
	file, restart, err := r.source.read(r.equipment.cfg)
	if err == nil {
		p, err = r.plan(file)
	}
	return p, restart, err
}

// answerReload serves "reload", and "reload last", which only reports.
func (s *equipment) answerReload(ctx context.Context, words []string) (_ string, err error) {
	result := s.reloader.Last()
	if len(words) == 1 {
		if result, err = s.reloader.Reload(ctx, "operator", "control socket of "+s.cfg.Node); err != nil {
			return "", err
		}
	}
	text, err := json.Marshal(result)
	return string(text), err
}

// reloadSource is a process's configuration file. It outlasts a server that starts over within the process.
type reloadSource struct {
	hangUps  chan os.Signal
	atStart  *config.Config // as in the file, without what flags and parts have changed; nil: there is no file
	reloaded *config.Config // the last one that was put in force; nil: none

	mu   sync.Mutex
	last wire.Reload
}

// allowReloads catches SIGHUP, and notes what the file says now.
func allowReloads(c config.Config) (source *reloadSource, stop func()) {
	source = &reloadSource{hangUps: make(chan os.Signal, 1)}
	signal.Notify(source.hangUps, syscall.SIGHUP)
	if devices.IsRegularFile(c.Path) {
		if atStart, err := c.Program.Load(c.Path); err == nil {
			source.atStart = &atStart
		}
	}
	return source, func() { signal.Stop(source.hangUps) }
}

// apply returns the configuration for a server that starts over.
func (r *reloadSource) apply(c config.Config) config.Config {
	if r.reloaded == nil {
		return c
	}
	return c.WithDevicesOf(*r.reloaded)
}

// read returns the running configuration with the file's devices, and the changed keys that need a restart.
func (r *reloadSource) read(running config.Config) (next config.Config, restart []string, err error) {
	if r.atStart == nil {
		return next, nil, errors.New("the server was started without a configuration file: restart it with -config")
	}
	file, err := r.atStart.Program.Load(r.atStart.Path)
	if err != nil {
		return next, nil, err
	}
	if file.Site.Number != r.atStart.Site.Number { // short numbers in the file would belong to another site
		return next, nil, errors.New("site.number has changed, which needs a restart")
	}
	next, restart = running.WithDevicesOf(file), config.ChangedKeys(r.atStart.WithDevicesOf(file), file)
	if err := next.Check(); err != nil {
		return next, nil, fmt.Errorf("this works only after a restart, for %s: %w", strings.Join(restart, ", "), err)
	}
	return next, restart, nil
}
