package onesite

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fake/telephones"
)

// exerciseDrill makes the same traffic three times at a server with every kind of gateway: in an exercise without
// gateways, in one in which two take part, and for real.
type exerciseDrill struct {
	*harness.RadioDrill
	*outsideWorld
	chief        *sdk.Client
	plan         fusion.ID
	inExercise   bool
	promptFrames []int64 // frames of speech that a telephone hears on joining a group: in an exercise, and for real
}

// watchFor is how long the exits are watched in each round. An exit is one kind of traffic through a
// gateway, named like "sms texts". Real traffic must use them all sooner.
const watchFor = 25 * time.Second

// exercisePlan uses each kind of step that can lead outside. 0812 and 0813 are handsets, 0011 to 0013 are
// radio groups, and 乡镇长 is the duty of township head.
const exercisePlan = `name: 防汛
steps:
  - {level: IV, do: message, title: 通报, to: [0001, 0812, 0813], text: 洪峰将至, urgent: true}
  - {level: IV, do: call, title: 叫应, to: [乡镇长], text: 立即到岗}
  - {level: IV, do: conference, title: 会商, to: [乡镇长]}
  - {level: IV, do: warning, title: 预警, hazard: 暴雨, colour: red, divisions: [331124], text: 立即转移}
  - {level: IV, do: message, title: 电台, to: [0011, 0012, 0013], text: 原地待命}
`

// The scenario's last event isn't due during the drill, so only the director may ever learn of it.
const exerciseScenario = `events:
  - {do: message, title: 险情, from: 值班电话, to: [0812, 0011, 值班席], text: 堤防管涌, earliest: 1s, latest: 5s, within: 5s}
  - {do: alert, title: 求救, from: 0871, to: 0001, text: 有人落水, earliest: 1s, latest: 5s}
  - {do: message, title: 绝密, from: 值班电话, to: 值班席, text: 绝密, earliest: 1h, latest: 2h}
`

func RunExercise(ctx context.Context, d *harness.Drill) error {
	v := &exerciseDrill{RadioDrill: harness.NewRadioDrill(d, harness.Local(1)), outsideWorld: &outsideWorld{}}
	return harness.InTurnWith(ctx, d, v.assemble, v.Patched, v.withoutGateways, v.withTwoGateways, v.withoutExercise)
}

func (v *exerciseDrill) assemble(ctx context.Context, d *harness.Drill) (err error) {
	if v.Config, err = v.open(ctx, d); err != nil {
		return err
	}
	v.Texting = true // the radios get the groups' messages too
	radios, err := v.Start(ctx, d)
	if err != nil {
		return err
	}
	if err := errors.Join(v.People(ctx), v.connect(ctx, d, v.Server, v.Admin)); err != nil {
		return err
	}
	if err := v.Join(ctx, d, radios); err != nil {
		return err
	}
	v.addRadios(v.RadioDrill)
	v.chief = v.Post.Client // of the command post's console
	p, err := v.chief.ImportPlan(ctx, sdk.NewID(), []byte(exercisePlan))
	v.plan = p.ID
	return err
}

// traffic uses every feature that sends to an outside system. It returns how much left by each exit, and
// the time until the slowest exit first carried something. It ends by calling during, for further checks.
func (v *exerciseDrill) traffic(ctx context.Context,
	during func() error) (leaving map[string]int, last time.Duration, err error) {
	before, began := v.counts(), time.Now()
	run, err := v.chief.StartPlan(ctx, sdk.NewID(), wire.RunRequest{Plan: v.plan, Level: 4})
	// The chief (All[0]) talks in the group.
	const emergency = false
	if err := errors.Join(err, v.All[0].Say(ctx, harness.BeepsSaid, emergency), v.pressAlarmKey(ctx)); err != nil {
		return nil, 0, err
	}
	for _, trunk := range []string{"pstn", "sat"} {
		_, err := v.chief.Place(ctx, sdk.Place{Digits: "13900000001", Trunk: trunk}) // places a call
		if err != nil && fusion.ReasonOf(err) != "exercise_fence" {                  // an exercise may refuse the call
			return nil, 0, err
		}
	}
	leaving = make(map[string]int)
	for time.Since(began) < watchFor && ctx.Err() == nil {
		harness.Sleep(ctx, 250*time.Millisecond)
		for name, n := range v.counts() {
			if n > before[name] && leaving[name] == 0 {
				last = time.Since(began)
			}
			leaving[name] = max(leaving[name], n-before[name])
		}
	}
	x, err := v.chief.PlanRun(ctx, run.Run.ID)
	if i := slices.IndexFunc(x.Steps, func(s state.RunStep) bool { return s.State != state.StepDone }); i >= 0 {
		err = fmt.Errorf("the plan has not run: %+v", x.Steps[i])
	}
	return leaving, last, errors.Join(err, during())
}

