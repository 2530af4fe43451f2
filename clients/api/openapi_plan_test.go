package api

import (
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/state"
)

func planOperations() map[string]operation {
	yaml, csv := media("application/yaml"), media("text/csv")
	return map[string]operation{
		"GET /plans":               {"The newest version of each plan.", nil, list{state.Plan{}}, ""},
		"POST /plans":              {"Save a new plan.", wire.PlanRequest{}, state.Plan{}, ""},
		"POST /plans/read":         {"Read the file of a plan. Nothing is saved.", yaml, state.PlanContent{}, ""},
		"POST /plans/check":        {"The names in a plan that mean nobody at this site now.", wire.PlanRequest{}, list{wire.PlanGap{}}, ""},
		"GET /plans/example":       {"The file of a typhoon plan to start from.", nil, yaml, ""},
		"GET /plans/{id}":          {"A plan: its newest version, or an earlier one.", nil, state.Plan{}, "version"},
		"PUT /plans/{id}":          {"Save a plan as a new version. Its runs keep the one that they began with.", wire.PlanRequest{}, state.Plan{}, ""},
		"DELETE /plans/{id}":       {"Delete a plan with its versions. Its runs go on.", nil, nil, ""},
		"GET /plans/{id}/versions": {"The versions of a plan, the newest first.", nil, list{wire.PlanVersion{}}, ""},
		"GET /plans/{id}/file":     {"A plan as a file.", nil, yaml, "version"},

		"GET /plan-runs":                           {"Runs of plans, the newest first; open=1: those that haven't ended.", nil, list{state.PlanRun{}}, "open from to limit cursor"},
		"POST /plan-runs":                          {"Start a plan at a level. Its steps run with the caller's rights.", wire.RunRequest{}, wire.RunInfo{}, ""},
		"GET /plan-runs/{id}":                      {"A run with its steps.", nil, wire.RunInfo{}, ""},
		"POST /plan-runs/{id}/level":               {"Raise or lower the level of a run.", wire.RunRequest{}, wire.RunInfo{}, ""},
		"POST /plan-runs/{id}/end":                 {"End a run, and do the steps of its end.", noteBody{}, wire.RunInfo{}, ""},
		"POST /plan-runs/{id}/steps":               {"Add a step to a run, at its present level.", state.Step{}, nil, ""},
		"POST /plan-runs/{id}/steps/{step}/skip":   {"Give up a step that waits, has failed, or lacks answers.", noteBody{}, nil, ""},
		"POST /plan-runs/{id}/steps/{step}/repeat": {"Do a step again, as a new step with the caller's rights.", nil, nil, ""},
		"POST /plan-runs/{id}/steps/{step}/answer": {"Report a task as done. Answering for somebody else needs the right plans.", wire.TaskAnswer{}, nil, ""},
		"GET /plan-runs/{id}/review":               {"The time of each step, who was late, and what failed.", nil, plan.Review{}, ""},
		"GET /plan-runs/{id}/review/file":          {"The review of a run as a table.", nil, csv, ""},
		"GET /tasks":                               {"The tasks of running plans that wait for the caller.", nil, list{state.RunStep{}}, ""},

		"GET /exercises": {"Exercises, the newest first.", nil, list{state.Exercise{}}, "from to limit cursor"},
		"POST /exercises": {"Begin an exercise. With a scenario it is double-blind, and the caller is its " +
			"director.", wire.ExerciseRequest{}, state.Exercise{}, ""},
		"GET /exercises/gateways": {"The gateways that may take part in an exercise.", nil, list{wire.ExerciseGateway{}}, ""},
		"GET /exercises/example":  {"The file of a scenario to start from.", nil, yaml, ""},
		"POST /exercises/{id}/end": {"End an exercise with its runs, warnings, orders and " +
			"scripted alerts.", nil, nil, ""},
		"POST /alerts/{id}/real": {"Declare an alert with an exercise's mark real. A new alert " +
			"without the mark takes its place; its ID is the Idempotency-Key.", nil, nil, ""},
		"GET /exercises/{id}/injects":                {"The events of the scenario with their times, for the director only.", nil, list{state.Inject{}}, ""},
		"POST /exercises/{id}/injects/{inject}/play": {"Play an event now; for the director only.", nil, nil, ""},
		"POST /exercises/{id}/injects/{inject}/drop": {"Leave an event out; for the director only.", nil, nil, ""},
		"GET /exercises/{id}/review":                 {"The review of an exercise. Others than the director see its events after the end.", nil, plan.Review{}, ""},
		"GET /exercises/{id}/review/file":            {"The review of an exercise as a table.", nil, csv, ""},
	}
}
