package quicnet

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/netip"

	"github.com/quic-go/quic-go"

	"github.com/guantong-net/guantong/transports"
)

// Dial connects to a host:port. A name may have several addresses, of which perhaps only those of one IP
// version work. Each is tried, with an equal share of the time until ctx's deadline.
func Dial(ctx context.Context, t *quic.Transport, address string, conf *tls.Config, c *quic.Config) (*quic.Conn, error) {
	all, err := transports.Resolve(ctx, address)
	if err != nil {
		return nil, fmt.Errorf("reach %s: %w", address, err)
	}
	conn, err := dialAny(ctx, t, all, conf, c)
	if err != nil {
		return nil, fmt.Errorf("reach %s: %w", address, err)
	}
	return conn, nil
}

func dialAny(ctx context.Context, t *quic.Transport, all []netip.AddrPort, conf *tls.Config, c *quic.Config) (*quic.Conn, error) {
	var errs []error
	for i, to := range all {
		conn, err := dialOne(ctx, len(all)-i, t, to, conf, c)
		if err == nil {
			return conn, nil
		}
		errs = append(errs, fmt.Errorf("%s: %w", to, err))
	}
	return nil, errors.Join(errs...)
}

// dialOne tries one address for its share of the time.
func dialOne(ctx context.Context, attemptsLeft int, t *quic.Transport, to netip.AddrPort, conf *tls.Config, c *quic.Config) (*quic.Conn, error) {
	ctx, cancel := transports.Part(ctx, attemptsLeft)
	defer cancel()
	return t.Dial(ctx, net.UDPAddrFromAddrPort(to), conf, c)
}
