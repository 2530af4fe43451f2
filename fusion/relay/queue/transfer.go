package queue

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/op"
)

// A transfer is one letter's bundle on one link. The neighbour answers it with "taken" or "refused"; the
// destination acknowledges the letter later. A level is a precedence as an index, the most urgent first.
// A link that isn't thin is fast. Handed tells the caller that a letter now counts as with the neighbour.

func (in Room) apply(m *Machine) {
	if l := m.link(in.Link); l != nil {
		l.hasRoom, l.fullLevels = true, in.Full
	}
}

func (l *link) queueControl(f *frame) { l.controlFrames = append(l.controlFrames, f) }

// sendNext sends a link's next frame if the link has room: answers first, then the most urgent transfer.
func (m *Machine) sendNext(l *link) {
	if !l.hasRoom || l.streams || (m.gathering && l.profile.isThin()) {
		return
	}
	if len(l.controlFrames) > 0 {
		m.send(l, fusion.FlashOverride, l.controlFrames[0])
		l.controlFrames = l.controlFrames[1:]
		return
	}
	if !l.ready { // the neighbour's first frame, its Hello, hasn't come
		return
	}
	levelsWithRoom := levels - min(l.fullLevels, levels) // the least urgent levels fill up first
	for level := range levelsWithRoom {
		t := l.current[level]
		if t == nil {
			t = m.startTransfer(l, level)
		}
		p := fusion.Precedence(level)
		if p == fusion.Routine && len(l.locations.unsent) > 0 { // locations are rationed, so they can go first
			m.send(l, p, l.nextLocationsFrame())
			return
		}
		if t == nil {
			// No letter waits at this level, so a piece of an attachment or a recording may go.
			if u := m.nextUpload(l, p); u != nil {
				if f := m.nextChunkFrame(l, u); f != nil {
					m.send(l, p, f)
					return
				}
			}
			continue
		}
		if t.letter.withdrawn {
			l.endTransfer(t)
			m.send(l, p, &frame{kind: dropFrame, transfer: t.number})
			return
		}
		m.send(l, p, l.nextDataFrame(t))
		if t.offset == len(t.data) {
			m.sentCompletely(l, t)
		}
		return
	}
}

func (m *Machine) send(l *link, p fusion.Precedence, f *frame) {
	l.hasRoom = false
	if l.profile.Bundles {
		m.emit(Send{Link: l.id, Level: p, Bundle: f.bundle()})
	} else {
		urgent := (f.kind == dataFrame || f.kind == letterFrame) && p.Above(fusion.Immediate)
		m.emit(Send{Link: l.id, Level: p, Data: f.append(nil), Urgent: urgent})
	}
}

// startTransfer starts the next transfer of a level.
func (m *Machine) startTransfer(l *link, level int) *outgoing {
	urgent := fusion.Precedence(level).Above(fusion.Immediate)
	window := maxUnanswered
	if bearer.IsForeign(l.neighbour) {
		window = min(window, foreignWindow)
	}
	for len(l.queue[level]) > 0 && (urgent || len(l.sent) < window) {
		entry := l.queue[level][0]
		l.queue[level] = l.queue[level][1:]
		letter := entry.letter
		if !entry.stillQueued() {
			continue
		}
		letter.queuedOn = without(letter.queuedOn, l)
		l.count(-1, letter)
		if !letter.Ends.IsZero() && !m.now.Before(letter.Ends) {
			m.withdraw(letter)
			continue
		}
		data, bare, err := m.load(l, letter)
		if err != nil {
			m.unqueue(letter)
			letter.retryAt = m.now.Add(shortRetry)
			continue
		}
		if data == nil { // the letter no longer exists
			m.withdraw(letter)
			continue
		}
		l.lastNumber++
		t := &outgoing{number: l.lastNumber, letter: letter, level: level, data: data, digest: digestOf(data),
			bare: bare}
		if have := l.peerPartials[t.digest]; !bare && have < uint64(len(data)) {
			t.offset = int(have) // resume where an earlier link broke off
		}
		letter.activeOn = append(letter.activeOn, l)
		l.current[level] = t
		m.scheduleAcks(l, letter) // on a thin link, waiting acknowledgements go along with other letters
		return t
	}
	return nil
}

