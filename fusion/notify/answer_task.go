package notify

import (
	"cmp"
	"context"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// A plan's task reaches somebody without a page as the text of a call list. Their reply is then the task's answer.

// maxTaskAnswer leaves room for the mark within what the record takes, in octets.
const maxTaskAnswer = 540

// answerTask records a text as the answer to a task, if that task was the last thing that its writer was sent. A bare
// "received" answers nothing, and a call for help doesn't say that the task is done.
func (s *Sender) answerTask(ctx context.Context, number, text string, r textReply) error {
	if r.Bare || r.Distress || state.Blank(text) {
		return nil
	}
	units := s.Owners(number)
	answers, err := state.Look(s.deps.Record, func(v *state.View) (answers []state.StepChange, _ error) {
		for _, unit := range units {
			recent, err1 := recentNoticesOf(v, unit, s.deps.Now())
			texts, err2 := textsTo(v, unit, recent)
			if err := cmp.Or(err1, err2); err != nil {
				return nil, err
			}
			if u, _ := v.Unit(unit); u.Revoked || len(texts) == 0 || !texts[0].answeredBy(r) {
				continue
			}
			if task, found, err := openTaskOf(v, texts[0].notice, unit); err != nil {
				return nil, err
			} else if found {
				answers = append(answers, state.StepChange{Run: task.Run, N: task.N, Who: unit,
					Text: "【短信 未鉴权】" + fusion.Shorten(stripControls(text), maxTaskAnswer)}) // "SMS, not verified"
			}
		}
		return answers, nil
	})
	for _, x := range answers {
		refusal := s.deps.Record.WriteOrHold(ctx, command.StepAnswer, s.deps.NewID(), x)
		if refusal != nil && fusion.FaultOf(refusal) != fusion.Conflict { // a dispatcher has just entered an answer
			err = cmp.Or(err, refusal)
		}
	}
	return err
}

// openTaskOf finds the task that a call list brings, if it still waits for a person's answer.
func openTaskOf(v *state.View, list state.Notice, unit fusion.Number) (_ state.RunStep, found bool, _ error) {
	if list.Kind != state.CallList {
		return state.RunStep{}, false, nil
	}
	waits := func(a state.Asked) bool { return a.Number == unit && a.Answered == 0 }
	for run, err := range v.PlanRunsIn(0, list.At+1) {
		steps, stepsErr := v.RunSteps(run.ID)
		if err := cmp.Or(err, stepsErr); err != nil {
			return state.RunStep{}, false, err
		}
		if i := slices.IndexFunc(steps, func(x state.RunStep) bool { return x.Result.Notice == list.ID }); i >= 0 {
			x := steps[i]
			return x, x.Step.Kind == state.TaskStep && x.State == state.StepAsked && slices.ContainsFunc(x.Result.Asked, waits), nil
		}
	}
	return state.RunStep{}, false, nil
}
