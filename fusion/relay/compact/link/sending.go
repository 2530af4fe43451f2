package link

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// A message in transfer occupies one of a few slots; a parity bit tells it from the slot's previous message.
// The receiver reports which fragments have arrived, by itself or when the sender polls.
// While the other end is unknown, or has missed maxMisses attempts, only hellos are sent.

// fragment is the state of one of our fragments.
type fragment struct {
	first, latest uint64 // numbers of the frames that sent it; 0: never
	arrived, lost bool
}

// outgoing is a message that we send.
type outgoing struct {
	id               uint64
	level            fusion.Precedence
	order            uint64 // lower is older
	data             []byte
	fragments        []fragment
	transfer         transferID
	firstUnconfirmed int       // the first fragment that isn't confirmed
	firstUnsent      int       // the first fragment that was never sent
	pollAt           time.Time // when to ask how much has arrived
}

// nextIndex returns the next fragment to send. Ok is false if there is none, or it must wait for a report.
func (o *outgoing) nextIndex(maxInFlight int) (index int, ok bool) {
	for i := o.firstUnconfirmed; i < o.firstUnsent; i++ {
		if o.fragments[i].lost && !o.fragments[i].arrived {
			return i, true
		}
	}
	return o.firstUnsent, o.firstUnsent < len(o.fragments) && o.firstUnsent < o.firstUnconfirmed+maxInFlight
}

// pendingFrame is a frame, with a function to call when it is sent. sentAt is when its last octet leaves.
type pendingFrame struct {
	frame  frame
	onSent func(sentAt time.Time)
}

// outOfContact reports whether hellos have yet to be exchanged, or the other end has stopped answering.
func (m *Machine) outOfContact() bool { return !m.up || m.misses >= maxMisses }

// choose returns what is sent next.
func (m *Machine) choose(now time.Time) (pendingFrame, bool) {
	if m.owesHello {
		return m.helloFrame(now), true
	}
	if m.outOfContact() {
		if m.Idle() || now.Before(m.helloAt) {
			return pendingFrame{}, false
		}
		return m.helloFrame(now), true
	}
	reportDue, pollDue := m.reportDue(), len(m.overdue(now)) > 0
	// Flash overtakes reports and polls, but holds a report back for only a few frames.
	if (!reportDue && !pollDue) || m.flashSinceReport < maxFlashBeforeReport {
		if s, ok := m.nextFragment(fusion.Flash); ok {
			return s, true
		}
	}
	switch {
	case reportDue:
		return m.report(), true
	case pollDue:
		return m.pollFrame(now), true
	}
	return m.nextFragment(fusion.Routine)
}

// Due returns when Next will have something to send if nothing else happens. Ok is false if never.
func (m *Machine) Due(now time.Time) (at time.Time, ok bool) {
	if at, ok = m.dueFullDuplex(now); !ok || !m.cfg.HalfDuplex {
		return at, ok
	}
	// Half duplex: wait until the other end's turn has run out, or until we may take the free channel.
	switch t := &m.turn; {
	case t.owner == theirs && t.deadline.After(at):
		at = t.deadline
	case t.owner == nobody && t.notBefore.After(at):
		at = t.notBefore
	}
	return at, true
}

// dueFullDuplex is Due without the turns of half duplex.
func (m *Machine) dueFullDuplex(now time.Time) (at time.Time, ok bool) {
	if m.owesHello {
		return now, true
	}
	if m.outOfContact() {
		return later(m.helloAt, now), !m.Idle()
	}
	if _, ok := m.choose(now); ok {
		return now, true
	}
	for _, o := range m.active {
		if !ok || o.pollAt.Before(at) {
			at, ok = o.pollAt, true
		}
	}
	return later(at, now), ok
}

func later(a, b time.Time) time.Time {
	if a.Before(b) {
		return b
	}
	return a
}

// helloFrame returns a hello, which has the random numbers (epochs) that identify both ends' present runs.
// While we are out of contact, it asks for an answer and counts as an attempt.
func (m *Machine) helloFrame(now time.Time) pendingFrame {
	wantsAnswer := m.outOfContact()
	return pendingFrame{frame{kind: hello, epoch: m.cfg.Epoch, peerEpoch: m.peerEpoch, wantsAnswer: wantsAnswer},
		func(sentAt time.Time) {
			m.owesHello = false
			if wantsAnswer {
				m.noteAttempt(sentAt)
			}
		}}
}

