package server

import (
	"bytes"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/peer"
)

func pressInCall(p deskPage, verb string) {
	p.waitFor(`(b => b && !b.click())(document.querySelector('[data-testid^="call-"][data-testid$="-` + verb + `"]'))`)
}

func TestTheCityCallsWritesToAndWatchesATownship(t *testing.T) {
	t.Parallel()
	city := newRealSite(t)
	top := city.StartFirstNode()
	placeSite(city, "331100")
	county := joinBelow(city, "2", "331124")
	town := joinBelow(county, "3", "331124101")
	bottom := town.Nodes[0]
	city.Until(time.Minute, "the tree", func() bool {
		return new(Program).run(t.Context(), []string{"site", "-config", top.Config, "share", "10001", "3"},
			new(bytes.Buffer), new(bytes.Buffer)) == nil
	})
	camera := startCamera(t, bottom, 10001)
	listsCamera := func(n *siteNode) bool {
		list := callAPI[struct{ Items []wire.VideoSource }](t, n, http.MethodGet, "/video/sources", nil).Items
		return slices.ContainsFunc(list, func(s wire.VideoSource) bool { return s.ID == camera })
	}
	city.Until(time.Minute, "the camera", func() bool { return listsCamera(top) })
	if listsCamera(county.Nodes[0]) {
		t.Error("the county sees a camera of a group that it doesn't share")
	}

	callAPI[state.Position](t, bottom, http.MethodPost, "/positions/30901/take", struct{}{})
	desk, farDesk := deskPage{t, city.browse(t, top)}, deskPage{t, town.browse(t, bottom)}
	desk.click("nav-calls", "dial-input")
	noError(t, desk.Type(t.Context(), "dial-input", "30000"))
	desk.shows(testID("dial-submit"), "值班室")
	noError(t, desk.Click(t.Context(), "dial-submit"))
	farDesk.click("nav-calls", "dial-input")
	pressInCall(farDesk, "answer")
	city.Until(time.Minute, "the answer", func() bool {
		live := callAPI[struct{ Items []wire.CallInfo }](t, top, http.MethodGet, "/calls", nil).Items
		return len(live) == 1 && live[0].State == "answered"
	})
	pressInCall(desk, "hang")
	for _, n := range []*siteNode{top, bottom} {
		city.Until(time.Minute, "the call in the log", func() bool {
			log, _ := peer.List[state.CallRecord](t.Context(), n.Session.Load(), "/calls/log")
			return len(log) == 1 && log[0].Result == "answered"
		})
	}

	county.Nodes[0].Kill()
	noError(t, desk.Type(t.Context(), "dial-input", "30000"))
	noError(t, desk.Click(t.Context(), "dial-submit"))
	desk.shows(testID("card"), "值班室")
	noError(t, desk.Type(t.Context(), "message-input", "请报告水位"))
	noError(t, desk.Click(t.Context(), "message-send"))
	county.Restart(county.Nodes[0])
	farDesk.click("nav-dispatch", "actions")
	farDesk.shows("body", "请报告水位")
}
