package webrtc

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"io"
	"log/slog"
	"net/netip"
	"time"
)

// Config has the server's settings. Zero values mean the defaults in brackets.
type Config struct {
	Listen string // UDP address of the media socket ["[::]:8443", IPv4 and IPv6]
	// Announce lists the addresses for answers, for a server behind a static NAT; port 0 means the socket's.
	// [all addresses of this machine, loopback last]
	Announce []netip.AddrPort

	Slots       int           // receive slots of a session, 1 to 32 [8]
	MaxSessions int           // [1000]
	Setup       time.Duration // the longest time from the offer to a connected session [15 s]
	Consent     time.Duration // the longest time without an authenticated STUN request [30 s, RFC 7675 §5.1]

	Log  *slog.Logger     // [discard]
	Now  func() time.Time // [time.Now]
	Rand io.Reader        // for user names, passwords, SSRCs and first sequence numbers [crypto/rand]
}

func (c Config) withDefaults() (Config, error) {
	c.Listen = cmp.Or(c.Listen, "[::]:8443")
	c.Slots = cmp.Or(c.Slots, 8)
	c.MaxSessions = cmp.Or(c.MaxSessions, 1000)
	c.Setup = cmp.Or(c.Setup, 15*time.Second)
	c.Consent = cmp.Or(c.Consent, 30*time.Second)
	c.Log = cmp.Or(c.Log, slog.New(slog.DiscardHandler))
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.Rand == nil {
		c.Rand = rand.Reader
	}
	if c.Slots < 1 || c.Slots > maxSlots || c.MaxSessions < 1 {
		return c, fmt.Errorf("webrtc: config: slots 1…%d, and at least one session", maxSlots)
	}
	return c, nil
}
