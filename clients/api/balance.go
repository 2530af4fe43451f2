package api

import (
	"context"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/jobs"
)

// All phones open the same address. A node with a crowd therefore asks idle ones to move to its emptier fellows.
const (
	balanceEvery = 5 * time.Second // an idle phone gets a ping in this time
	maxMoves     = 100             // to one node in a round, since each costs it handshakes
	askAgainIn   = 5 * time.Minute // the phone may be unable to reach that node
)

func (h *hub) balance(ctx context.Context) {
	for now := range jobs.Every(ctx, balanceEvery) {
		if h.onlyNode.Load() || h.len() <= crowdSize {
			continue
		}
		targets := movesFrom(h.len(), h.announced())
		for _, c := range h.all() {
			if len(targets) > 0 && c.events.ownOnly && c.pace.idle() && now.Sub(c.askedToMove) > askAgainIn {
				c.moveTo.Store(&targets[0])
				c.askedToMove, targets = now, targets[1:]
			}
		}
	}
}

// movesFrom returns a node's URL for each client that should move there. It evens out only a part of each difference,
// because the last round's moves may not be counted yet.
func movesFrom(clients int, nodes []wire.NodeState) (targets []string) {
	for _, n := range nodes {
		fit := !n.Here && n.Reachable && n.State == "serving" && n.URL != "" && n.Status != nil
		if !fit || slices.ContainsFunc(n.Status.Degraded, shunsClients) {
			continue
		}
		if surplus := clients - n.Status.Consoles; surplus > clients/10 {
			targets = append(targets, slices.Repeat([]string{n.URL}, min(surplus/(2*len(nodes)), maxMoves))...)
		}
	}
	return targets
}

func shunsClients(trouble string) bool {
	return slices.Contains([]string{"overloaded", "on_battery", "text_soon", "text_only", "stop_soon", "disk_full"}, trouble)
}
