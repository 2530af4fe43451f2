package switchboard

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// Calls whose node is gone are orphans. A call between consoles goes on at the remaining node with the lowest
// name, or earlier at a node where somebody acts on it. A call with a telephone line goes on if the line can
// be taken over, and sooner, because somebody hears nothing. Otherwise it has ended.

// Lines are taken over after SiteConfig.Grace / lineGraceDivisor. If their node comes back after all, it
// gives them up.
const lineGraceDivisor = 4

// detectOwnStall is called when a node has gone. If all others went at once, this node was probably stalled
// itself, and they still serve their telephones. So it waits for them longer. mu is held.
func (s *Site) detectOwnStall(now time.Time) {
	if len(s.up) == 0 && now.Sub(s.lastDown) < s.cfg.Grace/lineGraceDivisor {
		s.noTakeoverUntil = now.Add(3 * s.cfg.Grace)
	}
	s.lastDown = now
}

// markOrphans marks a node's calls as orphans if the node is still down. With linesOnly it marks only the
// calls whose telephone line can be taken over.
func (s *Site) markOrphans(node string, linesOnly bool) {
	s.mu.Lock()
	if s.up[node] || s.closed {
		s.mu.Unlock()
		return
	}
	holdOff := time.Until(s.noTakeoverUntil)
	if holdOff > 0 && linesOnly {
		time.AfterFunc(holdOff, func() { s.markOrphans(node, true) })
	}
	for _, c := range s.remoteCalls {
		due := !linesOnly
		if lineCanBeTakenOver := c.Call.Carried != ""; lineCanBeTakenOver {
			due = holdOff <= 0
		}
		if c.Owner == node && due {
			c.orphan = true
		}
	}
	s.mu.Unlock()
	s.resolveOrphans(false)
}

// handleCallList handles a node's list of its calls. Its other calls that we know of are from before its
// restart, and become orphans.
func (s *Site) handleCallList(node string, all []fusion.ID) {
	s.mu.Lock()
	for id, c := range s.remoteCalls {
		if !c.orphan && c.Owner == node && !slices.Contains(all, id) {
			c.orphan = true
		}
	}
	s.mu.Unlock()
	s.resolveOrphans(false)
}

// resolveOrphans ends or adopts the orphans. Those that another node should adopt are checked again later,
// with overdue set, because that node may not know of them.
func (s *Site) resolveOrphans(overdue bool) {
	s.reportMu.Lock()
	s.mu.Lock()
	var lost, loggedHere, claimed []Call
	checkAgain := false
	for id, c := range s.remoteCalls {
		if !c.orphan || s.closed {
			continue
		}
		// An overdue call with a telephone line is given up, since two nodes might compete for the line.
		overdueWithLine := overdue && c.Call.Lined
		switch {
		case c.Call.endsWithNode() || overdueWithLine:
			delete(s.remoteCalls, id)
			if s.takesOver(c.Owner) {
				c.Call.Cause = NodeLost
				go s.cfg.Record(c.Call.record(time.Now()))
				loggedHere = append(loggedHere, c.Call)
			}
			lost = append(lost, c.Call)
		case overdue || s.takesOver(c.Owner):
			claimed = append(claimed, s.claim(c))
		default:
			checkAgain = true
		}
	}
	watchers := s.watchers()
	s.mu.Unlock()
	for _, c := range lost {
		c.Status, c.Cause = StatusEnded, NodeLost
		c.Since = time.Now()
		c.Talk = fusion.Talk{}
		s.cfg.Talks.CloseCall(fusion.CallTalk(c.ID), string(NodeLost))
		for _, f := range watchers {
			f(c)
		}
	}
	s.reportMu.Unlock()
	for _, c := range loggedHere {
		s.board.locked(func() { s.board.reportAbandoned(c) })
	}
	for _, c := range claimed {
		s.cfg.Log.Info("a call goes on at this node", "call", c.ID.String(), "status", string(c.Status))
		s.board.Adopt(c)
	}
	if checkAgain {
		time.AfterFunc(2*s.cfg.Grace, func() { s.resolveOrphans(true) })
	}
}

// takesOver reports whether this node takes over the calls of a node that is gone. mu is held.
func (s *Site) takesOver(owner string) bool {
	for node := range s.up {
		if node < s.cfg.Self && node != owner {
			return false
		}
	}
	return true
}

// claim marks a call as ours. The caller then gives it to the switchboard. mu is held.
func (s *Site) claim(c *remoteCall) Call {
	s.generations[c.Call.ID] = c.Gen + 1 // the version with the higher generation wins at every node
	return c.Call
}
