package webrtc

// Parameters of trend.
const (
	groupSpan        = 5_000 // µs: packets sent within it are one group
	trendWindow      = 20    // groups
	trendSmooth      = 0.9
	trendGain        = 4.0
	maxGainGroups    = 60   // the gain grows with the number of groups, up to this
	overuseAfter     = 10.0 // ms
	thresholdMin     = 6.0
	thresholdMax     = 600.0
	thresholdUp      = 0.0087
	thresholdDown    = 0.039
	thresholdSkip    = 15.0 // values so far above the threshold don't change it
	thresholdInitial = 12.5
	maxBurstSpan     = 100_000 // µs
)

// packetGroup is packets that were sent together: the distance between them says nothing about the link.
type packetGroup struct {
	first, last uint32 // departure times
	arrived     int64
	started     bool
}

// trend tells from arrival times whether packets queue up on their way to the client. It is the trendline
// filter of libwebrtc, after draft-ietf-rmcat-gcc-02 §5. Times come in µs and are in ms inside.
type trend struct {
	current, previous packetGroup

	count                int // groups so far
	firstArrival         int64
	delay, smoothedDelay float64              // accumulated
	x, y                 [trendWindow]float64 // arrival time and smoothed delay of the last groups
	lastSlope            float64
	threshold            float64
	overuseTime          float64 // ms
	overuseCount         int
	adaptedAt            int64 // when the threshold was last changed, µs
}

// add adds one packet. It reports whether a queue is building up.
func (t *trend) add(departed uint32, arrived int64) (overuse bool) {
	if t.current.started && departed-t.current.first > 1<<31 {
		return false // it was sent before the group began: the unsigned difference has wrapped around
	}
	if t.current.started && departed-t.current.first > groupSpan && !t.inBurst(departed, arrived) {
		if t.previous.started {
			sendDelta := float64(int32(t.current.last-t.previous.last)) / 1000
			arrivalDelta := float64(t.current.arrived-t.previous.arrived) / 1000
			overuse = t.step(sendDelta, arrivalDelta, t.current.arrived)
		}
		t.previous, t.current = t.current, packetGroup{}
	}
	if !t.current.started {
		t.current = packetGroup{first: departed, started: true}
	}
	t.current.last, t.current.arrived = departed, max(arrived, t.current.arrived)
	return overuse
}

// inBurst reports whether a packet caught up with its group because something on the way held both back.
func (t *trend) inBurst(departed uint32, arrived int64) bool {
	gap := arrived - t.current.arrived
	closeBehind := gap >= 0 && gap <= groupSpan
	caughtUp := gap < int64(int32(departed-t.current.last))
	return closeBehind && caughtUp && departed-t.current.first < maxBurstSpan
}

// step compares the distance between two groups, in ms, at departure and at arrival.
func (t *trend) step(sendDelta, arrivalDelta float64, at int64) bool {
	if arrivalDelta < 0 || arrivalDelta > 10_000 || sendDelta > 10_000 { // a clock was changed
		*t = trend{}
		return false
	}
	if t.count == 0 {
		t.firstArrival, t.threshold = at, thresholdInitial
	}
	t.delay += arrivalDelta - sendDelta
	t.smoothedDelay = trendSmooth*t.smoothedDelay + (1-trendSmooth)*t.delay
	t.x[t.count%trendWindow], t.y[t.count%trendWindow] = float64(at-t.firstArrival)/1000, t.smoothedDelay
	t.count++
	slope := t.lastSlope
	if t.count >= trendWindow {
		slope = t.slope()
	}
	return t.detectOveruse(slope, sendDelta, at)
}

// slope gives the slope of the line through the last points, by least squares.
func (t *trend) slope() float64 {
	var mx, my, num, den float64
	for i := range t.x {
		mx += t.x[i] / trendWindow
		my += t.y[i] / trendWindow
	}
	for i := range t.x {
		num += (t.x[i] - mx) * (t.y[i] - my)
		den += (t.x[i] - mx) * (t.x[i] - mx)
	}
	if den == 0 {
		return t.lastSlope
	}
	return num / den
}

// detectOveruse reports whether the scaled slope has stayed above the threshold for a while, and isn't falling.
func (t *trend) detectOveruse(slope, sendDelta float64, at int64) (overuse bool) {
	value := float64(min(t.count, maxGainGroups)) * slope * trendGain
	if value > t.threshold {
		t.overuseTime += sendDelta
		t.overuseCount++
		if t.overuseTime > overuseAfter && t.overuseCount > 1 && slope >= t.lastSlope {
			t.overuseTime, t.overuseCount = 0, 0
			overuse = true
		}
	} else {
		t.overuseTime, t.overuseCount = 0, 0
	}
	t.lastSlope = slope
	t.adapt(max(value, -value), at)
	return overuse
}

// adapt moves the threshold towards what is usual on this link.
func (t *trend) adapt(value float64, at int64) {
	passed := min(float64(at-t.adaptedAt)/1000, 100)
	t.adaptedAt = at
	if value > t.threshold+thresholdSkip {
		return
	}
	k := thresholdUp
	if value < t.threshold {
		k = thresholdDown
	}
	t.threshold = min(max(t.threshold+k*(value-t.threshold)*passed, thresholdMin), thresholdMax)
}
