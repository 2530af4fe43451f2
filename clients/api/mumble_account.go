package api

import (
	"cmp"
	"context"
	"crypto/sha256"
	"maps"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/clients/mumble"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// mumbleAccount implements mumble.Account. An app is treated like an enrolled phone: it has its limits, and none
// of its user's rights.
type mumbleAccount struct {
	server *Server
	device fusion.ID
	remote string
	vis    atomic.Pointer[visibility] // as of the last Profile
}

var errMumbleEnded = fusion.E(fusion.NotAllowed, "mumble_device_unknown", "this device is unknown, or has ended")

// endedIfMissing turns a missing device, user or unit into a refusal.
func endedIfMissing(err error) error {
	if err != nil && fusion.FaultOf(err) == fusion.NotFound {
		return errMumbleEnded
	}
	return err
}

// MumbleLogIn implements mumble.Deps.LogIn.
func (s *Server) MumbleLogIn(ctx context.Context, secret, remote string) (mumble.Account, error) {
	hash, r := sha256.Sum256([]byte(secret)), (&http.Request{RemoteAddr: remote}).WithContext(ctx)
	find := func(v *state.View) (fusion.ID, error) { return v.MumbleDeviceID(hash[:]) }
	id, err := lookupSiteWide(s, r, "mumble", find)
	if err != nil {
		return nil, endedIfMissing(err)
	}
	if d, err := getObject(s, (*state.View).TAKDevice, id); err == nil {
		return s.newMumbleGuest(d, remote), nil
	}
	return &mumbleAccount{server: s, device: id, remote: remote}, nil
}

func (a *mumbleAccount) Profile() (mumble.Profile, error) {
	p, err := view(a.server, a.readProfile)
	return p, endedIfMissing(err)
}

func (a *mumbleAccount) readProfile(v *state.View) (p mumble.Profile, _ error) {
	now := a.server.deps.Now()
	d, err := v.MumbleDevice(a.device, msOf(now))
	if err != nil {
		return p, err
	}
	c := &caller{session: &identity.Session{User: d.User, Phone: cmp.Or(d.Phone, d.ID)}, source: sourceOf(a.remote),
		address: addressOf(a.remote)}
	if c.user, c.unit, err = accountOf(v, d.User); err != nil || c.user.Disabled || c.unit.Revoked {
		return p, cmp.Or[error](err, errMumbleEnded)
	}
	vis, err1 := visibilityOf(a.server, v, c)
	here, err2 := v.Site()
	if err := cmp.Or(err1, err2); err != nil {
		return p, err
	}
	a.vis.Store(vis)
	p = mumble.Profile{Device: d.ID, Phone: d.Phone, User: d.User, Unit: c.unit.Number, Name: c.unit.Name}
	p.Site, p.Channel = here.Name, d.Channel
	if phone, _ := v.EnrolledPhone(d.Phone); phone.Ends != 0 {
		p.Ends = time.UnixMilli(int64(phone.Ends))
	}
	for _, n := range slices.Sorted(maps.Keys(vis.groups)) {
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
	s, c := a.server, a.vis.Load().caller
	if s.perPhone.writes.allow(a.device.String()) { // an app that reconnects in a loop mustn't fill the audit
		s.audit.action(c, "mumble.login", a.device.String(), "")
	}
	leaveDevice, leaveUnit := s.deps.Phones.Enter(a.device), s.deps.Presence.Enter(c.unit.Number, presence.Mumble)
	return func() { leaveDevice(); leaveUnit() }
}

func (a *mumbleAccount) SaveChannel(ctx context.Context, group fusion.Number) error {
	hlc, at := a.server.deps.Stamp()
	x := state.MumbleChannel{Device: a.device, Group: group}
	cmd, err := command.New(command.MumbleEnter, a.server.deps.NewID(), hlc, at, "system", x)
	if err == nil {
		_, err = a.server.commit(ctx, cmd)
	}
	return err
}

// request lets the app use a route's handler, so that the same rules apply as to a phone.
func (a *mumbleAccount) request(ctx context.Context) *http.Request {
	return (&http.Request{RemoteAddr: a.remote}).WithContext(withCaller(ctx, a.vis.Load().caller))
}

func (a *mumbleAccount) Write(ctx context.Context, to []fusion.Number, text string) (held bool, err error) {
	if alerts, _ := view(a.server, (*state.View).OpenAlerts); len(to) > 0 && slices.ContainsFunc(alerts, a.isOwnAlert) {
		// The text may say where the caller is. The duty room gets a copy, so that the group needn't sign for it.
		_, copyErr := a.Write(ctx, nil, text)
		defer func() { err = cmp.Or(err, copyErr) }()
	}
	return a.post(ctx, to, text)
}

func (a *mumbleAccount) post(ctx context.Context, to []fusion.Number, text string) (held bool, err error) {
	reply, err := a.server.postMessage(a.request(ctx), func(q *wire.MessageRequest) error {
		q.To, q.Text = to, text
		return nil
	})
	return !reply.held.IsZero(), err
}

func (a *mumbleAccount) Alert(ctx context.Context, group fusion.Number, text string) (held bool, err error) {
	// A further call from the rescue's channel stays in the caller's team, which waits for news.
	_ = a.server.deps.Record.View(func(v *state.View) error {
		rescue, _ := v.Group(group)
		if first, err := v.Alert(rescue.Alert); err == nil && a.isOwnAlert(first) && a.vis.Load().groups[first.Group] {
			group = first.Group
		}
		return nil
	})
	reply, err := a.server.raiseAlert(a.request(ctx), wire.AlertRequest{Group: group, Text: text})
	return !reply.held.IsZero(), err
}
