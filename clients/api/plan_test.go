package api_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/video"
)

// planSite is a site with a plan, and a runner whose rounds the test starts.
type planSite struct {
	*apitest.House
	t           *testing.T
	dora        *sdk.Client
	plan        state.Plan
	clockOffset time.Duration // of the runner's clock
	dies        bool          // the runner's node dies before it records an outcome
}

func newPlanSite(t *testing.T, steps string) *planSite {
	h, dora := dutyHouse(t)
	h.Do(command.ContactSet, state.Contact{Unit: carolUnit, Duty: "乡镇长"})
	p := must[state.Plan](t)(dora.ImportPlan(t.Context(), sdk.NewID(), []byte("name: 防台风\nroles: [{name: 领导, to: [alice, 2002]}]\nsteps:\n"+steps)))
	return &planSite{House: h, t: t, dora: dora, plan: p}
}

func (r *planSite) View(f func(*state.View) error) error { return r.Record.View(f) }

func (r *planSite) now() time.Time { return time.Now().Add(time.Minute + r.clockOffset) }

func (r *planSite) WriteAs(ctx context.Context, t command.Type, _ fusion.ID, by, _ string, payload any) error {
	if x, is := payload.(state.StepChange); is && x.Outcome != nil && r.dies {
		return errors.New("the node is dead")
	}
	at := time.Now().Add(r.clockOffset).UnixMilli()
	res, err := r.Record.Propose(ctx, must[command.Command](r.t)(command.New(t, sdk.NewID(), uint64(at)<<16, at, by, payload)))
	return errors.Join(err, res.Err())
}

func (r *planSite) round(node *apitest.House) error {
	return plan.NewRunner(plan.Deps{Record: r, Leads: func() bool { return true }, Do: node.API.DoStep, Now: r.now, Log: slog.New(slog.DiscardHandler)}).Round(r.t.Context())
}

func (r *planSite) start(level uint8) fusion.ID {
	return must[wire.RunInfo](r.t)(r.dora.StartPlan(r.t.Context(), sdk.NewID(), wire.RunRequest{Plan: r.plan.ID, Level: level})).Run.ID
}

// runAndExpect does what is due, and compares the states of a run's steps.
func (r *planSite) runAndExpect(run fusion.ID, want string) []state.RunStep {
	r.t.Helper()
	if err := r.round(r.House); err != nil {
		r.t.Fatal(err)
	}
	steps := must[[]state.RunStep](r.t)(state.Look(r.Record, func(v *state.View) ([]state.RunStep, error) { return v.RunSteps(run) }))
	var got []string
	for _, s := range steps {
		got = append(got, strings.TrimSuffix(fmt.Sprintf("%s:%s", s.State, s.Result.Reason), ":"))
	}
	if strings.Join(got, " ") != want {
		r.t.Fatalf("the steps are %q, want %q\n%+v", got, want, steps)
	}
	return steps
}

func count[T any](r *planSite, read func(*state.View) ([]T, error)) int {
	return len(must[[]T](r.t)(state.Look(r.Record, read)))
}

func (r *planSite) messages() []state.Message {
	return must[[]state.Message](r.t)(r.dora.Messages(r.t.Context(), 0, 0))
}

