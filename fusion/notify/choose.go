package notify

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/dutyroster"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// A warning goes to the people in its area, to those whom it names, and to those who got an earlier message
// of it. Each gets the number of the rule by which they are called: it counts from 1, and 0 means no call.

// resident is somebody whom this site may have to warn.
type resident struct {
	state.Contact // its division is the site's if the person has none
	name, org     string
	countysName   string    // empty unless the county's address book has them too
	unplaced      bool      // they have no division of their own
	fix           state.Fix // zero: the location is unknown
	bareAccount   bool      // see isBareAccount
	guest         bool      // a partner's unit

	siteDivision    warning.Division // empty if the site has none
	countysDivision warning.Division // in the county's address book, if that has them

	filedUnder []warning.Division // where their organisation is, if their code says otherwise
}

// maxFixAge is how long a fix counts as proof that somebody is outside an area.
const maxFixAge = 30 * time.Minute

// residents lists this site's own people and devices, by number.
func residents(v *state.View) ([]resident, error) {
	list, err := residentsAndGuests(v)
	return slices.DeleteFunc(list, func(r resident) bool { return r.guest }), err
}

// residentsAndGuests adds partners' units.
func residentsAndGuests(v *state.View) ([]resident, error) {
	site, err1 := v.Site()
	place, err2 := v.Place()
	contacts, err3 := v.Contacts()
	fixes, err4 := v.Fixes()
	links, err5 := v.BookLinks(place.Parent)
	if err := cmp.Or(err1, err2, err3, err4, err5); err != nil {
		return nil, err
	}
	atCounty := make(map[fusion.Number]state.BookEntry, len(links))
	for _, l := range links {
		if l.Joins() {
			atCounty[v.CurrentNumber(l.Unit)] = l.Given
		}
	}
	var list []resident
	own := state.DivisionOf(place.Code)
	err := v.EachUnit(func(u state.Unit) {
		ours := u.Number.Site() == site.Number || u.Number.InBook() // InBook: only in our address book
		if u.Revoked || (u.Kind == state.GatewayUnit && !u.IsPartners()) || !ours {
			return
		}
		r := resident{name: u.Label(), org: u.Org, guest: u.IsPartners()}
		r.countysName, r.countysDivision = atCounty[u.Number].Name, atCounty[u.Number].Contact.Division
		r.Contact = byUnit(contacts, u.Number, func(c state.Contact) fusion.Number { return c.Unit })
		r.fix = byUnit(fixes, u.Number, func(f state.Fix) fusion.Number { return f.Unit })
		r.Unit, r.unplaced, r.siteDivision = u.Number, r.Division == "", own
		list = append(list, r)
	})
	filing := filingOf(list, own)
	for i, r := range list { // after the scan, since scans can't be nested
		if !r.guest {
			list[i].filedUnder = filing.Elsewhere(r.org, r.Division)
		}
		list[i].bareAccount, list[i].Division = !r.guest && r.isBareAccount(v), cmp.Or(r.Division, own)
	}
	return list, err
}

// byUnit finds a unit's entry in a sorted list, or returns zero.
func byUnit[T any](list []T, unit fusion.Number, unitOf func(T) fusion.Number) (x T) {
	if i, found := slices.BinarySearchFunc(list, unit, func(x T, n fusion.Number) int { return cmp.Compare(unitOf(x), n) }); found {
		return list[i]
	}
	return x
}

// otherPlaces returns where else a person may be if their code is in doubt, the likeliest first: where they are filed,
// and anywhere in the site if the code lies outside it. There is no doubt about somebody whom the county has moved to
// another township: the county warns them there.
func (r resident) otherPlaces() []warning.Division {
	switch {
	case r.siteDivision == "" || r.Division == "" || r.siteDivision.Contains(r.Division):
		return r.filedUnder
	case r.countysDivision == r.Division && r.siteDivision.At(warning.County).Contains(r.Division):
		return nil
	}
	return append(slices.Clip(r.filedUnder), r.siteDivision)
}

// listedUnder returns the division under which a warning lists a person. It prefers one that the warning touches, or
// somebody with a mistyped code might be told that they are out of its area.
func (r resident) listedUnder(w warning.Warning) warning.Division {
	place := r.Division
	for _, other := range r.otherPlaces() {
		if !w.Touches(place) {
			place = other
		}
	}
	return place
}

