package hearing

import (
	"math"
	"slices"

	"github.com/guantong-net/guantong/testbed/check/speech"
)

const (
	clipHop     = 0.005 // s, the resolution of the results
	clipAudible = 30.0  // dB below the loudest; quieter frames of the reference don't count
	clipLost    = 15.0  // dB; a frame that is this much too quiet, after the overall gain, is missing
	clipRun     = 3     // this many frames in a row must be present
)

// ClippedHead returns how many milliseconds of the reference's beginning are missing in the aligned
// recording. It counts from the first audible 5 ms.
func ClippedHead(ref, heard speech.Sound, band Band) float64 {
	return clipped(levels(ref, band), levels(heard, band))
}

// ClippedTail returns the same for the end.
func ClippedTail(ref, heard speech.Sound, band Band) float64 {
	a, b := levels(ref, band), levels(heard, band)
	slices.Reverse(a)
	slices.Reverse(b)
	return clipped(a, b)
}

// levels returns the level of each 5 ms in dB, measured over 10 ms in the band.
func levels(s speech.Sound, band Band) []float64 {
	x := bandPass(s.Resample(melRate), band)
	hop := int(clipHop * melRate)
	var out []float64
	for at := 0; at+hop <= len(x); at += hop {
		from, to := max(0, at-hop/2), min(len(x), at+hop+hop/2)
		out = append(out, 10*math.Log10(energy(x[from:to])/float64(to-from)+1e-10))
	}
	return out
}

// bandPass removes what is outside the band by zeroing the spectrum.
func bandPass(s speech.Sound, band Band) []float64 {
	n := powerOfTwo(len(s.Samples))
	x := spectrum(s.Samples, n)
	for i := range x {
		f := float64(min(i, n-i)) * float64(s.Rate) / float64(n)
		if f < band.Low || f > band.High {
			x[i] = 0
		}
	}
	return waveform(x)[:len(s.Samples)]
}

// clipped returns the ms from the reference's first audible frame to the first run of frames that were heard.
func clipped(ref, heard []float64) float64 {
	n := min(len(ref), len(heard))
	top := peak(ref[:n])
	gain := peak(heard[:n]) - top
	firstAudible, run, runStart := -1, 0, 0
	for i := range n {
		if ref[i] < top-clipAudible {
			continue
		}
		if firstAudible < 0 {
			firstAudible = i
		}
		if heard[i] <= ref[i]+gain-clipLost {
			run = 0
			continue
		}
		if run == 0 {
			runStart = i
		}
		run++
		if run == clipRun {
			return float64(runStart-firstAudible) * clipHop * 1000
		}
	}
	return float64(n) * clipHop * 1000
}
