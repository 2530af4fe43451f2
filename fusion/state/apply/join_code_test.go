package apply_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func (s *site) townshipCode(secret byte, number fusion.Site, division string) state.SiteInvitation {
	return state.SiteInvitation{Hash: token(secret), Site: number, Expires: state.Millis(s.now + 60_000),
		Township: &state.Township{Name: "古市镇", Code: division}}
}

func TestAUsedExpiredOrRevokedCodeMakesNoTownship(t *testing.T) {
	s := federated(t, 1)
	for n := range byte(3) {
		s.do(command.SiteInvite, s.townshipCode(n+2, fusion.Site(n+2), fmt.Sprint(331124100+int(n))))
	}
	s.do(command.SiteEnrol, state.SiteEnrolling{Hash: token(2), Peer: peer(2)})
	s.refused("token_used", command.JoinCodeRevoke, state.IDKey{ID: state.JoinCodeID(token(2))})
	s.do(command.PeerCut, state.PeerKey{Site: 2})
	s.refused("token_used", command.SiteEnrol, state.SiteEnrolling{Hash: token(2), Peer: peer(2)})
	s.do(command.JoinCodeRevoke, state.IDKey{ID: state.JoinCodeID(token(3))})
	s.refused("token_revoked", command.SiteEnrol, state.SiteEnrolling{Hash: token(3), Peer: peer(3)})
	s.now += 60_000
	s.refused("token_expired", command.SiteEnrol, state.SiteEnrolling{Hash: token(4), Peer: peer(4)})
	s.refused("token_unknown", command.JoinCodeRevoke, state.IDKey{ID: state.JoinCodeID(token(9))})
	if peers := must[[]state.Peer](t)(s.view().Peers()); slices.ContainsFunc(peers, state.Peer.Enrolled) {
		t.Errorf("enrolled: %+v", peers)
	}
}

func TestARevokedTokenMakesNoNode(t *testing.T) {
	s := sampleSite(t)
	s.do(command.TokenAdd, state.JoinToken{Hash: token(1), Expires: state.Millis(s.now + 60_000)})
	s.do(command.JoinCodeRevoke, state.IDKey{ID: state.JoinCodeID(token(1))})
	s.refused("token_revoked", command.TokenUse, state.TokenUse{Hash: token(1), Node: "node-2", Address: "b:7400"})
	if nodes := must[[]state.Node](t)(s.view().Nodes()); len(nodes) != 0 {
		t.Errorf("%+v", nodes)
	}
}

func TestATownshipGetsAFreeNumberAndADivisionInOurs(t *testing.T) {
	s := federated(t, 1, 2)
	next := func() fusion.Site { return must[fusion.Site](t)(s.view().NextSite(state.Millis(s.now))) }
	s.do(command.SitePlaceSet, state.SitePlace{Code: "331124"})
	s.refused("code_not_below", command.SiteInvite, s.townshipCode(1, 3, "331125100"))
	s.refused("bad_code", command.SiteInvite, s.townshipCode(1, 3, ""))
	s.refused("site_taken", command.SiteInvite, s.townshipCode(1, 2, "331124100"))
	s.do(command.SiteInvite, s.townshipCode(1, next(), "331124100"))
	s.refused("site_taken", command.SiteInvite, s.townshipCode(2, 3, "331124101"))
	s.refused("division_invited", command.SiteInvite, s.townshipCode(2, 4, "331124100"))
	if next() != 4 {
		t.Errorf("after an open code for 3 comes %d", next())
	}
	s.do(command.JoinCodeRevoke, state.IDKey{ID: state.JoinCodeID(token(1))})
	if next() != 3 {
		t.Errorf("a revoked code keeps its number: next is %d", next())
	}
}

func TestOnlyANewSiteMayHaveOneAdministrator(t *testing.T) {
	s := sampleSite(t)
	site := must[state.Site](t)(s.view().Site())
	site.OneAdmin = true
	s.refused("roles_exclude", command.SiteSet, site)
}

func TestSharingWithOneSiteLeavesTheOthers(t *testing.T) {
	s, group := federated(t, 1, 2, 3), fusion.NewNumber(1, 77)
	s.do(command.GroupSet, state.Group{Number: group, Name: "防汛", Kind: state.TalkGroup, Precedence: fusion.Routine})
	for _, step := range []struct {
		change       state.SharingChange
		sites, below []fusion.Site
	}{
		{state.SharingChange{Site: 2, Shared: true}, []fusion.Site{2}, nil},
		{state.SharingChange{Shared: true}, []fusion.Site{2}, []fusion.Site{1}}, // there is no tree yet
		{state.SharingChange{Site: 3, Shared: true}, []fusion.Site{2, 3}, []fusion.Site{1}},
		{state.SharingChange{Site: 3, Shared: true}, []fusion.Site{2, 3}, []fusion.Site{1}},
		{state.SharingChange{}, []fusion.Site{2, 3}, nil},
		{state.SharingChange{Site: 2}, []fusion.Site{3}, nil},
	} {
		step.change.Group = group
		s.do(command.GroupShareChange, step.change)
		got := must[state.GroupSharing](t)(s.view().ChosenSharing(group))
		sharers := must[[]fusion.Site](t)(s.view().Sharers(group))
		if !slices.Equal(got.Sites, step.sites) || !slices.Equal(got.Below, step.below) || !slices.Equal(sharers, step.sites) {
			t.Fatalf("after %+v: %+v, shared with %v", step.change, got, sharers)
		}
	}
	s.refused("peer_unknown", command.GroupShareChange, state.SharingChange{Group: group, Site: 9, Shared: true})
}
