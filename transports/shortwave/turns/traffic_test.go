package turns

import (
	"flag"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/fake/hf"
)

const (
	answerSize = 25
	patience   = 20 * time.Minute
)

func open(stations int) setup { return setup{ChannelConfig: hf.ChannelConfig{Stations: stations}} }

func hidden(stations int) setup {
	return setup{ChannelConfig: hf.ChannelConfig{Stations: stations}, hidden: true}
}

func (c setup) lossy() setup      { c.Loss = 0.1; return c }
func (c setup) fading() setup     { c.Faded = 0.1; return c }
func (c setup) shortLists() setup { c.countyOnly = true; return c }
func (c setup) fixedLength() setup {
	c.Rate, c.Keying = 1_000_000, 3600*time.Millisecond
	return c
}

var seedCount = flag.Int("seeds", 20, "runs of each simulated scenario")

// measure checks the 95th percentile of a time over many seeds, and that the net falls silent afterwards.
func measure(t *testing.T, c setup, limitSeconds float64, scenario func(*sim) time.Duration) {
	t.Helper()
	var took []float64
	frames, seeds := 0, *seedCount
	for seed := range seeds {
		s := newSim(c, seed)
		took = append(took, scenario(s).Seconds())
		s.wait(2 * time.Hour)
		before := s.Traffic()
		if s.wait(2 * time.Hour); s.Traffic() != before {
			t.Errorf("seed %d: the idle net transmits", seed)
		}
		frames += before.Packets
	}
	slices.Sort(took)
	p95 := took[(seeds-1)*95/100]
	t.Logf("median %.0f s, p95 %.0f s, worst %.0f s; %d frames", took[seeds/2], p95, took[seeds-1], frames/seeds)
	if p95 > limitSeconds {
		t.Errorf("the limit is %.0f s", limitSeconds)
	}
}

// actAsRelay answers each letter, and lets the county pass it on to all.
func (s *sim) actAsRelay() {
	s.onLetter = func(at int, l *letter) {
		if l.octets == answerSize {
			return
		}
		s.send(at, l.from, fusion.Flash, answerSize)
		if at == county {
			s.send(county, everyone, fusion.Flash, 200)
		}
	}
}

func down(s *sim) time.Duration {
	s.actAsRelay()
	l := s.send(county, everyone, fusion.Flash, 170)
	return s.run(patience, func() bool {
		for i := 1; i < s.Stations; i++ {
			if s.stations[i] != nil && !l.at(i) {
				return false
			}
		}
		return true
	})
}

// up lets all townships report at once, in two packets each.
func up(s *sim) time.Duration { return report(s, 110) }

func report(s *sim, leastOctets int) time.Duration {
	s.actAsRelay()
	began := s.now
	var reports []*letter
	for i := 1; i < s.Stations; i++ {
		if s.stations[i] != nil {
			reports = append(reports, s.send(i, county, fusion.Flash, leastOctets+s.rnd.IntN(21)))
			s.wait(time.Duration(s.rnd.IntN(1000/s.Stations)) * time.Millisecond)
		}
	}
	s.run(patience, func() bool { return !slices.ContainsFunc(reports, func(l *letter) bool { return !l.at(county) }) })
	return s.now.Sub(began)
}

func TestFlashCrossesTheNetInTime(t *testing.T) {
	for _, c := range []struct {
		name string
		setup
		down, up float64
	}{
		{"open", open(7), 15, 85},
		{"hidden", hidden(7), 15, 85},
		{"short lists", hidden(7).shortLists(), 15, 85},
		{"open with short lists", open(7).shortLists(), 15, 85},
		{"loss", hidden(7).lossy(), 90, 240},
		{"fades", hidden(7).fading(), 90, 300},
		{"fixed length", hidden(7).fixedLength(), 15, 100},
		{"fixed length with loss", hidden(7).fixedLength().lossy(), 150, 180},
		{"fixed length with fades", hidden(7).fixedLength().fading(), 150, 300},
		{"fixed length and open", open(7).fixedLength(), 15, 120},
		{"fixed length with short lists", hidden(7).fixedLength().shortLists(), 15, 180},
		{"twenty of fixed length", hidden(20).fixedLength(), 15, 600},
		{"twenty", open(20), 15, 240},
		{"twenty hidden", hidden(20), 15, 240},
		{"twenty with loss", hidden(20).lossy(), 300, 600},
	} {
		t.Run(c.name+" down", func(t *testing.T) { measure(t, c.setup, c.down, down) })
		t.Run(c.name+" up", func(t *testing.T) { measure(t, c.setup, c.up, up) })
	}
}

func (s *sim) cross(from, to int, level fusion.Precedence, octets int) time.Duration {
	l := s.send(from, to, level, octets)
	return s.run(patience, func() bool { return l.at(to) })
}

func TestTwoStationsUseMostOfTheAirTime(t *testing.T) {
	const octets, bitsPerSecond = 9400, 162
	measure(t, open(2), octets*8/bitsPerSecond, func(s *sim) time.Duration {
		return s.cross(1, county, fusion.Routine, octets)
	})
}

func TestLoneFlashNeedsNoRollCall(t *testing.T) {
	measure(t, hidden(7), 13, func(s *sim) time.Duration { return s.cross(1, county, fusion.Flash, 120) })
}

func TestFlashOvertakesTheRoutineOfOthers(t *testing.T) {
	measure(t, hidden(7), 75, func(s *sim) time.Duration {
		s.send(1, county, fusion.Routine, 5000)
		s.send(county, 2, fusion.Routine, 5000)
		s.wait(time.Duration(60+s.rnd.IntN(60)) * time.Second)
		return s.cross(5, county, fusion.Flash, 120)
	})
}
