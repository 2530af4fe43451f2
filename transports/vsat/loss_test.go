package vsat_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/vsat"
)

type fusionSite = fusion.Site

// sendFrames sends numbered frames of a level until ctx ends.
func sendFrames(ctx context.Context, l transports.Link, level fusion.Precedence, size int) {
	for n := uint64(0); ctx.Err() == nil; n++ {
		frame := bytes.Repeat([]byte{byte(n)}, size)
		binary.BigEndian.PutUint64(frame, n)
		if l.Send(level, frame) != nil {
			return
		}
	}
}

// receiveFrames receives numbered frames until a time and fails at a gap. It returns the octets received.
func receiveFrames(t *testing.T, l transports.Link, until time.Time) (octets int) {
	t.Helper()
	ctx, cancel := context.WithDeadline(t.Context(), until)
	defer cancel()
	for n := uint64(0); ; n++ {
		f, err := l.Receive(ctx)
		if errors.Is(err, context.DeadlineExceeded) {
			return octets
		}
		if err != nil {
			t.Error(err)
			return octets
		}
		if got := binary.BigEndian.Uint64(f); got != n || f[len(f)-1] != byte(n) {
			t.Errorf("frame %d instead of %d", got, n)
			return octets
		}
		octets += len(f)
	}
}

func TestLossyLinkIsUsedAtItsRate(t *testing.T) {
	const rate = 2_000_000
	for _, c := range []struct{ loss, minShare float64 }{{0, 0.94}, {0.001, 0.94}, {0.01, 0.92}, {0.05, 0.87}} {
		forward, back := geo(rate, c.loss), geo(500_000, c.loss)
		inBubble(t, 1, forward, back, func(t *testing.T, p *pair) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			go sendFrames(ctx, p.links[0], fusion.Routine, 4000)
			began := time.Now()
			octets := receiveFrames(t, p.links[1], began.Add(60*time.Second))
			share := float64(octets) * 8 / rate / (60 - 0.3)
			sent := p.network.sendStats(p.sockets[1])
			t.Logf("loss %.3f: share %.4f, up after %v, %d acknowledgements of %d octets, queue %v, %+v", c.loss, share, p.handshakeTime, sent.packets, sent.octets, p.network.sendStats(p.sockets[0]).queued, p.sites[0].bearer.Stats())
			if share < c.minShare {
				t.Errorf("loss %.3f: share %.4f of the link's rate, want %.2f", c.loss, share, c.minShare)
			}
			if stats := p.network.sendStats(p.sockets[0]); stats.dropped > 0 || stats.queued > 50*time.Millisecond {
				t.Errorf("the modem's queue: %+v", stats)
			}
			if most := 0.02 * 500_000 / 8 * 60; float64(sent.octets) > most+4000 {
				t.Errorf("acknowledgements took %d octets, want about %.0f at most", sent.octets, most)
			}
		})
	}
}

func TestFramesSurviveABadLink(t *testing.T) {
	bad := conditions{rate: 300_000, delay: 100 * time.Millisecond, jitter: 80 * time.Millisecond,
		loss: 0.15, duplicate: 0.1, corrupt: 0.05}
	for seed := range uint64(5) {
		inBubble(t, seed, bad, bad, func(t *testing.T, p *pair) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			got := make(chan int, 2)
			for i, l := range p.links {
				go sendFrames(ctx, l, fusion.Priority, 100+900*i)
				go func() { got <- receiveFrames(t, p.links[1-i], time.Now().Add(30*time.Second)) }()
			}
			if a, b := <-got, <-got; min(a, b) < 300_000/8*30/3 {
				t.Errorf("%d and %d octets", a, b)
			}
		})
	}
}

func TestLostLastFrameIsSentAgainSoon(t *testing.T) {
	var took []time.Duration
	inBubble(t, 3, geo(1_000_000, 0.2), geo(1_000_000, 0.2), func(t *testing.T, p *pair) {
		for n := range 100 {
			began := time.Now()
			if err := p.links[0].Send(fusion.Flash, []byte{byte(n)}); err != nil {
				t.Fatal(err)
			}
			f, err := p.links[1].Receive(t.Context())
			if err != nil || f[0] != byte(n) {
				t.Fatal(f, err)
			}
			took = append(took, time.Since(began))
		}
	})
	slices.Sort(took)
	t.Logf("p50 %v p90 %v max %v", took[50], took[90], took[99])
	if took[50] > 310*time.Millisecond || took[90] > 2500*time.Millisecond || took[99] > 8*time.Second {
		t.Errorf("p50 %v p90 %v max %v", took[50], took[90], took[99])
	}
}

func TestFlashOvertakesRoutine(t *testing.T) {
	inBubble(t, 4, geo(512_000, 0.01), geo(512_000, 0.01), func(t *testing.T, p *pair) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		sent := make(map[byte]time.Time)
		go func() {
			frame := make([]byte, 1200)
			for n := 0; ctx.Err() == nil; n++ {
				if n%100 == 99 {
					i := byte(n / 100)
					sent[i] = time.Now()
					_ = p.links[0].Send(fusion.Flash, []byte{i})
				}
				if p.links[0].Send(fusion.Routine, frame) != nil {
					return
				}
			}
		}()
		for range 2000 {
			f, err := p.links[1].Receive(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if len(f) == 1 {
				if took := time.Since(sent[f[0]]); took > 1200*time.Millisecond {
					t.Errorf("flash took %v", took)
				}
			}
		}
	})
}

