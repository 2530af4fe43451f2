package rival

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/subtle"
)

// mumbleCipher encrypts datagrams with OCB2-AES128, as Mumble requires. The mode is broken: use it for
// nothing else.
type mumbleCipher struct {
	block cipher.Block
	nonce ocbBlock // a little-endian counter
}

type ocbBlock [aes.BlockSize]byte

func (a ocbBlock) xor(b ocbBlock) ocbBlock {
	subtle.XORBytes(a[:], a[:], b[:])
	return a
}

// doubled multiplies by two in GF(2^128).
func (a ocbBlock) doubled() (d ocbBlock) {
	for i := range 15 {
		d[i] = a[i]<<1 | a[i+1]>>7
	}
	d[15] = a[15]<<1 ^ (a[0]>>7)*0x87
	return d
}

func (c *mumbleCipher) encrypt(b ocbBlock) ocbBlock {
	c.block.Encrypt(b[:], b[:])
	return b
}

// seal returns a datagram: one octet of the nonce, three of the tag, and the ciphertext.
func (c *mumbleCipher) seal(plain []byte) []byte {
	for i := range c.nonce {
		if c.nonce[i]++; c.nonce[i] != 0 {
			break
		}
	}
	out := []byte{c.nonce[0], 0, 0, 0}
	offset, sum := c.encrypt(c.nonce).doubled(), ocbBlock{}
	for ; len(plain) > aes.BlockSize; plain = plain[aes.BlockSize:] {
		sealed := c.encrypt(offset.xor(ocbBlock(plain))).xor(offset)
		out = append(out, sealed[:]...)
		offset, sum = offset.doubled(), sum.xor(ocbBlock(plain))
	}
	pad := c.encrypt(offset.xor(ocbBlock{15: byte(8 * len(plain))}))
	last := pad
	copy(last[:], plain)
	sealed, tag := last.xor(pad), c.encrypt(offset.doubled().xor(offset).xor(sum).xor(last))
	copy(out[1:4], tag[:])
	return append(out, sealed[:len(plain)]...)
}
