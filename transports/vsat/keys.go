package vsat

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/sha256"
	"crypto/sha512"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"

	"golang.org/x/crypto/chacha20poly1305"
)

// generationBits determines after how many packets a direction's key changes: long before AES-GCM's limit
// (RFC 9001 §6.6). The key follows from the packet's number, so nothing has to be negotiated.
const generationBits = 22

var errForged = errors.New("vsat: a packet that is not of the other end")

// generation is one key of a direction.
type generation struct {
	number uint64
	secret []byte
	aead   cipher.AEAD
	iv     []byte
}

// direction encrypts or decrypts the packets of one direction.
type direction struct {
	hash           func() hash.Hash
	aead           func(key []byte) (cipher.AEAD, error)
	keySize        int
	current        generation
	previous, next *generation
}

func newDirection(suite uint16, secret []byte) (*direction, error) {
	d := &direction{}
	switch suite {
	case tls.TLS_AES_128_GCM_SHA256:
		d.hash, d.aead, d.keySize = sha256.New, newGCM, 16
	case tls.TLS_AES_256_GCM_SHA384:
		d.hash, d.aead, d.keySize = sha512.New384, newGCM, 32
	case tls.TLS_CHACHA20_POLY1305_SHA256:
		d.hash, d.aead, d.keySize = sha256.New, chacha20poly1305.New, chacha20poly1305.KeySize
	default:
		return nil, fmt.Errorf("vsat: cipher suite %#x is not known", suite)
	}
	g, err := d.generation(0, append([]byte(nil), secret...))
	if err != nil {
		return nil, err
	}
	d.current = *g
	return d, nil
}

func newGCM(key []byte) (cipher.AEAD, error) {
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCM(block)
}

// label is HKDF-Expand-Label (RFC 8446 §7.1) with our own labels, like those of RFC 9001 §5.1.
func (d *direction) label(secret []byte, label string, size int) ([]byte, error) {
	label = "tls13 guantong vsat " + label
	info := binary.BigEndian.AppendUint16(nil, uint16(size))
	info = append(append(append(info, byte(len(label))), label...), 0)
	return hkdf.Expand(d.hash, secret, string(info), size)
}

func (d *direction) generation(number uint64, secret []byte) (*generation, error) {
	key, err1 := d.label(secret, "key", d.keySize)
	iv, err2 := d.label(secret, "iv", 12)
	if err := errors.Join(err1, err2); err != nil {
		return nil, err
	}
	aead, err := d.aead(key)
	return &generation{number: number, secret: secret, aead: aead, iv: iv}, err
}

func (d *direction) nextGeneration() (*generation, error) {
	if d.next == nil {
		secret, err := d.label(d.current.secret, "update", len(d.current.secret))
		if err != nil {
			return nil, err
		}
		if d.next, err = d.generation(d.current.number+1, secret); err != nil {
			return nil, err
		}
	}
	return d.next, nil
}

func (d *direction) advance() {
	before := d.current
	d.previous, d.current, d.next = &before, *d.next, nil
}

func (g *generation) nonce(number uint64) (n [12]byte) {
	copy(n[:], g.iv)
	binary.BigEndian.PutUint64(n[4:], binary.BigEndian.Uint64(n[4:])^number)
	return n
}

// seal encrypts plain and appends it to header, which is authenticated, too. The numbers must increase.
func (d *direction) seal(header, plain []byte, number uint64) ([]byte, error) {
	if number>>generationBits > d.current.number {
		if _, err := d.nextGeneration(); err != nil {
			return nil, err
		}
		d.advance()
	}
	nonce := d.current.nonce(number)
	return d.current.aead.Seal(header, nonce[:], plain, header), nil
}

// open decrypts in place.
func (d *direction) open(header, sealed []byte, number uint64) ([]byte, error) {
	g := &d.current
	switch n := number >> generationBits; {
	case n == d.current.number:
	case d.previous != nil && n == d.previous.number:
		g = d.previous
	case n == d.current.number+1:
		var err error
		if g, err = d.nextGeneration(); err != nil {
			return nil, err
		}
	default:
		return nil, errForged
	}
	nonce := g.nonce(number)
	plain, err := g.aead.Open(sealed[:0], nonce[:], sealed, header)
	if err != nil {
		return nil, errForged
	}
	if g == d.next {
		d.advance()
	}
	return plain, nil
}
