package fec

// Unpack returns the bits of octets, the highest bit of each first.
func Unpack(octets []byte) []byte {
	bits := make([]byte, 8*len(octets))
	for i := range bits {
		bits[i] = (octets[i/8] >> (7 - i%8)) & 1
	}
	return bits
}

// Pack puts bits into octets, the first one highest. The last octet is filled with zeros.
func Pack(bits []byte) []byte {
	octets := make([]byte, (len(bits)+7)/8)
	for i, bit := range bits {
		octets[i/8] |= (bit & 1) << (7 - i%8)
	}
	return octets
}

func bitsToWord(bits []byte) (word uint32) {
	for _, bit := range bits {
		word = word<<1 | uint32(bit&1)
	}
	return word
}

func wordToBits(word uint32, n int) []byte {
	bits := make([]byte, n)
	for i := range bits {
		bits[i] = byte(word >> (n - 1 - i) & 1)
	}
	return bits
}
