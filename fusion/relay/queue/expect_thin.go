package queue

import (
	"maps"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
)

// These estimates tell people when a letter will have crossed a thin link. Such a link has five lanes, the most urgent
// first. Links that share a Beidou card or a radio take turns within a lane.

// A short frame's octets besides its text. A test in package tree compares them with the codec.
const (
	plainFrame   = 46
	vouchedFrame = 76
)

// frameOctets estimates the frame of a message or an alert, since coding each text for that would be slow. Coded
// text has about a third of the size of UTF-8. It returns 0 for other ops.
func frameOctets(o *op.Op, c state.Cargo) int {
	switch coded := len(c.Text) / 3; {
	case o.Type == op.CircularPassed || (c.Kind != "message" && c.Kind != "alert"):
		return 0
	case o.Type == op.CircularVouched:
		return vouchedFrame + coded
	default:
		return plainFrame + coded
	}
}

func (l *link) frameSize(e *queuedLetter) int64 {
	switch {
	case e.claim != nil && e.claim.Octets > 0:
		return int64(e.claim.Octets)
	case e.Kind == op.AckLetter:
		return ackOctets
	}
	return l.size(e)
}

// inLine is a letter that a thin link has yet to send.
type inLine struct {
	letter *queuedLetter
	lane   int
	begun  time.Time // when the device got it; zero: it is queued
}

// line lists a thin link's letters in the order in which they go.
func (l *link) line() (all []inLine) {
	numbers := slices.Sorted(maps.Keys(l.sent))
	for lane := range levels {
		for _, n := range numbers {
			if t := l.sent[n]; t.level == lane {
				all = append(all, inLine{t.letter, lane, t.sentAt})
			}
		}
		for _, s := range l.queue[lane] {
			if s.stillQueued() {
				all = append(all, inLine{letter: s.letter, lane: lane})
			}
		}
	}
	return all
}

// lineUpTo returns a link's line as far as a letter, which is put in by its rank if the link doesn't have it.
func (l *link) lineUpTo(e *queuedLetter) []inLine {
	all := l.line()
	if i := slices.IndexFunc(all, func(x inLine) bool { return x.letter == e }); i >= 0 {
		return all[:i+1]
	}
	own := inLine{letter: e, lane: int(e.rank.lane)}
	return append(slices.DeleteFunc(all, func(x inLine) bool {
		return x.lane > own.lane || (x.begun.IsZero() && x.letter.rank.compare(e.rank) > 0)
	}), own)
}

// wholePackets rounds octets up, because links don't share a packet.
func (p *profile) wholePackets(octets int64) int64 {
	packet := int64(p.Packet)
	return (octets + packet - 1) / packet * packet
}

// thinChoice estimates a letter's place and wait on a thin link.
func (m *Machine) thinChoice(l *link, e *queuedLetter) Choice {
	line, start := l.lineUpTo(e), m.now
	load := deviceLoad{lane: line[len(line)-1].lane, broadcast: map[fusion.ID]bool{}}
	for _, x := range line {
		load.addOwn(l, x)
		if !x.begun.IsZero() && x.begun.Before(start) {
			start = x.begun
		}
	}
	for other := range m.sameDevice(l) {
		if other != l {
			load.addOther(other)
		}
		if free := other.leftAt.Add(l.profile.Period); free.After(start) {
			start = free
		}
	}
	wait := max(start.Sub(m.now)+l.profile.expected(load.Octets, 0), l.profile.Delay)
	return Choice{Neighbour: l.neighbour, Bearer: l.profile.Name, Link: l.id, Place: load.Count,
		Ahead: load.Octets - l.frameSize(e), Expected: l.stall + wait}
}

// deviceLoad adds up what a card or radio sends until a letter has left.
type deviceLoad struct {
	Queue
	lane      int                // the letter's
	inLane    int64              // the octets of its own link in that lane
	broadcast map[fusion.ID]bool // the items that are counted, and go to all neighbours at once
}

// isCopy notes a letter's broadcast as counted, and reports whether it was counted before.
func (d *deviceLoad) isCopy(l *link, e *queuedLetter) bool {
	if !l.profile.Broadcast || e.claim == nil || e.claim.Item.IsZero() {
		return false
	}
	counted := d.broadcast[e.claim.Item]
	d.broadcast[e.claim.Item] = true
	return counted
}

func (d *deviceLoad) addOwn(l *link, x inLine) {
	d.isCopy(l, x.letter)
	if d.add(1, l.frameSize(x.letter)); x.lane == d.lane {
		d.inLane += l.frameSize(x.letter)
	}
}

// addOther adds what another link of the device sends first: its earlier lanes, and in our lane as much as we send.
func (d *deviceLoad) addOther(l *link) {
	turns, octets := l.profile.wholePackets(d.inLane), int64(0)
	for _, x := range l.line() {
		if x.lane > d.lane || turns == 0 {
			break
		}
		if d.isCopy(l, x.letter) {
			continue
		}
		size := l.frameSize(x.letter)
		if x.lane == d.lane {
			size = min(size, turns)
			turns -= size
		}
		d.Count, octets = d.Count+1, octets+size
	}
	d.Octets += l.profile.wholePackets(octets)
}
