package server

import (
	"context"
	"fmt"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/peer"
)

// callAPI makes a request as a node's administrator.
func callAPI[T any](t *testing.T, n *siteNode, method, path string, body any) (answer T) {
	t.Helper()
	if err := n.Session.Load().Call(t.Context(), method, path, body, &answer); err != nil {
		t.Fatalf("%s %s: %v", method, path, err)
	}
	return answer
}

func clickOn(t *testing.T, b *peer.Chromium, ids ...string) {
	t.Helper()
	for _, id := range ids {
		awaitText(t, b, fmt.Sprintf(`[data-testid=%q]`, id), "")
		if err := b.Click(t.Context(), id); err != nil {
			t.Fatal(err)
		}
	}
}

// placeSite runs "guantong site place" at a new site, once that has reached the current cluster version.
func placeSite(r *realSite, place ...string) {
	r.Until(time.Minute, "its cluster version", func() bool { return r.Status(r.Nodes[0]).Record.Version == state.ClusterVersion })
	r.Command(r.Nodes[0], append([]string{"site", "place"}, place...)...)
}

// townshipOf founds a site below a county, and enrols it there.
func townshipOf(county *realSite, number fusion.Site) *realSite {
	town := newOtherSite(county, fmt.Sprint(number), "")
	placeSite(town, fmt.Sprint("51018110", number), "under", "1")
	enrolWith(county, town, number)
	return town
}

func enrolWith(county, town *realSite, number fusion.Site) {
	town.Command(town.Nodes[0], "site", "enrol", county.Command(county.Nodes[0], "site", "invite", fmt.Sprint(number)))
	county.Until(time.Minute, "the link", func() bool { return county.siteHasState(county.Nodes[0], number, "reachable") })
}

func TestATownshipsPageNamesWhomItDoesNotReach(t *testing.T) {
	t.Parallel()
	county := newRealSite(t)
	countyNode := county.StartFirstNode()
	placeSite(county, "510181")
	town := townshipOf(county, 7)
	other := newOtherSite(county, "8", "")
	placeSite(other, "510181108")
	enrolWith(county, other, 8)
	n := town.Nodes[0]
	// The townships 7 and 8 share a group of the county, but haven't enrolled each other, and 8 isn't in the tree.
	const gap = "in group 10001, messages of site 7 do not reach site 8 县站8"
	output := county.Command(countyNode, "site", "share", "10001", "7", "8")
	if !strings.Contains(output, gap) && !strings.Contains(output, "site 7 has not said yet whether it reaches site 8") {
		t.Errorf("the command doesn't name the gap: %s", output)
	}
	town.Until(time.Minute, "both sites to name the gap", func() bool {
		return strings.Contains(county.Command(countyNode, "site", "list"), gap) && strings.Contains(town.Command(n, "site", "list"), gap)
	})
	b := town.browse(t, n)
	if b == nil {
		t.Fatal("no browser")
	}
	clickOn(t, b, "nav-health")
	awaitText(t, b, `[data-gap="10001/7"]`, "本站发出的到不了：县站8")

	checkMessageAndOrder(t, b, n)
	checkOrderIsReadOut(town, n)
	checkCountyOrder(t, b, county, countyNode)
	checkCallListStaysOpen(t, county, countyNode)
	checkMembersAfterEnrolment(t, other, town)
	checkPlanStep(t, b, n)
	checkDutyLog(t, n)
	countyNode.Kill()
	checkUndeliveredReport(t, b, n)
	county.Restart(countyNode)
	awaitText(t, b, `.good[data-testid="chain-due"]`, "已上报 1 期")

	// With the county down again, the large screen lists everything that wasn't delivered.
	countyNode.Kill()
	signFirstReport(t, n)
	openLargeScreen(t, b, n)
	awaitText(t, b, "aside", "报告未送达")
	awaitText(t, b, "aside", "通报响应级别：1 处无法送达（镇长）")
	awaitText(t, b, "body", "县站8")
}

