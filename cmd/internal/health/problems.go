package health

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/clients/doctor"
	"github.com/guantong-net/guantong/clients/situation"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cluster/overview"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/duty/problem/board"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

// faultsEvery is how often the faults are listed. That locks the relay, so it isn't done for each status.
const faultsEvery = 2 * time.Second

// A node that starts has no leader, and no contact with other nodes, sites and devices. It makes no list until it has
// them and has caught up, or has waited for startGrace.
const (
	startGrace = 5 * time.Second
	startPoll  = 200 * time.Millisecond
	hungAfter  = 30 * time.Second // a node that has no list by then isn't just starting
)

// Problems is the site's list of problems at this node.
type Problems struct {
	ProblemsDeps
	keeper *board.List
	opened time.Time
	latest atomic.Pointer[[]problem.Problem]
	faults atomic.Pointer[[]wire.SituationItem]
}

// ProblemsDeps are the sources of the list.
type ProblemsDeps struct {
	Node
	Status     func() wire.Status
	Nodes      *overview.Nodes
	Sites      *overview.Sites
	Gateways   *overview.Gateways
	Telephones *overview.Telephones
	Presence   *presence.Board
	Checks     []problem.Check // the parts that name their own problems

	CertificateEnds func() map[string]time.Time
}

// NewProblems creates the list, and shares it with the other nodes.
func NewProblems(d ProblemsDeps, topics gossip.Open) *Problems {
	dates := sealed.JSON[map[string]int64]{Vault: d.Data.Vault, Name: d.Data.KeyFile("problems.json")}
	return &Problems{ProblemsDeps: d, keeper: board.NewList(topics, dates), opened: time.Now()}
}

// Starting reports whether the first list is still to be expected.
func (p *Problems) Starting() bool { return p.List() == nil && time.Since(p.opened) < hungAfter }

// List returns nil until the first list is made.
func (p *Problems) List() []problem.Problem {
	if list := p.latest.Load(); list != nil {
		return *list
	}
	return nil
}

// Run keeps the list of nodes, sites, gateways, links and duty telephones that don't work, and with it
// the list of problems.
func (p *Problems) Run(ctx context.Context) error {
	var live situation.Live
	began := time.Now()
	for range jobs.NowAndEvery(ctx, startPoll) {
		_, common := p.survey(ctx, &live)
		if (doctor.Summary(common).Urgent == 0 && p.Nodes.CaughtUp()) || time.Since(began) >= startGrace {
			break
		}
	}
	for range jobs.NowAndEvery(ctx, faultsEvery) {
		faults, common := p.survey(ctx, &live)
		p.faults.Store(&faults)
		p.update(common)
	}
	return nil
}

// survey brings live up to date, and returns its faults and the problems that every node sees.
func (p *Problems) survey(ctx context.Context, live *situation.Live) ([]wire.SituationItem, []problem.Problem) {
	if sites, err := p.Sites.All(); err != nil {
		p.Log.WarnContext(ctx, "the state of other sites can't be read; the last one is shown", "error", err)
	} else {
		live.Sites = sites
	}
	nodes := p.Nodes.All()
	live.Nodes, live.Gateways = slices.DeleteFunc(slices.Clone(nodes), isOwnFullDisk), p.Gateways.All()
	phones, _ := state.Look(p.Record, func(v *state.View) ([]wire.SituationItem, error) {
		return situation.LostDutyPhones(v, p.Presence.Of), nil
	})
	kinds := p.Config.Program.AllKinds().Names()
	common := slices.Concat(doctor.Nodes(nodes, p.Status()), doctor.Sites(live.Sites, kinds, time.Now()),
		doctor.Gateways(live.Gateways, kinds), doctor.Telephones(p.Telephones.All(), phones, time.Now()))
	return append(situation.Faults(*live), phones...), doctor.AfterRestore(p.restoredAt(), common)
}

// restoredAt returns 0 unless this incarnation of the site began with a restore.
func (p *Problems) restoredAt() state.Millis {
	site, _ := state.Look(p.Record, (*state.View).Site) // the node's status reports a record that can't be read
	if origin, _ := state.Find(p.Record, (*state.View).Recovery, site.Incarnation); origin.Kind == state.Restored {
		return origin.At
	}
	return 0
}

// isOwnFullDisk reports whether the fault is this node's full disk, which its status names more exactly.
func isOwnFullDisk(n wire.NodeState) bool { return n.Here && strings.Contains(n.Fault, "disk_reserve") }

// SiteStatus returns this node's status with the faults of the whole site.
func (p *Problems) SiteStatus() wire.Status {
	st := p.Status()
	st.Problems = doctor.Summary(p.List())
	if faults := p.faults.Load(); faults != nil {
		return situation.WithFaults(st, *faults)
	}
	return st
}

// update adds the problems of this node's parts to those that every node sees.
func (p *Problems) update(common []problem.Problem) {
	var own []problem.Problem
	for _, check := range p.Checks {
		own = append(own, check()...)
	}
	list := doctor.CausesFirst(p.keeper.Update(time.Now(), own, common))
	p.latest.Store(&list)
}

// SaveDates keeps the times at which the problems began across restarts, until ctx ends.
func (p *Problems) SaveDates(ctx context.Context) error {
	for range jobs.Every(ctx, faultsEvery) {
		p.keeper.Save()
	}
	p.keeper.Save()
	return nil
}
