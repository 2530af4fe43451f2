package capout

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/state"
)

func TestAWarningThatASiteBelowOnlyShowsUsIsNotInTheFeed(t *testing.T) {
	own, watched := state.Notice{}, state.Notice{Watched: 3}
	if !isListed(nil, own) || isListed(nil, watched) {
		t.Errorf("our own: %v; the township's: %v", isListed(nil, own), isListed(nil, watched))
	}
}
