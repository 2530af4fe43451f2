package api_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

// signoffSite has two signers: alice, who uses a phone, and dora, who writes the requests.
type signoffSite struct {
	*planSite
	phone *sdk.Client
}

func newSignoffSite(t *testing.T) signoffSite {
	cfg := plan.SignoffConfig{Warnings: true, Levels: true, Signers: []fusion.Number{aliceUnit, 12004}, Wait: time.Hour}
	h := apitest.New(t, apitest.Options{Config: api.Config{Signoff: cfg},
		Warnings: func(_ context.Context, r notify.Received) (notify.Taken, error) {
			n := state.Notice{Warning: &state.StoredWarning{Warning: r.Warning}, Source: r.Source}
			return notify.Taken{}, r.Hold(n)
		}})
	s := signoffSite{planSite: &planSite{House: h, t: t, dora: login(t, h, "dora")}}
	s.phone, _ = enrolPhone(t, h, invite(t, login(t, h, "dave"), wire.PhoneInvitationRequest{User: "alice"}).Code, "")
	s.plan = must[state.Plan](t)(s.dora.ImportPlan(t.Context(), sdk.NewID(), []byte(
		"name: 防台风\nsteps: [{level: III, do: warning, title: 避险, hazard: 台风, colour: red, text: '{级别}勿外出'}]")))
	return s
}

// held checks the reply to a request, and returns the one request that the signer then sees.
func (s signoffSite) held(_ any, err error) wire.SignoffInfo {
	s.t.Helper()
	wantReason(s.t, err, "signoff_waits")
	return s.onlyRequest()
}

func (s signoffSite) onlyRequest() wire.SignoffInfo {
	s.t.Helper()
	list := must[[]wire.SignoffInfo](s.t)(s.phone.Signoffs(s.t.Context()))
	if len(list) != 1 {
		s.t.Fatalf("the requests are %+v", list)
	}
	return list[0]
}

func (s signoffSite) decide(decision func(context.Context, fusion.ID, string) error, x wire.SignoffInfo) {
	s.t.Helper()
	if err := decision(s.t.Context(), x.ID, ""); err != nil {
		s.t.Fatal(err)
	}
}

func (s signoffSite) onlyNotice(kind state.NoticeKind) state.Notice {
	s.t.Helper()
	open := must[[]wire.NoticeInfo](s.t)(s.dora.OpenNotices(s.t.Context()))
	if len(open) != 1 || open[0].Kind != kind {
		s.t.Fatalf("the open notices are %+v, want one %s", open, kind)
	}
	return open[0].Notice
}

// overrideAfter commits a dispatcher's override at a later time.
func (s signoffSite) overrideAfter(d time.Duration, x wire.SignoffInfo) error {
	s.clockOffset = d
	return s.WriteAs(s.t.Context(), command.SignoffOverride, fusion.ID{}, "dora", "",
		state.SignoffDecision{ID: x.ID, Note: "电话不通"})
}

func redRainDraft() notify.WarningDraft {
	return notify.WarningDraft{Hazard: "暴雨", Colour: warning.Red}
}

