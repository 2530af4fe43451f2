package jitter

// slots is the maximum number of waiting packets: 1.3 s of 20 ms packets.
const slots = 64

// slot holds one packet. The memory of its payload is reused.
type slot struct {
	seq     uint16
	at      int64 // position on the timeline
	length  int64
	payload []byte
}

// queue holds the waiting packets, sorted by position.
type queue struct {
	slots [slots]slot
	order [slots]uint8 // indexes into slots; order[:count] are in use, the others free
	count int
}

func (q *queue) init() {
	for i := range q.order {
		q.order[i] = uint8(i)
	}
}

func (q *queue) first() *slot { return &q.slots[q.order[0]] }

func (q *queue) pop() {
	head := q.order[0]
	copy(q.order[:q.count-1], q.order[1:q.count])
	q.count--
	q.order[q.count] = head
}

// insert adds a packet at its position. It returns false if there is one already. The queue must not be full.
func (q *queue) insert(seq uint16, at, length int64, payload []byte) bool {
	i := q.count
	for i > 0 && q.slots[q.order[i-1]].at > at {
		i--
	}
	if i > 0 && q.slots[q.order[i-1]].at == at {
		return false
	}
	free := q.order[q.count]
	copy(q.order[i+1:q.count+1], q.order[i:q.count])
	q.order[i] = free
	q.count++
	s := &q.slots[free]
	s.seq, s.at, s.length = seq, at, length
	s.payload = append(s.payload[:0], payload...)
	return true
}

const (
	historySize = 64 // the bits of history.seen
	maxSeqJump  = 1024
)

// history remembers which of the last 64 sequence numbers have arrived.
type history struct {
	started bool
	newest  uint16
	seen    uint64 // bit n is set if packet newest-n has arrived
}

// add reports whether seq is new. A number far from the others starts a new history.
func (h *history) add(seq uint16) bool {
	d := int16(seq - h.newest)
	switch {
	case !h.started || d <= -historySize || d >= maxSeqJump:
		*h = history{started: true, newest: seq, seen: 1}
		return true
	case d > 0:
		h.newest = seq
		if d < historySize {
			h.seen = h.seen<<d | 1
		} else {
			h.seen = 1
		}
		return true
	}
	bit := uint64(1) << -d
	fresh := h.seen&bit == 0
	h.seen |= bit
	return fresh
}
