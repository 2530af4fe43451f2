package delivery

import (
	"cmp"
	"maps"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// Message summarises a message. Its recipients are the members of its groups, the former members for whom it is
// still meant, and all others who have answered. For another site's message only our own people count, since
// receipts go to the sender's site alone. An order's text and its call-off count the people of the order.
func (r *Reader) Message(m state.Message) (Summary, error) {
	if o, found := r.listOf(m.Order); found {
		s, err := r.Order(o)
		s.ID = m.ID
		return s, err
	}
	l := r.newList()
	l.addMessage(m)
	if o, found := r.listOf(m.CallsOff); found {
		o, err := r.view.Account(o)
		l.keepError(err)
		l.keepOnly(l.withPresentNumbers(o.Called))
	}
	return l.summary(m.ID, m.Sign)
}

func (l *list) addMessage(m state.Message) {
	var err error
	l.missed, err = l.view.Missed(m.ID)
	l.keepError(err)
	l.addSites(m)
	for _, to := range m.To {
		if !l.hasStandIn(m, to) {
			l.addRecipient(m, to)
		}
	}
	// Where no person is listed who could sign, anybody's signature at that site is awaited.
	if m.Sign && (len(l.people) == 0 || slices.ContainsFunc(m.To, l.isForDesks)) {
		l.awaitSignaturesOfSites(m, slices.Collect(maps.Keys(l.sites)))
	} else if m.Sign && len(l.sites) > 0 {
		l.awaitSignaturesOfSites(m, l.emptiedSites(m))
	}
	l.addReceipts(m)
	l.dropBypassedSites(m)
	l.awaitFiles(m)
	if len(l.people)+len(l.sites) > 0 {
		return
	}
	// The message reaches nobody, so name its empty groups.
	for _, to := range m.To {
		if g, err := l.view.Group(to); l.found(err) && !g.Open {
			l.noteOther(to, g.Name, NoMembers)
		}
	}
}

// dropBypassedSites leaves out a site that isn't reached if its people have the message all the same, as a field
// terminal may.
func (l *list) dropBypassedSites(m state.Message) {
	for s, p := range l.sites {
		matters := func(to fusion.Number) bool {
			got := l.people[to].state
			return slices.Contains(l.sharersOf(to), s) || (to.Site() == s && got != Delivered && got != Confirmed)
		}
		isAddressed := func(to fusion.Number) bool { return to.Site() == s }
		if p.reason == LinkDown && slices.ContainsFunc(m.To, isAddressed) && !slices.ContainsFunc(m.To, matters) {
			delete(l.sites, s)
		}
	}
}

// hasStandIn reports whether a recipient is the duty room's vacant position, and the dispatchers got the message.
func (r *Reader) hasStandIn(m state.Message, to fusion.Number) bool {
	return m.DutyRoom && r.person(to).obstacle == Vacant && slices.ContainsFunc(m.To, func(n fusion.Number) bool {
		users, err := r.view.UsersOf(n)
		r.keepError(err)
		return slices.ContainsFunc(users, func(u state.User) bool { return slices.Contains(u.Roles, fusion.Dispatcher) })
	})
}

// emptiedSites lists the sites that have a message, but have no members in one of its groups: those were removed
// when the site was revoked, and none has been added again.
func (l *list) emptiedSites(m state.Message) (sites []fusion.Site) {
	for _, to := range m.To {
		emptied, err := l.view.EmptiedSites(to, m.At)
		l.keepError(err)
		for _, s := range emptied {
			isBack := func(n fusion.Number) bool { return n.Site() == s }
			if l.sites[s].state == Delivered && !slices.ContainsFunc(l.membersOf(to), isBack) {
				sites = append(sites, s)
			}
		}
	}
	return sites
}

func (r *Reader) isForDesks(group fusion.Number) bool {
	is, err := r.view.IsForDesks(group)
	r.keepError(err)
	return is
}

// awaitSignaturesOfSites handles a message to sites rather than to members: somebody at each site must sign.
func (l *list) awaitSignaturesOfSites(m state.Message, sites []fusion.Site) {
	if len(sites) == 0 {
		return
	}
	receipts, err := l.view.Receipts(m.ID)
	l.keepError(err)
	unsigned := progress{state: Sent}
	if l.live.Now-m.At >= receiptTimeout {
		unsigned = unreachable(NotSigned)
	}
	signed := make(map[fusion.Site]bool)
	for _, r := range receipts {
		if r.State == state.Signed {
			signed[r.Recipient.Site()] = true
		}
	}
	for _, site := range sites {
		now := l.sites[site].state
		if onItsWay := now == Waiting || (now == Sent && l.isBehindThinLink(site)); !signed[site] && !onItsWay {
			l.noteSite(site, unsigned)
		}
	}
}

func (l *list) addSites(m state.Message) {
	if l.foreign(m.From) {
		return
	}
	carried := l.carriages(m.ID, m.From, m.To, m.At) // how far it has come on the way to each site
	for _, c := range carried {
		l.noteSite(c.Site, l.carriageProgress(c))
		if c.State == state.Arrived && c.At < l.newServerAt(c.Site) {
			l.atFormerServer.Add(c.Site)
		}
	}
	for _, s := range l.sitesWithout(carried, m.To) {
		l.noteSite(s, unreachable(NotSent))
	}
}

func (l *list) addRecipient(m state.Message, to fusion.Number) {
	hadMembers := l.addFormerMembers(m, to)
	if _, err := l.view.Group(to); !l.found(err) && !hadMembers { // neither a group nor a deleted one
		l.addPerson(m, to)
		return
	}
	for _, n := range l.membersOf(to) {
		if n != m.From && l.person(n).obstacle != Revoked {
			l.addPerson(m, n)
		}
	}
}

func (l *list) addFormerMembers(m state.Message, group fusion.Number) (added bool) {
	for _, f := range l.formerMembersOf(group) {
		if f.Unit != m.From && m.IsFor(f) {
			p := l.person(f.Unit)
			p.name, added = cmp.Or(p.name, f.Name), true
			l.addPerson(m, f.Unit)
		}
	}
	return added
}

// receiptTimeout is how long a receipt or a delivery report may take, before the person is shown as not
// reached.
const receiptTimeout = state.Millis(45_000)

// addPerson notes the progress that a recipient has as long as there is no receipt.
func (l *list) addPerson(m state.Message, n fusion.Number) {
	devices, missed := l.missed[n] // their own site has said that it can't show them the message
	switch obstacle := l.person(n).obstacle; {
	case l.foreign(n) && l.foreign(m.From): // their receipts don't come here
	case l.foreign(n) && (l.sites[n.Site()].state == Unreachable || l.sites[n.Site()].state == Waiting):
		l.note(n, l.sites[n.Site()])
	case m.Expired:
		l.note(n, unreachable(Expired))
	case obstacle == Offline:
		l.note(n, l.withoutPage(m, n))
	case obstacle != "":
		l.note(n, unreachable(obstacle))
	case missed:
		l.note(n, unreachable(reasonFor(devices)))
	case l.foreign(n) && l.isBehindThinLink(n.Site()) && (!m.Sign || l.live.Now-m.At < thinSignatureTimeout):
		// A plain receipt waits for a fast link.
		l.note(n, progress{state: Sent})
	case l.foreign(n) && l.live.Now-m.At >= receiptTimeout:
		l.note(n, unreachable(NoReceipt))
	case m.IsUrgent() && l.live.Now-m.At >= receiptTimeout:
		l.note(n, unreachable(NotOpened))
	default:
		l.note(n, progress{state: Sent})
	}
}

// withoutPage returns the progress of a person who has no page open, so that only a text to a handset can reach them.
func (l *list) withoutPage(m state.Message, n fusion.Number) progress {
	if l.live.Texted == nil {
		return unreachable(Offline)
	}
	switch left, ended := l.live.Texted(m.ID, n); {
	case !ended:
		return unreachable(Offline)
	case !left:
		return unreachable(NoAnswer)
	case l.live.Now-m.At >= receiptTimeout:
		return unreachable(NoReport)
	}
	return progress{state: Sent}
}

func (l *list) addReceipts(m state.Message) {
	receipts, err := l.view.Receipts(m.ID)
	l.keepError(err)
	for _, x := range receipts {
		l.addReceipt(m, x)
	}
}

// addReceipt counts a position's receipt for the member who sat there, and for the position if it is addressed.
func (l *list) addReceipt(m state.Message, x state.Receipt) {
	p := progress{state: Delivered}
	if x.State < state.Delivered {
		return
	} else if x.State == state.Signed {
		p.state = Confirmed
	}
	_, addressed := l.people[x.Recipient]
	if !addressed {
		x.Recipient = l.view.CurrentNumber(x.Recipient)
		_, addressed = l.people[x.Recipient]
	}
	if p.state == Delivered && len(m.Attachments) > 0 && l.takesOnlyText(x.Recipient) {
		p = unreachable(OnlyText)
	}
	occupant := l.unitOf(x.Steps[len(x.Steps)-1].By)
	_, member := l.people[occupant]
	if member {
		l.note(occupant, p)
	}
	// If the message must be signed, somebody who isn't addressed is added only by a unit's signature. A dispatcher
	// who reads along isn't asked to sign, and a position's signature would add a person to the count.
	kind, err := l.view.KindOf(x.Recipient)
	l.keepError(err)
	signedByUnit := p.state == Confirmed && kind == "unit"
	countsAsExtra := !member && (signedByUnit || !m.Sign)
	if addressed || countsAsExtra {
		l.note(x.Recipient, p)
	}
}

// reasonFor says why a message doesn't reach somebody who has no connected page.
func reasonFor(d state.Devices) Reason {
	switch {
	case d.Has(state.HasAccount):
		return Offline
	case d.Has(state.HasRadio):
		return OnlyRadio
	case d.Has(state.HasExtension):
		return OnlyTelephone
	case d.Has(state.HasMobile):
		return OnlyMobile
	}
	return NoDevice
}
