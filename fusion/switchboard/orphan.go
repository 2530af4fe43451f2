package switchboard

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// Calls whose node is gone are orphans. A call between consoles goes on at the remaining node with the lowest
// name, or earlier at a node where somebody acts on it. A call with a telephone line goes on if the line can
// be taken over, and sooner, because somebody hears nothing. Otherwise it has ended.

// lineGrace divides Grace: lines are taken over after a quarter of it. If the node comes back after all, it
// gives them up.
const lineGrace = 4

// doubtSelf is called when a node has gone. If all others went at once, this node was probably stalled itself,
// and they still serve their telephones. So it waits for them longer. mu is held.
func (s *Site) doubtSelf(now time.Time) {
	if len(s.up) == 0 && now.Sub(s.lastDown) < s.cfg.Grace/lineGrace {
		s.noTakeoverUntil = now.Add(3 * s.cfg.Grace)
	}
	s.lastDown = now
}

// orphaned makes orphans of a node's calls if it is still away; if lines is set, only of those whose line can
// be taken over.
func (s *Site) orphaned(node string, lines bool) {
	s.mu.Lock()
	if s.up[node] || s.closed {
		s.mu.Unlock()
		return
	}
	doubt := time.Until(s.noTakeoverUntil)
	if doubt > 0 && lines {
		time.AfterFunc(doubt, func() { s.orphaned(node, true) })
	}
	for _, c := range s.copies {
		due := !lines
		if c.Call.Carried != "" {
			due = doubt <= 0
		}
		c.orphan = c.orphan || c.Owner == node && due
	}
	s.mu.Unlock()
	s.settle(false)
}

// listed handles a node's list of its calls. Any other calls that we know from it belong to a time before its
// restart.
func (s *Site) listed(node string, all []fusion.ID) {
	s.mu.Lock()
	for id, c := range s.copies {
		c.orphan = c.orphan || c.Owner == node && !slices.Contains(all, id)
	}
	s.mu.Unlock()
	s.settle(false)
}

// settle decides about the orphans. Those that another node should take are checked again later, because that
// node may not know of them.
func (s *Site) settle(late bool) {
	s.reporting.Lock()
	s.mu.Lock()
	var lost, ended, mine []Call
	wait := false
	for id, c := range s.copies {
		switch {
		case !c.orphan || s.closed:
		// After this time two nodes might take the same line from each other.
		case c.Call.stuck() || late && c.Call.Lined:
			delete(s.copies, id)
			if s.takesOver(c.Owner) {
				c.Call.Cause = NodeLost
				go s.cfg.Record(c.Call.record(time.Now()))
				ended = append(ended, c.Call)
			}
			lost = append(lost, c.Call)
		case late || s.takesOver(c.Owner):
			mine = append(mine, s.claim(c))
		default:
			wait = true
		}
	}
	fs := s.watchers()
	s.mu.Unlock()
	for _, c := range lost {
		c.Status, c.Cause, c.Since, c.Talk = StatusEnded, NodeLost, time.Now(), fusion.Talk{}
		s.cfg.Talks.CloseCall(fusion.CallTalk(c.ID), string(NodeLost))
		for _, f := range fs {
			f(c)
		}
	}
	s.reporting.Unlock()
	for _, c := range ended {
		s.board.locked(func() { s.board.reportAbandoned(c) })
	}
	for _, c := range mine {
		s.cfg.Log.Info("a call goes on at this node", "call", c.ID.String(), "status", string(c.Status))
		s.board.Adopt(c)
	}
	if wait {
		time.AfterFunc(2*s.cfg.Grace, func() { s.settle(true) })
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
	s.gens[c.Call.ID] = c.Gen + 1
	return c.Call
}
