package intersite

import (
	"math"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

func bearers() *rapid.Generator[bearer.Live] {
	return rapid.Custom(func(t *rapid.T) bearer.Live {
		return bearer.Live{
			Rate: rapid.Int64Range(0, 400_000).Draw(t, "rate"), Size: rapid.IntRange(80, 1100).Draw(t, "size"), Overhead: rapid.IntRange(10, 130).Draw(t, "overhead"),
			Pack: time.Duration(rapid.IntRange(1, 6).Draw(t, "pack")) * voice.FrameTime,
		}
	})
}

// TestSpeechIsSharedByUrgencyWithinTheBudget checks assignRungs with random bearers and bursts.
func TestSpeechIsSharedByUrgencyWithinTheBudget(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		l := bearers().Draw(t, "bearer")
		var all []*demand
		for i := range rapid.IntRange(0, 12).Draw(t, "bursts") {
			all = append(all, &demand{
				rank:    rank{rapid.IntRange(0, 9).Draw(t, "emergency") == 0, fusion.Precedence(rapid.IntRange(0, 4).Draw(t, "precedence"))},
				arrival: i, rate: rapid.Int64Range(0, 60_000).Draw(t, "takes"), best: rapid.IntRange(0, 1).Draw(t, "best"),
			})
		}
		last := rapid.SampledFrom([]int{lowestOpusRung, lowestRung}).Draw(t, "last")
		assignRungs(l, last, all)
		sum := controlRate(l)
		for i, w := range all {
			if w.rung < w.best {
				t.Fatalf("burst %d is better than it may be", w.arrival)
			}
			if w.rung < notLive {
				sum += w.cost(l)
			}
			if i == 0 {
				continue
			}
			before := all[i-1]
			if w.above(before.rank) {
				t.Fatal("not in order")
			}
			if before.rung > max(w.rung, before.best) {
				t.Fatalf("rung %d for %+v, and %d for the less urgent %+v", before.rung, before.rank, w.rung, w.rank)
			}
			if before.rung < notLive && w.rung == notLive && before.rung < last && fitsAllLowest(l, last, all[:i+1]) {
				t.Fatal("a burst isn't sent, though it would fit if others stepped down")
			}
		}
		if sum > l.Rate && sum > controlRate(l) {
			t.Fatalf("%d bit/s of %d", sum, l.Rate)
		}
	})
}

func fitsAllLowest(l bearer.Live, last int, all []*demand) bool {
	return controlRate(l)+int64(len(all))*rungCost(l, last) <= l.Rate
}

// TestTheBudgetIsHard checks that in any period no more is sent than the bearer allows and twice what may be
// sent at once, even if the rate changes.
func TestTheBudgetIsHard(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		l := bearers().Draw(t, "bearer")
		b := budget{live: l}
		now := time.Unix(1, 0)
		sent, bucket := 0.0, b.bucketSize()
		room := 2 * bucket // what may still be sent, which never exceeds its first value
		for range rapid.IntRange(1, 300).Draw(t, "datagrams") {
			if rapid.IntRange(0, 30).Draw(t, "rain") == 0 {
				b.setLimits(bearers().Draw(t, "new"), now)
				room = 2 * b.bucketSize() // computed again
			}
			d := time.Duration(rapid.IntRange(0, 60).Draw(t, "ms")) * time.Millisecond
			now = now.Add(d)
			room = math.Min(room+float64(b.live.Rate)/8*d.Seconds(), 2*b.bucketSize())
			if size := rapid.IntRange(1, b.live.Size).Draw(t, "size"); b.take(now, size, rapid.Bool().Draw(t, "word")) {
				cost := float64(size + b.live.Overhead)
				sent, room = sent+cost, room-cost
				if room < -1 {
					t.Fatalf("%.0f octets too many after %.0f", -room, sent)
				}
			}
		}
	})
}

// TestOneNumberingWhateverTheCoding checks that numbers continue when the coding changes within a burst, and
// that the talker's pauses and losses are kept.
func TestOneNumberingWhateverTheCoding(t *testing.T) {
	var n numbering
	at := time.Unix(1, 0)
	renumber := func(seq uint16, ticks uint32, marker bool) (uint16, uint32) {
		return n.renumber(&voice.Packet{Codec: codec.Opus, Seq: seq, Time: ticks, Marker: marker, Arrived: at})
	}
	for _, step := range []struct {
		after    time.Duration
		seq      uint16
		time     uint32
		marker   bool
		wantSeq  uint16
		wantTime uint32
	}{
		{0, 65534, 4294966000, true, 65534, 4294966000},
		{20 * time.Millisecond, 65535, 4294966960, false, 65535, 4294966960},
		// A pause.
		{500 * time.Millisecond, 0, 4294966960 + 24000 - 1<<32, true, 0, 4294966960 + 24000 - 1<<32},
		// Two are lost.
		{60 * time.Millisecond, 3, 26544, false, 3, 26544},
		// The coding changes.
		{80 * time.Millisecond, 1, 960, true, 4, 26544 + 3840},
		{20 * time.Millisecond, 2, 1920, false, 5, 26544 + 4800},
		{20 * time.Millisecond, 700, 9, true, 6, 26544 + 5760}, // and changes again
	} {
		at = at.Add(step.after)
		if seq, ticks := renumber(step.seq, step.time, step.marker); seq != step.wantSeq || ticks != step.wantTime {
			t.Errorf("packet %d at %d goes out as %d at %d, want %d at %d", step.seq, step.time, seq, ticks, step.wantSeq, step.wantTime)
		}
	}
}
