package queue_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// startPlan starts a plan of one step, and gives that step an outcome. It returns the run's ID.
func (d *desk) startPlan(step state.Step, outcome state.StepOutcome) fusion.ID {
	plan := d.Do(command.PlanSet, state.PlanChange{Content: state.PlanContent{Name: "防台", Steps: []state.Step{step}}})
	run := d.Do(command.PlanStart, state.RunChange{ID: plan, Level: 4})
	d.Do(command.StepProgress, state.StepChange{Run: run, N: 1})
	d.Do(command.StepProgress, state.StepChange{Run: run, N: 1, Outcome: &outcome})
	return run
}

func TestAFailedStepIsAnItemUntilItIsRepeated(t *testing.T) {
	c := newCounty(t)
	d := c.above
	run := d.startPlan(state.Step{Level: 4, Kind: state.MessageStep, Title: "泄洪",
		To: []string{"村民1"}, Text: "泄洪"},
		state.StepOutcome{Reason: "nobody"})
	if p := c.wantOnly(d, queue.Unconfirmed); p.Who != "防台" || p.Words != "泄洪" || c.items(d)[0].ID != run {
		t.Errorf("the step is %+v", p)
	}
	d.Do(command.StepAdd, state.StepChange{Run: run, N: 1})
	c.wantEmpty(d)
}

func TestAFailedStepAtTheEndOfAResponseNeedsADispatcher(t *testing.T) {
	d := newCounty(t).above
	failed := func(level uint8) state.RunStep {
		return state.RunStep{N: 1, State: state.StepFailed, Step: state.Step{Level: level, Kind: state.MessageStep}}
	}
	reader, ended := delivery.NewReader(d.State(), delivery.Live{}), state.PlanRun{Level: 4, Ended: 1}
	for level, want := range map[uint8]delivery.Trouble{state.AtEnd: delivery.StepFailed, 4: ""} {
		s, isListed, err := reader.StepWithTrouble(failed(level), ended, nil)
		if err != nil || s.Trouble != want || isListed != (want != "") {
			t.Errorf("a step of level %d is %+v, listed %t: %v", level, s, isListed, err)
		}
	}
}

func TestATaskIsAnItemFromItsDeadlineUntilItIsAnswered(t *testing.T) {
	c := newCounty(t)
	d := c.above
	run := d.startPlan(state.Step{Level: 4, Kind: state.TaskStep, Title: "巡堤",
		To: []string{"值班员"}, Text: "巡堤", Within: 60},
		state.StepOutcome{Asked: []state.Asked{{Number: d.dispatcher(), Name: "值班员"}}})
	c.run(61 * time.Second)
	c.wantOnly(d, queue.Overdue)
	d.Do(command.StepAnswer, state.StepChange{Run: run, N: 1, Who: d.dispatcher(), Text: "正常"})
	c.wantEmpty(d)
}
