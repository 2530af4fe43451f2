package codec

import "math/bits"

// The tables of G.711, computed once from the definition in ITU-T G.711 §3.
var (
	ulawLinear = makeTable(ulawToLinear)
	alawLinear = makeTable(alawToLinear)
)

func makeTable(f func(byte) int16) *[256]int16 {
	var t [256]int16
	for i := range t {
		t[i] = f(byte(i))
	}
	return &t
}

// ulawBias is added before µ-law takes the logarithm. It is 33 in the 14-bit units of G.711 table 2, and 132
// in 16-bit units.
const ulawBias = 132

// A code has a sign bit, three bits of exponent (segment) and four of mantissa.
const (
	signBit          = 0x80
	mantissaMask     = 0x0f
	alawInvertedBits = 0x55 // µ-law inverts all bits
	ulawClip         = 32767 - ulawBias
)

func ulawToLinear(u byte) int16 {
	u = ^u
	t := (int(u&mantissaMask)<<3 + ulawBias) << (u >> 4 & 7)
	if u&signBit != 0 {
		return int16(ulawBias - t)
	}
	return int16(t - ulawBias)
}

func linearToUlaw(s int16) byte {
	x, sign := int(s), byte(0)
	if x < 0 {
		x, sign = -x, signBit
	}
	x = min(x, ulawClip) + ulawBias
	exponent := bits.Len(uint(x)) - 8
	mantissa := byte(x>>(exponent+3)) & mantissaMask
	return ^(sign | byte(exponent)<<4 | mantissa)
}

func alawToLinear(a byte) int16 {
	a ^= alawInvertedBits
	t := int(a&mantissaMask)<<4 + 8
	if segment := a >> 4 & 7; segment > 0 {
		t = (t + 0x100) << (segment - 1)
	}
	if a&signBit != 0 {
		return int16(t)
	}
	return int16(-t)
}

func linearToAlaw(s int16) byte {
	x, sign := int(s), byte(signBit)
	if x < 0 {
		x, sign = -x-1, 0
	}
	segment := max(bits.Len(uint(x))-8, 0)
	shift := max(segment, 1) + 3
	return (sign | byte(segment)<<4 | byte(x>>shift)&mantissaMask) ^ alawInvertedBits
}
