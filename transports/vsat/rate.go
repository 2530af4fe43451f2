package vsat

import "time"

const (
	judgeEvery = 300 * time.Millisecond // period over which arrivals are judged together
	// Packets in a judgement; fewer may just show a busy processor at either end.
	minJudgedPackets = 8
	shortQueue       = 40 * time.Millisecond  // jitter looks like a queue up to this length
	realQueue        = 80 * time.Millisecond  // from this length on the modem really has a queue
	longQueue        = 200 * time.Millisecond // a queue that doesn't drain
	baseTime         = time.Minute            // period for the shortest delay; the previous period counts, too
	firstClimbPause  = 4 * time.Second        // pause after a failed increase, then doubled
	maxClimbPause    = 20 * time.Second
	minClimb         = 1.1 // factor of the next increase after a failed one; then it grows
	maxClimb         = 1.5
	climbSettleTime  = 900 * time.Millisecond // time to see the effect of an increase
	climbIdle        = 10 * time.Second       // between increases of a rate that isn't used
	maxDrainTime     = 2 * time.Second
	heavyLoss        = 0.75 // if less arrives, the rate may be too high
	helped           = 0.9  // if at least this much arrives afterwards, lowering it helped
	lossPackets      = 60   // packets that are judged together
	noiseTime        = time.Minute
	minRate          = 4000 // bit/s
	usedMuch         = 0.75 // of the rate
)

// rate is the present sending rate: the configured one, or less while the link carries less. It is lowered if
// packets arrive more slowly than they are sent and with growing delay. For heavy loss alone it is lowered
// only if that helps.
type rate struct {
	max     int64 // bit/s
	current int64

	begun        time.Time
	shortest     [2]time.Duration // shortest delays of this and the last period, by unsynchronised clocks
	fastest      [2]fastPacket    // for the same periods
	periodStart  time.Time
	mark         mark
	queue        time.Duration // shortest queue since the mark
	changed      time.Time     // packets sent earlier aren't judged
	climbed      time.Time
	climbAt      time.Time // no increase before this time
	step         float64   // factor of the next increase
	climbPause   time.Duration
	receivedBits float64 // bits received since loss was last judged
	sentBits     float64 // bits sent since then; packets counts the packets
	packets      uint64
	part         float64   // part that arrived at the last judgement
	before       int64     // the rate before it was lowered for heavy loss; 0 if it wasn't
	policed      bool      // lowering it for loss helped
	judged       bool      // whether loss was judged since the last change
	doubts       int       // judgements in a row that found the rate too high
	noiseUntil   time.Time // until then heavy loss counts as noise
	leap         leap
	model        model
	used         float64 // part of the rate that was used at the last judgement
	known        bool    // whether any delay has been measured
}

// mark is the start of a judgement, with what the other end had reported by then.
type mark struct {
	set     bool
	arrived time.Duration // by the other end's clock
	octets  uint64
	sentAt  time.Time
	sent    uint64
	number  uint64
}

func newRate(most int64, now time.Time) rate {
	return rate{max: most, current: most, begun: now, periodStart: now, climbPause: firstClimbPause, step: maxClimb,
		part: 1, changed: now}
}

// airTime returns the transmission time of a number of octets.
func airTime(octets int, rate int64) time.Duration {
	return time.Duration(float64(octets) * 8 / float64(max(rate, 1)) * float64(time.Second))
}

