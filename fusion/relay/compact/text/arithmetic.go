package text

import "slices"

// encoder is a binary arithmetic coder. The final code lies between low and high.
type encoder struct {
	low, high uint32
	out       []byte
}

// newEncoder makes an encoder whose output begins with three bits that name the compression method. They are
// the top bits of the 32-bit range.
func newEncoder(method uint32) *encoder {
	return &encoder{low: method << 29, high: method<<29 | (1<<29 - 1)}
}

// split divides the range for a bit whose probability of being 1 is p/4096.
func split(low, high uint32, p int32) uint32 {
	return low + uint32(uint64(high-low)*uint64(p)>>12)
}

func (e *encoder) encode(bit, p int32) {
	if mid := split(e.low, e.high, p); bit == 1 {
		e.high = mid
	} else {
		e.low = mid + 1
	}
	for (e.low^e.high)>>24 == 0 { // the top octet is settled
		e.out = append(e.out, byte(e.high>>24))
		e.low, e.high = e.low<<8, e.high<<8|0xff
	}
}

// finish returns the shortest output that, followed by zeros, lies between low and high.
func (e *encoder) finish() []byte {
	for keep := range 5 {
		drop := uint(32 - 8*keep)
		v := (uint64(e.low) + 1<<drop - 1) >> drop << drop // low, rounded up so that the dropped bits are 0
		if v <= uint64(e.high) {
			for i := range keep {
				e.out = append(e.out, byte(v>>(24-8*i)))
			}
			break
		}
	}
	end := len(e.out)
	for end > 1 && e.out[end-1] == 0 && len(e.out)-end < maxOmittedZeros {
		end--
	}
	return slices.Clip(e.out[:end])
}

// decoder decodes what an encoder wrote. Beyond the end it reads zeros.
type decoder struct {
	low, high, code uint32
	data            []byte
	pos             int
}

func newDecoder(data []byte) *decoder {
	method := uint32(data[0] >> methodShift)
	d := &decoder{low: method << 29, high: method<<29 | (1<<29 - 1), data: data}
	for range 4 {
		d.shift()
	}
	return d
}

func (d *decoder) shift() {
	d.code <<= 8
	if d.pos < len(d.data) {
		d.code |= uint32(d.data[d.pos])
	}
	d.pos++
}

func (d *decoder) decode(p int32) (bit int32) {
	if mid := split(d.low, d.high, p); d.code <= mid {
		bit, d.high = 1, mid
	} else {
		d.low = mid + 1
	}
	for (d.low^d.high)>>24 == 0 {
		d.low, d.high = d.low<<8, d.high<<8|0xff
		d.shift()
	}
	return bit
}

// pastEnd reports whether decoding went past the data: a complete text would have ended before. The
// decoder reads 4 octets ahead.
func (d *decoder) pastEnd() bool { return d.pos > len(d.data)+4+maxOmittedZeros }

// maxOmittedZeros is how many zeros an encoder may omit at the end. The limit keeps the decoder from running
// on after a truncated text.
const maxOmittedZeros = 4

// atEnd reports whether all of the data was used.
func (d *decoder) atEnd() bool { return d.pos >= len(d.data) }
