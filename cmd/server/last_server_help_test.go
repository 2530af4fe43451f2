package server

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/notify"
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
