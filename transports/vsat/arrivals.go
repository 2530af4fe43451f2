package vsat

import "time"

const (
	tick         = 100 * time.Microsecond // unit of the times in acknowledgements
	ackEvery     = 75 * time.Millisecond  // shortest time between two acknowledgements
	liveAckDelay = 500 * time.Millisecond // if only live frames came; their sender doesn't wait for an ack
	maxAckWait   = 2 * time.Second
	ackShare     = 50 // acknowledgements take at most 1/ackShare of the return rate
	keptSpans    = 256
	ackRepeats   = 8 // number of acknowledgements that name a packet, so that several in a row may be lost
)

// arrivals records the numbers of received packets and builds the acknowledgements.
type arrivals struct {
	spans  [keptSpans]span // ranges of received numbers, newest first
	count  int
	floor  uint64 // lower numbers count as received
	octets uint64

	largestAt     time.Time // when the highest number arrived
	began         time.Time
	returnRate    int64 // bit/s towards the other end
	ackInterval   time.Duration
	recentLargest [ackRepeats]uint64 // the highest number in each of the last acknowledgements, newest first
	ackedAt       time.Time
	dueAt         time.Time // zero if nothing has to be acknowledged
}

func newArrivals(now time.Time, returnRate int64) arrivals {
	return arrivals{began: now, returnRate: returnRate, ackInterval: ackEvery}
}

// paceAcks sets the time until the next acknowledgement by the size of the last one, so that they take a
// small share of the return rate.
func (a *arrivals) paceAcks(octets int) {
	a.ackInterval = min(max(ackEvery, airTime(octets*ackShare, a.returnRate)), maxAckWait)
}

// expected returns the highest received number plus one.
func (a *arrivals) expected() uint64 {
	if a.count == 0 {
		return 0
	}
	return a.spans[0].hi + 1
}

// has reports whether a packet was received before, or is too old to tell.
func (a *arrivals) has(number uint64) bool {
	if number < a.floor {
		return true
	}
	for _, s := range a.spans[:a.count] {
		if number > s.hi {
			return false
		}
		if number >= s.lo {
			return true
		}
	}
	return false
}

// add records a packet that hasn't been received before.
func (a *arrivals) add(now time.Time, number uint64, size int) {
	a.octets += uint64(size)
	if number >= a.expected() {
		a.largestAt = now
	}
	i := 0
	for i < a.count && a.spans[i].lo > number {
		i++ // then a.spans[i] is the first that begins at or below number
	}
	joinsAbove := i > 0 && a.spans[i-1].lo == number+1
	joinsBelow := i < a.count && a.spans[i].hi+1 == number
	switch {
	case joinsAbove && joinsBelow:
		a.spans[i-1].lo = a.spans[i].lo
		copy(a.spans[i:], a.spans[i+1:a.count])
		a.count--
	case joinsAbove:
		a.spans[i-1].lo = number
	case joinsBelow:
		a.spans[i].hi = number
	default:
		if a.count == keptSpans { // forget the oldest span to make room
			a.count--
			a.floor = a.spans[a.count].hi + 1
			if i > a.count {
				return // the number is below the new floor
			}
		}
		copy(a.spans[i+1:a.count+1], a.spans[i:a.count])
		a.spans[i] = span{number, number}
		a.count++
	}
}

// scheduleAck requests an acknowledgement, either soon or later.
func (a *arrivals) scheduleAck(now time.Time, soon bool) {
	at := a.ackedAt.Add(a.ackInterval)
	if !soon {
		at = now.Add(max(liveAckDelay, a.ackInterval))
	}
	if at.Before(now) {
		at = now
	}
	if a.dueAt.IsZero() || at.Before(a.dueAt) {
		a.dueAt = at
	}
}

// fillAck fills in an acknowledgement.
func (a *arrivals) fillAck(now time.Time, out *ack) {
	// The transmitter may have read the clock before the reader did, so a difference can be negative.
	out.arrived = uint64(max(a.largestAt.Sub(a.began), 0) / tick)
	out.held = uint64(max(now.Sub(a.largestAt), 0) / tick)
	out.interval, out.octets = uint64(a.ackInterval/time.Millisecond), a.octets
	// Name the newest span, and those that haven't been named ackRepeats times yet.
	oldest := a.recentLargest[ackRepeats-1]
	limit := min(a.count, maxSpans)
	for out.count = 0; out.count < limit && (out.count == 0 || a.spans[out.count].hi >= oldest); out.count++ {
		out.spans[out.count] = a.spans[out.count]
	}
	copy(a.recentLargest[1:], a.recentLargest[:])
	a.recentLargest[0] = out.largest()
	a.ackedAt, a.dueAt = now, time.Time{}
}
