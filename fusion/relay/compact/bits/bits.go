package bits

import "math/bits"

// Packer writes or reads fields of a few bits. A format's fields are described once, for both.
type Packer struct {
	Reading bool
	Data    []byte
	Bad     bool // a field was missing, or didn't fit

	pos int // in bits
}

// Read makes a Packer that reads.
func Read(data []byte) *Packer { return &Packer{Reading: true, Data: data} }

// Bits reads or writes a field of up to 64 bits.
func (p *Packer) Bits(v *uint64, n int) {
	if !p.Reading {
		tooLarge := n < 64 && *v>>n != 0
		p.Bad = p.Bad || tooLarge
		for i := n - 1; i >= 0; i-- {
			if p.pos%8 == 0 {
				p.Data = append(p.Data, 0)
			}
			p.Data[p.pos/8] |= byte(*v>>i&1) << (7 - p.pos%8)
			p.pos++
		}
		return
	}
	*v = 0
	if p.pos+n > 8*len(p.Data) {
		p.Bad = true
		return
	}
	for range n {
		*v = *v<<1 | uint64(p.Data[p.pos/8]>>(7-p.pos%8)&1)
		p.pos++
	}
}

// Number reads or writes a number in Elias's delta code: 1 bit for 0, 4 for 1 or 2, and about 9 more than it has for
// a large one. The largest uint64 doesn't fit.
func (p *Packer) Number(v *uint64) {
	n := *v + 1
	p.Bad = p.Bad || (n == 0 && !p.Reading)
	length := uint64(bits.Len64(n))
	width := 0
	for ; !p.Bad; width++ {
		more := width < bits.Len64(length)-1
		if p.Flag(&more); !more {
			break
		}
	}
	p.belowTop(&length, uint64(width))
	p.belowTop(&n, length-1)
	*v = n - 1
}

// belowTop reads or writes the bits of a number that follow its highest one.
func (p *Packer) belowTop(v *uint64, width uint64) {
	if p.Bad = p.Bad || width > 63; p.Bad {
		return
	}
	low := *v &^ (1 << width)
	p.Bits(&low, int(width))
	*v = 1<<width | low
}

// Field is Bits for any unsigned type.
func Field[T ~uint8 | ~uint16 | ~uint32 | ~uint64](p *Packer, v *T, n int) {
	x := uint64(*v)
	p.Bits(&x, n)
	*v = T(x)
}

// Flag reads or writes one bit.
func (p *Packer) Flag(v *bool) {
	x := uint64(0)
	if *v {
		x = 1
	}
	p.Bits(&x, 1)
	*v = x == 1
}

// Octets reads or writes a text of up to 255 octets, with its length.
func (p *Packer) Octets(v *string) {
	n := uint64(len(*v))
	p.Bits(&n, 8)
	b := make([]byte, n)
	copy(b, *v)
	for i := range b {
		Field(p, &b[i], 8)
	}
	*v = string(b)
}

// Rest returns the octets after the fields. The unused bits before them must be 0.
func (p *Packer) Rest() []byte {
	for p.Reading && p.pos%8 != 0 {
		x := uint64(0)
		p.Bits(&x, 1)
		p.Bad = p.Bad || x != 0
	}
	if !p.Reading || p.Bad {
		return nil
	}
	return p.Data[p.pos/8:]
}