// pressAlarmKey has the body camera call for help. Its key is always real, so in an exercise only the scenario does.
func (v *exerciseDrill) pressAlarmKey(ctx context.Context) error {
	if v.inExercise {
		return nil
	}
	return v.body.Alarm(ctx, "落水")
}

// exercise makes the traffic in an exercise, and goes on watching for a moment after its end.
func (v *exerciseDrill) exercise(ctx context.Context, q wire.ExerciseRequest, during func(state.Exercise) error) (map[string]int, error) {
	x, err := v.chief.BeginExercise(ctx, sdk.NewID(), q)
	if err != nil {
		return nil, err
	}
	v.Drill.Say("the exercise %s begins", q.Name)
	v.inExercise = true
	defer func() { v.inExercise = false }()
	leaving, _, err := v.traffic(ctx, func() error { return during(x) })
	before := v.counts()
	if err := errors.Join(err, v.chief.EndExercise(ctx, x.ID), harness.Pause(ctx, 5*time.Second)); err != nil {
		return nil, err
	}
	for name, n := range v.counts() {
		leaving[name] += max(0, n-before[name])
	}
	return leaving, nil
}

// sumExits adds up what left by the included exits, and lists them.
func sumExits(leaving map[string]int, include func(name string) bool) (n int, names []string) {
	for name, count := range leaving {
		if include(name) && count > 0 {
			n, names = n+count, append(names, fmt.Sprintf("%s: %d", name, count))
		}
	}
	slices.Sort(names)
	return n, names
}

// withoutGateways is a double-blind exercise in which no gateway takes part.
func (v *exerciseDrill) withoutGateways(ctx context.Context, d *harness.Drill) error {
	var id fusion.ID
	leaving, err := v.exercise(ctx, wire.ExerciseRequest{Name: "双盲", Scenario: []byte(exerciseScenario)}, func(x state.Exercise) error {
		id = x.ID
		return errors.Join(v.checkMarks(ctx, d, x), v.checkScenarioHidden(ctx, d, x), v.emergencyCall(ctx, d), v.dialIn(ctx))
	})
	if err != nil {
		return err
	}
	n, names := sumExits(leaving, func(string) bool { return true })
	d.Check("no exit carries the exercise", "none", harness.OrNone(names), n == 0)
	d.AtMost("leaked", float64(n), 0)
	review, err := v.Deputy.Client.ReviewExercise(ctx, id)
	late := 0
	for _, l := range review.Lines {
		late += len(l.Late)
	}
	d.Check("the review", "5 steps, 2 injects, 1 of them not taken in time",
		fmt.Sprintf("%d lines, %d late", len(review.Lines), late), len(review.Lines) == 7 && late == 1)
	return err
}

// checkMarks checks that the exercise took place within the site, with its mark on everything.
func (v *exerciseDrill) checkMarks(ctx context.Context, d *harness.Drill, x state.Exercise) error {
	const chiefsPitch = 0 // the chief "speaks" in beeps of this pitch
	telephone := v.All[2]
	heard, _ := telephone.Ear.Count(chiefsPitch, time.UnixMilli(int64(x.Began)))
	d.Check("the site's own telephone hears the exercise", fmt.Sprint(harness.BeepsSaid), fmt.Sprint(heard),
		heard >= harness.BeepsSaid)
	var errs []error
	for _, path := range []string{"/messages", "/alerts", "/bursts", "/notices", "/plan-runs"} {
		list, err := harness.FirstPage[struct{ Exercise string }](ctx, v.Admin, path)
		errs = append(errs, err)
		d.Check("the newest of "+path+" is marked", x.Name, fmt.Sprint(list[:min(len(list), 1)]),
			len(list) > 0 && list[0].Exercise == x.Name)
	}
	return errors.Join(errs...)
}

// checkScenarioHidden has another dispatcher and the auditor look for the scenario.
func (v *exerciseDrill) checkScenarioHidden(ctx context.Context, d *harness.Drill, x state.Exercise) error {
	var leaks []string
	at := "/exercises/" + x.ID.String()
	for _, path := range []string{"/exercises", at + "/injects", at + "/review", at + "/review/file", "/events?limit=1000", "/audit?limit=1000"} {
		raw, err := v.Admin.Raw(ctx, http.MethodGet, "/api/v1"+path, nil, nil)
		// No answer may contain an event's title. The list of injects must be refused, and the others must not.
		text := strings.ReplaceAll(string(raw), "可能是真实险情", "") // the server's own note, which contains a title by chance
		showsTitle := strings.Contains(text, "绝密") || strings.Contains(text, "险情")
		refused, mustRefuse := err != nil, strings.HasSuffix(path, "injects")
		if showsTitle || refused != mustRefuse {
			leaks = append(leaks, path)
		}
	}
	d.Check("only the director sees the scenario", "nowhere else", harness.OrNone(leaks), len(leaks) == 0)
	injects, err := v.chief.Injects(ctx, x.ID)
	// An inject has an Object, its message or alert, once it was played.
	played := slices.DeleteFunc(injects, func(i state.Inject) bool { return i.Object.IsZero() })
	d.Check("the events that are due are injected", "2", fmt.Sprint(len(played)), len(played) == 2)
	return err
}

