package state

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// timelineSubject declares the timelines of reviews (复盘), their marks, and what sites below add to them.
func timelineSubject() subject {
	return subject{
		commands: commands{
			command.TimelineSet: onCommand[Timeline]{
				run: (*change).setTimeline, audit: "timeline.set",
			},
			command.TimelineDrop: onCommand[IDKey]{
				run: (*change).dropTimeline, audit: "timeline.drop",
			},
			command.TimelineMarkAdd: onCommand[TimelineMark]{
				run: (*change).addTimelineMark, audit: "timeline.mark",
			},
			command.TimelineMarkDrop: onCommand[TimelineMark]{
				run: (*change).dropTimelineMark, audit: "timeline.unmark",
			},
			command.TimelineGather: onCommand[GatherRequest]{
				run: (*change).gatherTimeline, audit: "timeline.gather",
			},
			command.TimelineClockSet: onCommand[ClockCorrection]{
				run: (*change).correctClock, audit: "timeline.clock",
			},
			command.TimelineAnswer: onCommand[TimelineAnswer]{
				run:   (*change).answerTimeline,
				files: func(x TimelineAnswer) []string { return hashesOf(x.files()) },
			},
		},
		ops: ops{
			op.ClockAsked:    onOp[clockProbe]{thin: op.Later, fromSite: (*change).takeClockQuestion},
			op.ClockTold:     onOp[clockProbe]{thin: op.Later, fromSite: (*change).takeClockAnswer},
			op.TimelineAsked: onOp[TimelineQuestion]{thin: op.Later, fromSite: (*change).takeTimelineQuestion},
			op.TimelineSent: onOp[TimelineAnswer]{
				thin: op.Later, fromSite: (*change).takeTimeline, files: TimelineAnswer.files,
			},
		},
		retention: expiry{run: (*change).retainTimelines, due: timelinesAreDue},
	}
}

// Timeline names the span of time that a review looks at. Its items are read from the record when they are needed.
type Timeline struct {
	ID    fusion.ID       `json:"id"`
	Title string          `json:"title"`          // the review's title
	Kind  TimelineSubject `json:"kind"`           // what it is about
	About fusion.ID       `json:"about,omitzero"` // the incident, the plan's run or the exercise
	From  Millis          `json:"from"`           // the beginning of its span
	To    Millis          `json:"to,omitempty"`   // 0: until what it is about ends
	By    string          `json:"by"`             // the user who opened it
	At    Millis          `json:"at"`             // when it was opened
}

// TimelineSubject says what a timeline is about.
type TimelineSubject string

// The kinds of timeline.
const (
	IncidentTimeline TimelineSubject = "incident"
	ResponseTimeline TimelineSubject = "response"
	ExerciseTimeline TimelineSubject = "exercise"
	PeriodTimeline   TimelineSubject = "period"
)

// TimelineMark is a note on one moment of a timeline.
type TimelineMark struct {
	ID       fusion.ID `json:"id"`
	Timeline fusion.ID `json:"timeline"` // the timeline's ID
	At       Millis    `json:"at"`       // the moment
	Text     string    `json:"text"`     // the note
	By       string    `json:"by"`       // the user who wrote it
	Written  Millis    `json:"written"`  // when it was written
}

// Limits of timelines.
const (
	MaxTimelines     = 500
	MaxTimelineMarks = 1000 // of one timeline
	MaxTimelineSpan  = Millis(92 * 24 * 3600e3)
)

func timelinesKey() kv.Key                 { return tTimeline.Named("t") }
func timelineMarksKey(id fusion.ID) kv.Key { return tTimeline.Named("m").ID(id) }

func (c *change) timeline(id fusion.ID) (Timeline, error) {
	t, there := kv.Get[Timeline](c, timelinesKey().ID(id))
	if c.target = t.Title; !there {
		return t, missing("timeline_unknown", "there is no such timeline")
	}
	return t, nil
}

func checkTimelineSpan(from, to Millis) error {
	if from <= 0 || !isDate(from) || (to != 0 && (to <= from || to-from > MaxTimelineSpan)) {
		return bad("bad_timeline_span", "a timeline ends after it begins, and lasts at most 92 days")
	}
	return nil
}

// setTimeline makes a timeline, or changes the title and span of the one that x names.
func (c *change) setTimeline(x Timeline) error {
	c.target = x.Title
	if err := cmp.Or(checkName("timeline's title", x.Title), checkTimelineSpan(x.From, x.To)); err != nil {
		return err
	}
	if !x.ID.IsZero() {
		old, err := c.timeline(x.ID)
		if err == nil {
			old.Title, old.From, old.To = x.Title, x.From, x.To
			c.Save(timelinesKey().ID(old.ID), old)
		}
		return err
	}
	kinds := []TimelineSubject{IncidentTimeline, ResponseTimeline, ExerciseTimeline, PeriodTimeline}
	if !slices.Contains(kinds, x.Kind) || x.About.IsZero() != (x.Kind == PeriodTimeline) {
		return bad("bad_timeline", "a timeline is about an incident, a response or an exercise, or is a period")
	}
	if len(kv.Keys(c, timelinesKey(), MaxTimelines)) >= MaxTimelines {
		return conflict("too_many_timelines", "there are at most %d timelines; delete an old one", MaxTimelines)
	}
	x.ID, x.By, x.At = c.cmd.ID, c.cmd.By, c.at()
	c.madeObject = true
	c.Save(timelinesKey().ID(x.ID), x)
	return nil
}