// foreignWindow limits the unanswered bundles at a foreign node, except flash and above. Such nodes handle
// bundles one by one, and one such program (HDTN) reads nothing meanwhile. So the next flash waits for all
// of them.
const foreignWindow = 16

func without(list []*link, l *link) []*link {
	return slices.DeleteFunc(list, func(x *link) bool { return x == l })
}

func digestOf(data []byte) Digest {
	sum := sha256.Sum256(data)
	return Digest(sum[:len(Digest{})])
}

// nextDataFrame returns the next frame of a transfer.
func (l *link) nextDataFrame(t *outgoing) *frame {
	f := &frame{kind: dataFrame, transfer: t.number, first: !t.began, digest: t.digest, total: uint64(len(t.data)),
		offset: uint64(t.offset)}
	n := len(t.data) - t.offset
	if t.bare {
		f.kind = letterFrame
	} else if !l.profile.Bundles {
		n = min(n, l.profile.Frame-frameOverhead)
	}
	f.data = t.data[t.offset : t.offset+n]
	t.offset += n
	t.began = true
	return f
}

// sentCompletely makes a transfer wait for the neighbour's answer or, on a thin link, until it has left the
// device. On other one-way links neither comes, so the transfer ends here.
func (m *Machine) sentCompletely(l *link, t *outgoing) {
	l.current[t.level] = nil
	if !l.profile.OneWay || l.profile.isThin() {
		if len(l.sent) == 0 { // idle time doesn't count as a stall
			l.progressAt = m.now
		}
		t.sentAt = m.now
		l.sent[t.number] = t
		return
	}
	t.letter.activeOn = without(t.letter.activeOn, l)
	m.sentUnconfirmed(l, t.letter)
	if l.profile.blind() { // it carries whole bundles, and nobody confirms them
		m.sentBlind(l, t.letter)
	}
}

// sentUnconfirmed handles a letter that was sent on a link where nobody confirms what arrives.
func (m *Machine) sentUnconfirmed(l *link, e *queuedLetter) {
	m.awaitAck(l, e)
	// Acknowledgements and other sites' letters count as handed over after blindTries, and an acknowledgement
	// on a thin link at once. All other letters are repeated without limit.
	isAck := e.Kind == op.AckLetter
	triedEnough := e.tries >= blindTries && (isAck || e.Author != m.cfg.Self)
	ackOnThinLink := isAck && l.profile.isThin()
	if !e.withdrawn && (triedEnough || ackOnThinLink) {
		m.emit(Handed{Key: e.Key, Neighbour: l.neighbour})
	}
}

// blindTries is how often links without answers repeat a letter that its author would repeat anyway. That
// takes about half an hour.
const blindTries = 6

// awaitAck makes a letter that was sent to a neighbour wait until it is acknowledged end to end, or due to be
// sent again.
func (m *Machine) awaitAck(l *link, e *queuedLetter) {
	if e.withdrawn {
		return
	}
	// After a thin link the letter stays in the other links' queues, because nobody confirms thin transfers.
	if l.profile.isFast() {
		m.unqueue(e)
	}
	wait := max(m.retryAfter(l, e), m.answerTime(l, e))
	e.retryAt, e.waitsForThin = m.now.Add(wait), l.profile.isThin()
	if l.profile.isFast() {
		e.handedTo, e.lastUnconfirmed, e.refusals = l.neighbour, Choice{}, 0
	} else {
		e.lastUnconfirmed = Choice{Neighbour: l.neighbour, Bearer: l.profile.Name, Link: l.id,
			Expected: l.profile.Delay}
	}
	m.countTry(l, e)
}

// urgentRetry is the longest wait before flash is sent again, to a neighbour that said "later" or whose thin
// link worked within the last hour.
const urgentRetry = 4 * time.Minute

// nonUrgentRetry is the longest wait for other letters after a neighbour said "later". It can't tell us when
// it has room again.
const nonUrgentRetry = 15 * time.Minute

