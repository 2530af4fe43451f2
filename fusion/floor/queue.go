package floor

import (
	"slices"
	"time"
)

// entry is one queued request.
type entry struct {
	Holding          // Since: when it was queued
	rank             rank
	seat             *seat
	arrival          uint64 // between equals the lower one goes first
	reportedPosition int    // the last position that was told
}

// expires says when a request has waited too long; zero: never. An emergency waits until it is granted.
func (e *entry) expires(timeout time.Duration) time.Time {
	if e.rank.emergency {
		return time.Time{}
	}
	return e.Since.Add(timeout)
}

// queueIndex returns the index of a participant's queued request, from any leg, or -1.
func (m *Machine) queueIndex(s *seat) int {
	return slices.IndexFunc(m.queue, func(e entry) bool { return e.seat == s })
}

// waitingEmergency reports whether somebody other than s waits with an emergency.
func (m *Machine) waitingEmergency(s *seat) bool {
	return slices.ContainsFunc(m.queue, func(e entry) bool { return e.rank.emergency && e.seat != s })
}

// canGrantNext reports whether the first in the queue may be granted the floor now. While a new arbiter
// waits for reports, only an emergency may.
func (m *Machine) canGrantNext() bool {
	return len(m.queue) > 0 && (!m.Settling() || m.queue[0].rank.emergency)
}

// queueFull reports whether the queue is full. A request that already waits needs no new place.
func (m *Machine) queueFull() bool { return len(m.queue) >= m.cfg.QueueDepth }

// outranksLast reports whether the request goes before the last one in the queue.
func (m *Machine) outranksLast() bool {
	if len(m.queue) == 0 {
		return false
	}
	_, above := m.reqRank.above(m.queue[len(m.queue)-1].rank)
	return above
}

// drop removes requests without telling anybody.
func (m *Machine) drop(matches func(*entry) bool) {
	m.queue = slices.DeleteFunc(m.queue, func(e entry) bool { return matches(&e) })
}

// enqueue queues the input's request. If the participant already waits, the place by arrival and the better rank
// are kept.
func (m *Machine) enqueue() {
	m.noteEmergency()
	e := entry{Holding: m.requested(), rank: m.reqRank, seat: m.seat}
	if i := m.queueIndex(m.seat); i >= 0 {
		old := m.queue[i]
		e.arrival, e.Since = old.arrival, old.Since
		if _, above := old.rank.above(e.rank); above {
			e.rank = old.rank
			e.Emergency = old.Emergency
			e.BreakIn = old.BreakIn
			e.Precedence = old.Precedence
		}
		m.queue = slices.Delete(m.queue, i, i+1)
	} else {
		m.arrivals++
		e.arrival = m.arrivals
	}
	m.queue = append(m.queue, e)
	m.sort()
}

// sort orders the queue by rank, then by arrival.
func (m *Machine) sort() {
	slices.SortFunc(m.queue, func(a, b entry) int {
		if _, above := a.rank.above(b.rank); above {
			return -1
		}
		if _, above := b.rank.above(a.rank); above {
			return 1
		}
		return int(int64(a.arrival - b.arrival))
	})
}

// tellPositions tells each waiting participant its place in the queue, if that has changed.
func (m *Machine) tellPositions() {
	for i := range m.queue {
		e := &m.queue[i]
		if e.reportedPosition == i+1 {
			continue
		}
		e.reportedPosition = i + 1
		m.emit(Output{Type: QueuePositionInfo, To: e.Seat, Burst: e.Burst, Position: e.reportedPosition,
			Waiting:    len(m.queue),
			Precedence: e.Precedence, Emergency: e.Emergency, Indicator: m.indicator(e.Emergency)})
	}
}

// cancel removes a request and tells its participant.
func (m *Machine) cancel(i int) {
	e := m.queue[i]
	m.queue = slices.Delete(m.queue, i, i+1)
	m.emit(Output{Type: QueueCancel, To: e.Seat, Burst: e.Burst, Indicator: m.indicator(false)})
}

func (m *Machine) cancelAll() {
	for len(m.queue) > 0 {
		m.cancel(0)
	}
}
