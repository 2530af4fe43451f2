package vsat

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"net/netip"
	"time"
)

const (
	maxHandshakes   = 32 // incoming handshakes at a time
	maxPerAddress   = 4  // of these, from one address
	cookieThreshold = 4  // with fewer handshakes nobody needs a cookie, which costs a round trip
	cookieTime      = 20 * time.Second
)

// The indexes of handshakeGate.secrets.
const (
	currentSecret  = 0
	previousSecret = 1
)

// verdict says what happens to a new handshake.
type verdict uint8

const (
	refused     verdict = iota
	needsCookie         // has to come again with a cookie
	admitted
)

// handshakeGate decides which handshakes may begin. A sender with a forged address can only cause cookies to be sent,
// which are smaller than its packets, and nothing is stored for it. Use it from one goroutine at a time.
type handshakeGate struct {
	now       func() time.Time
	secrets   [2][32]byte // the present and the previous one, which is still valid
	rotatedAt time.Time
}

func newHandshakeGate(now func() time.Time) *handshakeGate {
	g := &handshakeGate{now: now, rotatedAt: now()}
	_, _ = rand.Read(g.secrets[currentSecret][:])
	_, _ = rand.Read(g.secrets[previousSecret][:])
	return g
}

// cookie returns the value that proves an address. age is currentSecret or previousSecret.
func (g *handshakeGate) cookie(from netip.AddrPort, number uint32, age int) []byte {
	m := hmac.New(sha256.New, g.secrets[age][:])
	at := from.Addr().As16()
	m.Write(at[:])
	m.Write(binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint16(nil, from.Port()), number))
	return m.Sum(nil)[:tokenSize]
}

func (g *handshakeGate) rotateSecrets() {
	if now := g.now(); now.Sub(g.rotatedAt) > cookieTime {
		g.secrets[previousSecret], g.rotatedAt = g.secrets[currentSecret], now
		_, _ = rand.Read(g.secrets[currentSecret][:])
	}
}

// admit decides about the first packet of a handshake. Its last two arguments count the handshakes in
// progress: in total, and from this address.
func (g *handshakeGate) admit(from netip.AddrPort, h hello, all, fromAddress int) verdict {
	g.rotateSecrets()
	validCookie := len(h.token) > 0 && (hmac.Equal(h.token, g.cookie(from, h.from, currentSecret)) ||
		hmac.Equal(h.token, g.cookie(from, h.from, previousSecret)))
	switch {
	case fromAddress >= maxPerAddress || all >= maxHandshakes:
		return refused
	case validCookie || (all < cookieThreshold && len(h.token) == 0):
		return admitted
	}
	return needsCookie
}
