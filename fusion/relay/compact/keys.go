package compact

import (
	"bytes"
	"crypto/ecdh"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"fmt"

	"github.com/guantong-net/guantong/fusion"
)

// Key authenticates frames from one site to another one.
type Key []byte

const (
	keySize   = 32
	keyDomain = "guantong thin frames/1"
	tagDomain = "guantong thin frame/1"
)

// Keys derives the two keys of a pair of sites, one for each direction, from their box keys (pki.Card.Box).
// It uses X25519 (RFC 7748) and HKDF-SHA256 (RFC 5869) with both sites and both public keys, so both ends get
// the same keys.
func Keys(self fusion.Site, own *ecdh.PrivateKey, peer fusion.Site, box []byte) (out, in Key, err error) {
	public, err := ecdh.X25519().NewPublicKey(box)
	if err != nil {
		return nil, nil, fmt.Errorf("box key of site %d: %w", peer, err)
	}
	secret, err := own.ECDH(public)
	if err != nil {
		return nil, nil, fmt.Errorf("agree on a key with site %d: %w", peer, err)
	}
	mine := own.PublicKey().Bytes()
	if out, err = derive(secret, self, mine, peer, box); err == nil {
		in, err = derive(secret, peer, box, self, mine)
	}
	return out, in, err
}

func derive(secret []byte, from fusion.Site, fromBox []byte, to fusion.Site, toBox []byte) (Key, error) {
	info := bytes.Join([][]byte{[]byte(keyDomain), {byte(from >> 8), byte(from)}, fromBox, {byte(to >> 8), byte(to)}, toBox}, nil)
	key, err := hkdf.Key(sha256.New, secret, nil, string(info), keySize)
	if err != nil {
		return nil, fmt.Errorf("derive a key: %w", err)
	}
	return key, nil
}

// tag authenticates a frame and everything that it expands to.
func (k Key) tag(frame, expanded []byte, size int) []byte {
	h := hmac.New(sha256.New, k)
	h.Write([]byte(tagDomain))
	h.Write([]byte{byte(size), byte(len(frame) >> 16), byte(len(frame) >> 8), byte(len(frame))})
	h.Write(frame)
	h.Write(expanded)
	return h.Sum(nil)[:size]
}
