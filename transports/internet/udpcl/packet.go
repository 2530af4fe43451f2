package udpcl

import (
	"errors"

	"github.com/fxamacker/cbor/v2"

	"github.com/guantong-net/guantong/fusion"
)

// The errors for invalid datagrams.
var (
	ErrUnknown   = fusion.E(fusion.BadRequest, "udpcl_unknown", "a datagram of no known form")
	ErrOld       = fusion.E(fusion.BadRequest, "udpcl_version_6", "a bundle of version 6")
	ErrDTLS      = fusion.E(fusion.BadRequest, "udpcl_dtls", "DTLS is not spoken here")
	ErrMalformed = fusion.E(fusion.BadRequest, "udpcl_malformed", "not as the draft has it")
)

// Segment is the extension item Transfer (draft-ietf-dtn-udpcl §3.6.2): a bundle or a part of one.
type Segment struct {
	Transfer uint64
	Whole    bool   // it is a whole bundle, without Total and Offset
	Total    uint64 // octets of the whole bundle
	Offset   uint64
	Data     []byte
}

// Packet is the content of a datagram.
type Packet struct {
	Bundle   []byte // a plain bundle; nil: none
	Segments []Segment
	Passed   int  // number of extension items that we ignore
	Padding  bool // it ends with padding, or is a keepalive
}

// Values of a message's first octet (draft-ietf-dtn-udpcl §3.5).
const (
	paddingOctet = 0x00
	bundleV6     = 0x06

	minDTLSRecord, maxDTLSRecord   = 0x14, 0x1a
	minDTLSUnified, maxDTLSUnified = 0x20, 0x3f // the short header of DTLS 1.3
	minCBORArray, maxCBORArray     = 0x80, 0x9f // a bundle of version 7
	minCBORMap, maxCBORMap         = 0xa0, 0xbf // an extension map
)

// CBOR major types, in the top three bits of an item.
const cborUint, cborBytes = 0, 2

// extensionTransfer is the ID of the item Transfer.
const extensionTransfer = 2

// maxMaps limits the extension maps in a datagram.
const maxMaps = 16

// Parse reads a datagram. The first octet of each message gives its type (draft-ietf-dtn-udpcl §3.5). A
// bundle or padding fills the rest, while several maps may follow each other. The result refers to b.
func Parse(b []byte) (Packet, error) {
	var p Packet
	mode, err := mapDecoder()
	if err != nil {
		return p, err
	}
	for n := 0; len(b) > 0; n++ {
		switch first := b[0]; {
		case first == paddingOctet:
			p.Padding = true
			return p, nil
		case first == bundleV6:
			return p, ErrOld
		case first >= minDTLSRecord && first <= maxDTLSRecord, first >= minDTLSUnified && first <= maxDTLSUnified:
			return p, ErrDTLS
		case first >= minCBORArray && first <= maxCBORArray:
			p.Bundle = b
			return p, nil
		case first < minCBORMap || first > maxCBORMap:
			return p, ErrUnknown
		case n >= maxMaps:
			return p, ErrMalformed
		}
		if b, err = p.readExtensions(mode, b); err != nil {
			return p, err
		}
	}
	if len(p.Segments) == 0 && p.Passed == 0 {
		return p, ErrUnknown
	}
	return p, nil
}

// mapDecoder returns the CBOR decoder for extension maps. It has limits, and refuses tags and repeated keys.
func mapDecoder() (cbor.DecMode, error) {
	return cbor.DecOptions{MaxMapPairs: 32, MaxArrayElements: 64, MaxNestedLevels: 8, DupMapKey: cbor.DupMapKeyEnforcedAPF,
		TagsMd: cbor.TagsForbidden}.DecMode()
}

// readExtensions reads one extension map, and returns the octets after it.
func (p *Packet) readExtensions(mode cbor.DecMode, b []byte) ([]byte, error) {
	var items map[int16]cbor.RawMessage
	rest, err := mode.UnmarshalFirst(b, &items)
	if err != nil {
		return nil, errors.Join(ErrMalformed, err)
	}
	for id, raw := range items {
		if id != extensionTransfer {
			p.Passed++
			continue
		}
		s, err := parseTransfer(mode, raw)
		if err != nil {
			return nil, err
		}
		p.Segments = append(p.Segments, s)
	}
	return rest, nil
}

// parseTransfer reads the CBOR array [transfer, data] or [transfer, total, offset, data].
func parseTransfer(mode cbor.DecMode, raw cbor.RawMessage) (s Segment, err error) {
	var fields []cbor.RawMessage
	if err := mode.Unmarshal(raw, &fields); err != nil || (len(fields) != 2 && len(fields) != 4) {
		return s, ErrMalformed
	}
	s.Whole = len(fields) == 2
	into := []any{&s.Transfer, &s.Total, &s.Offset, &s.Data}
	if s.Whole {
		into = []any{&s.Transfer, &s.Data}
	}
	for i, f := range fields {
		majorType := byte(cborUint)
		if i == len(fields)-1 {
			majorType = cborBytes
		}
		if len(f) == 0 || f[0]>>5 != majorType {
			return s, ErrMalformed
		}
		if err := mode.Unmarshal(f, into[i]); err != nil {
			return s, ErrMalformed
		}
	}
	beyondEnd := s.Offset > s.Total || uint64(len(s.Data)) > s.Total-s.Offset
	if len(s.Data) == 0 || (!s.Whole && beyondEnd) {
		return s, ErrMalformed
	}
	return s, nil
}

// Keepalive returns a keepalive packet: four octets of padding (draft-ietf-dtn-udpcl §3.4).
func Keepalive() []byte { return make([]byte, 4) }
