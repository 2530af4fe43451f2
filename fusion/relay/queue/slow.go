package queue

import (
	"maps"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/relay/op"
)

// On a thin bearer the neighbour neither says Hello nor answers each transfer with "taken".
// Acknowledgements use a tenth of the time at most, and an op is repeated only once its acknowledgement is
// overdue.

const (
	ackOctets      = 32 // approximate octets of an acknowledgement
	ackPauseFactor = 10 // pause after a separate acknowledgement, in multiples of its own time on the air
	bundleOverhead = 60 // approximate octets that an op's bundle has more than its frame
	minThinFrame   = 40 // approximate octets of the smallest frame
)

// profile adds the Machine's estimates to a bearer's profile.
type profile bearer.Profile

// Only a thin bearer has a packet size. All others count as fast.
func (p *profile) isThin() bool { return p.Packet > 0 }
func (p *profile) isFast() bool { return p.Packet == 0 }

// dataOnly reports whether only data frames go by the link.
func (p *profile) dataOnly() bool { return p.OneWay || p.isThin() }

// answersBundles reports whether the Machine answers bundles on the link. Blind links can't carry the
// answers, but package relay makes status reports of them.
func (p *profile) answersBundles() bool { return !p.dataOnly() || p.blind() }

// blind reports whether the link carries whole bundles and nobody confirms them.
func (p *profile) blind() bool { return p.OneWay && p.Bundles && p.isFast() }

// accepts reports whether a bearer may carry a letter: its precedence is allowed there, and it isn't too
// large.
func (p *profile) accepts(e *queuedLetter) bool {
	fitsThin := e.rank.class != op.Later && p.octets(e.Size) <= compact.MaxFrame/2
	return p.allows(e) && (p.isFast() || fitsThin)
}

func (p *profile) allows(e *queuedLetter) bool {
	return e.rank.anyBearer || min(e.Precedence, e.rank.precedence) <= p.Lowest
}

// octets estimates a letter's size on the bearer.
func (p *profile) octets(size int) int {
	if p.isFast() || size == 0 {
		return size
	}
	return max(size-bundleOverhead, minThinFrame)
}

// airTime returns how long it takes to send some octets. If the bearer has a Period, each packet takes at
// least that long.
func (p *profile) airTime(octets int64) time.Duration {
	const maxSeconds = 365 * 24 * 3600 // keeps the Duration from overflowing
	seconds := min(float64(octets)*8/float64(max(p.Rate, 1)), maxSeconds)
	air := time.Duration(seconds * float64(time.Second))
	if p.Period <= 0 || p.Packet <= 0 {
		return air
	}
	packets := min((octets+int64(p.Packet)-1)/int64(p.Packet), maxSeconds)
	return max(air, time.Duration(min(float64(packets)*p.Period.Seconds(), maxSeconds)*float64(time.Second)))
}

// expected estimates the time until a letter is delivered, with other octets ahead of it.
func (p *profile) expected(ahead int64, size int) time.Duration {
	out := p.airTime(ahead+int64(p.octets(size))) + p.Delay
	if p.Period > 0 && p.isThin() {
		out -= p.Period // the last packet is sent at the beginning of its period
	}
	return max(out, p.Delay)
}

// ackTimeout returns how long after sending a letter its acknowledgement may take.
func (p *profile) ackTimeout(e *queuedLetter) time.Duration {
	if p.isFast() {
		return 0
	}
	wait := 2*(p.Delay+p.Period) + 2*p.airTime(ackOctets) + 10*time.Second
	if e.flashOrAbove() {
		return wait
	}
	return wait + (ackPauseFactor+1)*p.airTime(ackOctets)
}

// pausedUntil returns when a letter may go by a link. A thin link pauses between two values of a changing count
// (op.Sum), and between acknowledgements unless they are urgent or can go along with another letter.
func (m *Machine) pausedUntil(l *link, e *queuedLetter) time.Time {
	switch {
	case l.profile.isFast():
	case e.Kind == op.AckLetter && !e.flashOrAbove():
		return l.ackPausedUntil
	case e.rank.class == op.Sum:
		return m.budget.sums[topic{e.Dest, e.claim.Subject}].next
	}
	return time.Time{}
}

// pause returns the gap between short letters, such as acknowledgements, that keeps them to a tenth of a link's time.
func (p *profile) pause() time.Duration { return ackPauseFactor * p.airTime(ackOctets) }

// scheduleAcks notes that a transfer begins on a thin link. An acknowledgement starts a pause; anything else
// takes the waiting acknowledgements along.
func (m *Machine) scheduleAcks(l *link, e *queuedLetter) {
	if l.profile.isFast() {
		return
	}
	if e.Kind == op.AckLetter {
		l.ackPausedUntil = m.now.Add(l.profile.pause())
		return
	}
	for _, x := range slices.Clone(l.pausedAcks) {
		if unsent := x.lastUnconfirmed.Bearer == "" && x.handedTo == 0 && len(x.activeOn) == 0; unsent && !x.withdrawn &&
			!x.retryAt.IsZero() {
			l.ackPausedUntil = m.now // ends the pause, so that enqueue doesn't delay it again
			m.enqueue(x)
		}
	}
	l.pausedAcks = nil
}

