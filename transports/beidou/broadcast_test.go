package beidou_test

import (
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/beidou"
)

const broadcastAddress = 99

func commandedCard(number uint32) peer.BeidouCard {
	return peer.BeidouCard{Number: number, Generation: 2, Period: time.Minute, Level: 3, Bits: 628,
		Broadcast: broadcastAddress}
}

func TestOnlyABroadcastServesSeveralSubordinateCards(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		sky := peer.NewBeidouSky(peer.BeidouSkyConfig{})
		var peers []beidou.Peer
		far := make(map[fusion.Site]transports.ThinLink)
		for s := fusion.Site(2); s <= 4; s++ {
			peers = append(peers, beidou.Peer{Site: s, Card: beidou.Number(s), Subordinate: true})
			far[s], _ = startLink(t, sky.Terminal(commandedCard(uint32(s))), beidou.Peer{Site: 1, Card: 1}, time.Now())
		}
		up, _ := startLinks(t, sky.Terminal(commandedCard(1)), time.Now, peers...)
		send := func(l transports.ThinLink, octet fusion.Site) {
			if err := l.(transports.NetLink).SendNet(t.Context(), fusion.Flash, []byte{byte(octet)}, octet == 0); err != nil {
				t.Error(err)
			}
		}
		links := []transports.ThinLink{<-up, <-up, <-up}
		var all sync.WaitGroup
		for _, l := range links {
			all.Go(func() { send(l, l.Neighbour()) })
		}
		all.Wait()
		send(links[0], 0)
		for s, l := range far {
			for _, want := range []byte{byte(s), 0} {
				if got, err := l.ReceivePacket(t.Context()); len(got) != 1 || got[0] != want {
					t.Errorf("site %d got %x, want %x: %v", s, got, want, err)
				}
			}
		}
		if sent := len(sky.Log()); sent != len(links)+1 {
			t.Errorf("%d short messages", sent)
		}
	})
}

func TestACardThatMayNotBroadcastServesEachPeerByItself(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		card := commandedCard(1)
		card.Generation, card.Refusal = 3, 6
		up, _ := startLinks(t, peer.NewBeidouSky(peer.BeidouSkyConfig{}).Terminal(card), time.Now,
			beidou.Peer{Site: 2, Card: 2, Subordinate: true})
		if err := (<-up).(transports.NetLink).SendNet(t.Context(), fusion.Flash, []byte{1}, true); err == nil {
			t.Error("the refused broadcast counts as sent")
		}
		if (<-up).Profile().Broadcast {
			t.Error("the next link broadcasts again")
		}
	})
}
