package clock_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/state/clock"
)

const hour, day, year = 3600_000, 24 * hour, 365 * day // ms

func TestAJumpAgesNothing(t *testing.T) {
	const noon = 56 * year
	wrongYear := clock.Jumps{{From: noon, By: year}}
	corrected := append(wrongYear, clock.Jump{From: noon + year + hour, By: -year})
	noBattery := clock.Jumps{{From: noon, By: -noon}, {From: 2 * hour, By: noon}}
	for _, c := range []struct {
		name            string
		jumps           clock.Jumps
		dated, now, age int64
	}{
		{"no jump", nil, noon, noon + hour, hour},
		{"before a wrong year", wrongYear, noon - hour, noon + year + hour, 2 * hour},
		{"in a wrong year", wrongYear, noon + year, noon + year + hour, hour},
		{"before a wrong year that was corrected", corrected, noon - hour, noon + 2*hour, 3 * hour},
		{"after the correction", corrected, noon + hour, noon + 2*hour, hour},
		{"in 1970", noBattery, hour, noon + 3*hour, 2 * hour},
		{"before the battery was empty", noBattery, noon - day, noon + 3*hour, day + 3*hour},
	} {
		if got := c.now - c.jumps.Start(c.dated); got != c.age {
			t.Errorf("%s: %d hours old, not %d", c.name, got/hour, c.age/hour)
		}
		if end := c.jumps.End(c.dated+day, day); c.age < day && end-c.now != day-c.age {
			t.Errorf("%s: %d hours are left of a day", c.name, (end-c.now)/hour)
		}
	}
	if got := wrongYear.Ago(noon+year+hour, day); got != noon+hour-day {
		t.Errorf("a day ago the clock showed %d", got)
	}
	if got := corrected.Ago(noon+day+hour/2, day); got != noon+hour/2 {
		t.Errorf("all before %d counts as a day old, though that was in the wrong year", got)
	}
	if got := noBattery.Ago(noon+3*hour, 90*day); got != noon+3*hour-90*day {
		t.Errorf("a start in 1970 holds retention back at %d", got)
	}
	if len(wrongYear.Recent(noon+year+30*day)) != 1 || len(wrongYear.Recent(noon+year+32*day)) != 0 {
		t.Error("a jump must be recent for 31 days")
	}
}
