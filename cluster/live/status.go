package live

import (
	"cmp"
	"slices"
)

// PeerStatus says how another node is reached.
type PeerStatus struct {
	Node   string `json:"node"`
	Up     bool   `json:"up"`
	Direct bool   `json:"direct"`             // on the path between the two nodes
	Via    string `json:"via,omitempty"`      // otherwise through this node
	Heard  int64  `json:"heard_ms,omitempty"` // since the last heartbeat, direct or relayed; 0 if there was none
	Held   int    `json:"held"`               // messages that it hasn't acknowledged
}

// Peers returns the status of the other nodes, sorted by name.
func (l *Link) Peers() []PeerStatus {
	now := l.cfg.Now()
	l.mu.Lock()
	defer l.mu.Unlock()
	var out []PeerStatus
	for id, p := range l.peers {
		s := PeerStatus{Node: id, Up: p.up, Direct: p.direct(now, l.cfg.Quiet), Held: len(p.unacked)}
		if !p.heardAt.IsZero() {
			s.Heard = max(1, now.Sub(p.heardAt).Milliseconds())
		}
		if via := l.relayTo(id, now); !s.Direct && via != nil {
			s.Via = via.id
		}
		out = append(out, s)
	}
	slices.SortFunc(out, func(a, b PeerStatus) int { return cmp.Compare(a.Node, b.Node) })
	return out
}

// Up reports whether a node is up. This node always is.
func (l *Link) Up(node string) bool {
	if node == l.cfg.Self {
		return true
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	p := l.peers[node]
	return p != nil && p.up
}

// Strayed counts frames that were unreadable or couldn't be delivered.
func (l *Link) Strayed() uint64 { return l.strayed.Load() }

// Arbiter returns the node that arbitrates for this one.
func (l *Link) Arbiter() Arbiter {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.arbiter
}
