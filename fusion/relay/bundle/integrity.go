package bundle

import (
	"crypto/hmac"
	"crypto/sha256"
	"crypto/sha512"
	"hash"
	"slices"
)

// HMAC is a variant of BIB-HMAC-SHA2 (RFC 9173 §3.3.1).
type HMAC uint8

// The variants. We write the first one. A block that names none uses the second one, the RFC's default.
const (
	HMAC256 HMAC = 5
	HMAC384 HMAC = 6
	HMAC512 HMAC = 7
)

// Parameters and results of BIB-HMAC-SHA2 (RFC 9173 §3.3, §3.4).
const (
	hmacVariant = 1
	hmacWrapped = 2
	hmacScope   = 3
	hmacResult  = 1
)

// hash returns the variant's hash function and the size of its result, or nil for an unknown variant.
func (v HMAC) hash() (func() hash.Hash, int) {
	switch v {
	case HMAC256:
		return sha256.New, sha256.Size
	case HMAC384:
		return sha512.New384, sha512.Size384
	case HMAC512:
		return sha512.New, sha512.Size
	}
	return nil, 0
}

// Integrity configures signatures with BIB-HMAC-SHA2 (RFC 9173).
type Integrity struct {
	Source EID    // the security source: our node ID
	Key    []byte // 32 octets
}

// Sign adds one security block with a signature for each target. Targets are block numbers, including
// PrimaryNumber. It removes the targets' CRCs (RFC 9173 §3.8.1).
func (c Integrity) Sign(b *Bundle, targets ...uint64) error {
	if len(c.Key) != sha256.Size {
		return refuse(ErrKey, "HMAC with a key of %d octets", len(c.Key))
	}
	if err := b.canSecure(IntegrityBlock, targets); err != nil {
		return err
	}
	s := &security{targets: slices.Clone(targets), context: contextHMAC, source: c.Source,
		params: []field{uintField(hmacVariant, uint64(HMAC256)), uintField(hmacScope, uint64(scopeAll))}}
	b.dropCRCs(targets)
	bib := b.Block(b.Add(Block{Type: IntegrityBlock}))
	for _, t := range targets {
		sum := b.mac(hmac.New(sha256.New, c.Key), scopeAll, t, bib, false)
		s.results = append(s.results, []field{bytesField(hmacResult, sum)})
	}
	bib.Data = s.append(nil)
	return nil
}

func uintField(id, n uint64) field { return field{id, appendUint(nil, n)} }

func bytesField(id uint64, b []byte) field { return field{id, appendBytes(nil, b)} }

// canSecure checks whether an operation may be added (RFC 9172 §3.7–3.9, §5.2).
func (b *Bundle) canSecure(kind BlockType, targets []uint64) error {
	if b.Primary.Is(IsFragment) {
		return refuse(ErrFragment, "no security on fragments")
	}
	if len(targets) == 0 || len(targets) > maxOperations {
		return refuse(ErrUnencodable, "%d targets", len(targets))
	}
	all, err := b.securityBlocks()
	if err != nil {
		return err
	}
	encrypted := b.encryptedBlocks()
	for i, t := range targets {
		if !b.canTarget(kind, t) || encrypted[t] || slices.Contains(targets[:i], t) {
			return refuse(ErrConflictingOperation, "block %d", t)
		}
		for _, g := range all {
			if g.kind == IntegrityBlock && slices.Contains(g.targets, t) {
				return refuse(ErrConflictingOperation, "block %d is signed already", t)
			}
		}
		if t == PrimaryNumber && b.Primary.CRC != NoCRC && len(all) > 0 {
			return ErrOrder // removing its CRC would break the earlier operations, which cover the primary block
		}
	}
	return nil
}

// dropCRCs removes the targets' CRCs. The signature is better, and a plaintext's CRC would reveal something
// about it.
func (b *Bundle) dropCRCs(targets []uint64) {
	for _, t := range targets {
		if t == PrimaryNumber {
			b.Primary.CRC = NoCRC
		} else {
			b.Block(t).CRC = NoCRC
		}
	}
}

// mac computes the signature over a target (RFC 9173 §3.7). asByteString wraps a primary block in a CBOR byte
// string: we sign without that, but accept both.
func (b *Bundle) mac(h hash.Hash, scope Scope, target uint64, bib *Block, asByteString bool) []byte {
	var buf [256]byte
	text := b.appendScope(buf[:0], scope, target, bib)
	if target == PrimaryNumber {
		if asByteString {
			text = appendHead(text, majorBytes, uint64(len(b.Primary.append(nil))))
		}
		h.Write(b.Primary.append(text))
		return h.Sum(nil)
	}
	data := b.Block(target).Data
	h.Write(appendHead(text, majorBytes, uint64(len(data))))
	h.Write(data)
	return h.Sum(nil)
}

// verify checks one signature.
func (b *Bundle) verify(g securityBlock, i int, keys Keys) Outcome {
	o := Outcome{Operation: Operation{Block: g.block, Service: IntegrityBlock, Target: g.targets[i], Source: g.source}}
	if g.context != contextHMAC {
		o.Result = Unsupported
		return o
	}
	variant, err := readUintField(g.params, hmacVariant, uint64(HMAC384))
	_, err2 := readBytesField(g.params, hmacWrapped) // a wrapped key is only checked for its form
	scope, err3 := g.scope(hmacScope)
	want, err4 := readBytesField(g.results[i], hmacResult)
	newHash, size := HMAC(min(variant, 255)).hash()
	switch {
	case err != nil || err2 != nil || err3 != nil || err4 != nil:
		o.Result = Malformed
	case newHash == nil:
		o.Result = Unsupported
	case len(want) != size:
		o.Result = Malformed
	case o.Target != PrimaryNumber && b.Block(o.Target) == nil:
		o.Result = Missing
	default:
		o.Result = b.tryMAC(o.Operation, newHash, scope, want, keys(o.Operation))
	}
	return o
}

func (b *Bundle) tryMAC(op Operation, newHash func() hash.Hash, scope Scope, want []byte, keys [][]byte) Result {
	if len(keys) == 0 {
		return NoKey
	}
	bib := b.Block(op.Block)
	matches := func(asByteString bool) bool {
		return slices.ContainsFunc(keys, func(key []byte) bool {
			return hmac.Equal(want, b.mac(hmac.New(newHash, key), scope, op.Target, bib, asByteString))
		})
	}
	matchesEitherForm := func() bool { return matches(false) || (op.Target == PrimaryNumber && matches(true)) }
	if b.passesWithAnyCRC(scope, op.Target, matchesEitherForm) {
		return Passed
	}
	return Forged
}

// Verify checks the signatures that it has keys for, and changes nothing. It is for nodes on the way (RFC
// 9172 §5.1.2). Encrypted signatures are not listed. ErrForged means that the payload or the primary block
// was altered: the bundle must not be forwarded.
func (b *Bundle) Verify(keys Keys) ([]Outcome, error) {
	if b.Primary.Is(IsFragment) {
		return nil, refuse(ErrFragment, "no security on fragments")
	}
	return b.runOperations(IntegrityBlock, keys)
}

// fatal reports whether the primary block or the payload is forged, so that the bundle must be discarded.
func (o Outcome) fatal() bool { return o.Result == Forged && o.Target <= PayloadNumber }