// noteAttempt counts an attempt to reach the other end, and schedules the next one. In half duplex it is
// counted when the turn is over.
func (m *Machine) noteAttempt(sentAt time.Time) {
	if !m.cfg.HalfDuplex {
		m.misses++
	}
	m.helloAt = sentAt.Add(m.backoff())
}

// nextFragment returns the most urgent fragment that can be sent, of a message with at least that precedence.
func (m *Machine) nextFragment(lowest fusion.Precedence) (pendingFrame, bool) {
	if m.cfg.WholeMessages { // a message that has begun goes first, whatever its precedence
		for _, o := range m.active {
			if i, ok := o.nextIndex(m.maxInFlight); ok && o.firstUnsent > 0 && o.firstUnsent < len(o.fragments) {
				return m.fragmentFrame(o, i), true
			}
		}
	}
	at := 0
	for level := fusion.FlashOverride; level <= lowest; level++ {
		for ; at < len(m.active) && m.active[at].level == level; at++ {
			if i, ok := m.active[at].nextIndex(m.maxInFlight); ok {
				return m.fragmentFrame(m.active[at], i), true
			}
		}
		if len(m.queue[level]) > 0 && m.hasSlot(level) {
			return m.fragmentFrame(m.queue[level][0], 0), true
		}
	}
	return pendingFrame{}, false
}

// hasSlot reports whether there is a slot for a message of that level.
func (m *Machine) hasSlot(level fusion.Precedence) bool {
	if level <= fusion.Flash {
		return len(m.active) < slots
	}
	return len(m.active) < slots-reservedSlots
}

// fragmentFrame returns the frame with fragment i. Nothing changes until that frame is sent.
func (m *Machine) fragmentFrame(o *outgoing, i int) pendingFrame {
	f := frame{kind: data, last: i == len(o.fragments)-1, index: uint8(i), transferID: o.transfer}
	isNew := !slices.Contains(m.active, o)
	if isNew {
		f.transferID = m.freeSlot()
	}
	f.data = o.data[i*fragmentSize : min((i+1)*fragmentSize, len(o.data))]
	return pendingFrame{f, func(sentAt time.Time) {
		if isNew {
			m.begin(o, f.transferID)
		}
		m.seq++
		x := &o.fragments[i]
		if x.first == 0 {
			x.first = m.seq
		} else {
			m.stats.Again++
		}
		x.latest, x.lost = m.seq, false
		o.firstUnsent = max(o.firstUnsent, i+1)
		o.pollAt = sentAt.Add(m.answerTime())
		// Count the frames that have overtaken a report that is due.
		m.flashSinceReport++
		if !m.reportDue() {
			m.flashSinceReport = 0
		}
	}}
}

// freeSlot returns the slot for a new message.
func (m *Machine) freeSlot() transferID {
	s := m.nextSlot
	for m.used[s] {
		s = (s + 1) % slots
	}
	return transferID{s, m.parity[s]}
}

// begin moves a message from the queue into a slot. m.active stays sorted: the most urgent and oldest first.
func (m *Machine) begin(o *outgoing, p transferID) {
	m.queue[o.level] = m.queue[o.level][1:]
	o.transfer = p
	m.used[p.slot], m.nextSlot = true, (p.slot+1)%slots
	at, _ := slices.BinarySearchFunc(m.active, o, func(a, b *outgoing) int {
		if a.level != b.level {
			return int(a.level) - int(b.level)
		}
		return int(int64(a.order) - int64(b.order))
	})
	m.active = slices.Insert(m.active, at, o)
}

// overdue returns the messages that have been sent and not reported on for too long.
func (m *Machine) overdue(now time.Time) (due []*outgoing) {
	for _, o := range m.active {
		if _, more := o.nextIndex(m.maxInFlight); !more && !now.Before(o.pollAt) {
			due = append(due, o)
		}
	}
	return due
}

