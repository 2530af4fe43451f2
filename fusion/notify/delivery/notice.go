package delivery

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// A list collects the progress of each person (note) and each site (noteSite). Its countedOnly has figures
// for people without such an entry, and its others names further people, sites and outlets that weren't
// reached. keepError and found save a read error, which summary returns.

// Notice summarises a warning or a call list by its tally, which includes the sites below.
func (r *Reader) Notice(n state.Notice) (Summary, error) {
	l := r.newList()
	l.addWarning(n)
	return l.summary(n.ID, deliverySuffices)
}

// noteUnwarned names a person whom a notice hasn't reached. At a site below, the site's name is put first,
// since names may repeat.
func (l *list) noteUnwarned(x state.Recipient) {
	if x.Site != l.self {
		x.Name = strings.TrimSpace(l.siteName(x.Site) + " " + x.Name)
	}
	l.others = append(l.others,
		Unreached{Unit: x.Unit, Name: x.Name, Reason: NotWarned, Obstacle: x.Unreachable, Advice: NotWarned.advice()})
}

// addNotice lists the people of a call list or a warning.
func (l *list) addNotice(id fusion.ID) {
	n, err := l.view.Notice(id)
	if !l.found(err) {
		return
	}
	if n.Kind != state.CallList {
		l.addWarning(n)
		return
	}
	positions := make(map[fusion.Number][]fusion.Number) // positions, by the units through which they are reached
	for listed := range l.people {
		for _, unit := range l.person(listed).reachedVia {
			positions[unit] = append(positions[unit], listed)
		}
	}
	for _, unit := range n.Audience.Units {
		x, _, err := l.view.Recipient(id, l.self, unit)
		l.keepError(err)
		p := l.progressOf(n, unit, x)
		for _, position := range positions[unit] {
			l.note(position, p)
		}
		// A unit that is called only for a position gets no entry of its own.
		if _, listed := l.people[unit]; listed || len(positions[unit]) == 0 {
			l.note(unit, p)
		}
	}
}

// progressOf returns the progress of a person on a notice's list. x is zero if the list isn't made yet.
func (l *list) progressOf(n state.Notice, unit fusion.Number, x state.Recipient) progress {
	underWay := n.Open() && x.Unreachable == ""
	late := l.live.Now-n.At > receiptTimeout
	switch {
	case x.Confirmed.At != 0:
		return progress{state: Confirmed}
	case x.Reached():
		return progress{state: Delivered}
	case underWay && late && x.Sent.At != 0:
		return unreachable(NoReport)
	case underWay && late: // for example, the call is queued behind other calls to the same person
		return unreachable(NoAnswer)
	case underWay && x.Sent.At != 0:
		return progress{state: Sent}
	case underWay:
		return progress{state: Waiting}
	case x.Texts+x.Calls == 0 && l.person(unit).obstacle != "":
		return unreachable(l.person(unit).obstacle)
	}
	return unreachable(NoAnswer)
}

// addWarning counts a warning's people by its tally, since there may be 50,000 of them. Those who can't be reached
// are named only if the list is short; the warning's own page names them all.
func (l *list) addWarning(n state.Notice) {
	t, err := l.view.NoticeTally(n.ID)
	l.keepError(err)
	// Each figure of a tally includes those who got further. Bounced counts the people who are in both
	// Sent and Unreachable.
	l.countedOnly = Counts{Unreachable: t.Unreachable, Waiting: t.Waiting(),
		Sent: t.Sent - t.Delivered - t.Bounced, Delivered: t.Delivered - t.Confirmed, Confirmed: t.Confirmed}
	stalled, err := l.view.StalledSites(n, l.live.Now)
	l.keepError(err)
	l.addStalled(stalled)
	l.addForeignMembers(n)
	l.addFailedOutlets(n)
	l.unnamed = t.Unreachable // counted down for each person who is named
	if t.Unreachable > 0 && t.Listed <= state.MaxNamed {
		unlimited := l.Names == 0 // Names is the most names that a summary may have
		mayNameMore := func() bool { return l.unnamed > 0 && (unlimited || len(l.others) < l.Names) }
		// Two passes: first the people whom no call will reach, then those who only wait for a free line.
		for _, secondPass := range []bool{false, true} {
			l.keepError(l.view.EachRecipient(n.ID, 0, 0, func(x state.Recipient) bool {
				waitsForLine := x.Unreachable == state.LinesBusy
				if x.Unreachable != "" && waitsForLine == secondPass && mayNameMore() {
					l.noteUnwarned(x)
					l.unnamed--
				}
				return mayNameMore()
			}))
		}
	}
	if n.Listed == 0 && n.Open() {
		l.noteSite(l.self, progress{state: Waiting}) // its list isn't complete
	}
	answered, err := l.view.NoticeSites(n.ID)
	l.keepError(err)
	for _, s := range n.Below { // the sites to which this site has sent the notice
		if slices.ContainsFunc(answered, func(t state.SiteTally) bool { return t.Site == s }) {
			l.noteSite(s, progress{state: Delivered})
		} else {
			l.noteSite(s, l.sentAt(n.At, n.ID, s))
		}
	}
	l.addUnwarnedSites(n, l.live.Now-n.At >= SiteAnswersWithin)
}

