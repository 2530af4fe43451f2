package server

import (
	"cmp"
	"context"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/support"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// reloader reads the configuration again, one reload at a time. It implements api.Reloader.
type reloader struct {
	equipment *equipment
	source    *reloadSource
	requests  chan reloadRequest

	// Only Run uses these.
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

func newReloader(s *equipment) *reloader {
	return &reloader{equipment: s, source: cmp.Or(s.reloads, &reloadSource{}), requests: make(chan reloadRequest)}
}

// Run serves requests and SIGHUP until ctx ends.
func (r *reloader) Run(ctx context.Context) error {
	if len(r.Last().Waiting) > 0 { // the server has started over meanwhile
		r.reload(ctx, reloadRequest{by: "system"})
	}
	for {
		var look <-chan time.Time
		if r.waiting != nil {
			look = time.After(time.Second)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-r.source.hangUps:
			r.reload(ctx, reloadRequest{by: "operator", from: "SIGHUP"})
		case q := <-r.requests:
			r.reload(ctx, q)
			q.result <- r.Last()
		case <-look:
			if len(r.waiting.plan.devices.WaitsFor()) == 0 {
				r.reload(ctx, r.waiting.reloadRequest)
			}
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
	plan, err := s.planReload(r.source)
	result := wire.Reload{Node: s.cfg.Node, At: state.MillisOf(time.Now()), Restart: plan.restart}
	r.waiting = nil
	if err != nil {
		result.Error = fusion.Shorten(err.Error(), maxReloadError)
		s.log.ErrorContext(ctx, support.NotReloaded, "error", err)
	} else if result.Waiting = plan.devices.WaitsFor(); len(result.Waiting) > 0 {
		r.waiting = &waitingReload{q, plan}
		s.log.InfoContext(ctx, "the configuration is reloaded when calls have ended", "devices", result.Waiting)
	} else {
		result.Applied = config.ChangedKeys(*s.present(), plan.cfg)
		result.Changes = s.replaceDevices(ctx, plan)
		r.source.reloaded = &plan.cfg
		s.log.InfoContext(ctx, "the configuration was reloaded", "keys", result.Applied,
			"gateways", len(result.Changes), "need_restart", result.Restart)
	}
	s.console.api.AuditReload(q.by, q.from, result)
	r.source.mu.Lock()
	defer r.source.mu.Unlock()
	r.source.last = result
}
