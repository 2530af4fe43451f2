package vsat

import "time"

// Rain lowers what a satellite link carries. A judgement compares what was sent with what arrived since a
// checkpoint, and then lowers the rate or raises it by a step (a climb). A leap goes straight to a rate that
// leap.go or model.go has estimated from the packets' delays.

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
	heavyLoss        = 0.75        // if a smaller share of the data arrives, the rate may be too high
	recoveredShare   = 0.9         // if at least this much arrives afterwards, lowering it helped
	lossPackets      = 60          // packets that are judged together
	noiseTime        = time.Minute // how long heavy loss counts as noise after a lower rate didn't help
	minRate          = 4000        // bit/s
	highUtilisation  = 0.75        // of the rate
)

// rate is the present sending rate: the configured one, or less while the link carries less. It is lowered if
// packets arrive more slowly than they are sent and with growing delay. For heavy loss alone it is lowered
// only if that helps.
type rate struct {
	max     int64 // bit/s
	current int64

	begun         time.Time        // our sending times are counted from here
	shortest      [2]time.Duration // shortest delays of this and the last period, by unsynchronised clocks
	fastest       [2]fastPacket    // for the same periods
	periodStart   time.Time
	checkpoint    checkpoint
	minQueueTime  time.Duration // shortest wait in the modem's queue since the checkpoint
	changedAt     time.Time     // packets sent earlier aren't judged
	climbedAt     time.Time
	nextClimbAt   time.Time // no increase before this time
	step          float64   // factor of the next increase
	climbPause    time.Duration
	receivedBits  float64 // bits received since loss was last judged
	sentBits      float64 // bits sent since then; packets counts the packets
	packets       uint64
	arrivedShare  float64   // at the last judgement of loss
	beforeLoss    int64     // the rate before it was lowered for heavy loss; 0 if it wasn't
	policed       bool      // lowering the rate reduced the loss: the link drops excess traffic instead of queueing it
	lossJudged    bool      // whether loss was judged since the last change
	congestedRuns int       // judgements in a row that found the rate too high
	noiseUntil    time.Time // until then heavy loss counts as noise
	leap          leap
	model         model
	utilisation   float64 // part of the rate that was used at the last judgement
	hasDelay      bool    // whether any delay has been measured
}

// checkpoint is the start of a judgement, with what the other end had reported by then.
type checkpoint struct {
	set            bool
	arrived        time.Duration // by the other end's clock
	receivedOctets uint64        // in all, by the other end
	sentAt         time.Time     // when we sent the acknowledged packet
	sentOctets     uint64        // in all, up to that packet
	number         uint64        // of that packet
}

func newRate(maxRate int64, now time.Time) rate {
	return rate{max: maxRate, current: maxRate, begun: now, periodStart: now, climbPause: firstClimbPause,
		step: maxClimb, arrivedShare: 1, changedAt: now}
}

// airTime returns the transmission time of a number of octets.
func airTime(octets int, rate int64) time.Duration {
	return time.Duration(float64(octets) * 8 / float64(max(rate, 1)) * float64(time.Second))
}

