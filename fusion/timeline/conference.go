package timeline

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func (p *reading) conferences() error {
	if !p.filter.wants(Call) {
		return nil
	}
	list, err := state.Collect(p.view.AllConferences())
	for _, c := range list {
		if c.Start >= p.until || c.Start < p.from-state.MaxTimelineSpan {
			continue
		}
		id := c.ID.String()
		x := Item{Key: id, Of: id, Site: c.Opener.Site(), Kind: Call, What: "conference", At: c.Start, Until: c.End,
			Known: c.Start, Unit: c.Opener, Who: p.nameAt(c.Opener, c.Start), Groups: []string{p.nameOf(c.Group)},
			Text: c.Name}
		x.At = p.corrected(x.Site, c.Start)
		p.addOwn(x)
		if c.End == 0 || c.End+lookAround >= p.from {
			p.addAttendance(x, c)
		}
		minutes, err := p.view.Minutes(c.ID)
		p.note(err)
		for _, m := range minutes {
			p.addMinute(x, m)
		}
	}
	return err
}

// addMinute adds a decision, a note, a removal, or that a site has dropped out or is back.
func (p *reading) addMinute(opening Item, m state.Minute) {
	site := siteOfUser(m.By)
	x := Item{Key: m.ID.String(), Of: opening.Of, Site: site, Kind: Call, What: m.Kind,
		At: p.answeredAt(site, m.At, opening.At), Who: p.person(m.By, m.At), Groups: opening.Groups, Text: m.Text}
	switch act := state.Act(m.Kind); {
	case act == state.ActAway:
		x.Who, x.To, x.Urgent = p.self.Name, []string{p.siteName(siteOfUser("@" + m.Who))}, m.On
		if !m.On {
			x.What = "back"
		}
	case act == state.ActRemove && m.On:
		unit, _ := fusion.ParseNumber(m.Who, p.self.Number) // a caller without a unit has only a name
		x.To = []string{cmp.Or(p.nameAt(unit, m.At), strings.TrimPrefix(m.Who, "~"))}
	case m.Text == "":
		return
	}
	p.addOwn(x)
}

// addAttendance adds each coming and leaving, the end, and those who were called and never came.
func (p *reading) addAttendance(opening Item, c state.Conference) {
	step := Item{Of: opening.Of, Site: opening.Site, Kind: Call, Groups: opening.Groups}
	add := func(what, key string, at Millis) {
		if x := step; at != 0 {
			x.Key, x.What, x.At = fmt.Sprint(x.Of, " ", what, " ", key), what, p.answeredAt(x.Site, at, opening.At)
			p.addOwn(x)
		}
	}
	add("conference_end", "", c.End)
	attendees, err := p.view.Attendees(c.ID)
	p.note(err)
	for _, a := range attendees {
		step.Site, step.Unit, step.Who, step.Reason = a.Site, a.Unit, cmp.Or(a.Name, p.nameOf(a.Unit)), ""
		for i, stay := range a.Stays {
			add("joined", fmt.Sprint(a.Who, " ", i), stay.Came)
			if c.End == 0 || stay.Left < c.End {
				add("left", fmt.Sprint(a.Who, " ", i), stay.Left)
			}
		}
		if len(a.Stays) == 0 && (a.Unit == 0 || a.Unit != c.Opener) && opening.Site == p.self.Number {
			step.Site, step.Reason = opening.Site, p.whyNotJoined(a.Unit)
			add("not_joined", a.Who, a.Called)
		}
	}
}

// whyNotJoined blames nobody, since an invitation has no receipt.
func (p *reading) whyNotJoined(unit fusion.Number) string {
	if unit != 0 && !unit.InBook() && unit.Site() != p.self.Number {
		return "invited_elsewhere"
	}
	return "invited"
}

// isOfConference tells a conference's items from telephone calls.
func (x Item) isOfConference() bool { return x.Kind == Call && !strings.HasPrefix(x.Key, "call ") }
