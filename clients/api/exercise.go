package api

import (
	"cmp"
	"net/http"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/plan/planfile"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// exerciseRoutes serves exercises (演练).
type exerciseRoutes struct {
	base
	exercises *dutyroom.Exercises
	alerts    *dispatch.Alerts
	reviews   *reviews
}

func (s *exerciseRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /exercises", handler: answer(s.listExercises),
				right: identity.ReplayAll, query: "from to limit cursor",
				summary: "Exercises, the newest first."},
			{pattern: "POST /exercises", handler: withKey(s, asActor2(s.exercises.Begin)),
				right: identity.Exercise, limit: 2 * planfile.MaxFile,
				summary: "Begin an exercise. With a scenario it is double-blind, and the caller is its director."},
			{pattern: "GET /exercises/gateways", handler: answer(s.listExerciseGateways), right: identity.Exercise,
				summary: "The gateways that may take part in an exercise."},
			{pattern: "GET /exercises/example", handler: example("双盲演练脚本.yaml", planfile.ExampleScenario),
				right:   identity.Exercise,
				summary: "The file of a scenario to start from."},
			{pattern: "POST /exercises/{id}/end", handler: s.byID(command.ExerciseEnd),
				right: identity.Exercise, limit: 1 << 10,
				summary: "End an exercise with its runs, warnings, orders and scripted alerts."},
			{pattern: "POST /alerts/{id}/real", handler: s.byID(command.AlertReal),
				right: identity.Exercise, limit: 1 << 10,
				summary: "Declare an alert with an exercise's mark real. A new alert without the mark takes its " +
					"place; its ID is the Idempotency-Key."},
			{pattern: "POST /alerts/{id}/play", handler: changeAlert(s, s.alerts.DeclarePlay),
				right: identity.Exercise, limit: 1 << 10,
				summary: "Take an alert as a part of the present exercise, and give it the exercise's mark. Until then " +
					"every alert that isn't scripted is real."},
			{pattern: "GET /exercises/{id}/injects", handler: withID(s.listInjects), right: identity.Exercise,
				summary: "The events of the scenario with their times, for the director only."},
			{pattern: "POST /exercises/{id}/injects/{inject}/play", handler: s.changeInject(false),
				right: identity.Exercise, limit: 1 << 10,
				summary: "Play an event now; for the director only."},
			{pattern: "POST /exercises/{id}/injects/{inject}/drop", handler: s.changeInject(true),
				right: identity.Exercise, limit: 1 << 10,
				summary: "Leave an event out; for the director only."},
			{pattern: "GET /exercises/{id}/review", handler: s.reviews.asJSON(s.reviewExercise),
				right:   identity.ReplayAll,
				summary: "The review of an exercise. Only the director sees the scenario's events before the end."},
			{pattern: "GET /exercises/{id}/review/file", handler: s.reviews.asFile(s.reviewExercise),
				right:   identity.Export,
				summary: "The review of an exercise as a table."},
		},
		events: eventRules{
			"exercise": seenBy[state.Exercise]((*dispatch.Actor).SeesAll).deletionSeenBy((*dispatch.Actor).SeesAll),
		},
	}
}

func (s *exerciseRoutes) listExercises(r *http.Request) (page[state.Exercise], error) {
	return listSpan(s, r, (*state.View).Exercises, func(x state.Exercise) fusion.ID { return x.ID })
}

func (s *exerciseRoutes) listExerciseGateways(*http.Request) (page[wire.ExerciseGateway], error) {
	return pageOf(s.exercises.Gateways()), nil
}

func (s *exerciseRoutes) listInjects(r *http.Request, id fusion.ID) (page[state.Inject], error) {
	if err := s.exercises.NeedDirector(actorOf(r), id); err != nil {
		return page[state.Inject]{}, err
	}
	list, err := view(s, func(v *state.View) ([]state.Inject, error) { return v.Injects(id) })
	return pageOf(list), err
}

// changeInject lets the director play an inject before its time, or drop it.
func (s *exerciseRoutes) changeInject(drop bool) handler {
	return withID(func(r *http.Request, id fusion.ID) (empty, error) {
		n, err := pathIndex(r, "inject")
		if err = cmp.Or(s.exercises.NeedDirector(actorOf(r), id), err); err != nil {
			return empty{}, err
		}
		return s.do(r, command.InjectPlay, state.InjectChange{Exercise: id, N: n, Drop: drop})
	})
}

// reviewExercise reviews an exercise. Until it ends, only its director sees the injected events.
func (s *exerciseRoutes) reviewExercise(r *http.Request, id fusion.ID) (plan.Review, error) {
	return view(s, func(v *state.View) (plan.Review, error) {
		x, err := v.Exercise(id)
		if err != nil {
			return plan.Review{}, err
		}
		withInjects := x.Ended != 0 || x.Director == actorOf(r).User.Name
		return plan.ReviewExercise(v, x, withInjects, state.MillisOf(s.now()))
	})
}
