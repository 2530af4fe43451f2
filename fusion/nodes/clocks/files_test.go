package clocks

import (
	"slices"
	"testing"
	"time"
)

func TestAFilesDateIsOddIfNoJourneyExplainsIt(t *testing.T) {
	for ahead, odd := range map[time.Duration]bool{-14 * day: true, -day: false, 0: false, time.Hour: true} {
		m := newMachine(0)
		m.HearFile(child.Site, start.Add(ahead))
		m.uptime = 2 * day
		if list := m.OddFiles(); odd != slices.Equal(list, []Difference{{child, ahead}}) || m.Verdict().Compared {
			t.Errorf("dated %v ahead: %+v, %+v", ahead, list, m.Verdict())
		}
	}
}

func TestAnOddFileIsSettledByBetterEvidence(t *testing.T) {
	for name, settle := range map[string]func(*machine){
		"our clock is set": func(m *machine) { m.ahead = 0 },
		"a later file":     func(m *machine) { m.HearFile(parent.Site, start.Add(m.ahead)) },
		"the site answers": func(m *machine) { m.Hear(parent, Reading{Time: start.UnixMilli()}) },
	} {
		m := newMachine(-14 * day)
		m.HearFile(parent.Site, start)
		before := m.OddFiles()
		if settle(m); len(before) != 1 || len(m.OddFiles()) != 0 {
			t.Errorf("%s: %+v, then %+v", name, before, m.OddFiles())
		}
	}
}
