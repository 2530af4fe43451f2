package queue

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
)

// Nobody confirms a transfer on a thin link, so a loss shows only as an overdue acknowledgement. This file decides when
// to repeat a letter. A link with a profile.Period is a Beidou card, which sends one packet in each period.

const (
	// rerouteTime lets the tree find another way before a letter takes a link that has just fallen silent.
	rerouteTime = 2*linkGrace + time.Second
	// netPatience is the wait for each station of a net, which repeats lost packets itself but is slow to answer.
	netPatience = 40 * time.Second
	deadAfter   = 30 // periods
	yieldFor    = 10 // periods for which a broadcast's copies and repetitions let new words pass
	probePause  = 15 // periods between two repetitions for a silent neighbour of a shared device
)

// plannedCopy is a letter that a card sends again in its next packets, unless it is acknowledged by then. Waiting until
// the acknowledgement is overdue would take minutes.
type plannedCopy struct {
	letter *queuedLetter
	left   int
	second bool
}

func (c plannedCopy) wanted() bool {
	return !c.letter.withdrawn && c.letter.handedTo == 0 && c.letter.rank.class != op.Later
}

// lane lets a copy yield to new words, since most aren't needed. Only the first of urgent words or of a broadcast keeps
// their place, and the second of a call for help, an order or a warning.
func (c plannedCopy) lane() fusion.Precedence {
	e := c.letter
	if (e.rank.lane > flashLane && e.copies() == 1) || (c.second && e.rank.class != op.Help && (e.claim == nil || !e.claim.Leads)) {
		return lastLane
	}
	return c.letter.rank.lane
}

// repeatYields reports whether a card's repetition of a broadcast lets new words pass. Mostly just one of its many
// answers was lost. It yields only for a while, so that a busy card can't keep it from a site that lacks it.
func (m *Machine) repeatYields(p placed) bool {
	e := p.letter
	return !p.isCopy && e.tries > 0 && p.link.mayBroadcast(e) && e.rank.class != op.Help && !e.claim.Leads &&
		m.now.Sub(e.left.at) < yieldFor*p.link.profile.Period
}

// planCopies plans one copy of words and news that have left for the first time, and two of urgent ones.
func (m *Machine) planCopies(l *link, e *queuedLetter) {
	isWords := e.Kind == op.OpLetter && e.rank.class <= op.News
	if !isWords || l.profile.Period == 0 || e.tries != 1 || e.detoured || e.withdrawn || m.seemsDead(l) {
		return
	}
	c := plannedCopy{letter: e, left: 1}
	if c.lane() <= flashLane {
		c.left++
	}
	l.copies = append(l.copies, c)
}

func (m *Machine) copyLeft(l *link, e *queuedLetter) {
	i := slices.IndexFunc(l.copies, func(c plannedCopy) bool { return c.letter == e })
	if i < 0 {
		return
	}
	l.copies[i].second = true
	if l.copies[i].left--; l.copies[i].left == 0 {
		l.dropCopies(e)
	}
	if answered := m.now.Add(l.profile.promptAnswer()); !e.retryAt.IsZero() && e.retryAt.Before(answered) {
		e.retryAt = answered
	}
}

func (l *link) dropCopies(e *queuedLetter) {
	l.copies = slices.DeleteFunc(l.copies, func(c plannedCopy) bool { return c.letter == e })
}

func (p *profile) promptAnswer() time.Duration { return p.Period + 2*p.Delay }

// seemsDead reports whether a shared device's neighbour has been silent for longer than a fade lasts. It gets new words
// once, and repetitions only in idle slots.
func (m *Machine) seemsDead(l *link) bool {
	return m.unanswered(l) && m.now.Sub(l.heardAt) > deadAfter*l.profile.Period && m.isShared(l)
}

// isLeftOut reports whether a shared device sends a silent neighbour only new words for now, so that a dead site
// doesn't take all its idle slots.
func (m *Machine) isLeftOut(l *link) bool {
	return m.now.Before(l.probeAt) && m.unanswered(l) && m.isShared(l)
}

// answerTime returns how long after a letter has left a link its acknowledgement may take.
func (m *Machine) answerTime(l *link, e *queuedLetter) time.Duration {
	switch p := &l.profile; {
	case !l.streams || p.Period == 0:
		return p.ackTimeout(e)
	case m.isHub(l): // its neighbours answer at once
		return 2 * p.promptAnswer()
	case e.flashOrAbove():
		return 3 * p.promptAnswer()
	default: // the neighbour may be a hub
		return 3*p.promptAnswer() + hubAckWait*p.Period
	}
}

// noteOverdue handles a letter whose wait is over, and reports whether to repeat it now. It may mark the thin link that
// sent the letter as silent. If there are other neighbours, the letter then waits for a new route.
func (m *Machine) noteOverdue(e *queuedLetter) bool {
	l := m.link(e.lastUnconfirmed.Link)
	if l == nil || e.early {
		return true
	}
	if l.profile.Period > 0 { // unlike a modem, a card can't tell whether its packets arrive
		e.lostOn = l.id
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

// countTry counts a sending of a letter, and lengthens the wait for its answer on a detour or a radio net.
func (m *Machine) countTry(l *link, e *queuedLetter) {
	if e.detoured = l.neighbour == m.detourFor(e); e.detoured {
		e.retryAt = m.now.Add(max(e.retryAt.Sub(m.now), detourSlower*l.profile.ackTimeout(e)))
		e.detours++
	}
	if l.onNet = l.onNet || (l.profile.Period == 0 && l.profile.Broadcast && m.readsSigned(l.neighbour)); l.onNet {
		stations := time.Duration(m.linksOfDevice(l))
		e.retryAt = m.now.Add(max(e.retryAt.Sub(m.now), min(stations*netPatience, urgentRetry)))
	}
	// A card without a stream serves a guest terminal or release 0.4. It copies only what is about a call for help.
	isFirst := e.tries == 0 && !e.early && !e.detoured
	if e.early = isFirst && !l.streams && l.profile.Period > 0 && e.rank.anyBearer && e.Size < longLetter; e.early {
		e.retryAt = m.now.Add(l.profile.promptAnswer())
		return
	}
	e.tries++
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
			e.retryAt, e.lastUnconfirmed = m.now.Add(scanEvery), Choice{}
		}
	}
}
