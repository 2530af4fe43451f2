package notices

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// mergeRecipients joins a person's two rows in each open notice, when their two units are merged. The old row
// stays, marked MergedAway, because senders and the sites above would never learn of a deleted row.
func mergeRecipients(c *apply.Change, from fusion.Number, into state.Unit) {
	ls := openLists{change: c}
	for _, k := range kv.Keys(c, table.Notice.Named(table.OpenNoticeTag), kv.NoLimit) {
		former, listed := kv.Get[state.Recipient](c, state.RecipientKey(k.LastID(), c.Self().Number, from))
		if !listed {
			continue
		}
		l := ls.of(k.LastID())
		l.put(former, state.Recipient{Site: former.Site, Unit: from,
			Name:     fusion.Label(former.Name+mergedMark, state.MaxName),
			Division: former.Division, Why: state.MergedAway, Listed: former.Listed})
		old, _ := l.get(into.Number)
		r := joinRecipients(old, former)
		r.Unit, r.Name = into.Number, into.Label()
		l.put(old, r)
		l.concerned = append(l.concerned, r.Unit)
		if r.StandIn.Open {
			l.deputies = append(l.deputies, r.Unit)
		}
		if r.Confirmed.At != 0 {
			l.signStepMessages(r.Unit)
		}
	}
	ls.close()
}

// mergedMark, "(merged)", follows the name of a merged row, which a site with an earlier release still shows.
const mergedMark = "（已合并）"

// joinRecipients keeps the stricter rule and the evidence of both. r may be zero.
func joinRecipients(r, other state.Recipient) state.Recipient {
	if r.Unit == 0 {
		return other
	}
	onlyOtherHasRule := r.Rule == 0 && other.Rule != 0
	otherIsStricter := !r.MustConfirm && (other.MustConfirm || onlyOtherHasRule || !r.Warned())
	if otherIsStricter {
		r, other = other, r
	}
	r.Sent, r.Delivered = cmp.Or(r.Sent, other.Sent), cmp.Or(r.Delivered, other.Delivered)
	r.Read, r.Confirmed = cmp.Or(r.Read, other.Read), cmp.Or(r.Confirmed, other.Confirmed)
	r.Duty, r.Deputy = cmp.Or(r.Duty, other.Duty), cmp.Or(r.Deputy, other.Deputy)
	r.Overdue, r.Taken = cmp.Or(r.Overdue, other.Overdue), cmp.Or(r.Taken, other.Taken)
	r.Answers = r.Answers.With(other.Answers)
	if !r.StandIn.Open {
		r.StandIn = cmp.Or(other.StandIn, r.StandIn)
	}
	r.Texts, r.Calls, r.Unplaced = r.Texts+other.Texts, r.Calls+other.Calls, r.Unplaced+other.Unplaced
	r.Attempts = slices.Concat(r.Attempts, other.Attempts)
	slices.SortStableFunc(r.Attempts, func(a, b state.Attempt) int { return cmp.Compare(a.Began, b.Began) })
	trimAttempts(&r)
	r.Calling = r.Last(state.ByCall).UnderWay()
	clearOutdated(&r)
	return r
}

// signStepMessages lets a confirmation sign for the messages of the plan's step that made the call list.
func (l *recipientList) signStepMessages(unit fusion.Number) {
	if l.notice.Kind != state.CallList {
		return
	}
	for _, n := range state.SamePerson(l.change, unit) {
		SignStepMessages(l.change, l.notice.ID, n)
	}
}