// sample handles an acknowledgement. It returns for how long only live data may be sent, so that a queue
// drains.
func (r *rate) sample(now time.Time, f sentPacket, a *ack, srtt time.Duration) (rest time.Duration) {
	delay := time.Duration(a.arrived)*tick - f.at.Sub(r.begun)
	own := airTime(f.size, r.current)
	if now.Sub(r.periodStart) > baseTime {
		r.shortest[1], r.shortest[0], r.periodStart = r.shortest[0], delay, now
		r.fastest[1], r.fastest[0] = r.fastest[0], fastPacket{delay, own}
	}
	if !r.known {
		r.known, r.shortest, r.fastest = true, [2]time.Duration{delay, delay}, [2]fastPacket{{delay, own}, {delay, own}}
	}
	r.shortest[0] = min(r.shortest[0], delay)
	proof := r.fastest[0].faster(r.fastest[1]).proves(delay, own)
	r.fastest[0] = r.fastest[0].faster(fastPacket{delay, own})
	// At a lower rate a packet takes longer to transmit.
	queue := delay - min(r.shortest[0], r.shortest[1]) - own
	// A proof holds also for a packet that queued behind speech, or that was sent before the rate last rose.
	proved := 0.0
	if proof >= leapProof && !now.Before(r.leap.blockedUntil) {
		proved = leapGain * proof
	}
	if f.at.Before(r.changed) {
		if r.changed.Equal(r.climbed) {
			r.applyEstimate(now, proved, srtt)
		}
		return 0
	}
	if r.applyEstimate(now, r.model.sample(now, queue+own, f.model), srtt) {
		return 0
	}
	by := proved
	// Only a packet that didn't wait for the previous one counts.
	if queue < max(shortQueue, 2*own) && 2*f.gap > 3*airTime(f.previousSize, r.current) {
		by = max(by, r.leap.sample(now, queue+own, own))
	}
	if r.applyEstimate(now, by, srtt) {
		return 0
	}
	said := mark{set: true, arrived: time.Duration(a.arrived+a.held) * tick, octets: a.octets, sentAt: f.at, sent: f.total, number: a.largest()}
	if !r.mark.set {
		r.mark, r.queue = said, queue
		return 0
	}
	r.queue = min(r.queue, queue)
	if said.arrived-r.mark.arrived < judgeEvery || said.number < r.mark.number+minJudgedPackets ||
		!said.sentAt.After(r.mark.sentAt) || said.octets < r.mark.octets {
		return 0
	}
	r.used = float64(said.sent-r.mark.sent) * 8 / said.sentAt.Sub(r.mark.sentAt).Seconds() / float64(r.current)
	took, sending := (said.arrived - r.mark.arrived).Seconds(), said.sentAt.Sub(r.mark.sentAt).Seconds()
	came, went := float64(said.octets-r.mark.octets)*8, float64(said.sent-r.mark.sent)*8
	r.receivedBits, r.sentBits, r.packets = r.receivedBits+came, r.sentBits+went, r.packets+said.number-r.mark.number
	rest = r.judge(now, came/took, went/sending, srtt)
	r.mark, r.queue = said, time.Hour
	if r.changed.Equal(now) {
		r.mark.set, r.receivedBits, r.sentBits, r.packets = false, 0, 0, 0
	}
	return rest
}

// resume resets the judgement after an interruption. Losses during it, and the link's earlier state,
// say little about the present rate.
func (r *rate) resume(now time.Time) {
	r.current, r.before, r.policed, r.judged = max(r.current, r.before), 0, false, false
	r.mark.set, r.receivedBits, r.sentBits, r.packets, r.doubts, r.part = false, 0, 0, 0, 0, 1
	r.climbAt, r.step, r.climbPause = now, maxClimb, firstClimbPause
	r.leap.reset(now)
	r.model.reset()
	r.leap.blockedUntil, r.leap.backoff = now, 0
}

// applyEstimate changes the rate to a multiple of itself, as estimated by leap or model. An estimate that the
// link is slower counts only while little is sent. Otherwise the arrivals show that.
func (r *rate) applyEstimate(now time.Time, by float64, srtt time.Duration) bool {
	switch {
	case by == 0, by > 1 && (r.current >= r.max || r.before != 0 || r.policed), by < 1 && r.used > usedMuch:
		return false
	case by > 1:
		r.leap.at, r.climbed = now, now
	}
	r.current = min(r.max, max(int64(float64(r.current)*by), minRate))
	r.judged, r.changed, r.climbAt = false, now, now.Add(srtt+climbSettleTime)
	if by < 1 { // it is raining, so the earlier success doesn't mean that the rain is over
		r.climbAt, r.step = now.Add(r.climbPause), minClimb
	}
	r.mark.set, r.receivedBits, r.sentBits, r.packets, r.doubts = false, 0, 0, 0, 0
	r.model.reset()
	return true
}

