package courier

import (
	"errors"
	"log/slog"
	"testing"

	"github.com/guantong-net/guantong/fusion"
)

func TestOneSitesSuccessDoesNotHideAnothersTroubleInTheOneWayDirectory(t *testing.T) {
	g := NewGap(Outlet{}, nil, map[fusion.Site]*Turns{2: nil, 3: nil}, GapDeps{Log: slog.New(slog.DiscardHandler)})
	g.noteWriteError(t.Context(), 2, errors.New("the site has no key"))
	g.noteWriteError(t.Context(), 3, nil)
	if contacts := g.Contacts(nil); contacts[0].Links[0].Ready || !contacts[1].Links[0].Ready {
		t.Errorf("the contacts are %+v", contacts)
	}
}
