package state

import (
	"cmp"
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// This is the side of the site that is asked for its timeline. A job packs the answer, since Apply writes no files.

// TimelineQuestion asks a site below for what happened there.
type TimelineQuestion struct {
	Timeline fusion.ID `cbor:"1,keyasint"`
	Request  fusion.ID `cbor:"2,keyasint"`
	From     Millis    `cbor:"3,keyasint"`
	To       Millis    `cbor:"4,keyasint"`
	Media    bool      `cbor:"5,keyasint,omitempty"`
	By       string    `cbor:"6,keyasint"`
}

// TimelineAnswer names the files that hold a site's timeline. They travel like attachments.
type TimelineAnswer struct {
	Timeline fusion.ID      `cbor:"1,keyasint"`
	Request  fusion.ID      `cbor:"2,keyasint"`
	Asker    fusion.Site    `cbor:"3,keyasint"`
	Parts    []TimelinePart `cbor:"4,keyasint,omitempty"` // in order of time
	Gaps     []TimelineGap  `cbor:"5,keyasint,omitempty"`
	Failure  string         `cbor:"6,keyasint,omitempty"` // a reason; then there are no parts
}

// TimelinePart is a file with all items of [From, To).
type TimelinePart struct {
	From Millis `cbor:"1,keyasint"`
	To   Millis `cbor:"2,keyasint"`
	Hash string `cbor:"3,keyasint"`
	Size int64  `cbor:"4,keyasint"`
}

// TimelineGap is a span in which a timeline lacks something of a site.
type TimelineGap struct {
	Reason string `json:"reason" cbor:"1,keyasint"` // why something is missing
	From   Millis `json:"from" cbor:"2,keyasint"`   // its beginning
	To     Millis `json:"to" cbor:"3,keyasint"`     // its end
}

// OwedTimeline is the latest question of a site above about one of its timelines.
type OwedTimeline struct {
	Asker    fusion.Site      `cbor:"1,keyasint"`
	Question TimelineQuestion `cbor:"2,keyasint"`
	Came     Millis           `cbor:"3,keyasint"`
	Answer   *TimelineAnswer  `cbor:"4,keyasint,omitempty"` // its files are kept for the asker to fetch
}

// Limits of answers.
const (
	MaxTimelineParts = 400
	maxTimelineGaps  = 16
	maxOwedTimelines = 32 // of one asker
	keepAnswersFor   = Millis(7 * 24 * 3600e3)
)

func owedTimelinesKey() kv.Key { return tTimeline.Named("o") }

func (x OwedTimeline) key() kv.Key { return owedTimelinesKey().Site(x.Asker).ID(x.Question.Timeline) }

// Attachment describes the part as a stored file.
func (p TimelinePart) Attachment() Attachment {
	return Attachment{Hash: p.Hash, Name: "timeline.zip", Type: "application/zip", Size: p.Size}
}

func (x TimelineAnswer) files() (list []Attachment) {
	for _, p := range x.Parts {
		list = append(list, p.Attachment())
	}
	return list
}

func (c *change) checkTimelineAnswer(x TimelineAnswer) error {
	ok := len(x.Parts) <= MaxTimelineParts && len(x.Gaps) <= maxTimelineGaps && printable(x.Failure, MaxName)
	for i, p := range x.Parts {
		ok = ok && c.checkAttachment(p.Attachment()) == nil && isDate(p.From) && isDate(p.To) && p.From < p.To &&
			(i == 0 || p.From == x.Parts[i-1].To)
	}
	for _, g := range x.Gaps {
		ok = ok && printable(g.Reason, MaxName) && isDate(g.From) && isDate(g.To)
	}
	if !ok {
		return bad("bad_payload", "a timeline has at most %d parts, which follow each other", MaxTimelineParts)
	}
	return nil
}

func (c *change) checkAskedFromAbove(o *op.Op) error {
	if !treeOf(c).Within(c.self().Number, o.Origin) || c.fromCopy(o) {
		return fusion.E(fusion.NotAllowed, "timeline_not_above", "only the sites above may ask for a timeline")
	}
	return nil
}

func (c *change) takeClockQuestion(p clockProbe, o *op.Op, _ uint64) error {
	if err := c.checkAskedFromAbove(o); err != nil {
		return err
	}
	p.Theirs = c.at()
	c.sendTimelineOp(op.ClockTold, fusion.Immediate, p, o.Origin)
	return nil
}

func (c *change) takeTimelineQuestion(q TimelineQuestion, o *op.Op, _ uint64) error {
	if err := cmp.Or(c.checkAskedFromAbove(o), checkLabel("user", q.By)); err != nil {
		return err
	}
	x := OwedTimeline{Asker: o.Origin, Question: q, Came: c.at()}
	if old, there := kv.Get[OwedTimeline](c, x.key()); there {
		c.dropOwedTimeline(old)
	}
	refusal := TimelineAnswer{Timeline: q.Timeline, Request: q.Request, Asker: o.Origin}
	if checkTimelineSpan(q.From, max(q.To, 1)) != nil {
		refusal.Failure = "unreadable"
	} else if len(kv.Keys(c, owedTimelinesKey().Site(o.Origin), maxOwedTimelines)) >= maxOwedTimelines {
		refusal.Failure = "too_many"
	}
	if refusal.Failure != "" {
		c.sendTimelineOp(op.TimelineSent, fusion.Routine, refusal, o.Origin)
		return nil
	}
	c.Save(x.key(), x)
	c.Set(askersKey().Site(o.Origin), kv.Present)
	c.appendAudit(Audit{By: foreignName(q.By, o.Origin), Action: "timeline.give", Result: "ok",
		From: "site " + siteName(o.Origin), Detail: fmt.Sprintf("from %d to %d", q.From, q.To)})
	return nil
}

func (c *change) answerTimeline(a TimelineAnswer) error {
	x, there := kv.Get[OwedTimeline](c, owedTimelinesKey().Site(a.Asker).ID(a.Timeline))
	if err := c.checkTimelineAnswer(a); err != nil || !there || x.Question.Request != a.Request || x.Answer != nil {
		return err
	}
	for _, file := range a.files() {
		if err := c.storeFile(file); err != nil {
			return err
		}
		c.Set(tFileRef.Named(file.Hash).ID(a.Request), kv.Present)
	}
	x.Answer = &a
	c.Save(x.key(), x)
	c.sendTimelineOp(op.TimelineSent, fusion.Routine, a, a.Asker)
	return nil
}

func (c *change) dropOwedTimeline(x OwedTimeline) {
	if x.Answer != nil {
		c.releaseParts(*x.Answer, x.Question.Request)
	}
	c.Delete(x.key())
}

func outdatedOwedTimelines(r kv.Source, now Millis, limit int) (list []OwedTimeline) {
	self, _ := kv.Get[Site](r, tSite.Key())
	erased := erasedAt(r, self.Number)
	kv.Each(r, owedTimelinesKey(), nil, ascending, func(_ kv.Key, x OwedTimeline) bool {
		if x.Came < now-keepAnswersFor || x.Came <= erased {
			list = append(list, x)
		}
		return len(list) < limit
	})
	return list
}

func (c *change) retainOwedTimelines(now Millis, limit *int) {
	for _, x := range outdatedOwedTimelines(c, now, *limit) {
		if c.Roomy() {
			c.dropOwedTimeline(x)
			*limit--
		}
	}
}

// OwedTimelines lists the questions of the sites above, answered or not.
func (v *View) OwedTimelines() ([]OwedTimeline, error) {
	return all[OwedTimeline](v, owedTimelinesKey())
}