func TestStepsHappenOnceThoughTheirNodeDies(t *testing.T) {
	r := newPlanSite(t, `
- {level: IV, do: group, title: 协调组, to: [领导, 乡镇长]}
- {level: IV, do: message, title: 通报, to: [协调组], text: "执行{级别}响应"}
- {level: III, do: patch, title: 联通, to: [协调组, 二组]}
- {level: III, do: conference, title: 会商, to: [领导]}
- {level: III, do: cameras, title: 看坝, to: [坝顶]}
- {level: III, do: task, title: 巡堤, to: [一组], text: 报告水位, within: 1h}
- {level: III, do: call, title: 叫应, to: [领导, 乡镇长], text: 到岗, within: 15m}
- {level: III, do: warning, title: 避险, hazard: 台风, colour: 红色, text: 不要外出, divisions: [331124], lasts: 6h}`)
	other := apitest.New(t, apitest.Options{Beside: r.House})
	camera := video.Info{ID: sdk.NewID(), Name: "坝顶", Online: true}
	for _, node := range []*apitest.House{r.House, other} {
		_ = must[*video.Source](t)(node.Video.Add(camera, &fakeCamera{}))
	}
	run := r.start(3)
	for n := range 8 { // each step is done by a node that dies, and then by the other one
		r.Do(command.StepProgress, state.StepChange{Run: run, N: n + 1})
		step := must[wire.RunInfo](t)(r.dora.PlanRun(t.Context(), run)).Steps[n]
		first := must[state.StepOutcome](t)(other.API.DoStep(t.Context(), step))
		again := must[state.StepOutcome](t)(r.API.DoStep(t.Context(), step))
		if fmt.Sprint(first) != fmt.Sprint(again) {
			t.Errorf("step %d: %+v, and again %+v", n+1, first, again)
		}
		r.Do(command.StepProgress, state.StepChange{Run: run, N: n + 1, Outcome: &again})
	}
	steps := r.runAndExpect(run, "done done done done done asked done done")
	conferences := must[[]state.Conference](t)(state.Look(r.Record, func(v *state.View) ([]state.Conference, error) { return v.Conferences(10) }))
	if count(r, (*state.View).Groups) != 4 || count(r, (*state.View).Patches) != 1 || len(conferences) != 1 || !slices.Equal(conferences[0].Sources, []fusion.ID{camera.ID}) {
		t.Errorf("%+v\n%+v", steps, conferences)
	}
	if m := r.messages(); len(m) != 2 || m[1].Text != "执行Ⅲ级响应" || m[1].To[0] != steps[0].Result.Groups[0] || m[1].By != "dora" {
		t.Errorf("%+v", m)
	}
	notices := count(r, (*state.View).OpenNotices)
	_ = must[wire.RunInfo](t)(r.dora.EndRun(t.Context(), sdk.NewID(), run))
	if left := count(r, (*state.View).OpenNotices); notices != 2 || left != 1 {
		t.Errorf("%d notices, and after the end %d: only the warning stays", notices, left)
	}
	g, _ := state.Find(r.Record, (*state.View).Group, steps[0].Result.Groups[0])
	if count(r, (*state.View).Patches) != 0 || g.Ends > steps[0].Began+state.RunGroupLife/2 {
		t.Errorf("the run's end should end the patch and shorten the group's life: %+v", g)
	}
}

func TestTheNextLeaderFinishesARunningStep(t *testing.T) {
	r := newPlanSite(t, "- {level: IV, do: message, title: 通报, to: [一组], text: 到岗}\n- {level: IV, do: message, title: 提醒, to: [一组], text: 再报, after: 1h}")
	run := r.start(4)
	r.clockOffset = -time.Hour // this leader's clock is behind that of the node which started the plan
	if r.dies = true; r.round(r.House) == nil {
		t.Fatal("the node didn't die")
	}
	r.dies = false
	r.runAndExpect(run, "done waiting")
	r.clockOffset = time.Hour
	r.runAndExpect(run, "done done")
	if m := r.messages(); len(m) != 2 {
		t.Errorf("%+v", m)
	}
}

func TestAStepHasTheRightsThatItsUserHasWhenItRuns(t *testing.T) {
	r := newPlanSite(t, "- {level: IV, do: message, title: 通报, to: [一组], text: 到岗}")
	_, err := login(t, r.House, "alice").StartPlan(t.Context(), sdk.NewID(), wire.RunRequest{Plan: r.plan.ID, Level: 4})
	wantReason(t, err, "right_missing")
	run := r.start(4)
	for name, role := range map[string]fusion.Role{"dora": fusion.UnitRole, "bob": fusion.Commander} {
		u, _ := state.Find(r.Record, (*state.View).User, name)
		u.Roles = []fusion.Role{role}
		r.Do(command.UserSet, state.UserChange{User: u})
	}
	r.runAndExpect(run, "failed:right_missing")
	if err := login(t, r.House, "bob").RepeatStep(t.Context(), sdk.NewID(), run, 1); err != nil {
		t.Fatal(err)
	}
	r.runAndExpect(run, "failed:right_missing done")
}

func TestAPlanGoesOnWhenItsDispatcherIsDeleted(t *testing.T) {
	r := newPlanSite(t, "- {level: IV, do: message, title: 通报, to: [一组], text: 到岗, after: 30m}")
	run := r.start(4)
	byHand := state.StepChange{Run: run,
		Step: &state.Step{Kind: state.MessageStep, Title: "手写", To: []string{"一组"}, Text: "不在预案中"}}
	if err := r.WriteAs(t.Context(), command.StepAdd, fusion.ID{}, "dora", "", byHand); err != nil {
		t.Fatal(err)
	}
	bob, _ := state.Find(r.Record, (*state.View).User, "bob")
	bob.Roles = []fusion.Role{fusion.Dispatcher}
	r.Do(command.UserSet, state.UserChange{User: bob})
	r.Do(command.UserDelete, state.NameKey{Name: "dora"})
	r.clockOffset = time.Hour
	if steps := r.runAndExpect(run, "done failed:user_unknown"); steps[0].By != "bob" {
		t.Errorf("%+v", steps[0])
	}
}

