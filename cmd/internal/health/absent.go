package health

import (
	"sync"
	"time"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/fusion/state"
)

// meetingTime is how long nodes that start together need to find each other.
const meetingTime = 10 * time.Second

// Absence tells whether a voter is missing that no running node has met. It may have been the last server, and then
// has work on its disk that the record lacks.
type Absence struct {
	alive func(node string) bool
	own   sync.Map // the nodes that this one has met since its start
	met   *gossip.Table[bool]
}

// NewAbsence starts sharing with the other nodes whom this one has met.
func NewAbsence(alive func(node string) bool, open gossip.Open) *Absence {
	return &Absence{alive: alive, met: gossip.NewTable[bool](gossip.TableConfig{Open: open, Name: "nodes met"})}
}

func (a *Absence) holds(st cluster.Status, uptime time.Duration) (missing bool) {
	for _, n := range st.Nodes {
		if n.ID != st.NodeID && !a.wasMet(n.ID) && n.Role == state.NodeVoter {
			missing = true
		}
	}
	return missing && st.Leader != "" && uptime > meetingTime
}

func (a *Absence) wasMet(node string) bool {
	_, met := a.own.Load(node)
	if !met {
		met = a.alive(node)
		a.met.Each(node, func(string, bool, bool) { met = true })
		if met {
			a.own.Store(node, true)
			a.met.Set(node, true)
		}
	}
	return met
}
