package queue

import (
	"encoding/binary"
	"math"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/compact/bits"
)

// A transfer is one bundle on its way over a link. A content is an attachment or a recording.

// frameKind says what a link frame is.
type frameKind byte

const (
	helloFrame       frameKind = 1 // the sender's site, and the partial transfers that it keeps
	dataFrame        frameKind = 2 // a piece of a transfer
	takenFrame       frameKind = 3 // the transfer is in the receiver's record
	refusedFrame     frameKind = 4 // the receiver didn't take it
	dropFrame        frameKind = 5 // the sender gives up a transfer
	requestFrame     frameKind = 6 // a request for a content, from an offset to its end
	chunkFrame       frameKind = 7 // the content's next octets
	unavailableFrame frameKind = 8 // the content isn't available, now or ever
	stopFrame        frameKind = 9 // the content is no longer wanted
)

// locationsFrame is a piece of a batch of locations. Only members of the tree know it.
const locationsFrame frameKind = 20

// letterFrame is a whole transfer: a letter without a bundle. See letterFramesTransfer.
const letterFrame frameKind = 21

// frameVersion is the version of the protocol between two sites.
const frameVersion = 1

// maxHelloPartials limits the partial transfers that a Hello lists.
const maxHelloPartials = 32

// Digest identifies a transfer's data by the first half of its SHA-256.
type Digest [16]byte

// partialTransfer is the beginning of an interrupted transfer that the receiver has kept.
type partialTransfer struct {
	digest Digest
	have   uint64 // octets received
}

// frame is a link frame. Its kind decides which fields are used.
type frame struct {
	kind     frameKind
	site     fusion.Site       // hello: the sender; request: the site that owns the content
	partials []partialTransfer // hello
	transfer uint64            // all but hello. For contents: the request's number
	first    bool              // data: the transfer's first frame on this link
	last     bool              // locations: it ends its batch
	digest   Digest            // data, when first
	total    uint64            // data, when first; request
	offset   uint64            // data, request
	data     []byte            // data, chunk, letter
	later    bool              // refused: it may be sent again; unavailable: it may be asked for again
	hash     Hash              // request
	level    uint8             // request: the content's precedence
	hops     uint8             // request: how many sites the request has passed
}

// frameOverhead is the largest size of a data frame without its data: kind, first, transfer, total, offset
// and digest.
const frameOverhead = 2 + 3*binary.MaxVarintLen64 + len(Digest{})

func (f *frame) append(b []byte) []byte {
	b = append(b, byte(f.kind))
	switch f.kind {
	case helloFrame:
		b = binary.AppendUvarint(binary.AppendUvarint(b, frameVersion), uint64(f.site))
		b = binary.AppendUvarint(b, uint64(len(f.partials)))
		for _, h := range f.partials {
			b = binary.AppendUvarint(append(b, h.digest[:]...), h.have)
		}
	case dataFrame:
		b = append(binary.AppendUvarint(b, f.transfer), boolOctet(f.first))
		if f.first {
			b = binary.AppendUvarint(append(b, f.digest[:]...), f.total)
		}
		b = append(binary.AppendUvarint(b, f.offset), f.data...)
	case refusedFrame, unavailableFrame:
		b = append(binary.AppendUvarint(b, f.transfer), boolOctet(f.later))
	case requestFrame:
		b = append(append(binary.AppendUvarint(b, f.transfer), f.hash[:]...), f.level, f.hops)
		b = binary.AppendUvarint(binary.AppendUvarint(binary.AppendUvarint(b, uint64(f.site)), f.total), f.offset)
	case locationsFrame:
		b = append(append(b, boolOctet(f.last)), f.data...)
	case chunkFrame, letterFrame:
		b = append(binary.AppendUvarint(b, f.transfer), f.data...)
	default:
		b = binary.AppendUvarint(b, f.transfer)
	}
	return b
}

func boolOctet(yes bool) byte {
	if yes {
		return 1
	}
	return 0
}

type frameReader struct{ bits.Reader }

func (r *frameReader) uint() uint64 {
	v, n := binary.Uvarint(r.Rest)
	if n <= 0 || !r.OK {
		r.OK = false
		return 0
	}
	r.Rest = r.Rest[n:]
	return v
}

// parseFrame decodes what append wrote. The frame's data shares memory with b.
func parseFrame(b []byte) (f frame, ok bool) {
	r := frameReader{bits.Reader{Rest: b, OK: true}}
	f.kind = frameKind(r.Take(1)[0])
	switch f.kind {
	case helloFrame:
		r.hello(&f)
	case dataFrame:
		f.transfer = r.uint()
		f.first = r.Take(1)[0]&1 != 0
		if f.first {
			f.digest, f.total = Digest(r.Take(len(Digest{}))), r.uint()
		}
		f.offset = r.uint()
		f.data, r.Rest = r.Rest, nil
	case refusedFrame, unavailableFrame:
		f.transfer, f.later = r.uint(), r.Take(1)[0]&1 != 0
	case requestFrame:
		r.request(&f)
	case locationsFrame:
		f.last = r.Take(1)[0]&1 != 0
		f.data, r.Rest = r.Rest, nil
	case chunkFrame, letterFrame:
		f.transfer = r.uint()
		f.data, r.Rest = r.Rest, nil
	case takenFrame, dropFrame, stopFrame:
		f.transfer = r.uint()
	default:
		return f, false
	}
	return f, r.OK && len(r.Rest) == 0
}

func (r *frameReader) hello(f *frame) {
	if v := r.uint(); v != frameVersion {
		r.OK = false
	}
	site, n := r.uint(), r.uint()
	// Machine.handleHello checks that the site is the neighbour.
	siteOrForeignNode := fusion.Site(site).Valid() || bearer.IsForeign(fusion.Site(site))
	if site > math.MaxUint32 || !siteOrForeignNode || n > maxHelloPartials {
		r.OK = false
		return
	}
	f.site = fusion.Site(site)
	for range n {
		f.partials = append(f.partials, partialTransfer{Digest(r.Take(len(Digest{}))), r.uint()})
	}
}

func (r *frameReader) request(f *frame) {
	f.transfer, f.hash = r.uint(), Hash(r.Take(len(Hash{})))
	f.level, f.hops = r.Take(1)[0], r.Take(1)[0]
	site := r.uint()
	f.total, f.offset = r.uint(), r.uint()
	if site > uint64(fusion.MaxSite) || f.total > maxContent {
		r.OK = false
	}
	f.site = fusion.Site(site)
}

// maxContent is the largest content in octets. It keeps sums of sizes and offsets from overflowing.
const maxContent = 1 << 40
