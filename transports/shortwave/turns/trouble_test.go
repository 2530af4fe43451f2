package turns

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

func TestStationThatDoesNotHearUsIsSilentUntilItAnswers(t *testing.T) {
	measure(t, open(3), 45, func(s *sim) time.Duration {
		s.SetHears(county, 1, false)
		l := s.send(1, county, fusion.Flash, 120)
		took := s.run(patience, func() bool { s.stations[1].Due(s.now); return s.hearing(1, county).Silent })
		s.SetHears(county, 1, true)
		if s.wait(2 * time.Minute); s.hearing(1, county).Silent || !l.at(county) {
			t.Errorf("seed %d: the path isn't used again", s.Seed)
		}
		return took
	})
}

func TestBusyNetMakesNobodySilent(t *testing.T) {
	for _, c := range []setup{open(7), hidden(7)} {
		measure(t, c, 330, func(s *sim) time.Duration {
			s.actAsRelay()
			for i := 1; i < s.Stations; i++ {
				s.send(i, county, fusion.Flash, 120)
			}
			return s.run(patience, func() bool {
				for i := 1; i < s.Stations; i++ {
					if s.hearing(i, county).Silent || s.hearing(county, i).Silent {
						t.Errorf("seed %d: silence between the county and %d at %d s", s.Seed, i, s.now.Unix())
						return true
					}
				}
				return !slices.ContainsFunc(s.stations, func(x *Station) bool { return x.outbox.packets.Len() > 0 })
			})
		})
	}
}

func TestSilentStationDoesNotHoldUpTheOthers(t *testing.T) {
	measure(t, hidden(8), 105, func(s *sim) time.Duration {
		s.stations[3] = nil
		s.send(county, 3, fusion.Flash, 2000)
		s.wait(time.Duration(300+s.rnd.IntN(120)) * time.Second)
		return up(s)
	})
}

func TestTownshipsGoOnWhenTheCountyDies(t *testing.T) {
	measure(t, open(7), 180, func(s *sim) time.Duration {
		for i := 1; i < s.Stations; i++ {
			s.send(i, county, fusion.Flash, 120)
		}
		s.wait(time.Duration(s.rnd.IntN(60)) * time.Second)
		s.stations[county] = nil
		return s.cross(1, 2, fusion.Flash, 120)
	})
}

func TestNeighbourRelaysForAStationThatTheCountyCannotHear(t *testing.T) {
	measure(t, open(7), 110, func(s *sim) time.Duration {
		s.SetHears(county, 1, false)
		s.SetHears(1, county, false)
		s.send(1, county, fusion.Flash, 120)
		took := s.run(patience, func() bool { s.stations[1].Due(s.now); return s.hearing(1, county).Silent })
		return took + s.cross(1, 2, fusion.Flash, 200) + s.cross(2, county, fusion.Flash, 200)
	})
}

func TestNetRecoversFromRestarts(t *testing.T) {
	measure(t, hidden(7).lossy(), 180, func(s *sim) time.Duration {
		for range 10 {
			s.send(1+s.rnd.IntN(6), county, fusion.Priority, 120)
			s.send(county, everyone, fusion.Priority, 120)
			s.wait(time.Duration(s.rnd.IntN(40)) * time.Second)
			s.restart(s.rnd.IntN(3))
		}
		s.restart(1)
		return s.cross(1, county, fusion.Flash, 120)
	})
}

func TestStationsLearnWhoHearsWhom(t *testing.T) {
	s := newSim(hidden(4), 1)
	s.SetHears(1, 2, true)
	s.SetHears(2, 1, true)
	for range 2 {
		down(s)
		s.wait(5 * time.Minute)
	}
	for pair, want := range map[[2]int][]Address{{county, 1}: {3}, {county, 3}: nil, {1, 2}: {1}, {3, county}: {2, 3}} {
		if got := s.hearing(pair[0], pair[1]).Hears; !slices.Equal(got, want) {
			t.Errorf("station %d thinks that %d hears %v, want %v", pair[0], pair[1], got, want)
		}
	}
	if s.wait(lately); s.hearing(county, 1).Hears != nil {
		t.Error("old news is kept")
	}
}

// The township and the county can't hear each other, so their frames collide at the neighbour.
func TestFlashReachesANeighbourThatHearsABusyCounty(t *testing.T) {
	const township, neighbour = 1, 6
	measure(t, hidden(7), 125, func(s *sim) time.Duration {
		s.SetHears(township, county, false)
		s.SetHears(county, township, false)
		s.SetHears(township, neighbour, true)
		s.SetHears(neighbour, township, true)
		s.onLetter = func(at int, l *letter) {
			if l.from == county {
				s.send(at, county, fusion.Routine, answerSize)
			}
		}
		s.send(township, county, fusion.Flash, 92)
		s.wait(time.Duration(10+s.rnd.IntN(20)) * time.Second)
		for i := 1; i < s.Stations; i++ {
			s.send(county, 1+(i+int(s.Seed))%6, fusion.Routine, 45)
			s.wait(time.Duration(s.rnd.IntN(4)) * time.Second)
		}
		s.run(patience, func() bool { s.stations[township].Due(s.now); return s.hearing(township, county).Silent })
		return s.cross(township, neighbour, fusion.Flash, 200)
	})
}
