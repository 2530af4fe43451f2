package queue

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
)

// A Beidou card or a radio net sends one stream of packets for all its neighbours. The Machine gives its links nothing
// by Send. Instead the stream asks for a Slot when the device may send, and reports what it has packed by PacketSent.

const (
	slotLetters = 24 // that are offered for one packet
	hubAckWait  = 5  // periods for which a hub's acknowledgements wait for a packet that takes them along
	netAckWait  = 20 * time.Second
	ackPatient  = 4 // periods after which an acknowledgement that is due passes plain words
)

// Ticket names a letter on one link.
type Ticket struct {
	Link LinkID
	Key  Key
	// Order tells it from another letter with that key, such as an earlier acknowledgement.
	Order uint64
}

// Waiting is a letter that a stream may send.
type Waiting struct {
	Tickets []Ticket // several if a broadcast can serve them
	Lane    fusion.Precedence
	Words   bool      // somebody waits for it: it isn't a count or a state
	Leads   bool      // as in op.Claim
	Since   time.Time // when it was queued first
	Tries   int       // how often it has left, not counting copies
	IsCopy  bool

	Known   op.Known
	Readers *tree.Set // the sites that may read it; nil: any member of the tree
}

// WaitingAck is an acknowledgement that a stream may add to a packet.
type WaitingAck struct {
	Ticket
	Lane    fusion.Precedence
	Due     time.Time // from then on it is worth a packet of its own
	Overdue time.Time // from then on it goes before plain words, or the neighbour would repeat without end
}

// Slot is what a device's next packet may carry.
type Slot struct {
	Letters []Waiting // in the order in which they go
	Acks    []WaitingAck
}

// Slot returns the head of the line of some links of one device.
func (m *Machine) Slot(ids []LinkID) (s Slot) {
	var links []*link
	for _, id := range ids {
		if l := m.link(id); l != nil && l.streams {
			links = append(links, l)
			s.Acks = m.appendAcks(s.Acks, l)
		}
	}
	slices.SortStableFunc(s.Acks, func(a, b WaitingAck) int { return a.Due.Compare(b.Due) })
	for _, x := range m.line(links, slotLetters) {
		s.Letters = append(s.Letters, m.waitingOf(x))
	}
	return s
}

func (l *link) ticket(e *queuedLetter) Ticket { return Ticket{l.id, e.Key, e.order} }

func (m *Machine) waitingOf(x inLine) Waiting {
	e := x.first()
	w := Waiting{Lane: x.lane, Words: e.rank.class <= op.Words, Since: e.offeredAt, Tries: e.tries, IsCopy: true,
		Known: op.Known{Sender: true, Group: true, Subject: true}, Readers: new(tree.Set)}
	if e.claim != nil {
		if *w.Readers, w.Leads = e.claim.Readers, e.claim.Leads; e.claim.Public {
			w.Readers = nil
		}
	}
	for _, p := range x.all {
		w.Tickets, w.IsCopy = append(w.Tickets, p.link.ticket(p.letter)), w.IsCopy && p.isCopy
		if len(x.all) == 1 || !m.seemsDead(p.link) { // a dead site gets its names with a repetition
			known := m.definitions.known(p.letter)
			w.Known.Sender, w.Known.Group = w.Known.Sender && known.Sender, w.Known.Group && known.Group
		}
		w.Known.Subject = w.Known.Subject && p.letter.rank.class == op.News
	}
	return w
}

func (m *Machine) appendAcks(acks []WaitingAck, l *link) []WaitingAck {
	for _, x := range l.acks {
		if !x.stillQueued() {
			continue
		}
		a := WaitingAck{Ticket: l.ticket(x.letter), Lane: l.level(x.letter), Due: l.acksSince}
		switch {
		case x.letter.flashOrAbove():
		case m.isHub(l):
			a.Due = a.Due.Add(hubAckWait * l.profile.Period)
		case l.profile.Period == 0:
			a.Due = a.Due.Add(netAckWait)
		}
		if a.Overdue = a.Due.Add(ackPatient * max(l.profile.Period, netAckWait)); m.isHub(l) {
			a.Overdue = a.Overdue.Add(hubAckWait * l.profile.Period)
		}
		acks = append(acks, a)
	}
	return acks
}

