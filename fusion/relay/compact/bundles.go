package compact

import (
	"fmt"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/fusion/relay/compact/bits"
)

// The same functions read and write: a bits.Packer writes the value that it is given or, if p.Reading,
// overwrites it. p.Bad says that a field was missing or didn't fit.

// The rule for bundles leaves out what both ends know of the primary block: the version, the nodes, and the
// upper bits of the time.
const (
	createdBits    = 36               // bits of the creation time in ms: within a year before or after now
	createdSeqBits = 12               // bits of the sequence number
	hoursBits      = 10               // bits of the lifetime in hours
	lifetimeEscape = 1<<hoursBits - 1 // instead, 48 bits with the lifetime in ms follow
)

// services lists the service numbers that have a code.
var services = [...]uint64{0, 1, 7, 2}

// packBundle encodes a bundle by its rule, without a tag. It returns false if the bundle doesn't fit. The
// caller must check that the frame expands to the same bundle.
func (c *Context) packBundle(b *bundle.Bundle) (frame []byte, ok bool) {
	p := &bits.Packer{}
	x := b.Primary
	c.primary(p, &x, 0)
	level := b.Precedence()
	if p.Bad || b.Payload() == nil {
		return nil, false
	}
	return slices.Concat([]byte{c.head(ruleBundle, level)}, p.Data, b.Payload()), true
}

func (c *Context) unpackBundle(now time.Time, level fusion.Precedence, rest []byte) (*bundle.Bundle, error) {
	p := bits.Read(rest)
	x := bundle.Primary{}
	c.primary(p, &x, uint64(bundle.DTNTimeOf(now)))
	payload := p.Rest()
	if p.Bad {
		return nil, fmt.Errorf("fields of a bundle")
	}
	b := bundle.New(x, payload)
	b.SetPrecedence(level)
	return b, nil
}

// primary reads or writes the fields of a primary block. now is needed only for reading, to restore the
// upper bits of the time.
func (c *Context) primary(p *bits.Packer, x *bundle.Primary, now uint64) {
	source, dest := x.Source.Service(), x.Destination.Service()
	service(p, &source)
	service(p, &dest)
	reportToSource := x.ReportTo == bundle.Site(c.From)
	p.Flag(&reportToSource)
	crc32 := x.CRC == bundle.CRC32C
	p.Flag(&crc32)
	at := uint64(x.Created.Time) & (1<<createdBits - 1)
	p.Bits(&at, createdBits)
	p.Bits(&x.Created.Seq, createdSeqBits)
	const hour = 3600 * 1000
	hours := min(x.Lifetime/hour, lifetimeEscape)
	if x.Lifetime%hour != 0 {
		hours = lifetimeEscape
	}
	p.Bits(&hours, hoursBits)
	if hours == lifetimeEscape {
		p.Bits(&x.Lifetime, 48)
	}
	if !p.Reading {
		return
	}
	x.Source, x.Destination = bundle.IPN(uint32(c.From), source), bundle.IPN(uint32(c.To), dest)
	if reportToSource {
		x.ReportTo = bundle.Site(c.From)
	}
	x.CRC = bundle.CRC16
	if crc32 {
		x.CRC = bundle.CRC32C
	}
	x.Created.Time = bundle.DTNTime(max(0, nearest(int64(now), at, createdBits)))
	if hours != lifetimeEscape {
		x.Lifetime = hours * hour
	}
}

// service reads or writes one of the four known service numbers.
func service(p *bits.Packer, n *uint64) {
	// An unknown service decodes as another one. Sealer.Bundle notices that, and sends the bundle in full.
	code := uint64(max(0, slices.Index(services[:], *n)))
	p.Bits(&code, 2)
	*n = services[code]
}
