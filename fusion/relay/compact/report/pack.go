package report

import (
	"fmt"
	"strings"

	"github.com/guantong-net/guantong/fusion/relay/compact/bits"
)

// The same functions read and write: a bits.Packer writes the value that it is given or, if p.Reading,
// overwrites it. p.Bad says that a field was missing or didn't fit.

// Coder compresses texts: *text.Coder.
type Coder interface {
	Encode(text string) ([]byte, error)
	Decode(data []byte) (string, error)
}

// widths lists the possible sizes of a count in bits. The smallest sufficient one is used.
var widths = [...]int{4, 8, 12, 20}

// Append appends the binary form to dst. An absent part costs one bit.
func (f *Form) Append(dst []byte, coder Coder) ([]byte, error) {
	if err := f.Check(); err != nil {
		return dst, err
	}
	p := &bits.Packer{}
	c := *f // a copy, because fields assigns to the form even when writing
	c.fields(p)
	if p.Bad {
		return dst, ErrForm
	}
	dst = append(dst, p.Data...)
	if f.Remark == "" {
		return dst, nil
	}
	remark, err := coder.Encode(f.Remark)
	return append(dst, remark...), err
}

// Read decodes what Append wrote. Data must contain nothing else.
func Read(data []byte, coder Coder) (f Form, err error) {
	f = New(0, 0, "")
	p := bits.Read(data)
	f.fields(p)
	remark := p.Rest()
	if p.Bad {
		return f, fmt.Errorf("fields: %w", ErrForm)
	}
	if len(remark) > 0 {
		if f.Remark, err = coder.Decode(remark); err != nil {
			return f, fmt.Errorf("remark: %w", err)
		}
		if f.Remark == "" {
			return f, fmt.Errorf("a remark of nothing: %w", ErrForm)
		}
	}
	return f, f.Check()
}

// fields reads or writes a form. 20 bits are enough for any place, 27 for any event, and 21 and 22 for the
// coordinates.
func (f *Form) fields(p *bits.Packer) {
	bits.Field(p, &f.Stage, 2)
	if f.Stage == FollowUp {
		n := uint64(f.Number)
		p.Bits(&n, 4)
		f.Number = int(n)
	}
	place := uint64(f.Place)
	p.Bits(&place, 20)
	f.Place = int(place)
	f.event(p)
	p.Flag(&f.Located)
	if f.Located {
		lat, lon := uint64(f.Lat+maxLat), uint64(f.Lon+maxLon)
		p.Bits(&lat, 21)
		p.Bits(&lon, 22)
		f.Lat, f.Lon = int32(lat)-maxLat, int32(lon)-maxLon
	}
	for i := range f.Counts {
		count(p, &f.Counts[i])
	}
	hasSupplies := f.Supplies != [numSupplies]State{}
	p.Flag(&hasSupplies)
	if hasSupplies {
		for i := range f.Supplies {
			bits.Field(p, &f.Supplies[i], 2)
		}
		p.Bad = p.Bad || f.Supplies == [numSupplies]State{} // only the shortest encoding is valid
	}
}

// event reads or writes the event code: up to five digits in base 37, where 0 pads a shorter code.
func (f *Form) event(p *bits.Packer) {
	v := uint64(0)
	for i := range 5 {
		v *= uint64(len(eventDigits) + 1)
		if i < len(f.Event) {
			v += uint64(strings.IndexByte(eventDigits, f.Event[i]) + 1)
		}
	}
	p.Bits(&v, 27)
	if !p.Reading {
		return
	}
	var b [5]byte
	n := 0
	for i := 4; i >= 0; i-- {
		d := v % uint64(len(eventDigits)+1)
		v /= uint64(len(eventDigits) + 1)
		if d > 0 {
			b[i] = eventDigits[d-1]
			n = max(n, i+1)
		} else if n > 0 {
			p.Bad = true // padding in the middle of the code
		}
	}
	p.Bad = p.Bad || v != 0
	f.Event = string(b[:n])
}

// count reads or writes one bit, and for a known count its size and value.
func count(p *bits.Packer, n *int) {
	known := *n != None
	p.Flag(&known)
	if !known {
		*n = None
		return
	}
	widthCode, v := uint64(0), uint64(*n)
	for !p.Reading && widthCode < 3 && v>>widths[widthCode] != 0 {
		widthCode++
	}
	p.Bits(&widthCode, 2)
	p.Bits(&v, widths[widthCode])
	p.Bad = p.Bad || (widthCode > 0 && v>>widths[widthCode-1] == 0) // only the shortest encoding is valid
	*n = int(v)
}
