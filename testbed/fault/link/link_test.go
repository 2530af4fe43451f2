package link_test

import (
	"net"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/fault/link"
)

// startEchoServer runs a server on loopback that returns every datagram.
func startEchoServer(t *testing.T) string {
	t.Helper()
	c, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	go func() {
		buf := make([]byte, 2000)
		for {
			n, from, err := c.ReadFromUDP(buf)
			if err != nil {
				return
			}
			_, _ = c.WriteToUDP(buf[:n], from)
		}
	}()
	return c.LocalAddr().String()
}

func open(t *testing.T, c link.Config) (*link.Link, net.Conn) {
	t.Helper()
	c.To = startEchoServer(t)
	l, err := link.New(c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	conn, err := net.Dial("udp", l.Address())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	return l, conn
}

// roundTrip sends one datagram and waits for the answer.
func roundTrip(conn net.Conn, octets int, limit time.Duration) (time.Duration, bool) {
	began := time.Now()
	if _, err := conn.Write(make([]byte, octets)); err != nil {
		return 0, false
	}
	_ = conn.SetReadDeadline(time.Now().Add(limit))
	n, err := conn.Read(make([]byte, 2000))
	return time.Since(began), err == nil && n == octets
}

func TestDelayAndRateAreKept(t *testing.T) {
	s := link.Shape{Rate: 80_000, Delay: 20 * time.Millisecond}
	_, conn := open(t, link.Config{Up: s, Down: link.Shape{}})
	took, ok := roundTrip(conn, 972, 5*time.Second) // 1000 octets with headers: 100 ms
	if !ok || took < 120*time.Millisecond {
		t.Errorf("the round trip took %v (answered: %v), want at least 120 ms", took, ok)
	}
}

func TestRebindEndsTheOldAddressAndOpensANewOne(t *testing.T) {
	far, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer far.Close()
	_ = far.SetReadDeadline(time.Now().Add(time.Minute))
	l, err := link.New(link.Config{To: far.LocalAddr().String()})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	near, err := net.Dial("udp", l.Address())
	if err != nil {
		t.Fatal(err)
	}
	defer near.Close()
	seenAs := func() *net.UDPAddr {
		_, _ = near.Write([]byte{1})
		_, from, err := far.ReadFromUDP(make([]byte, 1))
		if err != nil {
			t.Fatal(err)
		}
		return from
	}
	before := seenAs()
	l.Rebind()
	// Holding the old port keeps the kernel from choosing it again. It fails only if another program has it now.
	if old, err := net.ListenUDP("udp", before); err == nil {
		defer old.Close()
	}
	if after := seenAs(); after.Port == before.Port {
		t.Errorf("the sender is still %v", after)
	}
}

func TestCutStopsEverythingUntilHeal(t *testing.T) {
	l, conn := open(t, link.Config{})
	if _, ok := roundTrip(conn, 10, 5*time.Second); !ok {
		t.Fatal("no answer before the cut")
	}
	l.Cut()
	if _, ok := roundTrip(conn, 10, 100*time.Millisecond); ok {
		t.Error("a datagram passed the cut link")
	}
	l.Heal()
	if _, ok := roundTrip(conn, 10, 5*time.Second); !ok {
		t.Error("no answer after Heal")
	}
	if up, _ := l.Stats(); up.Passed != 2 || up.Cut != 1 {
		t.Errorf("%+v", up)
	}
}

func TestLossComesInBurstsAndIsCounted(t *testing.T) {
	l, conn := open(t, link.Config{Up: link.Shape{Enter: 0.1, Leave: 0.3}, Seed: 7})
	const n = 2000
	deadline := time.Now().Add(20 * time.Second)
	for i := range n { // one by one, so that the kernel's own buffer loses none
		if _, err := conn.Write([]byte{1}); err != nil {
			t.Fatal(err)
		}
		for {
			if up, _ := l.Stats(); up.Passed+up.Lost == uint64(i+1) {
				break
			}
			if time.Now().After(deadline) {
				t.Fatalf("datagram %d is not counted", i)
			}
		}
	}
	up, _ := l.Stats()
	if share := float64(up.Lost) / n; share < 0.18 || share > 0.32 { // 0.1 / (0.1 + 0.3)
		t.Errorf("%.2f is lost", share)
	}
}

func TestFullQueueDrops(t *testing.T) {
	l, conn := open(t, link.Config{Up: link.Shape{Rate: 8_000, Queue: 3000}})
	for range 10 {
		if _, err := conn.Write(make([]byte, 1000)); err != nil {
			t.Fatal(err)
		}
	}
	deadline := time.Now().Add(5 * time.Second)
	for time.Now().Before(deadline) {
		if up, _ := l.Stats(); up.Dropped == 8 || up.Dropped == 7 {
			return
		}
	}
	up, _ := l.Stats()
	t.Errorf("%+v, want 7 or 8 dropped", up)
}