// judge decides by the rates at which packets arrive and were sent, in bit/s.
func (r *rate) judge(now time.Time, arrives, sent float64, srtt time.Duration) (rest time.Duration) {
	if r.queue > realQueue && arrives < 0.95*sent || r.queue > longQueue && arrives < 1.05*float64(r.current) {
		if r.doubts++; r.doubts < 2 {
			return 0 // a busy processor can look like this once
		}
		// What was sent since then queues, too.
		more := time.Duration(float64(srtt) * max(sent/max(arrives, 1)-1, 0))
		to := int64(0.92 * arrives)
		if sent < float64(r.current)/2 {
			// With so little traffic the link's rate is uncertain; if packets still queue, it is lowered
			// again.
			to = max(to, r.current/4)
		}
		r.lower(now, to, srtt)
		return min(r.queue+more, maxDrainTime)
	}
	r.doubts = 0
	if r.packets >= lossPackets && r.queue < realQueue {
		part := r.receivedBits / max(r.sentBits, 1)
		r.receivedBits, r.sentBits, r.packets, r.part = 0, 0, 0, part
		if r.loss(now, part, srtt) {
			return 0
		}
	}
	if r.queue < shortQueue {
		r.climb(now, sent, srtt)
	}
	return 0
}

// loss judges which part of the packets arrived while nothing queued. It reports whether it changed the rate.
func (r *rate) loss(now time.Time, part float64, srtt time.Duration) bool {
	switch {
	case r.before != 0 && part < helped: // the lower rate didn't help
		r.current, r.before, r.changed, r.noiseUntil = max(r.current, r.before), 0, now, now.Add(noiseTime)
		return true
	case part < heavyLoss && r.before == 0 && now.After(r.noiseUntil):
		before := r.current
		r.lower(now, int64(part*float64(r.current)), srtt)
		r.before = before
		return true
	}
	if r.before != 0 {
		r.policed = true
	}
	r.before, r.judged = 0, true
	return false
}

func (r *rate) lower(now time.Time, to int64, srtt time.Duration) {
	r.judged, r.doubts = false, 0
	r.model.reset()
	r.leap.failed(now, srtt)
	if !r.climbed.IsZero() && now.Sub(r.climbed) < 3*srtt+2*time.Second {
		r.climbPause = min(r.climbPause*2, maxClimbPause)
	}
	r.current = min(max(to, minRate), r.current)
	r.changed, r.climbAt, r.step, r.before = now, now.Add(r.climbPause), minClimb, 0
}

func (r *rate) climb(now time.Time, sent float64, srtt time.Duration) {
	if r.current >= r.max || now.Before(r.climbAt) || r.before != 0 {
		return
	}
	if sent < 0.7*float64(r.current) && (now.Sub(r.climbed) < climbIdle || now.Sub(r.leap.confirmedAt) < climbIdle) {
		return
	}
	if r.policed && !r.judged {
		return // on such a link the effect of an increase shows only as loss
	}
	if r.part < 0.95 && now.Sub(r.climbed) < maxClimbPause {
		return // the present rate may already be too high
	}
	r.current = min(r.max, int64(float64(r.current)*r.step)+1)
	r.judged = false
	if r.step = min(r.step*1.15, maxClimb); r.step >= maxClimb {
		r.climbPause, r.policed = firstClimbPause, false // several increases succeeded, so the rain is over
	}
	r.changed, r.climbed, r.climbAt = now, now, now.Add(srtt+climbSettleTime)
}
