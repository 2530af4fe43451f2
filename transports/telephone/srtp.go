package telephone

import (
	"bytes"
	"crypto/rand"
	"fmt"

	"github.com/pion/srtp/v3"
)

// srtpPair protects one direction of a call: RTP and RTCP with one key (RFC 4568 §6.1).
type srtpPair struct {
	ctx    *srtp.Context
	buf    []byte
	crypto crypto
}

func newSRTP(c crypto, receiving bool) (*srtpPair, error) {
	profile := srtp.ProtectionProfileAes128CmHmacSha1_80
	if c.suite == suiteGCM {
		profile = srtp.ProtectionProfileAeadAes128Gcm
	}
	k, _ := c.suite.keyBytes()
	var opts []srtp.ContextOption
	if receiving {
		opts = append(opts, srtp.SRTPReplayProtection(128), srtp.SRTCPReplayProtection(64))
	}
	ctx, err := srtp.CreateContext(c.key[:k], c.key[k:], profile, opts...)
	if err != nil {
		return nil, fmt.Errorf("telephone: SRTP context: %w", err)
	}
	return &srtpPair{ctx: ctx, buf: make([]byte, 0, rtpMax), crypto: c}, nil
}

// rekey returns the protection for a key, which is p itself if the key is the same. A new context would have
// lost the count of sequence wraps (RFC 3711 §3.3.1): the far end couldn't decrypt, and we would use a
// keystream twice.
func (p *srtpPair) rekey(c crypto, receiving bool) (*srtpPair, error) {
	if p != nil && p.crypto.suite == c.suite && bytes.Equal(p.crypto.key, c.key) {
		return p, nil
	}
	return newSRTP(c, receiving)
}

// open decrypts a packet into a buffer that is valid until the next call.
func (p *srtpPair) open(b []byte) ([]byte, error) { return p.ctx.DecryptRTP(p.buf[:0], b, nil) }

func (p *srtpPair) openRTCP(b []byte) ([]byte, error) { return p.ctx.DecryptRTCP(nil, b, nil) }

func (p *srtpPair) seal(dst, b []byte) ([]byte, error) { return p.ctx.EncryptRTP(dst, b, nil) }

func (p *srtpPair) sealRTCP(b []byte) ([]byte, error) { return p.ctx.EncryptRTCP(nil, b, nil) }

// newKeys makes the keys of an offer, one for each suite.
func newKeys() []crypto { return []crypto{newCrypto("1", suiteGCM), newCrypto("2", suiteSHA1)} }

// newCrypto makes a key for our side.
func newCrypto(tag string, s suite) crypto {
	k, salt := s.keyBytes()
	c := crypto{tag: tag, suite: s, key: make([]byte, k+salt)}
	_, _ = rand.Read(c.key) // never fails
	return c
}
