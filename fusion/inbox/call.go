package inbox

import (
	"cmp"
	"context"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// Call raises an alert. After an error the alert still sounds at this node, and Device.Keep goes on trying to store it.
// If the device has lost its access (see hasEnded), its alert is marked as unverified.
func (b *Inbox) Call(ctx context.Context, q dispatch.Alert) (Outcome, error) {
	return b.call(ctx, b.service.deps.NewID(), q)
}

func (b *Inbox) call(ctx context.Context, id fusion.ID, q dispatch.Alert) (o Outcome, _ error) {
	team, err := read(b, func(s *survey) (fusion.Number, error) { return s.teamOf(q.Group), nil })
	vis := b.known.Load()
	if hasEnded(err) || vis == nil {
		o.Alerted = b.callUnverified(id, q)
		o.answer(Failed, textAlertUnsure)
		return o, err
	}
	if q.Group = cmp.Or(team, q.Group); b.device.Guest != nil {
		q.Group, q.Disclosed = b.device.Guest.AlertGroup(q.Group), true
	}
	b.shown.noteCall(b.now())
	alerts := b.service.deps.Dispatch.Alerts
	raised, err := alerts.Raise(ctx, vis.Actor, id, q)
	if err != nil && b.device.Keep != nil {
		alert := alerts.Compose(vis.Actor, q)
		b.device.Keep(alert.Device, alert.Device+q.Text, func() state.Alert { return alert })
	}
	o.Alerted, o.Held = true, raised.IsHeld()
	switch {
	case err != nil || o.Held:
		o.answer(Failed, textAlertUnsure)
	case raised.Recorded.Lat == nil:
		o.answer(Done, textAlertRaised+textSayWhere)
	default:
		o.answer(Done, textAlertRaised)
	}
	return o, err
}

// callUnverified raises the alert of a device that has ended, or whose person couldn't be read.
func (b *Inbox) callUnverified(id fusion.ID, q dispatch.Alert) (raised bool) {
	if b.device.Keep == nil {
		return false
	}
	c := help.Call{ID: id, Device: "ended device", Claims: "设备", Key: true, Text: q.Text, Note: help.LoggedOut,
		Lat: q.Lat, Lon: q.Lon}
	if vis := b.known.Load(); vis != nil {
		c.Device, c.Unit, c.Claims = "ended "+dispatch.DeviceOf(vis.Actor, q), vis.Unit.Number, vis.Unit.Label()
	}
	b.device.Keep(c.Device, c.Device+c.Text, c.Alert)
	return true
}

// teamOf returns the group that is told of a call for help. If the person calls again from the group that was made for
// their rescue, that is the group of their first alert, since this team waits for news.
func (s *survey) teamOf(group fusion.Number) fusion.Number {
	rescue, _ := s.v.Group(group)
	if first, err := s.v.Alert(rescue.Alert); err == nil && s.isOwnAlert(first) && s.vis.Groups[first.Group] {
		return first.Group
	}
	return group
}

// isCalling reports whether the person has an open alert.
func (b *Inbox) isCalling() bool {
	calling, _ := read(b, func(s *survey) (bool, error) { // false after an error
		open, err := s.v.OpenAlerts()
		return slices.ContainsFunc(open, s.isOwnAlert), err
	})
	return calling
}

// Post is Say for a page, whose reply is the message. An SOS also raises an alert, unless
// a dispatcher at a console or a program has written it. The alert comes first, since the message may be refused.
// Taking the alert also reads the message.
func (s *Service) Post(
	ctx context.Context, a *dispatch.Actor, id fusion.ID, q dispatch.Message,
) (dispatch.Added[state.Message], error) {
	services := s.deps.Dispatch
	if forOthers := a.ByKey || (!a.OnPhone() && a.May(identity.TalkAnywhere)); !forOthers && help.IsSOS(q.Text) {
		call := dispatch.Alert{Group: s.firstGroup(q.To), Text: q.Text, Age: q.Age}
		_, err := services.Alerts.Raise(ctx, a, dispatch.TypedAlertID(id), call)
		q.Alerted = err == nil
	}
	posted, err := services.Poster.Post(ctx, a, id, q)
	if err == nil && !a.ByKey {
		s.confirmOrderByText(ctx, a, q)
	}
	return posted, err
}

func (s *Service) firstGroup(to []fusion.Number) fusion.Number {
	for _, n := range to[:min(len(to), state.MaxRecipients)] {
		if _, isGroup := state.Find(s.record, (*state.View).Group, n); isGroup {
			return n
		}
	}
	return 0
}
