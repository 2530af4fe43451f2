package network

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/dutyroster"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
)

const (
	// ContactsEvery is how often the leading node asks its ContactsReporter. A site may die soon after an SOS.
	ContactsEvery = 500 * time.Millisecond

	bookPause        = 5 * time.Second  // between two readings of the address book
	bookPausePerName = time.Millisecond // is added, since a book may have 50,000 entries
	maxOnDuty        = 12
	maxLeaders       = 8
)

// leaderTitles end the duties of a site's leaders, in the order in which a dispatcher would try them.
var leaderTitles = []string{"指挥长", "带班领导", "镇长", "乡长", "县长", "区长", "市长", "局长", "书记", "主任"}

// villageTitle matches 村书记, 村党支部书记, 社区主任 and the like, but not 周村镇镇长.
var villageTitle = regexp.MustCompile(`(村|社区)[^镇乡区]*$`)

// ContactsReporter decides which telephone numbers a site gives its parent.
type ContactsReporter struct {
	DutyRoom string // the duty room's public number

	people   []state.KeyContact
	more     int // people who have found no room
	nextRead time.Time
}

// Due returns the payload of a command.KeyContactsSend, and whether to write it.
func (r *ContactsReporter) Due(now time.Time, v *state.View) (x state.KeyContacts, due bool, _ error) {
	place, err := v.Place()
	if err != nil || place.Parent == 0 {
		return x, false, err
	}
	if !now.Before(r.nextRead) {
		book, bookErr := v.Contacts()
		people, err := onDuty(v, now)
		if err := cmp.Or(bookErr, err); err != nil {
			return x, false, err
		}
		all := addPeople(v, people, leaders(v, book))
		r.people = slices.Concat(first(people, maxOnDuty), first(all[len(people):], maxLeaders))
		r.more = len(all) - len(r.people)
		r.nextRead = now.Add(bookPause + time.Duration(len(book))*bookPausePerName)
	}
	callers, err := callers(v, place.Parent)
	upgraded, versionErr := v.Upgraded()
	if err := cmp.Or(err, versionErr); err != nil {
		return x, false, err
	}
	x = state.KeyContacts{DutyRoom: r.DutyRoom, People: r.people, Callers: first(callers, state.MaxKeyContacts)}
	if upgraded {
		x.MorePeople, x.MoreCallers = r.more, len(callers)-len(x.Callers)
	}
	due, err = v.KeyContactsDue(x)
	return x, due, err
}

func first(list []state.KeyContact, n int) []state.KeyContact { return list[:min(len(list), n)] }

// addPeople adds those with a number that isn't listed yet.
func addPeople(v *state.View, list []state.KeyContact, entries []state.Contact) []state.KeyContact {
	keyOf := func(p state.KeyContact) state.KeyContact { return state.KeyContact{Unit: p.Unit, Mobile: p.Mobile} }
	listed := make(map[state.KeyContact]bool)
	for _, p := range list {
		listed[keyOf(p)] = true
	}
	for _, c := range entries {
		if len(c.Mobiles) == 0 {
			continue
		}
		u, err := v.Unit(c.Unit)
		p := state.KeyContact{Name: u.Label(), Duty: c.Duty, Mobile: c.Mobiles[0]}
		if !c.Unit.InBook() {
			p.Unit = c.Unit
		}
		if err == nil && !u.Revoked && !listed[keyOf(p)] {
			list, listed[keyOf(p)] = append(list, p), true
		}
	}
	return list
}

// onDuty lists the duty telephones, and the people whom the rosters name now.
func onDuty(v *state.View, now time.Time) ([]state.KeyContact, error) {
	positions, err1 := v.Positions()
	rosters, err2 := dutyroster.At(v, now)
	var entries []state.Contact
	add := func(unit fusion.Number, post string) {
		c, _ := v.Contact(unit) // it is empty if it can't be read
		c.Duty = cmp.Or(post, c.Duty)
		entries = append(entries, c)
	}
	for _, p := range positions {
		add(p.DutyPhone, "")
	}
	for _, p := range rosters.Posts {
		for _, unit := range p.Units {
			if p.Gap == "" {
				add(unit, p.Post)
			}
		}
	}
	return addPeople(v, nil, entries), cmp.Or(err1, err2)
}

// leaders lists the entries with a leader's title, the first to try first. A village's leaders aren't the site's.
func leaders(v *state.View, book []state.Contact) []state.Contact {
	const villageDigits = 12
	ofVillage := func(text string) bool { return strings.HasSuffix(text, "村") || strings.HasSuffix(text, "社区") }
	rank := func(c state.Contact) int {
		return slices.IndexFunc(leaderTitles, func(title string) bool {
			return slices.ContainsFunc(input.Duties(c.Duty), func(duty string) bool {
				return strings.HasSuffix(duty, title) && !villageTitle.MatchString(duty)
			})
		})
	}
	list := slices.DeleteFunc(slices.Clone(book), func(c state.Contact) bool {
		if len(c.Mobiles) == 0 || rank(c) < 0 {
			return true
		}
		u, _ := v.Unit(c.Unit)
		return ofVillage(u.Org) || (len(c.Division) == villageDigits && !strings.HasSuffix(string(c.Division), "000"))
	})
	slices.SortStableFunc(list, func(a, b state.Contact) int {
		return cmp.Or(cmp.Compare(strings.Count(a.Duty, "副"), strings.Count(b.Duty, "副")), cmp.Compare(rank(a), rank(b)))
	})
	return list
}

// callers lists the senders of our own open alerts, and of those from below that we have asked the parent to take.
func callers(v *state.View, parent fusion.Site) (list []state.KeyContact, _ error) {
	self, err1 := v.Site()
	open, err2 := v.OpenAlerts()
	var own []state.Contact
	var passed []fusion.Number
	for _, a := range open {
		if a.Unit.Site() == self.Number {
			c, _ := v.Contact(a.Unit) // it is empty if it can't be read
			own = append(own, c)
		} else if slices.ContainsFunc(a.Calls, func(x state.AlertCall) bool { return x.To == parent }) {
			passed = append(passed, a.Unit)
		}
	}
	list = addPeople(v, nil, own)
	if len(passed) == 0 {
		return list, cmp.Or(err1, err2)
	}
	below, err3 := v.SiteContacts()
	for _, x := range below {
		for _, p := range x.Contacts.Callers {
			if slices.Contains(passed, p.Unit) {
				list = append(list, p)
			}
		}
	}
	return list, cmp.Or(err1, err2, err3)
}
