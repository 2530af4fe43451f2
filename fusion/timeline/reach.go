package timeline

import (
	"cmp"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// The outcomes that a receipt tells.
const (
	confirmed   = "confirmed"
	covered     = "covered" // by a deputy
	unconfirmed = "unconfirmed"
	unreached   = "unreached"
)

// The reasons of a confirmation that isn't the person's answer on a device.
const (
	byWord   = "by_word" // a dispatcher was told
	byAuthor = "author"  // issuing a warning confirms it
)

// receipt starts the item of one person's outcome. A lack stands at the time of the order or the warning.
func receipt(parent Item, title, what string, unit fusion.Number, name string) Item {
	who := unit.String()
	if unit == 0 { // a radio system or a site
		who = name
	}
	return Item{Key: parent.Of + " " + who, Of: parent.Of, Kind: Receipt, What: what,
		At: parent.At, Unit: unit, Who: name, Groups: parent.Groups, Text: title, Exercise: parent.Exercise}
}

func (p *reading) orders() error {
	if !p.filter.wants(Order, Receipt) {
		return nil
	}
	return p.view.EachRollCall(p.Reader.from-lookAround, func(start Millis, r state.RollCall) bool {
		at := start
		if r.Site != 0 {
			at = p.messageKnown(r.Message, start)
		}
		if at >= p.Reader.from && at < p.until && (r.End == 0 || at+r.End-start+hour >= p.from) {
			p.addOrder(r, at)
		}
		return start < p.until+lookAround
	})
}

func (p *reading) addOrder(r state.RollCall, at Millis) {
	r, err := p.view.WholeOrder(r)
	people, doublesErr := p.view.WithoutDoubles(r.Called)
	p.note(cmp.Or(err, doublesErr))
	x := Item{Key: "order " + r.ID.String(), Of: r.ID.String(), Kind: Order, What: "order", At: at,
		Who: p.sender(r.By, r.Message), Text: r.Order, Exercise: r.Exercise, Urgent: r.Order != "",
		Incoming: r.Site != 0}
	if _, x.Groups = p.recipients(r.To()...); r.Order == "" {
		x.What = "roll_call"
	}
	r.Called = people
	x.Coverage = &Coverage{Meant: len(people), Reached: r.Answered(), Confirmed: r.Answered()}
	p.addOwn(x)
	if !p.filter.wants(Receipt) {
		return
	}
	for _, e := range people {
		one := receipt(x, r.Order, unconfirmed, e.Unit, cmp.Or(e.Name, p.nameOf(e.Unit)))
		if !p.filter.own { // a site above may not gather the person's own site
			one.Site = e.Unit.Site()
		}
		if e.State == state.RollAnswered {
			one.What, one.At = confirmed, p.answeredAt(confirmedAt(e), e.At, at)
		}
		if one.What == confirmed && strings.HasPrefix(e.How, state.RollByWord) {
			one.Reason, one.Site = byWord, confirmedAt(e)
		}
		p.addOwn(one)
	}
}

// confirmedAt returns the site whose clock has dated a confirmation.
func confirmedAt(e state.RollEntry) fusion.Site {
	if user, spoken := strings.CutPrefix(e.How, state.RollByWord); spoken {
		return siteOfUser(user)
	}
	return e.Unit.Site()
}

func (p *reading) notices() error {
	if !p.filter.wants(Warning, Receipt) {
		return nil
	}
	steps := p.stepsOfLists() // scans can't be nested
	return p.view.EachNotice(p.Reader.from, func(at Millis, n state.Notice) bool {
		if at < p.until && (n.Ended == 0 || n.Ended+day >= p.from) && n.Cause != state.NoticeTest {
			p.addNotice(n, steps[n.ID])
		}
		return at < p.until
	})
}

// addNotice adds an item for each site that has the notice, with the count of its own people. The call list of
// a plan's step leaves the count to that step, and adds to it only those whom it has reached.
func (p *reading) addNotice(n state.Notice, step string) {
	x := Item{Key: "notice " + n.ID.String(), Of: n.ID.String(), Kind: Warning, What: string(n.Kind), At: n.At,
		Who: p.person(n.By), Text: noticeText(n), Exercise: n.Exercise, Urgent: n.Level() <= fusion.Flash,
		Incoming: siteOfUser(n.By) != 0, Coverage: &Coverage{}}
	sites, err := p.view.NoticeSites(n.ID)
	p.note(err)
	listed := 0
	for _, s := range sites {
		count := &Coverage{Meant: s.Listed - s.Withheld, Reached: s.Delivered, Confirmed: s.Confirmed}
		if listed += s.Listed; s.Site == p.self.Number {
			x.Coverage = count
			continue
		}
		below := x
		below.Site, below.At, below.Coverage, below.Incoming = s.Site, p.answeredAt(s.Site, s.Came, n.At), count, true
		below.Who = strings.TrimSpace(p.self.Name + " " + x.Who)
		if x.Incoming {
			below.Who = x.Who
		}
		p.addOwn(below)
	}
	if step != "" {
		x.Filed, x.Of, x.Coverage = p.filed[x.Of], step, nil
	}
	p.addOwn(x)
	if p.filter.wants(Receipt) {
		p.addRecipients(n, x, listed <= maxScanned && !p.filter.own)
	}
}

// noticeText returns the title, and below it the first part's words.
func noticeText(n state.Notice) string {
	words := n.Text
	if texts := n.Part(0).Texts; n.Kind.Warns() && len(texts) > 0 {
		words = texts[0].Description
	}
	return strings.TrimSpace(n.Title + "\n" + words)
}

// addRecipients adds the people of the sites below only if withBelow is set, since a province has a million.
func (p *reading) addRecipients(n state.Notice, parent Item, withBelow bool) {
	silent, err := p.view.SilentSites(n)
	p.note(err)
	for _, s := range silent {
		x := receipt(parent, n.Title, unreached, 0, cmp.Or(s.Name, p.siteName(s.Site)))
		x.Reason = "silent_site"
		p.addOwn(x)
	}
	author, err := p.view.User(n.By)
	p.note(err)
	first := p.self.Number
	if withBelow {
		first = 0
	}
	var outcomes []Item // adding one may scan the record, which can't be done within this scan
	p.note(p.view.EachRecipient(n.ID, first, 0, func(r state.Recipient) bool {
		if !withBelow && r.Site != first {
			return false
		}
		if what, at := outcome(r); what != "" && (what != unreached || parent.Coverage != nil) {
			x := receipt(parent, n.Title, what, r.Unit, r.Name)
			if x.Site, x.Reason = r.Site, string(r.Unreachable); at != 0 {
				x.At, x.Reason = p.answeredAt(r.Site, at, n.At), ""
			}
			if what == confirmed && r.Confirmed.Means == state.ByOperator {
				x.Reason = byWord
			} else if what == confirmed && r.Unit == author.Unit {
				x.Reason = byAuthor
			}
			if p.has(x.At) {
				outcomes = append(outcomes, x)
			}
		}
		return true
	}))
	for _, x := range outcomes {
		p.addOwn(x)
	}
}

// outcome returns nothing for somebody who was reached and needn't confirm.
func outcome(r state.Recipient) (what string, at Millis) {
	switch {
	case r.Confirmed.At != 0:
		return confirmed, r.Confirmed.At
	case r.Unreachable == state.WarnedAgain:
		return "", 0
	case !r.Reached():
		return unreached, 0
	case r.Covered != 0:
		return covered, r.Covered
	case r.MustConfirm:
		return unconfirmed, 0
	}
	return "", 0
}