// sample handles an acknowledgement. It returns for how long only live data may be sent, so that a queue
// drains. packet is the newest one acknowledged, and srtt the smoothed round trip time.
func (r *rate) sample(now time.Time, packet sentPacket, a *ack, srtt time.Duration) (drainTime time.Duration) {
	// The one-way delay includes the offset between the two ends' clocks, so only its changes mean anything.
	delay := time.Duration(a.arrived)*tick - packet.at.Sub(r.begun)
	transmitTime := airTime(packet.size, r.current)
	if now.Sub(r.periodStart) > baseTime {
		r.periodStart = now
		r.shortest[1], r.shortest[0] = r.shortest[0], delay
		r.fastest[1], r.fastest[0] = r.fastest[0], fastPacket{delay, transmitTime}
	}
	if !r.hasDelay {
		r.hasDelay = true
		r.shortest = [2]time.Duration{delay, delay}
		r.fastest = [2]fastPacket{{delay, transmitTime}, {delay, transmitTime}}
	}
	r.shortest[0] = min(r.shortest[0], delay)
	provenSpeedUp := r.fastest[0].faster(r.fastest[1]).provenFactor(delay, transmitTime)
	r.fastest[0] = r.fastest[0].faster(fastPacket{delay, transmitTime})
	// The time spent in a queue is the delay beyond the shortest one, less the packet's own transmission.
	queue := delay - min(r.shortest[0], r.shortest[1]) - transmitTime
	// An early arrival proves a faster link even if the packet queued behind speech, or was sent before the
	// rate last rose.
	earlyArrivalFactor := 0.0 // an estimate is a factor for the present rate; 0: none
	if provenSpeedUp >= leapProof && !now.Before(r.leap.blockedUntil) {
		earlyArrivalFactor = leapGain * provenSpeedUp
	}
	if packet.at.Before(r.changedAt) {
		if r.changedAt.Equal(r.climbedAt) { // the last change was an increase
			r.applyEstimate(now, earlyArrivalFactor, srtt)
		}
		return 0
	}
	if r.applyEstimate(now, r.model.sample(now, queue+transmitTime, packet.model), srtt) {
		return 0
	}
	factor := earlyArrivalFactor
	// A packet counts only if it met no queue, and followed the previous one by more than 1.5 times that
	// one's transmission time.
	if queue < max(shortQueue, 2*transmitTime) && 2*packet.gap > 3*airTime(packet.previousSize, r.current) {
		factor = max(factor, r.leap.sample(now, queue+transmitTime, transmitTime))
	}
	if r.applyEstimate(now, factor, srtt) {
		return 0
	}
	// No estimate was taken, so judge by the arrivals. a.held is how long the other end held back its ack.
	latest := checkpoint{set: true, arrived: time.Duration(a.arrived+a.held) * tick, receivedOctets: a.octets,
		sentAt: packet.at, sentOctets: packet.total, number: a.largest()}
	if !r.checkpoint.set {
		r.checkpoint, r.minQueueTime = latest, queue
		return 0
	}
	r.minQueueTime = min(r.minQueueTime, queue)
	tooEarly := latest.arrived-r.checkpoint.arrived < judgeEvery || latest.number < r.checkpoint.number+minJudgedPackets
	olderThanCheckpoint := !latest.sentAt.After(r.checkpoint.sentAt) || latest.receivedOctets < r.checkpoint.receivedOctets
	if tooEarly || olderThanCheckpoint {
		return 0
	}
	r.utilisation = float64(latest.sentOctets-r.checkpoint.sentOctets) * 8 /
		latest.sentAt.Sub(r.checkpoint.sentAt).Seconds() / float64(r.current)
	receivingSeconds := (latest.arrived - r.checkpoint.arrived).Seconds()
	sendingSeconds := latest.sentAt.Sub(r.checkpoint.sentAt).Seconds()
	receivedBits := float64(latest.receivedOctets-r.checkpoint.receivedOctets) * 8
	sentBits := float64(latest.sentOctets-r.checkpoint.sentOctets) * 8
	r.receivedBits += receivedBits
	r.sentBits += sentBits
	r.packets += latest.number - r.checkpoint.number
	drainTime = r.judge(now, receivedBits/receivingSeconds, sentBits/sendingSeconds, srtt)
	r.checkpoint, r.minQueueTime = latest, time.Hour // longer than any queue, so the next sample replaces it
	if r.changedAt.Equal(now) {                      // judge has changed the rate
		r.restartJudgement()
	}
	return drainTime
}

func (r *rate) restartJudgement() {
	r.checkpoint.set = false
	r.receivedBits, r.sentBits, r.packets = 0, 0, 0
}

// loweredForLoss reports whether a lower rate is being tried as a cure for heavy loss.
func (r *rate) loweredForLoss() bool { return r.beforeLoss != 0 }

func (r *rate) undoLoweringForLoss() {
	r.current = max(r.current, r.beforeLoss)
	r.beforeLoss = 0
}

// resume resets the judgement after an interruption. Losses during it, and the link's earlier state,
// say little about the present rate.
func (r *rate) resume(now time.Time) {
	r.undoLoweringForLoss()
	r.policed, r.lossJudged = false, false
	r.restartJudgement()
	r.congestedRuns, r.arrivedShare = 0, 1
	r.nextClimbAt, r.step, r.climbPause = now, maxClimb, firstClimbPause
	r.leap.reset(now)
	r.model.reset()
	r.leap.blockedUntil, r.leap.backoff = now, 0
}

// applyEstimate changes the rate to a multiple of itself, as estimated by leap or model. An estimate that the
// link is slower counts only while little is sent. Otherwise judge sees it in the arrivals. It reports whether
// it took the estimate.
func (r *rate) applyEstimate(now time.Time, factor float64, srtt time.Duration) bool {
	switch {
	case factor == 0, // no estimate
		factor > 1 && (r.current >= r.max || r.loweredForLoss() || r.policed), // at the maximum, or limited by loss
		factor < 1 && r.utilisation > highUtilisation:
		return false
	case factor > 1:
		r.leap.lastLeapUp, r.climbedAt = now, now
	}
	r.current = min(r.max, max(int64(float64(r.current)*factor), minRate))
	r.lossJudged, r.changedAt, r.nextClimbAt = false, now, now.Add(srtt+climbSettleTime)
	if factor < 1 { // it is raining, so the next increase is late and small
		r.nextClimbAt, r.step = now.Add(r.climbPause), minClimb
	}
	r.restartJudgement()
	r.congestedRuns = 0
	r.model.reset()
	return true
}

