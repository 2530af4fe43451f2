package queue_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const buried = "房子塌了有人被埋，救命"

func (d *desk) beginExercise(scenario ...state.Inject) fusion.ID {
	return d.Do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛", Injects: scenario})
}

func (d *desk) endExercise(id fusion.ID) { d.Do(command.ExerciseEnd, state.IDKey{ID: id}) }

func TestWhatIsUnreadWhenItsExerciseEndsClimbsAsReal(t *testing.T) {
	for name, send := range map[string]func(*desk, fusion.Number){
		"a plea":       func(d *desk, from fusion.Number) { d.write(from, buried) },
		"another text": func(d *desk, from fusion.Number) { d.write(from, unclear) },
		"casualties":   func(d *desk, from fusion.Number) { d.report(from, map[string]int{"dead": 1}) },
	} {
		t.Run(name, func(t *testing.T) {
			c := newCounty(t)
			exercise := c.below.beginExercise()
			send(c.below, c.below.addPerson(1))
			c.run(20 * time.Second)
			c.below.endExercise(exercise)
			c.run(105 * time.Second)
			if a := c.above.wantUntaken(1); a.Exercise != "" || !strings.HasSuffix(a.Text, "（演练期间发出，请核实）") {
				t.Errorf("the county has %+v", a)
			}
			isDeadline := func(x queue.QueueItem) bool { return x.Lead.Kind == queue.Deadline } // a report begins one
			items := slices.DeleteFunc(c.items(c.below), isDeadline)
			if len(items) != 1 || items[0].Lead.Exercise != "" || items[0].Alert.IsZero() {
				t.Errorf("the township must see one real row with its carrier: %+v", items)
			}
		})
	}
}

func TestTheNextExerciseOfTheSameNameDoesNotMarkAnUnreadPleaAgain(t *testing.T) {
	c := newCounty(t)
	exercise := c.below.beginExercise()
	c.below.write(c.below.addPerson(1), buried)
	c.below.endExercise(exercise)
	c.run(5 * time.Second)
	c.below.beginExercise()
	c.run(75 * time.Second)
	if a := c.above.wantUntaken(1); a.Exercise != "" {
		t.Errorf("the county has %+v", a)
	}
}

func TestAnUnreadPleaFromBeforeAnExerciseStaysReal(t *testing.T) {
	c := newCounty(t)
	c.below.write(c.below.addPerson(1), buried)
	c.run(5 * time.Second)
	c.below.beginExercise()
	c.above.beginExercise()
	c.run(75 * time.Second)
	for _, d := range []*desk{c.below, c.above} {
		if a := d.wantUntaken(1); a.Exercise != "" || a.Text != "村民1："+buried {
			t.Errorf("site %d has %+v", d.Number, a)
		}
	}
}

func TestWordsOfDistressAreRealDuringAnExerciseAndAfterIt(t *testing.T) {
	c := newCounty(t)
	exercise := c.below.beginExercise()
	c.below.write(c.below.addPerson(1), buried)
	c.run(45 * time.Second)
	raised := c.below.wantUntaken(1)
	if raised.Exercise != "" || !strings.HasSuffix(raised.Text, "（演练期间发出，请核实）") {
		t.Errorf("the township has %+v", raised)
	}
	c.below.endExercise(exercise)
	c.run(35 * time.Second)
	if a := c.above.wantUntaken(1); a.ID != raised.ID {
		t.Errorf("the county has %+v", a)
	}
	if items := c.items(c.below); len(items) != 1 {
		t.Errorf("the township must see one row: %+v", items)
	}
}

func TestAScenariosPleaRaisesNothingAfterItsExercise(t *testing.T) {
	c := newCounty(t)
	exercise := c.below.beginExercise(state.Inject{Kind: state.MessageInject, Title: "险情", From: c.below.addPerson(1),
		To: []fusion.Number{c.below.position()}, Text: buried})
	c.below.Do(command.InjectPlay, state.InjectChange{Exercise: exercise, N: 1})
	c.below.endExercise(exercise)
	c.run(125 * time.Second)
	c.below.wantUntaken(0)
	if items := c.items(c.below); len(items) != 1 || items[0].Lead.Exercise != "防汛" {
		t.Errorf("it must stay at the desk with its mark: %+v", items)
	}
}

func TestCasualtiesFromTheExerciseOfASiteBelowKeepTheirMark(t *testing.T) {
	c := newCounty(t)
	c.below.beginExercise()
	form := state.ReportForm{Kind: "11D01", Title: "滑坡", Counts: map[string]int{"dead": 1}}
	id := c.below.Do(command.ReportDraft, state.ReportDrafting{Form: form})
	c.below.Do(command.ReportSign, state.ReportSigning{ID: id, Revision: must(c.below.State().Report(id)).Revision})
	c.run(50 * time.Second)
	if a := c.above.wantUntaken(1); a.Exercise != "防汛" {
		t.Errorf("the county has %+v", a)
	}
}
