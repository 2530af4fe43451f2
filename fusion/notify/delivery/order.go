package delivery

import (
	"maps"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// Order summarises an order. Its list (see View.Account) says who was addressed and who has confirmed. Its message
// only adds how far the text has come with the unconfirmed people, and with other sites.
func (r *Reader) Order(o state.RollCall) (Summary, error) {
	l := r.newList()
	o, err := r.view.Account(o)
	l.keepError(err)
	o.Called = l.withPresentNumbers(o.Called)
	if written := l.addOrderMessages(o); !written {
		l.addUnwritten(o)
	}
	l.keepOnly(o.Called)
	l.addPatched(o)
	signalOnly := l.signalOnly(o)
	// Absent: this entry got no signal. Unheard: the signal wasn't played, or not completely.
	byMessage := l.people
	l.people = make(map[fusion.Number]progress, len(o.Called))
	for _, e := range o.Called {
		radioSystem := e.Unit == 0
		text, listed := byMessage[e.Unit]
		if text.state == Confirmed { // the signature came after the call-off, or is void
			text.state = Delivered
		}
		p := progress{state: Sent} // the signal was played to them
		switch {
		case e.State == state.RollAnswered:
			p.state = Confirmed
		case e.Absent && strings.HasPrefix(e.Net, state.PartnerDeviceNet) && l.person(e.Unit).obstacle == Offline:
			p = unreachable(PartnerAway)
		case e.Absent && e.IsPartners():
			p = unreachable(AtPartner)
		case e.Absent && radioSystem:
			p = unreachable(OnlyRadio)
			l.noteOther(0, e.Name, OnlyRadio)
		case listed && (e.Absent || o.Unheard || l.mayHaveMissedSignal(o, e.Unit)):
			p = text // they heard no signal, so only the message's progress counts
		case e.Absent && l.person(e.Unit).obstacle != "":
			p = unreachable(l.person(e.Unit).obstacle)
		case e.Absent || o.Unheard:
			p.state = Waiting
		}
		if listed && text.rank() > p.rank() {
			p = text
		}
		if _, otherNet := l.people[e.Unit]; radioSystem || otherNet { // a gateway's unit may have several nets
			l.countedOnly.add(p.state, 1)
		} else {
			l.note(e.Unit, p)
		}
	}
	s, err := l.summary(o.ID, mustBeConfirmed)
	s.SignalOnly, s.Totals = signalOnly, o.Totals
	return s, err
}

// withPresentNumbers replaces the old number of a person who was merged into another unit, so they count once.
func (l *list) withPresentNumbers(called []state.RollEntry) []state.RollEntry {
	called = slices.Clone(called)
	for i, e := range called {
		if e.Unit != 0 && l.person(e.Unit).obstacle == Revoked {
			called[i].Unit = l.view.CurrentNumber(e.Unit)
		}
	}
	return called
}

// mayHaveMissedSignal reports whether a listener is revoked or deleted, or has only a page and stays silent.
// The signal may have gone to a phone that had just lost its network.
func (l *list) mayHaveMissedSignal(o state.RollCall, n fusion.Number) bool {
	gone := l.person(n).obstacle == Revoked || l.person(n).obstacle == Deleted
	if gone || l.live.Now-o.Start < receiptTimeout || l.foreign(n) {
		return gone
	}
	if now := l.live.Presence(n); len(now.Ways) > 0 {
		return now.HasPage()
	}
	users, err := l.view.UsersOf(n)
	l.keepError(err)
	return len(users) > 0
}

// addOrderMessages adds the recipients of an order's message and its copies, and reports whether there is one.
func (l *list) addOrderMessages(o state.RollCall) (written bool) {
	for _, id := range state.OrderMessageIDs(o.ID) {
		m, err := l.view.Message(id)
		if !l.found(err) {
			break
		}
		written = true
		l.addMessage(m)
	}
	// An empty group is no fault if the order is meant for people who can't join it.
	if slices.ContainsFunc(o.Called, func(e state.RollEntry) bool { return e.Unit.InBook() || e.IsPartners() }) {
		l.others = slices.DeleteFunc(l.others, func(x Unreached) bool { return x.Reason == NoMembers })
	}
	return written
}

// keepOnly leaves out those who aren't in an order's account, such as a dispatcher who reads along.
func (l *list) keepOnly(account []state.RollEntry) {
	meant := make(map[fusion.Number]bool, len(account))
	for _, e := range account {
		meant[e.Unit] = true
	}
	maps.DeleteFunc(l.people, func(n fusion.Number, _ progress) bool { return !meant[n] })
}

// listOf returns the order with the given ID. A partner's order counts as not found, since its list is empty.
func (r *Reader) listOf(id fusion.ID) (_ state.RollCall, found bool) {
	if id.IsZero() {
		return state.RollCall{}, false
	}
	o, found, err := r.view.RollCall(id)
	r.keepError(err)
	return o, found && !o.IsPartners()
}

// addPatched names the sites at which people in patched groups haven't confirmed.
func (l *list) addPatched(o state.RollCall) {
	carried, err := l.view.Carriages(state.OrderMessageID(o.ID))
	l.keepError(err)
	for _, c := range carried {
		if c.Patched > 0 {
			l.noteSite(c.Site, unreachable(PatchedThere))
		}
	}
}

// signalOnly names the telephones and radios that have confirmed an order by key. It must be called while
// the list holds only the progress of the order's message.
func (l *list) signalOnly(o state.RollCall) (names []string) {
	for _, e := range o.Called {
		lacksText := l.people[e.Unit].rank() < (progress{state: Delivered}).rank()
		switch {
		case e.State != state.RollAnswered || e.How != state.RollByKey:
		case e.Unit == 0: // a radio system
			names = append(names, e.Name)
		case !l.foreign(e.Unit) && lacksText && !l.live.Presence(e.Unit).GetsTexts():
			names = append(names, l.person(e.Unit).name)
		}
	}
	return names
}

// addUnwritten lists the sites of an order whose message isn't in the record.
func (l *list) addUnwritten(o state.RollCall) {
	for _, s := range l.sitesOf(o.To()) {
		p := l.inTransit(state.OrderMessageID(o.ID), s)
		if p.state == Sent && o.Unwritten { // writing the message has failed
			p = unreachable(NotSent)
		} else if p.state == Sent {
			p.state = Waiting
		}
		l.noteSite(s, p)
	}
}
