package beidou_test

import (
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/beidou"
)

func TestATownshipsPacketsPassTheHandsetsTextsButDoNotStarveThem(t *testing.T) {
	const township, handset = 7, 8
	for level, want := range map[fusion.Precedence]string{
		fusion.FlashOverride: "PPPPPttt", fusion.Flash: "PPPtPPtt", fusion.Routine: "tttPPPPP",
	} {
		bubble.Test(t, func(t *testing.T) {
			sky := peer.NewBeidouSky(peer.BeidouSkyConfig{})
			up, terminal := startLinks(t, sky.Terminal(peer.OrdinaryBeidouCard(242286)), time.Now, beidou.Peer{Site: 2, Card: township})
			l := <-up
			time.Sleep(5 * time.Minute)
			for range 3 {
				if _, err := terminal.Send(beidou.Message{To: handset, Level: fusion.Flash, Text: "立即撤离"}); err != nil {
					t.Fatal(err)
				}
			}
			told := l.(transports.SharedLink).Texts().Before(level, 5)
			if before := strings.LastIndex(want, "P") - 4; told != before {
				t.Errorf("packets of %v are told to wait for %d texts, want %d", level, told, before)
			}
			for pause := range 5 { // as the relay does: a moment after the texts, and then at each slot
				time.Sleep(time.Duration(min(pause, 1))*time.Minute + time.Second)
				if err := l.SendPacket(t.Context(), level, []byte("order")); err != nil {
					t.Fatal(err)
				}
			}
			time.Sleep(10 * time.Minute)
			var got strings.Builder
			for _, x := range sky.Log() {
				got.WriteString(map[uint32]string{township: "P", handset: "t"}[x.To])
			}
			if left := l.(transports.SharedLink).Texts(); left.LeftAt.IsZero() || left.Before(fusion.Routine, 9) > 0 {
				t.Errorf("after all texts have left: %+v", left)
			}
			if got.String() != want {
				t.Errorf("packets of %v: %s, want %s", level, &got, want)
			}
		})
	}
}
