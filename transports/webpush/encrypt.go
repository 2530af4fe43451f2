package webpush

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/ecdh"
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
)

const (
	recordSize = 4096 // of the encrypted part, as push services accept it
	headerSize = 86   // salt (16), record size (4), key length (1), public key (65)
	tagSize    = 16
	// MaxPayload leaves room for the header, the padding's delimiter and the tag.
	MaxPayload = recordSize - headerSize - 1 - tagSize
)

// encrypt encrypts a message for a subscription (RFC 8291 §3.4, RFC 8188). Use each key and salt only once.
func encrypt(to Subscription, payload []byte, ephemeralKey *ecdh.PrivateKey, salt []byte) ([]byte, error) {
	theirs, err := ecdh.P256().NewPublicKey(to.Key)
	if err != nil {
		return nil, fmt.Errorf("subscription's key: %w", err)
	}
	shared, err := ephemeralKey.ECDH(theirs)
	if err != nil {
		return nil, fmt.Errorf("subscription's key: %w", err)
	}
	pub := ephemeralKey.PublicKey().Bytes()
	secret, err := hkdf.Key(sha256.New, shared, to.Auth, "WebPush: info\x00"+string(to.Key)+string(pub), 32)
	if err != nil {
		return nil, err
	}
	key, err := hkdf.Key(sha256.New, secret, salt, "Content-Encoding: aes128gcm\x00", 16)
	if err != nil {
		return nil, err
	}
	nonce, err := hkdf.Key(sha256.New, secret, salt, "Content-Encoding: nonce\x00", 12)
	if err != nil {
		return nil, err
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	gcm, err := cipher.NewGCM(block)
	if err != nil {
		return nil, err
	}
	out := binary.BigEndian.AppendUint32(slices.Clone(salt), recordSize)
	out = append(append(out, byte(len(pub))), pub...)
	return gcm.Seal(out, nonce, append(slices.Clone(payload), 2), nil), nil // 2: the last record
}
