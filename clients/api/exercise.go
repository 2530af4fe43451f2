package api

import (
	"cmp"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/command"
	"github.com/guantong-net/guantong/fusion/identity"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/typed"
)

// PushGateway is the name by which push messages to phones take part in an exercise.
const PushGateway = "push"

// exerciseMinutes is how long an exercise lasts by default. A forgotten exercise must not keep the gateways
// closed for ever.
const exerciseMinutes = 240

// exercises are the routes of exercises (演练).
func (s *Server) exercises() []route {
	v1, write, read := "/api/v1", identity.Exercise, identity.ReplayAll
	return []route{
		{method: "GET", path: v1 + "/exercises", guard: settled, right: read, serve: answer(s.listExercises)},
		{method: "POST", path: v1 + "/exercises", guard: settled, right: write, limit: 2 * plan.MaxFile, serve: withKey(s, s.beginExercise)},
		{method: "GET", path: v1 + "/exercises/gateways", guard: settled, right: write, serve: answer(s.listWaysOut)},
		{method: "GET", path: v1 + "/exercises/example", guard: settled, right: write, serve: example("双盲演练脚本.yaml", plan.ExampleScenario)},
		{method: "POST", path: v1 + "/exercises/{id}/end", guard: settled, right: write, limit: 1 << 10, serve: s.byID(command.ExerciseEnd)},
		{method: "POST", path: v1 + "/alerts/{id}/real", guard: settled, right: write, limit: 1 << 10, serve: s.byID(command.AlertReal)},
		{method: "GET", path: v1 + "/exercises/{id}/injects", guard: settled, right: write, serve: withID(s.listInjects)},
		{method: "POST", path: v1 + "/exercises/{id}/injects/{inject}/play", guard: settled, right: write, limit: 1 << 10, serve: s.changeInject(false)},
		{method: "POST", path: v1 + "/exercises/{id}/injects/{inject}/drop", guard: settled, right: write, limit: 1 << 10, serve: s.changeInject(true)},
		{method: "GET", path: v1 + "/exercises/{id}/review", guard: settled, right: read, serve: s.reviewAsJSON(s.reviewExercise)},
		{method: "GET", path: v1 + "/exercises/{id}/review/file", guard: settled, right: identity.Export, serve: s.reviewAsFile(s.reviewExercise)},
	}
}

func (s *Server) listExercises(r *http.Request) (any, error) {
	return listSpan(s, r, (*state.View).Exercises, func(x state.Exercise) fusion.ID { return x.ID })
}

// waysOut lists what may take part in an exercise, at any node.
func (s *Server) waysOut() (list []wire.ExerciseGateway) {
	add := func(name, kind string) {
		if !slices.ContainsFunc(list, func(g wire.ExerciseGateway) bool { return g.Name == name }) {
			list = append(list, wire.ExerciseGateway{Name: name, Kind: kind})
		}
	}
	for _, g := range s.d.Gateways() {
		add(g.Name, g.Kind)
	}
	for _, name := range s.cfg.Trunks {
		add(name, "trunk")
	}
	if s.d.Push != nil {
		add(PushGateway, "push")
	}
	return list
}

func (s *Server) listWaysOut(*http.Request) (any, error) { return pageOf(s.waysOut()), nil }

func (s *Server) beginExercise(r *http.Request, id fusion.ID, q wire.ExerciseRequest) (any, error) {
	minutes := cmp.Or(q.Minutes, exerciseMinutes)
	if minutes < 0 || minutes > state.MaxExercise/60 {
		return nil, bad("bad_minutes", "an exercise lasts 1 to %d minutes", state.MaxExercise/60)
	}
	ways := s.waysOut()
	for _, name := range q.Gateways {
		if !slices.ContainsFunc(ways, func(g wire.ExerciseGateway) bool { return g.Name == name }) {
			return nil, fusion.E(fusion.NotFound, "gateway_unknown", "no gateway %.64q", name)
		}
	}
	x := state.ExerciseBeginning{Name: typed.Visible(q.Name), Gateways: q.Gateways, Lasts: minutes * 60}
	var err error
	if x.Injects, err = s.drawScenario(q.Scenario, time.Duration(minutes)*time.Minute); err != nil {
		return nil, err
	}
	if _, err := s.propose(r.Context(), callerOf(r), id, command.ExerciseBegin, x); err != nil {
		return nil, err
	}
	return object(s, (*state.View).Exercise, id)
}

// drawScenario reads a scenario, if there is one, and draws the times of its events.
func (s *Server) drawScenario(file []byte, lasts time.Duration) ([]state.Inject, error) {
	if file == nil {
		return nil, nil
	}
	var seed [32]byte
	if _, err := io.ReadFull(s.d.Rand, seed[:]); err != nil {
		return nil, err
	}
	return view(s, func(v *state.View) ([]state.Inject, error) {
		names, err := plan.NamesOf(v, nil)
		if err != nil {
			return nil, err
		}
		return plan.ReadScenario(file, names, lasts, rand.New(rand.NewChaCha8(seed)))
	})
}

// needDirector refuses everybody but an exercise's director, whether it has a scenario or not.
func (s *Server) needDirector(r *http.Request, id fusion.ID) error {
	x, err := view(s, func(v *state.View) (state.Exercise, error) { return v.Exercise(id) })
	if err == nil && x.Director != callerOf(r).user.Name {
		err = fusion.E(fusion.NotAllowed, "not_the_director", "only %s sees the scenario", x.Director)
	}
	return err
}

func (s *Server) listInjects(r *http.Request, id fusion.ID) (any, error) {
	if err := s.needDirector(r, id); err != nil {
		return nil, err
	}
	list, err := view(s, func(v *state.View) ([]state.Inject, error) { return v.Injects(id) })
	return pageOf(list), err
}

// changeInject lets the director play an inject before its time, or drop it.
func (s *Server) changeInject(drop bool) serveFunc {
	return withID(func(r *http.Request, id fusion.ID) (any, error) {
		n, err := pathCount(r, "inject")
		if err = cmp.Or(s.needDirector(r, id), err); err != nil {
			return nil, err
		}
		return s.do(r, command.InjectPlay, state.InjectChange{Exercise: id, N: n, Drop: drop})
	})
}

// reviewExercise shows others than the director which events were injected only after the end.
func (s *Server) reviewExercise(r *http.Request, id fusion.ID) (plan.Review, error) {
	return view(s, func(v *state.View) (plan.Review, error) {
		x, err := v.Exercise(id)
		if err != nil {
			return plan.Review{}, err
		}
		return plan.ReviewExercise(v, x, x.Ended != 0 || x.Director == callerOf(r).user.Name, state.MillisOf(s.d.Now()))
	})
}
