package queue

import (
	"iter"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
)

// The links of one Beidou card or radio share its air time, so their queues make one line. See "One stream for each
// device" in fusion/relay/THIN.md.

const (
	netSumPause = 2 * time.Minute
	// hubLinks is how many neighbours make a card a hub, whose slots are too scarce for prompt acknowledgements.
	hubLinks = 4
)

// sameDevice yields a link and those that share its device.
func (m *Machine) sameDevice(l *link) iter.Seq[*link] {
	return func(yield func(*link) bool) {
		if l.profile.Device == "" {
			yield(l)
			return
		}
		for _, x := range m.links {
			if x.profile.Device == l.profile.Device && x.profile.Name == l.profile.Name && !yield(x) {
				return
			}
		}
	}
}

func (m *Machine) linksOfDevice(l *link) (n int) {
	for range m.sameDevice(l) {
		n++
	}
	return n
}

func (m *Machine) isShared(l *link) bool { return m.linksOfDevice(l) > 1 }
func (m *Machine) isHub(l *link) bool    { return l.profile.Period > 0 && m.linksOfDevice(l) >= hubLinks }

// placed is a letter in a link's part of the line.
type placed struct {
	link   *link
	letter *queuedLetter
	isCopy bool
}

// rank lets new words pass a broadcast's copy or repetition of the same rank, which only a few sites need.
func (p placed) rank() rank {
	r := p.letter.rank
	if (p.isCopy || p.letter.tries > 0) && p.link.mayBroadcast(p.letter) {
		r.turn = r.turn.Add(yieldFor * p.link.profile.Period)
	}
	return r
}

// inLine is a letter in a device's line, with the same op's letters for other links if a broadcast can serve them all.
type inLine struct {
	all  []placed
	lane fusion.Precedence
}

func (x inLine) first() *queuedLetter { return x.all[0].letter }

// line returns the head of the line of some links of a device, in the order in which it goes. Its cost doesn't depend
// on how much waits behind that.
func (m *Machine) line(links []*link, limit int) (line []inLine) {
	var yielding []placed
	for lane := fusion.Precedence(0); lane <= lastLane && len(line) < limit; lane++ {
		var found []placed
		for _, l := range links {
			if lane != lastLane || !m.isLeftOut(l) {
				found = l.appendLane(found, lane, limit-len(line))
			}
		}
		if lane == lastLane {
			found = append(yielding, found...)
		} else {
			yielding = append(yielding, slices.DeleteFunc(slices.Clone(found), func(p placed) bool { return !m.repeatYields(p) })...)
			found = slices.DeleteFunc(found, m.repeatYields)
		}
		slices.SortStableFunc(found, func(a, b placed) int { return a.rank().compare(b.rank()) })
		places := make(map[fusion.ID]int)
		for _, p := range found {
			shared := p.link.mayBroadcast(p.letter)
			if i, there := places[p.letter.Op]; there && shared {
				line[i].all = append(line[i].all, p)
			} else if len(line) < limit {
				if line = append(line, inLine{[]placed{p}, lane}); shared {
					places[p.letter.Op] = len(line) - 1
				}
			}
		}
	}
	return line
}

// appendLane appends a lane's copies, and its first letters.
func (l *link) appendLane(found []placed, lane fusion.Precedence, limit int) []placed {
	for _, c := range l.copies {
		if c.wanted() && c.lane() == lane {
			found = append(found, placed{l, c.letter, true})
		}
	}
	for _, x := range l.queue[lane] {
		if limit > 0 && x.stillQueued() {
			found, limit = append(found, placed{l, x.letter, false}), limit-1
		} else if limit == 0 {
			break
		}
	}
	return found
}

// mayBroadcast reports whether a letter may share a transmission with the same op's letters for other neighbours.
func (l *link) mayBroadcast(e *queuedLetter) bool {
	return l.streams && l.profile.Broadcast && e.Dest == l.neighbour && !e.Op.IsZero() &&
		e.claim != nil && e.claim.Copies > 1
}

// backlogBefore returns the octets that a link's device sends before a letter. The other links' part of a broadcast is
// left out, since this link has it too.
func (m *Machine) backlogBefore(l *link, e *queuedLetter) (octets int64) {
	level := l.level(e)
	for x := range m.sameDevice(l) {
		octets += x.octetsBefore(level)
		for _, shared := range x.broadcastOctets[:level+1] {
			if x != l {
				octets -= shared
			}
		}
	}
	return octets
}

// noteProgress keeps a link from counting as stalled while its card or net serves the others.
func (m *Machine) noteProgress(l *link) {
	for x := range m.sameDevice(l) {
		if x == l || x.profile.Period > 0 || x.onNet {
			x.progressAt = m.now
		}
	}
}

// isIdleAck reports whether a letter is an acknowledgement that must wait until a shared device is idle. Otherwise the
// acknowledgements for twenty neighbours would leave no time for people's messages.
func (m *Machine) isIdleAck(e *queuedLetter) bool {
	return e.Kind == op.AckLetter && !e.flashOrAbove() &&
		slices.ContainsFunc(m.links, func(l *link) bool { return l.neighbour == e.Dest && m.isShared(l) })
}

// sumPause returns the longest pause between two values of a changing count (op.Sum). It is longer on a radio net, where
// every station may be sending such counts.
func (m *Machine) sumPause(l *link) time.Duration {
	if l.onNet {
		return max(l.profile.pause(), netSumPause)
	}
	return l.profile.pause()
}

func (m *Machine) readsSigned(s fusion.Site) bool {
	return m.cfg.ReadsSigned != nil && m.cfg.ReadsSigned(s)
}
