package gb28181

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/sipstack"
)

// Media says how RTP is carried: over UDP, or over TCP with each packet's length in front of it (RFC 4571).
type Media string

// The kinds of transport. Passive and active refer to our role.
const (
	UDP        Media = "udp"
	TCPPassive Media = "tcp"        // we wait for the peer's connection
	TCPActive  Media = "tcp-active" // we connect to the peer
)

func (m Media) valid() bool { return m == UDP || m == TCPPassive || m == TCPActive }

// setup returns the a=setup value for our session description (RFC 4145).
func (m Media) setup() string { return map[Media]string{TCPPassive: "passive", TCPActive: "active"}[m] }

// mediaForOffer returns the transport with which we answer a peer's offer.
func mediaForOffer(d description) Media {
	switch {
	case !d.tcp:
		return UDP
	case d.setup == "active":
		return TCPPassive
	}
	return TCPActive
}

// ports hands out ports for media in pairs: an even one for RTP and the next one for RTCP (RFC 3550 §11). A
// pair that was just used comes last, so that late packets don't reach another call.
type ports struct {
	host      netip.Addr // zero: all addresses
	low, high uint16

	mu   sync.Mutex
	next int // the next pair to try
}

// allocate calls try with the RTP port of each pair in turn, until it succeeds.
func (p *ports) allocate(try func(port int) error) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	low := int(p.low) + int(p.low)%2
	pairs := (int(p.high) + 1 - low) / 2
	for range pairs {
		port := low + 2*p.next
		p.next = (p.next + 1) % pairs
		if try(port) == nil {
			return nil
		}
	}
	return fusion.E(fusion.Busy, "media_ports_used_up", "%d-%d", p.low, p.high)
}

// rtpConn carries RTP to and from one peer. Any goroutine may call its methods, but only one may call
// receive.
type rtpConn struct {
	media     Media
	port      uint16
	udp       *net.UDPConn
	rtcp      *net.UDPConn // the next higher port; nil: RTCP shares the RTP connection
	listener  net.Listener
	onRTCP    func([]byte)  // handles RTCP; nil: it is ignored
	connected chan struct{} // closed once there is a TCP connection

	mu   sync.Mutex
	peer netip.AddrPort // for UDP: where packets go
	// Where the peer's RTCP comes from; the zero value: the port above the peer's RTP port.
	rtcpPeer netip.AddrPort
	conn     net.Conn // for TCP
	closed   bool
	buf      []byte
}

const (
	rtpConnectTimeout = 5 * time.Second
	rtpOpenTimeout    = 8 * time.Second // how long a TCP peer may take to open its port
	rtpRetryAfter     = 200 * time.Millisecond
	rtpWriteTimeout   = time.Second // how long a TCP peer may leave a packet unread
	rtpReadBuffer     = 1 << 20     // receive buffer for UDP, since a key frame arrives all at once
	maxRTP            = 65_535
)

// openRTPConn binds the ports that the peer sends to.
func openRTPConn(p *ports, m Media) (*rtpConn, error) {
	l := &rtpConn{media: m, connected: make(chan struct{})}
	err := p.allocate(func(port int) (err error) {
		l.port = uint16(port)
		at := sipstack.MediaAddress(p.host, l.port)
		switch m {
		case TCPPassive:
			l.listener, err = transports.ListenTCP(context.Background(), at.String())
		case UDP:
			if l.rtcp, err = net.ListenUDP("udp", sipstack.MediaAddress(p.host, l.port+1)); err != nil {
				return err
			}
			if l.udp, err = net.ListenUDP("udp", at); err != nil {
				_ = l.rtcp.Close()
			}
		default: // With TCPActive the peer never uses the port, but no other call may announce it.
			l.udp, err = net.ListenUDP("udp", at)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	if l.udp != nil {
		_ = l.udp.SetReadBuffer(rtpReadBuffer) // the kernel may give less
	}
	return l, nil
}

func (l *rtpConn) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.closed = true
	if l.udp != nil {
		_ = l.udp.Close()
	}
	if l.rtcp != nil {
		_ = l.rtcp.Close()
	}
	if l.listener != nil {
		_ = l.listener.Close()
	}
	if l.conn != nil {
		_ = l.conn.Close()
	}
}

// setPeer sets the peer's address. With TCPActive it connects, and retries for a while, since some peers open
// their port only after our ACK.
func (l *rtpConn) setPeer(ctx context.Context, peer netip.AddrPort) error {
	l.mu.Lock()
	l.peer = peer
	l.mu.Unlock()
	if l.media != TCPActive {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, rtpOpenTimeout)
	defer cancel()
	d := transports.Dialer()
	d.Timeout = rtpConnectTimeout
	for {
		c, err := d.DialContext(ctx, "tcp", peer.String())
		if err == nil {
			return l.setConn(c)
		}
		if !jobs.Pause(ctx, rtpRetryAfter) {
			return fmt.Errorf("media: %w", err)
		}
	}
}

func (l *rtpConn) setConn(c net.Conn) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		_ = c.Close()
		return net.ErrClosed
	}
	l.conn = c
	close(l.connected)
	return nil
}

