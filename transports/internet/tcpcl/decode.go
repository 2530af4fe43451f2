package tcpcl

import (
	"errors"
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion"
)

// ErrShort reports that a message is incomplete and more octets are needed.
var ErrShort = errors.New("tcpcl: the message is not whole")

// The errors for invalid octets.
var (
	ErrMagic     = fusion.E(fusion.BadRequest, "tcpcl_magic", "not a contact header of TCPCL")
	ErrType      = fusion.E(fusion.BadRequest, "tcpcl_type", "a message of a type that is not known here")
	ErrMalformed = fusion.E(fusion.BadRequest, "tcpcl_malformed", "not as RFC 9174 has it")
	ErrTooLarge  = fusion.E(fusion.BadRequest, "tcpcl_too_large", "more than is taken")
)

// Limits of what Decode accepts, in octets.
const (
	maxSegment = 64 << 10 // data in a segment
	maxItems   = 4 << 10  // extension items
	maxNodeID  = 256
)

// DecodeContact reads a contact header. The caller must check the version.
func DecodeContact(b []byte) (Contact, error) {
	for i := range min(len(b), len(magic)) {
		if b[i] != magic[i] {
			return Contact{}, ErrMagic
		}
	}
	if len(b) < contactSize {
		return Contact{}, ErrShort
	}
	return Contact{Version: b[4], Flags: b[5]}, nil
}

// Decode reads the first message of b and returns its length. The message refers to b. ErrShort means that
// the message is valid so far but incomplete.
func Decode(b []byte) (Message, int, error) {
	if len(b) == 0 {
		return nil, 0, ErrShort
	}
	r := reader{rest: b[1:]}
	var m Message
	switch Type(b[0]) {
	case SegmentType:
		m = r.segment()
	case AckType:
		m = Ack{Flags: r.u8(), Transfer: r.u64(), Length: r.u64()}
	case RefuseType:
		m = Refuse{Reason: RefuseReason(r.u8()), Transfer: r.u64()}
	case KeepaliveType:
		m = Keepalive{}
	case TermType:
		m = Term{Flags: r.u8(), Reason: TermReason(r.u8())}
	case RejectType:
		m = Reject{Reason: RejectReason(r.u8()), Header: Type(r.u8())}
	case InitType:
		m = r.init()
	default:
		return nil, 0, ErrType
	}
	if r.err != nil {
		return nil, 0, r.err
	}
	return m, len(b) - len(r.rest), nil
}

// reader reads fields. After an error it returns only zeros.
type reader struct {
	rest []byte
	err  error
}

func (r *reader) bytes(n int) []byte {
	if r.err == nil && len(r.rest) < n {
		r.err = ErrShort
	}
	if r.err != nil {
		return nil
	}
	b := r.rest[:n:n]
	r.rest = r.rest[n:]
	return b
}

// uint reads a number of n octets.
func (r *reader) uint(n int) (v uint64) {
	for _, o := range r.bytes(n) {
		v = v<<8 | uint64(o)
	}
	return v
}

func (r *reader) u8() byte    { return byte(r.uint(1)) }
func (r *reader) u16() uint16 { return uint16(r.uint(2)) }
func (r *reader) u64() uint64 { return r.uint(8) }

// limitedBytes reads n octets. If n exceeds the limit, it fails without waiting for the data.
func (r *reader) limitedBytes(n uint64, limit int) []byte {
	if r.err == nil && n > uint64(limit) {
		r.err = ErrTooLarge
	}
	if r.err != nil {
		return nil
	}
	return r.bytes(int(n))
}

func (r *reader) init() Message {
	m := Init{Keepalive: r.u16(), SegmentMRU: r.u64(), TransferMRU: r.u64()}
	id := r.limitedBytes(uint64(r.u16()), maxNodeID)
	if r.err == nil && !utf8.Valid(id) {
		r.err = ErrMalformed
	}
	m.NodeID = string(id)
	m.Items = r.items()
	return m
}

func (r *reader) segment() Message {
	m := Segment{Flags: r.u8(), Transfer: r.u64()}
	if m.Flags&Start != 0 {
		m.Items = r.items()
	}
	m.Data = r.limitedBytes(r.u64(), maxSegment)
	return m
}

// items reads a list of extension items, which must fill its length exactly.
func (r *reader) items() []Item {
	list := reader{rest: r.limitedBytes(r.uint(4), maxItems)}
	if r.err != nil {
		return nil
	}
	var items []Item
	for len(list.rest) > 0 {
		x := Item{Flags: list.u8(), Type: list.u16()}
		x.Value = list.bytes(int(list.u16()))
		if list.err != nil {
			r.err = ErrMalformed
			return nil
		}
		items = append(items, x)
	}
	return items
}
