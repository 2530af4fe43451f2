package queue

import (
	"slices"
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
	for _, l := range slices.Concat(e.activeOn, e.queuedOn) {
		if l.profile.isThin() {
			d.Chosen = append(d.Chosen, m.thinChoice(l, e))
		} else {
			d.Chosen = append(d.Chosen, l.fastChoice(e))
		}
	}
	if c := e.lastUnconfirmed; len(d.Chosen) == 0 && c.Bearer != "" { // it went by a link that gives no answers
		if !e.left.at.IsZero() {
			c.Expected -= m.now.Sub(e.left.at)
		}
		d.Chosen = append(d.Chosen, c)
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

// fastChoice estimates a letter that a fast link has queued or begun.
func (l *link) fastChoice(e *queuedLetter) Choice {
	own, queued := int(e.Precedence), slices.Contains(e.queuedOn, l)
	ahead, remaining := int64(0), e.Size
	for level := range own + 1 {
		switch t := l.current[level]; {
		case t == nil:
		case t.letter == e:
			remaining = len(t.data) - t.offset
		case level < own || queued:
			ahead += int64(len(t.data) - t.offset)
		}
		if level < own {
			ahead += l.queued[level].Octets
		}
	}
	for _, s := range l.queue[own] {
		if !queued || (s.letter == e && s.stillQueued()) {
			break
		}
		if s.stillQueued() {
			ahead += l.size(s.letter)
		}
	}
	return Choice{Neighbour: l.neighbour, Bearer: l.profile.Name, Link: l.id, Ahead: ahead,
		Expected: l.profile.expected(ahead, remaining)}
}

// backlog returns what is queued at each precedence, and how long it takes to deliver that.
func (m *Machine) backlog(l *link) (queued [levels]Queue, drains [levels]time.Duration) {
	for level := range levels {
		drained := l.profile.expected(l.octetsBefore(fusion.Precedence(level)), 0)
		if l.profile.isFast() {
			if queued[level] = l.queued[level]; queued[level].Octets > 0 || l.current[level] != nil {
				drains[level] = drained
			}
			continue
		}
		for _, s := range slices.Backward(l.queue[level]) {
			if l.streams && s.stillQueued() { // the same estimate that its last letter has in the line
				drained = m.thinChoice(l, s.letter).Expected
				break
			}
		}
		for _, s := range l.queue[level] {
			if s.stillQueued() {
				queued[s.letter.Precedence].add(1, l.size(s.letter))
				drains[s.letter.Precedence] = drained
			}
		}
	}
	return queued, drains
}
