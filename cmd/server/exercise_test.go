package server

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/peer"
)

const landslideScenario = `events:
  - {do: alert, title: 山体滑坡, from: 会商室电话, text: 后山村滑坡, earliest: 50m, latest: 55m}
`

// exerciseSite is a site with a dispatcher's console, a phone's page, and a trunk that exercises may not use.
type exerciseSite struct {
	t           *testing.T
	ctx         context.Context
	node        *siteNode
	trunkPeer   net.PacketConn
	desk, phone *peer.Chromium
}

func newExerciseSite(t *testing.T) *exerciseSite {
	needs.Browser(t)
	r := newRealSite(t)
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	t.Cleanup(cancel)
	s := &exerciseSite{t: t, ctx: ctx, node: r.Prepare("node-1", "warnings: {lines: 0}\n")}
	config, err := os.ReadFile(s.node.Config)
	s.check(err)
	s.trunkPeer, err = net.ListenPacket("udp", "127.0.0.1:0")
	s.check(err)
	context.AfterFunc(ctx, func() { _ = s.trunkPeer.Close() })
	trunk := fmt.Sprintf("telephone:\n  trunks: [{name: pstn, transport: udp, hosts: [%q]}]\n", s.trunkPeer.LocalAddr())
	s.check(os.WriteFile(s.node.Config, bytes.Replace(config, []byte("telephone:\n"), []byte(trunk), 1), 0o600))
	r.Nodes = append(r.Nodes, s.node)
	r.Start(s.node)
	admin, err := s.node.FirstLogin(ctx)
	s.check(err)
	s.node.Session.Store(admin)
	r.Until(time.Minute, "the version", func() bool { return r.Status(s.node).Record.Version == state.ClusterVersion })
	if s.desk = r.browse(t, s.node); s.desk == nil {
		t.Fatal("no browser")
	}
	var invited wire.PhoneInvitation
	s.call("POST", "/phones/invitations", wire.PhoneInvitationRequest{Groups: []fusion.Number{firstGroup}}, &invited)
	sample, err := speech.Load("pilot")
	s.check(err)
	s.phone, err = peer.StartChromium(t.Context(), peer.ChromiumConfig{
		Dir: t.TempDir(), Microphone: sample, Trust: s.node.Trust, Width: 390, Height: 844, Touch: true, Deaf: true,
	})
	s.check(err)
	t.Cleanup(s.phone.Close)
	s.check(s.phone.Open(ctx, "https://"+s.node.HTTP+"/m#"+invited.Code), s.phone.Type(ctx, "enrol-name", "Wang"))
	s.click(s.phone, "enrol-go")
	s.check(s.phone.Until(ctx, `document.querySelector('[data-testid="ptt"].ready')`))
	return s
}

func (s *exerciseSite) check(errs ...error) {
	s.t.Helper()
	if err := errors.Join(errs...); err != nil {
		s.t.Fatal(err)
	}
}

func (s *exerciseSite) call(method, path string, body, out any) {
	s.t.Helper()
	s.check(s.node.Session.Load().Call(s.ctx, method, path, body, out))
}

func (s *exerciseSite) click(b *peer.Chromium, ids ...string) {
	s.t.Helper()
	for _, id := range ids {
		awaitText(s.t, b, testID(id), "")
		s.check(b.Click(s.ctx, id))
	}
}

func testID(id string) string { return `[data-testid="` + id + `"]` }

func TestRealAndExerciseAreToldApartAtTheDeskThePhoneAndTheLargeScreen(t *testing.T) {
	s := newExerciseSite(t)
	// A page that was just clicked on would confirm its own user's warning.
	s.check(s.desk.Open(s.ctx, "https://"+s.node.HTTP))
	awaitText(t, s.desk, testID("status-open"), "")
	var me wire.Me
	s.call("GET", "/me", nil, &me)
	// A warning from before the exercise stays real.
	draft := notify.WarningDraft{Hazard: "11B03", Colour: warning.Red, Audience: state.Audience{
		Units: []fusion.Number{me.Unit.Number}, Groups: []fusion.Number{firstGroup},
	}}
	s.call("POST", "/warnings", draft, nil)
	var x state.Exercise
	s.call("POST", "/exercises", wire.ExerciseRequest{Name: "防汛", Scenario: []byte(landslideScenario)}, &x)
	awaitText(t, s.desk, testID("own-warning")+" "+testID("real"), "非演练")
	awaitText(t, s.desk, testID("exercise-end"), "结束演练")
	awaitText(t, s.desk, testID("exercise-real"), "暴雨红色预警")
	awaitText(t, s.phone, testID("own-warning")+" "+testID("real"), "非演练")
	s.click(s.desk, "own-confirm")
	s.checkRealCallList()

	// From here on everything belongs to the exercise, except an alert. It is marked as play, and then real again.
	s.call("POST", "/orders", map[string]any{"groups": []fusion.Number{firstGroup}, "text": "立即撤离"}, nil)
	awaitText(t, s.phone, testID("own-warning")+" "+testID("emergency"), "紧急")
	s.click(s.phone, "confirm")
	awaitText(t, s.phone, testID("urgent")+" "+testID("drill"), "演练")
	awaitText(t, s.phone, testID("urgent")+" "+testID("emergency"), "紧急")
	awaitText(t, s.phone, testID("urgent")+" "+testID("ptt"), "对 指挥一组")
	s.click(s.desk, "nav-dispatch")
	awaitText(t, s.desk, ".recent .emergency "+testID("drill"), "演练")
	s.call("POST", "/warnings", notify.WarningDraft{Hazard: "11B01", Colour: warning.Blue, Audience: state.Audience{
		Units: []fusion.Number{10801}, NamedOnly: true,
	}}, nil)
	s.call("POST", "/exercises/"+x.ID.String()+"/injects/1/play", nil, nil)
	var marked state.Alert
	s.call("POST", "/alerts", wire.AlertRequest{Text: "有人落水"}, &marked)
	s.click(s.desk, "alert-"+marked.ID.String(), "alert-"+marked.ID.String()+"-play", "ask-yes")
	s.click(s.desk, "alert-"+marked.ID.String()+"-real", "ask-yes")
	realRow, exerciseRow := testID("matter")+":has("+testID("real")+")", testID("matter")+":has(.chip.exercise)"
	awaitText(t, s.desk, realRow, "有人落水")

	screen := s.phone
	openLargeScreen(t, screen, s.node)
	awaitText(t, screen, testID("exercise-real"), "暴雨红色预警")
	awaitText(t, screen, realRow, "求救 · 值班员") // the large screen shows no words of a call for help
	awaitText(t, screen, exerciseRow, "求救 · 会商室电话")
	awaitText(t, screen, exerciseRow, "立即撤离")

	// Ending the exercise removes its alert, and keeps the real one.
	s.click(s.desk, "exercise-end", "ask-yes")
	s.check(s.desk.Until(s.ctx, `!document.querySelector('[data-testid="queue"]').textContent.includes('后山村滑坡')`))
	awaitText(t, s.desk, testID("queue"), "有人落水")
	s.checkLogAndReview(x)
	s.click(s.desk, "exercise-begin")
	awaitText(t, s.desk, testID("exercise-in-force"), "暴雨红色预警")
}

