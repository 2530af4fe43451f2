package queue

import (
	"iter"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
)

// The links of one Beidou card or radio share its air time. An op for several of their neighbours can go "to all": in
// one signed broadcast. See "One device, many neighbours" in fusion/relay/THIN.md.

const (
	minRiders   = 2 // for fewer, the signature costs more than the copies
	netSumPause = 2 * time.Minute
	maxToAll    = 3 << 10 // octets of a letter; the smallest packets have room for that
)

// rider is another link's letter with the same op, which a transmission to all serves too.
type rider struct {
	link   *link
	letter *queuedLetter
}

// sameDevice yields a link and those that share its device.
func (m *Machine) sameDevice(l *link) iter.Seq[*link] {
	return func(yield func(*link) bool) {
		if l.profile.Device == "" {
			yield(l)
			return
		}
		for _, x := range m.links {
			if x.profile.Device == l.profile.Device && x.profile.Name == l.profile.Name && !yield(x) {
				return
			}
		}
	}
}

func (m *Machine) readsSigned(s fusion.Site) bool {
	return m.cfg.ReadsSigned != nil && m.cfg.ReadsSigned(s)
}

// backlogBefore returns the octets that a link's device sends before a letter. The copies of an op that can go to
// all count once.
func (m *Machine) backlogBefore(l *link, e *queuedLetter) (octets int64) {
	level := l.level(e)
	for x := range m.sameDevice(l) {
		if octets += x.octetsBefore(level); x != l && l.mayGoToAll(e) && x.copyOf(e, level) != nil {
			octets -= x.size(e)
		}
	}
	return octets
}

func (l *link) mayGoToAll(e *queuedLetter) bool {
	return l.profile.Broadcast && !l.hearing.Silent && e.Dest == l.neighbour && !e.Op.IsZero() && e.Size <= maxToAll
}

// copyOf finds a queued letter with the same op that can go to all, or returns nil.
func (l *link) copyOf(e *queuedLetter, level fusion.Precedence) *queuedLetter {
	for _, x := range slices.Backward(l.queue[level]) {
		if x.letter.Op == e.Op && x.stillQueued() && l.mayGoToAll(x.letter) {
			return x.letter
		}
	}
	return nil
}

// takeRiders takes the other copies of a transfer's op out of their queues, if one transmission is cheaper.
func (m *Machine) takeRiders(l *link, t *outgoing) {
	if !l.mayGoToAll(t.letter) || !m.readsSigned(l.neighbour) {
		return
	}
	var riders []rider
	for x := range m.sameDevice(l) {
		for level := range levels {
			if e := x.copyOf(t.letter, fusion.Precedence(level)); e != nil && m.readsSigned(x.neighbour) {
				riders = append(riders, rider{x, e})
			}
		}
	}
	if len(riders) < minRiders {
		return
	}
	t.riders = riders
	for _, r := range riders {
		x, e := r.link, r.letter
		x.queue[x.level(e)] = slices.DeleteFunc(x.queue[x.level(e)], func(y queueEntry) bool { return y.letter == e })
		x.queued[x.level(e)].add(-1, x.size(e))
		e.queuedOn, e.activeOn, e.ridesOn = without(e.queuedOn, x), append(e.activeOn, x), l
	}
}

// cameToAll is the input that says that a link has brought a letter for several sites.
type cameToAll struct{ link LinkID }

func (in cameToAll) apply(m *Machine) { m.link(in.link).broadcastAt = m.now }

// wanted reports whether any receiver still lacks a transfer.
func (t *outgoing) wanted() bool {
	return !(t.letter.withdrawn || t.recalled) ||
		slices.ContainsFunc(t.riders, func(r rider) bool { return !r.letter.withdrawn })
}

// noteProgress keeps a link from counting as stalled while its card or net serves the others.
func (m *Machine) noteProgress(l *link) {
	for x := range m.sameDevice(l) {
		if x == l || x.profile.Period > 0 || x.onNet {
			x.progressAt = m.now
		}
	}
}

func (m *Machine) isShared(l *link) bool { return len(slices.Collect(m.sameDevice(l))) > 1 }

// isIdleAck reports whether a letter is an acknowledgement that must wait until a shared device is idle. Otherwise the
// acknowledgements for twenty neighbours would leave no time for people's messages.
func (m *Machine) isIdleAck(e *queuedLetter) bool {
	return e.Kind == op.AckLetter && !e.flashOrAbove() &&
		slices.ContainsFunc(m.links, func(l *link) bool { return l.neighbour == e.Dest && m.isShared(l) })
}

// sumPause returns the pause between two values of a changing count (op.Sum). It is longer on a radio net, where every
// station may be sending such counts.
func (m *Machine) sumPause(l *link) time.Duration {
	if l.onNet {
		return max(l.profile.pause(), netSumPause)
	}
	return l.profile.pause()
}