func (v *exerciseDrill) emergencyCall(ctx context.Context, d *harness.Drill) error {
	call, err := v.chief.Place(ctx, sdk.Place{Digits: "119"})
	if err != nil {
		return err
	}
	_, ok := harness.Await(ctx, func() bool { return v.exchange.calls("119") > 0 })
	d.Check("119 goes out during the exercise", "true", fmt.Sprint(ok), ok)
	return v.chief.CallDeed(ctx, call.ID, "hang")
}

// dialIn has a telephone call a group in which nobody talks, and counts what it hears there.
func (v *exerciseDrill) dialIn(ctx context.Context) error {
	var frames atomic.Int64
	// The telephone is new, so that no warning calls it meanwhile.
	a, err := harness.AddPhone(ctx, v.Admin, "新话机", harness.Local(uint16(821+len(v.promptFrames))))
	if err != nil {
		return err
	}
	phone, err := telephones.Connect(ctx, v.Server.SIP, harness.Local(3).String(),
		telephones.Config{Local: harness.LocalTo(v.Server.SIP, 4101), User: a.User, Password: a.Password,
			Hear: func(pcm []int16) {
				if slices.Max(pcm) > 300 { // not silence
					frames.Add(1)
				}
			}})
	if err != nil {
		return err
	}
	defer phone.Close()
	harness.Sleep(ctx, 12*time.Second)
	v.promptFrames = append(v.promptFrames, frames.Load())
	return phone.Hang(ctx)
}

// withTwoGateways is an exercise in which one radio system and the SMS gateway take part.
func (v *exerciseDrill) withTwoGateways(ctx context.Context, d *harness.Drill) error {
	gateways := []string{"yantan", "sms"}
	leaving, err := v.exercise(ctx, wire.ExerciseRequest{Name: "联合", Gateways: gateways}, func(state.Exercise) error { return nil })
	if err != nil {
		return err
	}
	takesPart := func(exit string) bool { return slices.Contains(gateways, strings.Fields(exit)[0]) }
	n, names := sumExits(leaving, func(exit string) bool { return !takesPart(exit) })
	d.Check("no other exit carries an exercise in which two gateways take part", "none", harness.OrNone(names), n == 0)
	d.AtMost("leaked_beside_those_that_take_part", float64(n), 0)
	_, names = sumExits(leaving, takesPart)
	d.Check("those that take part carry it", "yantan's speech and texts, and sms", harness.OrNone(names),
		len(names) == 3)
	texts := v.texts(v.RadioDrill)
	// The mark is 演练 (exercise).
	unmarked := slices.DeleteFunc(slices.Clone(texts), func(t string) bool { return strings.Contains(t, "演练") })
	d.Check("their texts say 演练", "all", fmt.Sprintf("%d texts; unmarked: %s", len(texts), harness.OrNone(unmarked)),
		len(texts) > 0 && len(unmarked) == 0)
	return nil
}

// withoutExercise is the control: without an exercise the same traffic leaves by every exit.
func (v *exerciseDrill) withoutExercise(ctx context.Context, d *harness.Drill) error {
	d.Say("the same traffic for real")
	// All texts so far come from the exercises, and are marked 演练 (exercise).
	earlier := len(v.texts(v.RadioDrill))
	leaving, last, err := v.traffic(ctx, func() error { return v.dialIn(ctx) })
	if err != nil {
		return err
	}
	var silent []string
	for _, e := range v.exits {
		if leaving[e.name] == 0 {
			silent = append(silent, e.name)
		}
	}
	d.Check("every exit carries real traffic", fmt.Sprintf("all %d", len(v.exits)), "silent: "+harness.OrNone(silent),
		len(silent) == 0)
	d.Figure("exits", float64(len(v.exits)))
	d.Figure("real_last_exit_s", last.Seconds())
	marked := slices.DeleteFunc(v.texts(v.RadioDrill), func(t string) bool { return !strings.Contains(t, "演练") })
	d.Check("nothing of the exercises leaves later", fmt.Sprint(earlier, " marked texts"), fmt.Sprint(len(marked)),
		len(marked) == earlier)
	framesInExercise, framesForReal := v.promptFrames[0], v.promptFrames[1]
	more := framesInExercise - framesForReal // the words "this is an exercise"
	d.Check("a telephone hears 这是演练 besides the usual prompt", "30 to 100 frames more than for real",
		fmt.Sprint(v.promptFrames), more >= 30 && more <= 100 && framesForReal > 0)
	return nil
}
