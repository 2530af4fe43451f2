// Package plan runs response plans (预案) and exercises (演练). The plans, their runs and the exercises are objects in
// the record (state.Plan, state.PlanRun, state.Exercise). This package resolves the names in them,
// runs the steps that are due, and reviews what happened.
//
// Invariants:
//
//   - A step is done once, even if its node dies meanwhile: the next leader does it again under the same request IDs.
//   - A step that fails doesn't hold up the others.
//   - Nothing of an exercise begins after its end.
//
// The package checks no rights: clients/api does the steps, as their users. cmd/server runs the Runner. See
// DESIGN.md.
package plan