// Spare returns the size of the largest op that an idle thin bearer could bring to a site within a time. It
// returns 0 if there is no such bearer, or if contents reach the site another way. A busy bearer still takes
// flash speech, one sketch at a time.
func (m *Machine) Spare(dest fusion.Site, p fusion.Precedence, within time.Duration) (largest int64) {
	if m.reachedElsewhere[dest] || m.Reaches(dest, p) {
		return 0
	}
	for _, l := range m.links {
		if l.neighbour != dest || l.profile.isFast() || l.profile.Lowest.Above(p) || !m.reachable(l) {
			continue
		}
		if !m.isIdle(l) && (p > fusion.Flash || l.hasSketchOf(p)) {
			continue
		}
		octets := int64(within.Seconds() * float64(l.profile.Rate) / 8)
		if l.profile.Period > 0 {
			octets = min(octets, int64(within/l.profile.Period)*int64(l.profile.Packet))
		}
		if l.profile.Period > 0 && l.streams { // words overtake at each packet, so it may take longer
			octets = max(octets, sparePackets*int64(l.profile.Packet))
		}
		largest = max(largest, min(octets, compact.MaxFrame/2)-thinFrameOverhead)
	}
	return largest
}

// sparePackets are what an idle card has to spare: ten seconds of speech, if each has 229 octets.
const sparePackets = 9

// hasSketchOf reports whether a sketch of at least some precedence waits for a link.
func (l *link) hasSketchOf(p fusion.Precedence) bool {
	return slices.ContainsFunc(l.queue[lastLane], func(x queueEntry) bool {
		return x.stillQueued() && x.letter.claim != nil && x.letter.claim.Sketch && x.letter.Precedence <= p
	})
}

// isIdle reports whether nothing waits for a link's device.
func (m *Machine) isIdle(l *link) bool {
	for x := range m.sameDevice(l) {
		if x.octetsBefore(fusion.Routine) > 0 && (x == l || !m.unanswered(x)) {
			return false
		}
	}
	return true
}

// thinFrameOverhead is the size of a frame around an op's payload if nothing in it can be shortened, with a
// reserve.
const thinFrameOverhead = 100

// size estimates a letter's size on the link.
func (l *link) size(e *queuedLetter) int64 { return int64(l.profile.octets(e.Size)) }

// octetsInDevice returns how many octets of a level or above a thin link has accepted and not sent yet.
func (l *link) octetsInDevice(p fusion.Precedence) (n int64) {
	if l.profile.isFast() {
		return 0
	}
	for _, t := range l.sent {
		if t.level <= int(p) {
			n += l.size(t.letter)
		}
	}
	return n
}

// apply handles a transfer that has left the thin link's device.
func (in Left) apply(m *Machine) {
	l := m.link(in.Link)
	if l == nil {
		return
	}
	if t := l.sent[in.Transfer]; t != nil {
		l.endTransfer(t)
		if e := t.letter; e.withdrawn || !t.recalled {
			m.depart(l, e)
		} else if len(e.activeOn) == 0 && e.retryAt.IsZero() {
			m.enqueue(e)
		}
	}
}

// onlyThin reports whether only thin links have carried a letter so far, without a confirmation.
func (e *queuedLetter) onlyThin() bool {
	onFastLink := slices.ContainsFunc(e.activeOn, func(l *link) bool { return l.profile.isFast() })
	return e.handedTo == 0 && !onFastLink && (len(e.activeOn) > 0 || e.waitsForThin)
}

// addFastLink sends a letter that only thin links have carried by the best fast link too. The thin link goes
// on, because the fast one may fail. The receiver recognises duplicates by their ID.
func (m *Machine) addFastLink(e *queuedLetter) {
	chosen := slices.DeleteFunc(slices.Clone(e.decision.Chosen), func(c Choice) bool {
		return !slices.Contains(e.activeOn, m.link(c.Link))
	})
	for _, c := range m.choices(e) {
		if l := m.link(c.Link); l != nil && l.profile.isFast() {
			l.enqueue(e)
			chosen = append(chosen, c)
			break
		}
	}
	e.decision.Chosen, e.decision.Others = chosen, nil
}

// cancelThinTransfers tells thin links to abandon an op that was withdrawn. An acknowledgement is still
// finished, because the newer one that replaces it has to wait.
func (m *Machine) cancelThinTransfers(e *queuedLetter) {
	for _, l := range e.activeOn {
		if l.profile.isFast() || e.Kind != op.OpLetter {
			continue
		}
		for _, t := range l.sent {
			if t.letter == e && (e.withdrawn || t.recalled) {
				m.emit(Drop{Link: l.id, Transfer: t.number})
			}
		}
	}
}

func (in Elsewhere) apply(m *Machine) {
	others := make(map[fusion.Site]bool, len(in.Sites))
	for _, s := range in.Sites {
		others[s] = true
	}
	if !maps.Equal(others, m.reachedElsewhere) {
		m.reachedElsewhere = others
		m.requeue()
	}
}

// leftToOtherNode reports whether a letter is left to another node of this site, which has a faster link.
func (m *Machine) leftToOtherNode(l *link, e *queuedLetter) bool {
	return l.profile.isThin() && m.reachedElsewhere[e.Dest] && !e.flashOrAbove()
}

// thinAliveFor is how long a thin link counts as working after something was heard on it.
const thinAliveFor = time.Hour

// reachable reports whether the neighbour is reachable. On a thin link that means that it was heard lately,
// and nothing is overdue since: neither an acknowledgement, nor a letter that a modem keeps repeating.
func (m *Machine) reachable(l *link) bool {
	if l.profile.isFast() {
		return l.ready && !l.mute
	}
	silent := l.profile.Period == 0 && l.stall > 0 && m.now.Sub(l.heardAt) >= l.stall
	return !l.ackOverdue && !l.hearing.Silent && !silent && !l.heardAt.IsZero() && m.now.Sub(l.heardAt) < thinAliveFor
}
