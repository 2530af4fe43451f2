package thin

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/queue"
)

const (
	minRecord = 8 // octets; with less room a packet is full
	maxMisses = 4 // letters that don't fit, before the rest of the line is left for later packets
	// Letters of one rank, such as an order and its words, share a signature even if that takes one more piece, up to so many.
	maxSharedPieces = 3
)

// filling is a packet that is being made.
type filling struct {
	*Stream
	size   int
	units  []*unit
	level  fusion.Precedence
	misses int
}

// fill makes a packet from the head of the line, or returns nil if nothing is worth one. Words go first, and
// acknowledgements ride along in the room that is left.
func (s *Stream) fill(now time.Time, slot queue.Slot) *Outgoing {
	f := &filling{Stream: s, size: s.links[0].Packet, level: fusion.Routine}
	for _, l := range s.links {
		f.size = min(f.size, l.Packet)
	}
	addAcks := func(wanted func(queue.WaitingAck) bool) {
		for _, a := range slot.Acks {
			if f.misses = 0; wanted(a) {
				f.add(queue.Waiting{Tickets: []queue.Ticket{a.Ticket}, Lane: a.Lane}, nil)
			}
		}
	}
	addLetters := func(words bool) {
		for i, w := range slot.Letters {
			if w.Words == words {
				f.add(w, slot.Letters[i+1:])
			}
		}
	}
	if len(slot.Letters) == 0 || slot.Letters[0].Lane > fusion.Immediate {
		addAcks(func(a queue.WaitingAck) bool { return len(f.units) == 0 && !now.Before(a.Overdue) })
	}
	addLetters(true)
	addAcks(func(a queue.WaitingAck) bool { return !now.Before(a.Due) })
	if addLetters(false); len(f.units) == 0 {
		return nil
	}
	addAcks(func(queue.WaitingAck) bool { return true })
	first := f.units[0]
	return &Outgoing{Link: f.freeLink(first).ID, Data: packetOf(f.units), Level: f.level, units: f.units,
		ToAll: slices.ContainsFunc(f.units, func(u *unit) bool { return u.signed || u.links[0] != first.links[0] })}
}

func packetOf(units []*unit) []byte {
	parts := make([][]byte, len(units))
	for i, u := range units {
		parts[i] = u.data
	}
	return joinParts(parts)
}

// add puts a letter into the packet, as far as it fits. behind is the rest of the line.
func (f *filling) add(w queue.Waiting, behind []queue.Waiting) {
	if f.misses >= maxMisses || f.size-len(packetOf(f.units)) < minRecord {
		return
	}
	for _, u := range f.unitsFor(w) {
		switch {
		case !f.mayCarry(u) || f.misses >= maxMisses:
		case f.put(u) || (len(f.units) == 0 && f.putFirstPiece(u, w, behind)):
			f.level = min(f.level, w.Lane)
		default:
			f.misses++
		}
	}
}

// unitsFor returns the units for those of a letter's tickets that aren't on their way yet.
func (f *filling) unitsFor(w queue.Waiting) (units []*unit) {
	var fresh []queue.Ticket
	for _, ticket := range w.Tickets {
		has := func(u *unit) bool { return slices.Contains(u.tickets, ticket) }
		if f.isAtDevice(ticket) || slices.ContainsFunc(f.units, has) || slices.ContainsFunc(units, has) {
			continue
		}
		if t := f.transferOf(w, ticket, f.size); t != nil {
			units = append(units, t.next(w.IsCopy))
		} else {
			fresh = append(fresh, ticket)
		}
	}
	return append(units, f.unitsOf(w, fresh)...)
}

// freeLink returns one of a unit's links that is up and has no packet at the device, or nil.
func (f *filling) freeLink(u *unit) *StreamLink {
	for _, l := range u.links {
		if f.link(l.ID) != nil && !slices.ContainsFunc(f.atDevice, func(p *Outgoing) bool { return p.Link == l.ID }) {
			return l
		}
	}
	return nil
}

// mayCarry reports whether a unit's receivers would hear the packet. Only a card's broadcast mixes them: a radio net
// confirms and repeats a packet only if it is for one station.
func (f *filling) mayCarry(u *unit) bool {
	if len(f.units) == 0 {
		return f.freeLink(u) != nil
	}
	first := f.units[0]
	mixes := func(x *unit) bool { return x.links[0].Profile.Broadcast && x.links[0].Profile.Period > 0 }
	sameReceivers := u.signed == first.signed && (u.signed || u.links[0] == first.links[0])
	return sameReceivers || (mixes(first) && mixes(u))
}

// put adds a unit, joined with one for the same receivers if there is one, and reports whether it fits.
func (f *filling) put(u *unit) bool {
	units := slices.Clone(f.units)
	if i := slices.IndexFunc(units, func(x *unit) bool { return x.takes(u) }); i >= 0 {
		u = units[i].joined(u)
		units[i] = u
	} else {
		units = append(units, u)
	}
	if (u.transfer == nil && f.seal(u) != nil) || len(packetOf(units)) > f.size {
		return false
	}
	f.units = units
	return true
}

// putFirstPiece begins a unit that is too long for a packet. Letters behind it join it if they cost no further piece.
func (f *filling) putFirstPiece(u *unit, first queue.Waiting, behind []queue.Waiting) bool {
	if u.data == nil { // it couldn't be coded
		f.refuse(u.tickets...)
		return false
	}
	for _, w := range behind[:min(len(behind), maxMisses)] {
		for _, x := range f.unitsFor(w) {
			if !u.takes(x) {
				continue
			}
			k, j := piecesFor(u.data, f.size), u.joined(x)
			if u.signed && w.Lane == first.Lane && w.Leads == first.Leads && k < maxSharedPieces {
				k++
			}
			if f.seal(j) == nil && piecesFor(j.data, f.size) <= k {
				u = j
			}
		}
	}
	t, err := f.begin(u, f.size)
	if err != nil {
		f.refuse(u.tickets...)
		return false
	}
	return f.put(t.next(false))
}
