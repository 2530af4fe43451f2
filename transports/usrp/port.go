package usrp

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"os"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/capture"
)

// maxDatagram is more than any packet that we understand.
const maxDatagram = 1500

// readBuffer is room for a clump of speech, in octets. The system may grant less.
const readBuffer = 2 << 20

// port is our UDP socket. It also sends, since some bridges check where packets come from. It isn't connected,
// since others send from a second port.
type port struct {
	bridge   netip.AddrPort
	tap      capture.Tap
	conn     atomic.Pointer[net.UDPConn]
	rejected atomic.Bool // a packet couldn't be delivered
}

func (p *port) open(ctx context.Context, address string) error {
	conn, err := (&net.ListenConfig{}).ListenPacket(ctx, "udp", address)
	if err == nil {
		transports.KeepRejections(conn.(*net.UDPConn))
		_ = conn.(*net.UDPConn).SetReadBuffer(readBuffer) // it works with the default size too
		p.conn.Store(conn.(*net.UDPConn))
	}
	return err
}

func (p *port) close() { _ = p.conn.Swap(nil).Close() }

// read returns the next datagram, or an invalid address if none has come within limit. The port must be open.
func (p *port) read(buf []byte, limit time.Duration) ([]byte, netip.Addr) {
	conn := p.conn.Load()
	_ = conn.SetReadDeadline(time.Now().Add(limit)) // fails only for a closed socket
	n, from, err := conn.ReadFromUDPAddrPort(buf)
	if err != nil {
		p.failed(conn, err)
		return nil, netip.Addr{}
	}
	// Strangers are left out: their datagrams may be anything, even another program's password.
	if from = unmapped(from); from.Addr() == p.bridge.Addr() {
		p.tap.Datagram(capture.Device, from, buf[:n], n)
	}
	return buf[:n], from.Addr()
}

func (p *port) write(b []byte) {
	if conn := p.conn.Load(); conn != nil {
		p.tap.Datagram(capture.Server, p.bridge, b, len(b))
		if _, err := conn.WriteToUDPAddrPort(b, p.bridge); err != nil {
			p.failed(conn, err)
		}
	}
}

// failed takes the error of a read or write. Either may bring the news that an earlier packet was rejected.
func (p *port) failed(conn *net.UDPConn, err error) {
	if !errors.Is(err, os.ErrDeadlineExceeded) {
		p.rejected.Store(true)
		transports.TakeRejections(conn)
	}
}
