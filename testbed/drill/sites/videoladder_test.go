package sites

import (
	"io"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/drill/harness"
)

func TestSpeechThatPicturesStarveFails(t *testing.T) {
	quick := make([]float64, 100)
	judged := func(rate int64, beside *heard) bool {
		d := harness.NewDrill(io.Discard)
		c := &videoDrill{TwoSiteTalk: &harness.TwoSiteTalk{Drill: d}, alone: make(map[int64]*heard),
			beside: make(map[int64]*heard)}
		for _, p := range plateaus()[:3] {
			c.alone[p.rate], c.beside[p.rate] = &heard{late: quick, said: 100}, &heard{late: quick, said: 100}
		}
		c.beside[rate] = beside
		c.speech()
		return d.Report.Passed
	}
	if !judged(harness.ClearSkyRate, &heard{late: quick, said: 100}) {
		t.Error("speech that is all there fails")
	}
	if judged(512_000, &heard{late: quick[:50], said: 100, missing: 50}) {
		t.Error("half of the speech is missing, and nobody minds")
	}
	if judged(128_000, nil) {
		t.Error("no speech was measured, and nobody minds")
	}
}

func TestTheFullestSecondIsThatOfASettledLink(t *testing.T) {
	at := func(s float64) time.Time { return time.Unix(1000, 0).Add(time.Duration(s * float64(time.Second))) }
	turns := []turn{{at(0), 8000}, {at(10), 800}}
	list := []linkLoad{{at(6), 0}, {at(7), 900}, {at(8), 2000}, {at(11), 6000}, {at(12), 7000}, {at(16), 7000}, {at(17), 7120}}
	if got := fullestSecond(list, turns); got != 1.2 {
		t.Errorf("%g", got)
	}
}

func TestAFadingLinkIsHeldAgainstWhatItCarries(t *testing.T) {
	at := func(s float64) time.Time { return time.Unix(1000, 0).Add(time.Duration(s * float64(time.Second))) }
	turns := []turn{{at(0), 8000}, {at(10), 4000}, {at(11), 2000}, {at(30), 8000}}
	even := []linkLoad{{at(8), 0}, {at(9.5), 1500}, {at(11), 2500}, {at(12.5), 2875}}
	if got := fadingSeconds(even, turns); got != 1 { // 4 kbit until it fades, then 4 and 3
		t.Errorf("what it carries: %g", got)
	}
	deaf := []linkLoad{{at(10), 0}, {at(11), 1000}, {at(12), 2000}, {at(13), 3000}}
	if got := fadingSeconds(deaf, turns); got != 3 {
		t.Errorf("three times as much: %g", got)
	}
	if got := fadingSeconds([]linkLoad{{at(29), 0}, {at(32), 9000}}, turns); got != 0 {
		t.Errorf("it clears up: %g", got)
	}
}

// A ladder that stays on a low step after the rain fails, and so does one that sends over a cut link.
func TestAStuckLadderFails(t *testing.T) {
	all := plateaus()
	judged := func(p plateau, at step, fps, kbit float64) bool {
		d := harness.NewDrill(io.Discard)
		c := &videoDrill{TwoSiteTalk: &harness.TwoSiteTalk{Drill: d}, fine: fine{2, 400}}
		s := seen{Steps: []step{at}}
		for ms := 0.0; fps > 0 && ms < 14_000; ms += 1000 / fps {
			s.Pictures = append(s.Pictures, [2]float64{1000 + ms, 400})
		}
		for ms := 0.0; ms < 14_000; ms += 1000 {
			s.Received = append(s.Received, [2]float64{1000 + ms, kbit * ms / 8})
		}
		c.hold(p, s, 1000, 1000, 15_000)
		return d.Report.Passed
	}
	for _, x := range []struct {
		what      string
		p         plateau
		at        step
		fps, kbit float64
		want      bool
	}{
		{"as it should be", all[4], step{At: 2000, Step: "moving", Layer: 2}, 10, 400, true},
		{"the smallest layer", all[4], step{At: 2000, Step: "moving"}, 10, 400, false},
		{"one below the first", all[4], step{At: 2000, Step: "moving", Layer: 1}, 10, 400, false},
		{"not all that there is", all[0], step{At: 2000, Step: "moving", Layer: 1, Why: "way_too_thin"}, 10, 400, false},
		{"the right layer, too late", all[4], step{At: 7000, Step: "moving", Layer: 2}, 10, 400, false},
		{"hardly anything of it", all[4], step{At: 2000, Step: "moving", Layer: 2}, 10, 20, false},
		{"a cut link", all[3], step{At: 2000, Step: "nothing"}, 0, 0, true},
		{"pictures over a cut link", all[3], step{At: 2000, Step: "nothing"}, 1, 0, false},
	} {
		if got := judged(x.p, x.at, x.fps, x.kbit); got != x.want {
			t.Errorf("%s: passed %t", x.what, got)
		}
	}
}
