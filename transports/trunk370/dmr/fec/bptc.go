package fec

// The block product turbo codes (BPTC) of ETSI TS 102 361-1 annex B.1 and B.2 put the bits into a matrix. Its
// rows and columns are words of Hamming codes.

// BurstBits is the number of bits in a data burst that carry control or data, without sync word and slot
// type.
const BurstBits = 196

const (
	bptcRows, bptcColumns = 13, 15
	infoRows, infoColumns = 9, 11
	bptcStep              = 181 // step of the interleaver
	bptcReserved          = 3   // unused bits at the beginning of the first row
	// Passes over columns and rows; each corrects what the one before made possible.
	bptcPasses              = 5
	embeddedColumns         = 16
	embeddedRows, shortRows = 8, 4
)

// EncodeBPTC spreads 96 bits over a burst with BPTC(196,96), clause B.1.1.
func EncodeBPTC(info [12]byte) (burst [BurstBits]byte) {
	var m [bptcRows][bptcColumns]byte
	bits := Unpack(info[:])
	copy(m[0][bptcReserved:], bits[:infoColumns-bptcReserved])
	for r := 1; r < infoRows; r++ {
		copy(m[r][:infoColumns], bits[r*infoColumns-bptcReserved:])
	}
	for r := range infoRows {
		fill(hamming15, m[r][:])
	}
	for c := range bptcColumns {
		column := columnOf(m[:], c)
		fill(hamming13, column)
		for r := range column {
			m[r][c] = column[r]
		}
	}
	// Interleave. The matrix has 195 bits; they count from 1, because bit 0 is unused.
	for i := range bptcRows * bptcColumns {
		burst[(i+1)*bptcStep%BurstBits] = m[i/bptcColumns][i%bptcColumns]
	}
	return burst
}

// DecodeBPTC returns the 96 bits and the number of wrong bits among the 196. ok is false if not all errors
// could be corrected.
func DecodeBPTC(burst [BurstBits]byte) (info [12]byte, wrong int, ok bool) {
	var m [bptcRows][bptcColumns]byte
	for i := range bptcRows * bptcColumns {
		m[i/bptcColumns][i%bptcColumns] = burst[(i+1)*bptcStep%BurstBits]
	}
	for range bptcPasses {
		n, clean := repair(&m)
		wrong += n
		ok = clean
		if clean || n == 0 {
			break
		}
	}
	bits := make([]byte, 0, 96)
	bits = append(bits, m[0][bptcReserved:infoColumns]...)
	for r := 1; r < infoRows; r++ {
		bits = append(bits, m[r][:infoColumns]...)
	}
	copy(info[:], Pack(bits))
	return info, wrong, ok
}

// repair corrects each column and then each row. clean says that the rows needed no change any more.
func repair(m *[bptcRows][bptcColumns]byte) (wrong int, clean bool) {
	clean = true
	for c := range bptcColumns {
		column := columnOf(m[:], c)
		n, ok := correct(hamming13, column)
		wrong += n
		clean = clean && ok
		for r := range column {
			m[r][c] = column[r]
		}
	}
	for r := range m { // the parity rows too, since sums of code words are code words
		n, ok := correct(hamming15, m[r][:])
		wrong += n
		clean = clean && ok && n == 0
	}
	return wrong, clean
}

func columnOf(m [][bptcColumns]byte, c int) []byte {
	column := make([]byte, len(m))
	for r := range m {
		column[r] = m[r][c]
	}
	return column
}

// fill writes the parity after the data in bits.
func fill(c Block, bits []byte) {
	copy(bits, wordToBits(c.Encode(bitsToWord(bits[:c.data])), len(bits)))
}

// correct repairs bits if possible.
func correct(c Block, bits []byte) (wrong int, ok bool) {
	data, wrong, ok := c.Decode(bitsToWord(bits))
	if wrong > 0 {
		copy(bits, wordToBits(c.Encode(data), len(bits)))
	}
	return wrong, ok
}

// EncodeEmbedded spreads 72 bits of link control and their checksum over the four bursts B to E, 32 bits
// each, with the variable length BPTC of clause B.2.1.
func EncodeEmbedded(lc [9]byte) (fragments [4][4]byte) {
	var m [embeddedRows][embeddedColumns]byte
	bits, sum := Unpack(lc[:]), wordToBits(uint32(Checksum5(lc)), 5)
	for r := range embeddedRows - 1 {
		n := infoColumns
		if r >= 2 { // rows 3 to 7 end with one bit of the checksum
			n--
			m[r][n] = sum[r-2]
		}
		copy(m[r][:n], bits)
		bits = bits[n:]
		fill(hamming16, m[r][:])
		for c := range embeddedColumns {
			m[embeddedRows-1][c] ^= m[r][c] // the last row is the parity of the columns
		}
	}
	var out [4 * 32]byte
	for i := range out {
		out[i] = m[i%embeddedRows][i/embeddedRows]
	}
	for i := range fragments {
		copy(fragments[i][:], Pack(out[i*32:(i+1)*32]))
	}
	return fragments
}

// DecodeEmbedded returns the link control from four bursts. ok is false if it can't be restored.
func DecodeEmbedded(fragments [4][4]byte) (lc [9]byte, wrong int, ok bool) {
	var m [embeddedRows][embeddedColumns]byte
	for f, fragment := range fragments {
		for i, bit := range Unpack(fragment[:]) {
			at := f*32 + i
			m[at%embeddedRows][at/embeddedRows] = bit
		}
	}
	// A row with two wrong bits can be recognised but not corrected; the parity of the columns restores it.
	lost, lostRows := 0, 0
	for r := range embeddedRows - 1 {
		n, ok := correct(hamming16, m[r][:])
		wrong += n
		if !ok {
			lost = r
			lostRows++
		}
	}
	if lostRows > 1 {
		return lc, wrong, false
	}
	if lostRows == 1 {
		wrong += rebuild(&m, lost)
		if n, ok := correct(hamming16, m[lost][:]); !ok || n > 0 {
			return lc, wrong, false
		}
	}
	bits, sum := make([]byte, 0, 72), make([]byte, 0, 5)
	for r := range embeddedRows - 1 {
		n := infoColumns
		if r >= 2 {
			n--
			sum = append(sum, m[r][n])
		}
		bits = append(bits, m[r][:n]...)
	}
	copy(lc[:], Pack(bits))
	return lc, wrong, byte(bitsToWord(sum)) == Checksum5(lc)
}

// rebuild restores a row from the other rows and the parity of the columns.
func rebuild(m *[embeddedRows][embeddedColumns]byte, lost int) (wrong int) {
	for c := range embeddedColumns {
		var bit byte
		for r := range m {
			if r != lost {
				bit ^= m[r][c]
			}
		}
		if m[lost][c] != bit {
			m[lost][c] = bit
			wrong++
		}
	}
	return wrong
}
