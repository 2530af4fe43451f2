package shortwave_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/testbed/fake/hf"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/shortwave"
)

// reportAndBroadcast lets hidden townships report at once. The county then answers all of them.
func reportAndBroadcast(t *testing.T, n radioNet) {
	packets := []string{strings.Repeat("\xc0", n.links[0][1].NetPacket()), "塌方已致道路中断"}
	began := time.Now()
	for i := 1; i < len(n.radios); i++ {
		for j := i + 1; j < len(n.radios); j++ {
			n.Cut(i, j, true)
		}
		go n.send(t, i, 0, false, packets...)
		time.Sleep(70 * time.Millisecond)
	}
	for i := 1; i < len(n.radios); i++ {
		n.expect(t, i, 0, packets...)
	}
	t.Logf("reported after %v", time.Since(began))
	n.send(t, 0, 1, true, packets...)
	for i := 1; i < len(n.radios); i++ {
		n.expect(t, 0, i, packets...)
	}
	t.Logf("answered after %v: %+v", time.Since(began), n.Traffic())
}

func TestHiddenStationsShareTheFrequency(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		reportAndBroadcast(t, startNet(t, hf.ChannelConfig{Stations: 7, Rate: 300, Waveform: func(f []byte) []byte {
			if len(f) > hf.MercuryRoom {
				t.Errorf("a frame has %d octets", len(f))
			}
			return f
		}}))
	})
}

func TestPlainPacketsStayApartFromTheNet(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := startNet(t, hf.ChannelConfig{Stations: 2, Rate: 300})
		n.send(t, 0, 1, false, "one", "two")
		if err := n.links[0][1].SendPacket(t.Context(), fusion.Flash, []byte("plain")); err != nil {
			t.Fatal(err)
		}
		if p, err := n.links[1][0].ReceivePacket(t.Context()); string(p) != "plain" {
			t.Errorf("%q, %v", p, err)
		}
		n.expect(t, 0, 1, "one", "two")
		if time.Sleep(time.Hour); n.Traffic().Packets != 3 {
			t.Errorf("want a shared frame, its receipt and the plain packet: %+v", n.Traffic())
		}
		if p := n.links[0][1].Profile(); p.Device == "" || !p.Broadcast || p.Frame != 107 {
			t.Errorf("%+v", p)
		}
	})
}

func TestPacketIsWithdrawnWhileOthersUseTheFrequency(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		nets := [2]*radio.Nets{radio.NewNets("a"), radio.NewNets("b")}
		n := startNet(t, hf.ChannelConfig{Stations: 2, Rate: 300}, func(i int, c *shortwave.Config) {
			c.Nets, c.Net = nets[i], "county"
		})
		other := nets[0].Begun("county")
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		err := n.links[0][1].SendNet(ctx, fusion.Routine, []byte("withdrawn"), false)
		if !errors.Is(err, transports.ErrNotSent) || n.Traffic().Packets > 0 {
			t.Errorf("%v, %+v", err, n.Traffic())
		}
		other.End()
		reportAndBroadcast(t, n)
	})
}

func TestNetLinkRefusesLargePacketsAndEndsWithItsModem(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := startNet(t, hf.ChannelConfig{Stations: 2, Rate: 300})
		l, packet := n.links[0][1], make([]byte, n.links[0][1].NetPacket()+1)
		if err := l.SendNet(t.Context(), fusion.Flash, packet, false); !errors.Is(err, transports.ErrTooLarge) {
			t.Error(err)
		}
		n.Cut(0, 1, true)
		time.AfterFunc(10*time.Second, n.Close)
		if err := l.SendNet(t.Context(), fusion.Flash, packet[1:], false); !errors.Is(err, transports.ErrClosed) {
			t.Error(err)
		}
		if _, err := l.ReceiveNet(t.Context()); !errors.Is(err, transports.ErrClosed) {
			t.Error(err)
		}
	})
}
