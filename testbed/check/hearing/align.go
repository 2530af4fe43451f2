package hearing

import (
	"math"
	"slices"

	"github.com/guantong-net/guantong/testbed/check/speech"
)

// alignRate is the sample rate for comparing sounds. It is enough for what a telephone carries.
const alignRate = 8000

// Place is a possible start of a reference (the sentence that was spoken) in a recording.
type Place struct {
	Start float64 // s; negative where the recording begins within the reference
	Like  float64 // normalised cross-correlation there, 0 to 1
}

// Align finds the place in the recording that matches the reference best, and up to two more places where all
// of it may be. These are at least half a sentence apart, and match at least a tenth as well.
func Align(ref, rec speech.Sound) []Place {
	a, b := ref.Resample(alignRate).Samples, rec.Resample(alignRate).Samples
	if len(a) == 0 || len(b) == 0 {
		return nil
	}
	similarity := normalisedCorrelation(a, b)
	inside := func(i int) bool { lag := i - len(a) + 1; return lag >= 0 && lag+len(a) <= len(b) }
	var out []Place
	for len(out) < 3 {
		best := 0
		for i, v := range similarity {
			if v > similarity[best] && (len(out) == 0 || inside(i)) {
				best = i
			}
		}
		muchWeaker := len(out) > 0 && similarity[best] < out[0].Like/10
		if similarity[best] == 0 || muchWeaker {
			break
		}
		out = append(out, Place{Start: float64(best-len(a)+1) / alignRate, Like: similarity[best]})
		clear(similarity[max(0, best-len(a)/2):min(len(similarity), best+len(a)/2)])
	}
	return out
}

// normalisedCorrelation returns the normalised cross-correlation for each lag from -len(a)+1 on.
func normalisedCorrelation(a, b []float64) []float64 {
	c, sums := correlate(a, b), runningEnergy(b)
	refNorm := math.Sqrt(energy(a))
	out := make([]float64, 0, len(a)+len(b))
	for lag := -len(a) + 1; lag < len(b); lag++ {
		from, to := max(0, lag), min(len(b), lag+len(a))
		// Divided by the reference's whole energy, so that a short overlap cannot win.
		// The small terms keep the divisor away from zero in silence.
		local := math.Sqrt(sums[to]-sums[from]) + 1e-3*math.Sqrt(sums[len(b)])
		out = append(out, math.Abs(c[(lag+len(c))%len(c)])/(refNorm*local+1e-12))
	}
	return out
}

// correlate returns, at index lag (modulo the length), the sum of a[i]·b[i+lag].
func correlate(a, b []float64) []float64 {
	n := powerOfTwo(len(a) + len(b))
	x, y := spectrum(a, n), spectrum(b, n)
	for i := range x {
		y[i] *= complex(real(x[i]), -imag(x[i]))
	}
	return waveform(y)
}

func runningEnergy(x []float64) []float64 {
	out := make([]float64, len(x)+1)
	for i, v := range x {
		out[i+1] = out[i] + v*v
	}
	return out
}

func energy(x []float64) float64 {
	sum := 0.0
	for _, v := range x {
		sum += v * v
	}
	return sum
}

// Lag says where in the recording a moment of the reference is heard.
type Lag struct {
	At    float64 // seconds in the reference, the middle of the window compared
	Start float64 // seconds in the recording minus seconds in the reference
	Like  float64 // normalised correlation of the window, 0 to 1
}

const (
	lagWindow = 0.32 // s
	lagStep   = 0.08
	lagReach  = 0.1 // on either side of the whole sentence's lag

	pauseReach = 0.6 // replaces lagReach if pauses within the sentence are accepted
)

// lags follows the lag through the reference, near the lag of the whole. It leaves out windows without
// speech, and windows that match by less than 0.5, because something else is heard there.
func lags(ref, rec speech.Sound, start, within float64) []Lag {
	a, b := ref.Resample(alignRate).Samples, rec.Resample(alignRate).Samples
	window, reach := int(lagWindow*alignRate), int(within*alignRate)
	quiet := energy(a) / float64(len(a)+1) * float64(window) / 30 // 15 dB below an average window
	var out []Lag
	for at := 0; at+window <= len(a); at += int(lagStep * alignRate) {
		part := a[at : at+window]
		if energy(part) < quiet {
			continue
		}
		lag, similarity := localLag(part, b, at+int(start*alignRate), reach)
		if similarity >= 0.5 {
			out = append(out, Lag{float64(at+window/2) / alignRate, float64(lag-at) / alignRate, similarity})
		}
	}
	return smooth(out)
}

// localLag finds part in b within reach of an expected place.
func localLag(part, b []float64, expect, reach int) (place int, similarity float64) {
	from, to := max(0, expect-reach), min(len(b), expect+reach+len(part))
	if to-from < len(part) {
		return expect, 0
	}
	search := b[from:to]
	c, sums, own := correlate(part, search), runningEnergy(search), energy(part)
	for i := 0; i+len(part) <= len(search); i++ {
		v := c[i] / math.Sqrt(own*(sums[i+len(part)]-sums[i])+1e-12)
		if v > similarity {
			place, similarity = from+i, v
		}
	}
	return place, similarity
}

// smooth takes the median of three, because speech is periodic, and a window can match one pitch period away.
func smooth(in []Lag) []Lag {
	out := slices.Clone(in)
	for i := 1; i+1 < len(in); i++ {
		three := []float64{in[i-1].Start, in[i].Start, in[i+1].Start}
		slices.Sort(three)
		out[i].Start = three[1]
	}
	return out
}

// Follow returns the part of the recording that corresponds to the reference, with the same length and the
// given rate. It follows the lags. Before the first and after the last recognised window, the nearest lag
// applies.
func Follow(ref, rec speech.Sound, start float64, lags []Lag, rate int) speech.Sound {
	rec = rec.Resample(rate)
	out := speech.Sound{Rate: rate, Samples: make([]float64, int(ref.Seconds()*float64(rate)))}
	i := 0
	for n := range out.Samples {
		t := float64(n) / float64(rate)
		for i+1 < len(lags) && lags[i+1].At <= t {
			i++
		}
		out.Samples[n] = sample(rec, t+lagAt(lags, i, t, start))
	}
	return out
}

func lagAt(lags []Lag, i int, t, start float64) float64 {
	switch {
	case len(lags) == 0:
		return start
	case i+1 >= len(lags) || t <= lags[i].At:
		return lags[i].Start
	}
	a, b := lags[i], lags[i+1]
	return a.Start + (b.Start-a.Start)*(t-a.At)/(b.At-a.At)
}

// sample interpolates between samples. Outside the sound there is silence.
func sample(s speech.Sound, t float64) float64 {
	pos := t * float64(s.Rate)
	i := int(math.Floor(pos))
	if i < 0 || i+1 >= len(s.Samples) {
		return 0
	}
	f := pos - float64(i)
	return s.Samples[i]*(1-f) + s.Samples[i+1]*f
}
