package queue

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
)

// A node without a quorum is "alone", and says so on its links. The rest of its site may be dead, or only parted
// from it. See "A neighbour without a quorum" in DESIGN.md.

// These numbers, in a stopFrame, say that the sender is alone from now on, or no longer. Earlier releases ignore them.
const (
	aloneTransfer    = deflateTransfer + 1
	notAloneTransfer = deflateTransfer + 2
)

// majorityReturnsWithin is how long a neighbour's majority needs to dial again after it has lost its link.
const majorityReturnsWithin = 10 * time.Second

// ownQuorum is the input that says whether this node is alone.
type ownQuorum struct{ alone bool }

func (in ownQuorum) apply(m *Machine) {
	m.alone = in.alone
	for _, l := range m.links {
		m.tellQuorum(l)
	}
}

func (m *Machine) tellQuorum(l *link) {
	switch {
	case l.profile.dataOnly() || l.profile.Bundles: // these links carry no control frames
	case m.alone:
		l.queueControl(&frame{kind: stopFrame, transfer: aloneTransfer})
	default:
		l.queueControl(&frame{kind: stopFrame, transfer: notAloneTransfer})
	}
}

// hearQuorum takes a stopFrame, if it is about the neighbour's quorum.
func (m *Machine) hearQuorum(l *link, transfer uint64) {
	if (transfer == aloneTransfer || transfer == notAloneTransfer) && !l.profile.dataOnly() {
		m.updateMinorities()
		l.alone = transfer == aloneTransfer
		m.updateMinorities()
	}
}

// hasMajority reports whether a fast link leads to a node of a neighbour that has a quorum.
func (m *Machine) hasMajority(neighbour fusion.Site) bool {
	return slices.ContainsFunc(m.links, func(l *link) bool {
		return l.neighbour == neighbour && !l.alone && l.ready && !l.mute && l.profile.isFast() && !l.profile.dataOnly()
	})
}

// updateMinorities marks each link to a node that is alone while the majority of its site has a link too, or just had
// one. Answers on such a link don't count, because the majority must get the letters too.
func (m *Machine) updateMinorities() {
	for _, l := range m.links {
		if m.hasMajority(l.neighbour) {
			m.majorityAt[l.neighbour] = m.now
		}
		minority := l.alone && m.now.Sub(m.majorityAt[l.neighbour]) < majorityReturnsWithin
		if minority != l.minority {
			l.minority = minority
			replaced{l.neighbour}.apply(m) // one side may lack what the other has taken
		}
	}
}

// getsOnlyCopies reports whether a link is left out when bearers are chosen.
func (m *Machine) getsOnlyCopies(l *link) bool { return l.alone && m.hasMajority(l.neighbour) }

// copyToAlone also queues a letter for its destination's nodes that are alone, since people work at those too.
func (m *Machine) copyToAlone(e *queuedLetter) {
	for _, l := range m.links {
		if l.neighbour == e.Dest && m.getsOnlyCopies(l) && l.profile.accepts(e) && !slices.Contains(e.activeOn, l) {
			l.enqueue(e)
		}
	}
}

// isMinorityAck reports whether a letter acknowledges what the author's majority may lack.
func (q *Letters) isMinorityAck(x arrival) bool {
	a, isAck := x.content.(*op.Ack)
	l := q.machine.link(x.link)
	return isAck && l != nil && l.minority && a.By == l.neighbour
}

// readQuorum returns the inputs for the Machine if this node has lost or regained its quorum since the last call. A
// node that is alone numbers its ops under a provisional incarnation, which is how that shows.
func (q *Letters) readQuorum(v *state.View) (inputs []Input, _ error) {
	now, err := v.SendingIncarnation()
	if !state.IsProvisionalIncarnation(now) {
		now = 0
	}
	if err != nil || now == q.provisional {
		return nil, err
	}
	if q.provisional != 0 { // the provisional record has ended: drop our letters, and read anew what is owed
		clear(q.cursors)
		for k := range q.machine.letters {
			if k.Author == q.cfg.Self && k.Kind != op.AckLetter {
				inputs = append(inputs, GiveUp{k})
			}
		}
	}
	q.provisional = now
	return append(inputs, ownQuorum{alone: now != 0}), nil
}

// announceQuorum tells the neighbours that this node is alone, before they get its acknowledgements.
func (q *Letters) announceQuorum() {
	inputs, _ := state.Look(q.cfg.Record, q.readQuorum) // Sync reports a record that can't be read
	for _, in := range inputs {
		q.feed(in)
	}
}
