package plans

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/apply/notices"
	"github.com/guantong-net/guantong/fusion/state/apply/reports"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A run is a plan that was started. It has a response level, from 1, the gravest, to 4; the level AtEnd ends it. A
// change of level adds the new level's steps, and closes those that no longer apply, which undoes what they have
// set up. The record only keeps the steps: fusion/plan carries them out.

// Limits of runs.
const (
	maxOpenRuns       = 16
	maxRunChanges     = 100
	maxRunNote        = 1000                        // octets
	keepGroupAfterRun = state.Millis(24 * 3600_000) // how long a run's groups stay after its end
)

func startPlan(c *apply.Change, x state.RunChange) error {
	c.Target = x.ID.String()
	p, there := kv.Get[state.Plan](c, state.PlanKey(x.ID))
	if !there {
		return refuse.Missing("plan_unknown", "no plan %s", x.ID)
	}
	if !state.IsLevel(x.Level) {
		return refuse.Bad("bad_level", "a response level is 1 to %d", state.LowestLevel)
	}
	open := state.OpenRuns(c)
	if i := slices.IndexFunc(open, func(r state.PlanRun) bool { return r.Plan == p.ID }); i >= 0 {
		return refuse.Conflict("plan_running", "%s has started this plan already: change its level", open[i].Changes[0].By)
	}
	if len(open) >= maxOpenRuns {
		return refuse.Conflict("too_many_runs", "at most %d plans run at once", maxOpenRuns)
	}
	site, _ := kv.Get[state.Site](c, table.Site.Key())
	if x.Exercise != nil && *x.Exercise != site.Exercise { // a click meant as an exercise must not warn the public
		return refuse.Conflict("exercise_changed", "an exercise has begun or ended meanwhile: look again")
	}
	r := state.PlanRun{ID: c.Cmd.ID, Plan: p.ID, Version: p.Version, Name: p.Content.Name, Started: c.At(),
		Exercise: site.Exercise}
	c.MadeObject = true
	stopTellingOfEnd(c, r)
	c.Save(state.RunContentKey(r.ID), p.Content)
	c.Set(openRunKey(r.ID), kv.Present)
	c.Set(table.RunTime.At(int64(r.Started), r.ID), kv.Present)
	return changeLevel(c, r, x, p.Content.Steps)
}

func setRunLevel(c *apply.Change, x state.RunChange) error {
	r, err := openRun(c, x.ID)
	switch {
	case err != nil:
		return err
	case x.Level > state.LowestLevel:
		return refuse.Bad("bad_level", "a response level is 1 to %d", state.LowestLevel)
	case x.Level == r.Level:
		return refuse.Conflict("level_is_so", "%s has set this level already", r.Changes[len(r.Changes)-1].By)
	case x.Level != state.AtEnd && len(r.Changes) >= maxRunChanges:
		return refuse.Conflict("run_full", "a run's level changes at most %d times: end it and start again", maxRunChanges)
	}
	content, _ := kv.Get[state.PlanContent](c, state.RunContentKey(r.ID))
	return changeLevel(c, r, x, content.Steps)
}

// changeLevel closes the steps that the new level doesn't have, and adds those that the old one didn't have.
func changeLevel(c *apply.Change, r state.PlanRun, x state.RunChange, steps []state.Step) error {
	if err := checkNote(x.Note, maxRunNote); err != nil {
		return err
	}
	before := r.Level
	r.Changes = append(r.Changes, state.LevelChange{Level: x.Level, At: c.At(), By: c.Cmd.By, Note: x.Note})
	if x.Level == state.AtEnd {
		r.Ended = c.At()
		c.Delete(openRunKey(r.ID))
	} else {
		r.Level = x.Level
	}
	closeSteps(c, r)
	for _, s := range steps {
		if s.RunsOnChange(before, x.Level) {
			appendStep(c, &r, state.RunStep{Step: s, Key: x.Key}, s.After)
		}
	}
	if r.Ended == 0 && r.Steps > state.MaxRunSteps {
		return refuse.Conflict("run_full", "a run has at most %d steps: end it and start again", state.MaxRunSteps)
	}
	saveRun(c, r)
	return nil
}

func saveRun(c *apply.Change, r state.PlanRun) {
	c.Save(state.RunKey(r.ID), r)
	c.Emit("plan_run", r.ID.String(), r)
}

