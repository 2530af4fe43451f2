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
	for _, l := range e.activeOn {
		remaining := e.Size
		if t := l.current[l.level(e)]; t != nil && t.letter == e {
			remaining = len(t.data) - t.offset
		}
		d.Chosen = append(d.Chosen, l.choice(l.ahead(e), remaining))
	}
	for _, l := range e.queuedOn {
		d.Chosen = append(d.Chosen, l.choice(l.ahead(e), e.Size))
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

func (l *link) choice(ahead Queue, size int) Choice {
	c := Choice{Neighbour: l.neighbour, Bearer: l.profile.Name, Link: l.id, Ahead: ahead.Octets,
		Expected: l.stall + l.profile.expected(ahead.Octets, size)}
	if l.profile.isThin() {
		c.Place = ahead.Count + 1
	}
	return c
}

// ahead returns what a link sends before a letter that it has queued or begun.
func (l *link) ahead(e *queuedLetter) (q Queue) {
	own, queued := int(l.level(e)), slices.Contains(e.queuedOn, l)
	goesFirst := func(t *outgoing) bool { return t.letter != e && (t.level < own || (t.level == own && queued)) }
	for level := range own + 1 {
		if t := l.current[level]; t != nil && goesFirst(t) {
			q.add(1, int64(len(t.data)-t.offset))
		}
		if level < own {
			q.Count, q.Octets = q.Count+l.queued[level].Count, q.Octets+l.queued[level].Octets
		}
	}
	for _, t := range l.sent {
		if l.profile.isThin() && goesFirst(t) { // the device still has it
			q.add(1, l.size(t.letter))
		}
	}
	for _, s := range l.queue[own] {
		if !queued || (s.letter == e && s.stillQueued()) {
			break
		}
		if s.stillQueued() {
			q.add(1, l.size(s.letter))
		}
	}
	return q
}

// backlog returns what is queued at each precedence, and how long it takes to deliver that.
func (l *link) backlog() (queued [levels]Queue, drains [levels]time.Duration) {
	for level := range levels {
		drained := l.profile.expected(l.octetsBefore(fusion.Precedence(level)), 0)
		if l.profile.isFast() {
			if queued[level] = l.queued[level]; queued[level].Octets > 0 || l.current[level] != nil {
				drains[level] = drained
			}
			continue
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
