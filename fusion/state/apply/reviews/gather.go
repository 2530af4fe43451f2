package reviews

import (
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// For a review, a site gathers the timelines of sites below. Their clocks may differ from ours, so it first
// measures the difference with a few probes. It then asks for the span in the other site's time, and keeps the
// answer as a copy. A Gathering is the state of this exchange with one site.

// clockProbe goes to a site below and comes back with the time there.
type clockProbe struct {
	Timeline fusion.ID    `cbor:"1,keyasint"`
	Request  fusion.ID    `cbor:"2,keyasint"`
	Sent     state.Millis `cbor:"3,keyasint"`
	Theirs   state.Millis `cbor:"4,keyasint,omitempty"`
}

// clockProbes is how often a clock is read. The first probe may have waited for a link.
const clockProbes = 4

// gatherTimeline begins a gathering for each of the sites.
func gatherTimeline(c *apply.Change, x state.GatherRequest) error {
	t, err := timeline(c, x.Timeline)
	if err != nil {
		return err
	}
	if err := checkTimelineSpan(x.From, max(x.To, 1)); err != nil { // max refuses an open end, which is 0
		return err
	}
	if len(x.Sites) > state.MaxGatheredAtOnce {
		return refuse.Bad("bad_payload", "one command asks at most %d sites", state.MaxGatheredAtOnce)
	}
	if len(x.Sites) == 0 {
		return refuse.Bad("site_not_below", "name the sites that are to be gathered")
	}
	noteOldestCopy(c, t.ID, x.From)
	below := state.OwnSubtree(c)
	q := state.TimelineQuestion{Timeline: t.ID, Request: c.Cmd.ID, From: x.From, To: x.To, Media: x.Media, By: c.Cmd.By}
	for _, site := range x.Sites {
		if !below.Has(site) || site == c.Self().Number {
			return refuse.Bad("site_not_below", "site %d isn't below this one in the tree, or runs an older release", site)
		}
		g, _ := gathering(c, t.ID, site)
		probeClock(c, state.Gathering{Site: site, Asked: c.At(), Question: q, Copy: g.Copy, Entered: g.Entered})
	}
	if len(kv.Keys(c, state.GatheringsKey(t.ID), state.MaxGathered+1)) > state.MaxGathered {
		return state.ErrTooManyGathered()
	}
	c.Detail = fmt.Sprint(x.Sites)
	return nil
}

func sendTimelineOp(c *apply.Change, t op.Type, level fusion.Precedence, payload any, to fusion.Site) {
	id := c.AnswerID(fmt.Sprintf("timeline %d for %d", t, to))
	c.Send(ledger.Letter{Op: op.Op{ID: id, Type: t, Precedence: uint8(level)}}, payload, []fusion.Site{to})
}

// probeClock saves a gathering and sends a probe. Its precedence is immediate, because less urgent ops are batched
// at each hop.
func probeClock(c *apply.Change, g state.Gathering) {
	c.Save(state.GatheringsKey(g.Question.Timeline).Site(g.Site), g)
	probe := clockProbe{Timeline: g.Question.Timeline, Request: g.Question.Request, Sent: c.At()}
	sendTimelineOp(c, op.ClockAsked, fusion.Immediate, probe, g.Site)
}

// openGathering finds the gathering that an op answers. Answers to earlier questions are dropped.
func openGathering(c *apply.Change, timeline, request fusion.ID, o *op.Op) (g state.Gathering, open bool) {
	g, there := gathering(c, timeline, o.Origin)
	return g, there && g.Question.Request == request && !g.Answered && !c.FromCopy(o)
}

// takeClockAnswer narrows the bounds of how far the other clock is ahead: it was read after the probe left, and
// before the probe returned. After the last probe it asks for the timeline.
func takeClockAnswer(c *apply.Change, p clockProbe, o *op.Op, _ uint64) error {
	g, open := openGathering(c, p.Timeline, p.Request, o)
	if !open || g.Probes >= clockProbes || !state.IsDate(p.Theirs) || !state.IsDate(p.Sent) {
		return nil
	}
	latest := state.ClockBounds{Least: p.Theirs - max(c.At(), p.Sent), Most: p.Theirs - p.Sent}
	g.Clock = state.ClockBounds{Least: max(latest.Least, g.Clock.Least), Most: min(latest.Most, g.Clock.Most)}
	if clockWasSet := g.Clock.Least > g.Clock.Most; g.Probes == 0 || clockWasSet {
		g.Clock = latest
	}
	g.Probes++
	if g.Probes < clockProbes {
		probeClock(c, g)
		return nil
	}
	c.Save(state.GatheringsKey(p.Timeline).Site(g.Site), g)
	q, ahead := g.Question, g.AheadBy(g.Clock)
	q.From, q.To = q.From+ahead, q.To+ahead
	sendTimelineOp(c, op.TimelineAsked, fusion.Priority, q, g.Site)
	return nil
}

// takeTimeline stores a site's answer as our copy of its timeline.
func takeTimeline(c *apply.Change, x state.TimelineAnswer, o *op.Op, _ uint64) error {
	if tellsOfErasure(x) && o.Origin != c.Self().Number && !c.FromCopy(o) {
		noteErasure(c, o.Origin)
	}
	g, open := openGathering(c, x.Timeline, x.Request, o)
	if !open {
		return nil
	}
	g.Answered, g.Failure = true, x.Failure
	if checkTimelineAnswer(c, x) != nil {
		g.Failure = "unreadable"
	}
	if g.Failure == "" {
		releaseParts(c, g.Copy.TimelineAnswer, x.Timeline)
		g.Copy = state.TimelineCopy{TimelineAnswer: x, Clock: g.Clock, Came: c.At(), Media: g.Question.Media,
			From: g.Question.From}
		g.Dropped = ""
		c.AwaitFiles(state.Message{ID: x.Timeline, Attachments: timelineAnswerFiles(x), Precedence: fusion.Routine}, o.Origin)
	}
	c.Save(state.GatheringsKey(x.Timeline).Site(g.Site), g)
	return nil
}

// releaseParts ends a holder's references to the files of an answer.
func releaseParts(c *apply.Change, x state.TimelineAnswer, holder fusion.ID) {
	for _, a := range timelineAnswerFiles(x) {
		c.Delete(table.FileRef.Named(a.Hash).ID(holder))
		c.WatchFile(a.Hash)
		c.StopAwaiting(a.Hash, holder)
	}
}
