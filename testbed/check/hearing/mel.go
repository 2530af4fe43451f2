package hearing

import (
	"math"

	"github.com/guantong-net/guantong/testbed/check/speech"
)

const (
	melRate  = 16000
	melFrame = 400 // 25 ms
	melHop   = 160 // 10 ms
	melFFT   = 512
	melBands = 32
)

// melGram is a log-mel spectrogram in dB, with one row for each 10 ms.
type melGram [][]float64

// Band is the range of frequencies that is compared, in Hz.
type Band struct{ Low, High float64 }

// Telephone returns the band that G.711 carries.
func Telephone() Band { return Band{300, 3400} }

// Wide returns the band of the 16 kHz references that Opus and G.722 carry.
func Wide() Band { return Band{150, 6800} }

func newMelGram(s speech.Sound, band Band) melGram {
	x := s.Resample(melRate).Samples
	w := hann(melFrame)
	filters := melFilters(band)
	var out melGram
	for at := 0; at+melFrame <= len(x); at += melHop {
		p := power(x[at:at+melFrame], w, melFFT)
		row := make([]float64, melBands)
		for j, f := range filters {
			e := 1e-9
			for i, g := range f.gains {
				e += g * p[f.firstBin+i]
			}
			row[j] = 10 * math.Log10(e)
		}
		out = append(out, row)
	}
	return out
}

// melFilter has the gains of the few bins that it passes.
type melFilter struct {
	firstBin int
	gains    []float64
}

// melFilters returns triangular filters, equally spaced on the mel scale.
func melFilters(band Band) []melFilter {
	mel := func(hz float64) float64 { return 2595 * math.Log10(1+hz/700) }
	hz := func(m float64) float64 { return 700 * (math.Pow(10, m/2595) - 1) }
	low, step := mel(band.Low), (mel(band.High)-mel(band.Low))/(melBands+1)
	out := make([]melFilter, melBands)
	for j := range out {
		a, b, c := hz(low+float64(j)*step), hz(low+float64(j+1)*step), hz(low+float64(j+2)*step)
		out[j].firstBin = int(a * melFFT / melRate)
		for i := out[j].firstBin; i <= min(int(c*melFFT/melRate), melFFT/2); i++ {
			f := float64(i) * melRate / melFFT
			out[j].gains = append(out[j].gains, max(0, min((f-a)/(b-a), (c-f)/(c-b))))
		}
		if energy(out[j].gains) == 0 { // narrower than a bin
			out[j] = melFilter{int(math.Round(b * melFFT / melRate)), []float64{1}}
		}
	}
	return out
}

// loudness returns the level of each frame in dB.
func (m melGram) loudness() []float64 {
	out := make([]float64, len(m))
	for i, row := range m {
		sum := 0.0
		for _, v := range row {
			sum += math.Pow(10, v/10)
		}
		out[i] = 10 * math.Log10(sum)
	}
	return out
}

func peak(x []float64) float64 {
	out := math.Inf(-1)
	for _, v := range x {
		out = math.Max(out, v)
	}
	return out
}

// Spectral returns the correlation of the log-mel spectrograms of the reference and the aligned recording,
// over the frames with speech. The mean of each band is removed, so that loudness and frequency response
// don't count. The same sound gives 1, and another sentence less than 0.4.
func Spectral(ref, heard speech.Sound, band Band) float64 {
	return spectral(newMelGram(ref, band), newMelGram(heard, band))
}

// spectral compares the frames that both have.
// Frames quieter than speechRange aren't speech, and levels below floorRange are raised to it.
func spectral(a, b melGram) float64 {
	const speechRange, floorRange = 40, 60 // dB below the peak
	level := a.loudness()
	top, topB := peak(level), peak(b.loudness())
	var xs, ys []float64
	for j := range melBands {
		var x, y []float64
		for i := range min(len(a), len(b)) {
			if level[i] > top-speechRange {
				x, y = append(x, math.Max(a[i][j], top-floorRange)), append(y, math.Max(b[i][j], topB-floorRange))
			}
		}
		mx, my := mean(x), mean(y)
		for i := range x {
			xs, ys = append(xs, x[i]-mx), append(ys, y[i]-my)
		}
	}
	return pearson(xs, ys)
}