// The inputs of a stream.
type (
	// PacketSent says that a link's device has sent a packet.
	PacketSent struct {
		Link   LinkID
		Left   []Ticket       // letters that have left with it
		Pieces map[Ticket]int // letters that need so many further packets
	}
	// Unfit says that a letter is too large for a stream, or can't be read. Other links may carry it.
	Unfit struct{ Ticket }
	// Needless says that a letter counts as sent, since it says nothing.
	Needless struct{ Ticket }
)

// find returns nil for a ticket whose letter or link is gone.
func (m *Machine) find(t Ticket) (*link, *queuedLetter) {
	if l, e := m.link(t.Link), m.letters[t.Key]; l != nil && e != nil && e.order == t.Order {
		return l, e
	}
	return nil, nil
}

func (in PacketSent) apply(m *Machine) {
	if l := m.link(in.Link); l != nil {
		l.leftAt = m.now
		m.noteProgress(l)
	}
	for t, n := range in.Pieces {
		if _, e := m.find(t); e != nil {
			e.piecesLeft = n
		}
	}
	for _, t := range in.Left {
		if l, e := m.find(t); e != nil {
			m.leaveStream(l, e)
		}
	}
}

func (m *Machine) leaveStream(l *link, e *queuedLetter) {
	if e.piecesLeft = 0; e.Kind == op.AckLetter {
		l.acksSince = time.Time{}
	} else if m.unanswered(l) {
		l.probeAt = m.now.Add(probePause * max(l.profile.Period, netAckWait))
	}
	if !l.takeOut(e) {
		m.copyLeft(l, e)
		return
	}
	m.depart(l, e)
	m.planCopies(l, e)
}

// takeOut removes a letter from one link's queue, and reports whether it was there.
func (l *link) takeOut(e *queuedLetter) bool {
	if !slices.Contains(e.queuedOn, l) {
		return false
	}
	list := &l.queue[l.level(e)]
	if e.Kind == op.AckLetter {
		list = &l.acks
	}
	if i := slices.IndexFunc(*list, func(x queueEntry) bool { return x.letter == e && x.stillQueued() }); i >= 0 {
		*list = slices.Delete(*list, i, i+1)
	}
	l.count(-1, e)
	e.queuedOn = without(e.queuedOn, l)
	return true
}

func (in Unfit) apply(m *Machine) {
	if l, e := m.find(in.Ticket); e != nil {
		l.dropCopies(e)
		if l.takeOut(e) {
			e.waitsForThin, e.retryAt = true, m.now.Add(maxRetry)
		}
	}
}

func (in Needless) apply(m *Machine) {
	if l, e := m.find(in.Ticket); e != nil && l.takeOut(e) {
		m.sentUnconfirmed(l, e)
	}
}

// tidy drops stale entries. Other links lose them as they send, but a stream only looks at its queues.
func (l *link) tidy() {
	isStale := func(x queueEntry) bool { return !x.stillQueued() }
	for lane, q := range l.queue {
		if len(q) > 2*l.queued[lane].Count {
			l.queue[lane] = slices.DeleteFunc(q, isStale)
		}
	}
	l.copies = slices.DeleteFunc(l.copies, func(c plannedCopy) bool { return !c.wanted() })
	if l.acks = slices.DeleteFunc(l.acks, isStale); len(l.acks) == 0 {
		l.acksSince = time.Time{}
	}
}

// streamChanged is the input that says that a link's neighbour was upgraded, or has gone back.
type streamChanged struct {
	link    LinkID
	streams bool
}

func (in streamChanged) apply(m *Machine) {
	l := m.link(in.link)
	for _, e := range m.letters {
		m.unqueue(e) // the link counts its letters by its kind
	}
	l.streams, l.copies = in.streams, nil
	m.requeue()
}

// ReadsRecords reports whether a neighbour's release reads the records of package record.
func ReadsRecords(r Record, s fusion.Site) bool {
	reads, _ := state.Find(r, (*state.View).ReadsRecords, s)
	return reads
}
