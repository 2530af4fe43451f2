package quicnet

import (
	"crypto/tls"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/quic-go/quic-go"

	"github.com/guantong-net/guantong/testbed/fault/link"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// TestEveryDatagramIsCountedOut sends datagrams of all sizes, including too large ones, over a path that
// loses packets and is cut now and then. A datagram that stays counted would block speech until the
// connection ends.
func TestEveryDatagramIsCountedOut(t *testing.T) {
	serverConf := serverTLS(t)
	bubble.Test(t, func(t *testing.T) {
		shape := link.Shape{Rate: 200_000, Delay: 20 * time.Millisecond, Queue: 8000, Enter: 0.05, Leave: 0.5}
		path := link.NewPair(link.Config{Up: shape, Down: shape})
		defer path.Close()
		a, b := &quic.Transport{Conn: path.A}, &quic.Transport{Conn: path.B}
		defer func() { _, _ = a.Close(), b.Close() }()
		conf := Config(quic.Config{MaxIdleTimeout: time.Hour})
		l, err := b.Listen(serverConf, conf)
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		conn, err := a.Dial(t.Context(), path.B.LocalAddr(), &tls.Config{InsecureSkipVerify: true, NextProtos: []string{"test"}}, conf)
		if err != nil {
			t.Fatal(err)
		}
		random := rand.New(rand.NewPCG(1, 2))
		for i := range 3000 {
			if i%500 == 300 {
				path.Cut()
				time.AfterFunc(2*time.Second, path.Heal)
			}
			_ = SendDatagram(conn, make([]byte, random.IntN(MaxPacket)))
			time.Sleep(5 * time.Millisecond)
		}
		time.Sleep(10 * time.Minute) // lets the queue drain: QUIC backs off after lost probes
		g := conn.QlogTrace().(*gate)
		g.mu.Lock()
		defer g.mu.Unlock()
		if g.queued != 0 || g.silent || g.closed {
			t.Errorf("%d octets are still counted, silent: %v, closed: %v", g.queued, g.silent, g.closed)
		}
	})
}
