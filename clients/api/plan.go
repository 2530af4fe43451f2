package api

import (
	"fmt"
	"io"
	"mime"
	"net/http"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/command"
	"github.com/guantong-net/guantong/fusion/identity"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/typed"
)

// plans are the routes of plans (预案) and their runs. Callers who may see everything read them.
func (s *Server) plans() []route {
	v1, write, read := "/api/v1", identity.Plans, identity.ReplayAll
	return []route{
		{method: "GET", path: v1 + "/plans", guard: settled, right: read, serve: listOf(s, (*state.View).Plans, nil, nil)},
		{method: "POST", path: v1 + "/plans", guard: settled, right: write, limit: plan.MaxFile, serve: withKey(s, s.addPlan)},
		{method: "POST", path: v1 + "/plans/read", guard: settled, right: write, limit: plan.MaxFile, serve: answer(readPlan)},
		{method: "POST", path: v1 + "/plans/check", guard: settled, right: write, limit: plan.MaxFile, serve: withBody(s.checkPlan)},
		{method: "GET", path: v1 + "/plans/example", guard: settled, right: write, serve: example("防台风应急预案.yaml", plan.Typhoon)},
		{method: "GET", path: v1 + "/plans/{id}", guard: settled, right: read, serve: answer(func(r *http.Request) (any, error) { return s.chosenPlan(r) })},
		{method: "PUT", path: v1 + "/plans/{id}", guard: settled, right: write, limit: plan.MaxFile, serve: withIDBody(s.putPlan)},
		{method: "DELETE", path: v1 + "/plans/{id}", guard: settled, right: write, serve: s.byID(command.PlanDelete)},
		{method: "GET", path: v1 + "/plans/{id}/versions", guard: settled, right: read, serve: withID(s.listPlanVersions)},
		{method: "GET", path: v1 + "/plans/{id}/file", guard: settled, right: identity.Export, serve: s.planFile},

		{method: "GET", path: v1 + "/plan-runs", guard: settled, right: read, serve: answer(s.listRuns)},
		{method: "POST", path: v1 + "/plan-runs", guard: settled, right: write, limit: 8 << 10, serve: withKey(s, s.startPlan)},
		{method: "GET", path: v1 + "/plan-runs/{id}", guard: settled, right: read, serve: withID(s.getRun)},
		{method: "POST", path: v1 + "/plan-runs/{id}/level", guard: settled, right: write, limit: 8 << 10, serve: withIDBody(s.setRunLevel)},
		{method: "POST", path: v1 + "/plan-runs/{id}/end", guard: settled, right: write, limit: 8 << 10, serve: withIDBody(s.endRun)},
		{method: "POST", path: v1 + "/plan-runs/{id}/steps", guard: settled, right: write, serve: withIDBody(s.addStep)},
		{method: "POST", path: v1 + "/plan-runs/{id}/steps/{step}/skip", guard: settled, right: write, limit: 8 << 10, serve: withIDBody(s.skipStep)},
		{method: "POST", path: v1 + "/plan-runs/{id}/steps/{step}/repeat", guard: settled, right: write, limit: 1 << 10, serve: withID(s.repeatStep)},
		{method: "POST", path: v1 + "/plan-runs/{id}/steps/{step}/answer", guard: settled, limit: 8 << 10, serve: withIDBody(s.answerStep)},
		{method: "GET", path: v1 + "/plan-runs/{id}/review", guard: settled, right: read, serve: s.reviewAsJSON(s.reviewRun)},
		{method: "GET", path: v1 + "/plan-runs/{id}/review/file", guard: settled, right: identity.Export, serve: s.reviewAsFile(s.reviewRun)},
		{method: "GET", path: v1 + "/tasks", guard: settled, serve: answer(s.listTasks)},
	}
}

func (s *Server) addPlan(r *http.Request, id fusion.ID, q wire.PlanRequest) (any, error) {
	if err := plan.Check(q.Content); err != nil {
		return nil, err
	}
	if _, err := s.propose(r.Context(), callerOf(r), id, command.PlanSet, state.PlanChange{Content: q.Content}); err != nil {
		return nil, err
	}
	return object(s, (*state.View).Plan, id)
}

func (s *Server) putPlan(r *http.Request, id fusion.ID, q wire.PlanRequest) (any, error) {
	if err := plan.Check(q.Content); err != nil {
		return nil, err
	}
	return set(s, r, command.PlanSet, state.PlanChange{ID: id, Version: q.Version, Content: q.Content}, (*state.View).Plan, id)
}

// readPlan reads the file of a plan, and saves nothing: people look at it first.
func readPlan(r *http.Request) (any, error) {
	file, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, readError(err)
	}
	return plan.Read(file)
}

// checkPlan lists the names in a plan that mean nobody at this site now.
func (s *Server) checkPlan(r *http.Request, q wire.PlanRequest) (any, error) {
	if err := plan.Check(q.Content); err != nil {
		return nil, err
	}
	missing, err := view(s, func(v *state.View) ([][]string, error) {
		names, err := plan.NamesOf(v, q.Content.Roles)
		return names.Unknown(q.Content.Steps), err
	})
	if err != nil {
		return nil, err
	}
	var gaps []wire.PlanGap
	for i, step := range q.Content.Steps {
		if step.Kind == state.CamerasStep {
			_, missing[i] = s.camerasNamed(q.Content.Roles, step.To)
		}
		if len(missing[i]) > 0 {
			gaps = append(gaps, wire.PlanGap{Step: i + 1, Missing: missing[i]})
		}
	}
	return pageOf(gaps), nil
}

// chosenPlan reads the plan in the path: its newest version, or the one in the query.
func (s *Server) chosenPlan(r *http.Request) (state.Plan, error) {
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

func (s *Server) listPlanVersions(_ *http.Request, id fusion.ID) (any, error) {
	all, err := view(s, func(v *state.View) ([]state.Plan, error) { return v.PlanVersions(id) })
	var list []wire.PlanVersion
	for _, p := range slices.Backward(all) {
		list = append(list, wire.PlanVersion{Version: p.Version, Name: p.Content.Name, By: p.By, At: p.At, Steps: len(p.Content.Steps)})
	}
	return pageOf(list), err
}

func (s *Server) planFile(w http.ResponseWriter, r *http.Request) error {
	p, err := s.chosenPlan(r)
	if err != nil {
		return err
	}
	file, err := plan.Write(p.Content)
	if err != nil {
		return err
	}
	s.audit.did(callerOf(r), "plan.export", p.ID.String(), "")
	asDownload(w, "application/yaml", fmt.Sprintf("%s-v%d.yaml", p.Content.Name, p.Version))
	_, _ = w.Write(file) // an error means that the client has gone
	return nil
}

// example serves a file to start from.
func example(name, text string) serveFunc {
	return func(w http.ResponseWriter, _ *http.Request) error {
		asDownload(w, "application/yaml", name)
		_, _ = io.WriteString(w, text)
		return nil
	}
}

// asDownload sets the headers of a text file that the browser saves.
func asDownload(w http.ResponseWriter, kind, name string) {
	w.Header().Set("Content-Type", kind+"; charset=utf-8")
	w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": typed.FileName(name, state.MaxFileName)}))
}
