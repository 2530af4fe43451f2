package tone

import (
	"cmp"
	"math"
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// VoiceConfig configures a voice detector. Zero values take the defaults in brackets.
type VoiceConfig struct {
	Above float64       // dB above the noise that count as voice [9]
	Least float64       // dBm0 below which nothing counts as voice [-45]
	Onset time.Duration // voice in a row before the detector opens [40 ms]
	Hang  time.Duration // time without voice before it closes [600 ms]
	// Roll is how much of the sound before the onset is output with it [200 ms, at most 500].
	Roll time.Duration
}

func (c VoiceConfig) withDefaults() VoiceConfig {
	setDefault := func(d *time.Duration, v time.Duration) {
		if *d <= 0 {
			*d = v
		}
	}
	if c.Above <= 0 {
		c.Above = 9
	}
	c.Least = cmp.Or(c.Least, -45)
	setDefault(&c.Onset, 2*frameTime)
	setDefault(&c.Hang, 600*time.Millisecond)
	setDefault(&c.Roll, 200*time.Millisecond)
	c.Roll = min(c.Roll, maxPreRoll*frameTime)
	return c
}

const (
	frameTime  = 20 * time.Millisecond
	maxPreRoll = 25 // frames
	// The estimate of the noise falls at once, but rises by 1.5 dB a second at most. So a long sentence
	// doesn't count as noise.
	noiseRise  = 1.5 * 0.02 // dB in a frame of 0.02 s without voice
	speechRise = 0.5 * 0.02 // dB in a frame with voice

	// Levels in dBm0.
	maxInitialNoise = -30
	minNoise        = -70
	silenceLevel    = -96
)

// Voice detects when somebody speaks, for telephones without a talk key. It compares the level with an
// adaptive noise floor. It stays open for a while after speech, and also outputs the sound just before the
// onset, so that the first syllable is complete.
type Voice struct {
	cfg     VoiceConfig
	noise   float64 // dBm0
	known   bool    // noise has its first value
	on      bool
	loud    int // frames with voice in a row
	quiet   int
	preRoll [maxPreRoll][codec.FrameSamples]int16
	kept    int // frames in the ring preRoll
	next    int // where the ring is written next
}

// NewVoice makes a voice detector.
func NewVoice(cfg VoiceConfig) *Voice { return &Voice{cfg: cfg.withDefaults()} }

// Active reports whether somebody speaks.
func (v *Voice) Active() bool { return v.on }

// Noise returns the noise floor in dBm0.
func (v *Voice) Noise() float64 { return v.noise }

// Hear takes only the level of a frame in dBm0, for callers that keep the frames themselves. It reports
// whether somebody speaks.
func (v *Voice) Hear(level float64) bool {
	v.update(level)
	return v.on
}

// Feed takes one frame and appends the output to dst: nothing while nobody speaks, the stored frames together
// with the one that opens the detector, and then each frame.
func (v *Voice) Feed(dst []int16, frame *[codec.FrameSamples]int16) []int16 {
	was := v.on
	v.update(Level(frame[:]))
	switch {
	case v.on && was:
		return append(dst, frame[:]...)
	case v.on:
		dst = v.drain(dst)
		return append(dst, frame[:]...)
	}
	v.keep(frame)
	return dst
}

// update updates the state with the level of one frame.
func (v *Voice) update(level float64) {
	if !v.known {
		v.noise, v.known = min(level, maxInitialNoise), true
	}
	voice := level > v.cfg.Least && level > v.noise+v.cfg.Above
	switch {
	case level < v.noise:
		v.noise = max(level, minNoise)
	case voice:
		v.noise += speechRise
	default:
		v.noise = min(v.noise+noiseRise, level)
	}
	if voice {
		v.loud, v.quiet = v.loud+1, 0
	} else {
		v.loud, v.quiet = 0, v.quiet+1
	}
	switch {
	case !v.on && time.Duration(v.loud)*frameTime >= v.cfg.Onset:
		v.on = true
	case v.on && time.Duration(v.quiet)*frameTime >= v.cfg.Hang:
		v.on = false
	}
}

func (v *Voice) keep(frame *[codec.FrameSamples]int16) {
	v.preRoll[v.next] = *frame
	v.next = (v.next + 1) % maxPreRoll
	v.kept = min(v.kept+1, int(v.cfg.Roll/frameTime))
}

func (v *Voice) drain(dst []int16) []int16 {
	for i := v.kept; i > 0; i-- {
		dst = append(dst, v.preRoll[(v.next-i+maxPreRoll)%maxPreRoll][:]...)
	}
	v.kept = 0
	return dst
}

// Level returns the level of PCM in dBm0, or -96 for silence. A constant offset isn't sound and doesn't count:
// cheap sound cards have one.
func Level(pcm []int16) float64 {
	total, squares := 0.0, 0.0
	for _, s := range pcm {
		total += float64(s)
		squares += float64(s) * float64(s)
	}
	sum := squares - total*total/float64(max(1, len(pcm)))
	if sum <= 0 {
		return silenceLevel
	}
	// A full-scale sine has an RMS of 32767/√2 and is +3.14 dBm0.
	return max(silenceLevel, 10*math.Log10(2*sum/float64(len(pcm))/(32767*32767))+3.14)
}
