package plans

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Subject declares plans and their runs.
func Subject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.PlanSet:    apply.OnCommand[state.PlanChange]{Run: setPlan, Audit: "plan.set"},
			command.PlanDelete: apply.OnCommand[state.IDKey]{Run: deletePlan, Audit: "plan.delete"},
			command.PlanStart: apply.OnCommand[state.RunChange]{
				Run: startPlan, Audit: "plan.start", Reserve: apply.UseWholeReserve,
				UsesNew: runChangeUsesNew, Class: apply.Holdable,
			},
			command.RunLevel: apply.OnCommand[state.RunChange]{
				Run: setRunLevel, Audit: "plan.level", Reserve: apply.UseWholeReserve,
				UsesNew: runChangeUsesNew, Class: apply.Holdable,
			},
			command.StepAdd: apply.OnCommand[state.StepChange]{
				Run: addStep, Audit: "step.add", UsesNew: stepChangeUsesNew, Class: apply.Holdable,
			},
			command.StepSkip: apply.OnCommand[state.StepChange]{
				Run: skipStep, Audit: "step.skip", UsesNew: stepChangeUsesNew, Class: apply.Holdable,
			},
			command.StepProgress: apply.OnCommand[state.StepChange]{
				Run: progressStep, Class: apply.FollowUp, Reserve: apply.UseWholeReserve,
				UsesNew: stepChangeUsesNew,
			},
			command.StepAnswer: apply.OnCommand[state.StepChange]{
				Run: answerStep, Audit: "step.answer", UsesNew: stepChangeUsesNew, Class: apply.Holdable,
			},
		},
		Events: apply.Events{
			"plan":      apply.EventOf[state.Plan],
			"plan_run":  apply.EventOf[state.PlanRun],
			"plan_step": apply.EventOf[state.RunStep],
		},
		Retention: apply.RetainBy(apply.MessageAge, retainRuns, runsBefore),
		Hooks: func(on *apply.Hooks) {
			on.ExerciseEnding.Do(abortRuns)
		},
	}
}

// SignoffSubject declares the requests for a second person's sign-off (签发). See fusion/plan/DESIGN.md.
func SignoffSubject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.SignoffAsk: apply.OnCommand[state.Signoff]{
				Run: askSignoff, Audit: "signoff.ask", Reserve: apply.UseWholeReserve,
				Files: signoffHashes, Class: apply.Holdable,
				UsesNew: func(x state.Signoff) bool { return runChangeUsesNew(*cmp.Or(x.Level, &state.RunChange{})) },
			},
			command.SignoffSign:     onDecision("signoff.sign", signSignoff),
			command.SignoffReject:   onDecision("signoff.reject", rejectSignoff),
			command.SignoffOverride: onDecision("signoff.override", overrideSignoff),
			command.SignoffWithdraw: onDecision("signoff.withdraw", withdrawSignoff),
		},
		Events: apply.Events{"signoff": apply.EventOf[state.Signoff]},
		Holder: apply.Holds[state.Signoff]{Key: state.SignoffKey, Files: func(x state.Signoff) ([]string, state.FileWorth) {
			return signoffHashes(x), state.FileWorth{Urgent: true, Keep: true, At: x.At}
		}},
		Hooks: func(on *apply.Hooks) {
			on.ExerciseEnding.Do(withdrawExerciseSignoffs)
		},
	}
}
