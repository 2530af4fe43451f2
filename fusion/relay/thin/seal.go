package thin

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/relay/compact/record"
)

// A unit is some records with their proof. One for a single neighbour is sealed in the manner of SIV (RFC 5297): a
// truncated HMAC of the records is both their tag and the IV of AES-CTR. So encryption costs no octet, and needs no
// counter that a restart or a second node could repeat.

const tagSize = 8

// sealer holds the keys of one direction.
type sealer struct{ cipherKey, tagKey []byte }

func newSealer(pair compact.Key) sealer {
	return sealer{cipherKey: expand(pair, "guantong thin cipher/1", 32), tagKey: expand(pair, "guantong thin tag/1", 32)}
}

func expand(secret []byte, purpose string, size int) []byte {
	key, _ := hkdf.Key(sha256.New, secret, nil, purpose, size) // it fails only for thousands of octets
	return key
}

// crypt encrypts or decrypts. The IV is filled up with zeros, in which the blocks are counted.
func crypt(key, iv, data []byte) []byte {
	block, _ := aes.NewCipher(key) // our keys have valid sizes
	out, counter := make([]byte, len(data)), make([]byte, aes.BlockSize)
	copy(counter, iv)
	cipher.NewCTR(block, counter).XORKeyStream(out, data)
	return out
}

// appendContext appends what records leave out. Their proof covers it, so they can't be read in another context.
func appendContext(b []byte, ctx record.Context) []byte {
	b = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(b, uint32(ctx.From)), uint32(ctx.To))
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(b, ctx.Incarnation), ctx.Acked)
}

func (s sealer) tag(ctx record.Context, plain []byte) []byte {
	h := hmac.New(sha256.New, s.tagKey)
	h.Write(appendContext(nil, ctx))
	h.Write(plain)
	return h.Sum(nil)[:tagSize]
}

func (s sealer) seal(ctx record.Context, plain []byte, unencrypted bool) []byte {
	tag := s.tag(ctx, plain)
	if !unencrypted {
		plain = crypt(s.cipherKey, tag, plain)
	}
	return slices.Concat([]byte{pairUnit}, tag, plain)
}

// open finds the context in which a unit's tag fits, with or without encryption.
func (s sealer) open(contexts []record.Context, unit []byte) (_ record.Context, plain []byte, genuine bool) {
	if len(unit) <= 1+tagSize {
		return record.Context{}, nil, false
	}
	tag, body := unit[1:1+tagSize], unit[1+tagSize:]
	for _, plain := range [][]byte{crypt(s.cipherKey, tag, body), body} {
		for _, ctx := range contexts {
			if hmac.Equal(tag, s.tag(ctx, plain)) {
				return ctx, plain, true
			}
		}
	}
	return record.Context{}, nil, false
}
