package servers

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// effectCheck reports whether something that a step should do has happened.
type effectCheck = func(context.Context) (bool, error)

// step returns the run's first step of a kind.
func (v *planDrill) step(ctx context.Context, kind state.StepKind) (state.RunStep, error) {
	x, err := v.client.PlanRun(ctx, v.run)
	if i := slices.IndexFunc(x.Steps, func(s state.RunStep) bool { return s.Step.Kind == kind }); i >= 0 {
		return x.Steps[i], err
	}
	return state.RunStep{}, err
}

// stepObject reads the object that a step has created, and reports whether there is one. The path has a %s
// for the object's ID.
func (v *planDrill) stepObject(ctx context.Context, kind state.StepKind, path string, into any) (bool, error) {
	s, err := v.step(ctx, kind)
	if err != nil || len(s.Result.Objects) == 0 {
		return false, err
	}
	return true, v.home.Admin().Call(ctx, "GET", fmt.Sprintf(path, s.Result.Objects[0]), nil, into)
}

func (v *planDrill) boardShows(steps int) effectCheck {
	return func(ctx context.Context) (bool, error) {
		n, err := peer.Eval[int](ctx, v.officer.Page,
			`document.querySelectorAll('article[data-state="done"], article[data-state="asked"]').length`)
		return n == steps, err
	}
}

// callBoard clicks from the call step to the board of its recipients, and back. It fails only by its error.
func (v *planDrill) callBoard(ctx context.Context) (bool, error) {
	return true, v.do(ctx, harness.Click("step-notice"), harness.Appears("board-"+v.towns[0].unit.String()),
		harness.Click("nav-plans"))
}

func (v *planDrill) groupOpen(ctx context.Context) (bool, error) {
	s, err := v.step(ctx, state.GroupStep)
	if err != nil || len(s.Result.Groups) == 0 {
		return false, err
	}
	members, err := peer.List[state.Member](ctx, v.home.Admin(), "/groups/"+s.Result.Groups[0].String()+"/members")
	return len(members) == 7, err // two leaders, three heads of bureaus, the duty telephone and the dispatcher
}

// sent finds a message for each of these words.
func (v *planDrill) sent(words ...string) effectCheck {
	return func(ctx context.Context) (bool, error) {
		all, err := v.client.Messages(ctx, 0, 0)
		missing := func(word string) bool {
			return !slices.ContainsFunc(all, func(m state.Message) bool { return strings.Contains(m.Text, word) })
		}
		return !slices.ContainsFunc(words, missing), err
	}
}

// called reports whether every township has confirmed, and its telephone rang exactly once.
func (v *planDrill) called(ctx context.Context) (bool, error) {
	var n wire.NoticeInfo
	_, err := v.stepObject(ctx, state.CallStep, "/notices/%s", &n)
	notRungOnce := func(o *official) bool { return o.rings.Load() != 1 }
	return n.Tally.Confirmed == len(v.towns) && !slices.ContainsFunc(v.towns, notRungOnce), err
}

func (v *planDrill) reportsDue(want bool) effectCheck {
	return func(ctx context.Context) (bool, error) {
		var x struct{ Chain *state.ReportChain }
		found, err := v.stepObject(ctx, state.ReportsStep, "/incidents/%s/reports", &x)
		if !found || x.Chain == nil {
			return false, err
		}
		due := x.Chain.Times != nil && slices.Equal(x.Chain.Times.At, []string{"07:00", "16:00"})
		return due == want, err
	}
}

func (v *planDrill) conferring(ctx context.Context) (bool, error) {
	var x wire.ConferenceInfo
	_, err := v.stepObject(ctx, state.ConferenceStep, "/conferences/%s", &x)
	attends := func(unit fusion.Number) bool {
		return slices.ContainsFunc(x.Attendees, func(a state.Attendee) bool { return a.Unit == unit && a.There() })
	}
	return attends(v.leaders[0].unit) && attends(v.leaders[1].unit) && len(x.Conference.Sources) == 1, err
}

func (v *planDrill) patches(want int) effectCheck {
	return func(ctx context.Context) (bool, error) {
		list, err := v.client.Patches(ctx)
		return len(list) == want, err
	}
}

func (v *planDrill) warned(ctx context.Context) (bool, error) {
	var n wire.NoticeInfo
	_, err := v.stepObject(ctx, state.WarningStep, "/notices/%s", &n)
	return n.Colour == warning.Red && n.Tally.Listed > 0, err
}
