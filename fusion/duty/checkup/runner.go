package checkup

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const (
	idleEvery    = time.Second
	watchEvery   = 250 * time.Millisecond
	writeTimeout = 5 * time.Second
)

// Record is the site's record.
type Record interface {
	View(func(*state.View) error) error
	Write(ctx context.Context, t command.Type, id fusion.ID, payload any) error
}

// Deps are what a Runner needs.
type Deps struct {
	Node   string
	Record Record
	Leads  func() bool
	Others func() []string // the site's other nodes
	Alive  func(node string) bool
	// Probes lists this node's probes; with forSite, also those that belong to no single node.
	Probes func(forSite bool) []Probe
	// Obstacle returns an error while something outside the record forbids a checkup.
	Obstacle func() error
	Bearers  Bearers
	NewID    func() fusion.ID
	Log      *slog.Logger
}

// Runner does one node's part of each checkup, and follows the schedule while the node leads.
type Runner struct {
	settings Settings
	deps     Deps
	failures atomic.Pointer[[]state.CheckupLine]
}

// NewRunner makes a Runner.
func NewRunner(s Settings, d Deps) *Runner {
	r := &Runner{settings: s, deps: d}
	r.failures.Store(new([]state.CheckupLine))
	return r
}

// Prepare returns the payload that begins a checkup, or why none may begin now.
func (r *Runner) Prepare() (state.CheckupStart, error) {
	return state.CheckupStart{Nodes: append([]string{r.deps.Node}, r.deps.Others()...)}, r.obstacle()
}

func (r *Runner) obstacle() error {
	if err := r.deps.Obstacle(); err != nil {
		return err
	}
	return r.deps.Record.View(func(v *state.View) error { return emergency(v, time.Now()) })
}

// Run works until ctx ends.
func (r *Runner) Run(ctx context.Context) error {
	for range jobs.NowAndEvery(ctx, idleEvery) {
		switch last, err := r.read(); {
		case err != nil:
		case last.Running():
			r.takePart(ctx, last)
		case r.deps.Leads() && r.settings.due(time.Now(), last):
			if start, err := r.Prepare(); err == nil {
				r.write(ctx, command.CheckupBegin, start)
			}
		}
	}
	return nil
}

// read returns the last checkup, and notes the failures for Problems.
func (r *Runner) read() (state.Checkup, error) {
	last, err := state.Look(r.deps.Record, (*state.View).LastCheckup)
	if list, err := state.Look(r.deps.Record, (*state.View).CheckupFailures); err == nil {
		for i, l := range list {
			// The old cause may be mended, and another run may never prove that.
			if now := last.Line(l.Key); now != nil && now.Result == state.CheckupUnproved && last.Stopped == "" {
				list[i].Result, list[i].Cause, list[i].Detail = now.Result, now.Cause, now.Detail
			}
		}
		r.failures.Store(&list)
	}
	return last, err
}

// write proposes a command. Callers repeat it until they see its effect in the record.
func (r *Runner) write(ctx context.Context, t command.Type, payload any) (ok bool) {
	ctx, cancel := context.WithTimeout(ctx, writeTimeout)
	defer cancel()
	err := r.deps.Record.Write(ctx, t, r.deps.NewID(), payload)
	if err != nil {
		r.deps.Log.DebugContext(ctx, "a step of a checkup wasn't recorded", "error", err)
	}
	return err == nil
}

var failedLine = problem.Kind{
	Name: "checkup_failed",
	What: problem.Say("汛前检查不合格：{1}（{2}）。{3}", "Failed in the checkup: {1} ({2}). {3}"),
	Why:  problem.Say("真正需要时，它很可能用不上。", "It will probably fail when it is needed."),
	Do:   problem.Say("{4}修复后重新做汛前检查。", "{4} Then run the checkup again."),
}

var unprovedLine = problem.Kind{
	Name: failedLine.Name,
	What: problem.Say("曾不合格，复查未证实：{1}（{2}）。{3}", "Failed earlier, and not proved since: {1} ({2}). {3}"),
	Why:  problem.Say("还不能确定已经修好。", "It may not be mended."),
	Do:   problem.Say("{4}", "{4}"),
}

// Problems lists the lines that have failed, and not passed since.
func (r *Runner) Problems() (list []problem.Problem) {
	for _, l := range *r.failures.Load() {
		row, kind := r.deps.Bearers.rowOf(l), failedLine
		if l.Result == state.CheckupUnproved {
			kind = unprovedLine
		}
		list = append(list, kind.Of(l.Key, row.What, l.Node, row.Found, row.Do).From(time.UnixMilli(int64(l.At))))
	}
	return list
}
