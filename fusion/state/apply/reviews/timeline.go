package reviews

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
)

// A timeline is the span of time that a review (复盘) looks at: an incident, a response, an exercise or any period.
// This file stores timelines and their marks, which are people's notes on a moment.

// setTimeline makes a timeline, or changes the title and span of the one that x names.
func setTimeline(c *apply.Change, x state.Timeline) error {
	c.Target = x.Title
	if err := cmp.Or(state.CheckName("timeline's title", x.Title), checkTimelineSpan(x.From, x.To)); err != nil {
		return err
	}
	if !x.ID.IsZero() {
		old, err := timeline(c, x.ID)
		if err == nil {
			old.Title, old.From, old.To = x.Title, x.From, x.To
			c.Save(state.TimelinesKey().ID(old.ID), old)
		}
		return err
	}
	kinds := []state.TimelineSubject{state.IncidentTimeline, state.ResponseTimeline, state.ExerciseTimeline,
		state.PeriodTimeline}
	needsAbout, hasAbout := x.Kind != state.PeriodTimeline, !x.About.IsZero()
	if !slices.Contains(kinds, x.Kind) || hasAbout != needsAbout {
		return refuse.Bad("bad_timeline", "a timeline is about an incident, a response or an exercise, or is a period")
	}
	if len(kv.Keys(c, state.TimelinesKey(), state.MaxTimelines)) >= state.MaxTimelines {
		return refuse.Conflict("too_many_timelines", "there are at most %d timelines; delete an old one", state.MaxTimelines)
	}
	x.ID, x.By, x.At = c.Cmd.ID, c.Cmd.By, c.At()
	c.MadeObject = true
	c.Save(state.TimelinesKey().ID(x.ID), x)
	return nil
}

// dropTimeline deletes a timeline with its marks. Gathered copies may be too many for one command, so the first
// commands only delete some of those.
func dropTimeline(c *apply.Change, k state.IDKey) error {
	if _, err := timeline(c, k.ID); err != nil {
		return err
	}
	for _, g := range kv.List[state.Gathering](c, state.GatheringsKey(k.ID)) {
		if !c.Roomy() {
			return nil
		}
		releaseParts(c, g.Copy.TimelineAnswer, k.ID)
		c.Delete(state.GatheringsKey(k.ID).Site(g.Site))
	}
	c.Delete(append(kv.Keys(c, state.TimelineMarksKey(k.ID), kv.NoLimit), state.TimelinesKey().ID(k.ID),
		oldestCopyKey(k.ID))...)
	c.LeaveTombstone(k.ID)
	return nil
}

func addTimelineMark(c *apply.Change, m state.TimelineMark) error {
	t, err := timeline(c, m.Timeline)
	switch err = cmp.Or(err, state.CheckText(m.Text)); {
	case err != nil:
		return err
	case state.Blank(m.Text) || m.At < t.From || !state.IsDate(m.At):
		return refuse.Bad("bad_timeline_mark", "a mark has a text, and a time within its timeline")
	case len(kv.Keys(c, state.TimelineMarksKey(t.ID), state.MaxTimelineMarks)) >= state.MaxTimelineMarks:
		return refuse.Conflict("too_many_marks", "a timeline has at most %d marks", state.MaxTimelineMarks)
	}
	m.ID, m.By, m.Written = c.Cmd.ID, c.Cmd.By, c.At()
	c.Save(state.TimelineMarksKey(t.ID).ID(m.ID), m)
	return nil
}

func dropTimelineMark(c *apply.Change, k state.TimelineMark) error {
	if _, err := timeline(c, k.Timeline); err != nil {
		return err
	}
	key := state.TimelineMarksKey(k.Timeline).ID(k.ID)
	if m, there := kv.Get[state.TimelineMark](c, key); there && m.By != c.Cmd.By {
		return fusion.E(fusion.NotAllowed, "mark_not_yours", "only its writer deletes a mark")
	}
	c.Delete(key)
	return nil
}

// correctClock enters by hand how far a gathered site's clock was ahead, or returns to the measured value.
func correctClock(c *apply.Change, x state.ClockCorrection) error {
	t, err := timeline(c, x.Timeline)
	if err != nil {
		return err
	}
	g, there := gathering(c, t.ID, x.Site)
	if !there {
		return refuse.Missing("site_not_gathered", "site %d wasn't gathered for this timeline; gather it first", x.Site)
	}
	if theirs := t.From + x.Ahead; theirs <= 0 || !state.IsDate(theirs) {
		return refuse.Bad("bad_clock_correction", "no clock can be wrong by %d ms", x.Ahead)
	}
	g.Entered = &state.EnteredClock{Ahead: x.Ahead, By: c.Cmd.By, At: c.At()}
	c.Detail = fmt.Sprintf("site %d: %+.3f s", x.Site, float64(x.Ahead)/1000)
	if x.Measured {
		g.Entered, c.Detail = nil, fmt.Sprintf("site %d: as measured", x.Site)
	}
	c.Save(state.GatheringsKey(t.ID).Site(g.Site), g)
	return nil
}

func timeline(c *apply.Change, id fusion.ID) (state.Timeline, error) {
	t, there := kv.Get[state.Timeline](c, state.TimelinesKey().ID(id))
	c.Target = t.Title
	if !there {
		return t, refuse.Missing("timeline_unknown", "there is no such timeline")
	}
	return t, nil
}

func checkTimelineSpan(from, to state.Millis) error {
	if from <= 0 || !state.IsDate(from) || (to != 0 && (to <= from || to-from > state.MaxTimelineSpan)) {
		return refuse.Bad("bad_timeline_span", "a timeline ends after it begins, and lasts at most 92 days")
	}
	return nil
}
