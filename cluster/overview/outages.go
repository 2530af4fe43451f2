package overview

import (
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/duty/outage"
)

// Outages returns for the duty log which nodes and links to other sites have failed. Those that were taken out
// of use are left out. A site that was never reached isn't cut off.
func Outages(nodes []wire.NodeState, sites []wire.SiteState) map[outage.Thing]bool {
	out := make(map[outage.Thing]bool)
	for _, n := range nodes {
		if n.State != "removed" {
			out[outage.Thing{Name: n.Node}] = slices.Contains([]string{"unreachable", "island", "faulty"}, n.State)
		}
	}
	for _, x := range sites {
		if x.State != "expelled" {
			everHeard := x.Heard != 0
			out[outage.Thing{Link: true, Name: x.Name}] = x.State == "cut_off" && everHeard
		}
	}
	return out
}
