package transports

import (
	"context"
	"net"
	"syscall"
)

// maxSegment makes packets of 1280 octets with IPv6 and TCP headers.
const maxSegment = 1280 - 40 - 20

// ListenTCP listens with segments that fit every path, in both directions. Some tunnels drop large packets
// silently, and Linux doesn't probe the path MTU by default. A handshake with certificates would never
// finish there.
func ListenTCP(ctx context.Context, address string) (net.Listener, error) {
	c := net.ListenConfig{Control: ShortSegments}
	// Multipath TCP sockets lose the zone of fe80::1%eth0, and older kernels don't limit their segment size.
	c.SetMultipathTCP(false)
	return c.Listen(ctx, "tcp", address)
}

// Dialer connects with segments that fit every path.
func Dialer() *net.Dialer { return &net.Dialer{Control: ShortSegments} }

// ShortSegments is the Control function of a net.Dialer or net.ListenConfig for TCP. If the system refuses
// the option, the connection works without it.
func ShortSegments(_, _ string, c syscall.RawConn) error { return c.Control(limitSegments) }
