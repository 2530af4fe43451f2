package vsat

import (
	"math"
	"time"
)

// A leap is a change of the sending rate straight to an estimate, instead of in steps.
const (
	leapSamples        = 8                      // fewest samples for an estimate
	leapInterval       = 300 * time.Millisecond // between two estimates
	leapDecay          = 0.75                   // weight of older samples at the next evaluation
	leapStandardErrors = 2.0                    // a slope's uncertainty, in standard errors
	maxLeapUncertainty = 0.6                    // largest uncertainty for a leap up
	fastSlope          = 0.7                    // measured over expected transmission time; below it the link is faster
	slowSlope          = 1.1                    // above it the link is slower
	leapGain           = 0.75                   // part of the measured rate that is used when it is higher
	maxLeap            = 4                      // largest factor of a leap
	minLeap            = 0.5                    // smallest factor of a leap
	leapProof          = 2                      // a single packet causes a leap if it proves this multiple of the present rate
	clocksDrift        = 4 * time.Millisecond   // of the two clocks against each other, within baseTime
	leapBackoff        = time.Minute            // after a failed leap up, then doubled
	maxLeapBackoff     = 16 * time.Minute
)

// leap measures the link's rate when little is sent: a long packet takes longer to transmit than a short one.
// So the rate follows rain fade before anything queues, and recovers soon after it. If a leap up causes a
// queue, the measurement doesn't work on this link, and leaps up are blocked for a while. See DESIGN.md.
type leap struct {
	evaluatedAt time.Time
	regression            // fits the delays over the transmission times
	confirmedAt time.Time // when the link last seemed to be no faster
	early       float64   // long packets that took less time than the present rate allows

	lastLeapUp   time.Time
	blockedUntil time.Time     // no leap up before this time
	backoff      time.Duration // the next pause after a failed one
}

// fastPacket is a packet that hardly queued: its delay, measured with two unsynchronised clocks, and its
// longest possible transmission time.
type fastPacket struct{ delay, transmitTime time.Duration }

// faster returns the packet with the smaller sum of delay and transmission time.
func (n fastPacket) faster(o fastPacket) fastPacket {
	if o.delay+o.transmitTime < n.delay+n.transmitTime {
		return o
	}
	return n
}

// provenFactor returns a lower limit for the link's rate, as a multiple of the present one, by comparing
// another packet with n. Disturbances only delay packets, so an early one proves that the link is fast.
func (n fastPacket) provenFactor(delay, transmitTime time.Duration) float64 {
	return transmitTime.Seconds() / (max(delay-n.delay+n.transmitTime, 0) + clocksDrift).Seconds()
}

func (l *leap) reset(now time.Time) { l.evaluatedAt, l.regression, l.early = now, regression{}, 0 }

// regression is a linear regression over points in ms. It holds their count and the sums of x, y, x², xy, y².
type regression struct{ n, x, y, xx, xy, yy float64 }

func (l *regression) add(dx, dy time.Duration) {
	x, y := dx.Seconds()*1000, dy.Seconds()*1000
	l.n++
	l.x += x
	l.y += y
	l.xx += x * x
	l.xy += x * y
	l.yy += y * y
}

// decay reduces the weight of older points.
func (l *regression) decay() {
	for _, sum := range []*float64{&l.n, &l.x, &l.y, &l.xx, &l.xy, &l.yy} {
		*sum *= leapDecay
	}
}

// slope returns the slope and its uncertainty.
func (l *regression) slope() (slope, uncertainty float64) {
	sxx := l.xx - l.x*l.x/l.n
	sxy := l.xy - l.x*l.y/l.n
	syy := l.yy - l.y*l.y/l.n
	if sxx < 1 { // the x values are too alike to show a slope
		return 1, math.Inf(1)
	}
	slope = sxy / sxx
	// The residual has a floor of 0.05 ms² a point, so that even a perfect fit has some uncertainty.
	return slope, leapStandardErrors * math.Sqrt(max(syy-slope*sxy, 0.05*l.n)/(l.n-2)/sxx)
}

// sample adds a packet's delay above the shortest one, and its transmission time at the present rate. It
// returns the link's estimated rate as a multiple of the present one, or 0 if there is no new estimate.
func (l *leap) sample(now time.Time, delay, transmitTime time.Duration) float64 {
	l.add(transmitTime, delay)
	long := transmitTime.Seconds()*1000 >= l.x/l.n
	if long && (delay < clocksDrift || delay.Seconds() < fastSlope*transmitTime.Seconds()) {
		l.early++
	}
	if now.Sub(l.evaluatedAt) < leapInterval || l.n < leapSamples {
		return 0
	}
	l.evaluatedAt = now
	slope, uncertainty := l.slope()
	// One short packet that waited flattens the slope, too. Only on a faster link do long ones come early.
	faster := slope+uncertainty < fastSlope && uncertainty < maxLeapUncertainty && l.early > leapDecay/2
	switch {
	case faster && !now.Before(l.blockedUntil):
		l.reset(now)
		return min(leapGain/max(slope, 0.01), maxLeap)
	case slope-uncertainty > slowSlope:
		l.reset(now)
		l.confirmedAt = now
		return max(1/slope, minLeap)
	case slope-uncertainty > fastSlope:
		l.confirmedAt = now
	}
	l.decay()
	l.early *= leapDecay
	return 0
}

// failed records that the rate was lowered because of a queue.
func (l *leap) failed(now time.Time, srtt time.Duration) {
	l.reset(now)
	if l.lastLeapUp.IsZero() {
		return
	}
	// A queue this soon after a leap up means that the leap was wrong.
	if now.Sub(l.lastLeapUp) < 3*srtt+2*time.Second {
		l.backoff = min(max(2*l.backoff, leapBackoff), maxLeapBackoff)
		l.blockedUntil = now.Add(l.backoff)
	} else {
		l.backoff = 0
	}
	l.lastLeapUp = time.Time{}
}
