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

// song returns a second of Opus at a bit rate, with a voice in it.
func song(t *testing.T, rate int) (packets [][]byte) {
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

// sings sends n packets of a song, repeating it.
func (u *user) sings(n int, song [][]byte) {
	for k := range n {
		u.seq++
		u.seat.Push(&voice.Packet{Codec: codec.Opus, Seq: u.seq, Time: uint32(u.seq) * 960, Payload: song[k%len(song)], Arrived: time.Now()})
		time.Sleep(voice.FrameTime)
	}
}

func rainy() bearer.Profile {
	return bearer.Profile{Name: "satellite", Delay: 280 * time.Millisecond, Live: bearer.Live{Rate: 1_000_000, Size: 1100, Overhead: 120, Pack: 60 * time.Millisecond}}
}

// TestSpeechStepsDownInTheRainAndUpAfterIt checks that the burst goes on, and that every second keeps to the
// budget.
func TestSpeechStepsDownInTheRainAndUpAfterIt(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, link := pair(t, rainy(), 0)
		x, y := a.user(1), b.user(1)
		burst := x.press(fusion.Routine, false)
		go x.sings(500, song(t, 32_000))
		for _, step := range []struct {
			rate    int64
			octets  int // size of a packet at the end
			seconds int // a better coding waits 3 s
		}{{1_000_000, 80, 1}, {46_000, 60, 1}, {34_000, 30, 1}, {26_500, 15, 2}, {1_000_000, 60, 4}} {
			link.gives(step.rate)
			_, before := link.took()
			for range step.seconds {
				time.Sleep(time.Second)
				_, after := link.took()
				if took := int64(after-before) * 8; took > step.rate*3/2 { // plus what may be sent at once
					t.Errorf("%d bit/s of %d", took, step.rate)
				}
				before = after
			}
			y.mu.Lock()
			last := y.size[len(y.size)-1]
			y.mu.Unlock()
			if last != step.octets {
				t.Errorf("at %d bit/s packets of %d octets come, want %d", step.rate, last, step.octets)
			}
		}
		time.Sleep(time.Second)
		x.seat.Release()
		time.Sleep(2 * time.Second)
		got := y.heard(burst)
		if len(got) < 480 || !slices.IsSorted(got) {
			t.Errorf("%d packets of 500 are heard, in order: %v", len(got), slices.IsSorted(got))
		}
		if c := b.causes(burst); !slices.Equal(c, []string{"released"}) {
			t.Errorf("the burst ends there as %v", c)
		}
	})
}

// TestARateThatWaversDoesNotWaverTheCoding has showers with a second between them, and nobody hears the
// speech change.
func TestARateThatWaversDoesNotWaverTheCoding(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, link := pair(t, rainy(), 0)
		x, y := a.user(1), b.user(1)
		x.press(fusion.Routine, false)
		go x.sings(350, song(t, 24_000))
		for range 3 {
			link.gives(1_000_000)
			time.Sleep(time.Second)
			link.gives(34_000)
			time.Sleep(time.Second)
		}
		y.mu.Lock()
		changes := len(slices.Compact(slices.Clone(y.size))) - 1
		y.mu.Unlock()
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
		a, b, link := pair(t, rainy(), 0)
		for _, s := range []*site{a, b} {
			s.mu.Lock()
			s.shares[3-s.number] = []fusion.Number{shared, shared + 1}
			s.mu.Unlock()
		}
		time.Sleep(2 * time.Second)
		x, y := a.user(1), b.user(1)
		x2, y2 := a.sits(shared+1, 2), b.sits(shared+1, 2)
		routine, flash := x.press(fusion.Routine, false), x2.press(fusion.Flash, false)
		sung := song(t, 24_000)
		go x.sings(250, sung)
		go x2.sings(250, sung)
		time.Sleep(2 * time.Second)
		link.gives(30_000)
		time.Sleep(time.Second)
		n, m := len(y.heard(routine)), len(y2.heard(flash))
		time.Sleep(2 * time.Second)
		if more := len(y.heard(routine)) - n; more > 0 || n < 80 {
			t.Errorf("%d packets of the routine burst before the rain, and %d in it", n, more)
		}
		if more := len(y2.heard(flash)) - m; more < 95 {
			t.Errorf("%d packets of 100 of the urgent one", more)
		}
		if c := b.causes(routine); !slices.Equal(c, []string{"no_room"}) && !slices.Equal(c, []string{"released"}) {
			t.Errorf("the routine burst ends there as %v", c)
		}
		if _, ok := x.was(talk.Revoked, routine); ok {
			t.Error("it is ended at its own site too")
		}
		x.seat.Release()
		x2.seat.Release()
		time.Sleep(2 * time.Second)
	})
}