func TestLinkSurvivesAShortOutageOnly(t *testing.T) {
	inBubble(t, 5, geo(1_000_000, 0.002), geo(1_000_000, 0.002), func(t *testing.T, p *pair) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go sendFrames(ctx, p.links[0], fusion.Routine, 2000)
		receiveFor := func(d time.Duration) (n int) {
			ctx, cancel := context.WithTimeout(t.Context(), d)
			defer cancel()
			for {
				if _, err := p.links[1].Receive(ctx); err != nil {
					return n
				}
				n++
			}
		}
		receiveFor(5 * time.Second)
		p.network.block(true)
		before := p.network.sendStats(p.sockets[0])
		receiveFor(10 * time.Second)
		if spent := p.network.sendStats(p.sockets[0]).packets - before.packets; spent > 400 {
			t.Errorf("%d packets were sent during the outage, want at most 400", spent)
		}
		p.network.block(false)
		if n := receiveFor(2500 * time.Millisecond); n == 0 {
			t.Error("nothing came within 2.5 s after a short outage")
		}
		// A long outage ends the link, and a new one is made soon afterwards.
		p.network.block(true)
		for _, l := range p.links {
			<-l.Done()
		}
		time.Sleep(60 * time.Second) // in virtual time
		p.network.block(false)
		back := time.Now()
		p.sites[0].awaitLink(t)
		p.sites[1].awaitLink(t)
		t.Logf("back after %v; the first link took %v", time.Since(back), p.handshakeTime)
		if time.Since(back) > 5*time.Second {
			t.Errorf("it took %v to come back", time.Since(back))
		}
		if p.handshakeTime > 1300*time.Millisecond {
			t.Errorf("the handshake took %v: more than two round trips", p.handshakeTime)
		}
	})
}

// A killed node can't close its links. The other end must notice soon, without waiting for the silence limit.
func TestRestartedNodeIsLinkedAgainSoon(t *testing.T) {
	inBubble(t, 10, geo(1_000_000, 0), geo(1_000_000, 0), func(t *testing.T, p *pair) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go sendFrames(ctx, p.links[0], fusion.Routine, 1000)
		p.network.block(true) // so that the close packets are lost
		p.sites[1].stop()
		fresh := p.network.newSocket(p.sockets[1].address.String(), geo(1_000_000, 0))
		restarted := openSite(t, 2, p.sites[1].authority, fresh, fresh.address, func(c *vsat.Config) {
			c.Up, c.Down, c.Every, c.Certificate = 1_000_000, 1_000_000, 0, p.sites[1].cert
		})
		restarted.enrol(p.sites[0], false)
		p.network.block(false)
		began := time.Now()
		restarted.awaitLink(t)
		t.Logf("a link again after %v", time.Since(began))
		if took := time.Since(began); took > 6*time.Second {
			t.Errorf("it took %v", took)
		}
		restarted.stop()
	})
}

// If the link stayed up, data for a node that never acknowledges would wait for ever.
func TestMissingAcknowledgementsEndTheLink(t *testing.T) {
	inBubble(t, 11, geo(1_000_000, 0), geo(1_000_000, 0), func(t *testing.T, p *pair) {
		p.network.set(p.sockets[0], conditions{loss: 1})
		if err := p.links[0].Send(fusion.Routine, []byte("x")); err != nil {
			t.Fatal(err)
		}
		began := time.Now()
		<-p.links[0].Done()
		if took := time.Since(began); took > 16*time.Second {
			t.Errorf("it took %v", took)
		}
	})
}

// A flood of forged handshakes may cost a real site one more round trip.
func TestForgedHandshakesDoNotBlockOthers(t *testing.T) {
	inBubble(t, 12, geo(10_000_000, 0), geo(10_000_000, 0), func(t *testing.T, p *pair) {
		// Capture the first packet of a real handshake, to replay it from many addresses.
		const minHelloSize, markHello = 1200, 'H'
		first := make(chan []byte, 1)
		p.network.watch(func(_, to netip.AddrPort, b []byte) {
			if to == p.sockets[1].address && len(b) >= minHelloSize && b[0] == markHello {
				select {
				case first <- append([]byte(nil), b...):
				default:
				}
			}
		})
		p.links[0].Close("test")
		p.links[0] = p.sites[0].awaitLink(t)
		<-p.links[1].Done()
		p.sites[1].awaitLink(t)
		p.network.watch(nil)
		hello := <-first
		answered := p.network.sendStats(p.sockets[1])
		const n = 1000
		for i := range n {
			from := netip.AddrPortFrom(netip.AddrFrom4([4]byte{10, 9, byte(i >> 8), byte(i)}), 4000)
			p.network.addSender(from)
			p.network.carry(from, p.sockets[1].address, append([]byte(nil), hello...))
			time.Sleep(time.Millisecond) // in virtual time
		}
		time.Sleep(time.Second)
		after := p.network.sendStats(p.sockets[1])
		if sent := after.octets - answered.octets; sent > n*100+40_000 {
			t.Errorf("%d octets in answer to %d forged hellos", sent, n)
		}
		p.links[0].Close("test")
		began := time.Now()
		p.sites[0].awaitLink(t)
		p.sites[1].awaitLink(t)
		t.Logf("a link after %v; %+v", time.Since(began), p.sites[1].bearer.Stats())
		if took := time.Since(began); took > 5*time.Second {
			t.Errorf("it took %v", took)
		}
	})
}
