package internet

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"time"
)

// QUIC can't do with packets below 1200 octets, so a path that drops them looks like a dead one. But a node answers a
// short packet of an unknown connection with a stateless reset (RFC 9000 §10.3), which tells the two apart.

const (
	shortProbeSize    = 64 // octets; a reset is sent only for more than its own 42
	shortProbeTimeout = 1500 * time.Millisecond
)

// explain says why an address wasn't reached.
func explain(ctx context.Context, address string, err error) error {
	timeout, ok := errors.AsType[net.Error](err)
	_, isLookup := errors.AsType[*net.DNSError](err)
	switch {
	case !ok || !timeout.Timeout() || isLookup:
		return fmt.Errorf("udp %s: %w", address, err)
	case answersShortPacket(ctx, address):
		return fmt.Errorf("udp %s answers short packets, but not those of 1200 bytes: raise the path's MTU to 1280, "+
			"or link by vsat, which takes less", address)
	}
	return fmt.Errorf("udp %s: timeout, no answer. If only TCP passes, link by bundles.tcpcl", address)
}

func answersShortPacket(ctx context.Context, address string) bool {
	ctx, cancel := context.WithTimeout(ctx, shortProbeTimeout)
	defer cancel()
	conn, err := (&net.Dialer{}).DialContext(ctx, "udp", address)
	if err != nil {
		return false
	}
	context.AfterFunc(ctx, func() { _ = conn.Close() })
	const shortHeader = 0x40
	packet := make([]byte, shortProbeSize)
	_, _ = rand.Read(packet) // never fails
	packet[0] = shortHeader
	if _, err = conn.Write(packet); err == nil {
		_, err = conn.Read(packet)
	}
	return err == nil
}
