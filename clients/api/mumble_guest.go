package api

import (
	"context"
	"encoding/binary"
	"time"

	"github.com/guantong-net/guantong/clients/mumble"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
)

// mumbleGuest implements mumble.Account for the voice of a partner's TAK device, with that device's rights.
type mumbleGuest struct {
	takGuest
	since state.Millis // older messages of groups aren't shown
}

// guestBacklogAge is short, since many apps read each text out.
const guestBacklogAge = 10 * time.Minute

func (s *appAccounts) newMumbleGuest(d state.TAKDevice, remote string) *mumbleGuest {
	return &mumbleGuest{takGuest: takGuest{s.newTAKAccount(d, remote)}, since: msOf(s.now().Add(-guestBacklogAge))}
}

// channelOf stands in for a group's number, which partners don't learn. It is above all numbers.
func channelOf(group fusion.ID) fusion.Number {
	return fusion.Number(1<<30 | binary.BigEndian.Uint32(group[:])>>2)
}

func (a *mumbleGuest) appID() fusion.ID { return partner.VoiceID(a.device) }

func (a *mumbleGuest) Profile() (mumble.Profile, error) {
	d, err := view(a.accounts, a.refresh)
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
	_ = a.accounts.record.View(func(v *state.View) error { // after a failure it is an ordinary group
		g, err := v.Group(n)
		open = isOpenRescue(v, g)
		over = !open && !g.Alert.IsZero()
		return err
	})
	return open, over
}

func (a *mumbleGuest) Enter() (leave func()) {
	s, c := a.accounts, a.caller()
	if s.phoneQuota.Allow(a.appID().String()) { // an app that reconnects in a loop mustn't fill the audit
		s.audit.Action(c, "mumble.login", a.device.Name, "")
	}
	return s.presence.Enter(c.Unit.Number, presence.Mumble)
}

// SaveChannel saves nothing: the app is told where its key talks whenever it connects.
func (a *mumbleGuest) SaveChannel(context.Context, fusion.Number) error { return nil }
