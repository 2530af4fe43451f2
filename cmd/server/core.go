package server

import (
	"context"
	"crypto/tls"
	"log/slog"
	"sync"
	"time"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// core is what every part of a server has: the configuration, the log and the opened data directory.
type core struct {
	cfg       config.Config
	log       *slog.Logger
	started   time.Time
	now       func() time.Time // the API's clock, which a test of stored data sets back
	rehearsal bool             // true: a copy that was restored with -rehearse
	data      *datadir.Dir
	node      *cluster.Node
	cert      pki.Shown // for browsers and telephones
}

// autoRenew keeps a certificate up to date while the server runs.
func (s *core) autoRenew(owner string, get func() (tls.Certificate, error)) (pki.Shown, error) {
	return pki.Renewed(get, time.Now,
		func(err error) { s.log.Error("the certificate could not be renewed", "of", owner, "error", err) })
}

// otherNodes returns the addresses of the site's other nodes, by name.
func (s *core) otherNodes(v *state.View) (map[string]string, error) {
	nodes, err := v.Nodes()
	out := make(map[string]string, len(nodes))
	for _, node := range nodes {
		if node.ID != s.cfg.Node && node.Role != state.NodeRemoved && node.Address != "" {
			out[node.ID] = node.Address
		}
	}
	return out, err
}

// tokenDelay is how long a token that the leader has accepted may take to reach this node.
const tokenDelay = 2 * time.Second

// awaitKnown polls the record until query reports true, for at most tokenDelay. The leader doesn't wait,
// because its record is up to date.
func (s *core) awaitKnown(query func(*state.View) (bool, error)) (known bool, err error) {
	for began := time.Now(); ; {
		known, err = state.Look(s.node, query)
		if err != nil || known || s.node.Leads() || time.Since(began) > tokenDelay {
			return known, err
		}
		<-time.After(tokenDelay / 20)
	}
}

// auditOperator audits what an operator did on this machine.
func (s *core) auditOperator(ctx context.Context, action, target, result string) {
	a := state.Audit{By: "operator", Action: action, Target: fusion.Shorten(target, 256), Result: result,
		From: "control socket of " + s.cfg.Node}
	if err := s.proposeAudit(context.WithoutCancel(ctx), a); err != nil {
		s.log.ErrorContext(ctx, "it was not audited", "action", action, "error", err)
	}
}

// auditRefusal audits that something was refused.
func (s *core) auditRefusal(ctx context.Context, a state.Audit) {
	if err := s.proposeAudit(ctx, a); err != nil {
		s.log.ErrorContext(ctx, "a refusal was not audited", "reason", a.Result, "error", err)
	}
}

func (s *core) proposeAudit(ctx context.Context, a state.Audit) error {
	return s.node.WriteAs(ctx, command.AuditAdd, fusion.ID{}, a.By, a.From, a)
}

// cachedView returns a function that reads a value from the record, at most twice a second. While the record
// can't be read, the function returns the last value.
func cachedView[T any](r state.Record, get func(*state.View) (T, error)) func() T {
	return cachedViewFor(time.Second/2, r, get)
}

func cachedViewFor[T any](maxAge time.Duration, r state.Record, get func(*state.View) (T, error)) func() T {
	var mu sync.Mutex
	var readAt time.Time
	var last T
	return func() T {
		mu.Lock()
		defer mu.Unlock()
		if time.Since(readAt) >= maxAge {
			readAt = time.Now()
			if value, err := state.Look(r, get); err == nil {
				last = value
			}
		}
		return last
	}
}
