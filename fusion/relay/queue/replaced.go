package queue

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// replaced says that another incarnation speaks for a neighbour now. It lacks the letters that the earlier one has
// taken, and that one's acknowledgements no longer count.
type replaced struct{ neighbour fusion.Site }

func (in replaced) apply(m *Machine) {
	for _, e := range m.letters {
		if e.handedTo == in.neighbour {
			e.handedTo, e.retryAt, e.tries = 0, time.Time{}, 0
		}
	}
	m.requeue()
}

// noteIncarnation frees the letters of a neighbour whose incarnation has changed in the record.
func (q *Letters) noteIncarnation(neighbour fusion.Site, was, is uint64) []Input {
	if was == 0 || was == is {
		return nil
	}
	q.replacing[neighbour] = true
	return []Input{replaced{neighbour}}
}

// metSuccessor frees them once more, because the earlier incarnation's link outlasts the change by a moment.
func (q *Letters) metSuccessor(neighbour fusion.Site) {
	if q.replacing[neighbour] {
		delete(q.replacing, neighbour)
		q.feed(replaced{neighbour})
	}
}
