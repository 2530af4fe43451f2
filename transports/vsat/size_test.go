package vsat_test

import (
	"context"
	"net/netip"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

func narrow(mtu int) conditions {
	c := geo(500_000, 0.01)
	c.mtu = mtu
	return c
}

// exchangeLongFrames fails unless a long frame, and a flash after it, arrive in both directions within 20 s.
func exchangeLongFrames(t *testing.T, p *pair) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	for _, l := range p.links {
		go func() {
			_ = l.Send(fusion.Flash, make([]byte, l.Profile().Frame)) // a failure shows at the receiver
			_ = l.Send(fusion.Flash, []byte("SOS"))
		}()
	}
	for _, l := range p.links {
		for range 2 {
			if _, err := l.Receive(ctx); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func TestALinkIsMadeAndWorksOnAPathThatDropsLongPackets(t *testing.T) {
	for _, c := range []struct{ packet, forward, back int }{
		{0, 1200, 1200}, {0, 1200, 0}, {0, 0, 1000}, {1100, 1200, 1200}, {576, 604, 604}, {1100, 700, 700}, {9000, 1200, 1200},
	} {
		withPackets(t, 1, c.packet, narrow(c.forward), narrow(c.back), func(t *testing.T, p *pair) {
			t.Logf("%+v: linked in %v", c, p.handshakeTime)
			exchangeLongFrames(t, p)
		})
	}
}

func TestShortPacketsLinkWithASiteThatTakesOnlyLongFirstOnes(t *testing.T) {
	old := geo(500_000, 0)
	old.minHello = 1200
	withPackets(t, 1, 576, old, geo(500_000, 0), exchangeLongFrames)
}

func TestPacketsShrinkWithThePathAndGrowAgain(t *testing.T) {
	inBubble(t, 1, narrow(0), narrow(0), func(t *testing.T, p *pair) {
		var length atomic.Int64 // of the last packet with data
		p.network.watch(func(_, to netip.AddrPort, b []byte) {
			if to == p.sockets[1].address && len(b) > 500 {
				length.Store(int64(len(b)))
			}
		})
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go sendFrames(ctx, p.links[0], fusion.Routine, 1000)
		var shrunk atomic.Int64
		time.AfterFunc(5*time.Second, func() { p.network.set(p.sockets[1], narrow(1200)) })
		time.AfterFunc(25*time.Second, func() {
			shrunk.Store(length.Load())
			p.network.set(p.sockets[1], narrow(0))
		})
		octets := receiveFrames(t, p.links[1], time.Now().Add(100*time.Second))
		if shrunk.Load() > 576 || length.Load() < 1200 || octets < 3_500_000 {
			t.Errorf("packets of %d and then %d octets have carried %d", shrunk.Load(), length.Load(), octets)
		}
	})
}
