package queue

import (
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// maxCarriers limits the open carriers of single people and incidents. Further ones share one, since a site above
// accepts only 200 open alerts from us.
const maxCarriers = 50

// dealtWith is the result of a carrier that is no longer needed: "the duty room has dealt with it".
const dealtWith = "值班室已处理"

// load is what one carrier should take.
type load struct {
	matter fusion.ID
	parts  []QueuePart
	due    bool
}

// carry raises a carrier for each matter of which a part has waited too long. An untaken carrier takes the new
// parts of its matter at once.
func (x *round) carry() {
	open := x.ownCarriers()
	for _, l := range x.loads(open) {
		a, there := open[l.matter]
		climbing := there && a.State == state.AlertRaised
		if (climbing && !a.TakesMore()) || (!climbing && !l.due) {
			continue
		}
		if c := x.carrying(l); len(c.Parts) > 0 {
			x.write(command.AlertCarry, c)
		}
	}
}

// ownCarriers returns a carrier for each matter that has any: the untaken one, if there is one.
func (x *round) ownCarriers() map[fusion.ID]state.Alert {
	open := map[fusion.ID]state.Alert{}
	for _, a := range x.reader.open {
		if _, has := open[a.Matter()]; !a.Matter().IsZero() && (!has || a.State == state.AlertRaised) {
			open[a.Matter()] = a
		}
	}
	return open
}

// loads groups the parts that no carrier has had yet, the most urgent first.
func (x *round) loads(open map[fusion.ID]state.Alert) (loads []*load) {
	byMatter, room := map[fusion.ID]*load{}, maxCarriers-len(open)
	fresh := slices.DeleteFunc(slices.Clone(x.reader.parts), func(p QueuePart) bool { return p.mark.IsZero() || p.carried })
	slices.SortFunc(fresh, ByUrgency)
	for _, p := range fresh {
		matter := p.matter
		_, hasCarrier := open[matter]
		switch {
		case p.isUnread():
			matter = p.unreadMatter()
		case hasCarrier || byMatter[matter] != nil:
		case room > 0:
			room--
		default:
			matter = matterOf("further pleas", "", p.Exercise)
		}
		if byMatter[matter] == nil {
			byMatter[matter] = &load{matter: matter}
			loads = append(loads, byMatter[matter])
		}
		l := byMatter[matter]
		l.parts, l.due = append(l.parts, p), x.age(p.mark, p.Since) >= x.times.of(p) || l.due
	}
	return loads
}

func (t Times) of(p QueuePart) time.Duration {
	if p.isUnread() {
		return t.Unread
	}
	return t.Plea
}

func (x *round) carrying(l *load) state.Carrying {
	parts := l.parts[:min(len(l.parts), state.MaxCarriedParts)]
	first := parts[0]
	c := state.Carrying{Matter: l.matter, Since: first.Since, Exercise: first.Exercise}
	switch {
	case first.isUnread():
		had := x.untakenUnread(l.matter)
		text, quoted := unreadWords(slices.Concat(had, parts))
		c.Kind, c.Text, parts = state.CarriedUnread, text, quoted[min(len(had), len(quoted)):]
	case first.Kind == Casualties:
		c.Kind, c.Text = state.CarriedCasualties, distressWords(parts)
	default:
		c.Kind, c.Text = state.CarriedPlea, distressWords(parts)
	}
	for _, p := range parts {
		c.Parts, c.Since = append(c.Parts, p.mark), min(c.Since, p.Since)
		if p.Lat != nil && p.matter == l.matter {
			c.Lat, c.Lon = p.Lat, p.Lon
		}
	}
	return c
}

// untakenUnread returns the parts that the carrier has already, since its new text must quote them again.
func (x *round) untakenUnread(matter fusion.ID) []QueuePart {
	had := slices.DeleteFunc(slices.Clone(x.reader.parts), func(p QueuePart) bool {
		return !p.isUnread() || !p.carried || p.TakenBy != "" || p.carriedIn != matter
	})
	slices.SortFunc(had, ByUrgency)
	return had
}

// endCarriers clears the carriers whose parts a dispatcher has read or taken here. If somebody at another site has
// taken one about lives, only a person ends it: help may be on its way.
func (x *round) endCarriers() {
	waiting := map[fusion.ID]bool{}
	for _, p := range x.reader.parts {
		if p.carried {
			waiting[p.carriedIn] = true
		}
		if p.Kind == SOS && p.TakenBy == "" { // an emergency call that was given up has become one
			waiting[p.matter] = true
		}
	}
	for _, s := range x.steps { // a carrier that is about to get more stays
		if c, is := s.payload.(state.Carrying); is {
			waiting[c.Matter] = true
		}
	}
	for _, a := range x.reader.open {
		matter := a.Matter()
		if matter.IsZero() {
			continue
		}
		takenElsewhere, aboutLives := strings.Contains(a.AckedBy, "@"), a.Carries != state.CarriedUnread
		done := !waiting[matter] && !(takenElsewhere && aboutLives)
		if takenHere := a.AckedBy != "" && !takenElsewhere; done || (takenHere && !aboutLives) {
			end := state.AlertChange{ID: a.ID, Result: dealtWith}
			if x.upgraded {
				end.Press = a.LastPress()
			}
			x.write(command.AlertClear, end)
		}
	}
}