// cover says whether an area covers a person. They count as outside only if their division or a fresh fix
// puts them outside every zone.
func (r resident) cover(area warning.Area, now time.Time) warning.Cover {
	if len(area) == 0 {
		return warning.Unknown
	}
	result := warning.Outside
	for i := range area {
		zone, byDivision, byLocation := area[i:i+1], warning.Unknown, warning.Unknown
		if r.Division != "" {
			byDivision = zone.CoversDivision(r.Division)
		}
		for _, place := range r.otherPlaces() {
			byDivision = max(byDivision, zone.CoversDivision(place))
		}
		if r.fix.At != 0 {
			byLocation = zone.CoversPosition(warning.Point{Lat: r.fix.Lat, Lon: r.fix.Lon})
		}
		fresh := now.Sub(time.UnixMilli(int64(r.fix.At))).Abs() <= maxFixAge
		surelyOutside := byDivision == warning.Outside || (byLocation == warning.Outside && fresh)
		switch {
		case byDivision == warning.Inside || byLocation == warning.Inside:
			return warning.Inside
		case !surelyOutside:
			result = warning.Unknown
		}
	}
	return result
}

// part returns the most severe part of a warning that may concern a person. If none does, it returns the most
// severe of all, and Outside.
func (r resident) part(w warning.Warning, now time.Time) (best int, cover warning.Cover) {
	for i, p := range w.Parts {
		c := r.cover(p.Area, now)
		if p.Period.Over(now) && !(warning.Period{Expires: w.End()}).Over(now) {
			c = warning.Outside // only the other parts still apply
		}
		applies, bestApplies := c != warning.Outside, cover != warning.Outside
		// A part that applies beats one that doesn't. Otherwise the more severe one wins.
		if (applies && !bestApplies) || (applies == bestApplies && moreSevere(p, w.Parts[best])) {
			best, cover = i, c
		}
	}
	return best, cover
}

func moreSevere(p, q warning.Part) bool {
	return !p.AllClear && (q.AllClear || p.Colour.Above(q.Colour))
}

// chooser chooses the recipients of one notice.
type chooser struct {
	notice  state.Notice
	cfg     Config
	duty    dutyroster.Now
	now     time.Time
	named   map[fusion.Number]bool
	earlier map[fusion.Number]priorState
	revoked []resident     // revoked or deleted people who haven't confirmed the order; they are called too
	lost    []state.Notice // earlier messages whose lists a restore has lost
}

// priorState sums up how far the messages that a notice replaces have come with one person.
type priorState struct {
	attempted bool           // a page, text or call was tried
	settled   bool           // they confirmed it, or were reached if that was enough
	colour    warning.Colour // the mildest since the latest message that they settled
	byVoice   bool           // a message reached them by telephone, and no text had left

	listed        bool         // the fields below come from the latest message that listed them
	overdue       state.Millis // they are still overdue for it
	overdueColour warning.Colour

	answeredFor bool // they or their deputy confirmed the message that they settled
}

// Choose returns the people whom a notice concerns now. Their rules are the edited ones, or those of cfg.
func Choose(v *state.View, n state.Notice, cfg Config, now time.Time) ([]state.Recipient, error) {
	people, err1 := residentsAndGuests(v)
	duty, err2 := dutyroster.At(v, now)
	cfg, err3 := cfg.forNotice(v, n.ID)
	if err := cmp.Or(err1, err2, err3); err != nil {
		return nil, err
	}
	return chooseAmong(v, people, duty, n, cfg, now, func(fusion.Number) bool { return false })
}

// chooseAmong leaves out a bare account unless its page is connected (listening). At a site without other
// people they all stay: an empty list would hide from the sites above that nobody there was warned.
func chooseAmong(v *state.View, people []resident, duty dutyroster.Now, n state.Notice, cfg Config, now time.Time,
	listening func(fusion.Number) bool) ([]state.Recipient, error) {
	c := chooser{notice: n, cfg: cfg, now: now, named: make(map[fusion.Number]bool), earlier: make(map[fusion.Number]priorState)}
	c.duty = duty
	if err := cmp.Or(c.readNamed(v), c.readEarlier(v, people)); err != nil {
		return nil, err
	}
	var list []state.Recipient
	for _, p := range c.revoked {
		list = append(list, c.recipient(p))
	}
	hasPeople := slices.ContainsFunc(people, func(p resident) bool { return !p.bareAccount && !p.guest })
	for _, p := range c.withRoles(people) {
		if p.bareAccount && hasPeople && !c.named[p.Unit] && !c.earlier[p.Unit].attempted && !listening(p.Unit) {
			continue
		}
		if p.guest && !c.meansGuest(p) {
			continue
		}
		if r := c.recipient(p); r.Why != "" {
			list = append(list, r)
		}
	}
	return c.onePerPerson(list), nil
}

