package state_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/state"
)

func TestACountyCountsItsTownshipsPeopleOnce(t *testing.T) {
	type tally = state.Tally
	for name, x := range map[string]struct{ county, township, want tally }{
		"a few have a smartphone": {
			tally{Listed: 100, Sent: 100, Confirmed: 7, ToCall: 9}, tally{Listed: 5, Sent: 5, Confirmed: 2, ToCall: 3},
			tally{Listed: 100, Sent: 100, Confirmed: 7, ToCall: 9}},
		"the township goes from door to door": {
			tally{Listed: 100, MustConfirm: 100, ToCall: 100, Overdue: 100, Unreachable: 100},
			tally{Listed: 100, Sent: 90, Delivered: 90, Confirmed: 90, MustConfirm: 100, ToCall: 10},
			tally{Listed: 100, Sent: 90, Delivered: 90, Confirmed: 90, MustConfirm: 100, ToCall: 10, Overdue: 10,
				Unreachable: 10}},
		"both may have reached the same people": {
			tally{Listed: 100, Sent: 100, Delivered: 40}, tally{Listed: 100, Sent: 50, Delivered: 50},
			tally{Listed: 100, Sent: 100, Delivered: 50}},
		"the county lists nobody": {tally{}, tally{Listed: 3, Sent: 1}, tally{Listed: 3, Sent: 1}},
	} {
		got := x.county
		if got.Add(state.SiteProgress{Ours: x.county, Theirs: x.township}.Gain(), 1); got != x.want {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
