package sipstack

import (
	"errors"
	"io"
	"net"
	"net/netip"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// fakeConn is a connection whose other end sends single octets when the test says so.
type fakeConn struct {
	net.Conn
	from  string
	sends chan byte

	mu       sync.Mutex
	deadline time.Time
	closed   bool
}

func newFakeConn(from string) *fakeConn { return &fakeConn{from: from, sends: make(chan byte, 1000)} }

func (w *fakeConn) RemoteAddr() net.Addr {
	return net.TCPAddrFromAddrPort(netip.MustParseAddrPort(w.from))
}

func (w *fakeConn) SetReadDeadline(t time.Time) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.deadline = t
	return nil
}

func (w *fakeConn) Close() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.closed = true
	return nil
}

func (w *fakeConn) Read(b []byte) (int, error) {
	w.mu.Lock()
	deadline := w.deadline
	w.mu.Unlock()
	var timeout <-chan time.Time
	if !deadline.IsZero() {
		timeout = time.After(time.Until(deadline))
	}
	select {
	case c, ok := <-w.sends:
		if !ok {
			return 0, io.EOF
		}
		b[0] = c
		return 1, nil
	case <-timeout:
		return 0, os.ErrDeadlineExceeded
	}
}

// fakeListener is a listener that gives the connections of a list.
type fakeListener struct {
	net.Listener
	list []*fakeConn
}

func (a *fakeListener) Accept() (net.Conn, error) {
	if len(a.list) == 0 {
		return nil, net.ErrClosed
	}
	w := a.list[0]
	a.list = a.list[1:]
	return w, nil
}

func connections(l Limits) *Connections {
	l.Sources = 100
	return &Connections{Guard: NewGuard(l, time.Now), Most: 10, Kept: 2, Stranger: 3, Login: 30 * time.Second, Limited: new(atomic.Uint64), Refused: new(atomic.Uint64)}
}

// accept returns the connections that are accepted when these addresses connect.
func accept(c *Connections, from ...string) (accepted []net.Conn) {
	a := &fakeListener{}
	for _, f := range from {
		a.list = append(a.list, newFakeConn(f))
	}
	l := c.Listen(a)
	for {
		conn, err := l.Accept()
		if err != nil {
			return accepted
		}
		accepted = append(accepted, conn)
	}
}

func TestRoomForConnections(t *testing.T) {
	c := connections(Limits{})
	c.Reserved = func(a netip.Addr) bool { return a == netip.MustParseAddr("192.0.2.9") }
	firstThree := accept(c, "192.0.2.1:1", "192.0.2.1:2", "192.0.2.1:3", "192.0.2.1:4")
	if len(firstThree) != 3 || c.Refused.Load() != 1 {
		t.Errorf("%d connections of one stranger were accepted, want 3", len(firstThree))
	}
	c.Trust(netip.MustParseAddrPort("192.0.2.1:1"))
	if n := len(accept(c, "192.0.2.1:5", "192.0.2.1:6")); n != 1 {
		t.Errorf("%d more were accepted after one login, want 1", n)
	}
	if n := len(accept(c, "192.0.2.2:1", "192.0.2.2:2", "192.0.2.2:3", "192.0.2.3:1", "192.0.2.4:1")); n != 4 {
		t.Errorf("%d of other strangers were accepted, want 4, so that 2 stay free", n)
	}
	c.Guard.HoldHost(netip.MustParseAddr("192.0.2.4"))
	if n := len(accept(c, "192.0.2.5:1", "192.0.2.4:1", "192.0.2.9:1", "192.0.2.4:2")); n != 2 {
		t.Errorf("%d were accepted, want 2: one of the known and one of the reserved address", n)
	}
	for _, conn := range firstThree {
		_, _ = conn.Close(), conn.Close()
	}
	if n := len(accept(c, "192.0.2.9:2", "192.0.2.9:3", "192.0.2.9:4", "192.0.2.9:5")); n != 3 {
		t.Errorf("%d were accepted after three had ended, want 3", n)
	}
}

// A connection stays as long as its source is known.
func TestAStrangersConnectionIsClosed(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := connections(Limits{})
		list := accept(c, "192.0.2.1:1", "192.0.2.2:1", "192.0.2.3:1")
		c.Trust(netip.MustParseAddrPort("192.0.2.2:1"))
		c.Guard.HoldHost(netip.MustParseAddr("192.0.2.3"))
		time.AfterFunc(100*time.Second, func() { c.Guard.ReleaseHost(netip.MustParseAddr("192.0.2.3")) })
		time.AfterFunc(time.Hour, func() { close(list[1].(*stream).Conn.(*fakeConn).sends) })
		began := time.Now()
		var reading sync.WaitGroup
		for i, want := range []time.Duration{30 * time.Second, time.Hour, 2 * time.Minute} {
			reading.Go(func() {
				if _, err := list[i].Read(make([]byte, 1)); err == nil || time.Since(began) != want {
					t.Errorf("connection %d ends after %v, want %v: %v", i, time.Since(began), want, err)
				}
			})
		}
		reading.Wait()
	})
}

// A connection that sends too much is slowed down to its limit, and closed if the limit stays used up.
func TestAFastConnectionIsSlowedDown(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := connections(Limits{Known: Rate{Second: 10, Burst: 5}, Stranger: Rate{Second: 0.1, Burst: 5}})
		c.Guard.HoldHost(netip.MustParseAddr("192.0.2.1"))
		for _, conn := range accept(c, "192.0.2.1:1", "192.0.2.2:1") {
			w := conn.(*stream).Conn.(*fakeConn)
			for range 25 {
				w.sends <- 'x'
			}
			began, n, b := time.Now(), 0, make([]byte, 10)
			var err error
			for ; n < 25 && err == nil; n++ {
				_, err = conn.Read(b)
			}
			took := time.Since(began)
			// The known source gets all 25 reads in about 2 s. The stranger is cut off after its burst of 5.
			if known := w.from == "192.0.2.1:1"; known && (err != nil || took < 1900*time.Millisecond || took > 3*time.Second) ||
				!known && (!errors.Is(err, errFlooding) || n != 6) {
				t.Errorf("%s: %d reads in %v, %v", w.from, n, took, err)
			}
			_ = conn.Close()
		}
		if c.Limited.Load() == 0 {
			t.Error("the delayed reads aren't counted")
		}
	})
}
