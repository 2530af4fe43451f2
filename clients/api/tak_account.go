package api

import (
	"context"
	"sync/atomic"

	"github.com/guantong-net/guantong/clients/tak"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
)

// takAccount implements tak.Account for a person's app and for a feed. The app has a phone's limits and none of
// its user's rights. Every method reads the rights anew.
type takAccount struct {
	accounts *appAccounts
	device   state.TAKDevice // as at the log-in; only its drawings change
	remote   string
	vis      atomic.Pointer[visibility] // as of the last refresh
	ledAt    atomic.Int64               // of a partner's device: when this node was last known to follow the site
}

var errTAKEnded = fusion.E(fusion.NotAllowed, "tak_device_unknown", "this device is unknown, or has ended")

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

// refresh reads the device and its rights.
func (a *takAccount) refresh(v *state.View) (state.TAKDevice, error) {
	c := &dispatch.Actor{Phone: a.device.ID, Address: addressOf(a.remote)}
	vis := &visibility{Actor: c} // without a user it is in no group, not even an open one
	d, err := v.TAKDevice(a.device.ID)
	switch {
	case err != nil:
	case d.Feed:
		c.User.Name = "TAK " + d.Name
	case d.User == "":
		c.Unit, err = v.Unit(d.Unit)
		c.User.Name = partner.DeviceUser + c.Unit.Name
	default:
		if c.User, c.Unit, err = dispatch.AccountOf(v, d.User); err == nil {
			vis, err = a.accounts.viewer.Of(v, c)
		}
	}
	if (err != nil && fusion.FaultOf(err) == fusion.NotFound) || c.User.Disabled || c.Unit.Revoked {
		return d, errTAKEnded
	}
	if err == nil {
		a.vis.Store(vis)
	}
	return d, err
}

func (a *takAccount) check() error {
	_, err := view(a.accounts, a.refresh)
	return err
}

func (a *takAccount) caller() *dispatch.Actor { return a.vis.Load().Actor }

func (a *takAccount) Enter() (leave func()) {
	s, c := a.accounts, a.caller()
	if s.phoneQuota.Allow(a.device.ID.String()) { // an app that reconnects in a loop mustn't fill the audit
		s.audit.Action(c, "tak.login", a.device.Name, "")
	}
	leaveDevice := s.connectedPhones.Enter(a.device.ID)
	if a.device.Feed {
		return leaveDevice
	}
	leaveUnit := s.presence.Enter(c.Unit.Number, presence.TAK)
	return func() { leaveDevice(); leaveUnit() }
}

func (a *takAccount) Refused(reason string) {
	c := a.caller()
	a.accounts.audit.Refusal(state.Audit{By: c.User.Name, Action: "tak.refuse", Target: a.device.Name, Result: reason,
		From: c.Address})
	if !a.device.Partner.IsZero() {
		_ = a.accounts.partnerGate.Refuse(a.device.Partner, partnerRefusalOf(reason))
	}
}

func partnerRefusalOf(reason string) error {
	switch reason {
	case tak.OverLimit:
		return partner.ErrTooMuch
	case tak.FalseIdentity:
		return fusion.E(fusion.NotAllowed, "partner_identity", "it sends under another's name")
	case tak.UnknownRoom:
		return partner.ErrNotDisclosed
	}
	return partner.ErrMalformed
}

func (a *takAccount) Inbox(d inbox.Device) *inbox.Inbox {
	return a.accounts.inboxes.Attach(func(v *state.View) (*visibility, error) {
		_, err := a.refresh(v)
		return a.vis.Load(), err
	}, d)
}
