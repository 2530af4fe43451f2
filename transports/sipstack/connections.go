package sipstack

import (
	"errors"
	"net"
	"net/netip"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// Connections limits the open TCP and TLS connections of a server. A stranger's connection is closed if
// nobody logs in over it.
type Connections struct {
	Guard    *Guard        // tells known sources from strangers, and limits how much each may send
	Most     int           // connections in all
	Kept     int           // of those, how many are kept free for known addresses
	Stranger int           // connections of one address until somebody has logged in over them
	Login    time.Duration // how long a stranger has to log in
	// Reserved reports whether an address is exempt from Stranger and may use the Kept connections; may be nil.
	Reserved func(netip.Addr) bool
	Closed   func(netip.AddrPort) // is told of each connection that has ended; may be nil

	Limited, Refused *atomic.Uint64 // count reads that had to wait, and connections refused for lack of room

	mu        sync.Mutex
	open      map[netip.AddrPort]*stream
	strangers map[netip.Addr]int
}

// Listen returns a listener that accepts only the connections within the limits.
func (t *Connections) Listen(l net.Listener) net.Listener { return &screenedListener{l, t} }

type screenedListener struct {
	net.Listener
	owner *Connections
}

// Accept implements net.Listener.
func (l *screenedListener) Accept() (net.Conn, error) {
	for {
		c, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		if s := l.owner.add(c); s != nil {
			return s, nil
		}
		l.owner.Refused.Add(1)
		_ = c.Close()
	}
}

func (t *Connections) add(c net.Conn) *stream {
	src, _ := netip.ParseAddrPort(c.RemoteAddr().String())
	s := &stream{Conn: c, owner: t, src: Canonical(src), closed: make(chan struct{})}
	reserved := t.Reserved != nil && t.Reserved(s.src.Addr())
	limit := t.Most
	if !reserved && !t.Guard.Knows(s.src) {
		limit -= t.Kept
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	tooManyFromAddress := !reserved && t.strangers[s.src.Addr()] >= t.Stranger
	if len(t.open) >= limit || tooManyFromAddress || !t.Guard.Welcome(s.src) {
		return nil
	}
	if t.open == nil {
		t.open, t.strangers = make(map[netip.AddrPort]*stream), make(map[netip.Addr]int)
	}
	t.open[s.src] = s
	t.strangers[s.src.Addr()]++
	_ = c.SetReadDeadline(time.Now().Add(t.Login))
	return s
}

// Trust notes that somebody has logged in over the connection from src, if there is one.
func (t *Connections) Trust(src netip.AddrPort) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if s := t.open[Canonical(src)]; s != nil && !s.trusted {
		s.trusted = true
		t.uncountStranger(s)
		_ = s.SetReadDeadline(time.Time{})
	}
}

// uncountStranger stops counting a connection as a stranger's. It is called with mu held.
func (t *Connections) uncountStranger(s *stream) {
	a := s.src.Addr()
	t.strangers[a]--
	if t.strangers[a] <= 0 {
		delete(t.strangers, a)
	}
}

// extendDeadline is called when a connection's time to log in is over. It reports whether the connection
// stays open, which it does if it is trusted or its source is known.
func (t *Connections) extendDeadline(s *stream) bool {
	known := t.Guard.Knows(s.src)
	t.mu.Lock()
	defer t.mu.Unlock()
	if s.trusted {
		return s.SetReadDeadline(time.Time{}) == nil
	}
	return known && s.SetReadDeadline(time.Now().Add(t.Login)) == nil
}

func (t *Connections) remove(s *stream) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.open[s.src] == s {
		delete(t.open, s.src)
	}
	if !s.trusted {
		t.uncountStranger(s)
	}
}

// stream is one connection. Each read is charged to its source, as a datagram would be.
type stream struct {
	net.Conn
	owner   *Connections
	src     netip.AddrPort
	trusted bool // guarded by owner.mu
	once    sync.Once
	closed  chan struct{}
}

// Read implements net.Conn.
func (s *stream) Read(b []byte) (int, error) {
	for {
		n, err := s.Conn.Read(b)
		switch {
		case n == 0 && errors.Is(err, os.ErrDeadlineExceeded) && s.owner.extendDeadline(s):
			continue
		case err != nil:
			return n, err
		}
		return n, s.charge(n)
	}
}

const (
	chargeRetryEvery = 50 * time.Millisecond
	maxChargeTries   = 100 // attempts before the connection is closed
)

var errFlooding = errors.New("the connection sends too much")

// charge charges a read to its source. If the source sends too much, the next read waits.
func (s *stream) charge(octets int) error {
	if s.owner.Guard.Admit(s.src, octets) != Drop {
		return nil
	}
	s.owner.Limited.Add(1)
	retry := time.NewTicker(chargeRetryEvery)
	defer retry.Stop()
	for range maxChargeTries {
		select {
		case <-s.closed:
			return net.ErrClosed
		case <-retry.C:
		}
		if s.owner.Guard.Admit(s.src, octets) != Drop {
			return nil
		}
	}
	return errFlooding
}

// Close implements net.Conn.
func (s *stream) Close() error {
	s.once.Do(func() {
		close(s.closed)
		s.owner.remove(s)
		if s.owner.Closed != nil {
			s.owner.Closed(s.src)
		}
	})
	return s.Conn.Close()
}
