package speech

import "math"

// Sound is mono PCM.
type Sound struct {
	Rate    int       // samples per second
	Samples []float64 // -1 to 1
}

// Seconds returns the length.
func (s Sound) Seconds() float64 {
	if s.Rate == 0 {
		return 0
	}
	return float64(len(s.Samples)) / float64(s.Rate)
}

// Cut returns the part between two times in seconds, as far as it exists. It shares the samples.
func (s Sound) Cut(from, to float64) Sound {
	a := clamp(int(from*float64(s.Rate)), len(s.Samples))
	b := clamp(int(to*float64(s.Rate)), len(s.Samples))
	return Sound{s.Rate, s.Samples[a:max(a, b)]}
}

func clamp(i, n int) int { return max(0, min(i, n)) }

// Loop returns the speech followed by silence, repeated for at least total seconds. Fake microphones and
// telephones play such a file, so that a talker can press in a silence and then speak one whole sentence.
func (s Sound) Loop(silence, total float64) Sound {
	period := append(append([]float64(nil), s.Samples...), make([]float64, int(silence*float64(s.Rate)))...)
	out := Sound{Rate: s.Rate}
	for out.Seconds() < total {
		out.Samples = append(out.Samples, period...)
	}
	return out
}

// Lead returns the speech after this many seconds of silence.
func (s Sound) Lead(seconds float64) Sound {
	return Sound{s.Rate, append(make([]float64, int(seconds*float64(s.Rate))), s.Samples...)}
}

// Frames returns the speech as 16-bit samples at a rate, in frames of 20 ms. The last one is filled up with
// silence.
func (s Sound) Frames(rate int) (frames [][]int16) {
	size := rate / 50
	for i, v := range s.Resample(rate).Samples {
		if i%size == 0 {
			frames = append(frames, make([]int16, size))
		}
		frames[len(frames)-1][i%size] = Int16(v)
	}
	return frames
}

// Resample converts to another rate with a Kaiser-windowed sinc of 32 zero crossings (about -80 dB outside
// the band).
func (s Sound) Resample(rate int) Sound {
	if rate == s.Rate || s.Rate == 0 {
		return s
	}
	ratio := float64(rate) / float64(s.Rate)
	cutoff := math.Min(1, ratio) * 0.95 // of the input's half rate
	halfWidth := 32 / cutoff
	out := make([]float64, int(float64(len(s.Samples))*ratio))
	up, down := reduceFraction(rate, s.Rate)
	padded := make([]float64, len(s.Samples)+2*int(halfWidth)+1)
	copy(padded[int(halfWidth):], s.Samples)
	taps := make([][]float64, up)
	for i := range out {
		pos := i * down
		at, phase := pos/up, pos%up
		if taps[phase] == nil {
			taps[phase] = kernel(float64(phase)/float64(up), cutoff, halfWidth)
		}
		out[i] = convolve(padded[at:], taps[phase])
	}
	return Sound{rate, out}
}

func reduceFraction(a, b int) (int, int) {
	x, y := a, b
	for y != 0 {
		x, y = y, x%y
	}
	return a / x, b / x
}

// kernel returns the filter for an output sample that lies frac after an input sample.
func kernel(frac, cutoff, halfWidth float64) []float64 {
	const kaiserBeta = 8
	n := int(halfWidth)
	k := make([]float64, 2*n+1)
	for j := -n; j <= n; j++ {
		x := float64(j) - frac
		r := x / halfWidth
		if r <= -1 || r >= 1 {
			continue
		}
		k[j+n] = cutoff * sinc(cutoff*x) * bessel0(kaiserBeta*math.Sqrt(1-r*r)) / bessel0(kaiserBeta)
	}
	return k
}

// convolve gets only Resample's own copy of the samples. The race detector would make it ten times slower.
//
//go:norace
func convolve(in, k []float64) (sum float64) {
	for j, v := range in[:len(k)] {
		sum += v * k[j]
	}
	return sum
}

func sinc(x float64) float64 {
	if x == 0 {
		return 1
	}
	return math.Sin(math.Pi*x) / (math.Pi * x)
}

// bessel0 returns the modified Bessel function of the first kind, order 0, by its series.
func bessel0(x float64) float64 {
	sum, term := 1.0, 1.0
	for k := 1.0; term > 1e-12*sum; k++ {
		term *= (x / (2 * k)) * (x / (2 * k))
		sum += term
	}
	return sum
}
