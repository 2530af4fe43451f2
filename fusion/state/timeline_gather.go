package state

import (
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// This is the side of the site that gathers. It first compares clocks, so that it can ask for the right span.

// GatherRequest asks sites below for their part of a timeline.
type GatherRequest struct {
	Timeline fusion.ID     `json:"timeline"`
	Sites    []fusion.Site `json:"sites"`
	From     Millis        `json:"from"`
	To       Millis        `json:"to"`
	Media    bool          `json:"media,omitempty"` // with recordings of speech, and attachments
}

// Gathering is what one site below was asked for a timeline, and what it has sent.
type Gathering struct {
	Site     fusion.Site      `cbor:"1,keyasint"`
	Asked    Millis           `cbor:"2,keyasint"`
	Question TimelineQuestion `cbor:"3,keyasint"` // the latest one, by our clock
	Clock    ClockBounds      `cbor:"4,keyasint"`
	Probes   int              `cbor:"5,keyasint,omitempty"` // that were answered
	Answered bool             `cbor:"6,keyasint,omitempty"`
	Failure  string           `cbor:"7,keyasint,omitempty"` // why the site couldn't answer the latest question
	// Copy stays while a later question is open or has failed.
	Copy TimelineCopy `cbor:"8,keyasint"`
	// Dropped says why the copy is gone: CopyExpired or CopyErased.
	Dropped string        `cbor:"9,keyasint,omitempty"`
	Entered *EnteredClock `cbor:"10,keyasint,omitempty"`
}

// TimelineCopy is another site's answer. Its times are those of that site's clock.
type TimelineCopy struct {
	TimelineAnswer `cbor:"1,keyasint"`
	Clock          ClockBounds `cbor:"2,keyasint"`
	Came           Millis      `cbor:"3,keyasint"`
	Media          bool        `cbor:"4,keyasint,omitempty"`
	From           Millis      `cbor:"5,keyasint,omitempty"` // as it was asked for, by our clock
}

// ClockBounds says by how much another site's clock is ahead of ours, at least and at most.
type ClockBounds struct {
	Least Millis `cbor:"1,keyasint"`
	Most  Millis `cbor:"2,keyasint"`
}

// Ahead returns the best estimate. Clocks that may agree are taken to, since most follow a time server.
func (b ClockBounds) Ahead() Millis {
	if b.Least <= 0 && b.Most >= 0 {
		return 0
	}
	return (b.Least + b.Most) / 2
}

// Doubt returns how wrong Ahead can be.
func (b ClockBounds) Doubt() Millis { return max(b.Most-b.Ahead(), b.Ahead()-b.Least) }

// clockProbe goes to a site below and comes back with the time there.
type clockProbe struct {
	Timeline fusion.ID `cbor:"1,keyasint"`
	Request  fusion.ID `cbor:"2,keyasint"`
	Sent     Millis    `cbor:"3,keyasint"`
	Theirs   Millis    `cbor:"4,keyasint,omitempty"`
}

const (
	// MaxGathered limits the sites of one timeline, since each page of it reads from all.
	MaxGathered = 256
	// MaxGatheredAtOnce limits the sites of one command.
	MaxGatheredAtOnce = 64
	// clockProbes is how often a clock is read. The first probe may have waited for a link.
	clockProbes = 4
)

func gatheringsKey(timeline fusion.ID) kv.Key { return tTimeline.Named("g").ID(timeline) }

// ErrTooManyGathered is the refusal of more than MaxGathered sites.
func ErrTooManyGathered() error {
	return conflict("too_many_gathered", "a timeline gathers at most %d sites", MaxGathered)
}

func (c *change) gatherTimeline(x GatherRequest) error {
	t, err := c.timeline(x.Timeline)
	if err != nil {
		return err
	}
	if err := checkTimelineSpan(x.From, max(x.To, 1)); err != nil {
		return err
	}
	if len(x.Sites) > MaxGatheredAtOnce {
		return bad("bad_payload", "one command asks at most %d sites", MaxGatheredAtOnce)
	}
	if len(x.Sites) == 0 {
		return bad("site_not_below", "name the sites that are to be gathered")
	}
	c.noteOldestCopy(t.ID, x.From)
	below := ownSubtree(c)
	q := TimelineQuestion{Timeline: t.ID, Request: c.cmd.ID, From: x.From, To: x.To, Media: x.Media, By: c.cmd.By}
	for _, site := range x.Sites {
		if !below.Has(site) || site == c.self().Number {
			return bad("site_not_below", "site %d isn't below this one in the tree, or runs an older release", site)
		}
		g, _ := c.gathering(t.ID, site)
		c.probeClock(Gathering{Site: site, Asked: c.at(), Question: q, Copy: g.Copy, Entered: g.Entered})
	}
	if len(kv.Keys(c, gatheringsKey(t.ID), MaxGathered+1)) > MaxGathered {
		return ErrTooManyGathered()
	}
	c.detail = fmt.Sprint(x.Sites)
	return nil
}

func (c *change) sendTimelineOp(t op.Type, level fusion.Precedence, payload any, to fusion.Site) {
	id := c.answerID(fmt.Sprintf("timeline %d for %d", t, to))
	c.send(ledger.Letter{Op: op.Op{ID: id, Type: t, Precedence: uint8(level)}}, payload, []fusion.Site{to})
}

// probeClock sends at immediate precedence, because less urgent ops are batched at each hop.
func (c *change) probeClock(g Gathering) {
	c.Save(gatheringsKey(g.Question.Timeline).Site(g.Site), g)
	probe := clockProbe{Timeline: g.Question.Timeline, Request: g.Question.Request, Sent: c.at()}
	c.sendTimelineOp(op.ClockAsked, fusion.Immediate, probe, g.Site)
}

// openGathering finds the gathering that an op answers. Answers to earlier questions are dropped.
func (c *change) openGathering(timeline, request fusion.ID, o *op.Op) (g Gathering, open bool) {
	g, there := c.gathering(timeline, o.Origin)
	return g, there && g.Question.Request == request && !g.Answered && !c.fromCopy(o)
}

// takeClockAnswer narrows the bounds: the other clock was read after the probe left, and before it returned.
func (c *change) takeClockAnswer(p clockProbe, o *op.Op, _ uint64) error {
	g, open := c.openGathering(p.Timeline, p.Request, o)
	if !open || g.Probes >= clockProbes || !isDate(p.Theirs) || !isDate(p.Sent) {
		return nil
	}
	now := ClockBounds{Least: p.Theirs - max(c.at(), p.Sent), Most: p.Theirs - p.Sent}
	both := ClockBounds{Least: max(now.Least, g.Clock.Least), Most: min(now.Most, g.Clock.Most)}
	if g.Clock = both; g.Probes == 0 || both.Least > both.Most { // a clock was set meanwhile
		g.Clock = now
	}
	if g.Probes++; g.Probes < clockProbes {
		c.probeClock(g)
		return nil
	}
	c.Save(gatheringsKey(p.Timeline).Site(g.Site), g)
	q, ahead := g.Question, g.aheadBy(g.Clock)
	q.From, q.To = q.From+ahead, q.To+ahead
	c.sendTimelineOp(op.TimelineAsked, fusion.Priority, q, g.Site)
	return nil
}

func (c *change) takeTimeline(x TimelineAnswer, o *op.Op, _ uint64) error {
	if x.tellsOfErasure() && o.Origin != c.self().Number && !c.fromCopy(o) {
		c.noteErasure(o.Origin)
	}
	g, open := c.openGathering(x.Timeline, x.Request, o)
	if !open {
		return nil
	}
	if g.Answered, g.Failure = true, x.Failure; c.checkTimelineAnswer(x) != nil {
		g.Failure = "unreadable"
	}
	if g.Failure == "" {
		c.releaseParts(g.Copy.TimelineAnswer, x.Timeline)
		g.Copy = TimelineCopy{TimelineAnswer: x, Clock: g.Clock, Came: c.at(), Media: g.Question.Media,
			From: g.Question.From}
		g.Dropped = ""
		c.awaitFiles(Message{ID: x.Timeline, Attachments: x.files(), Precedence: fusion.Routine}, o.Origin)
	}
	c.Save(gatheringsKey(x.Timeline).Site(g.Site), g)
	return nil
}

// releaseParts ends a holder's references to the files of an answer.
func (c *change) releaseParts(x TimelineAnswer, holder fusion.ID) {
	for _, a := range x.files() {
		c.Delete(tFileRef.Named(a.Hash).ID(holder))
		c.watchFile(a.Hash)
		c.stopAwaiting(a.Hash, holder)
	}
}

// Gatherings lists the sites that were asked for a timeline, by number.
func (v *View) Gatherings(timeline fusion.ID) ([]Gathering, error) {
	return kv.Ask(v.r, func(r kv.Source) []Gathering {
		list := kv.List[Gathering](r, gatheringsKey(timeline))
		if kv.Any(r, erasuresKey()) {
			for i, g := range list {
				list[i], _ = g.afterErasure(erasedAt(r, g.Site))
			}
		}
		return list
	})
}
