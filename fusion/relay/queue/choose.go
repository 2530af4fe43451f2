package queue

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/op"
)

// decide chooses the bearer that delivers a letter first. Flash and above gets two.
func (m *Machine) decide(e *queuedLetter) Decision {
	d := Decision{Key: e.Key, Precedence: e.urgency(), Size: e.Size}
	all := m.choices(e)
	if len(all) == 0 {
		return d
	}
	d.Chosen, d.Others = all[:1], all[1:]
	if e.flashOrAbove() && e.Kind == op.OpLetter {
		d.Chosen, d.Others = bestTwo(all)
	}
	return d
}

// bestTwo chooses the best link that is up, and the best one of another bearer.
func bestTwo(all []Choice) (chosen, others []Choice) {
	for _, c := range all {
		up := c.Link != 0 // otherwise it is only a planned contact
		if up && (len(chosen) == 0 || (len(chosen) == 1 && chosen[0].Bearer != c.Bearer)) {
			chosen = append(chosen, c)
		} else {
			others = append(others, c)
		}
	}
	if len(chosen) == 0 {
		return all[:1], all[1:]
	}
	return chosen, others
}

// choices lists the bearers that could carry a letter, the earliest delivery first.
func (m *Machine) choices(e *queuedLetter) []Choice {
	var all []Choice
	round := m.detourFor(e) // the neighbour that offers a way round a silent link; 0: none
	for _, n := range m.neighbours(e) {
		detour := time.Duration(0)
		if n != e.Dest {
			detour = detourCost
		}
		up := make(map[string]bool)
		for _, l := range m.links {
			if l.neighbour != n || !l.profile.accepts(e) || !l.usableFor(e.Dest) || m.leftToOtherNode(l, e) ||
				m.getsOnlyCopies(l) {
				continue
			}
			up[l.profile.Name] = true
			ahead := m.backlogBefore(l, e)
			expected := detour + m.penalty(l, e) + l.routingProfile.expected(ahead, e.Size)
			if m.avoids(l, e, round) {
				expected += avoidPenalty
			}
			all = append(all, Choice{Neighbour: n, Bearer: l.profile.Name, Link: l.id, Ahead: ahead, Expected: expected})
		}
		// A contact is a link that is planned for a later time. A letter may wait for it, unless that bearer is up.
		for _, c := range m.contacts {
			p := profile(c.Profile)
			if c.Neighbour != n || !p.accepts(e) || up[p.Name] || !c.To.After(m.now) {
				continue
			}
			wait := max(c.From.Sub(m.now), 0)
			if wait == 0 {
				continue // the contact should have begun, but there is no link
			}
			all = append(all, Choice{Neighbour: n, Bearer: p.Name, Expected: detour + wait + p.expected(0, e.Size)})
		}
	}
	slices.SortStableFunc(all, func(a, b Choice) int { return cmp.Compare(a.Expected, b.Expected) })
	return all
}

// neighbours lists the neighbours that a letter may be sent to: its destination and sites that forward to it,
// but never the one that brought it.
func (m *Machine) neighbours(e *queuedLetter) []fusion.Site {
	out := []fusion.Site{e.Dest}
	for _, n := range append(slices.Clip(m.routes.via(e.Dest)), m.detourFor(e)) {
		if n != 0 && n != e.From && n != e.Author && !slices.Contains(out, n) {
			out = append(out, n)
		}
	}
	for _, l := range m.links {
		if n := l.neighbour; bearer.IsForeign(n) && n != e.From && l.usableFor(e.Dest) && !slices.Contains(out, n) {
			out = append(out, n)
		}
	}
	return out
}

// usableFor reports whether a link may be used for a destination. A foreign node is used only for the sites
// that it is configured to reach.
func (l *link) usableFor(dest fusion.Site) bool {
	return !bearer.IsForeign(l.neighbour) || slices.Contains(l.carries, dest)
}

// carries reports whether a foreign node brings bundles to a site.
func (m *Machine) carries(neighbour, to fusion.Site) bool {
	return slices.ContainsFunc(m.links, func(l *link) bool { return l.neighbour == neighbour && slices.Contains(l.carries, to) })
}

// octetsBefore returns how many octets go before a letter that is queued now.
func (l *link) octetsBefore(p fusion.Precedence) int64 {
	n := l.octetsInDevice(p)
	for level := range int(p) + 1 { // p and all more urgent levels
		n += l.queued[level].Octets
		if t := l.current[level]; t != nil {
			n += int64(len(t.data) - t.offset)
		}
	}
	return n
}

