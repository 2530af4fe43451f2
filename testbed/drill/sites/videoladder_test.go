package sites

import (
	"io"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/drill/harness"
)

func TestSpeechThatPicturesStarveFails(t *testing.T) {
	noDelays := make([]float64, 100)
	passes := func(rate int64, withVideo *speechStats) bool {
		d := harness.NewDrill(io.Discard)
		c := &videoDrill{TwoSiteTalk: &harness.TwoSiteTalk{Drill: d}, alone: make(map[int64]*speechStats),
			withVideo: make(map[int64]*speechStats)}
		for _, p := range plateaus()[:3] {
			c.alone[p.rate], c.withVideo[p.rate] =
				&speechStats{delays: noDelays, sent: 100}, &speechStats{delays: noDelays, sent: 100}
		}
		c.withVideo[rate] = withVideo
		c.checkSpeech()
		return d.Report.Passed
	}
	if !passes(harness.ClearSkyRate, &speechStats{delays: noDelays, sent: 100}) {
		t.Error("the drill fails although all speech arrived")
	}
	if passes(512_000, &speechStats{delays: noDelays[:50], sent: 100, missing: 50}) {
		t.Error("the drill passes although half of the speech is missing")
	}
	if passes(128_000, nil) {
		t.Error("the drill passes although no speech was measured")
	}
}

func TestTheFullestSecondIsThatOfASettledLink(t *testing.T) {
	at := func(s float64) time.Time { return time.Unix(1000, 0).Add(time.Duration(s * float64(time.Second))) }
	changes := []rateChange{{at(0), 8000}, {at(10), 800}}
	list := []linkLoad{{at(6), 0}, {at(7), 900}, {at(8), 2000}, {at(11), 6000}, {at(12), 7000}, {at(16), 7000}, {at(17), 7120}}
	if got := peakLoad(list, changes); got != 1.2 {
		t.Errorf("peak load %g, want 1.2", got)
	}
}

func TestAFadingLinkIsHeldAgainstWhatItCarries(t *testing.T) {
	at := func(s float64) time.Time { return time.Unix(1000, 0).Add(time.Duration(s * float64(time.Second))) }
	changes := []rateChange{{at(0), 8000}, {at(10), 4000}, {at(11), 2000}, {at(30), 8000}}
	adapting := []linkLoad{{at(8), 0}, {at(9.5), 1500}, {at(11), 2500}, {at(12.5), 2875}}
	if got := peakLoadWhileFading(adapting, changes); got != 1 { // 4 kbit until it fades, then 4 and 3
		t.Errorf("a sender that follows the link's rate: load %g, want 1", got)
	}
	constant := []linkLoad{{at(10), 0}, {at(11), 1000}, {at(12), 2000}, {at(13), 3000}}
	if got := peakLoadWhileFading(constant, changes); got != 3 {
		t.Errorf("a sender that keeps its rate: load %g, want 3", got)
	}
	if got := peakLoadWhileFading([]linkLoad{{at(29), 0}, {at(32), 9000}}, changes); got != 0 {
		t.Errorf("a link whose rate rises: load %g, want 0", got)
	}
}

// A ladder that stays on a low step after the rain fails, and so does one that sends over a cut link.
func TestAStuckLadderFails(t *testing.T) {
	all := plateaus() // 0 is before the rain, 3 the cut link, 4 after the rain
	passes := func(p plateau, at step, fps, kbit float64) bool {
		d := harness.NewDrill(io.Discard)
		c := &videoDrill{TwoSiteTalk: &harness.TwoSiteTalk{Drill: d}, baseline: baseline{2, 400}}
		s := viewerLog{Steps: []step{at}}
		for ms := 0.0; fps > 0 && ms < 14_000; ms += 1000 / fps {
			s.Pictures = append(s.Pictures, [2]float64{1000 + ms, 400})
		}
		for ms := 0.0; ms < 14_000; ms += 1000 {
			s.Received = append(s.Received, [2]float64{1000 + ms, kbit * ms / 8})
		}
		c.checkPlateau(p, s, 1000, 1000, 15_000)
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
		if got := passes(x.p, x.at, x.fps, x.kbit); got != x.want {
			t.Errorf("%s: passed %t", x.what, got)
		}
	}
}