func TestRaisingTheLevelAgainCallsOnlyThoseWhoHaveNotJustConfirmed(t *testing.T) {
	r := newPlanSite(t, "- {level: III, do: call, title: 叫应, to: [领导], text: 到岗}")
	run := r.start(3)
	first := r.runAndExpect(run, "done")[0].Result
	r.Do(command.NoticeList, state.NoticeListing{Notice: first.Objects[0], Complete: true,
		Recipients: []state.Recipient{{Unit: aliceUnit, Rule: 1}, {Unit: bobUnit, Rule: 1}}})
	r.Do(command.NoticeFind, state.Findings{Items: []state.Finding{
		{Notice: first.Objects[0], Unit: aliceUnit, What: state.FoundConfirmed, Means: state.ByText}}})
	lowerAndRaise := func(states string, want ...fusion.Number) {
		t.Helper()
		for _, level := range []uint8{4, 3} {
			err := r.WriteAs(t.Context(), command.RunLevel, fusion.ID{}, "dora", "", state.RunChange{ID: run, Level: level})
			if err != nil {
				t.Fatal(err)
			}
		}
		steps := r.runAndExpect(run, states)
		again := steps[len(steps)-1].Result
		list, _ := state.Find(r.Record, (*state.View).Notice, again.Objects[0])
		if !slices.Equal(list.Audience.Units, want) || len(again.Asked) != len(want) {
			t.Errorf("%v are called and %+v asked, want %v", list.Audience.Units, again.Asked, want)
		}
	}
	lowerAndRaise("done done", bobUnit)
	r.clockOffset = 2 * time.Hour
	lowerAndRaise("done done done", aliceUnit, bobUnit)
}

func TestNamesThatMeanNobodyShowBeforeTheStartAndStopNoOtherStep(t *testing.T) {
	r := newPlanSite(t, `
- {level: IV, do: message, title: 甲, to: [县长], text: 到岗}
- {level: IV, do: group, title: 协调组, to: [领导, 副县长]}
- {level: IV, do: message, title: 乙, to: [协调组], text: 到岗}`)
	if gaps := must[[]wire.PlanGap](t)(r.dora.CheckPlan(t.Context(), r.plan.Content)); fmt.Sprint(gaps) != "[{1 [县长]} {2 [副县长]}]" {
		t.Errorf("%v", gaps)
	}
	if steps := r.runAndExpect(r.start(4), "failed:nobody_named done done"); fmt.Sprint(steps[1].Result.Missing) != "[副县长]" {
		t.Errorf("%+v", steps[1])
	}
}

func TestReportTimesFollowTheLevel(t *testing.T) {
	r, ctx := newPlanSite(t, "- {level: IV, do: reports, title: 日报, at: [7：00]}\n- {level: II, do: reports, title: 时报, every: 1h}"), t.Context()
	run := r.start(2)
	incident := r.runAndExpect(run, "done done")[1].Result.Objects[0]
	times := func() string {
		chain, _ := state.Find(r.Record, (*state.View).ReportChain, incident)
		return fmt.Sprint(chain.Times)
	}
	got := []string{times()}
	_ = must[wire.RunInfo](t)(r.dora.SetLevel(ctx, sdk.NewID(), run, 4))
	got = append(got, times())
	_ = must[wire.RunInfo](t)(r.dora.EndRun(ctx, sdk.NewID(), run))
	if got = append(got, times()); fmt.Sprint(got) != "[&{60 []} &{0 [07:00]} <nil>]" || count(r, (*state.View).OpenIncidents) != 1 {
		t.Errorf("%v", got)
	}
}