// pollFrame returns a frame that asks how much of the overdue messages has arrived.
func (m *Machine) pollFrame(now time.Time) pendingFrame {
	f, due := frame{kind: poll}, m.overdue(now)
	for _, o := range due {
		f.polled = append(f.polled, o.transfer)
	}
	return pendingFrame{f, func(sentAt time.Time) {
		m.seq++
		m.pollSeq = m.seq
		m.noteAttempt(sentAt)
		for _, o := range due {
			o.pollAt = m.helloAt // noteAttempt has just set this to the end of the back-off
		}
		m.flashSinceReport = 0
	}}
}

// pollAll makes the next frame ask about everything that is being sent.
func (m *Machine) pollAll(now time.Time) {
	for _, o := range m.active {
		o.pollAt = now
	}
}

// handleReport processes a report.
func (m *Machine) handleReport(now time.Time, f *frame) {
	// Missing fragments with a frame number below lostBefore are lost, because the path keeps order.
	lostBefore := uint64(0)
	switch {
	case m.cfg.HalfDuplex:
		lostBefore = m.seq + 1 // nothing of ours was on its way while the other end was sending
	case f.kind == answer: // the report answers our last poll
		lostBefore = m.pollSeq
	}
	var reported []*outgoing
	var reportedBases []int
	for i := range f.entries {
		e := &f.entries[i]
		at := slices.IndexFunc(m.active, func(o *outgoing) bool { return o.transfer == e.transferID })
		if at < 0 {
			continue
		}
		o := m.active[at]
		// The entry has the first fragment that the receiver lacks, but only modulo 256.
		reportedBase := unwrapIndex(o.firstUnconfirmed, e.base)
		if !e.complete && reportedBase > o.firstUnsent { // it claims fragments that we never sent
			continue
		}
		lostBefore = max(lostBefore, o.markArrived(e, reportedBase))
		if o.firstUnconfirmed == len(o.fragments) {
			m.finish(at)
			continue
		}
		reported, reportedBases = append(reported, o), append(reportedBases, reportedBase)
	}
	for i, o := range reported {
		o.markLost(reportedBases[i], lostBefore)
		o.pollAt = now.Add(m.answerTime())
	}
}

// markArrived marks the fragments that have arrived, and returns the latest frame that is known to have
// arrived.
func (o *outgoing) markArrived(e *entry, reportedBase int) (latest uint64) {
	for i := o.firstUnconfirmed; i < o.firstUnsent; i++ {
		x := &o.fragments[i]
		if x.arrived || !e.has(i-reportedBase) {
			continue
		}
		x.arrived = true
		if x.first == x.latest { // if it was sent twice, nobody knows which one arrived
			latest = max(latest, x.latest)
		}
	}
	for o.firstUnconfirmed < o.firstUnsent && o.fragments[o.firstUnconfirmed].arrived {
		o.firstUnconfirmed++
	}
	return latest
}

// markLost marks fragments as lost if a report lacks them although a later frame has arrived. A report
// describes at most window fragments, from reportedBase on.
func (o *outgoing) markLost(reportedBase int, lostBefore uint64) {
	for i := o.firstUnconfirmed; i < min(o.firstUnsent, reportedBase+window); i++ {
		x := &o.fragments[i]
		x.lost = x.lost || (!x.arrived && x.latest < lostBefore)
	}
}

// finish frees the slot of m.active[at], which has arrived completely.
func (m *Machine) finish(at int) {
	o := m.active[at]
	m.active = slices.Delete(m.active, at, at+1)
	m.used[o.transfer.slot] = false
	m.parity[o.transfer.slot] ^= 1
	m.octets -= len(o.data)
	m.done = append(m.done, o.id)
}

// restart begins all unacknowledged messages again, because the other end has forgotten its part of them.
func (m *Machine) restart() {
	for _, o := range slices.Backward(m.active) {
		clear(o.fragments)
		o.firstUnconfirmed, o.firstUnsent, o.pollAt = 0, 0, time.Time{}
		m.queue[o.level] = slices.Insert(m.queue[o.level], 0, o)
	}
	m.active, m.parity, m.used = nil, [slots]uint8{}, [slots]bool{}
}
