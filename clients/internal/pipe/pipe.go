package pipe

import (
	"net"
	"os"
	"sync"
	"time"
)

// queueDepth is how many DTLS records may wait to be read. One step of the handshake has about six at most.
const queueDepth = 16

// Conn is the net.PacketConn of one DTLS connection that shares its socket with other traffic.
// T tells where a record came from and where answers go.
type Conn[T any] struct {
	in   chan []byte
	done chan struct{}
	send func(data []byte, to T)
	peer net.Addr

	mu       sync.Mutex
	hangUp   func() // sends close_notify; nil until DTLS is connected
	to       T      // where the last record came from
	muted    bool
	closed   bool
	deadline time.Time
	expired  chan struct{} // closed and replaced when the deadline changes or passes
	timer    *time.Timer
}

// New makes a Conn. DTLS sees peer as the other side's address.
func New[T any](peer net.Addr, send func(data []byte, to T)) *Conn[T] {
	return &Conn[T]{
		peer: peer, in: make(chan []byte, queueDepth), done: make(chan struct{}), expired: make(chan struct{}),
		send: send,
	}
}

// Push passes a record to DTLS. It gives false if the record was dropped because too many wait.
func (p *Conn[T]) Push(data []byte, from T) bool {
	p.mu.Lock()
	p.to = from
	p.mu.Unlock()
	select {
	case p.in <- append([]byte(nil), data...):
		return true
	default:
		return false
	}
}

// Aim sets where records go before any has arrived. The side that begins the handshake needs it.
func (p *Conn[T]) Aim(to T) {
	p.mu.Lock()
	p.to = to
	p.mu.Unlock()
}

// OnFarewell sets the function that sends close_notify to the peer.
func (p *Conn[T]) OnFarewell(hangUp func()) {
	p.mu.Lock()
	p.hangUp = hangUp
	p.mu.Unlock()
}

// Farewell closes the connection. If polite is true, it sends close_notify to the peer first.
func (p *Conn[T]) Farewell(polite bool) {
	p.mu.Lock()
	hangUp := p.hangUp
	p.mu.Unlock()
	if hangUp != nil && polite {
		hangUp()
	}
	p.Silence()
	_ = p.Close() // never fails
}

// Silence drops everything that DTLS still writes.
func (p *Conn[T]) Silence() {
	p.mu.Lock()
	p.muted = true
	p.mu.Unlock()
}

// ReadFrom implements net.PacketConn.
func (p *Conn[T]) ReadFrom(b []byte) (int, net.Addr, error) {
	for {
		p.mu.Lock()
		expired, deadline := p.expired, p.deadline
		p.mu.Unlock()
		if !deadline.IsZero() && !time.Now().Before(deadline) {
			return 0, nil, os.ErrDeadlineExceeded
		}
		select {
		case data := <-p.in:
			return copy(b, data), p.peer, nil
		case <-p.done:
			return 0, nil, net.ErrClosed
		case <-expired:
		}
	}
}

// WriteTo implements net.PacketConn. It ignores the address, since ICE knows where the client is.
func (p *Conn[T]) WriteTo(b []byte, _ net.Addr) (int, error) {
	p.mu.Lock()
	to, muted, closed := p.to, p.muted, p.closed
	p.mu.Unlock()
	if closed {
		return 0, net.ErrClosed
	}
	if !muted {
		p.send(b, to)
	}
	return len(b), nil
}

// Close implements net.PacketConn.
func (p *Conn[T]) Close() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.closed {
		p.closed = true
		close(p.done)
		if p.timer != nil {
			p.timer.Stop()
		}
	}
	return nil
}

// LocalAddr implements net.PacketConn.
func (p *Conn[T]) LocalAddr() net.Addr { return &net.UDPAddr{} }

// SetDeadline implements net.PacketConn.
func (p *Conn[T]) SetDeadline(t time.Time) error { return p.SetReadDeadline(t) }

// SetWriteDeadline implements net.PacketConn. Writes never wait, so it does nothing.
func (p *Conn[T]) SetWriteDeadline(time.Time) error { return nil }

// SetReadDeadline implements net.PacketConn.
func (p *Conn[T]) SetReadDeadline(t time.Time) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.timer != nil {
		p.timer.Stop()
		p.timer = nil
	}
	old := p.expired
	p.deadline, p.expired = t, make(chan struct{})
	close(old) // makes ReadFrom look at the new deadline
	if d := time.Until(t); !t.IsZero() && d > 0 && !p.closed {
		mine := p.expired
		p.timer = time.AfterFunc(d, func() {
			p.mu.Lock()
			defer p.mu.Unlock()
			if p.expired == mine {
				close(mine)
				p.expired = make(chan struct{})
			}
		})
	}
	return nil
}
