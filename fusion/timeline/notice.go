package timeline

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
)

func (p *reading) notices() error {
	if !p.filter.wants(Warning, Receipt) {
		return nil
	}
	steps := p.stepsOfLists() // scans can't be nested
	return p.view.EachNotice(p.Reader.from-lookBack, func(at Millis, n state.Notice) bool {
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

// addForeignMembers counts and names the members at other sites, to whom a call list doesn't go.
func (p *reading) addForeignMembers(n state.Notice, parent Item) {
	foreign, err := p.view.ForeignMembers(n)
	if p.note(err); len(n.Below) > 0 { // it changes a warning that their sites have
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
	p.note(p.view.EachRecipient(n.ID, first, 0, func(r state.Recipient) bool {
		if !withBelow && r.Site != first {
			return false
		}
		if uncounted.Has(r.Site) {
			return true
		}
		outcomes = append(outcomes, p.feedbackOf(r, parent, n.Title)...)
		if what, at := outcome(r); what != "" && (what != unreached || parent.Coverage != nil) {
			x := receipt(parent, n.Title, what, r.Unit, r.Name)
			if x.Site, x.Reason = r.Site, string(r.Unreachable); at != 0 {
				x.At, x.Reason = p.answeredAt(r.Site, at, n.At), ""
			}
			if what == unreached && answeredSinceListed(r) {
				x.What, x.Reason = unconfirmed, hasAnswered
			} else if x.Reason == string(state.PersonGone) {
				x.Reason = personGone
			} else if what == confirmed && r.Confirmed.Means == state.ByOperator {
				x.Reason, x.Text = byWord, joined("\n", x.Text, r.Confirmed.Note)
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

// answeredSinceListed ignores the answers that a later message has inherited, and a need that the desk has ended.
func answeredSinceListed(r state.Recipient) bool {
	last := max(r.Answers.AtPost.At, r.Answers.Moved.At)
	if r.Answers.Help.Yes() {
		last = max(last, r.Answers.Help.At)
	}
	return last != 0 && last >= r.Listed
}

// feedbackOf returns a person's answers that lie in the page. Every message of a warning has them, and they are
// listed once.
func (p *reading) feedbackOf(r state.Recipient, parent Item, title string) (list []Item) {
	if r.Answers == (state.Answers{}) {
		return nil
	}
	add := func(a state.Answer, yes, no string) {
		words := yes
		if a.Value == 0 {
			words = no
		}
		x := receipt(parent, joined("\n", words, title), feedback, r.Unit, r.Name)
		x.Key, x.Site, x.At = fmt.Sprint("feedback ", r.Unit, " ", a.At, " ", words), r.Site, p.corrected(r.Site, a.At)
		if a.Means == state.ByOperator {
			x.Reason = byWord
		}
		if key := fmt.Sprint(x.Site, x.Key); a.At != 0 && p.has(x.At) && !p.feedbacks[key] {
			p.feedbacks[key], list = true, append(list, x)
		}
	}
	moved := fmt.Sprintf("已转移 %d 人", r.Answers.Moved.Value) // "people moved"
	if r.Answers.Moved.Whole {
		moved += "（本辖区合计）" // "in my whole division"
	}
	add(r.Answers.AtPost, "已到岗", "未到岗") // "at my post"
	add(r.Answers.Moved, moved, moved)
	// "need help". Clearing the alert writes a no in the person's name, so the words fit both.
	add(r.Answers.Help, "需要支援", "求助已结束（值班室解除或本人取消，见其求救记录）")
	return list
}
