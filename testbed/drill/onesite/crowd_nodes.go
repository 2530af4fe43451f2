package onesite

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/crowd"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

func (r *crowdRun) startNodes(ctx context.Context) error {
	s, err := r.drill.StartSite(ctx, site.Config{Nodes: r.nodes, Dir: r.named("site")})
	if err != nil {
		return err
	}
	for _, n := range s.Nodes {
		r.servers = append(r.servers, n.Server)
	}
	r.server, r.admin = r.servers[0], s.Nodes[0].Admin()
	r.site, err = crowd.NewSite(ctx, r.servers, r.options)
	return err
}

// awaitBalance waits until the nodes move no more phones.
func (r *crowdRun) awaitBalance(ctx context.Context) error {
	if r.nodes == 1 {
		return nil
	}
	for before := 0; before != r.mostAtOneNode() && ctx.Err() == nil; harness.Sleep(ctx, 12*time.Second) {
		before = r.mostAtOneNode()
	}
	r.goal("busiest_node_share", float64(r.mostAtOneNode())/float64(len(r.phones)), 0.5)
	return r.awaitCalm(ctx)
}

func (r *crowdRun) mostAtOneNode() (most int) {
	at := make(map[string]int)
	for _, p := range r.phones {
		at[p.Node()]++
		most = max(most, at[p.Node()])
	}
	return most
}

// busiestDuring is cpuDuring for the busiest of some servers.
func busiestDuring(servers []*peer.Server, work func() error) (cpu, took time.Duration, err error) {
	if len(servers) == 1 {
		return cpuDuring(servers[0], work)
	}
	var others time.Duration
	cpu, took, err = cpuDuring(servers[0], func() (err error) {
		others, _, err = busiestDuring(servers[1:], work)
		return err
	})
	return max(cpu, others), took, err
}