// addFailedOutlets names the outlets and groups that have refused a warning, or can't be reached.
func (l *list) addFailedOutlets(n state.Notice) {
	outlets, err := l.view.NoticeOutlets(n.ID)
	l.keepError(err)
	for _, o := range outlets {
		if o.Reason == state.OrderFollowed {
			continue
		}
		triedAgain := o.UnderWay() && o.Tries > 1
		if o.Outcome == state.AttemptFailed || o.Outcome == state.AttemptPostponed || triedAgain {
			l.noteOther(0, l.outletName(o), NotPublished)
		}
	}
}

func (l *list) outletName(o state.NoticeOutlet) string {
	if number, err := fusion.ParseNumber(o.Via, l.self); err == nil && o.Means == state.ByRadio {
		if g, err := l.view.Group(number); l.found(err) {
			return g.Name
		}
	}
	return o.Via
}

// addUnwarnedSites names the sites at any depth that don't have a notice. Until their answers are due, only known
// obstacles count.
func (l *list) addUnwarnedSites(n state.Notice, answersDue bool) {
	silent, err := SilentSites(l.view, n, l.live.Now, answersDue)
	l.keepError(err)
	for _, s := range silent {
		p := l.inTransit(n.ID, s.Site)
		knowsWay := slices.Contains(n.Below, s.Site) || l.isFar(s.Site) || p.reason == CutOut || p.reason == Orphaned
		if p.state == Unreachable && knowsWay {
			l.noteSite(s.Site, p)
		} else if s.Overdue {
			l.noteUnwarnedSite(s.SentSite, NotWarned)
		}
	}
	late, err := l.view.LateSites(n) // they got the warning after its end, and told nobody
	l.keepError(err)
	for _, s := range late {
		l.noteUnwarnedSite(s, NotWarned)
	}
	ended, err := l.view.EndedSites(n)
	l.keepError(err)
	for _, s := range ended {
		l.noteUnwarnedSite(state.SentSite{Site: s.Site, Name: s.Name}, EndedThere)
	}
}

// noteUnwarnedSite keeps the site's name, which may be known only from the site in between.
func (l *list) noteUnwarnedSite(s state.SentSite, why Reason) {
	if l.reportedNames == nil {
		l.reportedNames = make(map[fusion.Site]string)
	}
	l.reportedNames[s.Site] = s.Name
	l.noteSite(s.Site, unreachable(why))
}

// addForeignMembers adds the other sites' members of a notice's groups whom no list has.
func (l *list) addForeignMembers(n state.Notice) {
	foreign, err := l.view.ForeignMembers(n)
	l.keepError(err)
	for _, u := range foreign {
		l.note(u.Number, l.progressElsewhere(n, u.Number))
	}
}

// progressElsewhere returns the progress of another site's member, whom that site may have been asked to call.
func (l *list) progressElsewhere(n state.Notice, unit fusion.Number) progress {
	x, listed, err := l.view.Recipient(n.ID, unit.Site(), unit)
	switch l.keepError(err); {
	case listed:
		return l.progressOf(n, unit, x)
	case slices.Contains(n.Below, unit.Site()) && n.Open():
		return l.sentAt(n.At, n.ID, unit.Site())
	}
	return unreachable(OtherSite)
}

// addStalled counts the people at stalled sites as unreachable, and names those sites. A stalled site has
// the notice, but has stopped sending it without saying why.
func (l *list) addStalled(sites []state.StalledSite) {
	for _, s := range sites {
		people := min(s.People, l.countedOnly.Waiting)
		l.countedOnly.Waiting -= people
		l.countedOnly.Unreachable += people
		l.noteUnwarnedAt(s.Site, s.Name, s.People)
	}
}

// noteUnwarnedAt names a site for those of its people whom a notice hasn't reached.
func (l *list) noteUnwarnedAt(s fusion.Site, name string, people int) {
	l.others = append(l.others, Unreached{Site: s, Name: name, Reason: NotWarned, Advice: CallSite, People: people})
}
