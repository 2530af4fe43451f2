package link

import (
	"net"
	"os"
	"sync"
	"time"
)

// Pair is a link between two packet sockets in memory. It needs no kernel, so it also works in the virtual
// time of testing/synctest.
type Pair struct {
	*duplex
	A, B net.PacketConn
}

// NewPair returns a link. Packets from A are shaped by c.Up, those from B by c.Down; c.To isn't used.
func NewPair(c Config) *Pair {
	p := &Pair{duplex: newDuplex(c)}
	a, b := newSocket(1, p.up), newSocket(2, p.down)
	a.peer, b.peer = b, a
	p.A, p.B = a, b
	return p
}

// Close ends the link and both sockets.
func (p *Pair) Close() {
	p.stop()
	_ = p.A.Close()
	_ = p.B.Close()
}

// socket is one end of a Pair.
type socket struct {
	addr *net.UDPAddr
	out  *pipe
	peer *socket

	mu       sync.Mutex
	changed  *sync.Cond
	queue    [][]byte
	timedOut bool // the read deadline has passed
	closed   bool
}

func newSocket(port int, out *pipe) *socket {
	s := &socket{addr: &net.UDPAddr{IP: net.IPv4(192, 0, 2, 1), Port: port}, out: out}
	s.changed = sync.NewCond(&s.mu)
	return s
}

// ReadFrom implements net.PacketConn.
func (s *socket) ReadFrom(b []byte) (int, net.Addr, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for len(s.queue) == 0 && !s.timedOut && !s.closed {
		s.changed.Wait()
	}
	switch {
	case s.closed:
		return 0, nil, net.ErrClosed
	case s.timedOut:
		return 0, nil, os.ErrDeadlineExceeded
	}
	n := copy(b, s.queue[0])
	s.queue = s.queue[1:]
	return n, s.peer.addr, nil
}

// WriteTo implements net.PacketConn. There is only one place to write to.
func (s *socket) WriteTo(b []byte, _ net.Addr) (int, error) {
	data := append([]byte(nil), b...)
	s.out.send(len(data), func() { s.peer.deliver(data) })
	return len(b), nil
}

func (s *socket) deliver(data []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.queue = append(s.queue, data)
	s.changed.Signal()
}

// SetReadDeadline implements net.PacketConn. A deadline in the past ends pending reads. One in the future has
// no effect.
func (s *socket) SetReadDeadline(t time.Time) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.timedOut = !t.IsZero() && !t.After(time.Now())
	s.changed.Broadcast()
	return nil
}

// Close implements net.PacketConn.
func (s *socket) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
	s.changed.Broadcast()
	return nil
}

// LocalAddr implements net.PacketConn.
func (s *socket) LocalAddr() net.Addr { return s.addr }

// SetReadBuffer and SetWriteBuffer are called by QUIC. There is always enough room here.
func (s *socket) SetReadBuffer(int) error { return nil }

// SetWriteBuffer is like SetReadBuffer.
func (s *socket) SetWriteBuffer(int) error { return nil }

// SetDeadline implements net.PacketConn.
func (s *socket) SetDeadline(t time.Time) error { return s.SetReadDeadline(t) }

// SetWriteDeadline implements net.PacketConn. Writes never wait.
func (s *socket) SetWriteDeadline(time.Time) error { return nil }