func TestTheReviewsFileHasAnswersAndNoEnglish(t *testing.T) {
	r := newPlanSite(t, `
- {level: IV, do: task, title: 渔船回港, to: [乡镇长], text: 报告, within: 1h}
- {level: IV, do: cameras, title: 看港, to: [渔港]}`)
	run := r.start(4)
	r.runAndExpect(run, "asked failed:camera_unknown")
	err := errors.Join(r.dora.AnswerTask(t.Context(), run, 1, wire.TaskAnswer{Who: carolUnit, Text: "渔船已全部回港"}),
		r.WriteAs(t.Context(), command.RunLevel, fusion.ID{}, "system", "", state.RunChange{ID: run}))
	_, file := fetch(t, r.House, "dora", "/plan-runs/"+run.String()+"/review/file")
	for _, want := range []string{"carol：渔船已全部回港", ",没有找到摄像机,", ",系统,"} {
		if err != nil || !strings.Contains(file, want) {
			t.Errorf("%v; no %q in\n%s", err, want, file)
		}
	}
}

func TestTheReviewNamesWhoWasLate(t *testing.T) {
	r := newPlanSite(t, "- {level: IV, do: task, title: =巡堤, to: [一组, 乡镇长], text: 报告水位, within: 1h}")
	run, ctx := r.start(4), t.Context()
	r.runAndExpect(run, "asked")
	alice := login(t, r.House, "alice")
	wantReason(t, alice.AnswerTask(ctx, run, 1, wire.TaskAnswer{Who: bobUnit}), "right_missing")
	if tasks := must[[]state.RunStep](t)(alice.Tasks(ctx)); len(tasks) != 1 || alice.AnswerTask(ctx, run, 1, wire.TaskAnswer{Text: "3 米"}) != nil {
		t.Fatalf("%+v", tasks)
	}
	r.clockOffset = 2 * time.Hour
	if err := r.WriteAs(ctx, command.StepAnswer, fusion.ID{}, "dora", "",
		state.StepChange{Run: run, N: 1, Who: bobUnit}); err != nil {
		t.Fatal(err)
	}
	review := must[plan.Review](t)(state.Look(r.Record, func(v *state.View) (plan.Review, error) { return plan.ReviewRun(v, run, state.MillisOf(r.now())) }))
	if l := review.Lines[0]; l.Asked != 3 || l.Answered != 2 || len(l.Late) != 2 || l.Late[0].Name != "bob" || l.Late[1] != (plan.LateAnswer{Name: "carol"}) {
		t.Errorf("%+v", l)
	}
	var file strings.Builder
	if err := review.WriteCSV(&file); err != nil || !strings.Contains(file.String(), "carol（未反馈）") || strings.Contains(file.String(), ",=巡堤") {
		t.Errorf("%v\n%s", err, &file)
	}
	if code, _ := fetch(t, r.House, "alice", "/plan-runs/"+run.String()+"/review/file"); code != http.StatusForbidden {
		t.Errorf("a member gets the review: %d", code)
	}
}

func TestOnlyTheDirectorKnowsTheScenario(t *testing.T) {
	r, ctx := newPlanSite(t, "- {level: IV, do: warning, title: 避险, hazard: 台风, colour: red, text: 转移}"), t.Context()
	bob, _ := state.Find(r.Record, (*state.View).User, "bob")
	bob.Roles = []fusion.Role{fusion.Commander}
	r.Do(command.UserSet, state.UserChange{User: bob})
	scenario := `events:
- {do: alert, title: 先来的秘密, from: alice, text: 滑坡, earliest: 10m, latest: 20m, within: 1m}
- {do: message, title: 后来的秘密, from: alice, to: 值班席, text: 秘密, earliest: 2h, latest: 3h}`
	x := must[state.Exercise](t)(r.dora.BeginExercise(ctx, sdk.NewID(), wire.ExerciseRequest{Name: "防汛", Scenario: []byte(scenario)}))
	run := r.start(4)
	r.clockOffset = 30 * time.Minute
	notice := r.runAndExpect(run, "done")[0].Result.Objects[0]
	at := "/exercises/" + x.ID.String()
	for user, paths := range map[string][]string{
		"bob":  {"/exercises", at + "/injects", at + "/review", at + "/review/file", "/events?limit=1000", "/entries", "/site"},
		"dave": {"/audit?limit=1000", "/events?limit=1000"},
	} {
		for _, path := range paths {
			code, body := fetch(t, r.House, user, path)
			// Nothing may reveal the scenario, and only /injects is refused.
			if strings.Contains(body, "秘密") || strings.Contains(body, "inject") || (code == http.StatusOK) == strings.HasSuffix(path, "injects") {
				t.Errorf("%s gets from %s: %d %s", user, path, code, body)
			}
		}
	}
	if list := must[[]state.Inject](t)(r.dora.Injects(ctx, x.ID)); list[0].At == 0 || list[1].At != 0 {
		t.Errorf("%+v", list)
	}
	if n, _ := state.Find(r.Record, (*state.View).Notice, notice); n.Exercise != "防汛" || !n.Open() {
		t.Errorf("%+v", n)
	}
	r.clockOffset = 5 * time.Hour // the exercise ends by itself, and no event comes after that
	r.runAndExpect(run, "done")
	review := must[plan.Review](t)(login(t, r.House, "bob").ReviewExercise(ctx, x.ID))
	if len(review.Lines) != 2 || review.Ended == 0 || review.Runs[0].Ended == 0 || count(r, (*state.View).OpenNotices) != 0 ||
		!slices.ContainsFunc(review.Lines, func(l plan.ReviewLine) bool { return l.Title == "先来的秘密" && len(l.Late) == 1 }) {
		t.Errorf("%+v", review)
	}
}

