package appaccount

import (
	"cmp"
	"context"
	"fmt"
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
	s, now := a.accounts, state.MillisOf(a.accounts.Now())
	if s.CheckCurrent() == nil {
		a.ledAt.Store(int64(now))
	}
	sight, err := s.PartnerGate.Recent(d)
	if now-state.Millis(a.ledAt.Load()) > electionTime {
		sight = partner.Sight{Partner: sight.Partner, Picture: partner.Picture{Site: sight.Picture.Site}}
	}
	return sight, err
}

func (a takGuest) Picture() (tak.Picture, error) {
	d, err := state.Look(a.accounts.Record, a.refresh)
	if err != nil {
		return tak.Picture{}, err
	}
	sight, err := a.recentSight(d)
	if err != nil {
		return tak.Picture{}, err
	}
	p := disclosedPicture(sight, d)
	err = a.accounts.Record.View(func(v *state.View) error {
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
		return tak.Drawn{}, a.accounts.PartnerGate.Refuse(a.device.Partner, partner.ErrNotDisclosed)
	}
	return a.takAccount.Draw(ctx, x)
}

func (a takGuest) sight() (partner.Sight, error) {
	d, err := state.Look(a.accounts.Record, a.refresh)
	if err != nil {
		return partner.Sight{}, err
	}
	return a.accounts.PartnerGate.SeeAs(d)
}

// guestGate implements inbox.Guest by what is disclosed to a partner's device.
type guestGate struct{ takGuest }

func (guestGate) Mask(name string) string { return partner.MaskNumbers(name) }

func (g guestGate) MayWrite(groups []fusion.Number) bool {
	sight, err := g.sight()
	return err != nil || !slices.ContainsFunc(groups, func(n fusion.Number) bool {
		group, _ := sight.Picture.Group(partner.OpaqueID(sight.Partner, "group", n))
		return !group.Write
	})
}

func (g guestGate) Post(ctx context.Context, groups []fusion.Number, text string) error {
	gate := g.accounts.PartnerGate
	sight, err := g.sight()
	for _, n := range groups {
		if err == nil {
			err = gate.Post(ctx, sight, partner.Text{ID: g.accounts.NewID(), Name: g.device.Name, Text: text,
				Group: partner.OpaqueID(sight.Partner, "group", n), Device: g.device.ID})
		}
	}
	return gate.Refuse(g.device.Partner, err)
}

// AlertGroup chooses a group in which the partner may write: the wanted one, or else the first, with speech if any
// has. A rescue's group is left out, so that a further call stays with the team.
func (g guestGate) AlertGroup(wanted fusion.Number) fusion.Number {
	sight, _ := g.sight() // an unreadable record stops no alert
	var chosen, spoken, written fusion.Number
	for _, group := range sight.Picture.Groups {
		switch n := sight.Groups[group.ID]; {
		case !group.Write || sight.Added[group.ID]:
		case n == wanted:
			chosen = n
		case group.Talk:
			spoken = cmp.Or(spoken, n)
		default:
			written = cmp.Or(written, n)
		}
	}
	return cmp.Or(chosen, spoken, written)
}

// guestTexts limits the ordinary messages that a partner's app is told of when it connects.
const guestTexts = 100

// disclosedPicture converts a partner's picture, without the device's own things.
func disclosedPicture(sight partner.Sight, d state.TAKDevice) tak.Picture {
	p, self := tak.Picture{Unit: d.Unit, Guest: true}, partner.OpaqueID(sight.Partner, "unit", d.Unit)
	for _, g := range sight.Picture.Groups {
		p.Groups = append(p.Groups, tak.Group{Key: g.ID.String(), Number: sight.Groups[g.ID], Name: g.Name, Member: g.Write})
	}
	for _, x := range sight.Picture.Locations {
		if x.ID != self {
			p.Units = append(p.Units, tak.Unit{Key: x.ID.String(), Name: x.Name, Lat: x.Lat, Lon: x.Lon,
				Accuracy: x.Accuracy, At: x.At, Exercise: x.Exercise})
		}
	}
	for _, x := range sight.Picture.Alerts {
		if x.Unit != self && x.Point != nil {
			p.Alerts = append(p.Alerts, tak.Alert{ID: x.ID, UnitKey: x.Unit.String(), Name: x.Name, Text: x.Text,
				Lat: x.Point.Lat, Lon: x.Point.Lon, Exercise: x.Exercise})
		}
	}
	p.Drawings, p.Texts = disclosedDrawings(sight, d), disclosedTexts(sight, d)
	return p
}

func disclosedDrawings(sight partner.Sight, d state.TAKDevice) (list []*state.Annotation) {
	own := make(map[fusion.ID]fusion.ID)
	for _, id := range d.Drawings {
		own[partner.OpaqueID(sight.Partner, "annotation", id)] = id
	}
	for _, x := range sight.Picture.Annotations {
		shape := state.AnnotationShape{Kind: x.Kind, Points: x.Points, Text: x.Text, Symbol: x.Symbol,
			Colour: x.Colour, Danger: x.Danger}
		if lacksDrawing(d, state.Annotation{ID: own[x.ID], AnnotationShape: shape}) {
			list = append(list, &state.Annotation{ID: x.ID, Exercise: markIf(x.Exercise), AnnotationShape: shape})
		}
	}
	for _, x := range sight.Picture.Incidents {
		if x.Point != nil && !x.Closed {
			list = append(list, &state.Annotation{ID: x.ID, Exercise: markIf(x.Exercise),
				AnnotationShape: state.AnnotationShape{Kind: "point", Points: []state.AnnotationPoint{*x.Point},
					Text: x.Title, Colour: "orange"}})
		}
	}
	return list
}

func disclosedTexts(sight partner.Sight, d state.TAKDevice) (list []inbox.Item) {
	for _, x := range sight.Picture.Warnings {
		t := inbox.Item{ID: x.ID, Kind: inbox.Notice, At: x.At, Text: x.Title + "\n" + x.Text,
			Exercise: markIf(x.Exercise), Urgent: true, AllClear: x.Over}
		if !x.Replaces.IsZero() {
			t.Replaces = []fusion.ID{x.Replaces}
		}
		list = append(list, t)
	}
	self := partner.OpaqueID(sight.Partner, "unit", d.Unit)
	for _, x := range latestMessages(sight.Picture.Messages) {
		body := x.Name + "：" + x.Text
		if x.Files > 0 {
			body += fmt.Sprintf("（有 %d 个附件，未共享）", x.Files) // "attachments aren't disclosed"
		}
		if !sight.WrittenBy(x, d) {
			t := inbox.Item{ID: x.ID, Kind: inbox.Message, At: x.At, Group: sight.Groups[x.Group], Text: body,
				Exercise: markIf(x.Exercise), Urgent: x.Flash, Marked: x.Flash}
			if g, listed := sight.Picture.Group(x.Group); listed {
				t.GroupNames = []string{g.Name}
			}
			list = append(list, t)
		}
	}
	for _, x := range sight.Picture.Alerts {
		if x.Unit != self {
			list = append(list, inbox.Item{ID: x.ID, Kind: inbox.Alert, At: x.Raised, Text: x.Name + " 紧急求救。" + x.Text,
				Exercise: markIf(x.Exercise), Urgent: true})
		}
	}
	return inbox.OldestFirst(list)
}

// latestMessages leaves out older chatter, but no order or flash message.
func latestMessages(all []partner.DisclosedMessage) (list []partner.DisclosedMessage) {
	ordinary := 0
	for _, m := range slices.Backward(all) {
		if m.Order || m.Flash {
			list = append(list, m)
		} else if ordinary++; ordinary <= guestTexts {
			list = append(list, m)
		}
	}
	slices.Reverse(list)
	return list
}

func markIf(exercise bool) string {
	if exercise {
		return partner.ExerciseMark
	}
	return ""
}
