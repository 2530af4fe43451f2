package api

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/mumble"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// mumbleAccount implements mumble.Account. An app is treated like an enrolled phone: it has its limits, and none
// of its user's rights.
type mumbleAccount struct {
	accounts *appAccounts
	device   fusion.ID
	remote   string
	vis      atomic.Pointer[visibility] // as of the last Profile
}

var errMumbleEnded = fusion.E(fusion.NotAllowed, "mumble_device_unknown", "this device is unknown, or has ended")

// endedIfMissing turns a missing or disabled device, user or unit into a refusal.
func endedIfMissing(err error) error {
	if errors.Is(err, dispatch.ErrDisabled) || (err != nil && fusion.FaultOf(err) == fusion.NotFound) {
		return errMumbleEnded
	}
	return err
}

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

func (a *mumbleAccount) Profile() (mumble.Profile, error) {
	p, err := view(a.accounts, a.readProfile)
	return p, endedIfMissing(err)
}

func (a *mumbleAccount) readProfile(v *state.View) (p mumble.Profile, _ error) {
	now := a.accounts.now()
	d, err := v.MumbleDevice(a.device, msOf(now))
	if err != nil {
		return p, err
	}
	c, err := dispatch.ForDevice(v, d.User, cmp.Or(d.Phone, d.ID), addressOf(a.remote))
	if err != nil {
		return p, err
	}
	vis, err1 := a.accounts.viewer.Of(v, c)
	here, err2 := v.Site()
	if err := cmp.Or(err1, err2); err != nil {
		return p, err
	}
	a.vis.Store(vis)
	p = mumble.Profile{Device: d.ID, Phone: d.Phone, User: d.User, Unit: c.Unit.Number, Name: c.Unit.Name}
	p.Site, p.Channel = here.Name, d.Channel
	if phone, _ := v.EnrolledPhone(d.Phone); phone.Ends != 0 {
		p.Ends = time.UnixMilli(int64(phone.Ends))
	}
	for _, n := range slices.Sorted(maps.Keys(vis.Groups)) {
		_, noMember := v.Member(n, p.Unit)
		_, noConference := v.ConferenceOf(n)
		if g, err := v.Group(n); err == nil {
			open := isOpenRescue(v, g)
			p.Groups = append(p.Groups, mumble.Group{Number: n, Name: g.Name, Member: noMember == nil,
				Conference: noConference == nil, Rescue: open, RescueOver: !open && !g.Alert.IsZero()})
		}
	}
	return p, nil
}

// maxContinuations limits how far an alert is followed into those of later presses.
const maxContinuations = 100

func isOpenRescue(v *state.View, g state.Group) bool {
	if g.Alert.IsZero() {
		return false
	}
	alert, err := v.Alert(g.Alert)
	for left := maxContinuations; err == nil && !alert.Into.IsZero() && left > 0; left-- {
		alert, err = v.Alert(alert.Into)
	}
	return err == nil && alert.ClearedAt == 0
}

func (a *mumbleAccount) Enter() (leave func()) {
	s, c := a.accounts, a.actor()
	if s.phoneQuota.Allow(a.device.String()) { // an app that reconnects in a loop mustn't fill the audit
		s.audit.Action(c, "mumble.login", a.device.String(), "")
	}
	leaveDevice, leaveUnit := s.connectedPhones.Enter(a.device), s.presence.Enter(c.Unit.Number, presence.Mumble)
	return func() { leaveDevice(); leaveUnit() }
}

func (a *mumbleAccount) SaveChannel(ctx context.Context, group fusion.Number) error {
	x := state.MumbleChannel{Device: a.device, Group: group}
	return a.accounts.commit.Propose(ctx, dispatch.System(), a.accounts.newID(), command.MumbleEnter, x)
}

func (a *mumbleAccount) actor() *dispatch.Actor { return a.vis.Load().Actor }

// Inbox goes by the rights of the last Profile, which the session reads again whenever they may have changed.
func (a *mumbleAccount) Inbox(d inbox.Device) *inbox.Inbox {
	return a.accounts.inboxes.Attach(func(*state.View) (*visibility, error) { return a.vis.Load(), nil }, d)
}
