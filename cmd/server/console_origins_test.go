package server

import (
	"net/http"
	"slices"
	"testing"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion"
)

func TestAnInvitationNamesNoAddressAtWhichTheServerDoesNotListen(t *testing.T) {
	t.Parallel()
	_, n := newCounty(t, "") // it listens on loopback only
	invitation := callAPI[wire.PhoneInvitation](t, n, http.MethodPost, "/phones/invitations",
		wire.PhoneInvitationRequest{Groups: []fusion.Number{70001}})
	isOwn := func(link string) bool { return slices.Contains(datadir.OwnAddresses(), datadir.HostOfURL(link)) }
	if len(invitation.Links) == 0 || slices.ContainsFunc(invitation.Links, isOwn) || !invitation.Local {
		t.Errorf("the links are %q; local: %t", invitation.Links, invitation.Local)
	}
}
