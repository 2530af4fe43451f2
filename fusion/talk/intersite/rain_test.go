package intersite_test

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// opusTone returns a second of a voice-like tone, in Opus at the given bit rate.
func opusTone(t *testing.T, rate int) (packets [][]byte) {
	enc, err := codec.NewEncoder(codec.Params{ID: codec.Opus, Bitrate: rate, Limit: true})
	if err != nil {
		t.Fatal(err)
	}
	pcm := make([]int16, codec.FrameSamples)
	for k := range int(time.Second / voice.FrameTime) {
		clear(pcm)
		for i := range pcm {
			at := float64(k*len(pcm)+i) / codec.PCMRate
			for h := 1.0; h < 8; h++ {
				pcm[i] += int16(2500 / h * math.Sin(2*math.Pi*h*140*at))
			}
		}
		b, err := enc.Encode(nil, pcm)
		if err != nil {
			t.Fatal(err)
		}
		packets = append(packets, b)
	}
	return packets
}

// play sends n packets in real time, repeating the given ones.
func (u *user) play(n int, packets [][]byte) {
	for k := range n {
		u.seq++
		u.seat.Push(&voice.Packet{Codec: codec.Opus, Seq: u.seq, Time: uint32(u.seq) * 960, Payload: packets[k%len(packets)], Arrived: time.Now()})
		time.Sleep(voice.FrameTime)
	}
}

func fastSatellite() bearer.Profile {
	return bearer.Profile{Name: "satellite", Delay: 280 * time.Millisecond, Live: bearer.Live{Rate: 1_000_000, Size: 1100, Overhead: 120, Pack: 60 * time.Millisecond}}
}

// TestSpeechStepsDownInTheRainAndUpAfterIt checks that the burst goes on, and that every second keeps to the
// budget.
func TestSpeechStepsDownInTheRainAndUpAfterIt(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, link := pair(t, fastSatellite(), 0)
		talker, hearer := a.user(1), b.user(1)
		burst := talker.press(fusion.Routine, false)
		go talker.play(500, opusTone(t, 32_000))
		for _, step := range []struct {
			rate    int64
			octets  int // size of a packet at the end
			seconds int // a better coding waits 3 s
		}{{1_000_000, 80, 1}, {46_000, 60, 1}, {34_000, 30, 1}, {26_500, 15, 2}, {1_000_000, 60, 4}} {
			link.setRate(step.rate)
			_, before := link.totalSent()
			for range step.seconds {
				time.Sleep(time.Second)
				_, after := link.totalSent()
				if rate := int64(after-before) * 8; rate > step.rate*3/2 { // plus what may be sent at once
					t.Errorf("%d bit/s of %d", rate, step.rate)
				}
				before = after
			}
			hearer.mu.Lock()
			last := hearer.sizes[len(hearer.sizes)-1]
			hearer.mu.Unlock()
			if last != step.octets {
				t.Errorf("at %d bit/s packets of %d octets come, want %d", step.rate, last, step.octets)
			}
		}
		time.Sleep(time.Second)
		talker.seat.Release()
		time.Sleep(2 * time.Second)
		got := hearer.heard(burst)
		if len(got) < 480 || !slices.IsSorted(got) {
			t.Errorf("%d packets of 500 are heard, in order: %v", len(got), slices.IsSorted(got))
		}
		if c := b.endCauses(burst); !slices.Equal(c, []string{"released"}) {
			t.Errorf("the burst ends there as %v", c)
		}
	})
}

// TestARateThatWaversDoesNotWaverTheCoding changes the link's rate every second. The coding must step down
// once and stay there.
func TestARateThatWaversDoesNotWaverTheCoding(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, link := pair(t, fastSatellite(), 0)
		talker, hearer := a.user(1), b.user(1)
		talker.press(fusion.Routine, false)
		go talker.play(350, opusTone(t, 24_000))
		for range 3 {
			link.setRate(1_000_000)
			time.Sleep(time.Second)
			link.setRate(34_000)
			time.Sleep(time.Second)
		}
		hearer.mu.Lock()
		changes := len(slices.Compact(slices.Clone(hearer.sizes))) - 1
		hearer.mu.Unlock()
		if changes != 1 {
			t.Errorf("the coding changes %d times", changes)
		}
		time.Sleep(2 * time.Second)
	})
}

// TestWhenOneIsLeftTheUrgentIsHeard checks that a link with room for one burst carries the more urgent of two
// groups, and that listeners of the other group are told.
func TestWhenOneIsLeftTheUrgentIsHeard(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, link := pair(t, fastSatellite(), 0)
		for _, s := range []*site{a, b} {
			s.mu.Lock()
			s.shares[3-s.number] = []fusion.Number{shared, shared + 1} // with the other site
			s.mu.Unlock()
		}
		time.Sleep(2 * time.Second)
		talker, hearer := a.user(1), b.user(1)
		flashTalker, flashHearer := a.userIn(shared+1, 2), b.userIn(shared+1, 2)
		routine, flash := talker.press(fusion.Routine, false), flashTalker.press(fusion.Flash, false)
		tone := opusTone(t, 24_000)
		go talker.play(250, tone)
		go flashTalker.play(250, tone)
		time.Sleep(2 * time.Second)
		link.setRate(30_000)
		time.Sleep(time.Second)
		n, m := len(hearer.heard(routine)), len(flashHearer.heard(flash))
		time.Sleep(2 * time.Second)
		if more := len(hearer.heard(routine)) - n; more > 0 || n < 80 {
			t.Errorf("%d packets of the routine burst before the rain, and %d in it", n, more)
		}
		if more := len(flashHearer.heard(flash)) - m; more < 95 {
			t.Errorf("%d packets of 100 of the urgent one", more)
		}
		if c := b.endCauses(routine); !slices.Equal(c, []string{"no_room"}) && !slices.Equal(c, []string{"released"}) {
			t.Errorf("the routine burst ends there as %v", c)
		}
		if _, ok := talker.wasTold(talk.Revoked, routine); ok {
			t.Error("the routine burst was revoked at its own site too")
		}
		talker.seat.Release()
		flashTalker.seat.Release()
		time.Sleep(2 * time.Second)
	})
}
