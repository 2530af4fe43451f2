package thin

import (
	"cmp"
	"crypto/ecdh"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/queue"
)

// StreamConfig configures a Stream.
type StreamConfig struct {
	Key    op.Signer
	Box    *ecdh.PrivateKey // the site's, from which its net keys are derived
	Record queue.Record
	Slot   func([]queue.LinkID) queue.Slot
	Bundle func(queue.Key) ([]byte, error)
	Tell   func(queue.Input)
	// Number is that of the first long unit. It is random, so that pieces from before a restart seldom match.
	Number uint8
}

// StreamLink is one of a device's links.
type StreamLink struct {
	ID      queue.LinkID
	Pair    *Pair
	Profile bearer.Profile
	Packet  int // the largest, in octets
}

// Stream fills the packets of one Beidou card or radio net with records for any of its neighbours. It keeps no queue: a
// packet is made from the head of the line when the device may send. Not safe for concurrent use.
type Stream struct {
	cfg       StreamConfig
	links     []*StreamLink // sorted by neighbour
	notes     []note
	lastNote  uint64
	transfers []*transfer // the latest last
	atDevice  []*Outgoing
	freeAt    time.Time // a card's next slot
}

// Outgoing is a packet for the device.
type Outgoing struct {
	Link  queue.LinkID // by which it is sent
	Data  []byte
	Level fusion.Precedence
	ToAll bool

	units []*unit
}

// note is a frame that the queue doesn't know.
type note struct {
	ticket queue.Ticket
	level  fusion.Precedence
	frame  []byte
}

// NewStream makes a Stream without links.
func NewStream(cfg StreamConfig) *Stream { return &Stream{cfg: cfg} }

// Add adds a link. The queue must know it, with queue.LinkUp.Streams.
func (s *Stream) Add(l StreamLink) {
	s.links = append(s.links, &l)
	slices.SortFunc(s.links, func(a, b *StreamLink) int { return cmp.Compare(a.Pair.cfg.Neighbour, b.Pair.cfg.Neighbour) })
}

// Remove removes a link.
func (s *Stream) Remove(id queue.LinkID) {
	s.links = slices.DeleteFunc(s.links, func(l *StreamLink) bool { return l.ID == id })
	s.notes = slices.DeleteFunc(s.notes, func(n note) bool { return n.ticket.Link == id })
}

func (s *Stream) link(id queue.LinkID) *StreamLink {
	if i := slices.IndexFunc(s.links, func(l *StreamLink) bool { return l.ID == id }); i >= 0 {
		return s.links[i]
	}
	return nil
}

// SendNote queues a frame that the queue doesn't know, in place of an earlier one with that number.
func (s *Stream) SendNote(link queue.LinkID, number uint64, level fusion.Precedence, frame []byte) {
	s.DropNote(link, number)
	s.lastNote++
	s.notes = append(s.notes, note{queue.Ticket{Link: link, Key: queue.Key{Seq: number}, Order: s.lastNote}, level, frame})
}

// DropNote takes a note back.
func (s *Stream) DropNote(link queue.LinkID, number uint64) {
	s.notes = slices.DeleteFunc(s.notes, func(n note) bool { return n.ticket.Link == link && n.ticket.Key.Seq == number })
}

// slot returns the head of the line, with each note behind the letters of its level.
func (s *Stream) slot() queue.Slot {
	ids := make([]queue.LinkID, len(s.links))
	for i, l := range s.links {
		ids[i] = l.ID
	}
	slot := s.cfg.Slot(ids)
	for _, n := range s.notes {
		at := slices.IndexFunc(slot.Letters, func(w queue.Waiting) bool { return w.Lane > n.level })
		if at < 0 {
			at = len(slot.Letters)
		}
		slot.Letters = slices.Insert(slot.Letters, at,
			queue.Waiting{Tickets: []queue.Ticket{n.ticket}, Lane: n.level, Words: n.level < fusion.Routine})
	}
	return slot
}

// gatherShare is the part of a period for which an idle card waits after a new letter. An order and its words, or a
// call for help and its caller's name, are written one after the other, and should share a packet.
const gatherShare = 60

// Next returns a packet, which is then with the device until Sent or TakenBack. A card has one at a time, and a radio
// one for each link. Without a packet it returns when to call it again, unless the queue changes before; zero: never.
func (s *Stream) Next(now time.Time) (_ *Outgoing, again time.Time) {
	if len(s.links) == 0 {
		return nil, time.Time{}
	}
	period := s.links[0].Profile.Period
	switch {
	case period > 0 && len(s.atDevice) > 0:
		return nil, time.Time{}
	case now.Before(s.freeAt) && s.freeAt.Sub(now) <= period: // otherwise the clock was set back
		return nil, s.freeAt
	}
	slot := s.slot()
	isReady := func(w queue.Waiting) bool { return now.Sub(w.Since).Abs() >= period/gatherShare }
	if len(slot.Letters) > 0 && !slices.ContainsFunc(slot.Letters, isReady) {
		return nil, slot.Letters[0].Since.Add(period / gatherShare)
	}
	p := s.fill(now, slot)
	if p != nil {
		s.atDevice = append(s.atDevice, p)
	} else if i := slices.IndexFunc(slot.Acks, func(a queue.WaitingAck) bool { return a.Due.After(now) }); i >= 0 {
		again = slot.Acks[i].Due
	}
	return p, again
}

// Outdated reports whether a packet should be taken back: nothing in it is needed, or something more urgent waits.
func (s *Stream) Outdated(p *Outgoing) bool {
	slot, isCard := s.slot(), len(s.links) > 0 && s.links[0].Profile.Period > 0
	needed := slices.ContainsFunc(slot.Acks, func(a queue.WaitingAck) bool { return p.has(a.Ticket) })
	for _, w := range slot.Letters {
		needed = needed || slices.ContainsFunc(w.Tickets, p.has)
		waitsForIt := func(t queue.Ticket) bool { return (isCard || t.Link == p.Link) && !s.isAtDevice(t) }
		if w.Lane < p.Level && slices.ContainsFunc(w.Tickets, waitsForIt) {
			return true
		}
	}
	return !needed
}

func (p *Outgoing) has(t queue.Ticket) bool {
	return slices.ContainsFunc(p.units, func(u *unit) bool { return slices.Contains(u.tickets, t) })
}

func (s *Stream) isAtDevice(t queue.Ticket) bool {
	return slices.ContainsFunc(s.atDevice, func(p *Outgoing) bool { return p.has(t) })
}

// TakenBack says that the device won't send a packet. Its letters stay in line.
func (s *Stream) TakenBack(p *Outgoing) {
	s.atDevice = slices.DeleteFunc(s.atDevice, func(x *Outgoing) bool { return x == p })
}

// Sent says that the device has sent a packet.
func (s *Stream) Sent(now time.Time, p *Outgoing) {
	s.TakenBack(p)
	sent := queue.PacketSent{Link: p.Link, Pieces: make(map[queue.Ticket]int)}
	for _, u := range p.units {
		s.freeAt = now.Add(u.links[0].Profile.Period)
		if t := u.transfer; t != nil && !t.advance() {
			for _, ticket := range u.tickets {
				sent.Pieces[ticket] = t.due
			}
			continue
		}
		sent.Left = append(sent.Left, u.tickets...)
		for _, r := range u.records {
			u.links[0].Pair.noteSent(r, u.octets())
		}
	}
	s.notes = slices.DeleteFunc(s.notes, func(n note) bool { return slices.Contains(sent.Left, n.ticket) })
	s.cfg.Tell(sent)
}