// dropTimeline deletes a timeline with its marks. Gathered copies may be too many for one command, so the first
// commands only delete some of those.
func (c *change) dropTimeline(k IDKey) error {
	if _, err := c.timeline(k.ID); err != nil {
		return err
	}
	for _, g := range kv.List[Gathering](c, gatheringsKey(k.ID)) {
		if !c.Roomy() {
			return nil
		}
		c.releaseParts(g.Copy.TimelineAnswer, k.ID)
		c.Delete(gatheringsKey(k.ID).Site(g.Site))
	}
	c.Delete(append(kv.Keys(c, timelineMarksKey(k.ID), noLimit), timelinesKey().ID(k.ID), oldestCopyKey(k.ID))...)
	c.leaveTombstone(k.ID)
	return nil
}

func (c *change) addTimelineMark(m TimelineMark) error {
	t, err := c.timeline(m.Timeline)
	switch err = cmp.Or(err, checkText(m.Text)); {
	case err != nil:
		return err
	case blank(m.Text) || m.At < t.From || !isDate(m.At):
		return bad("bad_timeline_mark", "a mark has a text, and a time within its timeline")
	case len(kv.Keys(c, timelineMarksKey(t.ID), MaxTimelineMarks)) >= MaxTimelineMarks:
		return conflict("too_many_marks", "a timeline has at most %d marks", MaxTimelineMarks)
	}
	m.ID, m.By, m.Written = c.cmd.ID, c.cmd.By, c.at()
	c.Save(timelineMarksKey(t.ID).ID(m.ID), m)
	return nil
}

func (c *change) dropTimelineMark(k TimelineMark) error {
	if _, err := c.timeline(k.Timeline); err != nil {
		return err
	}
	key := timelineMarksKey(k.Timeline).ID(k.ID)
	if m, there := kv.Get[TimelineMark](c, key); there && m.By != c.cmd.By {
		return fusion.E(fusion.NotAllowed, "mark_not_yours", "only its writer deletes a mark")
	}
	c.Delete(key)
	return nil
}

// Timelines lists the timelines, the one that begins last first.
func (v *View) Timelines() ([]Timeline, error) {
	list, err := all[Timeline](v, timelinesKey())
	slices.SortStableFunc(list, func(a, b Timeline) int { return cmp.Compare(b.From, a.From) })
	return list, err
}

// Timeline returns a timeline.
func (v *View) Timeline(id fusion.ID) (Timeline, error) {
	return one[Timeline](v, timelinesKey().ID(id), "timeline_unknown", "timeline")
}

// TimelineMarks lists a timeline's marks by their moments.
func (v *View) TimelineMarks(timeline fusion.ID) ([]TimelineMark, error) {
	list, err := all[TimelineMark](v, timelineMarksKey(timeline))
	slices.SortStableFunc(list, func(a, b TimelineMark) int { return cmp.Compare(a.At, b.At) })
	return list, err
}

// ClockCorrection says by hand how much a site's clock was ahead during a timeline. Comparing clocks can't tell that
// if one was set afterwards.
type ClockCorrection struct {
	Timeline fusion.ID   `json:"timeline"`
	Site     fusion.Site `json:"site"`
	Ahead    Millis      `json:"ahead,omitempty"`
	Measured bool        `json:"measured,omitempty"` // go back to the comparison of the clocks
}

// EnteredClock is a ClockCorrection as a gathering keeps it.
type EnteredClock struct {
	Ahead Millis `cbor:"1,keyasint"`
	By    string `cbor:"2,keyasint"`
	At    Millis `cbor:"3,keyasint"`
}

// aheadBy returns the correction that counts: the entered one, and else the measured one.
func (g Gathering) aheadBy(measured ClockBounds) Millis {
	if g.Entered != nil {
		return g.Entered.Ahead
	}
	return measured.Ahead()
}

// CopyAhead returns by how much the times of the copy are ahead of ours.
func (g Gathering) CopyAhead() Millis { return g.aheadBy(g.Copy.Clock) }

func (c *change) correctClock(x ClockCorrection) error {
	t, err := c.timeline(x.Timeline)
	if err != nil {
		return err
	}
	g, there := c.gathering(t.ID, x.Site)
	if !there {
		return missing("site_not_gathered", "site %d wasn't gathered for this timeline; gather it first", x.Site)
	}
	if theirs := t.From + x.Ahead; theirs <= 0 || !isDate(theirs) {
		return bad("bad_clock_correction", "no clock can be wrong by %d ms", x.Ahead)
	}
	g.Entered = &EnteredClock{Ahead: x.Ahead, By: c.cmd.By, At: c.at()}
	c.detail = fmt.Sprintf("site %d: %+.3f s", x.Site, float64(x.Ahead)/1000)
	if x.Measured {
		g.Entered, c.detail = nil, fmt.Sprintf("site %d: as measured", x.Site)
	}
	c.Save(gatheringsKey(t.ID).Site(g.Site), g)
	return nil
}
