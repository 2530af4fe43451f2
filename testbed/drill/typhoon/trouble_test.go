package typhoon

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// onShortwave runs a test between two sites that have only shortwave, without fading.
func onShortwave(t *testing.T, test func(t *testing.T, s *storm)) {
	bubble.Test(t, func(t *testing.T) {
		s, err := startStorm(t.Context(), 1, 0)
		defer s.close()
		if err != nil {
			t.Fatal(err)
		}
		s.setBeidouWorking(false)
		s.setPhonesWorking(false)
		time.Sleep(30 * time.Minute) // new neighbours introduce themselves
		test(t, s)
	})
}

// writePriority has a site write a message that is less urgent than flash.
func (s *storm) writePriority(t *testing.T, site int) {
	t.Helper()
	if _, err := s.sites[site].Write(fusion.Priority, "物资已装车"); err != nil {
		t.Fatal(err)
	}
}

// flashWithin sends a flash text from the island, which must arrive within limit.
func (s *storm) flashWithin(t *testing.T, limit time.Duration) {
	t.Helper()
	took, _, err := s.deliver(fusion.Flash, "堤坝决口，请求增援", 30*time.Minute)
	if err != nil || took == 0 || took > limit {
		t.Errorf("flash took %v, want at most %v (%v)", took, limit, err)
	}
}

// Both sites wait for the same talker. If they call at the same moment, they drown each other for 50 s.
func TestFlashCallsFirstWhenATalkerStops(t *testing.T) {
	for talker := range 2 {
		onShortwave(t, func(t *testing.T, s *storm) {
			s.running.Go(func() { s.desks[talker].say(10 * time.Second) })
			time.Sleep(2 * time.Second)
			s.writePriority(t, 0)
			s.flashWithin(t, 40*time.Second)
		})
	}
}

// Unanswered calls for other messages have made the pause between calls minutes long.
func TestFlashDoesNotWaitForThePauseOfOtherCalls(t *testing.T) {
	for _, outage := range []time.Duration{30 * time.Minute, 32 * time.Minute, 34 * time.Minute} {
		onShortwave(t, func(t *testing.T, s *storm) {
			s.air.Cut(true)
			s.writePriority(t, 1)
			time.Sleep(outage)
			s.air.Cut(false)
			s.flashWithin(t, time.Minute)
		})
	}
}

// The modem would go on calling, a real one for minutes.
func TestWaitingSpeechEndsAnUnansweredCall(t *testing.T) {
	onShortwave(t, func(t *testing.T, s *storm) {
		s.air.Cut(true)
		before, _ := s.air.Used()
		s.writePriority(t, 0)
		time.Sleep(5 * time.Second)
		s.running.Go(func() { s.desks[0].say(10 * time.Second) })
		time.Sleep(40 * time.Second)
		if after, _ := s.air.Used(); after == before || after-before > 40*time.Second {
			t.Errorf("the modem has called for %v", after-before)
		}
	})
}

// The devices of all three bearers are plugged in, but only one gets through.
func TestMessagesFindTheBearerThatWorks(t *testing.T) {
	for _, works := range []string{"beidou", "satphone", "shortwave"} {
		t.Run(works, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				s, err := startStorm(t.Context(), 1, 0)
				defer s.close()
				if err != nil {
					t.Fatal(err)
				}
				s.setBeidouWorking(works == "beidou")
				s.setPhonesWorking(works == "satphone")
				s.air.Cut(works != "shortwave")
				for i := range 4 {
					took, why, err := s.deliver(fusion.Priority, fmt.Sprint("物资已装车，第", i, "批"), 6*time.Hour)
					if err != nil || took == 0 {
						t.Fatalf("message %d has not arrived (%v): %s", i, err, why)
					}
				}
			})
		})
	}
}

// The cards report level 5, and refuse what exceeds level 2.
func TestALongTextCrossesCardsThatAreSmallerThanTheyReport(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s, err := startStorm(t.Context(), 1, 0)
		defer s.close()
		if err != nil {
			t.Fatal(err)
		}
		for _, card := range s.cards {
			card.Change(func(c *peer.BeidouCard) { c.Bits = 1835 })
		}
		s.air.Cut(true)
		s.setPhonesWorking(false)
		time.Sleep(30 * time.Minute)
		var text []rune
		for i := range rune(200) { // rare characters, which can't be compressed
			text = append(text, '一'+i*97)
		}
		took, _, err := s.deliver(fusion.Flash, string(text), time.Hour)
		refused := slices.ContainsFunc(s.sky.Log(), func(x peer.BeidouSent) bool { return x.Bits > 1835 })
		if err != nil || took == 0 || took > 10*time.Minute || !refused {
			t.Errorf("it took %v (%v), and a message was refused: %v", took, err, refused)
		}
	})
}
