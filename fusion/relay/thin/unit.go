package thin

import (
	"bytes"
	"errors"
	"slices"

	"github.com/guantong-net/guantong/fusion/relay/compact/record"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/queue"
)

// inFullAfter is how often a letter is sent in vain before it relies on nothing that the receiver should know.
const inFullAfter = 3

// unit is some records that are sealed together: for one neighbour, or signed for several.
type unit struct {
	links    []*StreamLink // the receivers
	signed   bool
	key      []byte // of a signed unit; nil: it is unencrypted
	records  []record.Record
	tickets  []queue.Ticket
	data     []byte    // what goes into the packet: the sealed records, or a piece of them
	transfer *transfer // nil unless it goes in pieces
}

func (u *unit) octets() int {
	if u.transfer != nil {
		return u.transfer.k * len(u.data)
	}
	return len(u.data)
}

// takes reports whether two units can be sealed as one.
func (u *unit) takes(x *unit) bool {
	if u.transfer != nil || x.transfer != nil || u.signed != x.signed || len(u.records) >= record.MaxRecords {
		return false
	}
	return (u.signed && bytes.Equal(u.key, x.key)) || (!u.signed && u.links[0] == x.links[0])
}

// joined returns a new unit with the records of both, which isn't sealed yet.
func (u *unit) joined(x *unit) *unit {
	j := &unit{links: slices.Clone(u.links), signed: u.signed, key: u.key, records: slices.Concat(u.records, x.records),
		tickets: slices.Concat(u.tickets, x.tickets)}
	for _, l := range x.links {
		if !slices.Contains(j.links, l) {
			j.links = append(j.links, l)
		}
	}
	return j
}

func (s *Stream) seal(u *unit) (err error) {
	first := u.links[0].Pair
	if !u.signed {
		u.data, err = first.seal(u.records)
		return err
	}
	ctx := first.contextFor(u.records)
	ctx.To = 0
	for _, l := range u.links[1:] {
		if l.Pair.contextFor(u.records).Incarnation != ctx.Incarnation {
			ctx.Incarnation = 0
			break
		}
	}
	plain, err := record.Encode(ctx, first.cfg.Texts, u.records)
	if err == nil {
		u.data = sealBroadcast(ctx, plain, u.key, s.cfg.Key)
	}
	return err
}

// unitsOf returns the units that bring a letter to the links of some tickets: a broadcast if that serves enough of them,
// and one for each of the others.
func (s *Stream) unitsOf(w queue.Waiting, tickets []queue.Ticket) (units []*unit) {
	if len(tickets) == 0 {
		return nil
	}
	r, ok := s.recordOf(tickets[0])
	if !ok {
		return nil
	}
	if r.InFull = w.Tries >= inFullAfter; !r.InFull {
		r.Known = w.Known
	}
	var links []*StreamLink
	for _, t := range tickets {
		links = append(links, s.link(t.Link))
	}
	all := &unit{signed: true}
	if len(links) >= minReceivers {
		all.key, all.links = s.keyFor(links, w.Readers)
	}
	for i, l := range links {
		if len(all.links) >= minReceivers && slices.Contains(all.links, l) {
			all.tickets = append(all.tickets, tickets[i])
			continue
		}
		if r.Content != nil {
			r.Dest = tickets[i].Key.Dest
		}
		units = append(units, &unit{links: links[i : i+1], records: []record.Record{r}, tickets: tickets[i : i+1]})
	}
	if len(all.tickets) == 0 {
		return units
	}
	shared := *r.Content.(*op.Op) // only an op has several tickets
	shared.Audience = slices.DeleteFunc(slices.Clone(shared.Audience), func(x op.Sequence) bool {
		return !slices.ContainsFunc(all.tickets, func(t queue.Ticket) bool { return t.Key.Dest == x.Site })
	})
	r.Content, r.Dest = &shared, 0
	all.records = []record.Record{r}
	return append([]*unit{all}, units...)
}

// recordOf reads a ticket's letter or note. It tells the queue of a letter that can't go, or needn't.
func (s *Stream) recordOf(t queue.Ticket) (r record.Record, ok bool) {
	if i := slices.IndexFunc(s.notes, func(n note) bool { return n.ticket == t }); i >= 0 {
		return record.Record{Note: s.notes[i].frame}, true
	}
	data, err := s.cfg.Bundle(t.Key)
	switch {
	case err != nil: // the record can't be read just now, so the letter stays in line
		return r, false
	case data == nil:
		s.cfg.Tell(queue.Withdraw{Key: t.Key})
		return r, false
	}
	if r, err = s.link(t.Link).Pair.recordOf(data); errors.Is(err, errSilent) {
		s.cfg.Tell(queue.Needless{Ticket: t})
	} else if err != nil {
		s.refuse(t)
	}
	return r, err == nil
}

func (s *Stream) refuse(tickets ...queue.Ticket) {
	s.notes = slices.DeleteFunc(s.notes, func(n note) bool { return slices.Contains(tickets, n.ticket) })
	for _, t := range tickets {
		s.cfg.Tell(queue.Unfit{Ticket: t})
	}
}

// transfer is a unit that goes in pieces. It is kept while its letters are repeated, since a further piece completes
// those that a receiver has.
type transfer struct {
	whole  *unit
	pieces [][]byte
	k      int // any so many restore it
	sent   int
	due    int // the pieces until its letters count as having left
}

const maxTransfers = 32

// begin cuts a sealed unit into pieces.
func (s *Stream) begin(u *unit, packet int) (*transfer, error) {
	t := &transfer{whole: u, k: piecesFor(u.data, packet)}
	pieces, err := cut(u.data, s.cfg.Number, t.k)
	if err != nil {
		return nil, err
	}
	s.cfg.Number++
	t.pieces, t.due = pieces, t.k
	s.transfers = append(s.transfers[max(0, len(s.transfers)+1-maxTransfers):], t)
	return t, nil
}

// transferOf returns the transfer that has a ticket, or nil. A transfer that was repeated in vain is dropped, so that the
// letter is coded again in full, and only for the sites that lack it.
func (s *Stream) transferOf(w queue.Waiting, ticket queue.Ticket, packet int) *transfer {
	i := slices.IndexFunc(s.transfers, func(t *transfer) bool { return slices.Contains(t.whole.tickets, ticket) })
	if i < 0 {
		return nil
	}
	t := s.transfers[i]
	inVain := t.due == 0 && !t.whole.records[0].InFull && w.Tries >= max(inFullAfter, t.k/2)
	if inVain || len(t.pieces[0]) > packet {
		s.transfers = slices.Delete(s.transfers, i, i+1)
		return nil
	}
	return t
}

// next returns the unit with a transfer's next piece. A copy makes up for the usual loss, and a repetition for more.
func (t *transfer) next(isCopy bool) *unit {
	if t.due == 0 {
		if t.due = (t.k + 1) / 2; isCopy {
			t.due = (t.k + 3) / 4
		}
	}
	u := *t.whole
	u.data, u.transfer = t.pieces[t.sent%len(t.pieces)], t
	return &u
}

// advance counts a piece that was sent, and reports whether the letters have left with it.
func (t *transfer) advance() bool {
	t.sent, t.due = t.sent+1, max(t.due-1, 0)
	return t.due == 0
}
