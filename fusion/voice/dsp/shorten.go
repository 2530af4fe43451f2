package dsp

// overlap is the length of the cross-fade: 10 ms at 16 kHz.
const overlap = 160

// Shorten removes between minCut and maxCut samples from the front of x (16 kHz), in place, and returns the
// rest. It removes whole pitch periods and cross-fades over 10 ms, so the pitch stays the same (WSOLA with
// the search at the joint). If x has fewer than minCut + 160 samples, it is returned unchanged.
func Shorten(x []int16, minCut, maxCut int) []int16 {
	maxCut = min(maxCut, len(x)-overlap)
	if maxCut < minCut || minCut <= 0 {
		return x
	}
	cut := bestLag(x, minCut, maxCut)
	for i := range overlap {
		a, b := int32(x[i]), int32(x[cut+i])
		x[cut+i] = int16((a*int32(overlap-i) + b*int32(i)) / overlap)
	}
	return x[:copy(x, x[cut:])]
}

// bestLag returns the shift with the highest normalized correlation. For silence it returns the longest.
func bestLag(x []int16, minCut, maxCut int) int {
	best, bestScore := maxCut, float32(0)
	for lag := minCut; lag <= maxCut; lag++ {
		var cross, power float32
		for i := 0; i < overlap; i += 2 {
			b := float32(x[lag+i])
			cross += float32(x[i]) * b
			power += b * b
		}
		if cross > 0 && power > 0 {
			if score := cross * cross / power; score > bestScore {
				best, bestScore = lag, score
			}
		}
	}
	return best
}

// Power returns the mean square of x, or 0 if x is empty.
func Power(x []int16) float64 {
	if len(x) == 0 {
		return 0
	}
	var sum int64
	for _, s := range x {
		sum += int64(s) * int64(s)
	}
	return float64(sum) / float64(len(x))
}