// maxDoublings keeps an exponential back-off from overflowing.
const maxDoublings = 20

// retryAfter returns how long a letter waits before it is sent again. The wait doubles with each try.
func (m *Machine) retryAfter(l *link, e *queuedLetter) time.Duration {
	longest := maxRetry
	if l.profile.isThin() && e.flashOrAbove() && !m.isHopeless(e) && m.now.Sub(l.heardAt) < thinAliveFor {
		longest = urgentRetry
	}
	return min(firstRetry<<min(e.tries, maxDoublings), longest)
}

func (in Received) apply(m *Machine) {
	l := m.link(in.Link)
	if l == nil {
		return
	}
	f, ok := frameOf(in.Bundle), true
	if in.Data != nil {
		f, ok = parseFrame(in.Data)
	}
	if !ok {
		m.breakLink(l, "a frame that cannot be read")
		return
	}
	if len(l.controlFrames) > maxControlFrames {
		l.controlFrames, l.ready = nil, false
		m.breakLink(l, "it asks and does not listen")
		return
	}
	m.noteHeard(l.neighbour)
	l.heardAt, l.ackOverdue = m.now, false
	if f.kind == takenFrame || f.kind == refusedFrame {
		delete(l.unansweredChunks, f.transfer)
		m.noteProbeAnswer(l, f.transfer)
	}
	switch f.kind {
	case helloFrame:
		m.handleHello(l, f)
	case dataFrame:
		m.handleData(l, f)
	case letterFrame:
		m.handleLetterFrame(l, f)
	case takenFrame:
		if t := l.sent[f.transfer]; t != nil {
			l.endTransfer(t)
			if l.progressAt = m.now; l.minority { // only the answers of the site's majority count
				return
			}
			m.awaitAck(l, t.letter)
			t.letter.sentAt = time.Time{} // sentAt is only for unconfirmed letters
			m.startSilenceTimer(t.letter) // a site behind a foreign node now owes us an acknowledgement
			if !t.letter.withdrawn {      // else a newer one replaced it, which the neighbour doesn't have
				m.emit(Handed{Key: t.letter.Key, Neighbour: l.neighbour})
			}
		}
	case refusedFrame:
		m.handleRefused(l, f)
	case dropFrame:
		delete(l.incoming, f.transfer)
	case requestFrame:
		m.handleRequest(l, f)
	case locationsFrame:
		m.handleLocations(l, f)
	case chunkFrame:
		if f.transfer == clockTransfer {
			m.emit(ClockNote{l.id, l.neighbour, f.data})
			return
		}
		m.handleChunk(l, f)
	case unavailableFrame:
		m.handleUnavailable(l, f)
	case stopFrame:
		// Special transfer numbers in a stopFrame announce the neighbour's quorum and the forms that it reads.
		m.hearQuorum(l, f.transfer)
		l.readsLetterFrames = l.readsLetterFrames || (f.transfer == letterFramesTransfer && !l.profile.dataOnly())
		l.readsDeflated = l.readsDeflated || (f.transfer == deflateTransfer && !l.profile.dataOnly())
		if u := l.findUpload(f.transfer); u != nil {
			l.removeUpload(u)
		}
	}
}

func (m *Machine) breakLink(l *link, reason string) {
	m.brokenLinks++
	m.emit(Break{Link: l.id, Reason: reason})
}

func (m *Machine) handleHello(l *link, f frame) {
	if l.ready || f.site != l.neighbour {
		m.breakLink(l, fmt.Sprintf("a Hello of site %d", f.site))
		return
	}
	l.ready = true
	for _, h := range f.partials {
		l.peerPartials[h.digest] = h.have
	}
	m.updateMinorities()
	m.emit(Met{Link: l.id, Neighbour: l.neighbour})
}

