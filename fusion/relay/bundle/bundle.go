package bundle

import (
	"bytes"
	"slices"
)

// Limits limit what Decode accepts.
type Limits struct {
	Octets int // of a bundle; 0: 16 MiB
}

const (
	defaultOctets = 16 << 20
	maxBlocks     = 32 // of a bundle, without the primary block
)

func (l Limits) octets() int {
	if l.Octets <= 0 {
		return defaultOctets
	}
	return l.Octets
}

// Bundle is a bundle or a fragment. The payload block is the last one.
type Bundle struct {
	Primary Primary
	Blocks  []Block
}

// New makes a bundle. The payload block has the same CRC type as the primary block.
func New(p Primary, payload []byte) *Bundle {
	return &Bundle{Primary: p, Blocks: []Block{{Type: PayloadBlock, Number: PayloadNumber, CRC: p.CRC, Data: payload}}}
}

// Decode reads one bundle, which must fill raw. The result shares memory with raw.
func Decode(raw []byte, limits Limits) (*Bundle, error) {
	b := &Bundle{Blocks: make([]Block, 0, 4)}
	if err := b.Decode(raw, limits); err != nil {
		return nil, err
	}
	return b, nil
}

// Decode replaces b with the bundle in raw, and reuses b's memory. After an error b must not be used.
func (b *Bundle) Decode(raw []byte, limits Limits) error {
	if len(raw) > limits.octets() {
		return refuse(ErrTooLarge, "bundle of %d octets", len(raw))
	}
	if len(raw) == 0 {
		return refuse(ErrTruncated, "bundle of no octets")
	}
	if raw[0] != indefiniteArray {
		return refuse(ErrNotBundle, "bundle begins with %#x", raw[0])
	}
	*b = Bundle{Blocks: b.Blocks[:0]}
	r := reader{buf: raw, pos: 1}
	r.primary(&b.Primary)
	for l := (list{indefinite: true}); r.more(&l); {
		if len(b.Blocks) == maxBlocks {
			r.fail(ErrTooLarge, "over %d blocks", maxBlocks)
			break
		}
		b.Blocks = append(b.Blocks, r.block())
	}
	if err := r.done(); err != nil {
		return err
	}
	return b.check()
}

// check refuses an invalid bundle, whether it was received or made here.
func (b *Bundle) check() error {
	if err := b.Primary.check(); err != nil {
		return err
	}
	last := len(b.Blocks) - 1
	if last < 0 || b.Blocks[last].Type != PayloadBlock {
		return refuse(ErrMalformed, "payload is not last")
	}
	for i := range b.Blocks {
		if err := b.checkBlock(i); err != nil {
			return err
		}
	}
	p, length := &b.Primary, uint64(len(b.Blocks[last].Data))
	if p.Is(IsFragment) && (p.Offset > p.Total || length > p.Total-p.Offset) {
		return refuse(ErrMalformed, "fragment of %d at %d of %d", length, p.Offset, p.Total)
	}
	return nil
}

// checkBlock checks block i, also against those before it. The payload, and only it, has PayloadNumber.
func (b *Bundle) checkBlock(i int) error {
	c := &b.Blocks[i]
	switch {
	case c.Number == PrimaryNumber || (c.Type == PayloadBlock) != (c.Number == PayloadNumber):
		return refuse(ErrMalformed, "block of type %d with number %d", c.Type, c.Number)
	case c.Type == 0 || c.CRC > CRC32C:
		return refuse(ErrMalformed, "block of type %d with CRC type %d", c.Type, c.CRC)
	}
	for j := range b.Blocks[:i] {
		d := &b.Blocks[j]
		if d.Number == c.Number || (d.Type == c.Type && c.Type.single()) {
			return refuse(ErrDuplicate, "block of type %d with number %d", c.Type, c.Number)
		}
	}
	return nil
}

// Append appends the encoded bundle to dst. If the bundle couldn't be decoded again, the error is
// ErrUnencodable.
func (b *Bundle) Append(dst []byte) ([]byte, error) {
	if len(b.Blocks) > maxBlocks {
		return dst, refuse(ErrUnencodable, "%d blocks", len(b.Blocks))
	}
	if err := b.check(); err != nil {
		return dst, refuse(ErrUnencodable, "%v", err)
	}
	const usualOverhead = 256 // octets besides the payload
	dst = slices.Grow(dst, len(b.Payload())+usualOverhead)
	dst = b.Primary.append(append(dst, indefiniteArray))
	for i := range b.Blocks {
		dst = b.Blocks[i].append(dst)
	}
	return append(dst, breakCode), nil
}

// Clone copies the bundle and everything that it refers to.
func (b *Bundle) Clone() *Bundle {
	c := &Bundle{Primary: b.Primary, Blocks: make([]Block, len(b.Blocks))}
	copy(c.Blocks, b.Blocks)
	for i := range c.Blocks {
		c.Blocks[i].Data = bytes.Clone(c.Blocks[i].Data)
	}
	return c
}

// Payload returns the payload, or nil if there is none yet.
func (b *Bundle) Payload() []byte {
	if p := b.Block(PayloadNumber); p != nil {
		return p.Data
	}
	return nil
}

// Block returns the block with a number, or nil. The pointer is valid until blocks are added or removed.
func (b *Bundle) Block(number uint64) *Block {
	for i := range b.Blocks {
		if b.Blocks[i].Number == number {
			return &b.Blocks[i]
		}
	}
	return nil
}

// First returns the first block of a type, or nil. The pointer is valid until blocks are added or removed.
func (b *Bundle) First(t BlockType) *Block {
	for i := range b.Blocks {
		if b.Blocks[i].Type == t {
			return &b.Blocks[i]
		}
	}
	return nil
}

// Add inserts a block before all others and returns its number. A block without a number gets the lowest free
// one.
func (b *Bundle) Add(c Block) uint64 {
	if c.Number == 0 {
		for c.Number = PayloadNumber + 1; b.Block(c.Number) != nil; {
			c.Number++
		}
	}
	b.Blocks = append(b.Blocks, Block{})
	copy(b.Blocks[1:], b.Blocks)
	b.Blocks[0] = c
	return c.Number
}

// Remove removes a block and the security operations on it (RFC 9172 §3.4). It reports whether the block
// existed.
func (b *Bundle) Remove(number uint64) bool {
	for i := range b.Blocks {
		if b.Blocks[i].Number == number {
			b.Blocks = append(b.Blocks[:i], b.Blocks[i+1:]...)
			b.dropOperations(number)
			return true
		}
	}
	return false
}

// reportable reports whether status reports on the bundle are allowed (RFC 9171 §4.2.3): it isn't a report
// itself, and has a source and a report-to endpoint.
func (b *Bundle) reportable() bool {
	return !b.Primary.Is(AdminRecord) && !b.Primary.Source.IsNone() && !b.Primary.ReportTo.IsNone()
}
