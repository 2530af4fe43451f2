package state

import (
	"strconv"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// PlanRun (应急响应) is a plan that was started. Its steps are RunSteps.
type PlanRun struct {
	ID       fusion.ID     `json:"id"`
	Plan     fusion.ID     `json:"plan"`               // the plan's ID
	Version  int           `json:"version"`            // of the plan
	Name     string        `json:"name"`               // the plan's name
	Level    uint8         `json:"level"`              // the present one, or the last
	Changes  []LevelChange `json:"changes"`            // the start, each change of level, and the end
	Started  Millis        `json:"started"`            // when it began
	Ended    Millis        `json:"ended,omitempty"`    // when it ended
	Steps    int           `json:"steps"`              // how many it has
	Exercise string        `json:"exercise,omitempty"` // the exercise's name; empty: it is real
}

// LevelChange is a decision on the level of a run.
type LevelChange struct {
	Level uint8  `json:"level"`          // AtEnd: the run ended
	At    Millis `json:"at"`             // when it was decided
	By    string `json:"by"`             // the user who entered it
	Note  string `json:"note,omitempty"` // the reason for the decision
	// Signoff says who signed the decision off, or went ahead without that.
	Signoff *Signature `json:"signoff,omitempty"`
}

// RunChange starts the plan with this ID, or changes the level of the run with this ID. AtEnd ends a run.
type RunChange struct {
	ID    fusion.ID `json:"id"`             // of the plan or the run
	Level uint8     `json:"level"`          // 4 (IV) to 1
	Note  string    `json:"note,omitempty"` // the reason for the decision
	// Exercise is the one that the user believes to be running; "": none. If nil, it isn't checked.
	Exercise *string   `json:"exercise,omitempty"`
	Key      fusion.ID `json:"-" cbor:"key,omitzero"` // see RunStep.Key
}

const MaxRunSteps = 1000 // of one run, besides those of its end

func OpenRuns(r kv.Source) []PlanRun {
	out := []PlanRun{}
	for _, k := range kv.Keys(r, table.Plan.Named(table.OpenRunTag), kv.NoLimit) {
		x, _ := kv.Get[PlanRun](r, RunKey(k.LastID()))
		out = append(out, x)
	}
	return out
}

// OpenRuns lists the runs that haven't ended.
func (v *View) OpenRuns() ([]PlanRun, error) { return kv.Ask(v.r, OpenRuns) }

// PlanRuns lists the runs that were started in [from, to), the newest first. If before isn't zero, the list
// continues after that run.
func (v *View) PlanRuns(from, to Millis, before fusion.ID, limit int) ([]PlanRun, error) {
	return newest(v, table.RunTime.Key(), span{from, to, before, limit}, v.PlanRun, func(r PlanRun) Millis { return r.Started }, nil)
}

// PlanRun returns a run.
func (v *View) PlanRun(id fusion.ID) (PlanRun, error) {
	return one[PlanRun](v, RunKey(id), "run_unknown", "run")
}

// RunContent returns the plan as it was when a run started.
func (v *View) RunContent(id fusion.ID) (PlanContent, error) {
	return one[PlanContent](v, RunContentKey(id), "run_unknown", "run")
}

// RunGroupLife is how long a run's group lasts if the run doesn't end first.
const RunGroupLife = Millis(30 * 24 * 3600_000)

// The record only keeps the state of a run's steps. The runner (fusion/plan) carries them out, and reports
// its progress by commands.

// StepChange names a step of a run. The command says which other fields count.
type StepChange struct {
	Run     fusion.ID     `json:"run"`
	N       int           `json:"n,omitempty"`
	Step    *Step         `json:"step,omitempty"`        // StepAdd: a new step; nil repeats step N
	Outcome *StepOutcome  `json:"outcome,omitempty"`     // StepProgress: the step is over; nil: it begins
	Who     fusion.Number `json:"who,omitempty"`         // StepAnswer: whose answer it is
	Text    string        `json:"text,omitempty"`        // the answer, or why the step is skipped
	Key     fusion.ID     `json:"-" cbor:"key,omitzero"` // StepAdd: see RunStep.Key
}

// Name returns the step's number as text.
func (s RunStep) Name() string { return strconv.Itoa(s.N) }

// RunSteps lists the steps of a run in order.
func (v *View) RunSteps(run fusion.ID) ([]RunStep, error) { return all[RunStep](v, RunStepsKey(run)) }

// RunStep returns a step of a run.
func (v *View) RunStep(run fusion.ID, n int) (RunStep, error) {
	return one[RunStep](v, RunStepsKey(run).U64(uint64(n)), "step_unknown", "step")
}

// PendingSteps lists the steps of all runs that wait or are running, in order within each run.
func (v *View) PendingSteps() ([]RunStep, error) { return kv.Ask(v.r, PendingRunSteps) }

func PendingRunSteps(r kv.Source) (out []RunStep) {
	for _, k := range kv.Keys(r, PendingStepsKey(), kv.NoLimit) {
		s, _ := kv.Get[RunStep](r, RunStepsKey(kv.IDAt(r, k)).U64(k.LastU64()))
		out = append(out, s)
	}
	return out
}

func RunKey(id fusion.ID) kv.Key        { return table.Plan.Named("r").ID(id) }
func RunContentKey(id fusion.ID) kv.Key { return table.Plan.Named("c").ID(id) }
func RunStepsKey(run fusion.ID) kv.Key  { return table.Plan.Named("s").ID(run) }

// PendingStepsKey is the prefix of the index of the steps that wait or are running.
func PendingStepsKey() kv.Key { return table.Plan.Named("w") }
