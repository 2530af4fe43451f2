package codec

// g722State is what encoder and decoder have in common: the two bands and the delay line of the quadrature
// mirror filter (QMF). The numbers in this file are the fixed-point constants of ITU-T G.722, and
// the short names are its own: s is a band's prediction, det its scale factor, d the quantized difference.
type g722State struct {
	low, high g722Band
	delayLine [24]int32
}

func newG722State() g722State { return g722State{low: g722Band{det: 32}, high: g722Band{det: 8}} }

// adaptLow adapts the lower band to a code, and adaptHigh the upper band.
func (g *g722State) adaptLow(code byte) {
	code >>= 2
	d := g.low.det * g722QM4[code] >> 15
	g.low.scale(g722WL[g722RL42[code]], 18432, 8)
	g.low.update(d)
}

func (g *g722State) adaptHigh(code byte) {
	d := g.high.det * g722QM2[code] >> 15
	g.high.scale(g722WH[g722RH2[code]], 22528, 10)
	g.high.update(d)
}

// g722Encoder is the SB-ADPCM encoder of ITU-T G.722 §3 at 64 kbit/s (mode 1).
type g722Encoder struct{ g722State }

func newG722Encoder() *g722Encoder { return &g722Encoder{newG722State()} }

func (e *g722Encoder) Encode(dst []byte, pcm []int16) ([]byte, error) {
	if len(pcm) != FrameSamples {
		return dst, ErrFrameLength
	}
	for i := 0; i < len(pcm); i += 2 {
		dst = append(dst, e.encodePair(int32(pcm[i]), int32(pcm[i+1])))
	}
	return dst, nil
}

// encodePair encodes two samples: first the transmit QMF, then both bands.
func (e *g722Encoder) encodePair(first, second int32) byte {
	copy(e.delayLine[:22], e.delayLine[2:])
	e.delayLine[22], e.delayLine[23] = first, second
	var odd, even int32
	for i, c := range g722QMF {
		odd += e.delayLine[2*i] * c
		even += e.delayLine[2*i+1] * g722QMF[11-i]
	}
	low := g722Low(sat16((even+odd)>>14-e.low.s), e.low.det)
	high := g722High(sat16((even-odd)>>14-e.high.s), e.high.det)
	e.adaptLow(low)
	e.adaptHigh(high)
	return high<<6 | low
}

// g722Low quantizes the lower band with six bits (QUANTL).
func g722Low(diff, det int32) byte {
	magnitude := diff
	if diff < 0 {
		magnitude = -(diff + 1)
	}
	i := 1
	for i < 30 && magnitude >= g722Q6[i]*det>>12 {
		i++
	}
	if diff < 0 {
		return g722ILN[i]
	}
	return g722ILP[i]
}

// g722High quantizes the upper band with two bits (QUANTH).
func g722High(diff, det int32) byte {
	magnitude := diff
	if diff < 0 {
		magnitude = -(diff + 1)
	}
	outer := magnitude >= 564*det>>12
	switch {
	case diff < 0 && outer:
		return 0
	case diff < 0:
		return 1
	case outer:
		return 2
	}
	return 3
}

// g722Decoder is the decoder of ITU-T G.722 §4, mode 1.
type g722Decoder struct {
	g722State
	concealer *concealer
}

func newG722Decoder() *g722Decoder {
	return &g722Decoder{g722State: newG722State(), concealer: newConcealer(PCMRate)}
}

func (d *g722Decoder) Decode(dst []int16, payload []byte) ([]int16, error) {
	if len(payload) == 0 || len(payload) > MaxPacketSamples/2 {
		return dst, ErrMalformed
	}
	at := len(dst)
	for _, code := range payload {
		first, second := d.decodePair(code)
		dst = append(dst, first, second)
	}
	d.concealer.addDecoded(dst[at:])
	return dst, nil
}

// decodePair decodes two samples: first both bands, then the receive QMF.
func (d *g722Decoder) decodePair(code byte) (first, second int16) {
	lowCode, highCode := code&0x3f, code>>6
	low := clamp15(d.low.s + d.low.det*g722QM6[lowCode]>>15)
	high := clamp15(d.high.s + d.high.det*g722QM2[highCode]>>15)
	d.adaptLow(lowCode)
	d.adaptHigh(highCode)
	copy(d.delayLine[:22], d.delayLine[2:])
	d.delayLine[22], d.delayLine[23] = low+high, low-high
	var odd, even int32
	for i, c := range g722QMF {
		odd += d.delayLine[2*i] * c
		even += d.delayLine[2*i+1] * g722QMF[11-i]
	}
	return int16(sat16(even >> 11)), int16(sat16(odd >> 11))
}

func clamp15(x int32) int32 { return max(-16384, min(x, 16383)) }

// Conceal repeats the last pitch period. The predictors stay unchanged, and adapt again within a few ms.
func (d *g722Decoder) Conceal(dst []int16, n int) []int16 {
	return d.concealer.conceal(dst, clampLoss(n))
}
