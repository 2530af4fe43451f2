package dmr

import "github.com/guantong-net/guantong/transports/trunk370/dmr/fec"

// Speech comes in groups of six bursts, A to F. In B to F, the 48 bits in the centre hold 8 bits of EMB, a
// fragment of 32 bits, and the other 8 bits of EMB. The fragments of B to E make up one link control (LC),
// which says, for example, who calls whom.

// EMB is the frame around the embedded signalling of the voice bursts B to F (clause 9.1.2).
type EMB struct {
	Colour  byte
	Privacy bool
	Part    Part
}

// Part says which part of an embedded link control a burst carries (LCSS, clause 9.3.3).
type Part uint8

// The parts.
const (
	Single    Part = iota // none, or a complete one: burst F
	First                 // burst B
	Last                  // burst E
	Continued             // bursts C and D
)

// Embedded reads the signalling in the centre of a voice burst without a sync word. ok is false if more than
// 2 of the 16 bits of EMB are wrong.
func (b *Burst) Embedded() (emb EMB, fragment [4]byte, ok bool) {
	centre := b.centre()
	word := uint32(centre>>40)<<8 | uint32(centre&0xFF)
	data, _, ok := fec.QR16.Decode(word)
	for i := range fragment {
		fragment[i] = byte(centre >> (32 - 8*i))
	}
	return EMB{Colour: byte(data >> 3), Privacy: data&4 != 0, Part: Part(data & 3)}, fragment, ok
}

// SetEmbedded writes signalling into the centre of a voice burst.
func (b *Burst) SetEmbedded(emb EMB, fragment [4]byte) {
	data := uint32(emb.Colour&0xF)<<3 | uint32(emb.Part&3)
	if emb.Privacy {
		data |= 4
	}
	word := fec.QR16.Encode(data)
	centre := uint64(word>>8)<<40 | uint64(word&0xFF)
	for i, octet := range fragment {
		centre |= uint64(octet) << (32 - 8*i)
	}
	b.setCentre(centre)
}

// Collector assembles embedded link controls. Its zero value waits for a first part.
type Collector struct {
	parts [4][4]byte
	have  int
}

// Add takes the signalling of the next voice burst. It returns the link control after the last part if the
// checksum is right.
func (c *Collector) Add(emb EMB, fragment [4]byte) (lc LC, ok bool) {
	switch {
	case emb.Part == First:
		c.have = 0
	case emb.Part == Continued && (c.have == 1 || c.have == 2): // in order
	case emb.Part == Last && c.have == 3: // in order
	default: // out of order, or no part of a link control
		c.have = 0
		return lc, false
	}
	c.parts[c.have] = fragment
	c.have++
	if c.have < len(c.parts) {
		return lc, false
	}
	c.have = 0
	got, _, ok := fec.DecodeEmbedded(c.parts)
	return got, ok
}

// Lose drops the collected parts because a burst is missing.
func (c *Collector) Lose() { c.have = 0 }