func checkMessageAndOrder(t *testing.T, b *peer.Chromium, n *siteNode) {
	callAPI[state.Unit](t, n, http.MethodPut, "/units/70501", state.Unit{Name: "村主任", Kind: state.PersonUnit})
	callAPI[state.Contact](t, n, http.MethodPut, "/contacts/70501", state.Contact{Mobiles: []string{"13900000501"}})
	callAPI[state.Member](t, n, http.MethodPut, "/groups/10001/members/70501", state.Member{Talk: true})
	flash := wire.MessageRequest{To: []fusion.Number{10001}, Text: "山洪来了", Precedence: fusion.Flash}
	m := callAPI[state.Message](t, n, http.MethodPost, "/messages", flash)
	clickOn(t, b, "nav-messages", "thread-10001")
	awaitText(t, b, `[data-testid="gap-10001"]`, "县站8")
	summary := fmt.Sprintf(`[data-testid="message-%s"] [data-testid="reach"][data-done="false"]`, m.ID)
	awaitText(t, b, summary+` li:first-child[data-unreached="site-8"]`, "未与本站互相登记")
	awaitText(t, b, summary+` [data-unreached="70501"]`, "只有手机号")
	awaitText(t, b, summary+` .sites [data-delivery="delivered"]`, "已送达 1")
	carriage := callAPI[struct{ Items []wire.CarriageInfo }](t, n, http.MethodGet, "/messages/"+m.ID.String()+"/carriage", nil).Items
	if len(carriage) != 2 || carriage[0].State != state.Arrived || carriage[1].State != state.NotEnrolled || carriage[1].Name != "县站8" {
		t.Errorf("carriage = %+v, want arrived at the county, and site 8 not enrolled", carriage)
	}

	order := callAPI[state.RollCall](t, n, http.MethodPost, "/orders", map[string]any{"group": 10001, "text": "全体撤离"})
	clickOn(t, b, "nav-dispatch")
	row := testID("order-" + order.ID.String())
	choose(t, b, row)
	awaitText(t, b, row+" .line", "现在送不到县站8")
	awaitText(t, b, row+` [data-unreached="site-8"]`, "请电话通知该站点值班室")
}

// checkOrderIsReadOut waits for the words of the order in the shared group, where another site may have radios.
func checkOrderIsReadOut(town *realSite, n *siteNode) {
	if _, err := exec.LookPath("espeak-ng"); err != nil {
		return
	}
	town.Until(time.Minute, "the order's words", func() bool {
		var bursts struct{ Items []state.Burst }
		_ = n.Session.Load().Call(context.Background(), http.MethodGet, "/bursts?group=10001", nil, &bursts)
		return slices.ContainsFunc(bursts.Items, func(x state.Burst) bool { return x.Name == "预警播报" })
	})
}

// choose clicks a row of the queue, or a name in it, without hitting a button inside.
func choose(t *testing.T, b *peer.Chromium, selector string) {
	t.Helper()
	awaitText(t, b, selector, "")
	if _, err := peer.Eval[bool](t.Context(), b, fmt.Sprintf(`!document.querySelector(%q).click()`, selector)); err != nil {
		t.Fatal(err)
	}
}

// checkCallListStaysOpen checks that a call list doesn't end while the township calls a member for it.
// The county must know the township's unit 70501 already.
func checkCallListStaysOpen(t *testing.T, county *realSite, countyNode *siteNode) {
	callAPI[state.Group](t, countyNode, http.MethodPut, "/groups/10050", map[string]any{"name": "村主任组"})
	callAPI[state.Member](t, countyNode, http.MethodPut, "/groups/10050/members/70501", state.Member{Talk: true})
	start := func(to state.Audience) string {
		draft := map[string]any{"title": "到岗", "audience": to}
		return "/notices/" + callAPI[wire.NoticeInfo](t, countyNode, http.MethodPost, "/call-lists", draft).ID.String()
	}
	foreign := start(state.Audience{Groups: []fusion.Number{10050}})
	local := start(state.Audience{Units: []fusion.Number{10802}})
	county.Until(time.Minute, "a later list of our own people to end", func() bool {
		_ = countyNode.Session.Load().Call(t.Context(), http.MethodPost, local+"/recipients/10802/confirm", struct{}{}, nil)
		return callAPI[wire.NoticeInfo](t, countyNode, http.MethodGet, local, nil).Cause == state.NoticeDone
	})
	var x wire.NoticeInfo
	county.Until(time.Minute, "the township to list its member", func() bool {
		x = callAPI[wire.NoticeInfo](t, countyNode, http.MethodGet, foreign, nil)
		return len(x.Foreign) == 0
	})
	if !x.Open() || x.Tally.Listed != 1 || x.Tally.ToCall != 1 {
		t.Errorf("the list has ended by %q, with the tally %+v", x.Cause, x.Tally)
	}
}

// checkCountyOrder checks that both sites show an order of the county as not reaching unit 70501, who has only
// a mobile number. b is the township's page.
func checkCountyOrder(t *testing.T, b *peer.Chromium, county *realSite, countyNode *siteNode) {
	county.Until(time.Minute, "the township's release", func() bool {
		return county.sites(countyNode)[0].ClusterVersion == state.ClusterVersion
	})
	order := callAPI[state.RollCall](t, countyNode, http.MethodPost, "/orders", map[string]any{"group": 10001, "text": "沿河撤离"})
	card := fmt.Sprintf(`[data-testid="order-%s"]`, order.ID)
	choose(t, b, card)
	awaitText(t, b, card+` [data-testid="order-from"]`, "本站人员")
	awaitText(t, b, card+` [data-testid="order-missing"][data-unreached="70501"]`, "村主任")
	choose(t, b, card+` [data-unreached="70501"]`)
	awaitText(t, b, card+` [data-testid="order-chosen"]`, "13900000501")
	county.Until(time.Minute, "the county to know why", func() bool {
		s := callAPI[delivery.Summary](t, countyNode, http.MethodGet, "/deliveries/"+order.ID.String(), nil)
		return slices.Contains(s.Unreached,
			delivery.Unreached{Unit: 70501, Name: "县站7 村主任", Reason: delivery.OnlyMobile, Advice: delivery.CallSite})
	})
	reached := "/orders/" + order.ID.String() + "/reached"
	if err := countyNode.Session.Load().Call(t.Context(), http.MethodPost, reached, map[string]any{"unit": 70501}, nil); err != nil {
		t.Fatal(err)
	}
	awaitText(t, b, card, "已确认 1 人")
}

