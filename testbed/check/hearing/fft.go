package hearing

import (
	"math"
	"math/bits"
	"math/cmplx"
)

// Values of fft's argument inverse.
const forwardFFT, inverseFFT = false, true

// fft transforms x in place. Its length must be a power of two. No other goroutine ever has x, and the race
// detector would make this ten times slower.
//
//go:norace
func fft(x []complex128, inverse bool) {
	n := len(x)
	shift := 64 - bits.TrailingZeros(uint(n))
	for i := range x {
		if j := int(bits.Reverse64(uint64(i)) >> shift); n > 1 && j > i {
			x[i], x[j] = x[j], x[i]
		}
	}
	sign := -2 * math.Pi
	if inverse {
		sign = -sign
	}
	twiddles := roots(n/2, sign/float64(n))
	for half := 1; half < n; half *= 2 {
		stride := n / 2 / half
		for at := 0; at < n; at += 2 * half {
			low, high := x[at:at+half], x[at+half:at+2*half]
			for i, a := range low {
				b := high[i] * twiddles[i*stride]
				low[i], high[i] = a+b, a-b
			}
		}
	}
	if inverse {
		for i := range x {
			x[i] *= complex(1/float64(n), 0)
		}
	}
}

// roots returns n points of the unit circle, an angle apart. Each rotation doubles their number.
func roots(n int, angle float64) []complex128 {
	w := append(make([]complex128, 0, n), 1)
	for len(w) < n {
		rotation := cmplx.Rect(1, angle*float64(len(w)))
		for _, v := range w {
			w = append(w, v*rotation)
		}
	}
	return w
}

// power returns |X|² for the first half of the spectrum of a windowed frame, zero-padded to n.
func power(frame, window []float64, n int) []float64 {
	x := make([]complex128, n)
	for i, v := range frame {
		x[i] = complex(v*window[i], 0)
	}
	fft(x, forwardFFT)
	out := make([]float64, n/2+1)
	for i := range out {
		out[i] = real(x[i])*real(x[i]) + imag(x[i])*imag(x[i])
	}
	return out
}

// hann returns the Hann window of n samples without the zeros at its ends, as the intelligibility measure
// STOI uses it.
func hann(n int) []float64 {
	w := make([]float64, n)
	for i := range w {
		w[i] = 0.5 - 0.5*math.Cos(2*math.Pi*float64(i+1)/float64(n+1))
	}
	return w
}

// powerOfTwo returns the smallest power of two that is at least n.
func powerOfTwo(n int) int { return 1 << bits.Len(uint(max(n, 1)-1)) }

// spectrum returns the transform of samples, zero-padded to n.
func spectrum(samples []float64, n int) []complex128 {
	x := make([]complex128, n)
	for i, v := range samples {
		x[i] = complex(v, 0)
	}
	fft(x, forwardFFT)
	return x
}

// waveform is the inverse of spectrum. It overwrites x.
func waveform(x []complex128) []float64 {
	fft(x, inverseFFT)
	out := make([]float64, len(x))
	for i, v := range x {
		out[i] = real(v)
	}
	return out
}
