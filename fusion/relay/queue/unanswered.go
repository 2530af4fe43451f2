package queue

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// takeTimeout is how long a neighbour may take none of our letters before other ways are preferred. It is far more
// than an election takes.
const takeTimeout = 20 * time.Second

// Reach says whether a neighbour has a fast link of its own, and whether it has stopped answering on all its links.
func (m *Machine) Reach(s fusion.Site) (linked, silent bool) {
	return m.hasOwnLink(s), !slices.ContainsFunc(m.links, func(l *link) bool { return l.neighbour == s && !m.unanswered(l) })
}

// unanswered reports whether a link works, but its neighbour has stopped taking letters. A site without a quorum does so.
func (m *Machine) unanswered(l *link) bool {
	if l.profile.isThin() {
		return !m.reachable(l) && (l.ackOverdue || l.hearing.Silent || l.stall > 0)
	}
	waited := m.now.Sub(l.progressAt) - takeTimeout
	if l.profile.Bundles || len(l.sent) == 0 || waited < 0 {
		return false
	}
	var octets int64 // the unanswered letters may still lie in the bearer's buffer
	for _, t := range l.sent {
		octets += int64(len(t.data))
	}
	return waited >= l.profile.expected(octets, 0)
}