// Explain says how a letter is sent and why. It returns false for an unknown letter.
func (m *Machine) Explain(k Key) (Decision, bool) {
	e, ok := m.letters[k]
	if !ok {
		return Decision{}, false
	}
	d := e.decision
	d.Handed, d.Held = e.confirmedBy(), m.whyHeld(e)
	sentUnconfirmed := e.lastUnconfirmed.Bearer != "" // it went by a link that gives no answers
	if sentUnconfirmed && len(e.queuedOn)+len(e.activeOn) == 0 {
		d.Sent, d.Again = e.lastUnconfirmed.Bearer, max(e.retryAt.Sub(m.now), 0)
	}
	return d, true
}

// whyHeld names the rule that keeps a letter off the links that are up.
func (m *Machine) whyHeld(e *queuedLetter) string {
	neighbours := m.neighbours(e)
	for _, l := range m.links {
		switch {
		case !slices.Contains(neighbours, l.neighbour):
		case !l.profile.allows(e):
			return fmt.Sprintf("%s takes only %s and above (its setting \"lowest\")", l.profile.Name, l.profile.Lowest)
		case l.profile.isFast():
		case e.rank.class == op.Later:
			return fmt.Sprintf("it waits for a fast link, to keep %s free for people's words", l.profile.Name)
		case !l.profile.accepts(e):
			return "it is too large for " + l.profile.Name
		case m.leftToOtherNode(l, e):
			return "another node has a fast link"
		}
	}
	return ""
}

// Queue counts the letters that wait at one precedence.
type Queue struct {
	Count  int   `json:"count"`
	Octets int64 `json:"octets"`
}

// LinkState describes a link.
type LinkState struct {
	Link       LinkID
	Neighbour  fusion.Site
	Bearer     string
	Carries    []fusion.Site // see LinkUp
	OneWay     bool
	Thin       bool
	Lowest     fusion.Precedence
	Since      time.Time
	Ready      bool
	Unanswered bool // the neighbour has stopped taking letters
	Alone      bool // the neighbour's node has no quorum
	Relays     bool // see tree.Links.Relays
	Rate       int64
	Queue      [levels]Queue
	Drained    time.Duration         // time until all that is queued now is sent
	Drains     [levels]time.Duration // the same for each precedence; 0: nothing is queued at it
}

// Links describes all links.
func (m *Machine) Links() []LinkState {
	var out []LinkState
	for _, l := range m.links {
		s := LinkState{Link: l.id, Neighbour: l.neighbour, Bearer: l.profile.Name, Carries: l.carries, OneWay: l.profile.OneWay,
			Since: l.since, Ready: m.reachable(l), Unanswered: m.unanswered(l), Rate: l.profile.Rate,
			Thin: l.profile.isThin(), Lowest: l.profile.Lowest, Alone: l.alone}
		s.Drained = l.profile.expected(l.octetsBefore(fusion.Routine), 0)
		s.Queue, s.Drains = m.backlog(l)
		s.Relays = m.relays(l)
		out = append(out, s)
	}
	return out
}

// Waiting counts the ops that a destination hasn't acknowledged yet, by precedence.
func (m *Machine) Waiting(dest fusion.Site) [levels]Queue { return m.waiting[dest] }

// countWaiting keeps a running count, since consoles ask most often when the backlog is longest.
func (m *Machine) countWaiting(n int, e *queuedLetter) {
	if e.Kind == op.OpLetter {
		queues := m.waiting[e.Dest]
		queues[e.urgency()].add(n, int64(e.Size))
		m.waiting[e.Dest] = queues
	}
}

func (q *Queue) add(n int, octetsEach int64) {
	q.Count += n
	q.Octets += int64(n) * octetsEach
}

// Seen returns when a neighbour was last heard; zero: never.
func (m *Machine) Seen(neighbour fusion.Site) time.Time { return m.lastHeard[neighbour] }

// Heard returns when each neighbour was last heard. It omits neighbours that were never heard.
func (m *Machine) Heard() map[fusion.Site]time.Time { return maps.Clone(m.lastHeard) }

// Broken counts links that were closed because the neighbour broke the protocol.
func (m *Machine) Broken() uint64 { return m.brokenLinks }
