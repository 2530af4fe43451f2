package apply_test

import (
	"fmt"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// finishPendingWork applies the commands without letters that the relay proposes while work is left.
func (s *site) finishPendingWork() {
	for n := 0; must[bool](s.t)(s.view().Unblocked()); n++ {
		if n == 100 {
			s.t.Fatal("the work that is left doesn't end")
		}
		s.take(0)
	}
}

func (s *site) addMembers(group fusion.Number, n int) {
	for i := range n {
		unit := fusion.NewNumber(s.number(), uint16(1000+i))
		s.do(command.UnitSet, state.Unit{Number: unit, Name: fmt.Sprint("网格员", i), Kind: state.PersonUnit})
		s.do(command.MemberSet, state.Member{Group: group, Unit: unit, Talk: true})
	}
}

func (s *site) memberCount(group fusion.Number) int {
	return len(must[[]state.Member](s.t)(s.view().Members(group)))
}

func TestAllMembersOfALargeSharedGroupAreIntroduced(t *testing.T) {
	others := []fusion.Site{2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12}
	home, last := federated(t, 1, others...), federated(t, 12, 1)
	home.addMembers(10100, 300)
	share(home, others...)
	if !must[bool](t)(home.view().Unblocked()) {
		t.Fatal("one command had room for all, so this test needs a larger group")
	}
	home.finishPendingWork()
	exchange(home, last)
	if last.finishPendingWork(); last.memberCount(10100) != 300 {
		t.Errorf("%d of 300 members are known at the other site", last.memberCount(10100))
	}
}

// gaps prints each SharingGap as {Group From [NotReached] [Unknown]}.
func (s *site) gaps() string {
	return fmt.Sprint(must[[]state.SharingGap](s.t)(s.view().SharingGaps()))
}

func TestSitesThatShareAGroupAndDoNotKnowEachOtherAreNamed(t *testing.T) {
	home, east, west := federated(t, 1, 2, 3), federated(t, 2, 1), federated(t, 3, 1)
	share(home, 2, 3)
	if got := home.gaps(); got != "[{10100 2 [] [3]} {10100 3 [] [2]}]" {
		t.Errorf("before the sites have answered: %s", got)
	}
	exchange(home, east)
	exchange(home, west)
	if got := home.gaps(); got != "[{10100 2 [3] []} {10100 3 [2] []}]" {
		t.Errorf("at the home site: %s", got)
	}
	if got, name := east.gaps(), must[string](t)(east.view().SiteName(3)); got != "[{10100 2 [3] []}]" || name != "站3" {
		t.Errorf("at the township: %s, named %q", got, name)
	}

	east.addMembers(10100, 2)
	exchange(east, home)
	exchange(home, west)
	if numbers := must[[]fusion.Number](t)(west.view().MemberNumbers(10100)); len(numbers) != 2 || west.memberCount(10100) != 0 {
		t.Errorf("the members of a site that isn't enrolled must count: %v", numbers)
	}

	east.do(command.PeerSet, peer(3))
	west.do(command.PeerSet, peer(2))
	east.finishPendingWork()
	exchange(home, east)
	exchange(home, west)
	exchange(east, west)
	if home.gaps() != "[]" || east.gaps() != "[]" || west.memberCount(10100) != 2 {
		t.Errorf("after the enrolment: %s, %s, %d members", home.gaps(), east.gaps(), west.memberCount(10100))
	}
}

func TestASignedReportIsListedUntilItArrivesThoughItsIncidentIsClosed(t *testing.T) {
	county, city := countyAndCity(t)
	unarrived := func() int { return len(must[[]state.Report](t)(county.view().UnarrivedReports())) }
	first := county.draftAndSign(state.ReportDrafting{Form: landslide(3)})
	if unarrived() != 1 {
		t.Fatal("the first report isn't listed")
	}
	county.draftAndSign(state.ReportDrafting{Incident: first.Incident, Final: true, Form: landslide(3)})
	county.do(command.IncidentSet, state.IncidentChange{ID: first.Incident, State: state.IncidentClosed, Result: "处置完毕"})
	if unarrived() != 2 {
		t.Errorf("%d of 2 reports are listed", unarrived())
	}
	if exchange(county, city); unarrived() != 0 {
		t.Errorf("%d reports are listed after their arrival", unarrived())
	}
}
