package op

import (
	"crypto/ed25519"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Kind says what a letter holds.
type Kind uint8

// The kinds of letter.
const (
	OpLetter   Kind = 1
	VoidLetter Kind = 2
	AckLetter  Kind = 3
)

// Algorithm says how a letter is signed.
type Algorithm uint8

// The algorithms.
const (
	Ed25519 Algorithm = 1 // the author's signature (RFC 8032)
	// Ed25519 too, but by the site that received the letter over a thin bearer: see Vouch.
	Vouched Algorithm = 2
)

// Letter is an op, a void (numbers of ops that will never come) or an acknowledgement, with a signature.
type Letter struct {
	_         struct{} `cbor:",toarray"`
	Kind      Kind
	Algorithm Algorithm
	Body      []byte // canonical CBOR of an Op, a Void or an Ack
	Signature []byte
}

// domain is signed too, so that a signature made for something else never fits a letter.
const domain = "guantong letter between sites/1"

func (l *Letter) signedText() []byte {
	text := make([]byte, 0, len(domain)+2+len(l.Body))
	text = append(text, domain...)
	text = append(text, byte(l.Kind), byte(l.Algorithm))
	return append(text, l.Body...)
}

// Content is one of *Op, *Void and *Ack.
type Content interface {
	check() error
	kind() Kind
	author() fusion.Site
}

func (*Op) kind() Kind   { return OpLetter }
func (*Void) kind() Kind { return VoidLetter }
func (*Ack) kind() Kind  { return AckLetter }

func (o *Op) author() fusion.Site   { return o.Origin }
func (v *Void) author() fusion.Site { return v.Origin }
func (a *Ack) author() fusion.Site  { return a.By }

// Signer makes Ed25519 signatures with the site's key.
type Signer interface{ Sign(message []byte) []byte }

// Key is a private key as a Signer.
type Key ed25519.PrivateKey

// Sign implements Signer.
func (k Key) Sign(message []byte) []byte { return ed25519.Sign(ed25519.PrivateKey(k), message) }

// Seal signs and encodes a content. The same content and key always give the same octets.
func Seal(c Content, key Signer) ([]byte, error) {
	if o, isOp := c.(*Op); isOp && o.Type == CircularPassed {
		var err error
		if c, err = withSignedParcel(*o, key); err != nil {
			return nil, err
		}
	}
	return seal(c, Ed25519, nil, key)
}

func seal(c Content, algorithm Algorithm, voucher []byte, key Signer) ([]byte, error) {
	if err := c.check(); err != nil {
		return nil, err
	}
	body, err := command.Marshal(c)
	if err != nil {
		return nil, fmt.Errorf("seal letter: %w", err)
	}
	l := Letter{Kind: c.kind(), Algorithm: algorithm, Body: body}
	l.Signature = append(voucher, key.Sign(append(l.signedText(), voucher...))...)
	return command.Marshal(&l)
}

// WithSignature encodes a content with a signature that its author has made, without checking that.
func WithSignature(c Content, signature []byte) ([]byte, error) {
	body, err := command.Marshal(c)
	if err := errors.Join(c.check(), err); err != nil {
		return nil, err
	}
	return command.Marshal(&Letter{Kind: c.kind(), Algorithm: Ed25519, Body: body, Signature: signature})
}

// IsFor reports whether a content is meant for a site.
func IsFor(c Content, dest fusion.Site) bool {
	switch c := c.(type) {
	case *Op:
		return c.SequenceAt(dest) != 0
	case *Void:
		return c.Dest == dest
	case *Ack:
		return c.Origin == dest
	}
	return false
}

// Read decodes a letter without checking its signature. Use it only for letters that a node of this site has
// already verified.
func Read(data []byte) (Letter, Content, error) {
	var l Letter
	if len(data) > MaxLetter {
		return l, nil, refuse(ErrTooLarge, "a letter of %d octets", len(data))
	}
	if err := command.Unmarshal(data, &l); err != nil {
		return l, nil, refuse(ErrMalformed, "%v", err)
	}
	var c Content
	switch l.Kind {
	case OpLetter:
		c = new(Op)
	case VoidLetter:
		c = new(Void)
	case AckLetter:
		c = new(Ack)
	default:
		return l, nil, refuse(ErrMalformed, "a letter of kind %d", l.Kind)
	}
	if err := command.Unmarshal(l.Body, c); err != nil {
		return l, nil, refuse(ErrMalformed, "%v", err)
	}
	return l, c, c.check()
}

// Author returns the site that wrote a content and must have signed it.
func Author(c Content) fusion.Site { return c.author() }

// ErrNoKey means that the author's public key isn't known.
var ErrNoKey = errors.New("op: a letter of a site that is not known")

// Vouch encodes a letter that another site sent over a thin bearer, signed by the site that received it. A
// thin bearer carries a short tag that convinces only that receiver, not the author's signature. The
// receiver's number precedes its signature.
func Vouch(c Content, by fusion.Site, key Signer) ([]byte, error) {
	return seal(c, Vouched, binary.BigEndian.AppendUint32(nil, uint32(by)), key)
}

// voucherSize is the size of the site number at the start of a vouched letter's Signature.
const voucherSize = 4

// Voucher returns the site that vouches for a letter, or 0 if the author signed it.
func (l *Letter) Voucher() fusion.Site {
	if l.Algorithm != Vouched || len(l.Signature) < voucherSize {
		return 0
	}
	return fusion.Site(binary.BigEndian.Uint32(l.Signature))
}

// Open decodes a letter and checks that its author signed it, or a site that may vouch for the author. If
// mayVouch is nil, no site may. keyOf returns a site's public key, or nil if it isn't known.
func Open(data []byte, keyOf func(fusion.Site) ed25519.PublicKey, mayVouch func(by, author fusion.Site) bool) (Content, error) {
	l, c, err := Read(data)
	if err != nil {
		return nil, err
	}
	signer, signed, signature := c.author(), l.signedText(), l.Signature
	switch by := l.Voucher(); {
	case l.Algorithm == Ed25519: // signed by the author
	case l.Algorithm != Vouched || by == 0:
		return nil, refuse(ErrAlgorithm, "algorithm %d", l.Algorithm)
	case mayVouch == nil || !mayVouch(by, signer):
		return nil, refuse(ErrVoucher, "site %d for site %d", by, signer)
	default:
		signer = by
		signed = append(signed, l.Signature[:voucherSize]...)
		signature = l.Signature[voucherSize:]
	}
	key := keyOf(signer)
	if len(key) != ed25519.PublicKeySize {
		return nil, fmt.Errorf("site %d: %w", signer, ErrNoKey)
	}
	if !ed25519.Verify(key, signed, signature) {
		return nil, refuse(ErrForged, "site %d", signer)
	}
	return c, nil
}
