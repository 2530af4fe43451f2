package delivery

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
)

// progress is the state of one person or site.
type progress struct {
	state  State
	reason Reason // if it is Unreachable, or Waiting for a fast link
}

func unreachable(why Reason) progress { return progress{Unreachable, why} }

// rank orders the states. The zero progress, of somebody who isn't listed yet, comes first.
func (p progress) rank() int {
	return slices.Index([]State{Unreachable, Waiting, Sent, Delivered, Confirmed}, p.state)
}

// list collects the progress of all recipients, people and sites.
type list struct {
	*Reader
	people      map[fusion.Number]progress
	sites       map[fusion.Site]progress
	others      []Unreached // entries without a number, or for an unknown number of people
	countedOnly Counts      // people who have no entry in the map people
	unnamed     int         // how many of countedOnly are unreachable and not named in others

	missed state.Missed // people whose own site has said that it can't show them the current message

	atFormerServer tree.Set               // sites whose server was replaced after it had got a message
	lackFiles      tree.Set               // see Awaited
	reportedNames  map[fusion.Site]string // of sites that may not be enrolled here
}

func (r *Reader) newList() *list {
	return &list{Reader: r, people: make(map[fusion.Number]progress), sites: make(map[fusion.Site]progress)}
}

// note records a person's progress. If it is noted several times, the best one counts.
func (l *list) note(n fusion.Number, p progress) {
	if p.rank() >= l.people[n].rank() {
		l.people[n] = p
	}
}

// noteSite lists a site. If it gets several messages, the worst one counts.
func (l *list) noteSite(s fusion.Site, p progress) {
	if old, listed := l.sites[s]; !listed || p.rank() < old.rank() {
		l.sites[s] = p
	}
}

// noteOther names something unreached without counting it, such as a group or an outlet. n may be 0.
func (l *list) noteOther(n fusion.Number, name string, why Reason) {
	l.others = append(l.others, Unreached{Unit: n, Name: name, Reason: why, Advice: why.advice()})
}

// Values of summary's needsConfirmation argument.
const (
	mustBeConfirmed  = true
	deliverySuffices = false
)

// summary counts everybody and names the unreached. People at an unreached site are summed up in its entry.
func (l *list) summary(id fusion.ID, needsConfirmation bool) (Summary, error) {
	s := Summary{ID: id, NeedsConfirmation: needsConfirmation, People: l.countedOnly, More: l.unnamed, Unreached: []Unreached{}}
	l.nameNewServers(needsConfirmation)
	var missed []fusion.Number
	peopleAtSite := make(map[fusion.Site]int) // people whose whole site isn't reached
	for n, p := range l.people {
		s.People.add(p.state, 1)
		if needsConfirmation && p.state != Confirmed {
			s.Unconfirmed = append(s.Unconfirmed, n)
		}
		if p.state == Unreachable && l.foreign(n) && l.sites[n.Site()].state == Unreachable {
			peopleAtSite[n.Site()]++
		} else if p.state == Unreachable {
			missed = append(missed, n)
		}
	}
	for _, site := range slices.Sorted(maps.Keys(l.sites)) {
		p := l.sites[site]
		s.Sites.add(p.state, 1)
		if p.state == Unreachable && l.admitName(&s) {
			s.Unreached = append(s.Unreached,
				Unreached{Site: site, Name: cmp.Or(l.siteName(site), l.reportedNames[site]), Reason: p.reason,
					Advice: CallSite, People: peopleAtSite[site]})
		}
	}
	for _, x := range l.others {
		if l.admitName(&s) {
			s.Unreached = append(s.Unreached, x)
		}
	}
	slices.Sort(s.Unconfirmed)
	s.Unconfirmed = s.Unconfirmed[:min(len(s.Unconfirmed), state.MaxOrdered)]
	slices.Sort(missed)
	for _, n := range missed {
		if l.admitName(&s) {
			s.Unreached = append(s.Unreached, l.unreachedEntry(n, l.people[n].reason))
		}
	}
	s.Awaited = l.awaited()
	s.conclude()
	return s, l.firstErr
}

// admitName reports whether a summary takes another name, and counts the name as left out if it doesn't.
func (l *list) admitName(s *Summary) bool {
	full := l.Names > 0 && len(s.Unreached) == l.Names
	if full {
		s.More++
	}
	return !full
}

func (l *list) unreachedEntry(n fusion.Number, why Reason) Unreached {
	contact := l.contactOf(n)
	if why == Offline && !l.foreign(n) {
		why = contact.reason
	}
	x := Unreached{Unit: n, Name: cmp.Or(l.person(n).name, n.String()), Reason: why, Advice: why.advice()}
	if why == NoReport && contact.reason == OnlyRadio && contact.mobile == "" {
		x.Advice = UseRadio
	}
	if l.foreign(n) { // names such as 值班员 (duty officer) occur at every site
		x.Name = strings.TrimSpace(l.siteName(n.Site()) + " " + x.Name)
	}
	if l.foreign(n) && why != Revoked && why != Expired { // only its own site has the person's telephone numbers
		x.Advice = CallSite
	}
	if l.Telephones {
		x.Telephone = contact.mobile
	}
	return x
}
