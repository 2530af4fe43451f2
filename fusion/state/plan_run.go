package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// PlanRun (应急响应) is a plan that was started. Its steps are RunSteps.
type PlanRun struct {
	ID       fusion.ID     `json:"id"`
	Plan     fusion.ID     `json:"plan"`               // the plan's ID
	Version  int           `json:"version"`            // of the plan
	Name     string        `json:"name"`               // the plan's name
	Level    uint8         `json:"level"`              // the present one, or the last
	Changes  []LevelChange `json:"changes"`            // the start, each change of level, and the end
	Started  Millis        `json:"started"`            // when it began
	Ended    Millis        `json:"ended,omitempty"`    // when it ended
	Steps    int           `json:"steps"`              // how many it has
	Exercise string        `json:"exercise,omitempty"` // the exercise's name; empty: it is real
}

// LevelChange is a decision on the level of a run.
type LevelChange struct {
	Level uint8  `json:"level"`          // AtEnd: the run ended
	At    Millis `json:"at"`             // when it was decided
	By    string `json:"by"`             // the user who entered it
	Note  string `json:"note,omitempty"` // the reason for the decision
	// Signoff says who signed the decision off, or went ahead without that.
	Signoff *Signature `json:"signoff,omitempty"`
}

// RunChange starts the plan with this ID, or changes the level of the run with this ID. AtEnd ends a run.
type RunChange struct {
	ID    fusion.ID `json:"id"`             // of the plan or the run
	Level uint8     `json:"level"`          // 4 (IV) to 1
	Note  string    `json:"note,omitempty"` // the reason for the decision
	// Exercise is the one that the user believes to be running; "": none. If nil, it isn't checked.
	Exercise *string   `json:"exercise,omitempty"`
	Key      fusion.ID `json:"-" cbor:"key,omitzero"` // see RunStep.Key
}

func (x RunChange) usesNew() bool { return !x.Key.IsZero() }

// Limits of runs.
const (
	MaxRunSteps       = 1000 // of one run, besides those of its end
	maxOpenRuns       = 16
	maxRunChanges     = 100
	maxRunNote        = 1000                  // octets
	keepGroupAfterRun = Millis(24 * 3600_000) // how long a run's groups stay after its end
)

func runKey(id fusion.ID) kv.Key        { return tPlan.Named("r").ID(id) }
func runContentKey(id fusion.ID) kv.Key { return tPlan.Named("c").ID(id) }
func openRunKey(id fusion.ID) kv.Key    { return tPlan.Named(openRunTag).ID(id) }

func checkNote(note string, limit int) error {
	if len(note) > limit {
		return bad("bad_text", "the text is longer than %d octets", limit)
	}
	return checkText(note)
}

func (c *change) startPlan(x RunChange) error {
	c.target = x.ID.String()
	p, there := kv.Get[Plan](c, planKey(x.ID))
	if !there {
		return missing("plan_unknown", "no plan %s", x.ID)
	}
	if !isLevel(x.Level) {
		return bad("bad_level", "a response level is 1 to %d", lowestLevel)
	}
	open := openRuns(c)
	if i := slices.IndexFunc(open, func(r PlanRun) bool { return r.Plan == p.ID }); i >= 0 {
		return conflict("plan_running", "%s has started this plan already: change its level", open[i].Changes[0].By)
	}
	if len(open) >= maxOpenRuns {
		return conflict("too_many_runs", "at most %d plans run at once", maxOpenRuns)
	}
	site, _ := kv.Get[Site](c, tSite.Key())
	if x.Exercise != nil && *x.Exercise != site.Exercise { // a click meant as an exercise must not warn the public
		return conflict("exercise_changed", "an exercise has begun or ended meanwhile: look again")
	}
	r := PlanRun{ID: c.cmd.ID, Plan: p.ID, Version: p.Version, Name: p.Content.Name, Started: c.at(), Exercise: site.Exercise}
	c.madeObject = true
	c.stopTellingOfEnd(r)
	c.Save(runContentKey(r.ID), p.Content)
	c.Set(openRunKey(r.ID), kv.Present)
	c.Set(tRunTime.At(int64(r.Started), r.ID), kv.Present)
	return c.changeLevel(r, x, p.Content.Steps)
}

