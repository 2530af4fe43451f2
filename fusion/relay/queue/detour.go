package queue

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/op"
)

// A letter for a neighbour that doesn't answer goes by other sites. See "Detours" in fusion/relay/THIN.md.

const (
	avoidPenalty = 24 * time.Hour // makes any other way better
	// After hopelessTries, a letter for a silent site gives way to the device's other neighbours.
	hopelessTries = 2
	detourSlower  = 3 // multiplies the wait for an answer: a detour adds a hop each way, and signatures
)

// Hearing is the input that says what a radio net knows of a link's station.
type Hearing struct {
	Link LinkID
	bearer.Hearing
}

func (in Hearing) apply(m *Machine) {
	if l := m.link(in.Link); l != nil {
		wasSilent := l.hearing.Silent
		l.onNet = m.readsSigned(l.neighbour)
		in.Silent = in.Silent && l.onNet // an earlier release doesn't answer the net
		if l.hearing = in.Hearing; in.Silent != wasSilent {
			l.ackOverdue = in.Silent
			m.hurry(func(dest fusion.Site) bool { return dest == l.neighbour && !in.Silent })
			m.requeue()
		}
	}
}

// cameRound is the input that says which neighbour brought an author's letter for us. If it took a slow detour, our
// answers return the same way, and our own thin links to the author count as silent.
type cameRound struct{ author, by fusion.Site }

func (in cameRound) apply(m *Machine) {
	if delete(m.cameBy, in.author); in.by == in.author || m.routes.Tree.Fast.Has(in.author) {
		return
	}
	m.cameBy[in.author] = in.by
	for _, l := range m.links {
		l.ackOverdue = l.ackOverdue || (l.neighbour == in.author && l.profile.isThin())
	}
}

// hurry lets urgent letters that went by a thin link be sent again at once, if their destination's way has changed.
func (m *Machine) hurry(changed func(dest fusion.Site) bool) {
	for _, e := range m.letters {
		if e.waitsForThin && !e.detoured && e.urgent() && changed(e.Dest) {
			e.retryAt, e.waitsForThin = time.Time{}, false
		}
	}
}

func (e *queuedLetter) urgent() bool {
	return e.rank.class != op.Later && e.rank.precedence.Above(fusion.Priority)
}

// detourFor returns the neighbour that is to pass a letter on while no fast way leads to its destination, or 0.
func (m *Machine) detourFor(e *queuedLetter) fusion.Site {
	routes := &m.routes.Tree
	next := routes.Next.Get(e.Dest)
	// Our own parcels need no detour here: the record makes a new op for them when their route changes.
	routed := e.claim != nil && e.claim.Routed && e.Author == m.cfg.Self
	if next == 0 || routed || routes.Fast.Has(e.Dest) || (e.rank.class >= op.State && !e.urgent()) {
		return 0
	}
	linkFirst := routes.ByFiles.Has(e.Dest) && m.hasLink(e.Dest) && e.tries < hopelessTries // a USB stick takes hours
	if next == e.Dest || !routes.Open.Has(e.Dest) || linkFirst {
		next = 0
	}
	switch by := m.cameBy[e.Dest]; {
	case e.Author == m.cfg.Self && by != 0 && e.tries < hopelessTries && (m.hasOwnLink(by) || m.readsSigned(by)):
		// The destination's last letter came by this neighbour, so that way probably works.
		return by
	case next == 0 || m.hasOwnLink(next):
		return next
	case e.Author != m.cfg.Self || !e.urgent(): // a frame counts no hops, so only the author chooses a thin detour
		return 0
	}
	all := m.stationsFor(e.Dest, next)
	if next = all[e.detours%len(all)]; !m.readsSigned(next) {
		return 0
	}
	return next
}

func (m *Machine) hasLink(s fusion.Site) bool {
	return slices.ContainsFunc(m.links, func(l *link) bool { return l.neighbour == s })
}

// stationsFor lists the neighbours that a repeated letter tries in turn: next, then the other stations of a radio net.
func (m *Machine) stationsFor(dest, next fusion.Site) []fusion.Site {
	all := []fusion.Site{next}
	for _, l := range m.links {
		if l.onNet && !m.unanswered(l) && l.neighbour != dest && !slices.Contains(all, l.neighbour) {
			all = append(all, l.neighbour)
		}
	}
	return all
}

// avoids reports whether a letter that has a detour should leave out a link. The letter goes straight to its
// destination while that answers, and otherwise takes the detour and the silent link in turn.
func (m *Machine) avoids(l *link, e *queuedLetter, detour fusion.Site) bool {
	if detour == 0 {
		return false
	}
	straight := slices.ContainsFunc(m.links, func(x *link) bool {
		return x.neighbour == e.Dest && ((e.detoured && m.cameBy[e.Dest] != detour) || !m.unanswered(x))
	})
	return (straight && l.neighbour == detour) || (!straight && l.neighbour == e.Dest)
}

// isHopeless reports whether a letter was repeated in vain, and would hold up others on a shared device.
func (m *Machine) isHopeless(e *queuedLetter) bool {
	direct := func(l *link) bool { return l.neighbour == e.Dest }
	if e.tries == 0 || len(m.routes.via(e.Dest)) > 0 {
		return false
	}
	worthATry := func(l *link) bool {
		if m.isHub(l) && m.seemsDead(l) { // a hub only passes calls for help on, and its other neighbours have them
			return false
		}
		return e.tries < hopelessTries || e.rank.class == op.Help || !m.unanswered(l) || !m.isShared(l)
	}
	if !slices.ContainsFunc(m.links, direct) {
		return e.tries >= hopelessTries && e.rank.class != op.Help
	}
	return !slices.ContainsFunc(m.links, func(l *link) bool { return direct(l) && worthATry(l) })
}

// isUnlikely reports whether a letter serves only sites that are probably dead.
func (m *Machine) isUnlikely(e *queuedLetter) bool {
	unlikely := &m.routes.Tree.Unlikely
	if e.claim != nil && e.claim.Routed && !e.claim.For.Empty() {
		return e.claim.For.Minus(*unlikely).Empty()
	}
	return unlikely.Has(e.Dest) && m.cameBy[e.Dest] == 0
}

// relays reports whether a link's neighbour seems to reach one that doesn't answer us.
func (m *Machine) relays(l *link) bool {
	return l.profile.isThin() && slices.ContainsFunc(m.links, func(x *link) bool {
		return (m.cameBy[x.neighbour] == l.neighbour || slices.Contains(l.hearing.Hears, x.neighbour)) && m.unanswered(x)
	})
}
