package apply

import (
	"cmp"
	"strconv"

	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// ExerciseSubject declares exercises. A site holds at most one at a time. Its name is the "mark" that the site, and
// whatever belongs to the exercise, carry in their Exercise field. An empty mark means real.
func ExerciseSubject() Subject {
	return Subject{
		Commands: Commands{
			command.ExerciseBegin: OnCommand[state.ExerciseBeginning]{
				Run: (*Change).beginExercise, Audit: "exercise.begin",
			},
			command.ExerciseEnd: OnCommand[state.IDKey]{
				Run: (*Change).endExercise, Audit: "exercise.end", Reserve: UseWholeReserve, Class: Holdable,
			},
			// Not audited: the audit must not reveal the scenario.
			command.InjectPlay: OnCommand[state.InjectChange]{Run: (*Change).playInject, Class: Housekeeping},
		},
		Events: Events{"exercise": EventOf[state.Exercise]},
		Ops: Ops{
			op.ExerciseTold: OnOp[exerciseOp]{Thin: op.Words, FromHome: (*Change).takeExercise},
		},
		Retention: RetainBy(MessageAge, (*Change).retainExercises, exercisesBefore),
	}
}

func (c *Change) beginExercise(b state.ExerciseBeginning) error {
	c.Target = b.Name
	if err := cmp.Or(state.CheckName("exercise's name", b.Name), state.CheckNames("gateway", b.Gateways)); err != nil {
		c.Target = "" // keep a name that may be bad out of the audit entry
		return err
	}
	if b.Lasts < 0 || b.Lasts > state.MaxExercise {
		return refuse.Bad("bad_minutes", "an exercise lasts at most 7 days")
	}
	site, _ := kv.Get[state.Site](c, table.Site.Key())
	if site.Exercise != "" {
		return refuse.Conflict("exercise_running", "the exercise %q goes on: end it first", site.Exercise)
	}
	if err := c.openExercise(b); err != nil {
		return err
	}
	c.markSite(site, b.Name)
	return nil
}

func (c *Change) markSite(site state.Site, exercise string) {
	site.Exercise = exercise
	c.Save(table.Site.Key(), site)
	c.Emit("site", strconv.Itoa(int(site.Number)), site)
}

// openExercise stores a new exercise. It is refused while a real plan is running, since the exercise would mark that
// plan's traffic and hold it back.
func (c *Change) openExercise(b state.ExerciseBeginning) error {
	if open := state.OpenRuns(c); len(open) > 0 {
		return refuse.Conflict("response_running", "no exercise begins during a real response: %s", open[0].Name)
	}
	for _, s := range state.PendingRunSteps(c) {
		if s.Exercise == "" {
			return refuse.Conflict("response_running", "no exercise begins while a real response has a step to do: %s",
				s.Step.Title)
		}
	}
	x := state.Exercise{ID: c.Cmd.ID, Name: b.Name, Director: c.Cmd.By, Gateways: b.Gateways, Began: c.At()}
	if b.Lasts > 0 {
		x.Until = x.Began + state.Millis(b.Lasts)*1000
	}
	c.MadeObject = true
	c.Set(state.CurrentExerciseKey(), x.ID[:])
	c.Set(table.ExerciseTime.At(int64(x.Began), x.ID), kv.Present)
	c.saveExercise(x)
	c.exerciseToTerminals(x.Name, c.terminals())
	return c.planInjects(x, b.Injects)
}

func (c *Change) saveExercise(x state.Exercise) {
	c.Save(state.ExerciseKey(x.ID), x)
	c.Emit("exercise", x.ID.String(), x)
}

func (c *Change) endExercise(k state.IDKey) error {
	c.Target = k.ID.String()
	if k.ID.IsZero() || kv.IDAt(c, state.CurrentExerciseKey()) != k.ID {
		return refuse.Conflict("exercise_over", "the exercise has ended")
	}
	c.closeExercise()
	site, _ := kv.Get[state.Site](c, table.Site.Key())
	c.markSite(site, "")
	return nil
}

func (c *Change) closeExercise() {
	c.Rules.On.ExerciseEnding.run(c)
	if x, there := state.CurrentExercise(c); there {
		x.Ended, x.EndedBy = c.At(), c.Cmd.By
		c.Delete(state.CurrentExerciseKey())
		c.exerciseToTerminals("", c.terminals())
		c.saveExercise(x)
		c.Rules.On.ExerciseEnded.Run(c, x)
		c.cleanUpExercise(x)
	}
}

// followMark begins or ends an exercise when an edit of the site sets its mark directly. No gateway takes part then.
func (c *Change) followMark(before, after string) error {
	if before == after || !c.Follows(MarkBeginsExercise) {
		return nil
	}
	if before != "" {
		c.closeExercise()
	}
	if after == "" {
		return nil
	}
	return c.openExercise(state.ExerciseBeginning{Name: after})
}

// exercisesBefore lists the exercises that ended before until, as keys of the time index.
func exercisesBefore(r kv.Source, until state.Millis, limit int) []kv.Key {
	return kv.Until(r, table.ExerciseTime, int64(until-1), limit, func(k kv.Key) bool {
		x, _ := kv.Get[state.Exercise](r, state.ExerciseKey(k.LastID()))
		return x.Ended == 0 || x.Ended >= until
	})
}

// retainExercises deletes exercises as long after their end as messages are kept.
func (c *Change) retainExercises(until state.Millis, limit *int) {
	for _, k := range exercisesBefore(c, until, *limit) {
		if !c.Roomy() {
			return
		}
		id := k.LastID()
		c.Delete(append(kv.Keys(c, state.InjectsOf(id), kv.NoLimit), k, state.ExerciseKey(id))...)
		c.LeaveTombstone(id)
		c.EmitDeleted("exercise", id.String())
		*limit--
	}
}
