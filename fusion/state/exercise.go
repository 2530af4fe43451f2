package state

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// exerciseSubject declares exercises.
func exerciseSubject() subject {
	return subject{
		commands: commands{
			command.ExerciseBegin: onCommand[ExerciseBeginning]{
				run: (*change).beginExercise, audit: "exercise.begin",
			},
			command.ExerciseEnd: onCommand[IDKey]{
				run: (*change).endExercise, audit: "exercise.end", reserve: wholeReserve, class: Holdable,
			},
			// Not audited: the audit must not reveal the scenario.
			command.InjectPlay: onCommand[InjectChange]{run: (*change).playInject, class: Housekeeping},
		},
		events: events{"exercise": eventOf[Exercise]},
		ops: ops{
			op.ExerciseTold: onOp[exerciseOp]{thin: op.Words, fromHome: (*change).takeExercise},
		},
		retention: retainBy(messageAge, (*change).retainExercises, exercisesBefore),
	}
}

// Exercise (演练) is a time in which everything at the site is marked with the exercise's name (Site.Exercise).
type Exercise struct {
	ID       fusion.ID `json:"id"`
	Name     string    `json:"name"`     // marks everything in it
	Director string    `json:"director"` // the user who began it
	// Gateways are those that take part. Nothing with the exercise's mark leaves through any other.
	Gateways []string `json:"gateways,omitempty"`
	Began    Millis   `json:"began"`              // when it began
	Until    Millis   `json:"until,omitempty"`    // it ends by itself then; 0: only by hand
	Ended    Millis   `json:"ended,omitempty"`    // when it ended
	EndedBy  string   `json:"ended_by,omitempty"` // the user who ended it
}

// ExerciseBeginning begins an exercise.
type ExerciseBeginning struct {
	Name     string   `json:"name"`
	Gateways []string `json:"gateways,omitempty"`
	Lasts    int      `json:"lasts,omitempty"` // seconds
	Injects  []Inject `json:"injects,omitempty"`
}

// MaxExercise is the longest time that an exercise can be set to, in seconds.
const MaxExercise = 7 * 24 * 3600

// Exercises share the table of plans: the tag "e" holds each exercise, and "E" the ID of the present one.
func exerciseKey(id fusion.ID) kv.Key { return tPlan.Named("e").ID(id) }
func currentExerciseKey() kv.Key      { return tPlan.Named("E") }

// Admits reports whether something with this mark may leave through a gateway while x goes on. Things without
// a mark always may. Those of an earlier exercise, or of another site's, never may.
func (x Exercise) Admits(gateway, mark string) bool {
	return mark == "" || (mark == x.Name && slices.Contains(x.Gateways, gateway))
}

// ExerciseHeading ("[exercise]") stands before whatever belongs to an exercise.
const ExerciseHeading = "【演练】"

// MarkedText puts the exercise's mark before a text, for devices that show nothing but the text.
func MarkedText(mark, text string) string {
	if mark == "" {
		return text
	}
	return ExerciseHeading + text
}

func (c *change) beginExercise(b ExerciseBeginning) error {
	c.target = b.Name
	if err := cmp.Or(checkName("exercise's name", b.Name), checkNames("gateway", b.Gateways)); err != nil {
		c.target = "" // keep a name that may be bad out of the audit entry
		return err
	}
	if b.Lasts < 0 || b.Lasts > MaxExercise {
		return bad("bad_minutes", "an exercise lasts at most 7 days")
	}
	site, _ := kv.Get[Site](c, tSite.Key())
	if site.Exercise != "" {
		return conflict("exercise_running", "the exercise %q goes on: end it first", site.Exercise)
	}
	if err := c.openExercise(b); err != nil {
		return err
	}
	c.markSite(site, b.Name)
	return nil
}

func (c *change) markSite(site Site, exercise string) {
	site.Exercise = exercise
	c.Save(tSite.Key(), site)
	c.emit("site", strconv.Itoa(int(site.Number)), site)
}

