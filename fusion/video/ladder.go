package video

import "time"

// A source sends its pictures in several sizes, called layers; layer 0 is the smallest. As a viewer's limit
// (what its link carries, in bit/s) falls, the viewer goes down a ladder: a smaller layer, fewer pictures,
// stills, nothing. So a larger Step is a worse picture.

// Step says how much of a source a viewer gets.
type Step uint8

// The steps, from the top.
const (
	Moving  Step = iota // continuous pictures of the layer in Shown
	Stills              // a key frame from time to time
	Nothing             // the link is too slow even for stills
)

func (s Step) String() string { return [...]string{"moving", "stills", "nothing"}[min(s, Nothing)] }

// Why is the reason for a step.
type Why uint8

// The reasons.
const (
	AsAsked     Why = iota // the viewer wants no more
	LinkTooThin            // the viewer's limit
	NotYet                 // the source has sent nothing so far
	NoKeyFrame             // the source sends, but no key frame to begin with
	LinkLost               // the link to the node or site of the source is down; pictures return with it
)

func (w Why) String() string {
	return [...]string{"", "way_too_thin", "not_yet", "no_key_frame", "way_lost"}[min(w, LinkLost)]
}

// Shown is what a viewer gets at present.
type Shown struct {
	Step  Step
	Layer uint8
	// Slower says that some of the moving pictures are left out.
	Slower bool
	Every  time.Duration // time between stills
	Why    Why
}

// Name returns the step as clients are told it.
func (s Shown) Name() string {
	if s.Step == Moving && s.Slower {
		return "slower"
	}
	return s.Step.String()
}

// cappedBy returns what a viewer really gets if the source's pictures arrive from another switch at the step
// upstream.
func (s Shown) cappedBy(upstream Shown) Shown {
	switch {
	case upstream == Shown{}: // nothing is known of an upstream limit
	case upstream.Step > s.Step, upstream.Step == Nothing && upstream.Why != AsAsked:
		return upstream
	case upstream.Step == s.Step && s.Step == Stills:
		s.Every = max(s.Every, upstream.Every)
	case upstream.Step == s.Step && s.Step == Moving:
		s.Layer, s.Slower, s.Why = upstream.Layer, s.Slower || upstream.Slower, max(s.Why, upstream.Why)
	}
	return s
}

// The ladder's rules.
const (
	stepUpAfter      = 3 * time.Second  // how long there must be room before a step up
	firstStepUpAfter = time.Second      // the same for a new viewer, whose link is still being measured
	maxStepUpAfter   = time.Minute      // longest such wait, after steps up that didn't last
	flapWindow       = 10 * time.Second // a step up that is undone sooner than this didn't last
	minStillEvery    = 2 * time.Second  // shortest time between stills
	maxStillEvery    = time.Minute      // longest time between stills; a slower link gets nothing
	minSourceRate    = 64_000           // bit/s: a source is never asked to send less
	headroomPct      = 110              // a layer's rate, in percent, that must fit the limit, since rates vary
	// Time that a source needs to reduce its rate or start a smaller layer; moving pictures continue
	// meanwhile, though they don't fit.
	adaptTime   = 2 * time.Second
	adaptExcess = 2 // how many times the limit they may take meanwhile
	// The same as headroomPct for the current layer, which may exceed the limit briefly, as for a key frame.
	currentPct = 85
)

// unmeasured is the rate of a layer that has just begun. Its real rate is known within a second.
const unmeasured = 1

// offer is what the ladder can choose from: the rate of each layer, and the size of a still.
type offer struct {
	bps       [MaxLayers]uint64 // 0: no packets arrive
	reduced   [MaxLayers]uint64 // the lowest rate with pictures left out; 0: not possible
	stillSize int               // octets
}

// ladder chooses a viewer's step. The caller gives it the time.
type ladder struct {
	current         Shown
	began           time.Time
	roomSince       time.Time     // since when there has been room for a better step
	wait            time.Duration // how long there must be room
	steppedUpAt     time.Time     // time of the last step up, unless that didn't last
	limitAtStepDown uint64        // the limit at the last step down
	adaptingSince   time.Time     // since when the source has been adapting to a lower limit
}