func planRun(c *apply.Change, id fusion.ID) (state.PlanRun, error) {
	c.Target = id.String()
	r, there := kv.Get[state.PlanRun](c, state.RunKey(id))
	if !there {
		return r, refuse.Missing("run_unknown", "no run %s", id)
	}
	return r, nil
}

func openRun(c *apply.Change, id fusion.ID) (state.PlanRun, error) {
	r, err := planRun(c, id)
	if err == nil && r.Ended != 0 {
		err = refuse.Conflict("run_over", "the response has ended")
	}
	return r, err
}

func checkNote(note string, limit int) error {
	if len(note) > limit {
		return refuse.Bad("bad_text", "the text is longer than %d octets", limit)
	}
	return state.CheckText(note)
}

// levelOver reports whether a step's level is over.
func levelOver(r state.PlanRun, s state.RunStep) bool {
	return s.Step.Level != state.AtEnd && (r.Ended != 0 || !s.Step.InForce(r.Level))
}

// stepStale reports whether a step must not begin any more, since its level or its exercise is over.
func stepStale(c *apply.Change, s state.RunStep) bool {
	r, _ := kv.Get[state.PlanRun](c, state.RunKey(s.Run))
	site, _ := kv.Get[state.Site](c, table.Site.Key())
	return levelOver(r, s) || (s.Exercise != "" && s.Exercise != site.Exercise)
}

// closeSteps closes the steps whose level is over. A running step is closed when its outcome comes. The end
// of a run must never be refused for its size: once the command nears its write limit (Roomy is false), the
// remaining steps are left, and cancelled when they are due.
func closeSteps(c *apply.Change, r state.PlanRun) {
	for _, s := range kv.List[state.RunStep](c, state.RunStepsKey(r.ID)) {
		// A step with Again runs anew at each change of level.
		if s.Step.Again && s.Step.Kind == state.MessageStep && c.Roomy() {
			stopCalling(c, s) // its message tells of the old level, and might arrive after the new one
		}
		if s.Step.Again && s.Step.Kind == state.CallStep && c.Roomy() {
			notices.StopNotices(c, s.Result.Objects) // the new level's list calls the same people
		}
		due := !s.Closed && s.State != state.StepRunning && levelOver(r, s)
		if !c.Roomy() || !due {
			continue
		}
		if changed := closeStep(c, r, &s); changed {
			saveStep(c, s)
		}
	}
}

// closeStep cancels a step that isn't over, or closes what it has opened. It reports whether the step changed.
// A conference goes on, since people may be talking. So does a warning, which has its own end.
func closeStep(c *apply.Change, r state.PlanRun, s *state.RunStep) bool {
	stopCalling(c, *s)
	switch {
	case s.State == state.StepWaiting || s.State == state.StepAsked:
		s.State, s.Ended = state.StepCancelled, c.At()
		return true
	case s.State != state.StepDone:
		return false
	case s.Step.Kind == state.PatchStep:
		unpatch(c, s.Result)
	case s.Step.Kind == state.CallStep:
		notices.StopNotices(c, s.Result.Objects)
	case s.Step.Kind == state.ReportsStep:
		restoreTimes(c, r, s.Result)
	case s.Step.Kind == state.GroupStep && r.Ended != 0: // people still talk there after a level is lowered
		endGroups(c, s.Result.Groups, s.Began)
	case s.Step.Kind != state.CamerasStep: // a cameras step is only marked as closed; the rest isn't closed at all
		return false
	}
	s.Closed = true
	return true
}

// unpatch takes the groups that a step has added out of its patch, if they are still there.
func unpatch(c *apply.Change, o state.StepOutcome) {
	for _, g := range o.Groups {
		if slices.Contains(o.Objects, kv.IDAt(c, table.PatchOf.Of(g))) {
			c.LeavePatch(g)
		}
	}
}

// stopCalling ends the texts and calls for a step that no longer applies, and its request for a sign-off.
func stopCalling(c *apply.Change, s state.RunStep) {
	withdrawSignoffOf(c, s)
	if !s.Result.Notice.IsZero() {
		notices.StopNotices(c, []fusion.ID{s.Result.Notice})
	}
}

// recentRuns is how many earlier runs are searched at least for calls that still go on.
const recentRuns = 32