func (c *change) setRunLevel(x RunChange) error {
	r, err := c.openRun(x.ID)
	switch {
	case err != nil:
		return err
	case x.Level > lowestLevel:
		return bad("bad_level", "a response level is 1 to %d", lowestLevel)
	case x.Level == r.Level:
		return conflict("level_is_so", "%s has set this level already", r.Changes[len(r.Changes)-1].By)
	case x.Level != AtEnd && len(r.Changes) >= maxRunChanges:
		return conflict("run_full", "a run's level changes at most %d times: end it and start again", maxRunChanges)
	}
	content, _ := kv.Get[PlanContent](c, runContentKey(r.ID))
	return c.changeLevel(r, x, content.Steps)
}

// changeLevel closes the steps that the new level doesn't have, and adds those that the old one didn't have.
func (c *change) changeLevel(r PlanRun, x RunChange, steps []Step) error {
	if err := checkNote(x.Note, maxRunNote); err != nil {
		return err
	}
	before := r.Level
	r.Changes = append(r.Changes, LevelChange{Level: x.Level, At: c.at(), By: c.cmd.By, Note: x.Note})
	if x.Level == AtEnd {
		r.Ended = c.at()
		c.Delete(openRunKey(r.ID))
	} else {
		r.Level = x.Level
	}
	c.closeSteps(r)
	for _, s := range steps {
		if s.RunsOnChange(before, x.Level) {
			c.appendStep(&r, RunStep{Step: s, Key: x.Key}, s.After)
		}
	}
	if r.Ended == 0 && r.Steps > MaxRunSteps {
		return conflict("run_full", "a run has at most %d steps: end it and start again", MaxRunSteps)
	}
	c.saveRun(r)
	return nil
}

func (c *change) saveRun(r PlanRun) {
	c.Save(runKey(r.ID), r)
	c.emit("plan_run", r.ID.String(), r)
}

func (c *change) planRun(id fusion.ID) (PlanRun, error) {
	c.target = id.String()
	r, there := kv.Get[PlanRun](c, runKey(id))
	if !there {
		return r, missing("run_unknown", "no run %s", id)
	}
	return r, nil
}

func (c *change) openRun(id fusion.ID) (PlanRun, error) {
	r, err := c.planRun(id)
	if err == nil && r.Ended != 0 {
		err = conflict("run_over", "the response has ended")
	}
	return r, err
}

func openRuns(r kv.Source) []PlanRun {
	out := []PlanRun{}
	for _, k := range kv.Keys(r, tPlan.Named(openRunTag), noLimit) {
		x, _ := kv.Get[PlanRun](r, runKey(k.LastID()))
		out = append(out, x)
	}
	return out
}

// runsBefore lists the runs that ended before until, as keys of the time index.
func runsBefore(r kv.Source, until Millis, limit int) []kv.Key {
	return kv.Until(r, tRunTime, int64(until-1), limit, func(k kv.Key) bool {
		x, _ := kv.Get[PlanRun](r, runKey(k.LastID()))
		return x.Ended == 0 || x.Ended >= until
	})
}

// retainRuns deletes runs as long after their end as messages are kept.
func (c *change) retainRuns(until Millis, limit *int) {
	for _, k := range runsBefore(c, until, *limit) {
		if !c.Roomy() {
			return
		}
		id := k.LastID()
		c.Delete(slices.Concat(kv.Keys(c, runStepsKey(id), noLimit), kv.Keys(c, pendingStepsKey().ID(id), noLimit),
			[]kv.Key{k, runKey(id), runContentKey(id)})...)
		c.leaveTombstone(id)
		c.emitDeleted("plan_run", id.String())
		*limit--
	}
}

