package queue

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/relay/op"
)

// Nobody confirms a transfer on a thin link, so a loss shows only as an overdue acknowledgement. This file decides when
// to repeat a letter. A link with a profile.Period is a Beidou card, which sends one packet in each period.

const (
	// rerouteTime lets the tree find another way before a letter takes a link that has just fallen silent.
	rerouteTime = 2*linkGrace + time.Second
	// netPatience is the wait for each station of a net, which repeats lost packets itself but is slow to answer.
	netPatience = 40 * time.Second
	lossyFor    = 6 * time.Hour // how long a card sends early copies after a loss or a broadcast
)

// noteOverdue handles a letter whose wait is over, and reports whether to repeat it now. It may mark the thin link that
// sent the letter as silent. If there are other neighbours, the letter then waits for a new route.
func (m *Machine) noteOverdue(e *queuedLetter) bool {
	l := m.link(e.lastUnconfirmed.Link)
	if l == nil || e.early {
		return true
	}
	if l.profile.Period > 0 { // unlike a modem, a card can't tell whether its packets arrive
		e.lostOn, l.lossAt = l.id, m.now
	}
	// A busy neighbour is slow with acknowledgements, and a net knows better who is silent.
	if alive := l.onNet || l.heardAt.After(e.left.at); l.ackOverdue || e.detoured || (alive && e.tries < hopelessTries) {
		return true
	}
	l.ackOverdue = true
	if !slices.ContainsFunc(m.links, func(x *link) bool { return x.neighbour != l.neighbour }) {
		return true
	}
	e.retryAt = m.now.Add(rerouteTime)
	return false
}

// repeatEarly plans a second copy of a letter for a card's idle time, since noticing a loss takes many minutes. A
// prompt acknowledgement cancels the copy. The copy of a call for help doesn't wait for idle time.
func (m *Machine) repeatEarly(l *link, e *queuedLetter) {
	wanted := e.rank.anyBearer || (e.rank.class == op.Words && m.now.Sub(l.lossAt) < lossyFor)
	if e.Kind == op.AckLetter { // a card that broadcasts to many has far less time to repeat than we have
		wanted = m.now.Sub(l.broadcastAt) < lossyFor
	}
	first := e.Kind != op.VoidLetter && e.tries == 1 && !e.detoured && e.Size < longLetter
	if e.early = wanted && first && l.profile.Period > 0; e.early {
		e.retryAt, e.overdueAt = m.now.Add(l.profile.promptAnswer()), e.retryAt
	}
}

func (p *profile) promptAnswer() time.Duration { return p.Period + 2*p.Delay }

// countTry counts a sending of a letter, and lengthens the wait for its answer on a detour or a radio net. The copy
// from repeatEarly isn't counted and keeps about the first deadline, so that another way is tried in time.
func (m *Machine) countTry(l *link, e *queuedLetter) {
	if e.detoured = l.neighbour == m.detourFor(e); e.detoured {
		e.retryAt = m.now.Add(max(e.retryAt.Sub(m.now), detourSlower*l.profile.ackTimeout(e)))
		e.detours++
	}
	if l.onNet = l.onNet || (l.profile.Period == 0 && l.profile.Broadcast && m.readsSigned(l.neighbour)); l.onNet {
		stations := time.Duration(len(slices.Collect(m.sameDevice(l))))
		e.retryAt = m.now.Add(max(e.retryAt.Sub(m.now), min(stations*netPatience, urgentRetry)))
	}
	if e.early && l.profile.Period > 0 && !e.detoured {
		e.early, e.retryAt = false, m.now.Add(max(e.overdueAt.Sub(m.now), l.profile.promptAnswer()))
		return
	}
	e.tries++
	m.repeatEarly(l, e)
}

// repeatPassedOver repeats the letters that a card sent well before an acknowledged one, since they are probably lost.
// It waits a moment, because the same acknowledgement may name them too.
func (m *Machine) repeatPassedOver(acked *queuedLetter) {
	l := m.link(acked.lastUnconfirmed.Link)
	if l == nil || l.profile.Period == 0 || acked.Kind != op.OpLetter {
		return
	}
	for _, e := range m.letters {
		sameWay := e.Dest == acked.Dest && e.Author == acked.Author && e.lastUnconfirmed.Link == l.id
		if sameWay && acked.left.at.Sub(e.left.at) > 2*l.profile.Delay {
			e.retryAt, e.lastUnconfirmed, e.early = m.now.Add(scanEvery), Choice{}, false
		}
	}
}
