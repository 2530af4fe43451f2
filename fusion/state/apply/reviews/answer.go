package reviews

import (
	"cmp"
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file is the lower site's side of gathering a timeline (see gather.go). It answers clock probes, and keeps
// each question as an "owed timeline". A later command brings the answer, whose parts are files that each cover a
// span of time.

// Limits of answers.
const (
	maxTimelineGaps  = 16
	maxOwedTimelines = 32 // of one asker
	keepAnswersFor   = state.Millis(7 * 24 * 3600e3)
)

func takeClockQuestion(c *apply.Change, p clockProbe, o *op.Op, _ uint64) error {
	if err := checkAskedFromAbove(c, o); err != nil {
		return err
	}
	p.Theirs = c.At()
	sendTimelineOp(c, op.ClockTold, fusion.Immediate, p, o.Origin)
	return nil
}

// takeTimelineQuestion stores a question, or refuses it at once. It replaces an earlier one for the same timeline.
func takeTimelineQuestion(c *apply.Change, q state.TimelineQuestion, o *op.Op, _ uint64) error {
	if err := cmp.Or(checkAskedFromAbove(c, o), state.CheckLabel("user", q.By)); err != nil {
		return err
	}
	x := state.OwedTimeline{Asker: o.Origin, Question: q, Came: c.At()}
	if old, there := kv.Get[state.OwedTimeline](c, owedTimelineKey(x)); there {
		dropOwedTimeline(c, old)
	}
	refusal := state.TimelineAnswer{Timeline: q.Timeline, Request: q.Request, Asker: o.Origin}
	if checkTimelineSpan(q.From, max(q.To, 1)) != nil { // max refuses an open end, which is 0
		refusal.Failure = "unreadable"
	} else if len(kv.Keys(c, state.OwedTimelinesKey().Site(o.Origin), maxOwedTimelines)) >= maxOwedTimelines {
		refusal.Failure = "too_many"
	}
	if refusal.Failure != "" {
		sendTimelineOp(c, op.TimelineSent, fusion.Routine, refusal, o.Origin)
		return nil
	}
	c.Save(owedTimelineKey(x), x)
	c.Set(askersKey().Site(o.Origin), kv.Present)
	c.AppendAudit(state.Audit{By: state.ForeignName(q.By, o.Origin), Action: "timeline.give", Result: "ok",
		From: "site " + state.SiteName(o.Origin), Detail: fmt.Sprintf("from %d to %d", q.From, q.To)})
	return nil
}

// answerTimeline stores and sends the answer to an owed timeline, unless that was answered or asked anew meanwhile.
func answerTimeline(c *apply.Change, a state.TimelineAnswer) error {
	x, there := kv.Get[state.OwedTimeline](c, state.OwedTimelinesKey().Site(a.Asker).ID(a.Timeline))
	stillOwed := there && x.Question.Request == a.Request && x.Answer == nil
	if err := checkTimelineAnswer(c, a); err != nil || !stillOwed {
		return err
	}
	for _, file := range timelineAnswerFiles(a) {
		if err := c.StoreFile(file); err != nil {
			return err
		}
		c.Set(table.FileRef.Named(file.Hash).ID(a.Request), kv.Present)
	}
	x.Answer = &a
	c.Save(owedTimelineKey(x), x)
	sendTimelineOp(c, op.TimelineSent, fusion.Routine, a, a.Asker)
	return nil
}

func checkTimelineAnswer(c *apply.Change, x state.TimelineAnswer) error {
	ok := len(x.Parts) <= state.MaxTimelineParts && len(x.Gaps) <= maxTimelineGaps &&
		state.Printable(x.Failure, state.MaxName)
	for i, p := range x.Parts {
		ok = ok && c.CheckAttachment(p.Attachment()) == nil && state.IsDate(p.From) && state.IsDate(p.To) && p.From < p.To &&
			(i == 0 || p.From == x.Parts[i-1].To)
	}
	for _, g := range x.Gaps {
		ok = ok && state.Printable(g.Reason, state.MaxName) && state.IsDate(g.From) && state.IsDate(g.To)
	}
	if !ok {
		return refuse.Bad("bad_payload", "a timeline has at most %d parts, which follow each other", state.MaxTimelineParts)
	}
	return nil
}

// checkAskedFromAbove refuses a site that isn't above ours, and a second server that runs under such a site's name.
func checkAskedFromAbove(c *apply.Change, o *op.Op) error {
	if !state.TreeOf(c).Within(c.Self().Number, o.Origin) || c.FromCopy(o) {
		return fusion.E(fusion.NotAllowed, "timeline_not_above", "only the sites above may ask for a timeline")
	}
	return nil
}

func dropOwedTimeline(c *apply.Change, x state.OwedTimeline) {
	if x.Answer != nil {
		releaseParts(c, *x.Answer, x.Question.Request)
	}
	c.Delete(owedTimelineKey(x))
}

func outdatedOwedTimelines(r kv.Source, now state.Millis, limit int) (list []state.OwedTimeline) {
	self, _ := kv.Get[state.Site](r, table.Site.Key())
	erased := state.ErasedAt(r, self.Number)
	kv.Each(r, state.OwedTimelinesKey(), nil, kv.Ascending, func(_ kv.Key, x state.OwedTimeline) bool {
		if x.Came < now-keepAnswersFor || x.Came <= erased {
			list = append(list, x)
		}
		return len(list) < limit
	})
	return list
}

func retainOwedTimelines(c *apply.Change, now state.Millis, limit *int) {
	for _, x := range outdatedOwedTimelines(c, now, *limit) {
		if c.Roomy() {
			dropOwedTimeline(c, x)
			*limit--
		}
	}
}

func timelineAnswerFiles(x state.TimelineAnswer) (list []state.Attachment) {
	for _, p := range x.Parts {
		list = append(list, p.Attachment())
	}
	return list
}

func owedTimelineKey(x state.OwedTimeline) kv.Key {
	return state.OwedTimelinesKey().Site(x.Asker).ID(x.Question.Timeline)
}