// receive passes on each RTP packet from one of the addresses, until the connection is closed or the peer
// ends it. It calls onForeign for packets from other addresses.
func (l *rtpConn) receive(from []netip.Addr, onPacket func([]byte), onForeign func()) error {
	if l.media == UDP {
		return l.receiveUDP(from, onPacket, onForeign)
	}
	for l.media == TCPPassive { // accept connections until one comes from the peer
		c, err := l.listener.Accept()
		if err != nil {
			return err
		}
		a, _ := netip.ParseAddrPort(c.RemoteAddr().String())
		if slices.Contains(from, a.Addr().Unmap()) {
			_ = l.listener.Close() // only one peer may connect
			if err := l.setConn(c); err != nil {
				return err
			}
			break
		}
		_ = c.Close()
		onForeign()
	}
	l.mu.Lock()
	c := l.conn
	l.mu.Unlock()
	if c == nil {
		return net.ErrClosed
	}
	return readFrames(bufio.NewReaderSize(c, 1<<16), func(b []byte) {
		if !l.handleRTCP(b) {
			onPacket(b)
		}
	})
}

// handleRTCP handles a packet if it is RTCP, and reports whether it was.
func (l *rtpConn) handleRTCP(b []byte) bool {
	if !isRTCP(b) {
		return false
	}
	if l.onRTCP != nil {
		l.onRTCP(b)
	}
	return true
}

func (l *rtpConn) receiveUDP(from []netip.Addr, onPacket func([]byte), onForeign func()) error {
	var rtcpReader sync.WaitGroup
	rtcpReader.Go(func() {
		_ = l.read(l.rtcp, from, onForeign, func(b []byte, a netip.AddrPort) {
			if l.handleRTCP(b) {
				l.mu.Lock()
				l.rtcpPeer = a
				l.mu.Unlock()
			}
		})
	})
	defer rtcpReader.Wait()
	return l.read(l.udp, from, onForeign, func(b []byte, a netip.AddrPort) {
		if l.handleRTCP(b) { // some devices send RTCP to this port
			return
		}
		l.mu.Lock()
		l.peer = a // the port as the peer's NAT shows it
		l.mu.Unlock()
		onPacket(b)
	})
}

// read passes on each datagram from one of the addresses, until the socket is closed.
func (l *rtpConn) read(c *net.UDPConn, from []netip.Addr, onForeign func(), onPacket func([]byte, netip.AddrPort)) error {
	buf := make([]byte, maxRTP)
	for {
		n, a, err := c.ReadFromUDPAddrPort(buf)
		if errors.Is(err, net.ErrClosed) {
			return err
		}
		if err != nil {
			continue // an ICMP error for a packet that we sent
		}
		if !slices.Contains(from, a.Addr().Unmap()) {
			onForeign()
			continue
		}
		onPacket(buf[:n], sipstack.Canonical(a))
	}
}

// readFrames reads packets with their length in front (RFC 4571 §2).
func readFrames(r *bufio.Reader, onPacket func([]byte)) error {
	var buf []byte
	for {
		var head [2]byte
		if _, err := io.ReadFull(r, head[:]); err != nil {
			return err
		}
		n := int(binary.BigEndian.Uint16(head[:]))
		if cap(buf) < n {
			buf = make([]byte, n, max(n, 2048))
		}
		if _, err := io.ReadFull(r, buf[:n]); err != nil {
			return err
		}
		onPacket(buf[:n])
	}
}

// sendRTCP sends RTCP: over UDP to the port above the peer's, over TCP between the RTP packets.
func (l *rtpConn) sendRTCP(packet []byte) error {
	if l.media != UDP {
		return l.send(packet)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	to := l.rtcpPeer
	if !to.IsValid() && l.peer.Port() != 0 {
		to = netip.AddrPortFrom(l.peer.Addr(), l.peer.Port()+1)
	}
	if l.closed || !to.IsValid() {
		return net.ErrClosed
	}
	_, err := l.rtcp.WriteToUDPAddrPort(packet, to)
	return err
}

// send sends one packet. After an error on TCP, such as a peer that reads nothing for a while, the connection
// can't be used any more.
func (l *rtpConn) send(packet []byte) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case l.closed:
		return net.ErrClosed
	case l.media == UDP:
		_, err := l.udp.WriteToUDPAddrPort(packet, l.peer)
		return err
	case l.conn == nil:
		return nil // the peer hasn't connected yet
	}
	l.buf = append(binary.BigEndian.AppendUint16(l.buf[:0], uint16(len(packet))), packet...)
	_ = l.conn.SetWriteDeadline(time.Now().Add(rtpWriteTimeout))
	_, err := l.conn.Write(l.buf)
	return err
}
