package beidou_test

import (
	"context"
	"errors"
	"io"
	"net"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/beidou"
	"github.com/guantong-net/guantong/transports/contract"
)

// startLink runs a terminal with one peer, and returns its first link. The clock of its Cards stands still at
// cardClock, so with the zero time the card may always send.
func startLink(t *testing.T, device *peer.BeidouTerminal, other beidou.Peer, cardClock time.Time) (transports.ThinLink, *beidou.Terminal) {
	t.Helper()
	up, terminal := startLinks(t, device, func() time.Time { return cardClock }, other)
	return <-up, terminal
}

func startLinks(t *testing.T, device *peer.BeidouTerminal, cardClock func() time.Time,
	peers ...beidou.Peer) (<-chan transports.ThinLink, *beidou.Terminal) {
	terminal := beidou.New(beidou.Config{
		Name: "test", Peers: peers, Broadcast: broadcastAddress,
		Cards: beidou.NewCards("", func() (string, time.Duration, bool) { return "", 0, false }, cardClock),
		Open: func(context.Context) (io.ReadWriteCloser, error) {
			host, end := net.Pipe()
			go func() { _ = device.Serve(end) }()
			return host, nil
		},
	})
	ctx, cancel := context.WithCancel(context.WithoutCancel(t.Context()))
	up, ended := make(chan transports.ThinLink, 8), make(chan error, 2)
	go func() { ended <- terminal.Run(ctx) }()
	go func() { ended <- terminal.Bearer().Run(ctx, func(l transports.ThinLink) { up <- l }) }()
	t.Cleanup(func() { cancel(); <-ended; <-ended })
	return up, terminal
}

func TestContract(t *testing.T) {
	contract.TestThin(t, func(t *testing.T) (transports.ThinLink, transports.ThinLink) {
		sky := peer.NewBeidouSky(peer.BeidouSkyConfig{})
		a := sky.Terminal(peer.BeidouCard{Number: 242286, Generation: 2, Level: 3, Bits: 628})
		b := sky.Terminal(peer.BeidouCard{Number: 4216930, Generation: 3, Level: 2, Bits: 1835})
		atA, _ := startLink(t, a, beidou.Peer{Site: 2, Card: 4216930}, time.Time{})
		atB, _ := startLink(t, b, beidou.Peer{Site: 1, Card: 242286}, time.Time{})
		return atA, atB
	})
}

func TestPacketCanBeTakenBackBeforeItsSlot(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		sky := peer.NewBeidouSky(peer.BeidouSkyConfig{})
		device := sky.Terminal(peer.BeidouCard{Number: 242286, Generation: 2, Period: time.Minute, Level: 3, Bits: 628})
		l, terminal := startLink(t, device, beidou.Peer{Site: 2, Card: 7}, time.Now())
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		if err := l.SendPacket(ctx, fusion.Routine, []byte("soon stale")); !errors.Is(err, transports.ErrNotSent) || terminal.Status().Waiting != 0 {
			t.Errorf("%v, and %+v", err, terminal.Status())
		}
		if p := l.Profile(); p.Frame != 78 || p.Period != time.Minute || p.Rate != 10 {
			t.Errorf("%+v", p)
		}
		// Removing the card closes the link.
		device.Change(func(c *peer.BeidouCard) { c.Number = 0; c.Missing = true })
		time.Sleep(2 * time.Minute)
		select {
		case <-l.Done():
		default:
			t.Error("the link is still open after the card was removed")
		}
	})
}
