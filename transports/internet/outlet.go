package internet

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/quic-go/quic-go"

	"github.com/guantong-net/guantong/transports/internet/quicnet"
)

// Outlet is a Port that only dials, for field terminals. Nobody can connect to it.
type Outlet struct {
	socket    net.PacketConn
	transport *quic.Transport
}

const (
	outletHandshake = 10 * time.Second
	outletIdle      = 15 * time.Second // the same as for the node port
	outletStreams   = 16
)

// NewOutlet opens a UDP socket.
func NewOutlet() (*Outlet, error) { return NewOutletAt("") }

// NewOutletAt opens a UDP socket at one of this machine's addresses; "" stands for all.
func NewOutletAt(host string) (*Outlet, error) {
	socket, err := net.ListenPacket("udp", net.JoinHostPort(host, "0"))
	if err != nil {
		return nil, fmt.Errorf("open outlet: %w", err)
	}
	return &Outlet{socket: socket, transport: &quic.Transport{Conn: socket}}, nil
}

// Dial implements Port.
func (o *Outlet) Dial(ctx context.Context, address string, conf *tls.Config) (*quic.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, outletHandshake)
	defer cancel()
	return quicnet.Dial(ctx, o.transport, address, conf, quicnet.Config(quic.Config{
		HandshakeIdleTimeout: outletHandshake, MaxIdleTimeout: outletIdle, KeepAlivePeriod: outletIdle / 3,
		MaxIncomingStreams: -1, MaxIncomingUniStreams: outletStreams, // -1: no bidirectional streams
	}))
}

// Accept implements Port. Nobody can connect.
func (o *Outlet) Accept(ctx context.Context) (*quic.Conn, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

// Close ends all connections.
func (o *Outlet) Close() error { return errors.Join(o.transport.Close(), o.socket.Close()) }
