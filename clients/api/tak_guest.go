package api

import (
	"context"
	"slices"

	"github.com/guantong-net/guantong/clients/tak"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
)

// takGuest implements tak.Account for a partner's app. Besides what is disclosed to the partner, it gets only the
// messages to itself alone, and news of its own alert.
type takGuest struct{ *takAccount }

// electionTime is how long a device keeps its sight at a node that knows no leader.
const electionTime = state.Millis(5000)

// recentSight is empty at a node that lags, which may not know of a withdrawal. The device can still call for help.
func (a takGuest) recentSight() (partner.Sight, error) {
	s, now := a.server, msOf(a.server.deps.Now())
	if leader, _ := s.deps.PartnerLinks.Leader(); leader != "" && !s.deps.Away() {
		a.ledAt.Store(int64(now))
	}
	sight, err := s.deps.Partners.Recent(a.device.Partner)
	if now-state.Millis(a.ledAt.Load()) > electionTime {
		sight = partner.Sight{Partner: sight.Partner, Picture: partner.Picture{Site: sight.Picture.Site}}
	}
	return sight, err
}

func (a takGuest) Picture() (tak.Picture, error) {
	d, err := view(a.server, a.refresh)
	if err != nil {
		return tak.Picture{}, err
	}
	sight, err := a.recentSight()
	if err != nil {
		return tak.Picture{}, err
	}
	p := disclosedPicture(sight, d)
	alerts, err := view(a.server, (*state.View).OpenAlerts)
	p.Name, p.Calling = a.caller().unit.Name, a.isCalling(alerts)
	return p, err
}

func (a takGuest) Waiting() (list []tak.Text, _ error) {
	filter := state.MessageFilter{With: a.device.Unit, Limit: mumbleBacklog,
		Since: max(a.device.At, msOf(a.server.deps.Now().Add(-mumbleBacklogAge)))}
	err := a.server.deps.Record.View(func(v *state.View) error {
		if _, err := a.refresh(v); err != nil {
			return err
		}
		messages, err := v.Messages(filter)
		for _, m := range slices.Backward(messages) {
			if t, waits := waitingMessage(v, a.app.vis.Load(), m); waits && a.isOnlyRecipient(m) {
				list = append(list, fromDutyRoom(t))
			}
		}
		return err
	})
	return list, err
}

func (a takGuest) isOnlyRecipient(m state.Message) bool {
	return len(m.To) == 1 && m.To[0] == a.device.Unit
}

func (a takGuest) TextOf(e state.Event) (tak.Text, bool) {
	m, isMessage := e.Data.(state.Message)
	alert, isAlert := e.Data.(state.Alert)
	if (isMessage && a.isOnlyRecipient(m)) || (isAlert && alert.Unit == a.device.Unit) {
		t, ok := a.takAccount.TextOf(e)
		return fromDutyRoom(t), ok
	}
	return tak.Text{}, false
}

// fromDutyRoom hides the number of a text's writer.
func fromDutyRoom(t tak.Text) tak.Text {
	if t.Sender != "" {
		t.Body = partner.MaskNumbers(t.Sender) + "：" + t.Body
	}
	t.From, t.Sender = 0, ""
	return t
}

func (a takGuest) Write(ctx context.Context, to []fusion.Number, text string) (held bool, err error) {
	if len(to) == 0 {
		return a.takAccount.Write(ctx, nil, text)
	}
	gate := a.server.deps.Partners
	sight, err := a.sight()
	for _, n := range to {
		if err == nil {
			err = gate.Post(ctx, sight, partner.Text{ID: a.server.deps.NewID(), Name: a.device.Name, Text: text,
				Group: partner.OpaqueID(sight.Partner, "group", n)})
		}
	}
	return false, gate.Refuse(a.device.Partner, err)
}

// Draw lets a partner draw while it may write in some group, and send drawings to those in which it may.
func (a takGuest) Draw(ctx context.Context, x state.TAKDrawing) (isNew bool, err error) {
	sight, err := a.sight()
	if err != nil {
		return false, err
	}
	var writable []fusion.Number
	for _, g := range sight.Picture.Groups {
		if g.Write {
			writable = append(writable, sight.Groups[g.ID])
		}
	}
	isBarred := func(n fusion.Number) bool { return !slices.Contains(writable, n) }
	if len(writable) == 0 || slices.ContainsFunc(x.Groups, isBarred) {
		return false, a.server.deps.Partners.Refuse(a.device.Partner, partner.ErrNotDisclosed)
	}
	return a.takAccount.Draw(ctx, x)
}

func (a takGuest) sight() (partner.Sight, error) {
	if err := a.check(); err != nil {
		return partner.Sight{}, err
	}
	return a.server.deps.Partners.See(a.device.Partner)
}
