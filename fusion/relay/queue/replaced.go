package queue

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// replaced is the input that says that a neighbour has a new incarnation. The new one lacks the letters that
// the old one took, and the old one's acknowledgements no longer count.
type replaced struct{ neighbour fusion.Site }

func (in replaced) apply(m *Machine) {
	for _, e := range m.letters {
		if e.handedTo == in.neighbour {
			e.handedTo, e.retryAt, e.tries = 0, time.Time{}, 0
		}
	}
	m.requeue()
}

// noteIncarnation returns the input that requeues a neighbour's letters, if its incarnation has changed.
func (q *Letters) noteIncarnation(neighbour fusion.Site, old, current uint64) []Input {
	if old == 0 || old == current { // 0: we didn't know the neighbour's incarnation before
		return nil
	}
	q.replacing[neighbour] = true
	return []Input{replaced{neighbour}}
}

// metSuccessor requeues a neighbour's letters once more when its new incarnation says Hello. The old one's
// link outlasts the change by a moment, and may have taken letters again.
func (q *Letters) metSuccessor(neighbour fusion.Site) {
	if q.replacing[neighbour] {
		delete(q.replacing, neighbour)
		q.feed(replaced{neighbour})
	}
}