// WorksHere reports whether a partner's device counts as working here, by its last location.
func WorksHere(last state.Fix, now time.Time) bool {
	return last.At != 0 && now.Sub(time.UnixMilli(int64(last.At))) < 24*time.Hour
}

// meansGuest reports whether a notice may be for a partner's unit: the notice names it, or an earlier message listed
// it, or the notice is a real public warning and the unit works here. recipient then checks the area.
func (c *chooser) meansGuest(p resident) bool {
	if c.named[p.Unit] || c.earlier[p.Unit].listed {
		return true
	}
	w := c.notice.Warning
	return WorksHere(p.fix, c.now) && w != nil && w.Scope == warning.Public && c.notice.Exercise == ""
}

func (c *chooser) readNamed(v *state.View) error {
	for _, unit := range c.notice.Audience.Units {
		c.named[v.CurrentNumber(unit)] = true
	}
	for _, group := range c.notice.Audience.Groups {
		members, err := v.Members(group)
		if err != nil {
			return err
		}
		for _, m := range members {
			c.named[m.Unit] = true
		}
	}
	return c.readOrdered(v)
}

// readOrdered adds to an order's call list everybody who hasn't confirmed the order, also those who have joined or left
// its groups since. It does nothing for other notices.
func (c *chooser) readOrdered(v *state.View) error {
	order, _, err := v.OpenOrderOf(c.notice)
	if !order.IsOrder() {
		return err
	}
	c.duty = dutyroster.Now{} // ignore the duty roster: nobody can evacuate in another's place
	if m, err := v.Message(order.Message); err == nil {
		delete(c.named, m.From) // the giver may be a member
	}
	order, err = v.Account(order)
	for _, e := range order.Called {
		if e.State != state.RollAnswered && !e.IsPartners() {
			c.named[v.CurrentNumber(e.Unit)] = true
		}
	}
	return cmp.Or(err, c.readRevoked(v, order))
}

func (c *chooser) readRevoked(v *state.View, order state.RollCall) error {
	site, err := v.Site()
	for _, e := range order.Called {
		if e.State == state.RollAnswered || e.Unit.Site() != site.Number {
			continue
		}
		if u, _ := v.Unit(e.Unit); u.Revoked && u.Into == 0 && u.Kind == state.PersonUnit {
			contact, contactErr := v.Contact(e.Unit)
			c.revoked, err = append(c.revoked, resident{Contact: contact, name: u.Label()}), cmp.Or(err, contactErr)
		} else if name, _ := v.DeletedName(e.Unit); u.Number == 0 && name != "" {
			c.revoked = append(c.revoked, resident{Contact: state.Contact{Unit: e.Unit}, name: Label(name)})
		}
	}
	return err
}

// readEarlier fills c.earlier and c.lost from the warning's earlier messages, the latest first. It reads all of them,
// since an update may be replaced before it has reached everybody.
func (c *chooser) readEarlier(v *state.View, people []resident) error {
	site, err := v.Site()
	if err != nil {
		return err
	}
	readTAK := sync.OnceValues(func() (map[fusion.Number]bool, error) { return unitsWithTAK(v) })
	return v.EachEarlier(c.notice, func(old state.Notice) (bool, error) {
		if lost, err := v.ListWasLost(old); lost || err != nil {
			c.lost = append(c.lost, old)
			return true, err
		}
		receiptsLost, err := v.OlderThanRestore(old)
		withTAK, takErr := readTAK()
		left, leftErr := leftToCounty(v, old, people)
		if err := cmp.Or(err, takErr, leftErr); err != nil {
			return false, err
		}
		for _, r := range left {
			c.notePrior(old, r, false)
		}
		return true, v.EachRecipient(old.ID, site.Number, 0, func(r state.Recipient) bool {
			if r.Site == site.Number {
				r.Unit = v.CurrentNumber(r.Unit)
				c.notePrior(old, r, receiptsLost || withTAK[r.Unit])
			}
			return r.Site == site.Number
		})
	})
}

// notePrior adds a person's row of an earlier message to c.earlier.
func (c *chooser) notePrior(old state.Notice, r state.Recipient, mayHaveIt bool) {
	prior := c.earlier[r.Unit]
	hasAnswered := r.Answers != state.Answers{} // which a program may do without a receipt
	prior.attempted = prior.attempted || mayHaveIt || hasAnswered || r.Sent.At != 0 || r.Texts+r.Calls > 0
	prior.byVoice = prior.byVoice || onlyByVoice(r)
	if !prior.listed && r.Late() {
		prior.overdue, prior.overdueColour = r.Overdue, old.Part(r.Part).Colour
	}
	if told := toldColour(old, r); !prior.listed || (!prior.settled && prior.colour.Above(told)) {
		prior.colour = told
	}
	prior.listed = true
	wasToBeCalled := r.Rule != 0 && r.Why != state.GotEarlier // not just as a follow-up
	confirmed := r.Confirmed.At != 0
	if !prior.settled && r.Answered() && (wasToBeCalled || confirmed) {
		prior.settled = true
		prior.answeredFor = confirmed || r.Covered != 0
	}
	c.earlier[r.Unit] = prior
}