func TestAWarningGoesOutOnlyWhenASecondPersonHasSignedIt(t *testing.T) {
	s, ctx, id, draft := newSignoffSite(t), t.Context(), sdk.NewID(), redRainDraft()
	speech := must[state.Attachment](t)(s.dora.Upload(ctx, "a.wav", "audio/wav", strings.NewReader("RIFF")))
	draft.Recording = &speech
	s.held(s.dora.Warn(ctx, id, draft))
	x, bob := s.held(s.dora.Warn(ctx, id, draft)), login(t, s.House, "bob")
	if told := s.onlyNotice(state.CallList).Audience.Units; !slices.Equal(told, []fusion.Number{aliceUnit}) {
		t.Errorf("told: %v", told)
	}
	if code, _ := fetch(t, s.House, "alice", "/files/"+x.Recording.Hash); code != http.StatusOK {
		t.Errorf("the signer can't hear the recording: %d", code)
	}
	if list := must[[]wire.SignoffInfo](t)(bob.Signoffs(ctx)); len(list) != 0 {
		t.Errorf("bob sees %+v", list)
	}
	wantReason(t, s.dora.SignSignoff(ctx, x.ID, ""), "signoff_not_yours")
	wantReason(t, bob.SignSignoff(ctx, x.ID, ""), "signoff_not_yours")
	wantReason(t, bob.WithdrawSignoff(ctx, x.ID, ""), "right_missing")
	wantReason(t, s.dora.OverrideSignoff(ctx, x.ID, ""), "signoff_not_due")
	s.decide(s.phone.SignSignoff, x)
	wantReason(t, s.phone.SignSignoff(ctx, x.ID, ""), "signoff_over")
	n := s.onlyNotice(state.WarningIssued)
	text := wire.SignoffLine{Label: "短信", Text: notify.ShortText(n, state.Recipient{}, notify.OneSMS)}
	if n.ID != id || n.By != "dora" || n.Signoff.By != "alice" || n.Signoff.Override ||
		!slices.Contains(x.Lines, text) {
		t.Errorf("%+v was shown as %+v", n, x)
	}
	// Nobody has taken the position.
	if log := must[wire.ShiftLog](t)(s.dora.ShiftLog(ctx, dutyPosition, 1, 0)); len(log.Entries) != 2 {
		t.Errorf("the duty log should have the request and the decision: %+v", log.Entries)
	}
}

func TestChangesAndImportsOfAPublicWarningWaitToo(t *testing.T) {
	s, ctx, named := newSignoffSite(t), t.Context(), redRainDraft()
	named.Audience = state.Audience{NamedOnly: true, Units: []fusion.Number{bobUnit}}
	internal := must[wire.NoticeInfo](t)(s.dora.Warn(ctx, sdk.NewID(), named))
	internal = must[wire.NoticeInfo](t)(s.dora.UpdateWarning(ctx, sdk.NewID(), internal.ID, named))
	wider := notify.WarningDraft{Audience: state.Audience{Duties: []string{"*"}, Units: named.Audience.Units}}
	x := wire.SignoffInfo{Object: internal.ID}
	for _, d := range []notify.WarningDraft{wider, {Description: "雨更大"}} {
		x = s.held(s.dora.UpdateWarning(ctx, sdk.NewID(), x.Object, d))
		s.decide(s.phone.SignSignoff, x)
	}
	later := state.MillisOf(time.Now().Add(100 * time.Hour))
	extension := s.held(s.dora.ExtendWarning(ctx, sdk.NewID(), x.Object, later))
	_, err := s.dora.CancelWarning(ctx, sdk.NewID(), x.Object, "雨停")
	wantReason(t, err, "signoff_waits")
	s.decide(s.phone.SignSignoff, extension)
	x = s.onlyRequest()
	wantReason(t, s.phone.SignSignoff(ctx, x.ID, ""), "signoff_outdated")
	s.decide(s.dora.WithdrawSignoff, x)
	s.onlyNotice(state.WarningExtended)

	file := string(must[[]byte](t)(os.ReadFile("../../fusion/warning/capxml/testdata/cap.xml")))
	for range 2 {
		url := s.URL + "/api/v1/warnings/import"
		r := must[*http.Request](t)(http.NewRequestWithContext(ctx, http.MethodPost, url, strings.NewReader(file)))
		r.Header.Set("Authorization", "Bearer "+s.dora.Token())
		if _, body := doRequest(t, s.House, r); !strings.Contains(body, `"signoff"`) || !s.onlyRequest().MaySign {
			t.Error(body)
		}
	}
}

