package webrtc

import (
	"crypto/aes"
	"crypto/cipher"
	"encoding/binary"
)

const (
	gcmNonceSize = 12
	// Labels of the key derivation (RFC 3711 §4.3.1).
	labelRTPKey, labelRTPSalt = 0, 2
)

// speechCipher encrypts the slots' packets with AES-GCM (RFC 7714). Its output is that of the srtp package,
// but it parses no header and looks up no state: the slot knows its numbers.
type speechCipher struct {
	aead cipher.AEAD // nil: the session has another profile, and uses the srtp package
	salt [gcmNonceSize]byte
}

func newSpeechCipher(masterKey, masterSalt []byte) (c speechCipher, err error) {
	master, err := aes.NewCipher(masterKey)
	if err != nil {
		return c, err
	}
	block, err := aes.NewCipher(deriveKey(master, masterSalt, labelRTPKey, len(masterKey)))
	if err != nil {
		return c, err
	}
	copy(c.salt[:], deriveKey(master, masterSalt, labelRTPSalt, gcmNonceSize))
	c.aead, err = cipher.NewGCM(block)
	return c, err
}

// deriveKey derives a session key or salt (RFC 3711 §4.3.3).
func deriveKey(master cipher.Block, masterSalt []byte, label byte, size int) []byte {
	var iv [aes.BlockSize]byte
	copy(iv[:], masterSalt)
	iv[7] ^= label
	key := make([]byte, size)
	cipher.NewCTR(master, iv[:]).XORKeyStream(key, key)
	return key
}

// seal appends an encrypted packet to dst. The header must have no extension, and an index must never be used
// twice with one SSRC. The caller gives room for the nonce, which would otherwise escape to the heap.
func (c *speechCipher) seal(dst, plain []byte, ssrc uint32, index uint64, nonce *[gcmNonceSize]byte) []byte {
	// RFC 7714 §8.1: the salt XOR 16 zero bits, the SSRC and the 48-bit index.
	binary.BigEndian.PutUint32(nonce[:], be32(c.salt[:])^ssrc>>16)
	binary.BigEndian.PutUint64(nonce[4:], binary.BigEndian.Uint64(c.salt[4:])^(uint64(ssrc)<<48|index))
	header := plain[:rtpHeaderSize]
	return c.aead.Seal(append(dst, header...), nonce[:], plain[rtpHeaderSize:], header)
}
