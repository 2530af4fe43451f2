package notify

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

func TestATownshipLeavesOutOnlyThoseWhomItsCountyHasMoved(t *testing.T) {
	const township, neighbour, mistyped = "331124101000", "331124102201", "331142101201"
	for _, c := range []struct {
		atCounty, division warning.Division
		want               warning.Cover
	}{
		{neighbour, neighbour, warning.Outside}, {mistyped, mistyped, warning.Inside}, {"", neighbour, warning.Inside},
		{township, neighbour, warning.Inside}, // the township has mistyped it
	} {
		r := resident{Contact: state.Contact{Division: c.division}, countysDivision: c.atCounty, siteDivision: township}
		if got := r.cover(warning.Area{{Divisions: []warning.Division{township}}}, time.Time{}); got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}
