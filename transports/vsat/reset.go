package vsat

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"net/netip"
	"time"
)

// A restarted node doesn't know its old sessions. If a neighbour still sends to one, it answers with a token
// from the handshake, which it can calculate again from its own key (as in RFC 9000 §10.3). So a new link is
// made at once, without waiting for the silence limit.
const (
	resetTokenSize = 16
	resetLength    = afterSessionNumber + resetTokenSize
	resetEvery     = 100 * time.Millisecond // between two resets, so that they can't be used for a flood
)

// resetSecret returns the key of the tokens, derived from the node's private key. If that isn't readable, it
// is random.
func resetSecret(c *tls.Certificate) []byte {
	key, err := x509.MarshalPKCS8PrivateKey(c.PrivateKey)
	if err != nil {
		key = []byte(rand.Text())
	}
	m := hmac.New(sha256.New, key)
	m.Write([]byte("guantong vsat resets/1"))
	return m.Sum(nil)
}

// resetToken returns the token that tells the other end that the session with this local number is gone.
func (b *Bearer) resetToken(local uint32) (t [resetTokenSize]byte) {
	m := hmac.New(sha256.New, b.secret)
	m.Write(binary.BigEndian.AppendUint32(nil, local))
	copy(t[:], m.Sum(nil))
	return t
}

// sendReset answers a packet of an unknown session. The answer repeats the session's number from the
// packet, and the other end recognizes the token.
func (b *Bearer) sendReset(packet []byte, from netip.AddrPort) {
	local := binary.BigEndian.Uint32(packet[1:])
	b.mu.Lock()
	now := b.now()
	suppress := now.Sub(b.resetAt) < resetEvery || b.handshakes[local] != nil
	if !suppress {
		b.resetAt = now
	}
	b.mu.Unlock()
	if suppress || len(packet) <= resetLength {
		// An answer is never longer than the packet, so two ends without a session don't answer each other
		// for ever.
		return
	}
	token := b.resetToken(local)
	b.transmit.send(append(binary.BigEndian.AppendUint32([]byte{markReset}, local), token[:]...), from)
}
