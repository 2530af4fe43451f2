package apply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestCodesOfDivisionsAreThoseOfTheStandard(t *testing.T) {
	for _, good := range []string{"", "510000", "510100", "510181", "510181105", "510181105000", "510181105201", "441900003", "710000", "820000", "110101", "429004"} {
		if err := state.CheckCode(good); err != nil {
			t.Errorf("%s: %v", good, err)
		}
	}
	for _, wrong := range []string{"5", "51018", "5101811", "51018110", "5101811050", "51018a", "990000", "160000", "510001", "510000001", "510181000", "510181000201", "５１０１８１", "5101811052010"} {
		if err := state.CheckCode(wrong); err == nil {
			t.Errorf("%s was accepted", wrong)
		}
	}
	for _, x := range []struct {
		code, above string
		within      bool
	}{
		{"510181", "510100", true}, {"510100", "510000", true}, {"510181", "510000", true}, {"510181105", "510181", true}, {"510181105201", "510181105", true},
		{"441900003", "441900", true}, {"510181105201", "510181105000", true}, {"510181", "510181", false}, {"510100", "510181", false}, {"330181", "510100", false},
		{"510181", "", false}, {"", "510000", false}, {"510182105", "510181", false},
	} {
		if got := state.DivisionOf(x.code).Within(state.DivisionOf(x.above)); got != x.within {
			t.Errorf("%s in %s: %v", x.code, x.above, got)
		}
	}
}

func TestASiteSaysWhereItStandsAndTheLatestCounts(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	a.do(command.SitePlaceSet, state.SitePlace{Code: "510000"})
	first := a.owed(2)
	a.do(command.SitePlaceSet, state.SitePlace{Code: "510100"})
	exchange(a, b)
	b.take(1, first...)
	if p := must[state.Peer](t)(b.view().Peer(1)); p.Code != "510100" || p.Name != "站1" {
		t.Fatalf("%+v", p)
	}
	b.refused("code_not_below", command.SitePlaceSet, state.SitePlace{Code: "330100", Parent: 1})
	b.do(command.SitePlaceSet, state.SitePlace{Code: "510181", Parent: 1})
	exchange(a, b)
	if p := must[state.Peer](t)(a.view().Peer(2)); p.Code != "510181" || p.Parent != 1 {
		t.Fatalf("%+v", p)
	}
	a.refused("parent_loop", command.SitePlaceSet, state.SitePlace{Parent: 2})
	a.refused("bad_parent", command.SitePlaceSet, state.SitePlace{Parent: 1})
	a.refused("bad_code", command.SitePlaceSet, state.SitePlace{Code: "5101"})
	if p := must[state.SitePlace](t)(b.view().Place()); p.Parent != 1 {
		t.Fatalf("%+v", p)
	}
}

func TestASiteThatIsEnrolledLaterIsToldWhereTheOthersStand(t *testing.T) {
	a, b := federated(t, 1), federated(t, 2, 1)
	a.do(command.SitePlaceSet, state.SitePlace{Code: "510000"})
	a.do(command.PeerSet, peer(2))
	exchange(a, b)
	if p := must[state.Peer](t)(b.view().Peer(1)); p.Code != "510000" {
		t.Fatalf("%+v", p)
	}
	a.do(command.SiteSet, state.Site{Number: 1, Name: "省厅", Realm: "guantong", Incarnation: 1<<32 | 1})
	exchange(a, b)
	if p := must[state.Peer](t)(b.view().Peer(1)); p.Name != "省厅" {
		t.Fatalf("%+v", p)
	}
	// A peer with an impossible parent is refused.
	p := must[state.Peer](t)(b.view().Peer(1))
	p.Parent = fusion.MaxSite + 1
	b.refused("bad_peer", command.PeerSet, p)
}