// checkMembersAfterEnrolment checks that a township gets the other's group members once they enrol each other.
// For that the relay must drain its queue of introductions, as for a large group.
func checkMembersAfterEnrolment(t *testing.T, other, town *realSite) {
	other.Command(other.Nodes[0], "site", "enrol", town.Command(town.Nodes[0], "site", "invite", "8"))
	other.Until(time.Minute, "the other township's member", func() bool {
		members := callAPI[struct{ Items []state.Member }](t, other.Nodes[0], http.MethodGet, "/groups/10001/members", nil)
		return slices.ContainsFunc(members.Items, func(m state.Member) bool { return m.Unit == 70501 })
	})
}

func checkPlanStep(t *testing.T, b *peer.Chromium, n *siteNode) {
	callAPI[state.Unit](t, n, http.MethodPut, "/units/70500", state.Unit{Name: "镇长", Kind: state.PersonUnit})
	callAPI[state.Contact](t, n, http.MethodPut, "/contacts/70500", state.Contact{Mobiles: []string{"13900000500"}})
	p := callAPI[state.Plan](t, n, http.MethodPost, "/plans", map[string]any{"content": state.PlanContent{Name: "防台风", Steps: []state.Step{
		{Level: 4, Kind: state.MessageStep, Title: "通报响应级别", To: []string{"镇长"}, Text: "启动Ⅳ级响应"},
		{Level: 4, Kind: state.ReportsStep, Title: "每日报告", At: []string{"07:00"}},
	}}})
	callAPI[wire.RunInfo](t, n, http.MethodPost, "/plan-runs", wire.RunRequest{Plan: p.ID, Level: 4})
	clickOn(t, b, "nav-plans")
	awaitText(t, b, `[data-testid="step-2"] .good[data-testid="step-verdict"]`, "✔ 已完成")
	// This site has no gateway for texts and no trunk.
	awaitText(t, b, `[data-testid="step-1"] [data-unreached="70500"]`, "13900000500")
	awaitText(t, b, `[data-testid="step-1"] .bad[data-testid="step-verdict"]`, "未全部送达")
	clickOn(t, b, "run-review")
	awaitText(t, b, `[data-testid="review"] .verdict.bad`, "1 项未全部送达")
}

// checkDutyLog checks that the duty log names those whom the earlier order and plan step didn't reach.
func checkDutyLog(t *testing.T, n *siteNode) {
	desk := callAPI[struct{ Items []state.Position }](t, n, http.MethodGet, "/positions", nil).Items[0].Number
	var lines []string
	for _, x := range callAPI[wire.ShiftLog](t, n, http.MethodGet, "/positions/"+desk.String()+"/log", nil).Shortfalls {
		for _, u := range x.Unreached {
			lines = append(lines, x.Kind+" "+u.Name)
		}
	}
	for _, want := range []string{"order 县站8", "order 村主任", "call_list 镇长"} {
		if !slices.Contains(lines, want) {
			t.Errorf("the duty log lacks %q: %q", want, lines)
		}
	}
}

func signFirstReport(t *testing.T, n *siteNode) state.Report {
	form := state.ReportForm{Kind: "OTHER", Title: "张村山体滑坡", Level: 3, Counts: map[string]int{"dead": 1}}
	r := callAPI[state.Report](t, n, http.MethodPost, "/reports", wire.ReportDraft{Form: form})
	return callAPI[state.Report](t, n, http.MethodPost, "/reports/"+r.ID.String()+"/sign", wire.ReportSignature{Revision: r.Revision})
}

func checkUndeliveredReport(t *testing.T, b *peer.Chromium, n *siteNode) {
	r := signFirstReport(t, n)
	clickOn(t, b, "nav-dispatch")
	awaitText(t, b, testID("task-"+r.Incident.String()), "请电话报告")
	clickOn(t, b, "reports-unarrived")
	awaitText(t, b, `.bad[data-testid="chain-due"]`, "通信中断：请电话报告")
	awaitText(t, b, `.bad[data-testid="chain-due"]`, "书面初报还剩")
	awaitText(t, b, `[role="dialog"] [data-delivery="unreachable"]`, "无法送达")
}
