package api

import (
	"fmt"
	"io"
	"mime"
	"net/http"
	"slices"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/dispatch/plans"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/plan/planfile"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// planRoutes serves plans (预案) and their runs. Callers who may see everything read them.
type planRoutes struct {
	base
	plans   *dutyroom.Plans
	runs    *dutyroom.Runs
	reviews *reviews
	steps   *plans.Steps
}

func (s *planRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /plans", handler: listOf(s, (*state.View).Plans, nil, nil), right: identity.ReplayAll,
				summary: "The newest version of each plan."},
			{pattern: "POST /plans",
				handler: withKey(s, asActor2(s.plans.Add)),
				right:   identity.Plans, limit: planfile.MaxFile,
				summary: "Save a new plan."},
			{pattern: "POST /plans/read", handler: upload("application/yaml", answer(readPlan)),
				right: identity.Plans, limit: planfile.MaxFile,
				summary: "Read the file of a plan. Nothing is saved."},
			{pattern: "POST /plans/check", handler: withBody(s.checkPlan), right: identity.Plans, limit: planfile.MaxFile,
				summary: "The names in a plan that match nobody at this site now."},
			{pattern: "GET /plans/example", handler: example("防台风应急预案.yaml", planfile.Typhoon),
				right:   identity.Plans,
				summary: "The file of a typhoon plan to start from."},
			{pattern: "GET /plans/{id}", handler: answer(s.chosenPlan), right: identity.ReplayAll, query: "version",
				summary: "A plan: its newest version, or an earlier one."},
			{pattern: "PUT /plans/{id}",
				handler: withIDBody(asRequest2(s, s.plans.Change)),
				right:   identity.Plans, limit: planfile.MaxFile,
				summary: "Save a plan as a new version. Its runs keep the one that they began with."},
			{pattern: "DELETE /plans/{id}", handler: s.byID(command.PlanDelete), right: identity.Plans,
				summary: "Delete a plan with its versions. Its runs go on."},
			{pattern: "GET /plans/{id}/versions", handler: withID(s.listPlanVersions), right: identity.ReplayAll,
				summary: "The versions of a plan, the newest first."},
			{pattern: "GET /plans/{id}/file", handler: download("application/yaml", s.planFile),
				right: identity.Export, query: "version",
				summary: "A plan as a file."},
			{pattern: "GET /notices/{id}/proposals", handler: withID(s.listProposals), right: identity.ReplayAll,
				summary: "The plans and response levels whose triggers name a warning's hazard and colour."},
			{pattern: "GET /plan-runs", handler: answer(s.listRuns),
				right: identity.ReplayAll, query: "open from to limit cursor",
				summary: "Runs of plans, the newest first. `open=1` gives those that haven't ended."},
			{pattern: "POST /plan-runs",
				handler: withKey(s, asActor2(s.runs.Start)),
				right:   identity.Plans, limit: 8 << 10,
				summary: "Start a plan at a level. Its steps run with the caller's rights."},
			{pattern: "GET /plan-runs/{id}", handler: withID(asActor1(s.runs.Get)), right: identity.ReplayAll,
				summary: "A run with its steps."},
			{pattern: "POST /plan-runs/{id}/level", handler: withIDBody(asRequest2(s, s.runs.SetLevel)),
				right: identity.Plans, limit: 8 << 10,
				summary: "Raise or lower the level of a run."},
			{pattern: "POST /plan-runs/{id}/end", handler: withKeyAndID(s, s.endRunWithNote), right: identity.Plans,
				limit:   8 << 10,
				summary: "End a run, and do its closing steps."},
			{pattern: "POST /plan-runs/{id}/steps",
				handler: withIDBody(asRequest2(s, noReply3(s.runs.AddStep))),
				right:   identity.Plans,
				summary: "Add a step to a run, at its present level."},
			{pattern: "POST /plan-runs/{id}/steps/{step}/skip", handler: withIDBody(s.skipStep),
				right: identity.Plans, limit: 8 << 10,
				summary: "Skip a step that is waiting, has failed, or lacks answers."},
			{pattern: "POST /plan-runs/{id}/steps/{step}/repeat", handler: withID(s.repeatStep),
				right: identity.Plans, limit: 1 << 10,
				summary: "Do a step again, as a new step with the caller's rights."},
			{pattern: "POST /plan-runs/{id}/steps/{step}/answer", handler: withIDBody(s.answerStep), limit: 8 << 10,
				summary: "Report a task as done. Answering for somebody else needs the right `plans`."},
			{pattern: "GET /plan-runs/{id}/review", handler: s.reviews.asJSON(s.reviewRun), right: identity.ReplayAll,
				summary: "The review of a run: the time of each step, who was late, and what failed."},
			{pattern: "GET /plan-runs/{id}/review/file", handler: s.reviews.asFile(s.reviewRun), right: identity.Export,
				summary: "The review of a run as a table."},
			{pattern: "GET /tasks", handler: answer(s.listTasks),
				summary: "The tasks of running plans that wait for the caller."},
		},
		events: eventRules{
			"plan":      seenBy[state.Plan]((*dispatch.Actor).SeesAll).deletionSeenBy((*dispatch.Actor).SeesAll),
			"plan_run":  seenBy[state.PlanRun]((*dispatch.Actor).SeesAll).deletionSeenBy((*dispatch.Actor).SeesAll),
			"plan_step": seenIf(seesStep),
		},
	}
}

