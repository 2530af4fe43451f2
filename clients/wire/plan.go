package wire

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// PlanRequest saves a plan (预案).
type PlanRequest struct {
	Version int               `json:"version,omitempty"` // the version that was edited; 0 for a new plan
	Content state.PlanContent `json:"content"`
}

// PlanVersion names one version of a plan.
type PlanVersion struct {
	Version int          `json:"version"`
	Name    string       `json:"name"`
	By      string       `json:"by"`
	At      state.Millis `json:"at"`
	Steps   int          `json:"steps"`
}

// PlanGap lists the names in a step that currently match nobody at this site.
type PlanGap struct {
	Step    int      `json:"step"` // from 1
	Missing []string `json:"missing"`
}

// RunRequest starts a plan, or changes the level of a run.
type RunRequest struct {
	Plan  fusion.ID `json:"plan,omitzero"`
	Level uint8     `json:"level"` // 4 (IV) to 1
	Note  string    `json:"note,omitempty"`
	// Exercise is the exercise that the caller expects to be running; "": none. On a mismatch nothing starts.
	// Nil skips the check.
	Exercise *string `json:"exercise,omitempty"`
}

// RunInfo is a run with its steps.
type RunInfo struct {
	Run   state.PlanRun   `json:"run"`
	Steps []state.RunStep `json:"steps"`
}

// TaskAnswer reports a task as done.
type TaskAnswer struct {
	Who  fusion.Number `json:"who,omitempty"` // 0: the caller, or its position
	Text string        `json:"text,omitempty"`
}

// ExerciseRequest begins an exercise (演练).
type ExerciseRequest struct {
	Name     string   `json:"name"`
	Gateways []string `json:"gateways,omitempty"` // those that take part
	Minutes  int      `json:"minutes,omitempty"`  // time until it ends automatically; 0: 240
	Scenario []byte   `json:"scenario,omitempty"` // the file of a double-blind exercise
}

// ExerciseGateway is a gateway to an outside system that may take part in an exercise.
type ExerciseGateway struct {
	Name string `json:"name"`
	Kind string `json:"kind"`
}
