package internet

import (
	"sync"
	"time"
)

// A path through the public network may contain a mobile link, whose modem queues data, live speech included,
// for seconds. QUIC's congestion control (RFC 9002 §7) reacts only when that queue is full. So while the path
// is full and the round trip grows, the gauge paces sending below the arrival rate until the queue has drained.
const (
	sampleEvery = 50 * time.Millisecond // interval for recording how much was sent
	gaugeEvery  = 5 * sampleEvery       // interval between two calls of tick
	// On an idle link that interval is longer, until wakeOctets are sent.
	idleGaugeEvery = 5 * time.Second
	wakeOctets     = 4 << 10
	// Delay that a queue may cause. On a path with a longer round trip, that round trip is the limit.
	maxQueueDelay   = 60 * time.Millisecond
	maxDrainPart    = 0.8 // the largest part of the path's rate that is sent to empty a queue
	minDrainPart    = 0.3
	steadyPart      = 0.95 // the part of the path's rate that is sent when the queue is gone
	firstIncrease   = 0.01 // the first increase while there is no queue
	increaseGrowth  = 1.4  // the next increases grow by this factor
	maxIncrease     = 0.25
	maxFutileCuts   = 4           // after so many rate cuts without an effect, the longer round trip becomes baseRTT
	quietAfter      = time.Minute // how long an estimate is trusted while the path isn't full
	minQueueingRate = 64_000      // bit/s; a lower rate makes no queue
	minPace         = 16_000      // bit/s
	maxPace         = 50_000_000  // bit/s; from there on queues are short
)

// reading holds a connection's statistics since its start.
type reading struct {
	sent, lost  uint64        // octets
	smoothedRTT time.Duration // round trip time, smoothed
	latestRTT   time.Duration // round trip time of the packet that was acknowledged last
	minRTT      time.Duration // the shortest round trip time, mostly that of the handshake
	busy        time.Duration // time during which something waited to be sent
}

// gauge estimates how much a path carries. The path is "full" while our senders mostly wait for it. A "cut"
// lowers the pace to drain a queue.
type gauge struct {
	capacity      float64 // estimate, bit/s; 0: the path was never full
	pace          float64 // limit for sending, bit/s; 0: only QUIC's own
	last          reading
	samples       [64]sentSample // what had been sent at the last samples, a ring
	next          int            // index in samples
	arrivedOctets float64        // octets that had arrived by the last reading
	arrivalRate   float64        // arrival rate of the last interval, bit/s
	lastAt        time.Time
	baseRTT       time.Duration // round trip time without a queue
	futileCuts    int           // cuts in a row without an effect
	rttAtCut      time.Duration // round trip time at the last cut, or the shortest since
	cutEffectAt   time.Time     // when the last cut's effect shows
	increase      float64       // relative size of the next increase
	quietSince    time.Time     // since when the path hasn't been full
}

// sentSample is how much had been sent at a time.
type sentSample struct {
	at   time.Time
	sent float64 // octets
}

// sample records how much has been sent.
func (g *gauge) sample(now time.Time, sent uint64) {
	g.samples[g.next] = sentSample{now, float64(sent)}
	g.next = (g.next + 1) % len(g.samples)
}

// isIdle reports whether less than half of the lowest pace was sent since the last reading.
func (g *gauge) isIdle(now time.Time, sent uint64) bool {
	return !g.lastAt.IsZero() && float64(sent-g.last.sent)*8 < now.Sub(g.lastAt).Seconds()*minPace/2
}

// sentBy returns how much had been sent at a time. It goes back from the newest sample, and interpolates
// between the two samples around t.
func (g *gauge) sentBy(t time.Time) float64 {
	newer := sentSample{}
	for i := 1; i <= len(g.samples); i++ {
		p := g.samples[(g.next+len(g.samples)-i)%len(g.samples)]
		switch {
		case p.at.IsZero():
			return 0
		case !p.at.After(t):
			if newer.at.IsZero() {
				return p.sent
			}
			return p.sent + (newer.sent-p.sent)*float64(t.Sub(p.at))/float64(newer.at.Sub(p.at))
		}
		newer = p
	}
	return newer.sent
}

// measureArrivals returns the arrival rate since the last reading, in bit/s. It counts what was sent up to
// the packet that was acknowledged last, without lost packets. Later packets may still be in a queue.
func (g *gauge) measureArrivals(now time.Time, r reading, dt time.Duration) float64 {
	previousOctets := g.arrivedOctets
	g.arrivedOctets = g.sentBy(now.Add(-r.latestRTT)) - float64(r.lost)
	return max(g.arrivedOctets-previousOctets, 0) * 8 / dt.Seconds()
}

