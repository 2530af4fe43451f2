package fec

// Block is a systematic linear code: a word is the data followed by its parity.
type Block struct {
	data        int // bits
	parity      int // bits
	correctable int // the number of wrong bits that it always corrects
	// rows has the parity that each data bit contributes, first bit first: the right half of the generator
	// matrix.
	rows []uint32
}

// The codes of ETSI TS 102 361-1 annex B.3, each with (word bits, data bits, distance). The distance decides
// how many wrong bits a code can correct; a test checks the distances.
var (
	// Golay (20,8,7): the slot type.
	Golay20 = Block{8, 12, 3, []uint32{0x3DA, 0xD99, 0x6CD, 0x367, 0xDC6, 0xA97, 0x93E, 0x8EB}}
	// Quadratic residue (16,7,6): the header of signalling that is embedded in speech (EMB).
	QR16 = Block{7, 9, 2, []uint32{0x04F, 0x11E, 0x1B7, 0x1E2, 0x1C9, 0x0E5, 0x073}}
	// Hamming (15,11,3)
	hamming15 = Block{11, 4, 1, []uint32{0x9, 0xD, 0xF, 0xE, 0x7, 0xA, 0x5, 0xB, 0xC, 0x6, 0x3}}
	// Hamming (13,9,3)
	hamming13 = Block{9, 4, 1, []uint32{0xF, 0xE, 0x7, 0xA, 0x5, 0xB, 0xC, 0x6, 0x3}}
	// Hamming (16,11,4)
	hamming16 = Block{11, 5, 1, []uint32{0x13, 0x1A, 0x1F, 0x1C, 0x0E, 0x15, 0x0B, 0x16, 0x19, 0x0D, 0x07}}
)

// Encode returns the data followed by its parity.
func (c Block) Encode(data uint32) uint32 { return data<<c.parity | c.parityOf(data) }

func (c Block) parityOf(data uint32) (parity uint32) {
	for i, row := range c.rows {
		if data>>(c.data-1-i)&1 == 1 {
			parity ^= row
		}
	}
	return parity
}

// Decode returns the data of the nearest code word and the number of wrong bits. ok is false if no word is
// near enough.
func (c Block) Decode(word uint32) (data uint32, wrong int, ok bool) {
	receivedParity := word & (1<<c.parity - 1)
	syndrome := c.parityOf(word>>c.parity) ^ receivedParity // depends only on which bits are wrong
	for wrong = 0; wrong <= c.correctable; wrong++ {
		if errors, ok := c.locate(syndrome, wrong, 0); ok {
			return (word ^ errors) >> c.parity, wrong, true
		}
	}
	return word >> c.parity, 0, false
}

// locate finds n wrong bits that explain the syndrome, none of them before position from.
func (c Block) locate(syndrome uint32, n, from int) (errors uint32, ok bool) {
	if n == 0 {
		return 0, syndrome == 0
	}
	for i := from; i < c.data+c.parity; i++ {
		if rest, ok := c.locate(syndrome^c.column(i), n-1, i+1); ok {
			return rest | 1<<(c.data+c.parity-1-i), true
		}
	}
	return 0, false
}

// column returns the syndrome of a single wrong bit i.
func (c Block) column(i int) uint32 {
	if i < c.data {
		return c.rows[i]
	}
	return 1 << (c.data + c.parity - 1 - i)
}
