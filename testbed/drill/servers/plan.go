package servers

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// levelWithin is the time limit for all effects of a response level.
const levelWithin = 30 * time.Second

// planDrill runs the example typhoon plan at a county of three nodes: level IV, then II while the leader dies,
// then the end.
type planDrill struct {
	site    *site.Site
	home    *site.Node       // where people are connected; it isn't the one that dies
	officer *harness.Station // the dispatcher's console in Chromium
	client  *sdk.Client
	leaders []*official // the commander and the deputy commander, with telephones
	towns   []*official // the heads of the townships, with telephones
	run     fusion.ID
}

// RunPlan runs a planDrill.
func RunPlan(ctx context.Context, d *harness.Drill) error {
	v := &planDrill{}
	err := harness.InTurnWith(ctx, d, v.setUp, v.start, v.answer, v.raise, v.end, v.checkReview)
	if err != nil && v.officer != nil {
		d.Screenshot("officer", v.officer.Page)
	}
	return err
}

// do performs steps in the dispatcher's page, one after the other.
func (v *planDrill) do(ctx context.Context, steps ...harness.PageStep) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	return harness.InTurnWith(ctx, v.officer.Page, steps...)
}

// effect is something that a level must bring about.
type effect struct {
	what  string
	check effectCheck
}

// awaitAll waits for each effect in turn, and returns the seconds from began until the last one happened.
func awaitAll(ctx context.Context, d *harness.Drill, began time.Time, list []effect) (float64, error) {
	for _, f := range list {
		_, ok, err := harness.PollFor(ctx, levelWithin-time.Since(began), 50*time.Millisecond, func() (bool, error) {
			return f.check(ctx)
		})
		if err != nil {
			return 0, fmt.Errorf("%s: %w", f.what, err)
		}
		d.Check(f.what, fmt.Sprintf("within %v", levelWithin),
			fmt.Sprintf("%t by %.1f s", ok, time.Since(began).Seconds()), ok)
	}
	return time.Since(began).Seconds(), nil
}

// start starts level IV with one click.
func (v *planDrill) start(ctx context.Context, d *harness.Drill) error {
	if err := v.do(ctx, harness.Click("nav-plans"), harness.Appears("plan-start")); err != nil {
		return err
	}
	d.Screenshot("plan", v.officer.Page)
	began := time.Now()
	if err := v.do(ctx, harness.Click("plan-start"), harness.AttributeIs("run-board", "data-level", 4)); err != nil {
		return err
	}
	runs, err := v.client.PlanRuns(ctx, 0)
	if err != nil || len(runs) != 1 {
		return fmt.Errorf("the click has started %d runs: %w", len(runs), err)
	}
	v.run = runs[0].ID
	took, err := awaitAll(ctx, d, began, []effect{
		{"level IV: the board shows 5 steps as done or asked", v.boardShows(5)},
		{"level IV: the group is open, with its members", v.groupOpen},
		{"level IV: the message and the task are sent", v.sent("Ⅳ级应急响应，请按预案", "渔船回港")},
		{"level IV: one click leads from the step to the call board", v.callBoard},
		{"level IV: each township's telephone has rung and confirmed", v.called},
		{"level IV: reports are due at 07:00 and 16:00", v.reportsDue(true)},
	})
	d.AtMost("level_iv_s", took, levelWithin.Seconds())
	return err
}

// answer has the dispatcher enter the first township's answer on the board.
func (v *planDrill) answer(ctx context.Context, d *harness.Drill) error {
	err := v.do(ctx, harness.Click("answer-"+v.towns[0].unit.String()), harness.TypeInto("answer-text", "渔船已全部回港"),
		harness.Click("answer-send"))
	if err != nil {
		return err
	}
	return d.Soon(ctx, "an answer is entered on the board", levelWithin, func() (bool, error) {
		s, err := v.step(ctx, state.TaskStep)
		return slices.ContainsFunc(s.Result.Asked, func(a state.Asked) bool { return a.Text == "渔船已全部回港" }), err
	})
}

// raise raises the level to II, and kills the leader as soon as it has begun that level's first step.
func (v *planDrill) raise(ctx context.Context, d *harness.Drill) error {
	leader := v.site.Leader()
	if leader == nil || leader == v.home {
		return errors.New("the leader has changed by itself")
	}
	if err := v.do(ctx, harness.Click("run-level-2"), harness.Appears("ask-yes")); err != nil {
		return err
	}
	began := time.Now()
	var killer errgroup.Group
	killer.Go(func() error { return v.killDuringStep(ctx, d, leader) })
	if err := errors.Join(v.do(ctx, harness.Click("ask-yes")), killer.Wait()); err != nil {
		return err
	}
	took, err := awaitAll(ctx, d, began, []effect{
		{"level II: the board shows 12 steps as done or asked", v.boardShows(12)},
		{"level II: the conference has the leaders' telephones and the camera", v.conferring},
		{"level II: the groups are patched", v.patches(1)},
		{"level II: the messages and the task are sent", v.sent("Ⅱ级应急响应，请按预案", "转移危险区人员", "预置点")},
		{"level II: the warning is issued", v.warned},
	})
	d.AtMost("level_ii_s", took, levelWithin.Seconds())
	d.Screenshot("board", v.officer.Page)
	return err
}

