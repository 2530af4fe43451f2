package appaccount

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/clients/mumble"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// mumbleAccount implements mumble.Account. An app is treated like an enrolled phone: it has its limits, and none
// of its user's rights.
type mumbleAccount struct {
	accounts *Accounts
	device   fusion.ID
	address  string
	vis      atomic.Pointer[dispatch.Visibility] // as of the last Profile
}

var errMumbleEnded = fusion.E(fusion.NotAllowed, "mumble_device_unknown", "this device is unknown, or has ended")

// endedIfMissing turns a missing or disabled device, user or unit into a refusal.
func endedIfMissing(err error) error {
	if errors.Is(err, dispatch.ErrDisabled) || (err != nil && fusion.FaultOf(err) == fusion.NotFound) {
		return errMumbleEnded
	}
	return err
}

func (a *mumbleAccount) Profile() (mumble.Profile, error) {
	p, err := state.Look(a.accounts.Record, a.readProfile)
	return p, endedIfMissing(err)
}

func (a *mumbleAccount) readProfile(v *state.View) (p mumble.Profile, _ error) {
	now := a.accounts.Now()
	d, err := v.MumbleDevice(a.device, state.MillisOf(now))
	if err != nil {
		return p, err
	}
	c, err := dispatch.ForDevice(v, d.User, cmp.Or(d.Phone, d.ID), a.address)
	if err != nil {
		return p, err
	}
	vis, err1 := a.accounts.Viewer.Of(v, c)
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
	if s.PhoneQuota.Allow(a.device.String()) { // an app that reconnects in a loop mustn't fill the audit
		s.Auditor.Action(c, "mumble.login", a.device.String(), "")
	}
	leaveDevice, leaveUnit := s.Connected.Enter(a.device), s.Presence.Enter(c.Unit.Number, presence.Mumble)
	return func() { leaveDevice(); leaveUnit() }
}

func (a *mumbleAccount) SaveChannel(ctx context.Context, group fusion.Number) error {
	x := state.MumbleChannel{Device: a.device, Group: group}
	return a.accounts.Committer.Propose(ctx, dispatch.System(), a.accounts.NewID(), command.MumbleEnter, x)
}

func (a *mumbleAccount) actor() *dispatch.Actor { return a.vis.Load().Actor }

// Inbox goes by the rights of the last Profile, which the session reads again whenever they may have changed.
func (a *mumbleAccount) Inbox(d inbox.Device) *inbox.Inbox {
	return a.accounts.Inboxes.Attach(func(*state.View) (*dispatch.Visibility, error) { return a.vis.Load(), nil }, d)
}

// mumbleGuest implements mumble.Account for the voice of a partner's TAK device, with that device's rights.
type mumbleGuest struct {
	takGuest
	since state.Millis // older messages of groups aren't shown
}

// guestBacklogAge is short, since many apps read each text out.
const guestBacklogAge = 10 * time.Minute

// channelOf stands in for a group's number, which partners don't learn. It is above all numbers.
func channelOf(group fusion.ID) fusion.Number {
	return fusion.Number(1<<30 | binary.BigEndian.Uint32(group[:])>>2)
}

func (a *mumbleGuest) appID() fusion.ID { return partner.VoiceID(a.device) }

func (a *mumbleGuest) Profile() (mumble.Profile, error) {
	d, err := state.Look(a.accounts.Record, a.refresh)
	if err != nil {
		return mumble.Profile{}, err
	}
	sight, err := a.recentSight(d)
	if err != nil {
		return mumble.Profile{}, endedIfMissing(err)
	}
	p := mumble.Profile{Device: a.appID(), Unit: a.device.Unit, Name: a.caller().Unit.Name, Site: sight.Picture.Site,
		Guest: true}
	channel := map[fusion.Number]fusion.Number{}
	for _, g := range sight.Picture.Groups {
		if n, c := sight.Groups[g.ID], channelOf(g.ID); g.Talk {
			channel[n] = c
			x := mumble.Group{Number: c, Name: g.Name, Member: true, InExercise: g.Exercises,
				Disclosed: partner.Listener{Group: n, Device: true, Exercises: g.Exercises || sight.Added[g.ID]}}
			if sight.Added[g.ID] {
				x.Rescue, x.RescueOver = a.rescueOf(n)
			}
			p.Groups = append(p.Groups, x)
		}
	}
	for _, t := range disclosedTexts(sight, a.device) {
		if c, talks := channel[t.Group]; t.Group == 0 || ((talks || t.Urgent) && t.At >= a.since) {
			if !talks { // without a channel, nothing else names the group
				t.Text, t.GroupNames = t.Heading()+t.Text, nil
			}
			t.Group = c
			p.Texts = append(p.Texts, t)
		}
	}
	return p, nil
}

// rescueOf reports whether a group was made for an alert that is still open, or for one that is cleared.
func (a *mumbleGuest) rescueOf(n fusion.Number) (open, over bool) {
	_ = a.accounts.Record.View(func(v *state.View) error { // after a failure it is an ordinary group
		g, err := v.Group(n)
		open = isOpenRescue(v, g)
		over = !open && !g.Alert.IsZero()
		return err
	})
	return open, over
}

func (a *mumbleGuest) Enter() (leave func()) {
	s, c := a.accounts, a.caller()
	if s.PhoneQuota.Allow(a.appID().String()) { // an app that reconnects in a loop mustn't fill the audit
		s.Auditor.Action(c, "mumble.login", a.device.Name, "")
	}
	return s.Presence.Enter(c.Unit.Number, presence.Mumble)
}

// SaveChannel saves nothing: the app is told where its key talks whenever it connects.
func (a *mumbleGuest) SaveChannel(context.Context, fusion.Number) error { return nil }
