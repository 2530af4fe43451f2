package envelope

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/ecdh"
	"crypto/hpke"
	"crypto/rand"
	"fmt"
)

// The sizes of the results, in octets.
const (
	WrappedSize = 80 // of a Key for one reader
	Overhead    = 28 // what Seal adds to a letter
)

// domain keeps a wrapped key from being taken for anything else that is encrypted to a site.
const domain = "guantong envelope/1"

// Key seals the letters for one set of readers.
type Key [32]byte

// NewKey makes a random key.
func NewKey() (k Key) {
	_, _ = rand.Read(k[:]) // never fails
	return k
}

// WrapFor encrypts the key with a reader's public X25519 key.
func (k Key) WrapFor(box []byte) ([]byte, error) {
	public, err := hpke.DHKEM(ecdh.X25519()).NewPublicKey(box)
	if err != nil {
		return nil, fmt.Errorf("wrap the key of an envelope: %w", err)
	}
	return hpke.Seal(public, hpke.HKDFSHA256(), hpke.AES256GCM(), []byte(domain), k[:])
}

// Unwrap is the reverse of WrapFor.
func Unwrap(box *ecdh.PrivateKey, wrapped []byte) (Key, error) {
	private, err := hpke.NewDHKEMPrivateKey(box)
	if err != nil {
		return Key{}, fmt.Errorf("unwrap the key of an envelope: %w", err)
	}
	plain, err := hpke.Open(private, hpke.HKDFSHA256(), hpke.AES256GCM(), []byte(domain), wrapped)
	if err != nil {
		return Key{}, fmt.Errorf("unwrap the key of an envelope: %w", err)
	}
	if len(plain) != len(Key{}) {
		return Key{}, fmt.Errorf("the key of an envelope has %d octets", len(plain))
	}
	return Key(plain), nil
}

// Seal encrypts a letter.
func (k Key) Seal(letter []byte) []byte { return k.cipher().Seal(nil, nil, letter, nil) }

// Open is the reverse of Seal.
func (k Key) Open(sealed []byte) ([]byte, error) {
	letter, err := k.cipher().Open(nil, nil, sealed, nil)
	if err != nil {
		return nil, fmt.Errorf("open an envelope: %w", err)
	}
	return letter, nil
}

func (k Key) cipher() cipher.AEAD {
	block, _ := aes.NewCipher(k[:])               // fails only for a key of another size
	gcm, _ := cipher.NewGCMWithRandomNonce(block) // fails only for another cipher
	return gcm
}

// Opener returns a function that opens envelopes with a site's key. It returns nil for a site without one.
func Opener(box *ecdh.PrivateKey) func(wrapped, sealed []byte) ([]byte, error) {
	if box == nil {
		return nil
	}
	return func(wrapped, sealed []byte) ([]byte, error) {
		key, err := Unwrap(box, wrapped)
		if err != nil {
			return nil, err
		}
		return key.Open(sealed)
	}
}
