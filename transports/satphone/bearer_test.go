package satphone_test

import (
	"context"
	"io"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/contract"
	"github.com/guantong-net/guantong/transports/satphone"
)

// pair is two phones that are peers of each other, with the first link of each.
type pair struct {
	phones [2]*satphone.Phone
	modems [2]*peer.ATModem
	links  [2]transports.ThinLink
	texts  chan string
}

func newPair(t *testing.T, n *peer.ATNetwork) *pair {
	t.Helper()
	p := &pair{texts: make(chan string, 8)}
	numbers := [2]string{"17400000001", "17400000002"}
	ctx, stop := context.WithCancel(context.Background())
	var running sync.WaitGroup
	for i := range p.phones {
		m := peer.NewATModem(peer.ATQuirks{})
		n.Join(numbers[i], m)
		p.modems[i] = m
		p.phones[i] = satphone.New(satphone.Config{
			Name: "sat", Peers: []satphone.Peer{{Site: fusion.Site(2 - i), Number: numbers[1-i]}}, Lowest: fusion.Priority,
			Open: func(context.Context) (io.ReadWriteCloser, error) {
				host, end := peer.SerialPair()
				running.Go(func() { _ = m.Serve(end) })
				return host, nil
			},
			Message: func(_ context.Context, from, text string, _ time.Time) error {
				p.texts <- from + ": " + text
				return nil
			},
		})
		up := make(chan transports.ThinLink, 16)
		running.Go(func() { _ = p.phones[i].Run(ctx) })
		running.Go(func() { _ = p.phones[i].Bearer().Run(ctx, func(l transports.ThinLink) { up <- l }) })
		p.links[i] = <-up
	}
	t.Cleanup(func() {
		stop()
		running.Wait()
	})
	return p
}

func TestContractWithShortMessages(t *testing.T) {
	contract.TestThin(t, func(t *testing.T) (a, b transports.ThinLink) {
		p := newPair(t, peer.NewATNetwork(1, 0, 10*time.Millisecond))
		return p.links[0], p.links[1]
	})
}

func TestPhoneCarriesPacketsAndTexts(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := newPair(t, peer.NewATNetwork(1, 0, 10*time.Second))
		fullPacket := strings.Repeat("\x00\xff", 66) + "!"
		if err := p.links[0].SendPacket(t.Context(), fusion.Flash, []byte(fullPacket)); err != nil {
			t.Fatal(err)
		}
		if err := p.phones[0].Send(satphone.Message{To: "17400000002", Text: "村里断电了", Level: fusion.Flash}); err != nil {
			t.Fatal(err)
		}
		if got, err := p.links[1].ReceivePacket(t.Context()); err != nil || string(got) != fullPacket {
			t.Errorf("%x, %v", got, err)
		}
		if got := <-p.texts; !strings.HasSuffix(got, "00000001: 村里断电了") {
			t.Error(got)
		}
		time.Sleep(time.Minute)
		if n := p.modems[1].Stored(); n != 0 || len(p.texts) != 0 {
			t.Errorf("%d messages are left on the card, %d texts", n, len(p.texts))
		}

		// A packet that the network refuses leaves the queue when its context ends.
		p.modems[0].Change(func(q *peer.ATQuirks) { q.Refuse = 38 }) // network out of order
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := p.links[0].SendPacket(ctx, fusion.Flash, []byte("x")); err == nil {
			t.Error("sent without a network")
		}
		p.modems[0].Change(func(q *peer.ATQuirks) { q.Refuse = 0 })
		time.Sleep(20 * time.Minute)
		if n := p.phones[0].Status().Waiting; n != 0 {
			t.Errorf("%d cancelled packets are still queued", n)
		}
	})
}
