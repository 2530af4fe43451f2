package bundle

import (
	"crypto/aes"
	"crypto/cipher"
	"slices"
)

// Parameters and results of BCB-AES-GCM (RFC 9173 §4.3, §4.4), and its variants.
const (
	gcmIV      = 1
	gcmVariant = 2
	gcmWrapped = 3
	gcmScope   = 4
	gcmTag     = 1

	aes128 = 1
	aes256 = 3

	tagSize = 16
)

// NonceSize is the length of a nonce, in octets.
const NonceSize = 12

// Confidentiality configures encryption with BCB-AES-GCM (RFC 9173).
type Confidentiality struct {
	Source EID             // the security source: our node ID
	Key    []byte          // 32 octets for AES-256, 16 for AES-128
	Nonce  [NonceSize]byte // must never be used twice with the same key
}

// Seal encrypts one block in place and adds a security block for it. It removes the target's CRC (RFC 9173
// §4.8.1). Each security block has one target, because several would share its nonce.
func (c Confidentiality) Seal(b *Bundle, target uint64) error {
	variant := uint64(aes256)
	if len(c.Key) == 16 {
		variant = aes128
	}
	aead, err := gcm(c.Key, variant, NonceSize)
	if err != nil {
		return err
	}
	targets := []uint64{target}
	if err := b.canSecure(ConfidentialityBlock, targets); err != nil {
		return err
	}
	s := &security{targets: targets, context: contextGCM, source: c.Source, params: []field{
		bytesField(gcmIV, c.Nonce[:]), uintField(gcmVariant, variant), uintField(gcmScope, uint64(scopeAll))}}
	var flags BlockFlags
	if target == PayloadNumber {
		flags = Replicate // RFC 9172 §3.8
	}
	b.dropCRCs(targets)
	bcb := b.Block(b.Add(Block{Type: ConfidentialityBlock, Flags: flags}))
	targetBlock := b.Block(target)
	out := aead.Seal(nil, c.Nonce[:], targetBlock.Data, b.appendScope(nil, scopeAll, target, bcb))
	n := len(out) - tagSize
	targetBlock.Data = out[:n:n]
	s.results = [][]field{{bytesField(gcmTag, out[n:])}}
	bcb.Data = s.append(nil)
	return nil
}

// gcm returns the cipher of a variant.
func gcm(key []byte, variant uint64, nonceSize int) (cipher.AEAD, error) {
	size := 32
	if variant == aes128 {
		size = 16
	}
	if len(key) != size {
		return nil, refuse(ErrKey, "AES variant %d with a key of %d octets", variant, len(key))
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, refuse(ErrKey, "%v", err)
	}
	aead, err := cipher.NewGCMWithNonceSize(block, nonceSize)
	if err != nil {
		return nil, refuse(ErrKey, "%v", err)
	}
	return aead, nil
}

// decrypt decrypts one target in place.
func (b *Bundle) decrypt(g securityBlock, i int, keys Keys) Outcome {
	o := Outcome{Operation: Operation{Block: g.block, Service: ConfidentialityBlock, Target: g.targets[i], Source: g.source}}
	if g.context != contextGCM {
		o.Result = Unsupported
		return o
	}
	nonce, err := readBytesField(g.params, gcmIV)
	variant, err2 := readUintField(g.params, gcmVariant, aes256)
	_, err3 := readBytesField(g.params, gcmWrapped) // a wrapped key is only checked for its form
	scope, err4 := g.scope(gcmScope)
	tag, err5 := readBytesField(g.results[i], gcmTag)
	target := b.Block(o.Target)
	switch {
	case err != nil || err2 != nil || err3 != nil || err4 != nil || err5 != nil:
		o.Result = Malformed
	case variant != aes128 && variant != aes256:
		o.Result = Unsupported
	case len(nonce) < 8 || len(nonce) > 16 || (tag != nil && len(tag) != tagSize): // RFC 9173 §4.3.1, §4.4.1
		o.Result = Malformed
	case target == nil:
		o.Result = Missing
	default:
		sealed := append(slices.Clip(target.Data), tag...) // without a result, the tag follows the ciphertext
		o.Result = b.tryDecrypt(o.Operation, target, variant, nonce, sealed, scope, keys(o.Operation))
	}
	return o
}

// tryDecrypt tries each key, and replaces the target's data with the plaintext if one fits.
func (b *Bundle) tryDecrypt(op Operation, target *Block, variant uint64, nonce, sealed []byte, scope Scope, keys [][]byte) Result {
	result := NoKey
	for _, key := range keys {
		aead, err := gcm(key, variant, len(nonce))
		if err != nil {
			continue
		}
		decrypts := func() bool {
			plain, err := aead.Open([]byte{}, nonce, sealed, b.appendScope(nil, scope, op.Target, b.Block(op.Block)))
			if err == nil {
				target.Data = plain
			}
			return err == nil
		}
		if b.passesWithAnyCRC(scope, op.Target, decrypts) {
			return Passed
		}
		result = Forged
	}
	return result
}

// Accept decrypts and verifies what it has keys for, and removes the operations that passed. It is for the
// destination (RFC 9172 §5.1). Forged blocks are removed. ErrForged means that the payload or the primary
// block is forged: discard the bundle.
func (b *Bundle) Accept(keys Keys) ([]Outcome, error) {
	if b.Primary.Is(IsFragment) {
		return nil, refuse(ErrFragment, "no security on fragments")
	}
	opened, err := b.accept(ConfidentialityBlock, keys)
	if err != nil {
		return opened, err
	}
	checked, err := b.accept(IntegrityBlock, keys)
	return append(opened, checked...), err
}

func (b *Bundle) accept(kind BlockType, keys Keys) ([]Outcome, error) {
	outcomes, err := b.runOperations(kind, keys)
	if err == nil {
		b.applyOutcomes(outcomes)
	}
	return outcomes, err
}

// runOperations carries out the operations of a kind. It stops at a forged payload or primary block.
func (b *Bundle) runOperations(kind BlockType, keys Keys) ([]Outcome, error) {
	all, err := b.securityBlocks()
	if err != nil {
		return nil, err
	}
	encrypted := b.encryptedBlocks()
	var outcomes []Outcome
	for _, g := range all {
		if g.kind != kind {
			continue
		}
		for i, t := range g.targets {
			var o Outcome
			switch {
			case kind == ConfidentialityBlock:
				o = b.decrypt(g, i, keys)
			case encrypted[t]:
				o = Outcome{Operation{Block: g.block, Service: kind, Target: t, Source: g.source}, Hidden}
			default:
				o = b.verify(g, i, keys)
			}
			outcomes = append(outcomes, o)
			if o.fatal() {
				return outcomes, refuse(ErrForged, "block %d, said to be by %s", t, g.source)
			}
		}
	}
	return outcomes, nil
}

// applyOutcomes removes the operations that passed, and forged blocks.
func (b *Bundle) applyOutcomes(outcomes []Outcome) {
	for _, o := range outcomes {
		switch o.Result {
		case Passed:
			if c := b.Block(o.Block); c != nil {
				if s, err := parseSecurity(c.Data); err == nil && s.drop(o.Target) {
					b.update(c, s)
				}
			}
		case Forged:
			b.Remove(o.Target)
		}
	}
}
