package api

import (
	"context"
	"slices"

	"github.com/guantong-net/guantong/clients/tak"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
)

// takGuest implements tak.Account for a partner's app. Besides what is disclosed to the partner, it gets only the
// messages and notices to itself, and news of its own alert.
type takGuest struct{ *takAccount }

// electionTime is how long a device keeps its sight at a node that knows no leader.
const electionTime = state.Millis(5000)

// recentSight is empty at a node that lags, which may not know of a withdrawal. The device can still call for help.
func (a takGuest) recentSight(d state.TAKDevice) (partner.Sight, error) {
	s, now := a.accounts, msOf(a.accounts.now())
	if s.partners.CheckCurrent() == nil {
		a.ledAt.Store(int64(now))
	}
	sight, err := s.partnerGate.Recent(d)
	if now-state.Millis(a.ledAt.Load()) > electionTime {
		sight = partner.Sight{Partner: sight.Partner, Picture: partner.Picture{Site: sight.Picture.Site}}
	}
	return sight, err
}

func (a takGuest) Picture() (tak.Picture, error) {
	d, err := view(a.accounts, a.refresh)
	if err != nil {
		return tak.Picture{}, err
	}
	sight, err := a.recentSight(d)
	if err != nil {
		return tak.Picture{}, err
	}
	p := disclosedPicture(sight, d)
	err = a.accounts.record.View(func(v *state.View) error {
		alerts, err := v.OpenAlerts()
		p.Name, p.Calling = a.caller().Unit.Name, a.isCalling(alerts)
		addTasks(v, &p, alerts)
		return err
	})
	for i, id := range p.Cleared {
		p.Cleared[i] = partner.OpaqueID(sight.Partner, "alert", id)
	}
	return p, err
}

func (a takGuest) Inbox(d inbox.Device) *inbox.Inbox {
	d.Guest, d.Since = guestGate{a}, a.device.At
	return a.takAccount.Inbox(d)
}

// Tell is always real, like all that a partner's device writes.
func (a takGuest) Tell(ctx context.Context, to []fusion.Number, text string, _ bool) (held bool, _ error) {
	if len(to) == 0 {
		return a.takAccount.Tell(ctx, nil, text, false)
	}
	return false, guestGate{a}.Post(ctx, to, text)
}

// Draw lets a partner draw while it may write in some group, and send drawings to those in which it may. It may
// always take its own drawings back.
func (a takGuest) Draw(ctx context.Context, x state.TAKDrawing) (tak.Drawn, error) {
	sight, err := a.sight()
	if err != nil {
		return tak.Drawn{}, err
	}
	var writable []fusion.Number
	for _, g := range sight.Picture.Groups {
		if g.Write {
			writable = append(writable, sight.Groups[g.ID])
		}
	}
	isBarred := func(n fusion.Number) bool { return !slices.Contains(writable, n) }
	if (len(writable) == 0 && len(x.Shape.Points) > 0) || slices.ContainsFunc(x.Groups, isBarred) {
		return tak.Drawn{}, a.accounts.partnerGate.Refuse(a.device.Partner, partner.ErrNotDisclosed)
	}
	return a.takAccount.Draw(ctx, x)
}

func (a takGuest) sight() (partner.Sight, error) {
	d, err := view(a.accounts, a.refresh)
	if err != nil {
		return partner.Sight{}, err
	}
	return a.accounts.partnerGate.SeeAs(d)
}
