package night

import (
	"fmt"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state"
)

// plan writes a plan and starts it. Each of the plan's steps is tracked as an action of its own, with a
// tag in its text by which the simulated devices recognise it.
func (n *night) plan() error {
	s := n.anySite()
	if s == n.exerciseSite() {
		s = n.county() // a running plan would keep that site from beginning its exercise
	}
	const level = 4 // IV, the lowest response level
	from, plan, run := s.withRole(dispatcher), sdk.NewID(), sdk.NewID()
	content := state.PlanContent{Name: fmt.Sprint("防汛预案", n.serial)}
	var actions []Action
	for _, kind := range []state.StepKind{state.MessageStep, state.TaskStep, state.CallStep} {
		tag, people := n.newTag(), n.dutyHoldersPlusOne(s)
		if kind == state.MessageStep && s.hasPlan {
			// From a site's second plan on, the message goes only to reachable people, so that one step succeeds.
			people = s.present(warden, office, villager)
		}
		step := state.Step{Level: level, Kind: kind, Title: tag + " 响应", Text: tag + " 启动响应"}
		for _, p := range people {
			step.To = append(step.To, p.name)
		}
		if kind != state.MessageStep {
			step.Within = 600 // seconds
		}
		content.Steps = append(content.Steps, step)
		what := fmt.Sprintf("starts a plan whose step is a %s", kind)
		actions = append(actions, Action{Tag: tag, What: what, Meant: recipients(tag, from, people)})
	}
	if err := n.post(from, plan, "/plans", wire.PlanRequest{Content: content}, nil); err != nil {
		return err
	}
	if err := n.post(from, run, "/plan-runs", wire.RunRequest{Plan: plan, Level: level}, nil); err != nil {
		return err
	}
	s.hasPlan = true
	for i, a := range actions {
		n.trackAction(from, a, func(l *Look) error { return n.readStep(l, from, run, i+1) }, stepView(run, i+1))
	}
	return nil
}