// unitsWithTAK returns those who may have a warning without our knowing, since not every TAK app sends receipts.
func unitsWithTAK(v *state.View) (map[fusion.Number]bool, error) {
	devices, err := v.TAKDevices()
	units := make(map[fusion.Number]bool, len(devices))
	for _, d := range devices {
		user, _ := v.User(d.User) // a partner's device has none
		units[cmp.Or(d.Unit, user.Unit)] = true
	}
	return units, err
}

// toldColour returns the colour that a notice gave a person, or none if they got it only for an earlier message's sake.
func toldColour(n state.Notice, r state.Recipient) warning.Colour {
	if r.Why == state.GotEarlier {
		return warning.NoColour
	}
	return n.Part(r.Part).Colour
}

// onlyByVoice reports whether somebody had to be told a message by telephone.
func onlyByVoice(r state.Recipient) bool {
	spoken := r.Delivered.Means == state.ByCall || r.Delivered.Means == state.ByOperator
	return spoken && r.Last(state.ByText).Outcome != state.AttemptSent
}

// recipient returns a person's entry. Its Why is empty if the notice isn't for them.
func (c *chooser) recipient(p resident) state.Recipient {
	n := c.notice
	r := state.Recipient{Unit: p.Unit, Name: p.name, Duty: p.Duty, Division: p.Division}
	if n.Kind == state.CallList {
		if c.named[p.Unit] || (len(n.Audience.Duties) > 0 && hasDuty(p.Duty, n.Audience.Duties)) {
			r.Why, r.Rule = state.ByName, 1 // a call list has one rule, and rules count from 1
		}
		return r
	}
	prior, cover := c.earlier[p.Unit], warning.Outside
	if n.Kind.Warns() {
		r.Part, cover = p.part(n.Warning.Warning, c.now)
		r.Division = p.listedUnder(n.Warning.Warning)
	}
	part := n.Part(r.Part)
	inAudience := cover != warning.Outside && !part.AllClear && p.inAudienceOf(n)
	switch {
	case inAudience && cover == warning.Inside:
		r.Why = state.InArea
	case c.named[p.Unit]:
		r.Why = state.ByName
	case inAudience:
		r.Why = state.MaybeInArea
	case prior.attempted || slices.ContainsFunc(c.lost, p.wasMeantBy):
		r.Why = state.GotEarlier
	}
	if n.Kind.Warns() && r.Why != state.GotEarlier {
		r.Rule, r.Overdue = c.rule(part.Colour, p.Duty, prior), prior.overdue
	}
	if r.Rule == 0 && prior.byVoice {
		r.Rule = c.cfg.followUpNumber(n.Kind)
	}
	return r
}

// inAudienceOf reports whether a warning is for a person if they are in its area.
func (r resident) inAudienceOf(n state.Notice) bool {
	return !n.Audience.NamedOnly && hasDuty(r.Duty, n.Audience.Duties) && (!confidential(n) || r.Duty != "")
}

func (r resident) wasMeantBy(n state.Notice) bool {
	_, cover := r.part(n.Warning.Warning, n.Warning.ID.Sent)
	return cover != warning.Outside && r.inAudienceOf(n)
}

// rule returns the number of the rule for somebody in a warning's area, or 0. An overdue person has to confirm
// even a milder update. Nobody else is called again for a warning that they know of, unless it is more severe.
func (c *chooser) rule(colour warning.Colour, duty string, prior priorState) int {
	rule := c.cfg.ruleFor(colour, duty)
	switch {
	case prior.overdue != 0 && (rule == 0 || !c.cfg.Rules[rule-1].Confirm):
		confirming := 1 + slices.IndexFunc(c.cfg.Rules, func(r Rule) bool { return r.Confirm })
		return cmp.Or(c.cfg.ruleFor(prior.overdueColour, duty), confirming)
	case prior.overdue == 0 && prior.settled && !colour.Above(prior.colour):
		return 0
	}
	return rule
}

// confidential reports whether a warning isn't for the public. Only people with a duty get it then.
func confidential(n state.Notice) bool {
	return n.Warning != nil && (n.Warning.Scope == warning.Restricted || n.Warning.Scope == warning.Private)
}