func TestStepsHaveOnlyTheRightsOfTheKeyThatStartedThem(t *testing.T) {
	r := newPlanSite(t, `
- {level: IV, do: warning, title: 避险, hazard: 台风, colour: 红色, text: 不要外出, divisions: [331124], lasts: 6h}`)
	s := strictSite{House: r.House, t: t}
	plansOnly := s.newKey(`{"name":"预案","user":"dora","rights":["plans"]}`).Secret
	mayWarn := s.newKey(`{"name":"预警","user":"dora","rights":["plans","warn"]}`)
	s.want(plansOnly, fmt.Sprintf(`POST /plan-runs {"plan":%q,"level":4}`, r.plan.ID), "2")
	run := must[[]state.PlanRun](t)(state.Look(r.Record, (*state.View).OpenRuns))[0].ID
	repeat := func(token string, step int) {
		s.want(token, fmt.Sprintf("POST /plan-runs/%s/steps/%d/repeat", run, step), "2")
	}
	r.runAndExpect(run, "failed:right_missing")
	repeat(plansOnly, 1)
	r.runAndExpect(run, "failed:right_missing failed:right_missing")
	repeat(mayWarn.Secret, 2)
	s.want(s.token("dave"), "DELETE /keys/"+mayWarn.Key.ID.String(), "2")
	r.runAndExpect(run, "failed:right_missing failed:right_missing failed:key_ended")
	if n := count(r, (*state.View).OpenNotices); n != 0 {
		t.Fatalf("the keys have issued %d warnings", n)
	}
	repeat(s.newKey(`{"name":"预警二","user":"dora","rights":["plans","warn"]}`).Secret, 3)
	r.runAndExpect(run, "failed:right_missing failed:right_missing failed:key_ended done")
}

func TestAKeyStartsNoStepBeyondItsRightsWhileAnUpgradeIsUnconfirmed(t *testing.T) {
	s := strictSite{House: apitest.New(t, apitest.Options{ClusterVersion: state.PreviousVersion}), t: t}
	dora := login(t, s.House, "dora")
	p := must[state.Plan](t)(dora.ImportPlan(t.Context(), sdk.NewID(), []byte(`name: 防台风
steps:
- {level: IV, do: message, title: 通知, text: 到岗, to: [alice]}
- {level: III, do: warning, title: 避险, hazard: 台风, colour: 红色, text: 不要外出, divisions: [331124], lasts: 6h}`)))
	keyWith := func(rights string) string {
		return s.newKey(`{"name":"预案","user":"dora","rights":["plans"` + rights + `]}`).Secret
	}
	plansOnly, writes, warns := keyWith(""), keyWith(`,"talk_anywhere"`), keyWith(`,"warn"`)
	start := fmt.Sprintf(`POST /plan-runs {"plan":%q,"level":4}`, p.ID)
	s.want(plansOnly, start, "403", "right_missing", "talk_anywhere")
	s.want(writes, start, "2")
	run := "POST /plan-runs/" + must[[]state.PlanRun](t)(state.Look(s.Record, (*state.View).OpenRuns))[0].ID.String()
	s.want(writes, run+`/level {"level":3}`, "403", "right_missing", "warn")
	s.want(warns, run+`/level {"level":3}`, "2")
	s.want(plansOnly, run+"/steps/2/skip {}", "2")
	s.want(writes, run+"/steps/2/repeat", "403", "right_missing")
	s.want(warns, run+"/steps/2/repeat", "2")
}
