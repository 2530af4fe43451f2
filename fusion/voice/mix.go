package voice

import (
	"slices"
	"time"
)

// mix adds the streams that single-stream sinks hear together. Sinks with the same set of streams share a
// mix. Nothing needs to be subtracted for a talker, since its own stream is never delivered to it.
type mix struct {
	pcmSource
	streams   []*Stream
	feeds     []*feed // the streams' decoders; guarded by Switch.mu
	inputs    []*feed // the same list for the clock's goroutine; never changed
	mixer     Mixer
	flushLeft int // counts down the frames of silence that push the last speech out of the encoders
}

// mixOf finds or makes the mix for a sink. Streams that have ended are left out. Switch.mu is held.
func (sw *Switch) mixOf(single *singleStream) *mix {
	var streams []*Stream
	for _, m := range single.members {
		if sw.sharedFeedOf(m.stream, nil) != nil {
			streams = append(streams, m.stream)
		} else {
			sw.dismissIfDrained(m)
		}
	}
	for _, x := range sw.mixes {
		if sameSet(x.streams, streams) {
			return x
		}
	}
	x := &mix{streams: streams}
	for _, s := range streams {
		x.feeds = append(x.feeds, s.sharedFeed)
		s.sharedFeed.mixes++
	}
	x.inputs = x.feeds
	sw.mixes = append(slices.Clone(sw.mixes), x)
	return x
}

// sameSet compares two small sets of streams.
func sameSet(a, b []*Stream) bool {
	if len(a) != len(b) {
		return false
	}
	for _, s := range a {
		if !slices.Contains(b, s) {
			return false
		}
	}
	return true
}

// closeMix closes a mix that nobody hears. Switch.mu is held.
func (sw *Switch) closeMix(x *mix) {
	sw.mixes = without(sw.mixes, x)
	for _, f := range x.feeds {
		f.mixes--
		sw.release(f)
	}
	x.feeds = nil
}

// next mixes this tick's frames.
func (x *mix) next(feeds []*feed) {
	speech := false
	for _, f := range feeds {
		if f.active {
			speech = true
			x.mixer.Add(&f.pcm)
		}
	}
	x.mixer.Mix(&x.pcm)
	if speech {
		x.flushLeft = flushFrames
	} else if x.flushLeft > 0 {
		x.flushLeft--
	}
	x.active = speech || x.flushLeft > 0
}

const (
	ceiling     = 30000 // of the peaks: 0.8 dB below full scale
	segments    = 4     // the gain is set every 5 ms, and changes evenly in between
	segmentSize = len(frame{}) / segments
)

// Mixer adds frames and limits the sum softly, so that two talkers don't clip: the gain falls as fast as the
// loudest peak requires, and returns over some 100 ms. The zero Mixer is ready. It is for one goroutine.
type Mixer struct {
	sum       [len(frame{})]int64
	reduction int64 // of the gain at the end of the last frame, in Q16
}

// Add adds a frame.
func (m *Mixer) Add(pcm *frame) {
	for i, s := range pcm {
		m.sum[i] += int64(s)
	}
}

// Mix writes the limited sum to dst and starts the next one.
func (m *Mixer) Mix(dst *frame) {
	const one = 1 << 16
	var need [segments]int64 // the reduction that each segment needs
	for k := range need {
		peak := int64(0)
		for _, s := range m.sum[k*segmentSize : (k+1)*segmentSize] {
			peak = max(peak, s, -s)
		}
		if peak > ceiling {
			need[k] = one - ceiling*one/peak
		}
	}
	from := max(m.reduction, need[0])
	for k := range need {
		to := max(need[k], from-one/20) // the gain recovers by at most a twentieth in each segment
		if k+1 < segments {
			to = max(to, need[k+1])
		}
		for i := range segmentSize {
			gain := one - (from + (to-from)*int64(i)/int64(segmentSize))
			dst[k*segmentSize+i] = int16(max(-32768, min(m.sum[k*segmentSize+i]*gain>>16, 32767)))
		}
		from = to
	}
	m.reduction = from
	clear(m.sum[:])
}

// serve mixes the next frame, encodes it and delivers it.
func (x *mix) serve(sw *Switch, now time.Time) {
	x.next(x.inputs)
	if x.active {
		sw.stats.mixed.Add(1)
	}
	for _, e := range x.tickEncodings {
		e.send(sw, &x.pcm, x.active, now)
	}
}