// handleRefused postpones a letter that a neighbour refused. The neighbour has dropped its partial transfer
// too.
func (m *Machine) handleRefused(l *link, f frame) {
	t := l.sent[f.transfer]
	for _, c := range l.current {
		if c != nil && c.number == f.transfer {
			t = c
		}
	}
	if t == nil {
		return
	}
	l.endTransfer(t)
	delete(l.peerPartials, t.digest)
	if t.letter.withdrawn {
		return
	}
	// A thin link refuses what is too large for it, but others may carry it.
	t.letter.waitsForThin = l.profile.isThin()
	if !t.letter.waitsForThin {
		m.unqueue(t.letter)
		t.letter.lastUnconfirmed = Choice{} // it is sent again before a thin link could bring an answer
	}
	wait := maxRetry
	if f.later {
		wait = m.delayAfterRefusal(t.letter)
	}
	t.letter.retryAt = m.now.Add(wait)
}

// delayAfterRefusal returns how long a letter waits after a neighbour said "later". The wait doubles each
// time, because what the neighbour lacks may come in a moment or in hours.
func (m *Machine) delayAfterRefusal(e *queuedLetter) time.Duration {
	longest := nonUrgentRetry
	if e.flashOrAbove() {
		longest = min(longest, urgentRetry)
	}
	e.refusals++
	return min(shortRetry<<min(e.refusals-1, maxDoublings), longest)
}

// handleData handles a piece of a transfer.
func (m *Machine) handleData(l *link, f frame) {
	transfer := l.incoming[f.transfer]
	if f.first {
		badSize := f.total > maxBundle || f.total == 0 || f.offset >= f.total
		if transfer != nil || l.countIncomplete() >= maxInbound || badSize {
			m.breakLink(l, "a transfer that is too large, or one too many")
			return
		}
		transfer = m.openIncoming(l, f)
		if transfer == nil {
			l.refuse(f.transfer)
			return
		}
		l.incoming[f.transfer] = transfer
	}
	switch {
	case transfer == nil:
		return // the transfer was dropped or refused while this was on its way
	case transfer.complete || f.offset != uint64(len(transfer.data)) || len(transfer.data)+len(f.data) > transfer.total:
		m.breakLink(l, "a piece that does not fit")
		return
	}
	transfer.data = append(transfer.data, f.data...)
	if len(transfer.data) < transfer.total {
		return
	}
	bundle, readable := inflate(transfer.data)
	if digestOf(transfer.data) != transfer.digest || !readable {
		delete(l.incoming, f.transfer)
		l.refuse(f.transfer)
		return
	}
	transfer.complete = true
	m.emit(Arrived{Link: l.id, Transfer: f.transfer, Neighbour: l.neighbour, Bundle: bundle,
		Bare: f.kind == letterFrame})
	transfer.data = nil
}

// refuse tells the neighbour that a transfer failed, if the link carries answers.
func (l *link) refuse(transfer uint64) {
	if l.profile.answersBundles() {
		l.queueControl(&frame{kind: refusedFrame, transfer: transfer, later: true})
	}
}

// countIncomplete counts the incomplete incoming transfers.
func (l *link) countIncomplete() int {
	n := 0
	for _, p := range l.incoming {
		if !p.complete {
			n++
		}
	}
	return n
}

// openIncoming begins an incoming transfer, or resumes one. It returns nil if we don't have the beginning
// that the sender relies on.
func (m *Machine) openIncoming(l *link, f frame) *incoming {
	if p := m.takePartial(l.neighbour, f.digest, int(f.offset)); p != nil && p.total == int(f.total) && f.offset > 0 {
		return p
	}
	if f.offset > 0 {
		return nil
	}
	return &incoming{digest: f.digest, total: int(f.total)}
}

func (in Taken) apply(m *Machine) {
	m.answerTransfer(in.Link, frame{kind: takenFrame, transfer: in.Transfer})
}

func (in Reject) apply(m *Machine) {
	m.answerTransfer(in.Link, frame{kind: refusedFrame, transfer: in.Transfer, later: in.Later})
}

func (m *Machine) answerTransfer(id LinkID, f frame) {
	l := m.link(id)
	if l == nil {
		return
	}
	if p := l.incoming[f.transfer]; p == nil || !p.complete {
		return
	}
	delete(l.incoming, f.transfer)
	if l.profile.answersBundles() {
		l.queueControl(&f)
	}
}
