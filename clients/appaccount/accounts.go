package appaccount

import (
	"context"
	"crypto/sha256"
	"sync"
	"time"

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

// Deps are what the accounts need.
type Deps struct {
	Record     state.Record
	Viewer     *dispatch.Viewer
	Committer  *dispatch.Committer
	Auditor    *dispatch.Auditor
	Guesses    *dispatch.Guesses
	PhoneQuota *dispatch.PhoneQuota
	Poster     *dispatch.Poster
	Inboxes    *inbox.Service
	Connected  *gossip.Phones
	Presence   *presence.Board

	PartnerGate    *partner.Gate
	CheckCurrent   func() error // fails if this node's record may lag behind the site's
	WatchLocations func()       // keeps the locations of other sites' units coming

	NewID func() fusion.ID
	Now   func() time.Time
}

// Accounts gives the gateways of TAK and Mumble apps an account for each device. It is safe for concurrent use.
type Accounts struct {
	Deps

	annotationsMu sync.Mutex
	annotations   state.Cached[[]state.Annotation] // many devices read them every second
}

// TAKLogIn returns the account of an enrolled TAK device that connects from an IP address.
func (s *Accounts) TAKLogIn(ctx context.Context, id fusion.ID, address string) (tak.Account, error) {
	find := func(v *state.View) (state.TAKDevice, error) { return v.TAKDevice(id) }
	d, err := dispatch.FindSiteWide(ctx, s.Guesses, address, "tak", find)
	if err != nil {
		s.Auditor.Refusal(state.Audit{By: "system", Action: "tak.login", Target: id.String(),
			Result: fusion.ReasonOf(err), From: address})
		return nil, err
	}
	a := s.newTAKAccount(d, address)
	if !d.Partner.IsZero() {
		return takGuest{a}, a.check()
	}
	return a, a.check()
}

func (s *Accounts) newTAKAccount(d state.TAKDevice, address string) *takAccount {
	return &takAccount{accounts: s, device: d, address: address}
}

// MumbleLogIn returns the account of the app with a secret that connects from an IP address.
func (s *Accounts) MumbleLogIn(ctx context.Context, secret, address string) (mumble.Account, error) {
	hash := sha256.Sum256([]byte(secret))
	find := func(v *state.View) (fusion.ID, error) { return v.MumbleDeviceID(hash[:]) }
	id, err := dispatch.FindSiteWide(ctx, s.Guesses, address, "mumble", find)
	if err != nil {
		return nil, endedIfMissing(err)
	}
	if d, err := dispatch.Read(s.Record, (*state.View).TAKDevice, id); err == nil {
		return s.newMumbleGuest(d, address), nil
	}
	return &mumbleAccount{accounts: s, device: id, address: address}, nil
}

func (s *Accounts) newMumbleGuest(d state.TAKDevice, address string) *mumbleGuest {
	since := state.MillisOf(s.Now().Add(-guestBacklogAge))
	return &mumbleGuest{takGuest: takGuest{s.newTAKAccount(d, address)}, since: since}
}
