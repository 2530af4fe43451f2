package server

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/peer"
)

func TestAnUntakenSOSAtTheLastServerReachesTheSiteAboveWithoutAClick(t *testing.T) {
	t.Parallel()
	county := newThreeNodeSite(t)
	city := newOtherSite(county, "2", "")
	top, last := city.Nodes[0], county.Nodes[2]
	placeSite(city, "331100")
	placeSite(county, "331124")
	county.Command(county.Nodes[0], "site", "join", city.Command(top, "site", "invite", "1"), "331124")
	county.Until(time.Minute, "the county to be in the tree", func() bool {
		return strings.Contains(county.Command(last, "site", "tree"), "\n  1 ") && county.AppliedSpread() == 0
	})
	county.Nodes[0].Process.Kill()
	county.Nodes[1].Process.Kill()
	callAPI[state.Alert](t, last, http.MethodPost, "/alerts", wire.AlertRequest{Text: "房屋倒塌"})
	city.Until(100*time.Second, "the SOS at the city", func() bool {
		open, _ := peer.List[state.Alert](t.Context(), top.Session.Load(), "/alerts?open=1") // none after an error
		return slices.ContainsFunc(open, func(a state.Alert) bool { return a.Text == "房屋倒塌" })
	})
	(&gatewayScene{realSite: city, admin: top.Session.Load()}).awaitAPIText("/problems", "site_no_quorum")
}

func TestTheLastServerGoesOnWithItsPartnersAndCanWithdraw(t *testing.T) {
	t.Parallel()
	county := newThreeNodeSite(t)
	neighbour := newOtherSite(county, "2", "")
	last, other := county.Nodes[2], neighbour.Nodes[0]
	placeSite(county, "331124")
	placeSite(neighbour, "341881")
	await := func(n *siteNode, path, text string) {
		t.Helper()
		(&gatewayScene{realSite: county, admin: n.Session.Load()}).awaitAPIText(path, text)
	}
	add := func(n *siteNode, q wire.PartnerRequest) wire.PartnerReply {
		return callAPI[wire.PartnerReply](t, n, http.MethodPost, "/partners", q)
	}
	offer := func(n *siteNode, to fusion.ID, group fusion.Number, joins fusion.ID) string {
		d := callAPI[state.Disclosure](t, n, http.MethodPost, "/disclosures", state.DisclosureScope{Partner: to,
			Groups: []fusion.Number{group}, Kinds: []state.DisclosedKind{state.DisclosedMessages, state.DisclosedSpeech},
			Write: true, Joins: joins, Until: state.MillisOf(time.Now().Add(time.Hour))})
		path := "/disclosures/" + d.ID.String()
		noError(t, n.Session.Load().Call(t.Context(), http.MethodPost, path+"/approve", struct{}{}, nil))
		return path
	}
	team := add(last, wire.PartnerRequest{Name: "蓝天", Kind: state.PartnerAccount})
	invited := add(last, wire.PartnerRequest{Name: "宁国", Kind: state.PartnerSite,
		Addresses: []string{county.Nodes[0].HTTP, county.Nodes[1].HTTP, last.HTTP}})
	accepted := add(other, wire.PartnerRequest{Name: "松阳", Kind: state.PartnerSite, Invitation: invited.Invitation})
	disclosure, received := offer(last, invited.Partner.ID, 10001, fusion.ID{}), "/partners/"+accepted.Partner.ID.String()+"/received"
	await(other, received, `"talk":true`)
	offer(other, accepted.Partner.ID, 20001, callAPI[partner.Picture](t, other, http.MethodGet, received, nil).Groups[0].ID)
	await(last, "/messages?to=10001", "已接通联合通话组")
	county.Nodes[0].Process.Kill()
	county.Nodes[1].Process.Kill()

	write := func(n *siteNode, group fusion.Number, text string) {
		noError(t, n.Session.Load().Call(t.Context(), http.MethodPost, "/messages",
			wire.MessageRequest{To: []fusion.Number{group}, Text: text, Precedence: fusion.Routine}, nil))
	}
	write(last, 10001, "请到渡口")
	write(other, 20001, "救命 船翻了")
	await(other, "/messages?to=20001", "请到渡口")
	desk := &gatewayScene{realSite: county, admin: last.Session.Load()}
	desk.awaitAlarm("救命 船翻了")
	noError(t, last.API().With(team.Secret).Call(t.Context(), http.MethodPost, "/partner/messages",
		partner.Text{ID: newID(), Text: "SOS 队员落水"}, nil))
	desk.awaitAlarm("队员落水")

	noError(t, last.Session.Load().Call(t.Context(), http.MethodDelete, disclosure, nil, nil))
	await(other, received, `"groups":[]`)
}

func TestRejoinRescuesAWarningAndASignedReport(t *testing.T) {
	t.Parallel()
	r := newThreeNodeSite(t)
	old, survivor := r.Nodes[0], r.Nodes[2]
	placeSite(r, "331124")
	r.Until(20*time.Second, "all nodes to know the site's place", func() bool { return r.AppliedSpread() == 0 })
	survivor.Kill()
	r.Until(20*time.Second, "the others to have a leader", func() bool {
		leader := r.Status(old).Record.Leader
		return leader != "" && leader != survivor.ID
	})
	notice := callAPI[wire.NoticeInfo](t, old, http.MethodPost, "/warnings",
		notify.WarningDraft{Hazard: "11B03", Colour: warning.Red, Divisions: []string{"331124"}})
	report := signFirstReport(t, old)
	old.Kill()
	r.Nodes[1].Kill()

	r.Command(survivor, "recover", "-force")
	r.Nodes = []*siteNode{survivor}
	r.Restart(survivor)
	if survivor.Session.Load().Call(t.Context(), http.MethodGet, "/notices/"+notice.ID.String(), nil, nil) == nil {
		t.Fatal("the survivor has the warning already")
	}
	r.Command(old, "rejoin", "-join", r.Command(survivor, "token"))
	callAPI[wire.NoticeInfo](t, survivor, http.MethodGet, "/notices/"+notice.ID.String(), nil)
	got := callAPI[state.Report](t, survivor, http.MethodGet, "/reports/"+report.ID.String(), nil)
	if got.Signed == 0 || got.Form.Title != report.Form.Title {
		t.Errorf("the report is %+v", got)
	}
}