// readPlan reads the file of a plan, and saves nothing: people look at it first.
func readPlan(r *http.Request) (state.PlanContent, error) {
	file, err := io.ReadAll(r.Body)
	if err != nil {
		return state.PlanContent{}, readError(err)
	}
	return planfile.Read(file)
}

// checkPlan lists the names in a plan that match nobody at this site now.
func (s *planRoutes) checkPlan(r *http.Request, q wire.PlanRequest) (page[wire.PlanGap], error) {
	if err := plan.Check(q.Content); err != nil {
		return page[wire.PlanGap]{}, err
	}
	missing, err := view(s, func(v *state.View) ([][]string, error) {
		names, err := plan.NamesOf(v, q.Content.Roles)
		return names.Unknown(q.Content.Steps), err
	})
	if err != nil {
		return page[wire.PlanGap]{}, err
	}
	var gaps []wire.PlanGap
	for i, step := range q.Content.Steps {
		if step.Kind == state.CamerasStep {
			_, missing[i] = s.steps.CamerasNamed(q.Content.Roles, step.To)
		}
		if len(missing[i]) > 0 {
			gaps = append(gaps, wire.PlanGap{Step: i + 1, Missing: missing[i]})
		}
	}
	return pageOf(gaps), nil
}

func (s *planRoutes) listProposals(_ *http.Request, id fusion.ID) (page[plan.Proposal], error) {
	n, err := getObject(s, (*state.View).Notice, id)
	if err != nil {
		return page[plan.Proposal]{}, err
	}
	plans, err := view(s, (*state.View).Plans)
	return pageOf(plan.Propose(plans, n)), err
}

// chosenPlan reads the plan in the path: its newest version, or the one in the query.
func (s *planRoutes) chosenPlan(r *http.Request) (state.Plan, error) {
	q := query{r: r}
	version := int(q.integer("version"))
	id, err := pathID(r, "id")
	return view(s, func(v *state.View) (state.Plan, error) {
		switch {
		case err != nil:
			return state.Plan{}, err
		case q.err != nil:
			return state.Plan{}, q.err
		case version == 0:
			return v.Plan(id)
		}
		return v.PlanVersion(id, version)
	})
}

func (s *planRoutes) listPlanVersions(_ *http.Request, id fusion.ID) (page[wire.PlanVersion], error) {
	all, err := view(s, func(v *state.View) ([]state.Plan, error) { return v.PlanVersions(id) })
	var list []wire.PlanVersion
	for _, p := range slices.Backward(all) {
		list = append(list, wire.PlanVersion{Version: p.Version, Name: p.Content.Name, By: p.By, At: p.At, Steps: len(p.Content.Steps)})
	}
	return pageOf(list), err
}

func (s *planRoutes) planFile(w http.ResponseWriter, r *http.Request) error {
	p, err := s.chosenPlan(r)
	if err != nil {
		return err
	}
	file, err := planfile.Write(p.Content)
	if err != nil {
		return err
	}
	s.audit.Action(actorOf(r), "plan.export", p.ID.String(), "")
	asDownload(w, "application/yaml", fmt.Sprintf("%s-v%d.yaml", p.Content.Name, p.Version))
	_, _ = w.Write(file) // an error means that the client has gone
	return nil
}

// example serves a file to start from.
func example(name, text string) handler {
	return download("application/yaml", func(w http.ResponseWriter, _ *http.Request) error {
		asDownload(w, "application/yaml", name)
		_, _ = io.WriteString(w, text)
		return nil
	})
}

// asDownload sets the headers of a text file that the browser saves.
func asDownload(w http.ResponseWriter, kind, name string) {
	w.Header().Set("Content-Type", kind+"; charset=utf-8")
	w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": input.FileName(name, state.MaxFileName)}))
}