func (v *planDrill) killDuringStep(ctx context.Context, d *harness.Drill, leader *site.Node) error {
	var x wire.RunInfo
	_, ok, err := harness.PollFor(ctx, time.Minute, time.Millisecond, func() (bool, error) {
		err := leader.Admin().Call(ctx, "GET", "/plan-runs/"+v.run.String(), nil, &x)
		const levelIVSteps = 5
		return x.Run.Level == 2 &&
			slices.ContainsFunc(x.Steps, func(s state.RunStep) bool { return s.N > levelIVSteps && s.Began != 0 }), err
	})
	if err != nil || !ok {
		return fmt.Errorf("level II doesn't begin: %w", err)
	}
	leader.Kill()
	d.Say("%s is killed", leader.ID)
	left, err := v.client.PlanRun(ctx, v.run)
	unfinished := slices.DeleteFunc(left.Steps, func(s state.RunStep) bool {
		return s.State != state.StepWaiting && s.State != state.StepRunning
	})
	d.Figure("steps_left_at_the_kill", float64(len(unfinished)))
	return err
}

func (v *planDrill) end(ctx context.Context, d *harness.Drill) error {
	began := time.Now()
	if err := v.do(ctx, harness.Click("run-end"), harness.Click("ask-yes"),
		harness.AttributeIs("run-board", "data-level", state.AtEnd)); err != nil {
		return err
	}
	_, err := awaitAll(ctx, d, began, []effect{
		{"the end: its message is sent", v.sent("已结束")},
		{"the end: the patch is parted", v.patches(0)},
		{"the end: no report is due any more", v.reportsDue(false)},
	})
	if err = errors.Join(err, v.do(ctx, harness.Click("run-review"), harness.Appears("review"))); err == nil {
		d.Screenshot("review", v.officer.Page)
	}
	return err
}

// checkReview checks that nothing failed and nothing was done twice, and that the review has every step.
func (v *planDrill) checkReview(ctx context.Context, d *harness.Drill) error {
	review, err1 := v.client.ReviewRun(ctx, v.run)
	messages, err2 := v.client.Messages(ctx, 0, 0)
	groups, err3 := v.client.Groups(ctx)
	notices, err4 := peer.List[wire.NoticeInfo](ctx, v.home.Admin(), "/notices")
	file, err5 := v.home.Admin().Raw(ctx, "GET", "/api/v1/plan-runs/"+v.run.String()+"/review/file", nil, nil)
	var createdNames []string // a step that was done twice leaves a duplicate here
	var titles, failed, unreached []string
	for _, m := range messages {
		createdNames = append(createdNames, "message "+m.Text)
	}
	for _, g := range groups {
		createdNames = append(createdNames, "group "+g.Name)
	}
	for _, n := range notices {
		createdNames = append(createdNames, "notice "+n.Title) // an order's call list has the words of its message
	}
	for _, l := range review.Lines {
		titles = append(titles, l.Title)
		unreached = append(unreached, l.Missing...)
		if l.Reason != "" || !strings.Contains(string(file), l.Title) {
			failed = append(failed, l.Title+": "+l.Reason)
		}
	}
	d.Check("steps", "12 of the plan, one of them at both levels",
		fmt.Sprintf("%d, %d in all", distinct(titles), len(titles)), distinct(titles) == 12 && len(titles) == 13)
	d.Check("each step has worked, and is in the review's file", "none fails", harness.OrNone(failed), len(failed) == 0)
	d.Check("the review names whom the conference couldn't call", "the 3 without a telephone",
		harness.OrNone(unreached), len(unreached) == 3)
	for i, name := range createdNames {
		if slices.Index(createdNames, name) < i {
			d.Say("twice: %s", name)
		}
	}
	d.AtMost("done_twice", float64(len(createdNames)-distinct(createdNames)), 0)
	d.Figure("first_step_ms", firstStep(review))
	return errors.Join(err1, err2, err3, err4, err5)
}

func distinct(list []string) int { return len(slices.Compact(slices.Sorted(slices.Values(list)))) }

// firstStep is the time in ms from the start until the first step was done, by the record.
func firstStep(r plan.Review) float64 {
	if len(r.Lines) == 0 {
		return harness.P50(nil) // no measurement
	}
	return float64(r.Lines[0].Ended - r.Began)
}