// earlierRuns lists the earlier runs of the same plan, whose closing steps may still be calling people. It searches
// the latest recentRuns runs, and further back only until it finds one: that run has stopped those before it.
func earlierRuns(c *apply.Change, started state.PlanRun) (ids []fusion.ID) {
	searched, limit := 0, state.Unbounded
	kv.Scan(c, table.RunTime.Key(), nil, kv.Descending, func(k kv.Key, _ []byte) bool {
		if r, _ := kv.Get[state.PlanRun](c, state.RunKey(k.LastID())); r.Plan == started.Plan &&
			r.Exercise == started.Exercise {
			ids, limit = append(ids, k.LastID()), recentRuns
		}
		searched++
		return searched < limit
	})
	return ids
}

// stopTellingOfEnd ends the texts and calls which say that an earlier run of the same plan is over.
func stopTellingOfEnd(c *apply.Change, started state.PlanRun) {
	for _, id := range earlierRuns(c, started) {
		for _, s := range kv.List[state.RunStep](c, state.RunStepsKey(id)) {
			if s.Step.Level == state.AtEnd && c.Roomy() {
				stopCalling(c, s)
			}
		}
	}
}

// restoreTimes goes back to the report times of the steps that remain in force, or ends them.
func restoreTimes(c *apply.Change, r state.PlanRun, o state.StepOutcome) {
	var times state.ReportTimes
	for _, s := range kv.List[state.RunStep](c, state.RunStepsKey(r.ID)) {
		if s.Result.Times != nil && !s.Closed && !levelOver(r, s) {
			times = *s.Result.Times
		}
	}
	for _, incident := range o.Objects {
		if x, _ := kv.Get[state.Incident](c, table.Incident.OfID(incident)); x.State == state.IncidentOpen {
			timing := state.ReportTiming{Incident: incident, Times: times}
			c.TryKeepingAuditTarget(func() error { return reports.SetReportTimes(c, timing) })
		}
	}
}

// endGroups lets a run's groups end a day from now, so that people can finish and read what was said. If a
// group's end isn't the one that the step has set, its number belongs to another group by now.
func endGroups(c *apply.Change, groups []fusion.Number, opened state.Millis) {
	for _, n := range groups {
		g, _ := kv.Get[state.Group](c, table.Group.Of(n))
		isStepsGroup := g.Kind == state.TemporaryGroup && g.Ends == opened+state.RunGroupLife
		if !isStepsGroup || g.Ends <= c.At()+keepGroupAfterRun {
			continue
		}
		g.Ends, g.Revision = c.At()+keepGroupAfterRun, c.NextSeq()
		c.Save(table.Group.Of(n), g)
		c.TellGroup(g)
		c.Emit("group", n.String(), g)
	}
}

// abortRuns ends the runs of an exercise, and cancels all their steps: none may run after the exercise.
func abortRuns(c *apply.Change) {
	for _, r := range state.OpenRuns(c) {
		if r.Exercise != "" {
			_ = changeLevel(c, r, state.RunChange{Level: state.AtEnd}, nil) // an end without a note is never refused
		}
	}
	for _, s := range state.PendingRunSteps(c) {
		if s.Exercise != "" && c.Roomy() {
			s.State, s.Ended = state.StepCancelled, c.At()
			saveStep(c, s)
		}
	}
}

func openRunKey(id fusion.ID) kv.Key { return table.Plan.Named(table.OpenRunTag).ID(id) }

func runChangeUsesNew(x state.RunChange) bool { return !x.Key.IsZero() }

// runsBefore lists the runs that ended before until, as keys of the time index.
func runsBefore(r kv.Source, until state.Millis, limit int) []kv.Key {
	return kv.Until(r, table.RunTime, int64(until-1), limit, func(k kv.Key) bool {
		x, _ := kv.Get[state.PlanRun](r, state.RunKey(k.LastID()))
		return x.Ended == 0 || x.Ended >= until
	})
}

// retainRuns deletes runs as long after their end as messages are kept.
func retainRuns(c *apply.Change, until state.Millis, limit *int) {
	for _, k := range runsBefore(c, until, *limit) {
		if !c.Roomy() {
			return
		}
		id := k.LastID()
		c.Delete(slices.Concat(kv.Keys(c, state.RunStepsKey(id), kv.NoLimit),
			kv.Keys(c, state.PendingStepsKey().ID(id), kv.NoLimit),
			[]kv.Key{k, state.RunKey(id), state.RunContentKey(id)})...)
		c.LeaveTombstone(id)
		c.EmitDeleted("plan_run", id.String())
		*limit--
	}
}