// OpenRuns lists the runs that haven't ended.
func (v *View) OpenRuns() ([]PlanRun, error) { return kv.Ask(v.r, openRuns) }

// PlanRuns lists the runs that were started in [from, to), the newest first. If before isn't zero, the list
// continues behind that run.
func (v *View) PlanRuns(from, to Millis, before fusion.ID, limit int) ([]PlanRun, error) {
	return newest(v, tRunTime.Key(), span{from, to, before, limit}, v.PlanRun, func(r PlanRun) Millis { return r.Started }, nil)
}

// PlanRun returns a run.
func (v *View) PlanRun(id fusion.ID) (PlanRun, error) {
	return one[PlanRun](v, runKey(id), "run_unknown", "run")
}

// RunContent returns the plan as it was when a run started.
func (v *View) RunContent(id fusion.ID) (PlanContent, error) {
	return one[PlanContent](v, runContentKey(id), "run_unknown", "run")
}

// levelOver reports whether a step's level is over.
func (r PlanRun) levelOver(s RunStep) bool {
	return s.Step.Level != AtEnd && (r.Ended != 0 || !s.Step.inForce(r.Level))
}

// stepStale reports whether a step must not begin any more.
func (c *change) stepStale(s RunStep) bool {
	r, _ := kv.Get[PlanRun](c, runKey(s.Run))
	site, _ := kv.Get[Site](c, tSite.Key())
	return r.levelOver(s) || (s.Exercise != "" && s.Exercise != site.Exercise)
}

// closeSteps closes the steps whose level is over. A running step is closed when its outcome comes. The end
// of a run must never be refused for its size: once the command has no room for more writes (Roomy), the
// remaining steps are left, and cancelled when they are due.
func (c *change) closeSteps(r PlanRun) {
	for _, s := range kv.List[RunStep](c, runStepsKey(r.ID)) {
		// A step with Again runs anew at each change of level.
		if s.Step.Again && s.Step.Kind == MessageStep && c.Roomy() {
			c.stopCalling(s) // it tells of the old level, and might arrive after the new one
		}
		if s.Step.Again && s.Step.Kind == CallStep && c.Roomy() {
			c.stopNotices(s.Result.Objects) // the new level's list calls the same people
		}
		due := !s.Closed && s.State != StepRunning && r.levelOver(s)
		if !c.Roomy() || !due {
			continue
		}
		if changed := c.closeStep(r, &s); changed {
			c.saveStep(s)
		}
	}
}

// closeStep cancels a step that isn't over, or closes what it has opened. It reports whether the step changed.
// Conferences stay, since people may be talking; warnings too, since they have their own end.
func (c *change) closeStep(r PlanRun, s *RunStep) bool {
	c.stopCalling(*s)
	switch {
	case s.State == StepWaiting || s.State == StepAsked:
		s.State, s.Ended = StepCancelled, c.at()
		return true
	case s.State != StepDone:
		return false
	case s.Step.Kind == PatchStep:
		c.unpatch(s.Result)
	case s.Step.Kind == CallStep:
		c.stopNotices(s.Result.Objects)
	case s.Step.Kind == ReportsStep:
		c.restoreTimes(r, s.Result)
	case s.Step.Kind == GroupStep && r.Ended != 0: // people still talk there after a level is lowered
		c.endGroups(s.Result.Groups, s.Began)
	case s.Step.Kind != CamerasStep: // a cameras step is only marked as closed; other kinds stay
		return false
	}
	s.Closed = true
	return true
}

// unpatch takes the groups that a step has added out of its patch, if they are still there.
func (c *change) unpatch(o StepOutcome) {
	for _, g := range o.Groups {
		if slices.Contains(o.Objects, kv.IDAt(c, tPatchOf.Of(g))) {
			c.leavePatch(g)
		}
	}
}

// tryKeepingAuditTarget changes another object, and keeps the target of the command's audit entry. It ignores
// a refusal, which means that there is nothing left to close.
func (c *change) tryKeepingAuditTarget(change func() error) {
	target := c.target
	_ = change()
	c.target = target
}

