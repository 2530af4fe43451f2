package apply

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/relay/tree"
)

func TestOnlyDaysOfContactEndASitesRightToReturn(t *testing.T) {
	const connected, cutOff = 2, 3
	var left returnDaysLeft
	left.Sites[returnDays-1] = tree.SetOf(connected, cutOff)
	for day := range int64(returnDays) {
		if !left.sites().Has(connected) {
			t.Fatalf("it ended after %d days", day)
		}
		left.count(100+10*day, tree.SetOf(connected))
		left.count(100+10*day, tree.SetOf(connected)) // the same day again
	}
	if got := left.sites(); got != tree.SetOf(cutOff) {
		t.Errorf("%v may still return", got.List())
	}
}
