package queue

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// Expect estimates a letter's delivery from its present state: what is ahead of it in its queues, or how much
// of it remains to be sent. It returns false for an unknown letter.
func (m *Machine) Expect(k Key) (Decision, bool) {
	e, ok := m.letters[k]
	if !ok {
		return Decision{}, false
	}
	d := Decision{Key: k, Precedence: e.Precedence, Size: e.Size, Handed: e.confirmedBy()}
	for _, l := range e.activeOn {
		remaining := e.Size
		if t := l.current[e.Precedence]; t != nil && t.letter == e {
			remaining = len(t.data) - t.offset
		}
		d.Chosen = append(d.Chosen, l.choice(m.moreUrgentOctets(l, e), remaining))
	}
	for _, l := range e.queuedOn {
		d.Chosen = append(d.Chosen, l.choice(m.moreUrgentOctets(l, e)+l.octetsOfLevelBefore(e), e.Size))
	}
	if len(d.Chosen) == 0 && e.lastUnconfirmed.Bearer != "" { // it went by a link that gives no answers
		d.Chosen = append(d.Chosen, e.lastUnconfirmed)
	}
	if len(d.Chosen) == 0 && d.Handed == 0 { // no neighbour has it yet
		if fresh := m.decide(e); len(fresh.Chosen) > 0 && fresh.Chosen[0].Link == 0 {
			d.Chosen = fresh.Chosen[:1] // it waits for a planned contact
		}
	}
	for i, c := range d.Chosen {
		if c.Neighbour != k.Dest && c.Link != 0 { // a planned contact's estimate has the detour already
			d.Chosen[i].Expected += detourCost
		}
	}
	return d, true
}

func (l *link) choice(ahead int64, size int) Choice {
	return Choice{Neighbour: l.neighbour, Bearer: l.profile.Name, Link: l.id, Ahead: ahead, Expected: l.stall + l.profile.expected(ahead, size)}
}

// moreUrgentOctets returns how many octets of higher precedence go before a letter.
func (m *Machine) moreUrgentOctets(l *link, e *queuedLetter) int64 {
	if e.Precedence == fusion.FlashOverride {
		return 0
	}
	return l.octetsBefore(e.Precedence - 1) // the next more urgent level, and those above it
}

// octetsOfLevelBefore returns how many octets of the same precedence go before a letter.
func (l *link) octetsOfLevelBefore(e *queuedLetter) int64 {
	n := int64(0)
	if t := l.current[e.Precedence]; t != nil && t.letter != e {
		n = int64(len(t.data) - t.offset)
	}
	for _, s := range l.queue[e.Precedence] {
		if s.letter == e && s.generation == e.generation { // its present entry, not one from an earlier routing
			break
		}
		if s.stillQueued() {
			n += l.size(s.letter)
		}
	}
	return n
}

// drainTimes returns how long it takes to deliver what is queued at each precedence.
func (l *link) drainTimes() (out [levels]time.Duration) {
	for level := range levels {
		if l.queued[level].Octets > 0 || l.current[level] != nil {
			out[level] = l.profile.expected(l.octetsBefore(fusion.Precedence(level)), 0)
		}
	}
	return out
}
