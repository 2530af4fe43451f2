package delivery_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAWarningsSummaryReadsNoMorePeopleThanItNames(t *testing.T) {
	s := newSite(t)
	n := s.warn()
	listing, found := state.NoticeListing{Notice: n.ID, Complete: true}, state.Findings{}
	for i := range fusion.Number(100) {
		listing.Recipients = append(listing.Recipients, state.Recipient{Unit: fusion.FirstInBook + i, Name: "村民"})
		found.Items = append(found.Items, state.Finding{Notice: n.ID, Unit: fusion.FirstInBook + i,
			What: state.FoundObstacle, Reason: string(state.NoGateway)})
	}
	s.do(command.NoticeList, listing)
	s.do(command.NoticeFind, found)
	r := s.reader()
	r.Names, s.rows = 12, 0
	x, err := r.Notice(n)
	if err != nil || len(x.Unreached) != 12 || x.More != 88 || x.People.Unreachable != 100 || s.rows > 20 {
		t.Errorf("%d rows were read for %+v, %v", s.rows, x, err)
	}
}

func TestAWarningsSummaryNamesAnOutletThatRefusedIt(t *testing.T) {
	s := newSite(t)
	n := s.warn()
	attempt := state.Attempt{ID: fusion.ID{1}, Means: state.ByOutlet, Via: "城运中心", Node: "a"}
	s.do(command.NoticeOutlet, state.OutletStep{Notice: n.ID, Attempt: attempt})
	attempt.Outcome = state.AttemptFailed
	s.do(command.NoticeOutlet, state.OutletStep{Notice: n.ID, Attempt: attempt})
	if x, err := s.reader().Notice(n); err != nil || x.Done || len(x.Unreached) != 1 || x.Unreached[0].Name != "城运中心" {
		t.Errorf("%+v, %v", x, err)
	}
}
