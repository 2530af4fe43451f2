package apply_test

import (
	"bytes"
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// wantChild checks whether another site counts as a child, or only asks to be one.
func (s *site) wantChild(other fusion.Site, isChild, asks bool) {
	s.t.Helper()
	p, applicants := must[state.Peer](s.t)(s.view().Peer(other)), must[[]fusion.Site](s.t)(s.view().Applicants())
	if (p.Parent == s.number()) != isChild || slices.Contains(applicants, other) != asks {
		s.t.Errorf("site %d is under %d, and %v ask; want child %t, asks %t", other, p.Parent, applicants, isChild, asks)
	}
}

func TestAnInvitationMakesAChildOnlyIfBothSitesMeanIt(t *testing.T) {
	for _, c := range []struct{ asNeighbour, joins, isChild bool }{
		{false, true, true}, {false, false, false}, {true, true, false}, {true, false, false},
	} {
		county, town := federated(t, 1), federated(t, 2, 1)
		hash, card := bytes.Repeat([]byte{7}, 32), peer(2)
		if c.joins {
			card.Parent = 1
		}
		county.do(command.SiteInvite,
			state.SiteInvitation{Hash: hash, Site: 2, Expires: state.Millis(county.now + 60_000), AsNeighbour: c.asNeighbour})
		county.do(command.SiteEnrol, state.SiteEnrolling{Hash: hash, Peer: card})
		town.do(command.SitePlaceSet, state.SitePlace{Parent: 1})
		exchange(county, town)
		county.wantChild(2, c.isChild, !c.isChild)
		county.do(command.SiteAdopt, state.PeerKey{Site: 2})
		county.wantChild(2, true, false)
	}
}

func TestANeighbourThatGivesUpItsClaimNoLongerAsks(t *testing.T) {
	county, town, card := federated(t, 1), federated(t, 2, 1), peer(2)
	county.refused("peer_unknown", command.SiteAdopt, state.PeerKey{Site: 2})
	card.Parent, card.AsNeighbour = 1, true
	county.do(command.PeerSet, card)
	county.wantChild(2, false, true)
	town.do(command.SitePlaceSet, state.SitePlace{Code: "331125"})
	exchange(county, town)
	county.wantChild(2, false, false)
}

func TestAnUpgradeKeepsTheChildrenAndBarsTheOtherNeighbours(t *testing.T) {
	county, child := federatedAt(t, state.PreviousVersion, 1, 3), peer(2)
	child.Parent = 1
	county.do(command.PeerSet, child)
	county.raiseTo(state.ClusterVersion)
	for _, n := range []fusion.Site{2, 3} {
		other := federated(t, n, 1)
		other.do(command.SitePlaceSet, state.SitePlace{Parent: 1})
		exchange(county, other)
		county.wantChild(n, n == 2, n == 3)
	}
}

func TestACallForHelpClimbsFromASiteThatIsNotAdopted(t *testing.T) {
	county, town, card := federated(t, 1), federated(t, 2, 1), peer(2)
	card.AsNeighbour = true
	county.do(command.PeerSet, card)
	town.do(command.SitePlaceSet, state.SitePlace{Parent: 1})
	id := town.do(command.AlertRaise, state.Alert{Unit: 20001, Text: "塌方"})
	town.do(command.AlertEscalate, state.AlertChange{ID: id, Stage: 3})
	exchangeAll(county, town)
	county.wantChild(2, false, true)
	if a := alertOf(county, id); a.Text != "塌方" || a.State != state.AlertRaised {
		t.Errorf("the county has %+v", a)
	}
}
