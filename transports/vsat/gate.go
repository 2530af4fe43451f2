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
	d := &handshakeGate{now: now, rotatedAt: now()}
	_, _ = rand.Read(d.secrets[0][:])
	_, _ = rand.Read(d.secrets[1][:])
	return d
}

// cookie returns the value that proves an address. age 0 uses the present secret, 1 the previous one.
func (d *handshakeGate) cookie(from netip.AddrPort, number uint32, age int) []byte {
	m := hmac.New(sha256.New, d.secrets[age][:])
	at := from.Addr().As16()
	m.Write(at[:])
	m.Write(binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint16(nil, from.Port()), number))
	return m.Sum(nil)[:tokenSize]
}

func (d *handshakeGate) rotateSecrets() {
	if now := d.now(); now.Sub(d.rotatedAt) > cookieTime {
		d.secrets[1], d.rotatedAt = d.secrets[0], now
		_, _ = rand.Read(d.secrets[0][:])
	}
}

// admit decides about the first packet of a handshake. all and same are the handshakes in progress, in total
// and from this address.
func (d *handshakeGate) admit(from netip.AddrPort, h hello, all, same int) verdict {
	d.rotateSecrets()
	known := len(h.token) > 0 && (hmac.Equal(h.token, d.cookie(from, h.from, 0)) || hmac.Equal(h.token, d.cookie(from, h.from, 1)))
	switch {
	case same >= maxPerAddress || all >= maxHandshakes:
		return refused
	case known || all < cookieThreshold && len(h.token) == 0:
		return admitted
	}
	return needsCookie
}