// bestStep returns the best step for a limit. The present step matters only because its layer may exceed the
// limit briefly.
func bestStep(o offer, maxLayer uint8, limit uint64, current Shown) Shown {
	lowest := -1 // the smallest layer on offer, if any
	for i := min(int(maxLayer), MaxLayers-1); i >= 0; i-- {
		if o.bps[i] == 0 {
			continue
		}
		if o.bps[i] == unmeasured && i > 0 && limit != Unlimited {
			continue // a slow link begins with the smallest layer
		}
		pct := uint64(headroomPct)
		if current.Step == Moving && int(current.Layer) == i && !current.Slower {
			pct = currentPct
		}
		if o.bps[i]*pct/100 <= limit {
			s := Shown{Layer: uint8(i), Why: LinkTooThin}
			if i == o.top(maxLayer) {
				s.Why = AsAsked
			}
			return s
		}
		lowest = i
	}
	switch {
	case lowest < 0:
		return Shown{Step: Nothing, Why: NotYet}
	case o.reduced[lowest] != 0 && o.reduced[lowest]*slowerPct(current)/100 <= limit:
		return Shown{Layer: uint8(lowest), Slower: true, Why: LinkTooThin}
	case o.stillSize == 0 || limit == 0:
		return Shown{Step: Nothing, Why: LinkTooThin}
	}
	// Allow the time to send a still plus a quarter, rounded up to whole seconds.
	sendTime := time.Duration(float64(o.stillSize*8) * 1.25 / float64(limit) * float64(time.Second))
	every := max(minStillEvery, sendTime.Truncate(time.Second)+time.Second)
	if every > maxStillEvery {
		return Shown{Step: Nothing, Why: LinkTooThin}
	}
	return Shown{Step: Stills, Layer: uint8(lowest), Every: every, Why: LinkTooThin}
}

// slowerPct is headroomPct for a layer with pictures left out. Pictures that already move need no headroom.
func slowerPct(current Shown) uint64 {
	if current.Step == Moving {
		return 100
	}
	return headroomPct
}

// top returns the largest layer that is being sent, up to maxLayer.
func (o offer) top(maxLayer uint8) int {
	for i := min(int(maxLayer), MaxLayers-1); i > 0; i-- {
		if o.bps[i] != 0 {
			return i
		}
	}
	return 0
}

// betterThan reports whether a is a better picture than b.
func (a Shown) betterThan(b Shown) bool {
	if a.Step != b.Step {
		return a.Step < b.Step
	}
	if a.Slower != b.Slower {
		return b.Slower && a.Step == Moving
	}
	return a.Step == Moving && a.Layer > b.Layer
}

// step chooses the present step. It goes down at once, and up after there has been room for a while. That
// wait doubles if a step up didn't last. There is no wait if the limit is as before and the source now sends
// less, so that it fits.
func (l *ladder) step(now time.Time, o offer, maxLayer uint8, limit uint64) Shown {
	if l.began.IsZero() {
		l.began = now
	}
	to := bestStep(o, maxLayer, limit, l.current)
	if l.awaitsSource(now, o, to, limit) {
		return l.current
	}
	if !l.steppedUpAt.IsZero() && now.Sub(l.steppedUpAt) >= flapWindow {
		l.wait = stepUpAfter // the last step up has lasted
	}
	switch {
	case !to.betterThan(l.current):
		if l.current.betterThan(to) && now.Sub(l.steppedUpAt) < flapWindow {
			// Count a failed step up only once.
			l.wait, l.steppedUpAt = min(2*max(l.wait, stepUpAfter), maxStepUpAfter), time.Time{}
		}
		if l.current.betterThan(to) {
			l.limitAtStepDown = limit
		}
		l.current, l.roomSince = to, time.Time{}
	case l.current.Slower && to.Step == Moving && to.Layer < l.current.Layer:
		// A smaller layer has begun and needs less.
		l.current, l.roomSince = to, time.Time{}
	case l.current.Step == Stills && to.Step == Moving && !to.Slower && limit <= l.limitAtStepDown+l.limitAtStepDown/10:
		// The limit has hardly risen, so the source sends less: no need to wait.
		l.current, l.roomSince = to, time.Time{}
	case l.current.Why != LinkTooThin: // the viewer had the best that there was
		l.current, l.roomSince, l.wait = to, time.Time{}, stepUpAfter
	case l.roomSince.IsZero():
		l.roomSince = now
	case now.Sub(l.roomSince) >= l.stepUpDelay(now):
		l.current, l.roomSince, l.steppedUpAt = to, time.Time{}, now
	}
	return l.current
}

// awaitsSource reports whether moving pictures continue for a moment after the limit has dropped, while the
// source reduces its rate. Otherwise they would stop just before they fit again.
func (l *ladder) awaitsSource(now time.Time, o offer, to Shown, limit uint64) bool {
	// Wait only on a drop from full motion to stills, and only if the source is likely to meet the limit.
	fullMotion := l.current.Step == Moving && !l.current.Slower
	newViewer := l.began.Equal(now)
	dropsToStills := fullMotion && to.Step == Stills && !newViewer
	if !dropsToStills || limit < minSourceRate || o.bps[l.current.Layer] > adaptExcess*limit {
		l.adaptingSince = time.Time{}
		return false
	}
	if l.adaptingSince.IsZero() {
		l.adaptingSince = now
	}
	l.current.Why, l.roomSince = LinkTooThin, time.Time{}
	return now.Sub(l.adaptingSince) < adaptTime
}

// stepUpDelay returns how long there must be room before a step up.
func (l *ladder) stepUpDelay(now time.Time) time.Duration {
	if l.wait <= stepUpAfter && now.Sub(l.began) < flapWindow {
		return firstStepUpAfter
	}
	return max(l.wait, stepUpAfter)
}
