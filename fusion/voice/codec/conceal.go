package codec

// concealer hides lost packets like ITU-T G.711 Appendix I. It finds the last pitch period by correlation,
// blends its ends, and repeats it, fading out between 10 and 60 ms. The first samples after the loss are
// cross-faded with it.
type concealer struct {
	rate    int
	history []int16 // the last 40 ms played, oldest first
	period  []int16 // the samples that are repeated
	at      int     // position in period
	lost    int     // samples hidden so far; 0: no loss
	gain    int32   // Q15
}

const fullGain = 1 << 15 // 1.0 in Q15

func newConcealer(rate int) *concealer {
	return &concealer{rate: rate, history: make([]int16, rate*40/1000), period: make([]int16, 0, rate*15/1000)}
}

// addDecoded adds decoded samples to the history. If a concealment precedes them and hasn't faded to silence,
// it cross-fades the two in place. After silence no cross-fade is needed.
func (c *concealer) addDecoded(pcm []int16) {
	if c.lost > 0 && c.gain > 0 {
		n := min(len(pcm), c.rate*5/1000)
		for i := range n {
			old := int32(c.next())
			pcm[i] = int16((old*int32(n-i) + int32(pcm[i])*int32(i)) / int32(n))
		}
	}
	c.lost = 0
	c.remember(pcm)
}

func (c *concealer) remember(pcm []int16) {
	if len(pcm) >= len(c.history) {
		copy(c.history, pcm[len(pcm)-len(c.history):])
		return
	}
	copy(c.history, c.history[len(pcm):])
	copy(c.history[len(c.history)-len(pcm):], pcm)
}

// conceal appends n samples for a loss.
func (c *concealer) conceal(dst []int16, n int) []int16 {
	if c.lost == 0 {
		c.start()
	}
	at := len(dst)
	for range n {
		dst = append(dst, c.next())
	}
	c.remember(dst[at:])
	return dst
}

// start copies the last pitch period from the history, and blends its end with the samples before its
// beginning.
func (c *concealer) start() {
	h, lag := c.history, c.pitch()
	c.period = append(c.period[:0], h[len(h)-lag:]...)
	overlap := lag / 4
	for i := range overlap {
		older := int32(h[len(h)-lag-overlap+i])
		k := lag - overlap + i
		c.period[k] = int16((int32(c.period[k])*int32(overlap-i) + older*int32(i)) / int32(overlap))
	}
	c.at, c.gain = 0, fullGain
}

// pitch returns the lag, from 2.5 to 15 ms, at which the last 15 ms are most similar to what came before.
func (c *concealer) pitch() int {
	h := c.history
	n := c.rate * 15 / 1000
	best, bestScore := c.rate*10/1000, float32(0)
	tail := h[len(h)-n:]
	for lag := c.rate * 25 / 10000; lag <= n; lag++ {
		var cross, power float32
		seg := h[len(h)-n-lag : len(h)-lag]
		for i := 0; i < n; i += 2 {
			cross += float32(tail[i]) * float32(seg[i])
			power += float32(seg[i]) * float32(seg[i])
		}
		if cross <= 0 || power == 0 {
			continue
		}
		if score := cross * cross / power; score > bestScore*1.02 { // a longer lag must be 2 % better
			best, bestScore = lag, score
		}
	}
	return best
}

// next returns one concealed sample. It has full level for 10 ms, and fades out until 60 ms.
func (c *concealer) next() int16 {
	c.lost++
	if samplesIn10ms := c.rate / 100; c.lost > samplesIn10ms {
		fadeStep := int32(fullGain/(5*samplesIn10ms) + 1)
		c.gain = max(0, c.gain-fadeStep)
	}
	s := int32(c.period[c.at]) * c.gain >> 15
	c.at++
	if c.at == len(c.period) {
		c.at = 0
	}
	return int16(s)
}
