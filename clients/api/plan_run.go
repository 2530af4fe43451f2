package api

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func (s *planRoutes) listRuns(r *http.Request) (page[state.PlanRun], error) {
	if q := (query{r: r}); !q.flag("open") {
		return listSpan(s, r, (*state.View).PlanRuns, func(x state.PlanRun) fusion.ID { return x.ID })
	}
	open, err := view(s, (*state.View).OpenRuns)
	return pageOf(open), err
}

func pathIndex(r *http.Request, name string) (int, error) {
	n, err := strconv.ParseUint(r.PathValue(name), 10, 16)
	if err != nil {
		return 0, bad("bad_number", "%q is no number", r.PathValue(name))
	}
	return int(n), nil
}

func (s *planRoutes) skipStep(r *http.Request, run fusion.ID, q noteBody) (empty, error) {
	n, err := pathIndex(r, "step")
	if err != nil {
		return empty{}, err
	}
	return s.do(r, command.StepSkip, state.StepChange{Run: run, N: n, Text: q.Note})
}

func (s *planRoutes) repeatStep(r *http.Request, run fusion.ID) (empty, error) {
	n, pathErr := pathIndex(r, "step")
	request, err := s.requestID(r)
	if err := cmp.Or(pathErr, err); err != nil {
		return empty{}, err
	}
	return empty{}, s.runs.RepeatStep(r.Context(), actorOf(r), request, run, n)
}

// answerStep reports a task as done. People answer for themselves. A dispatcher may also enter the answer
// of somebody else, named in q.Who.
func (s *planRoutes) answerStep(r *http.Request, run fusion.ID, q wire.TaskAnswer) (empty, error) {
	vis := &visibility{Actor: actorOf(r)}
	n, err := pathIndex(r, "step")
	if err != nil {
		return empty{}, err
	}
	if q.Who == 0 { // the caller answers for its own unit or position
		step, _ := view(s, func(v *state.View) (state.RunStep, error) { return v.RunStep(run, n) })
		q.Who = awaitedNumber(vis, step)
		if q.Who == 0 {
			q.Who = vis.Unit.Number // no answer is due: let the record refuse it with the exact reason
		}
	}
	if !vis.IsOwn(q.Who) {
		if err := vis.Need(identity.Plans); err != nil {
			return empty{}, err
		}
	}
	return s.do(r, command.StepAnswer, state.StepChange{Run: run, N: n, Who: q.Who, Text: q.Text})
}

func seesStep(vis *visibility, x state.RunStep) bool {
	return vis.SeesAll() || (isOwnTask(vis, x) && !vis.Unit.SelfNamed)
}

// isOwnTask reports whether a step is a task for the caller or its position.
func isOwnTask(vis *visibility, step state.RunStep) bool {
	return step.Step.Kind == state.TaskStep &&
		slices.ContainsFunc(step.Result.Asked, func(a state.Asked) bool { return vis.IsOwn(a.Number) })
}

// awaitedNumber returns the caller's unit or position if a task still waits for its answer, or 0.
func awaitedNumber(vis *visibility, step state.RunStep) fusion.Number {
	for _, a := range step.Result.Asked {
		if step.State == state.StepAsked && a.Answered == 0 && vis.IsOwn(a.Number) {
			return a.Number
		}
	}
	return 0
}

// listTasks lists the tasks of running plans that wait for the caller.
func (s *planRoutes) listTasks(r *http.Request) (page[state.RunStep], error) {
	vis := &visibility{Actor: actorOf(r)}
	tasks, err := view(s, func(v *state.View) (tasks []state.RunStep, err error) {
		runs, err := v.OpenRuns()
		for _, run := range runs {
			steps, err := v.RunSteps(run.ID)
			if err != nil {
				return nil, err
			}
			for _, x := range dispatch.Filter(steps, func(x state.RunStep) bool { return awaitedNumber(vis, x) != 0 }) {
				tasks = append(tasks, ownAnswers(vis, x))
			}
		}
		return tasks, err
	})
	return pageOf(tasks), err
}

func (s *planRoutes) reviewRun(_ *http.Request, id fusion.ID) (plan.Review, error) {
	return view(s, func(v *state.View) (plan.Review, error) { return plan.ReviewRun(v, id, state.MillisOf(s.now())) })
}

func (s *planRoutes) endRunWithNote(r *http.Request, request, run fusion.ID, q noteBody) (wire.RunInfo, error) {
	return s.runs.End(r.Context(), actorOf(r), request, run, q.Note)
}
