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
		countysName string
		division    warning.Division
		want        warning.Cover
	}{{"张", neighbour, warning.Outside}, {"张", mistyped, warning.Inside}, {"", neighbour, warning.Inside}} {
		r := resident{Contact: state.Contact{Division: c.division}, countysName: c.countysName, siteDivision: township}
		if got := r.cover(warning.Area{{Divisions: []warning.Division{township}}}, time.Time{}); got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}
