package queue

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
)

// A foreign node's answers don't tell whether the site behind it is reachable. Only letters from that site
// do.

const (
	ackTimeout       = 5 * time.Second  // an acknowledgement should have come by then
	urgentAckTimeout = time.Second      // the same for flash and above: better twice than late
	silentAfter      = time.Minute      // a site that owes an answer for so long counts as cut off
	probeEvery       = 15 * time.Second // how often a silent site gets the most urgent message again, at first
	maxProbeInterval = 5 * time.Minute  // the longest time between such repetitions
)

// silence describes a site that owes us an answer.
type silence struct {
	since, probedAt time.Time
}

// noteHeard notes that something came from a neighbour, or from a site behind a foreign node. Letters that
// seem to be lost are sent again at once.
func (m *Machine) noteHeard(site fusion.Site) {
	before, s := m.lastHeard[site], m.silences[site]
	isBack := s != nil && m.now.Sub(s.since) >= silentAfter
	m.lastHeard[site] = m.now
	delete(m.silences, site)
	if !m.hasSentBlind || m.now.Sub(m.checkedForLoss[site]) < scanEvery {
		return
	}
	m.checkedForLoss[site] = m.now
	var lost []*queuedLetter
	for _, e := range m.letters {
		if (e.Dest != site && e.handedTo != site) || !e.awaitsForeignAck() {
			continue
		}
		if m.seemsLost(e, before) {
			lost = append(lost, e)
		} else if due := e.sentAt.Add(ackTimeout); isBack && e.Kind != op.AckLetter && due.Before(e.retryAt) {
			e.retryAt = due // it may have gone out in the outage's last seconds, and nothing more may be heard
		}
	}
	m.enqueueAll(lost)
}

// seemsLost decides whether a letter got lost: its acknowledgement should have come by now. The wait doubles
// with each try, because a slow node may still have the letter. A lost acknowledgement is replaced when its
// op comes again.
func (m *Machine) seemsLost(e *queuedLetter, heardBefore time.Time) bool {
	timeout, waited := ackTimeout, m.now.Sub(e.sentAt)
	if e.flashOrAbove() {
		timeout = urgentAckTimeout
	}
	if e.Kind == op.AckLetter || waited < timeout {
		return false
	}
	// If the site was silent since the letter was sent, one timeout is enough. Otherwise only our own letters
	// are repeated, with back-off.
	backoff := (timeout << min(e.tries, 10)) / 2
	return e.sentAt.After(heardBefore) || (e.Author == m.cfg.Self && waited >= backoff)
}

// awaitsForeignAck reports whether a letter went to a foreign node that doesn't confirm what it gets, and
// waits to be sent again.
func (e *queuedLetter) awaitsForeignAck() bool {
	sentUnconfirmed := bearer.IsForeign(e.handedTo) && !e.sentAt.IsZero()
	waitsForRetry := !e.retryAt.IsZero() && len(e.activeOn)+len(e.queuedOn) == 0
	return sentUnconfirmed && waitsForRetry
}

func (in Heard) apply(m *Machine) { m.noteHeard(in.Site) }

// sentBlind notes that a letter was sent on a blind link: one where nobody confirms what arrives.
func (m *Machine) sentBlind(l *link, e *queuedLetter) {
	e.sentAt, m.hasSentBlind = m.now, true
	e.lastUnconfirmed = Choice{Neighbour: l.neighbour, Bearer: l.profile.Name, Link: l.id, Expected: l.profile.Delay}
	m.startSilenceTimer(e)
}

// releaseBlindLetters frees the letters that were sent on a blind link when the link ends. Nobody knows
// whether they arrived, so they are queued again.
func (m *Machine) releaseBlindLetters(neighbour fusion.Site) {
	for _, e := range m.letters {
		if e.handedTo == neighbour && e.awaitsForeignAck() {
			e.handedTo, e.lastUnconfirmed = 0, Choice{}
			e.retryAt, e.tries = time.Time{}, 0
		}
	}
}

// confirmedBy returns the neighbour that has confirmed a letter; 0: none.
func (e *queuedLetter) confirmedBy() fusion.Site {
	if e.awaitsForeignAck() {
		return 0
	}
	return e.handedTo
}

// startSilenceTimer notes that a site behind a foreign node owes us an acknowledgement.
func (m *Machine) startSilenceTimer(e *queuedLetter) {
	if bearer.IsForeign(e.handedTo) && e.Kind == op.OpLetter && !e.withdrawn && m.silences[e.Dest] == nil {
		m.silences[e.Dest] = &silence{since: m.now, probedAt: m.now}
	}
}

// probe repeats the most urgent unacknowledged message to each silent site, so that both sides notice when
// the path works again. It does so less and less often.
func (m *Machine) probe() {
	var all []*queuedLetter
	for site, s := range m.silences {
		silentFor := m.now.Sub(s.since)
		interval := min(max(silentFor/8, probeEvery), maxProbeInterval)
		if m.now.Sub(s.probedAt) < interval {
			continue
		}
		s.probedAt = m.now
		if e := m.unacknowledged(site); e != nil {
			all = append(all, e)
		}
	}
	m.enqueueAll(all)
}

// unacknowledged returns the most urgent op of ours that was sent to a site without confirmation; of several,
// the first.
func (m *Machine) unacknowledged(site fusion.Site) (first *queuedLetter) {
	for _, e := range m.letters {
		if e.Dest != site || e.Kind != op.OpLetter || e.Author != m.cfg.Self || !e.awaitsForeignAck() {
			continue
		}
		if first == nil || e.Precedence.Above(first.Precedence) ||
			(e.Precedence == first.Precedence && e.order < first.order) {
			first = e
		}
	}
	return first
}

// Answers reports whether a site behind a foreign node seems to be reachable: it was heard, and no
// acknowledgement from it has been outstanding for silentAfter.
func (m *Machine) Answers(site fusion.Site) bool {
	s := m.silences[site]
	return !m.lastHeard[site].IsZero() && (s == nil || m.now.Sub(s.since) < silentAfter)
}

// loadLastHeard reads from the record when sites behind a foreign node were last heard, since this node may
// have restarted meanwhile.
func (q *Letters) loadLastHeard(sites []fusion.Site) {
	_ = q.cfg.Record.View(func(v *state.View) error { // errors are ignored: a site's next letter sets the time too
		for _, s := range sites {
			at, err := v.Heard(s)
			if err != nil {
				return err
			}
			if at > 0 && q.machine.lastHeard[s].IsZero() {
				q.machine.lastHeard[s] = time.UnixMilli(int64(at))
			}
		}
		return nil
	})
}
