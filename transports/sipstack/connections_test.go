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

// wire is a connection whose other end sends single octets when the test says so.
type wire struct {
	net.Conn
	from  string
	sends chan byte

	mu    sync.Mutex
	limit time.Time
	over  bool
}

func newWire(from string) *wire { return &wire{from: from, sends: make(chan byte, 1000)} }

func (w *wire) RemoteAddr() net.Addr { return net.TCPAddrFromAddrPort(netip.MustParseAddrPort(w.from)) }

func (w *wire) SetReadDeadline(t time.Time) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.limit = t
	return nil
}

func (w *wire) Close() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.over = true
	return nil
}

func (w *wire) Read(b []byte) (int, error) {
	w.mu.Lock()
	limit := w.limit
	w.mu.Unlock()
	var late <-chan time.Time
	if !limit.IsZero() {
		late = time.After(time.Until(limit))
	}
	select {
	case c, ok := <-w.sends:
		if !ok {
			return 0, io.EOF
		}
		b[0] = c
		return 1, nil
	case <-late:
		return 0, os.ErrDeadlineExceeded
	}
}

// arriving is a listener that gives the connections of a list.
type arriving struct {
	net.Listener
	list []*wire
}

func (a *arriving) Accept() (net.Conn, error) {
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
func accept(c *Connections, from ...string) (taken []net.Conn) {
	a := &arriving{}
	for _, f := range from {
		a.list = append(a.list, newWire(f))
	}
	l := c.Listen(a)
	for {
		conn, err := l.Accept()
		if err != nil {
			return taken
		}
		taken = append(taken, conn)
	}
}

func TestRoomForConnections(t *testing.T) {
	c := connections(Limits{})
	c.Reserved = func(a netip.Addr) bool { return a == netip.MustParseAddr("192.0.2.9") }
	one := accept(c, "192.0.2.1:1", "192.0.2.1:2", "192.0.2.1:3", "192.0.2.1:4")
	if len(one) != 3 || c.Refused.Load() != 1 {
		t.Errorf("%d of one stranger", len(one))
	}
	c.Trust(netip.MustParseAddrPort("192.0.2.1:1"))
	if n := len(accept(c, "192.0.2.1:5", "192.0.2.1:6")); n != 1 {
		t.Errorf("%d more when somebody has logged in", n)
	}
	if n := len(accept(c, "192.0.2.2:1", "192.0.2.2:2", "192.0.2.2:3", "192.0.2.3:1", "192.0.2.4:1")); n != 4 {
		t.Errorf("%d more of strangers", n)
	}
	c.Guard.HoldHost(netip.MustParseAddr("192.0.2.4"))
	if n := len(accept(c, "192.0.2.5:1", "192.0.2.4:1", "192.0.2.9:1", "192.0.2.4:2")); n != 2 {
		t.Errorf("%d of those for whom there is room left", n)
	}
	for _, conn := range one {
		_, _ = conn.Close(), conn.Close()
	}
	if n := len(accept(c, "192.0.2.9:2", "192.0.2.9:3", "192.0.2.9:4", "192.0.2.9:5")); n != 3 {
		t.Errorf("%d when three have ended", n)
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
		time.AfterFunc(time.Hour, func() { close(list[1].(*stream).Conn.(*wire).sends) })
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
			w := conn.(*stream).Conn.(*wire)
			for range 25 {
				w.sends <- 'x'
			}
			began, n, b := time.Now(), 0, make([]byte, 10)
			var err error
			for ; n < 25 && err == nil; n++ {
				_, err = conn.Read(b)
			}
			took := time.Since(began)
			if known := w.from == "192.0.2.1:1"; known && (err != nil || took < 1900*time.Millisecond || took > 3*time.Second) || !known && (!errors.Is(err, errFlooding) || n != 6) {
				t.Errorf("%s: %d reads in %v, %v", w.from, n, took, err)
			}
			_ = conn.Close()
		}
		if c.Limited.Load() == 0 {
			t.Error("it isn't counted")
		}
	})
}
