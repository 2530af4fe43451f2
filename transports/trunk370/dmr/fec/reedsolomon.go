package fec

// field is the polynomial x^8+x^4+x^3+x^2+1 of GF(256). The Reed-Solomon code (12,9) of clause B.3.6 uses it,
// with a generator whose roots are 2, 4 and 8.
const field = 0x11D

func multiply(a, b byte) (product byte) {
	for x := int(a); b > 0; b >>= 1 {
		if b&1 == 1 {
			product ^= byte(x)
		}
		x <<= 1
		if x > 0xFF {
			x ^= field
		}
	}
	return product
}

// EncodeRS appends three octets of parity to nine of link control, each combined with the mask.
func EncodeRS(lc [9]byte, mask byte) (word [12]byte) {
	// The parity is the remainder of a division by the generator, x^3 + 0x0E x^2 + 0x38 x + 0x40.
	var parity [3]byte
	for _, octet := range lc {
		feedback := octet ^ parity[0]
		parity = [3]byte{parity[1] ^ multiply(feedback, 0x0E), parity[2] ^ multiply(feedback, 0x38), multiply(feedback, 0x40)}
	}
	copy(word[:], lc[:])
	for i := range parity {
		word[9+i] = parity[i] ^ mask
	}
	return word
}

// DecodeRS returns the link control and corrects one wrong octet. ok is false if more are wrong, or if the
// mask is a different one.
func DecodeRS(word [12]byte, mask byte) (lc [9]byte, wrong int, ok bool) {
	for i := 9; i < 12; i++ {
		word[i] ^= mask
	}
	var syndromes [3]byte
	for i, root := range [3]byte{2, 4, 8} {
		for _, octet := range word {
			syndromes[i] = multiply(syndromes[i], root) ^ octet
		}
	}
	if syndromes == [3]byte{} {
		return [9]byte(word[:9]), 0, true
	}
	// If only one octet is wrong, each syndrome is the one before times that octet's locator: 2 to the power
	// of its position, counted from the end. Try each position.
	locator := byte(1)
	for place := len(word) - 1; place >= 0; place-- {
		if multiply(syndromes[0], locator) == syndromes[1] && multiply(syndromes[1], locator) == syndromes[2] &&
			syndromes[0] != 0 {
			word[place] ^= divide(syndromes[0], locator)
			return [9]byte(word[:9]), 1, true
		}
		locator = multiply(locator, 2)
	}
	return [9]byte(word[:9]), 0, false
}

func divide(a, b byte) byte {
	for q := range 256 {
		if multiply(byte(q), b) == a {
			return byte(q)
		}
	}
	return 0 // only if b is 0
}
