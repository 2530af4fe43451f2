package sdk

import (
	"bytes"
	"context"
	"fmt"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/state"
)

// ImportPlan saves the file of a plan (预案) as a new plan.
func (c *Client) ImportPlan(ctx context.Context, id fusion.ID, file []byte) (state.Plan, error) {
	content, err := call[state.PlanContent](ctx, c, request{
		method: "POST", path: v1 + "/plans/read", body: bytes.NewReader(file), contentType: "application/yaml",
	})
	if err != nil {
		return state.Plan{}, err
	}
	return post[state.Plan](ctx, c, "/plans", id, wire.PlanRequest{Content: content})
}

// CheckPlan lists the names in a plan that mean nobody at the site now.
func (c *Client) CheckPlan(ctx context.Context, p state.PlanContent) ([]wire.PlanGap, error) {
	gaps, err := post[Page[wire.PlanGap]](ctx, c, "/plans/check", NewID(), wire.PlanRequest{Content: p})
	return gaps.Items, err
}

// StartPlan starts a plan. The run gets the given ID.
func (c *Client) StartPlan(ctx context.Context, id fusion.ID, q wire.RunRequest) (wire.RunInfo, error) {
	return post[wire.RunInfo](ctx, c, "/plan-runs", id, q)
}

// PlanRuns lists the runs of plans, the newest first.
func (c *Client) PlanRuns(ctx context.Context, limit int) ([]state.PlanRun, error) {
	return list[state.PlanRun](ctx, c, "/plan-runs", nil, limit)
}

// PlanRun reads a run with its steps.
func (c *Client) PlanRun(ctx context.Context, run fusion.ID) (wire.RunInfo, error) {
	return get[wire.RunInfo](ctx, c, "/plan-runs/"+run.String(), nil)
}

// SetLevel raises or lowers the level of a run.
func (c *Client) SetLevel(ctx context.Context, id, run fusion.ID, level uint8) (wire.RunInfo, error) {
	return post[wire.RunInfo](ctx, c, "/plan-runs/"+run.String()+"/level", id, wire.RunRequest{Level: level})
}

// EndRun ends a run.
func (c *Client) EndRun(ctx context.Context, id, run fusion.ID) (wire.RunInfo, error) {
	return post[wire.RunInfo](ctx, c, "/plan-runs/"+run.String()+"/end", id, nil)
}

// RepeatStep does a step again, as a new step.
func (c *Client) RepeatStep(ctx context.Context, id, run fusion.ID, n int) error {
	return c.do(ctx, request{
		method: "POST", path: fmt.Sprintf("%s/plan-runs/%s/steps/%d/repeat", v1, run, n), idempotencyKey: id,
	}, nil)
}

// Tasks lists the tasks that wait for the caller.
func (c *Client) Tasks(ctx context.Context) ([]state.RunStep, error) {
	return list[state.RunStep](ctx, c, "/tasks", nil, noLimit)
}

// AnswerTask reports a task as done.
func (c *Client) AnswerTask(ctx context.Context, run fusion.ID, n int, a wire.TaskAnswer) error {
	return c.do(ctx, request{
		method: "POST", path: fmt.Sprintf("%s/plan-runs/%s/steps/%d/answer", v1, run, n), body: a,
		idempotencyKey: NewID(),
	}, nil)
}

// ReviewRun tells how a run went.
func (c *Client) ReviewRun(ctx context.Context, run fusion.ID) (plan.Review, error) {
	return get[plan.Review](ctx, c, "/plan-runs/"+run.String()+"/review", nil)
}

// ExerciseGateways lists the gateways that may take part in an exercise.
func (c *Client) ExerciseGateways(ctx context.Context) ([]wire.ExerciseGateway, error) {
	return list[wire.ExerciseGateway](ctx, c, "/exercises/gateways", nil, noLimit)
}

// BeginExercise begins an exercise (演练). It gets the given ID.
func (c *Client) BeginExercise(ctx context.Context, id fusion.ID, q wire.ExerciseRequest) (state.Exercise, error) {
	return post[state.Exercise](ctx, c, "/exercises", id, q)
}

// EndExercise ends an exercise with its runs.
func (c *Client) EndExercise(ctx context.Context, id fusion.ID) error {
	return c.do(ctx, request{method: "POST", path: v1 + "/exercises/" + id.String() + "/end", idempotencyKey: NewID()}, nil)
}

// Injects lists the events of a scenario. Only the exercise's director gets them.
func (c *Client) Injects(ctx context.Context, exercise fusion.ID) ([]state.Inject, error) {
	return list[state.Inject](ctx, c, "/exercises/"+exercise.String()+"/injects", nil, noLimit)
}

// ReviewExercise tells how an exercise went.
func (c *Client) ReviewExercise(ctx context.Context, id fusion.ID) (plan.Review, error) {
	return get[plan.Review](ctx, c, "/exercises/"+id.String()+"/review", nil)
}