// openExercise stores a new exercise. It is refused during a real response, whose traffic it would mark and hold
// back.
func (c *change) openExercise(b ExerciseBeginning) error {
	if open := openRuns(c); len(open) > 0 {
		return conflict("response_running", "no exercise begins during a real response: %s", open[0].Name)
	}
	for _, s := range pendingRunSteps(c) {
		if s.Exercise == "" {
			return conflict("response_running", "no exercise begins while a real response has a step to do: %s", s.Step.Title)
		}
	}
	x := Exercise{ID: c.cmd.ID, Name: b.Name, Director: c.cmd.By, Gateways: b.Gateways, Began: c.at()}
	if b.Lasts > 0 {
		x.Until = x.Began + Millis(b.Lasts)*1000
	}
	c.madeObject = true
	c.Set(currentExerciseKey(), x.ID[:])
	c.Set(tExerciseTime.At(int64(x.Began), x.ID), kv.Present)
	c.saveExercise(x)
	c.exerciseToTerminals(x.Name, c.terminals())
	return c.planInjects(x, b.Injects)
}

func (c *change) saveExercise(x Exercise) {
	c.Save(exerciseKey(x.ID), x)
	c.emit("exercise", x.ID.String(), x)
}

// endExercise ends an exercise if it is the present one.
func (c *change) endExercise(k IDKey) error {
	c.target = k.ID.String()
	if k.ID.IsZero() || kv.IDAt(c, currentExerciseKey()) != k.ID {
		return conflict("exercise_over", "the exercise has ended")
	}
	c.closeExercise()
	site, _ := kv.Get[Site](c, tSite.Key())
	c.markSite(site, "")
	return nil
}

func (c *change) closeExercise() {
	c.abortRuns()
	c.withdrawExerciseSignoffs()
	if x, there := currentExercise(c); there {
		x.Ended, x.EndedBy = c.at(), c.cmd.By
		c.Delete(currentExerciseKey())
		c.exerciseToTerminals("", c.terminals())
		c.saveExercise(x)
		// Nobody is called for the exercise any more.
		for _, k := range kv.Keys(c, tNotice.Named(openNoticeTag), noLimit) {
			if n, _ := kv.Get[Notice](c, noticeKey(k.LastID())); n.Exercise == x.Name && c.Roomy() {
				c.stopNotices([]fusion.ID{n.ID})
			}
		}
		c.cleanUpExercise(x)
	}
}

// followMark begins and ends exercises when the site's mark is set directly. No gateway takes part in those.
func (c *change) followMark(before, after string) error {
	if before == after || !c.follows(markBeginsExercise) {
		return nil
	}
	if before != "" {
		c.closeExercise()
	}
	if after == "" {
		return nil
	}
	return c.openExercise(ExerciseBeginning{Name: after})
}

func currentExercise(r kv.Source) (Exercise, bool) {
	return kv.Get[Exercise](r, exerciseKey(kv.IDAt(r, currentExerciseKey())))
}

// exercisesBefore lists the exercises that ended before until, as keys of the time index.
func exercisesBefore(r kv.Source, until Millis, limit int) []kv.Key {
	return kv.Until(r, tExerciseTime, int64(until-1), limit, func(k kv.Key) bool {
		x, _ := kv.Get[Exercise](r, exerciseKey(k.LastID()))
		return x.Ended == 0 || x.Ended >= until
	})
}

// retainExercises deletes exercises as long after their end as messages are kept.
func (c *change) retainExercises(until Millis, limit *int) {
	for _, k := range exercisesBefore(c, until, *limit) {
		if !c.Roomy() {
			return
		}
		id := k.LastID()
		c.Delete(append(kv.Keys(c, injectsOf(id), noLimit), k, exerciseKey(id))...)
		c.leaveTombstone(id)
		c.emitDeleted("exercise", id.String())
		*limit--
	}
}

// PresentExercise returns the exercise that goes on. Its ID is zero if there is none.
func (v *View) PresentExercise() (Exercise, error) {
	return kv.Ask(v.r, func(r kv.Source) Exercise {
		x, _ := currentExercise(r)
		return asShown(v, x)
	})
}

// Exercises lists the exercises that began in [from, to), the newest first. If before isn't zero, the list
// continues behind that exercise.
func (v *View) Exercises(from, to Millis, before fusion.ID, limit int) ([]Exercise, error) {
	return newest(v, tExerciseTime.Key(), span{from, to, before, limit}, v.Exercise, func(x Exercise) Millis { return x.Began }, nil)
}

// Exercise returns an exercise.
func (v *View) Exercise(id fusion.ID) (Exercise, error) {
	return one[Exercise](v, exerciseKey(id), "exercise_unknown", "exercise")
}
