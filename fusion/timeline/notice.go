package timeline

import (
	"cmp"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
)

func (p *reading) notices() error {
	if !p.filter.wants(Warning, Receipt, Log) {
		return nil
	}
	steps := p.stepsOfLists() // scans can't be nested
	return p.view.EachNotice(p.Reader.from-lookBack, func(at Millis, n state.Notice) bool {
		if p.isGathered(n.Watched, at) { // its own site tells it better
			return at < p.until
		}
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
		Who: p.person(n.By, n.At), Text: noticeText(n), Exercise: n.Exercise, Urgent: n.Level() <= fusion.Flash,
		Incoming: siteOfUser(n.By) != 0, Coverage: &Coverage{}}
	x.Earlier = x.Incoming && n.Warning != nil && state.MillisOf(n.Warning.ID.Sent)+sameMoment < p.Reader.from
	sites, err := p.view.NoticeSites(n.ID)
	p.note(err)
	listed := 0
	var uncounted tree.Set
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
		below.Earlier = n.At < p.Reader.from
		p.addOwn(below)
		if reason := p.whyUncounted(n, s, below.At); reason != "" {
			uncounted.Add(s.Site)
			p.addMissedSite(x, n, state.SentSite{Site: s.Site, Name: s.Name}, reason)
		}
	}
	if step != "" {
		x.Filed, x.Of, x.Coverage = p.filed[x.Of], step, nil
	} else if p.has(x.At) {
		p.addForeignMembers(n, x)
	}
	p.addOwn(x)
	if n.Cause == state.NoticeStopped && n.Watched == 0 {
		p.addOwn(Item{Key: x.Key + " end", Of: x.Of, Kind: Log, What: "notice_stopped", At: n.Ended, Text: n.Title,
			Exercise: n.Exercise})
	}
	if p.filter.wants(Receipt) {
		p.addRecipients(n, x, listed <= maxScanned && !p.filter.own, uncounted)
	}
}

// whyUncounted says why the people of a site that got a notice at some time are in no count, or nothing if they are.
func (p *reading) whyUncounted(n state.Notice, s state.SiteTally, came Millis) string {
	switch {
	case s.Listed == 0 && wasOver(n, came):
		return lateSite
	case came >= p.to:
		return afterSpan
	case s.Listed == 0 && n.Kind.Warns():
		return listedNobody
	}
	return ""
}

// addForeignMembers counts and names the members at other sites, whom nobody has called for a call list.
func (p *reading) addForeignMembers(n state.Notice, parent Item) {
	foreign, err := p.view.ForeignMembers(n)
	if p.note(err); n.Warning != nil && len(n.Below) > 0 { // it changes a warning that their sites have
		return
	}
	parent.Coverage.Meant += len(foreign)
	for _, u := range foreign {
		x := receipt(parent, n.Title, unreached, u.Number, u.Name)
		x.Reason = string(delivery.OtherSite)
		p.addOwn(x)
	}
}

// wasOver reports whether a warning was no longer in force at a time.
func wasOver(n state.Notice, at Millis) bool {
	if !n.Kind.Warns() {
		return false
	}
	end := n.Warning.End()
	return (n.Ended != 0 && at >= n.Ended) || (!end.IsZero() && at >= state.MillisOf(end))
}

func (p *reading) addMissedSite(parent Item, n state.Notice, s state.SentSite, reason string) {
	x := receipt(parent, n.Title, unreached, 0, cmp.Or(s.Name, p.siteName(s.Site)))
	x.Reason = reason
	p.addOwn(x)
}

// noticeText returns the title, and below it the words of all parts.
func noticeText(n state.Notice) string {
	lines := []string{n.Title, n.Text}
	for i := 0; n.Kind.Warns() && i < len(n.Warning.Parts); i++ {
		t := n.Part(i).Text()
		lines = append(lines, t.Description, t.Instruction)
	}
	return joined("\n", lines...)
}

// addRecipients adds the people of the sites below only if withBelow is set, since a province has a million.
func (p *reading) addRecipients(n state.Notice, parent Item, withBelow bool, uncounted tree.Set) {
	silent, err := p.view.SilentSites(n)
	p.note(err)
	for _, s := range silent {
		p.addMissedSite(parent, n, s, silentSite)
	}
	author, err := p.view.User(n.By)
	p.note(err)
	first := p.self.Number
	if withBelow {
		first = 0
	}
	var outcomes []Item // adding one may scan the record, which can't be done within this scan
	p.note(p.view.EachWithAnswers(n.ID, first, 0, func(r state.Recipient) bool {
		if !withBelow && r.Site != first {
			return false
		}
		if uncounted.Has(r.Site) {
			return true
		}
		outcomes = append(outcomes, p.feedbackOf(r, parent, n.Title)...)
		if what, _ := outcome(r); what != "" && !r.HasLeft() && (what != unreached || parent.Coverage != nil) {
			x := p.noticeReceipt(n, parent, r, author.Unit)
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

// noticeReceipt returns a recipient's outcome with its reason. author is the unit of the notice's writer.
func (p *reading) noticeReceipt(n state.Notice, parent Item, r state.Recipient, author fusion.Number) Item {
	what, at := outcome(r)
	x := receipt(parent, n.Title, what, r.Unit, r.Name)
	if x.Site, x.Reason = r.Site, string(r.Unreachable); at != 0 {
		x.At, x.Reason = p.answeredAt(r.Site, at, n.At), ""
	}
	switch {
	case what == unreached && answeredSinceListed(r):
		x.What, x.Reason = unconfirmed, hasAnswered
	case what == unreached && x.Reason == "" && !n.Open():
		x.Reason = endedFirst
	case x.Reason == string(state.PersonGone):
		x.Reason = personGone
	case what == confirmed && r.Confirmed.Means == state.ByOperator:
		x.Reason, x.Text = byWord, joined("\n", x.Text, r.Confirmed.Note)
	case what == confirmed && r.Unit == author:
		x.Reason = byAuthor
	}
	return x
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
