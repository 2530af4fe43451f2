package queue

import (
	"crypto/rand"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/matter"
)

// maxCarriers limits the open carriers of single people and incidents. Further ones share one, since a site above
// accepts only 200 open alerts from us.
const maxCarriers = 50

// dealtWith is the result of a carrier that is no longer needed: "the duty room has dealt with it".
const dealtWith = "值班室已处理"

// load is what one carrier should take.
type load struct {
	about fusion.ID
	parts []QueuePart
	due   bool
}

// carry raises a carrier for each matter of which a part has waited too long. An untaken carrier takes the new
// parts of its matter at once.
func (x *round) carry() {
	open := x.ownCarriers()
	for _, l := range x.loads(open) {
		a, there := open[l.about]
		climbing := there && a.State == state.AlertRaised
		if (climbing && !a.TakesMore()) || (!climbing && !l.due) {
			continue
		}
		if c := x.carrying(l); len(c.Parts) > 0 {
			x.steps = append(x.steps, step{command.AlertCarry, c, carrierID(c, l.parts[0])})
		}
	}
}

// carrierID lets the sites above know a person's carrier. Any other one gets an ordinary ID.
func carrierID(c state.Carrying, first QueuePart) (id fusion.ID) {
	if c.Kind != state.CarriedPlea || c.Matter != first.about {
		return id
	}
	_, _ = rand.Read(id[:]) // it never fails
	return matter.CarrierID(id, c.Matter)
}

// ownCarriers returns a carrier for each matter that has any: the untaken one, if there is one.
func (x *round) ownCarriers() map[fusion.ID]state.Alert {
	open := map[fusion.ID]state.Alert{}
	for _, a := range x.open {
		if _, has := open[a.Matter()]; !a.Matter().IsZero() && (!has || a.State == state.AlertRaised) {
			open[a.Matter()] = a
		}
	}
	return open
}

// loads groups the parts that no carrier has had yet, the most urgent first.
func (x *round) loads(open map[fusion.ID]state.Alert) (loads []*load) {
	byAbout, room := map[fusion.ID]*load{}, maxCarriers-len(open)
	fresh := slices.DeleteFunc(slices.Clone(x.parts), func(p QueuePart) bool { return p.mark.IsZero() || p.carried })
	slices.SortFunc(fresh, ByUrgency)
	for _, p := range fresh {
		about := p.about
		_, hasCarrier := open[about]
		switch {
		case p.isMinor():
			about = matter.AboutUnread(p.Exercise)
		case hasCarrier || byAbout[about] != nil:
		case room > 0:
			room--
		default:
			about = matter.About("further pleas", "", p.Exercise)
		}
		if byAbout[about] == nil {
			byAbout[about] = &load{about: about}
			loads = append(loads, byAbout[about])
		}
		l := byAbout[about]
		l.parts, l.due = append(l.parts, p), x.age(p.mark, p.Since) >= x.times.of(p) || l.due
	}
	return loads
}

func (t Times) of(p QueuePart) time.Duration {
	if p.isMinor() {
		return t.Unread
	}
	return t.Plea
}

func (x *round) carrying(l *load) state.Carrying {
	parts := l.parts[:min(len(l.parts), state.MaxCarriedParts)]
	if !parts[0].isMinor() {
		return carryingLives(l.about, parts)
	}
	had := x.untakenUnread(l.about)
	text, quoted := unreadWords(slices.Concat(had, parts))
	c := state.Carrying{Matter: l.about, Kind: state.CarriedUnread, Since: parts[0].Since, Exercise: parts[0].Exercise,
		Text: text}
	return withParts(c, quoted[min(len(had), len(quoted)):])
}

func carryingLives(about fusion.ID, parts []QueuePart) state.Carrying {
	c := state.Carrying{Matter: about, Kind: state.CarriedPlea, Since: parts[0].Since, Exercise: parts[0].Exercise,
		Text: distressWords(parts)}
	if parts[0].Kind == Casualties {
		c.Kind = state.CarriedCasualties
	}
	return withParts(c, parts)
}

func withParts(c state.Carrying, parts []QueuePart) state.Carrying {
	for _, p := range parts {
		c.Parts, c.Since = append(c.Parts, p.mark), min(c.Since, p.Since)
		if p.Lat != nil && p.about == c.Matter {
			c.Lat, c.Lon = p.Lat, p.Lon
		}
	}
	return c
}

// untakenUnread returns the parts that the carrier has already, since its new text must quote them again.
func (x *round) untakenUnread(about fusion.ID) []QueuePart {
	had := slices.DeleteFunc(slices.Clone(x.parts), func(p QueuePart) bool {
		return !p.isMinor() || !p.carried || p.TakenBy != "" || p.carriedIn != about
	})
	slices.SortFunc(had, ByUrgency)
	return had
}

// endCarriers clears the carriers whose parts wait no more. One about lives that somebody has taken ends with its
// matter, so the sites above see it as long as we do. If that was somebody at another site, only a person ends it.
func (x *round) endCarriers() {
	waiting, inHand := map[fusion.ID]bool{}, map[fusion.ID]bool{}
	for _, p := range x.parts {
		if p.Kind.RisksLife() && !p.Over && !p.ownCarrier {
			inHand[p.about] = true
		}
		if p.carried {
			waiting[p.carriedIn] = true
		}
		if p.Kind == SOS && p.TakenBy == "" { // an emergency call that was given up has become one
			waiting[p.about] = true
		}
	}
	for _, s := range x.steps { // a carrier that is about to get more stays
		if c, is := s.payload.(state.Carrying); is {
			waiting[c.Matter] = true
		}
	}
	for _, a := range x.open {
		about := a.Matter()
		if about.IsZero() {
			continue
		}
		takenElsewhere, aboutLives := strings.Contains(a.AckedBy, "@"), a.Carries != state.CarriedUnread
		done := !waiting[about] && !(aboutLives && (takenElsewhere || (a.AckedBy != "" && inHand[about])))
		if takenHere := a.AckedBy != "" && !takenElsewhere; done || (takenHere && !aboutLives) {
			end := state.AlertChange{ID: a.ID, Result: dealtWith}
			if x.upgraded {
				end.Press = a.LastPress()
			}
			x.write(command.AlertClear, end)
		}
	}
}
