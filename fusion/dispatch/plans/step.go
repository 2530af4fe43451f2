package plans

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/dispatch/calls"
	"github.com/guantong-net/guantong/fusion/dispatch/groups"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/video"
)

// Steps does the steps of plans.
type Steps struct {
	Record      state.Record
	Secret      dispatch.Secret
	Now         func() time.Time
	Commit      *dispatch.Committer
	Signoffs    *Signoffs
	Reach       func() (delivery.Live, error)
	Log         *slog.Logger
	Temporaries *groups.Temporaries
	Conferences *calls.Conferences
	Dialling    *calls.Dialling
	Trunks      func() []string
	Video       *video.Switch
	FlashQuota  *dispatch.FlashQuota
}

// stepKind is how a kind of step is done, and the right that it needs.
type stepKind struct {
	right identity.Right
	do    func(*stepWork) error
}

func stepKinds() map[state.StepKind]stepKind {
	return map[state.StepKind]stepKind{
		state.GroupStep:      {identity.Patch, (*stepWork).openGroup},
		state.PatchStep:      {identity.Patch, (*stepWork).patch},
		state.ConferenceStep: {identity.Patch, (*stepWork).confer},
		state.CamerasStep:    {identity.TalkAnywhere, (*stepWork).showCameras},
		state.MessageStep:    {identity.TalkAnywhere, (*stepWork).sendMessage},
		state.ReportsStep:    {identity.TalkAnywhere, (*stepWork).startReports},
		state.CallStep:       {identity.Warn, (*stepWork).callList},
		state.WarningStep:    {identity.Warn, (*stepWork).warn},
		state.TaskStep:       {identity.TalkAnywhere, (*stepWork).giveTask},
	}
}

// Do does a step of a plan with the rights that its user, or their API key, has now. Every node derives the same
// request IDs for a step, so nothing happens twice if it is done again.
func (s *Steps) Do(ctx context.Context, step state.RunStep) (state.StepOutcome, error) {
	w := &stepWork{steps: s, ctx: ctx, step: step}
	// The site's secret goes into the ID: somebody who could guess it could use it up, and so stop the step.
	if _, err := io.ReadFull(s.Secret.Rand(step.ID(), "step"), w.id[:]); err != nil {
		return w.out, err
	}
	if err := s.Record.View(w.read); err != nil {
		return w.out, err
	}
	kind, known := stepKinds()[step.Step.Kind]
	if !known {
		return w.out, fusion.E(fusion.BadRequest, "bad_step_kind", "no kind of step %q", step.Step.Kind)
	}
	for _, right := range []identity.Right{identity.Plans, kind.right} {
		if err := w.actor.Need(right); err != nil {
			return w.out, err
		}
	}
	err := kind.do(w)
	if shown := state.MaxAsked - 1; len(w.out.Missing) > state.MaxAsked {
		w.out.Missing = append(w.out.Missing[:shown], fmt.Sprintf("另有 %d 个", len(w.out.Missing)-shown)) // "and … more"
	}
	return w.out, err
}
