package api

import (
	"context"
	"crypto/sha256"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/mumble"
	"github.com/guantong-net/guantong/clients/tak"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
)

// appAccounts gives the gateways of TAK and Mumble apps an account for each device.
type appAccounts struct {
	base
	guesses         *dispatch.Guesses
	phoneQuota      *dispatch.PhoneQuota
	connectedPhones *gossip.Phones
	presence        *presence.Board
	inboxes         *inbox.Service
	partnerGate     *partner.Gate
	poster          *dispatch.Poster
	partners        *dutyroom.Partners
	watchLocations  func()
	takGateway      *TAKGateway
}

func (s *appAccounts) takLogIn(ctx context.Context, id fusion.ID, remote string) (tak.Account, error) {
	find := func(v *state.View) (state.TAKDevice, error) { return v.TAKDevice(id) }
	d, err := dispatch.FindSiteWide(ctx, s.guesses, addressOf(remote), "tak", find)
	if err != nil {
		s.audit.Refusal(state.Audit{By: "system", Action: "tak.login", Target: id.String(),
			Result: fusion.ReasonOf(err), From: addressOf(remote)})
		return nil, err
	}
	a := s.newTAKAccount(d, remote)
	if !d.Partner.IsZero() {
		return takGuest{a}, a.check()
	}
	return a, a.check()
}

func (s *appAccounts) newTAKAccount(d state.TAKDevice, remote string) *takAccount {
	return &takAccount{accounts: s, device: d, remote: remote}
}

func (s *appAccounts) mumbleLogIn(ctx context.Context, secret, remote string) (mumble.Account, error) {
	hash := sha256.Sum256([]byte(secret))
	find := func(v *state.View) (fusion.ID, error) { return v.MumbleDeviceID(hash[:]) }
	id, err := dispatch.FindSiteWide(ctx, s.guesses, addressOf(remote), "mumble", find)
	if err != nil {
		return nil, endedIfMissing(err)
	}
	if d, err := getObject(s, (*state.View).TAKDevice, id); err == nil {
		return s.newMumbleGuest(d, remote), nil
	}
	return &mumbleAccount{accounts: s, device: id, remote: remote}, nil
}

func (s *appAccounts) newMumbleGuest(d state.TAKDevice, remote string) *mumbleGuest {
	return &mumbleGuest{takGuest: takGuest{s.newTAKAccount(d, remote)}, since: msOf(s.now().Add(-guestBacklogAge))}
}
