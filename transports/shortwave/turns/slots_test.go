package turns

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

func TestShortReportsShareOnePoll(t *testing.T) {
	short := func(s *sim) time.Duration { return report(s, 70) }
	t.Run("no loss", func(t *testing.T) { measure(t, hidden(7).fixedLength(), 70, short) })
	t.Run("loss", func(t *testing.T) { measure(t, hidden(7).fixedLength().lossy(), 120, short) })
}

func TestLoneFlashWaitsForNoSlots(t *testing.T) {
	measure(t, hidden(7).fixedLength(), 15, func(s *sim) time.Duration { return s.cross(6, county, fusion.Flash, 120) })
}

func TestDeadStationDoesNotHoldUpTheSlots(t *testing.T) {
	measure(t, hidden(8).fixedLength(), 135, func(s *sim) time.Duration {
		s.stations[1] = nil
		return up(s)
	})
}

func TestFlashOvertakesRoutineInSlots(t *testing.T) {
	measure(t, hidden(7).fixedLength(), 150, func(s *sim) time.Duration {
		for i := 1; i < 5; i++ {
			s.send(i, county, fusion.Routine, 2000)
		}
		s.wait(time.Duration(20+s.rnd.IntN(120)) * time.Second)
		return s.cross(5, county, fusion.Flash, 120)
	})
}

func TestHubsFlashForOneStationWaitsForOneRound(t *testing.T) {
	measure(t, hidden(7).fixedLength().lossy(), 90, func(s *sim) time.Duration {
		for i := 1; i < s.Stations; i++ {
			s.send(i, county, fusion.Flash, 120)
		}
		s.wait(30 * time.Second)
		return s.cross(county, 3, fusion.Flash, 80)
	})
}

func TestStationThatIsHeldUpLeavesItsSlotEmpty(t *testing.T) {
	s := newSim(hidden(3).fixedLength(), 1)
	station := s.stations[1]
	if _, err := station.Hear(s.now, county+1, []byte(samplePoll)); err != nil {
		t.Fatal(err)
	}
	_, slot := station.Due(s.now)
	if due, _ := station.Due(slot); !due {
		t.Error("it doesn't use its slot")
	}
	if due, _ := station.Due(slot.Add(2 * time.Second)); due {
		t.Error("it transmits into the next slot")
	}
}
