package hearing

import (
	"math"

	"github.com/guantong-net/guantong/testbed/check/speech"
)

// Syllable is a stretch of the reference (the sentence that was spoken) around one peak of loudness.
type Syllable struct {
	From, To float64 // seconds in the reference
	Level    float64 // dB that it lost in the recording, compared with the other syllables
	Like     float64 // spectral correlation of the stretch
	Present  bool
}

const (
	syllableDip   = 3.0  // depth in dB that separates two peaks into two syllables
	syllableFloor = 25   // dB below the loudest; quieter peaks are breath
	lostLevel     = 12   // in dB; a syllable that lost more than this against the others is missing
	minSimilarity = 0.35 // a syllable whose spectral correlation is no higher is missing
	maxShift      = 3    // frames by which a jitter buffer may move a syllable from the lag
)

// Syllables finds the syllables of the reference by their peaks of loudness (after Mermelstein). For each it
// checks whether the aligned recording has it, by its level against the median of all, and by its spectral
// shape.
func Syllables(ref, heard speech.Sound, band Band) []Syllable {
	a, b := newMelGram(ref, band), newMelGram(heard, band)
	refLevels, heardLevels := movingAverage(a.loudness()), movingAverage(b.loudness())
	spans := split(refLevels)
	gain := medianGain(refLevels, heardLevels, spans)
	var out []Syllable
	for _, span := range spans {
		syllable := Syllable{From: float64(span[0]) * melHop / melRate, To: float64(span[1]) * melHop / melRate}
		syllable.Level = levelLost(refLevels, heardLevels, span, gain)
		syllable.Like = bestSimilarity(a, b, span)
		syllable.Present = syllable.Level < lostLevel && syllable.Like > minSimilarity
		out = append(out, syllable)
	}
	return out
}

// movingAverage averages over 50 ms, so that pitch periods are not syllables.
func movingAverage(x []float64) []float64 {
	out := make([]float64, len(x))
	for i := range x {
		out[i] = mean(x[max(0, i-2):min(len(x), i+3)])
	}
	return out
}

// split cuts at the lowest level between two peaks that stand out by syllableDip. Each span runs from dip to
// dip, as its first frame and the one after its last. A frame is 10 ms.
func split(level []float64) [][2]int {
	top := peak(level)
	var spans [][2]int
	start, high, low := 0, math.Inf(-1), math.Inf(1)
	dip, falling := 0, false
	for i, v := range level {
		switch {
		case !falling && v > high:
			high = v
		case !falling && v < high-syllableDip: // the peak is over
			falling, low, dip = true, v, i
		case falling && v < low:
			low, dip = v, i
		case falling && v > low+syllableDip: // the next syllable has begun at the dip
			if high > top-syllableFloor {
				spans = append(spans, [2]int{start, dip})
			}
			start, high, falling = dip, v, false
		}
	}
	if high > top-syllableFloor {
		spans = append(spans, [2]int{start, len(level)})
	}
	return spans
}

// loudest returns the frame of the span's peak.
func loudest(level []float64, s [2]int) int {
	at := s[0]
	for i := s[0]; i < s[1]; i++ {
		if level[i] > level[at] {
			at = i
		}
	}
	return at
}

func medianGain(refLevels, heardLevels []float64, spans [][2]int) float64 {
	var gains []float64
	for _, s := range spans {
		if at := loudest(refLevels, s); at < len(heardLevels) {
			gains = append(gains, heardLevels[at]-refLevels[at])
		}
	}
	return Percentile(gains, 50)
}

// bestSimilarity compares the spectral shape of a syllable with the best match near its place.
func bestSimilarity(a, b melGram, s [2]int) float64 {
	best := math.Inf(-1)
	for d := -maxShift; d <= maxShift; d++ {
		from, to := max(s[0], -d), min(s[1], len(a), len(b)-d)
		if to > from {
			best = math.Max(best, spectral(a[from:to], b[from+d:to+d]))
		}
	}
	return best
}

// levelLost compares the peak of a syllable with the best level near it in the recording.
func levelLost(refLevels, heardLevels []float64, s [2]int, gain float64) float64 {
	at := loudest(refLevels, s)
	to := min(at+maxShift+1, len(heardLevels))
	best := peak(heardLevels[min(max(0, at-maxShift), to):to])
	return refLevels[at] + gain - best
}