func TestADispatcherGoesAheadAfterSilenceButNotAfterARejection(t *testing.T) {
	s, ctx := newSignoffSite(t), t.Context()
	x := s.held(s.dora.Warn(ctx, sdk.NewID(), redRainDraft()))
	s.decide(s.phone.RejectSignoff, x)
	wantReason(t, s.overrideAfter(61*time.Minute, x), "signoff_rejected")
	s.decide(s.dora.WithdrawSignoff, x)
	x = s.held(s.dora.Warn(ctx, sdk.NewID(), redRainDraft()))
	wantReason(t, s.overrideAfter(100*time.Hour, x), "signoff_outdated")
	if err := s.overrideAfter(61*time.Minute, x); err != nil {
		t.Fatal(err)
	}
	words := s.onlyNotice(state.WarningIssued).Signoff.Chinese()
	log := must[[]state.Entry](t)(state.Look(s.Record, func(v *state.View) ([]state.Entry, error) {
		return v.Entries(0, 1<<46, fusion.ID{}, 10)
	}))
	audit := must[[]state.Audit](t)(login(t, s.House, "dave").Audit(ctx, 0, 500))
	isOverride := func(a state.Audit) bool { return a.Action == "signoff.override" && a.Result == "ok" }
	if !strings.HasPrefix(words, "未经签发：无人按时答复，dora于") || !strings.HasSuffix(words, "先行发出（电话不通）") ||
		len(log) != 4 || log[0].Text != x.Title+"："+words ||
		!slices.ContainsFunc(audit, isOverride) {
		t.Errorf("%s\n%+v\n%+v", words, log, audit)
	}
}

func TestALevelAndItsPlansWarningAreEachSignedOff(t *testing.T) {
	s, ctx, run := newSignoffSite(t), t.Context(), sdk.NewID()
	start := wire.RunRequest{Plan: s.plan.ID, Level: 3}
	x := s.held(s.dora.StartPlan(ctx, sdk.NewID(), start))
	s.Do(command.PlanSet, state.PlanChange{ID: s.plan.ID, Version: 1, Content: s.plan.Content})
	wantReason(t, s.phone.SignSignoff(ctx, x.ID, ""), "signoff_outdated")
	s.decide(s.dora.WithdrawSignoff, x)
	x = s.held(s.dora.StartPlan(ctx, run, start))
	if x.Title != "启动《防台风》Ⅲ级响应" || fmt.Sprint(x.Lines) != "[{避险 Ⅲ级勿外出}]" ||
		count(s.planSite, (*state.View).OpenRuns) != 0 {
		t.Errorf("%+v", x)
	}
	s.decide(s.phone.SignSignoff, x)
	s.runAndExpect(run, "asked")
	s.onlyNotice(state.CallList)
	s.Do(command.RunLevel, state.RunChange{ID: run, Level: 4}) // withdraws the step's request
	s.decide(s.phone.SignSignoff, s.held(s.dora.SetLevel(ctx, sdk.NewID(), run, 2)))
	s.runAndExpect(run, "cancelled asked")
	s.decide(s.phone.SignSignoff, s.onlyRequest())
	step := s.runAndExpect(run, "cancelled done")[1]
	s.decide(s.phone.SignSignoff, s.held(s.dora.EndRun(ctx, sdk.NewID(), run)))
	r := must[wire.RunInfo](t)(s.dora.PlanRun(ctx, run)).Run
	if r.Ended == 0 || r.Changes[0].Signoff.By != "alice" ||
		step.Result.Objects[0] != s.onlyNotice(state.WarningIssued).ID {
		t.Errorf("%+v, %+v", r, step)
	}
}

func TestTheEndOfAnExerciseWithdrawsOnlyItsOwnRequests(t *testing.T) {
	s, ctx := newSignoffSite(t), t.Context()
	actual := s.held(s.dora.Warn(ctx, sdk.NewID(), redRainDraft()))
	x := must[state.Exercise](t)(s.dora.BeginExercise(ctx, sdk.NewID(), wire.ExerciseRequest{Name: "防汛"}))
	_, err := s.dora.Warn(ctx, sdk.NewID(), redRainDraft())
	wantReason(t, err, "signoff_waits")
	if err := s.dora.EndExercise(ctx, x.ID); err != nil || s.onlyRequest().ID != actual.ID {
		t.Error("the real request is gone:", err)
	}
}

func TestADispatcherCannotGiveAPhoneASignersName(t *testing.T) {
	s := newSignoffSite(t)
	i := invite(t, s.dora, wire.PhoneInvitationRequest{People: []fusion.Number{aliceUnit, bobUnit}})
	codes := must[[]wire.PersonalCode](t)(s.dora.PersonalCodes(t.Context(), i.ID))
	if len(codes) != 2 || codes[0].Code != "" || codes[0].Refusal != "right_missing" || codes[1].Code == "" {
		t.Errorf("%+v", codes)
	}
}