// judge decides by the rates at which packets arrive and were sent, in bit/s.
func (r *rate) judge(now time.Time, arrivalRate, sendRate float64, srtt time.Duration) (drainTime time.Duration) {
	queueGrows := r.minQueueTime > realQueue && arrivalRate < 0.95*sendRate
	longQueueStays := r.minQueueTime > longQueue && arrivalRate < 1.05*float64(r.current)
	if queueGrows || longQueueStays {
		r.congestedRuns++
		if r.congestedRuns < 2 {
			return 0 // a busy processor can look like this once
		}
		// The packets sent during the last round trip have lengthened the queue further.
		extraQueue := time.Duration(float64(srtt) * max(sendRate/max(arrivalRate, 1)-1, 0))
		to := int64(0.92 * arrivalRate) // a little less than the link carries
		if sendRate < float64(r.current)/2 {
			// With so little traffic the link's rate is uncertain; if packets still queue, it is lowered
			// again.
			to = max(to, r.current/4)
		}
		r.lower(now, to, srtt)
		return min(r.minQueueTime+extraQueue, maxDrainTime)
	}
	r.congestedRuns = 0
	if r.packets >= lossPackets && r.minQueueTime < realQueue {
		arrivedShare := r.receivedBits / max(r.sentBits, 1)
		r.receivedBits, r.sentBits, r.packets = 0, 0, 0
		r.arrivedShare = arrivedShare
		if r.judgeLoss(now, arrivedShare, srtt) {
			return 0
		}
	}
	if r.minQueueTime < shortQueue {
		r.climb(now, sendRate, srtt)
	}
	return 0
}

// judgeLoss judges which part of the packets arrived while nothing queued. It reports whether it changed the
// rate.
func (r *rate) judgeLoss(now time.Time, arrivedShare float64, srtt time.Duration) bool {
	switch {
	case r.loweredForLoss() && arrivedShare < recoveredShare: // the lower rate didn't help
		r.undoLoweringForLoss()
		r.changedAt, r.noiseUntil = now, now.Add(noiseTime)
		return true
	case arrivedShare < heavyLoss && !r.loweredForLoss() && now.After(r.noiseUntil):
		beforeLoss := r.current
		r.lower(now, int64(arrivedShare*float64(r.current)), srtt)
		r.beforeLoss = beforeLoss
		return true
	}
	if r.loweredForLoss() {
		r.policed = true
	}
	r.beforeLoss, r.lossJudged = 0, true
	return false
}

func (r *rate) lower(now time.Time, to int64, srtt time.Duration) {
	r.lossJudged, r.congestedRuns = false, 0
	r.model.reset()
	r.leap.failed(now, srtt)
	// Lowering this soon after an increase means that the increase has failed.
	if !r.climbedAt.IsZero() && now.Sub(r.climbedAt) < 3*srtt+2*time.Second {
		r.climbPause = min(r.climbPause*2, maxClimbPause)
	}
	r.current = min(max(to, minRate), r.current)
	r.changedAt, r.nextClimbAt = now, now.Add(r.climbPause)
	r.step, r.beforeLoss = minClimb, 0
}

func (r *rate) climb(now time.Time, sendRate float64, srtt time.Duration) {
	if r.current >= r.max || now.Before(r.nextClimbAt) || r.loweredForLoss() {
		return
	}
	// A rate that is little used is raised only rarely.
	littleUsed := sendRate < 0.7*float64(r.current)
	if littleUsed && (now.Sub(r.climbedAt) < climbIdle || now.Sub(r.leap.confirmedAt) < climbIdle) {
		return
	}
	if r.policed && !r.lossJudged {
		return // on such a link the effect of an increase shows only as loss
	}
	if r.arrivedShare < 0.95 && now.Sub(r.climbedAt) < maxClimbPause {
		return // the present rate may already be too high
	}
	r.current = min(r.max, int64(float64(r.current)*r.step)+1)
	r.lossJudged = false
	r.step = min(r.step*1.15, maxClimb)
	if r.step >= maxClimb {
		r.climbPause, r.policed = firstClimbPause, false // several increases succeeded, so the rain is over
	}
	r.changedAt, r.climbedAt, r.nextClimbAt = now, now, now.Add(srtt+climbSettleTime)
}
