package queue

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// The reasons why thin links don't carry a letter.
const (
	HeldByDispatcher = "dispatcher"
	HeldBySize       = "too_large"
	HeldByPrecedence = "precedence"
)

// ThinWay is the state of a letter for which only thin links are up.
type ThinWay struct {
	Neighbour fusion.Site
	Bearer    string
	Held      string        `json:",omitempty"` // why it waits for a fast link
	Place     int           `json:",omitempty"` // from 1; 0: it is in no line
	Wait      time.Duration `json:",omitempty"` // until it arrives; 0: unknown, since the link gets no answers
	Left      time.Time     `json:",omitzero"`  // when it last left. With a Place it is being repeated
}

// ThinWay returns false for an unknown letter, and for one that doesn't depend on a thin link.
func (m *Machine) ThinWay(k Key) (ThinWay, bool) {
	e := m.letters[k]
	if e == nil || !m.dependsOnThin(e) {
		return ThinWay{}, false
	}
	return m.thinWay(e), true
}

func (m *Machine) dependsOnThin(e *queuedLetter) bool {
	if e.claim == nil || e.handedTo != 0 || m.reachedElsewhere[e.Dest] || m.thinLinkTo(e.Dest) == nil {
		return false
	}
	neighbours := m.neighbours(e)
	return !slices.ContainsFunc(m.links, func(l *link) bool {
		return l.profile.isFast() && !l.mute && slices.Contains(neighbours, l.neighbour)
	})
}

// carriers lists the thin links that have a letter, or else those that would take it now.
func (m *Machine) carriers(e *queuedLetter) []*link {
	links := slices.Concat(e.activeOn, e.queuedOn)
	refused := e.waitsForThin && e.refusals == 0 // it couldn't be made into a short frame
	if len(links) == 0 && e.left.at.IsZero() && !refused {
		for _, c := range m.choices(e) {
			links = append(links, m.link(c.Link))
		}
	}
	return slices.DeleteFunc(links, func(l *link) bool { return l == nil || l.profile.isFast() })
}

// held returns why a letter that hasn't left waits for a fast link. It is empty if a thin one takes it.
func (m *Machine) held(e *queuedLetter) string {
	switch to, _ := m.moveOf(e); {
	case !e.left.at.IsZero() || len(m.carriers(e)) > 0:
		return ""
	case to == state.MoveLater:
		return HeldByDispatcher
	case m.isUrgentEnough(e, e.rank):
		return HeldBySize
	}
	return HeldByPrecedence
}

// isUrgentEnough reports whether some thin link would allow a letter with a rank.
func (m *Machine) isUrgentEnough(e *queuedLetter, r rank) bool {
	neighbours, ranked := m.neighbours(e), &queuedLetter{Letter: e.Letter, rank: r}
	return slices.ContainsFunc(m.links, func(l *link) bool {
		return l.profile.isThin() && slices.Contains(neighbours, l.neighbour) && l.profile.allows(ranked)
	})
}

func (m *Machine) thinWay(e *queuedLetter) ThinWay {
	first := m.thinLinkTo(e.Dest)
	w := ThinWay{Neighbour: first.neighbour, Bearer: first.profile.Name, Held: m.held(e)}
	for _, l := range m.carriers(e) {
		c := m.thinChoice(l, e)
		x := ThinWay{Neighbour: c.Neighbour, Bearer: c.Bearer, Place: c.Place}
		if !m.unanswered(l) {
			x.Wait = max(c.Expected, time.Second)
		}
		if w.Place == 0 || x.Compare(w) < 0 {
			w = x
		}
	}
	if !e.left.at.IsZero() {
		w.Neighbour, w.Bearer, w.Left = e.left.neighbour, e.left.bearer, e.left.at
	}
	return w
}

// Compare orders two ways, the better first: the letter left by it last, or isn't held there, or will arrive earlier.
func (w ThinWay) Compare(x ThinWay) int {
	const never = time.Duration(1<<63 - 1)
	return cmp.Or(x.Left.Compare(w.Left), cmp.Compare(w.Held, x.Held),
		cmp.Compare(cmp.Or(w.Wait, never), cmp.Or(x.Wait, never)))
}