func (c *change) stopNotices(ids []fusion.ID) {
	for _, id := range ids {
		c.tryKeepingAuditTarget(func() error { return c.endNotice(NoticeEnding{ID: id, Cause: NoticeStopped}) })
	}
}

// stopCalling ends the texts and calls for a step that no longer applies, and its request for a sign-off.
func (c *change) stopCalling(s RunStep) {
	c.withdrawSignoffOf(s)
	if !s.Result.Notice.IsZero() {
		c.stopNotices([]fusion.ID{s.Result.Notice})
	}
}

// recentRuns is how many earlier runs are searched at least for calls that still go on.
const recentRuns = 32

// earlierRuns lists the runs of the same plan that may still be telling of their end. The latest run has stopped those
// before it, so the search ends with it once it has passed recentRuns.
func (c *change) earlierRuns(started PlanRun) (ids []fusion.ID) {
	searched, limit := 0, unbounded
	kv.Scan(c, tRunTime.Key(), nil, descending, func(k kv.Key, _ []byte) bool {
		if r, _ := kv.Get[PlanRun](c, runKey(k.LastID())); r.Plan == started.Plan && r.Exercise == started.Exercise {
			ids, limit = append(ids, k.LastID()), recentRuns
		}
		searched++
		return searched < limit
	})
	return ids
}

// stopTellingOfEnd ends the texts and calls which say that an earlier run of the same plan is over.
func (c *change) stopTellingOfEnd(started PlanRun) {
	for _, id := range c.earlierRuns(started) {
		for _, s := range kv.List[RunStep](c, runStepsKey(id)) {
			if s.Step.Level == AtEnd && c.Roomy() {
				c.stopCalling(s)
			}
		}
	}
}

// restoreTimes goes back to the report times of the steps that remain in force, or ends them.
func (c *change) restoreTimes(r PlanRun, o StepOutcome) {
	var times ReportTimes
	for _, s := range kv.List[RunStep](c, runStepsKey(r.ID)) {
		if s.Result.Times != nil && !s.Closed && !r.levelOver(s) {
			times = *s.Result.Times
		}
	}
	for _, incident := range o.Objects {
		if x, _ := kv.Get[Incident](c, tIncident.OfID(incident)); x.State == IncidentOpen {
			timing := ReportTiming{Incident: incident, Times: times}
			c.tryKeepingAuditTarget(func() error { return c.setReportTimes(timing) })
		}
	}
}

// RunGroupLife is how long a run's group lasts if the run doesn't end first.
const RunGroupLife = Millis(30 * 24 * 3600_000)

// endGroups lets a run's groups end a day from now, so that people can finish and read what was said. If a
// group's end isn't the one that the step has set, its number belongs to another group by now.
func (c *change) endGroups(groups []fusion.Number, opened Millis) {
	for _, n := range groups {
		g, _ := kv.Get[Group](c, tGroup.Of(n))
		if g.Kind != TemporaryGroup || g.Ends != opened+RunGroupLife || g.Ends <= c.at()+keepGroupAfterRun {
			continue
		}
		g.Ends, g.Revision = c.at()+keepGroupAfterRun, c.nextSeq()
		c.Save(tGroup.Of(n), g)
		c.tellGroup(g)
		c.emit("group", n.String(), g)
	}
}

// abortRuns ends the runs of an exercise, and cancels all their steps: none may run once the mark is gone.
func (c *change) abortRuns() {
	for _, r := range openRuns(c) {
		if r.Exercise != "" {
			_ = c.changeLevel(r, RunChange{Level: AtEnd}, nil) // an end without a note is never refused
		}
	}
	for _, s := range pendingRunSteps(c) {
		if s.Exercise != "" && c.Roomy() {
			s.State, s.Ended = StepCancelled, c.at()
			c.saveStep(s)
		}
	}
}