// checkRealCallList checks that a call for a real call list may use the trunk during an exercise.
func (s *exerciseSite) checkRealCallList() {
	const head, mobile = 10700, "13900000007"
	s.call("PUT", "/units/10700", state.Unit{Name: "李镇长", Kind: state.PersonUnit}, nil)
	s.call("PUT", "/contacts/10700", state.Contact{Mobiles: []string{mobile}}, nil)
	err := s.node.Session.Load().Call(s.ctx, "POST", "/calls", wire.Placing{Digits: mobile}, nil)
	if err == nil || !strings.Contains(err.Error(), "exercise_fence") {
		s.t.Fatalf("an exercise call over the trunk: got %v, want exercise_fence", err)
	}
	var list wire.NoticeInfo
	s.call("POST", "/call-lists", notify.CallListDraft{
		Title: "到岗", Text: "立即到岗", Actual: true, Audience: state.Audience{Units: []fusion.Number{head}, NamedOnly: true},
	}, &list)
	s.click(s.desk, "nav-callboard", "board-of-"+list.ID.String())
	awaitText(s.t, s.desk, "main, .main", "李镇长")
	s.click(s.desk, "board-take")
	for packet := make([]byte, 4096); !bytes.HasPrefix(packet, []byte("INVITE sip:"+mobile)); {
		_, _, err := s.trunkPeer.ReadFrom(packet)
		s.check(err)
	}
	s.checkRealIncident()
	s.click(s.desk, "person-confirm")
}

// checkRealIncident opens an incident from the real call in progress, checks that it is real, and closes it.
func (s *exerciseSite) checkRealIncident() {
	var calls struct{ Items []wire.CallInfo }
	if s.call("GET", "/calls", nil, &calls); len(calls.Items) != 1 {
		s.t.Fatalf("the calls: %+v", calls)
	}
	var x state.Incident
	s.call("POST", "/incidents", wire.IncidentRequest{Title: "被困", Kind: state.CallItem, Key: calls.Items[0].ID.String()}, &x)
	if x.Exercise != "" {
		s.t.Errorf("a real call's incident has the mark %q", x.Exercise)
	}
	s.call("PATCH", "/incidents/"+x.ID.String(), map[string]string{"state": "closed", "result": "已获救"}, nil)
}

// checkLogAndReview checks the duty log, its table and the review of an exercise that has ended.
func (s *exerciseSite) checkLogAndReview(x state.Exercise) {
	s.click(s.desk, "nav-positions")
	awaitText(s.t, s.desk, "tr.alert", "【演练】会商室电话")
	awaitText(s.t, s.desk, "tr.order", "【演练】立即撤离")
	awaitText(s.t, s.desk, "tr.exercise", "开始演练：防汛")
	awaitText(s.t, s.desk, "tr.exercise", "结束演练：防汛")
	_, err := peer.Eval[bool](s.ctx, s.desk, `(URL.createObjectURL = (b) => { window.saved = b; return '#' }, true)`)
	s.check(err)
	s.click(s.desk, "log-export")
	table, err := peer.Eval[string](s.ctx, s.desk, `window.saved.text()`)
	unmarked := func(row string) bool {
		return strings.Contains(row, "有人落水") && !strings.Contains(row, "演练")
	}
	if !strings.Contains(table, "【演练】会商室电话") || !slices.ContainsFunc(strings.Split(table, "\n"), unmarked) {
		s.t.Errorf("the log's table: %s, %v", table, err)
	}

	s.click(s.desk, "nav-plans", "past-"+x.ID.String())
	awaitText(s.t, s.desk, testID("review"), "人工发布的预警")
	raw, err := s.node.Session.Load().Raw(s.ctx, "GET", "/api/v1/exercises/"+x.ID.String()+"/review/file", nil, nil)
	review := string(raw)
	if !strings.Contains(review, "台风蓝色预警") || !strings.Contains(review, "立即撤离") || strings.Contains(review, "暴雨") ||
		!strings.Contains(review, "山体滑坡,未全部反馈") {
		s.t.Errorf("the review: %s, %v", review, err)
	}
}
