package queue

import (
	"cmp"
	"crypto/ed25519"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
)

// These estimates tell people when a letter will have crossed a thin link: at the device's next free slot, plus the
// packets that the line ahead of it fills.

// A record's octets besides its text, with its packet's. A test in package tree compares them with the codec.
const (
	plainRecord   = 38
	vouchedRecord = 48
	warningRecord = 46 // as a template's fields
	otherRecord   = 20
	sketchRecord  = 30
	namedFile     = 70 // an attachment's hash, name, type and size
	// broadcastOctets is what a signature and a list of receivers take more than a pair's tag.
	broadcastOctets = ed25519.SignatureSize + 10
	pieceOctets     = 5 // what each piece of a long letter needs besides its data
)

// recordOctets estimates an op's record, since coding each text for that would be slow. Coded text has about a third of
// the size of UTF-8.
func recordOctets(o *op.Op, c state.Cargo) int {
	switch coded := len(c.Text)/3 + c.Files*namedFile; {
	case o.Type == op.CircularPassed:
		return len(o.Payload)
	case o.Type == op.FileSketched || o.Type == op.BurstSketched:
		return sketchRecord + len(o.Payload)
	case c.Kind == "warning" && c.Own:
		return warningRecord + coded
	case c.Kind != "message" && c.Kind != "alert":
		return otherRecord + len(o.Payload)/3
	case o.Type == op.CircularVouched:
		return vouchedRecord + coded
	default:
		return plainRecord + coded
	}
}

func (l *link) frameSize(e *queuedLetter) int64 {
	switch {
	case e.piecesLeft > 0:
		return int64(e.piecesLeft * (l.profile.Packet - pieceOctets))
	case e.claim != nil && e.claim.Octets > 0:
		return int64(e.claim.Octets)
	case e.Kind == op.AckLetter:
		return ackOctets
	}
	return l.size(e)
}

// estimatedLine is how much of a line is looked at letter by letter. The rest is taken to be like that.
const estimatedLine = 200

// deviceLine returns the head of the line of a link's device. It is kept until the next input.
func (m *Machine) deviceLine(l *link) []inLine {
	links := slices.Collect(m.sameDevice(l))
	line, known := m.lines[links[0]]
	if !known {
		for _, x := range links { // a link without a stream has given some letters to its device
			for _, t := range x.sent {
				line = append(line, inLine{[]placed{{link: x, letter: t.letter}}, x.level(t.letter)})
			}
		}
		slices.SortFunc(line, func(a, b inLine) int { return cmp.Compare(a.first().order, b.first().order) })
		line = append(line, m.line(links, estimatedLine)...)
		slices.SortStableFunc(line, func(a, b inLine) int { return cmp.Compare(a.lane, b.lane) })
		m.lines[links[0]] = line
	}
	return line
}

// load adds up what a device sends, as a stream would fill its packets.
type load struct {
	Queue
	packets, room int64
	signed        bool // the last packet has a signature, which further broadcasts share
}

func (d *load) add(l *link, e *queuedLetter, receivers int) {
	size, signs := l.frameSize(e), receivers > 2 && e.piecesLeft == 0
	if !signs && e.piecesLeft == 0 {
		size *= int64(receivers)
	}
	d.Queue.add(1, size)
	d.put(size, int64(l.profile.Packet), signs)
}

func (d *load) put(size, packet int64, signs bool) {
	alone := size
	state.SetIf(&alone, size+broadcastOctets, signs)
	state.SetIf(&size, alone, !d.signed)
	switch piece := max(packet-pieceOctets, 1); {
	case size <= d.room:
		d.room, d.signed = d.room-size, d.signed || signs
	case alone <= packet:
		d.packets, d.room, d.signed = d.packets+1, packet-alone, signs
	default:
		d.packets, d.room, d.signed = d.packets+(alone+piece-1)/piece, 0, false
	}
}

// addCopy adds the packet's worth in which a card will copy a broadcast, if that goes before a rank. One of a
// broadcast's many answers is mostly lost.
func (d *load) addCopy(x inLine, before rank) {
	l, e := x.all[0].link, x.first()
	isCopied := len(x.all) > 2 && e.rank.class <= op.News && !x.all[0].isCopy && e.tries == 0 && l.profile.Period > 0
	if isCopied && (placed{l, e, true}).rank().compare(before) < 0 {
		packet := int64(l.profile.Packet)
		d.put(max(min(l.frameSize(e), packet-broadcastOctets), 0), packet, true)
	}
}

