package sipstack

import (
	"net/netip"
	"testing"
	"time"
)

func guardAt(l Limits) (*Guard, *time.Time) {
	now := time.Unix(1000, 0)
	return NewGuard(l, func() time.Time { return now }), &now
}

func TestStrangersLeaveKnownSourcesTheirLimits(t *testing.T) {
	few := Rate{Second: 20, Burst: 100}
	g, now := guardAt(Limits{Stranger: few, Strangers: Rate{Second: 400, Burst: 400}, Known: few, Sources: 1000})
	phone, exchange, camera := netip.MustParseAddrPort("198.51.100.1:5060"), netip.MustParseAddrPort("198.51.100.2:5060"), netip.MustParseAddrPort("198.51.100.3:5060")
	g.Hold(phone)
	g.Expect([]netip.Prefix{netip.PrefixFrom(exchange.Addr(), 32)})
	g.HoldHost(camera.Addr())
	passed := 0
	for i := range 100_000 {
		a := netip.AddrFrom4([4]byte{10, byte(i >> 16), byte(i >> 8), byte(i)})
		if g.Admit(netip.AddrPortFrom(a, 5060), 100) == Stranger {
			passed++
		}
		g.Admit(netip.AddrPortFrom(phone.Addr(), 9), 100) // also from the telephone's own address
	}
	if passed == 0 || passed > 400 || len(g.sources) > 1000 {
		t.Errorf("%d of strangers passed, %d are remembered", passed, len(g.sources))
	}
	for _, src := range []netip.AddrPort{phone, exchange, camera} {
		if g.Admit(src, 100) != Known || !g.Knows(src) {
			t.Errorf("%s is shut out", src)
		}
	}
	g.Release(phone)
	g.Expect(nil)
	g.ReleaseHost(camera.Addr())
	for _, src := range []netip.AddrPort{phone, exchange, camera} {
		if g.Admit(src, 100) == Known || g.Knows(src) {
			t.Errorf("%s is still known when it has gone", src)
		}
	}
	*now = now.Add(time.Hour)
	if g.Sweep(); len(g.sources)+len(g.known) != 0 {
		t.Errorf("%d and %d sources are remembered for ever", len(g.sources), len(g.known))
	}
}

func TestOneStrangerLeavesOthersRoom(t *testing.T) {
	g, _ := guardAt(Limits{Stranger: Rate{Second: 1, Burst: 10}, Strangers: Rate{Second: 1, Burst: 20}, Sources: 10})
	loud, quiet := netip.MustParseAddrPort("192.0.2.1:1"), netip.MustParseAddrPort("192.0.2.2:1")
	for range 100 {
		g.Admit(loud, 1)
	}
	if g.Admit(quiet, 1) != Stranger {
		t.Error("there is no room for the next stranger")
	}
}

// Devices behind one NAT are counted separately. An exchange is counted as a whole.
func TestWhatAKnownSourceMaySend(t *testing.T) {
	g, now := guardAt(Limits{Known: Rate{Second: 1, Burst: 3}, Octets: Rate{Second: 100, Burst: 1000}, Sources: 3})
	camera, exchange := netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("192.0.2.2")
	g.HoldHost(camera)
	g.Expect([]netip.Prefix{netip.PrefixFrom(exchange, 32)})
	passed := func(a netip.Addr, port, octets int) (n int) {
		for range 5 {
			if g.Admit(netip.AddrPortFrom(a, uint16(port)), octets) == Known {
				n++
			}
		}
		return n
	}
	for i, c := range []struct {
		a                  netip.Addr
		port, octets, want int
	}{
		{camera, 1, 1, 3},                        // limited by messages
		{camera, 2, 500, 2},                      // limited by octets
		{exchange, 1, 1, 3}, {exchange, 2, 1, 0}, // its ports share one bucket
		{camera, 3, 1, 3}, {camera, 4, 1, 0}, // the table is full: these share the overflow bucket
	} {
		if n := passed(c.a, c.port, c.octets); n != c.want {
			t.Errorf("%d: %d passed, want %d", i, n, c.want)
		}
	}
	*now = now.Add(5 * time.Second)
	if n := passed(camera, 2, 500); n != 1 {
		t.Errorf("%d messages of 500 octets passed 5 s later, want 1", n)
	}
}

func TestStrangersComeFromWhereTheyMay(t *testing.T) {
	g, _ := guardAt(Limits{Sources: 10, From: []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}})
	inside, outside := netip.MustParseAddrPort("[::ffff:10.1.2.3]:1"), netip.MustParseAddrPort("192.0.2.1:1")
	if g.Admit(inside, 1) != Stranger || !g.Welcome(inside) || g.Admit(outside, 1) != Drop || g.Welcome(outside) {
		t.Error("Limits.From isn't applied")
	}
	if g.HoldHost(outside.Addr()); !g.Welcome(outside) {
		t.Error("a known host outside Limits.From is refused")
	}
}