// tick evaluates a reading. It must follow a call of sample.
func (g *gauge) tick(now time.Time, r reading) {
	previous, dt := g.last, now.Sub(g.lastAt)
	first := g.lastAt.IsZero()
	g.last, g.lastAt = r, now
	if first {
		g.baseRTT = r.minRTT
	}
	g.baseRTT = min(g.baseRTT, r.smoothedRTT)
	arrivalRate := g.measureArrivals(now, r, dt)
	if first || dt <= 0 {
		return
	}
	// A busy machine reads packets in bursts, so a rate counts only if two intervals in a row show it.
	confirmedRate := min(arrivalRate, g.arrivalRate)
	g.arrivalRate = arrivalRate
	// The path counts as full if senders waited for three quarters of the interval.
	full := r.busy-previous.busy >= dt*3/4
	queueDelay := r.smoothedRTT - g.baseRTT
	queueing := queueDelay > max(maxQueueDelay, g.baseRTT)
	paced, estimated := g.pace != 0, g.capacity != 0
	enoughToCauseQueue := full || arrivalRate >= minQueueingRate
	// This threshold lies below the share that live speech and pictures may take (livePart), so that they
	// alone can make the path count as well used.
	const wellUsedPart = 0.6
	underused := !full && (!estimated || arrivalRate < g.capacity*wellUsedPart)
	switch {
	case queueing && enoughToCauseQueue && arrivalRate < maxPace:
		g.capacity = max(g.capacity, confirmedRate)
		g.cutPace(now, r.smoothedRTT, arrivalRate)
	case underused:
		g.ageEstimate(now, confirmedRate)
		return
	// The pace exceeds the estimate, and a queue begins. Slow down now: on a long path, queueing turns true
	// late.
	case g.pace > g.capacity && full && queueDelay > maxQueueDelay:
		g.capacity, g.increase = max(confirmedRate, g.capacity), firstIncrease
		g.pace = g.capacity * maxDrainPart
	// The path is well used without a queue of ours, so it may carry more.
	case paced || !full:
		g.probeUp(confirmedRate, full, r.smoothedRTT)
	case estimated: // full, and limited only by QUIC
		g.capacity = (g.capacity + arrivalRate) / 2
	case r.lost > previous.lost: // the path drops the excess, and QUIC has adapted
		g.capacity = arrivalRate
	}
	g.quietSince = time.Time{}
}

// cutPace lowers the rate because of a queue. Its effect shows after a round trip. Only the first cut takes
// the arrival rate as the capacity: afterwards we send less than the path carries.
func (g *gauge) cutPace(now time.Time, rtt time.Duration, arrivalRate float64) {
	g.increase = firstIncrease
	switch {
	case g.pace == 0 || g.pace > g.capacity*steadyPart: // the first cut
		g.capacity, g.futileCuts = max(arrivalRate, minPace), 0
	case now.Before(g.cutEffectAt):
		return
	case rtt < g.rttAtCut:
		g.rttAtCut = rtt
		return // the last cut has an effect
	default:
		g.futileCuts++
		if g.futileCuts > maxFutileCuts { // the delay is no queue of ours: the path has become longer
			g.baseRTT, g.futileCuts = rtt, 0
			return
		}
		g.capacity = max(g.capacity*maxDrainPart, minPace)
	}
	part := minDrainPart
	if g.pace != 0 {
		part = min(max(1-(rtt-g.baseRTT).Seconds(), minDrainPart), maxDrainPart) // drain the queue in about a second
	}
	g.pace = max(g.capacity*part, minPace)
	g.rttAtCut, g.cutEffectAt = rtt, now.Add(rtt+2*gaugeEvery)
}

// probeUp raises the pace to find out whether the path carries more. It is called while the path is well
// used and has no queue of ours.
func (g *gauge) probeUp(confirmedRate float64, full bool, rtt time.Duration) {
	g.futileCuts, g.increase = 0, max(g.increase, firstIncrease)
	factor := 1 + g.increase*min(gaugeEvery.Seconds()/rtt.Seconds(), 1) // the effect shows after a round trip
	g.pace = max(g.pace*factor, g.capacity*steadyPart)
	if !full {
		g.capacity *= factor
	}
	g.increase = min(g.increase*increaseGrowth, maxIncrease)
	g.capacity = max(g.capacity, confirmedRate)
	if g.pace >= maxPace {
		g.pace = 0 // no pacing
	}
}

// ageEstimate handles a path that isn't full. Only sending more would show that it carries more than
// estimated, so an old estimate grows.
func (g *gauge) ageEstimate(now time.Time, confirmedRate float64) {
	g.futileCuts = 0
	if g.capacity == 0 {
		return
	}
	g.capacity = max(g.capacity, confirmedRate)
	if g.quietSince.IsZero() {
		g.quietSince = now
	}
	if now.Sub(g.quietSince) >= quietAfter {
		g.quietSince, g.capacity = now, g.capacity*1.25
	}
	if g.pace != 0 {
		g.pace = max(g.pace, g.capacity*steadyPart)
	}
}

// busyTimer measures the time during which anybody waits to send.
type busyTimer struct {
	mu      sync.Mutex
	waiting int
	since   time.Time
	total   time.Duration
}

func (q *busyTimer) begin(now time.Time) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.waiting++
	if q.waiting == 1 {
		q.since = now
	}
}

func (q *busyTimer) end(now time.Time) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.waiting--
	if q.waiting == 0 {
		q.total += now.Sub(q.since)
	}
}

// busy returns the total waiting time so far.
func (q *busyTimer) busy(now time.Time) time.Duration {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.waiting == 0 {
		return q.total
	}
	return q.total + now.Sub(q.since)
}