// loadUpTo adds up a device's line as far as a letter, which is put in by its rank if the link doesn't have it.
func (m *Machine) loadUpTo(l *link, e *queuedLetter) (d load) {
	line, lane := m.deviceLine(l), l.level(e)
	at := slices.IndexFunc(line, func(x inLine) bool { return slices.Contains(x.all, placed{link: l, letter: e}) })
	receivers := 1
	if at >= 0 {
		receivers = len(line[at].all)
	} else {
		at = slices.IndexFunc(line, func(x inLine) bool {
			return x.lane > lane || (x.lane == lane && len(x.first().activeOn) == 0 && x.all[0].rank().compare(e.rank) > 0)
		})
		state.SetIf(&receivers, e.copies(), l.streams && l.profile.Broadcast)
	}
	ahead := line
	if at >= 0 {
		ahead = line[:at]
	}
	for _, x := range ahead {
		d.add(x.all[0].link, x.first(), len(x.all))
		d.addCopy(x, e.rank)
	}
	if at < 0 && len(line) >= estimatedLine {
		d.extend(line, m.queuedBefore(l, e))
	}
	d.add(l, e, receivers)
	return d
}

func (e *queuedLetter) copies() int {
	if e.claim == nil {
		return 1
	}
	return max(e.claim.Copies, 1)
}

// extend scales the load of a line's head up to a number of letters.
func (d *load) extend(head []inLine, letters int) {
	seen := 0
	for _, x := range head {
		seen += len(x.all)
	}
	if letters > seen {
		d.Count, d.Octets = d.Count*letters/seen, d.Octets*int64(letters)/int64(seen)
		d.packets = d.packets * int64(letters) / int64(seen)
	}
}

// queuedBefore counts the letters that a device has queued before one.
func (m *Machine) queuedBefore(l *link, e *queuedLetter) (n int) {
	lane := l.level(e)
	for x := range m.sameDevice(l) {
		for _, q := range x.queued[:lane] {
			n += q.Count
		}
		if entries := x.queue[lane]; len(entries) > 0 {
			at, _ := slices.BinarySearchFunc(entries, e, func(x queueEntry, e *queuedLetter) int {
				return cmp.Or(x.rank.compare(e.rank), cmp.Compare(x.letter.order, cmp.Or(e.order, m.lastOrder+1))) // a draft has no order
			})
			n += at * x.queued[lane].Count / len(entries) // some entries are stale
		}
	}
	return n
}

// Texts is the input that says what a link's card sends to handsets.
type Texts struct {
	Link LinkID
	bearer.Texts
}

func (in Texts) apply(m *Machine) {
	if l := m.link(in.Link); l != nil {
		l.texts = in.Texts
	}
}

// thinChoice estimates a letter's place and wait on a thin link.
func (m *Machine) thinChoice(l *link, e *queuedLetter) Choice {
	d, p := m.loadUpTo(l, e), &l.profile
	start := m.now
	for _, t := range l.sent {
		state.SetIf(&start, t.sentAt, t.sentAt.Before(start))
	}
	leftAt := l.texts.LeftAt
	for x := range m.sameDevice(l) {
		state.SetIf(&leftAt, x.leftAt, x.leftAt.After(leftAt))
	}
	free := leftAt.Add(p.Period)
	state.SetIf(&start, free, free.After(start))
	sending := p.airTime(d.Octets)
	if p.Period > 0 { // the last packet leaves at the beginning of its period, and a lost one costs a whole period more
		slots := int(d.packets) + l.texts.Before(l.level(e), int(d.packets))
		sending = time.Duration(slots-1)*p.Period + p.Period/lossMargin
	}
	return Choice{Neighbour: l.neighbour, Bearer: p.Name, Link: l.id, Place: d.Count, Ahead: d.Octets - l.frameSize(e),
		Expected: l.stall + p.Delay + max(start.Sub(m.now)+sending, 0)}
}

// lossMargin is the part of a period that is added to a card's estimate. About every tenth packet is lost.
const lossMargin = 10
