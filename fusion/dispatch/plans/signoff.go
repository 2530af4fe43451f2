package plans

import (
	"cmp"
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Signoffs holds warnings and response levels back for a second person (签发).
type Signoffs struct {
	Record  state.Record
	Signoff plan.SignoffConfig
	Commit  *dispatch.Committer
}

// Hold returns nil if x needs no sign-off. Otherwise it stores the request and returns an error, usually
// state.ErrSignoffWaits: a program that knows nothing of sign-offs must not take the reply for "sent".
func (s *Signoffs) Hold(ctx context.Context, by *dispatch.Actor, request fusion.ID, x state.Signoff) error {
	cfg, id := s.Signoff, request.Derive("signoff")
	if !cfg.Enabled() {
		return nil
	}
	needed, err := state.Look(s.Record, func(v *state.View) (bool, error) {
		x.Signers, x.Wait = cfg.PresentSigners(v), int(cfg.Wait/time.Second)
		if x.Level != nil {
			_, content := RunAndPlan(v, x)
			x.Title = LevelText(content.Name, x.Starts, *x.Level)
		}
		return cfg.Needs(v, x), nil
	})
	if err != nil || !needed {
		return err
	}
	if err := s.Commit.Propose(ctx, by, id, command.SignoffAsk, x); err != nil {
		return err
	}
	stored, err := dispatch.Read(s.Record, (*state.View).Signoff, id) // a repeated request may be decided by now
	return cmp.Or(err, stored.CheckWaiting(), state.ErrSignoffWaits)
}

// RunAndPlan returns a request's run and plan. Each is zero if it doesn't exist.
func RunAndPlan(v *state.View, x state.Signoff) (state.PlanRun, state.PlanContent) {
	if x.Starts {
		p, _ := v.Plan(x.Level.ID)
		return state.PlanRun{}, p.Content
	}
	run, _ := v.PlanRun(x.Object)
	content, _ := v.RunContent(x.Object)
	return run, content
}

// LevelText says "<plan> changed to level <n>", "<plan> started at level <n>" or "<plan> ended".
func LevelText(name string, starts bool, x state.RunChange) string {
	text := "《" + name + "》调整为" + plan.LevelName(x.Level) + "响应"
	if starts {
		text = "启动《" + name + "》" + plan.LevelName(x.Level) + "响应"
	} else if x.Level == state.AtEnd {
		text = "结束《" + name + "》应急响应"
	}
	if x.Note != "" {
		text += "：" + x.Note
	}
	return text
}
