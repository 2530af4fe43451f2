package dutyroom

import (
	"cmp"
	"context"
	"io"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/plan/planfile"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Exercises begins exercises (演练).
type Exercises struct {
	HasPush       bool
	Trunks        func() []string
	GatewayStates func() []wire.GatewayState
	Record        state.Record
	Commit        *dispatch.Committer
	Rand          io.Reader
}

// PushGateway is the name by which push messages to phones take part in an exercise.
const PushGateway = "push"

// exerciseMinutes is how long an exercise lasts by default. A forgotten exercise must not keep the gateways
// closed for ever.
const exerciseMinutes = 240

// Gateways lists the gateways, at any node, that may take part in an exercise.
func (e *Exercises) Gateways() (list []wire.ExerciseGateway) {
	add := func(name, kind string) {
		if !slices.ContainsFunc(list, func(g wire.ExerciseGateway) bool { return g.Name == name }) {
			list = append(list, wire.ExerciseGateway{Name: name, Kind: kind})
		}
	}
	for _, g := range e.GatewayStates() {
		add(g.Name, g.Kind)
	}
	for _, name := range e.Trunks() {
		add(name, "trunk")
	}
	if e.HasPush {
		add(PushGateway, "push")
	}
	return list
}

// Begin begins an exercise, which has the request's ID.
func (e *Exercises) Begin(
	ctx context.Context, by *dispatch.Actor, id fusion.ID, q wire.ExerciseRequest,
) (state.Exercise, error) {
	minutes := cmp.Or(q.Minutes, exerciseMinutes)
	const maxMinutes = state.MaxExercise / 60 // the record counts in seconds
	if minutes < 0 || minutes > maxMinutes {
		return state.Exercise{}, fusion.E(fusion.BadRequest, "bad_minutes", "an exercise lasts 1 to %d minutes", maxMinutes)
	}
	gateways := e.Gateways()
	for _, name := range q.Gateways {
		if !slices.ContainsFunc(gateways, func(g wire.ExerciseGateway) bool { return g.Name == name }) {
			return state.Exercise{}, fusion.E(fusion.NotFound, "gateway_unknown", "no gateway %.64q", name)
		}
	}
	x := state.ExerciseBeginning{Name: input.Visible(q.Name), Gateways: q.Gateways, Lasts: minutes * 60}
	var err error
	if x.Injects, err = e.drawScenario(q.Scenario, time.Duration(minutes)*time.Minute); err != nil {
		return state.Exercise{}, err
	}
	if err := e.Commit.Propose(ctx, by, id, command.ExerciseBegin, x); err != nil {
		return state.Exercise{}, err
	}
	return dispatch.Read(e.Record, (*state.View).Exercise, id)
}

// drawScenario reads a scenario, if there is one, and picks random times for its events.
func (e *Exercises) drawScenario(file []byte, lasts time.Duration) ([]state.Inject, error) {
	if file == nil {
		return nil, nil
	}
	var seed [32]byte
	if _, err := io.ReadFull(e.Rand, seed[:]); err != nil {
		return nil, err
	}
	return state.Look(e.Record, func(v *state.View) ([]state.Inject, error) {
		names, err := plan.NamesOf(v, nil)
		if err != nil {
			return nil, err
		}
		return planfile.ReadScenario(file, names, lasts, rand.New(rand.NewChaCha8(seed)))
	})
}

// NeedDirector refuses everybody but an exercise's director, whether it has a scenario or not.
func (e *Exercises) NeedDirector(by *dispatch.Actor, id fusion.ID) error {
	x, err := state.Look(e.Record, func(v *state.View) (state.Exercise, error) { return v.Exercise(id) })
	if err == nil && x.Director != by.User.Name {
		err = fusion.E(fusion.NotAllowed, "not_the_director", "only %s sees the scenario", x.Director)
	}
	return err
}
