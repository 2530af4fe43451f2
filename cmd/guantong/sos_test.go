package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/peer"
)

const rescuers fusion.Number = 10077

// sosScene is a site with a dispatcher's console and a phone's page.
type sosScene struct {
	t           *testing.T
	ctx         context.Context
	site        *realSite
	admin       *peer.API
	desk, phone *peer.Chromium
	enrolled    state.EnrolledPhone
}

func TestAPhonesCallForHelpReachesTheDeskWhateverBecameOfItsGroups(t *testing.T) {
	t.Parallel()
	s := newSOSScene(t)
	s.answersAnOrder()
	s.seesHowFarItsMessageGot()
	s.followsItsGroups()
	s.callsWithoutAGroup()
	s.callsWithoutANetwork()
	s.isRevoked()
}

func newSOSScene(t *testing.T) *sosScene {
	ctx, cancel := context.WithTimeout(t.Context(), 6*time.Minute)
	t.Cleanup(cancel)
	r := newRealSite(t)
	n := r.foundWith("alerts:\n  duty_number: \"0577-67222222\"\n")
	s := &sosScene{t: t, ctx: ctx, site: r, admin: n.session.Load(), desk: r.browse(t, n)}
	groups, err := peer.List[state.Group](ctx, s.admin, "/groups")
	s.must(err)
	for _, g := range groups {
		g.Open = false // everybody may talk in a trial site's groups
		s.call(http.MethodPut, "/groups/"+g.Number.String(), g)
	}
	s.enrol(n, peer.ChromiumConfig{Trust: n.Trust})
	s.says("group", "指挥一组")
	phones, err := peer.List[state.EnrolledPhone](ctx, s.admin, "/phones")
	s.must(err)
	s.enrolled = phones[0]
	return s
}

// enrol opens the phone's page at a node, in the group of everybody.
func (s *sosScene) enrol(n *siteNode, c peer.ChromiumConfig) {
	said, err := speech.Load("pilot")
	s.must(err)
	c.Dir, c.Microphone, c.Width, c.Height, c.Touch, c.Deaf = s.t.TempDir(), said.Loop(0, 30), 360, 640, true, true
	s.phone, err = peer.StartChromium(s.t.Context(), c)
	s.must(err)
	s.t.Cleanup(s.phone.Close)
	var invited wire.PhoneInvitation
	team := wire.PhoneInvitationRequest{Groups: []fusion.Number{everybody}}
	s.must(s.admin.Call(s.ctx, http.MethodPost, "/phones/invitations", team, &invited))
	s.must(s.phone.Open(s.ctx, "https://"+n.HTTP+"/m#"+invited.Code), s.phone.Type(s.ctx, "enrol-name", "Wang"),
		s.phone.Click(s.ctx, "enrol-go"), s.phone.Until(s.ctx, `document.querySelector('[data-testid="ptt"].ready')`))
}

// The order goes to a group that the phone hasn't chosen.
func (s *sosScene) answersAnOrder() {
	const wardens = rescuers + 1
	group := state.Group{Number: wardens, Name: "巡堤组", Kind: state.TalkGroup, Precedence: fusion.Routine}
	s.call(http.MethodPut, "/groups/"+wardens.String(), group)
	s.join(wardens)
	s.says("regrouped", "您已加入 巡堤组")
	s.talks("请讲话") // the server answers in order, so the phone has joined by then
	var order state.RollCall
	s.must(s.admin.Call(s.ctx, http.MethodPost, "/orders", map[string]any{"group": wardens, "text": "立即撤离"}, &order))
	s.says("urgent-keys", "对 巡堤组")
	s.site.until(time.Minute, "the order's first moment to pass, in which a press is no answer", func() bool {
		return time.Since(time.UnixMilli(int64(order.Start))) > time.Second
	})
	s.must(s.phone.SpaceDown(s.ctx, false))
	s.site.until(time.Minute, "the key to answer the order", func() bool {
		orders, _ := peer.List[state.RollCall](s.ctx, s.admin, "/roll-calls") // empty after an error
		return len(orders) == 1 && orders[0].Called[0].State == "answered"
	})
	key := `document.querySelector('[data-testid="urgent"] [data-testid="ptt"]')`
	s.must(s.phone.Until(s.ctx, key+`.dataset.state === 'granted'`)) // the screen stays while the key is held
	s.must(s.phone.SpaceUp(s.ctx), s.phone.Until(s.ctx, `!`+key))
	s.says("group", "指挥一组")
	s.call(http.MethodDelete, "/groups/"+wardens.String(), nil)
	s.says("regrouped", "巡堤组 已结束")
	s.must(s.phone.Click(s.ctx, "regrouped"))
}

// The group's only other member is offline.
func (s *sosScene) seesHowFarItsMessageGot() {
	s.call(http.MethodPut, "/groups/"+everybody.String()+"/members/10802", state.Member{Group: everybody, Unit: 10802})
	s.must(s.phone.Click(s.ctx, "tab-write"), s.phone.Type(s.ctx, "text", "水位上涨"), s.phone.Click(s.ctx, "send"))
	s.says("sent-marks", "已发出")
	s.says("sent-marks", "无法送达 1")
	s.must(s.phone.Click(s.ctx, "tab-talk"))
}

func (s *sosScene) followsItsGroups() {
	group := state.Group{Number: rescuers, Name: "抢险队", Kind: state.TalkGroup, Precedence: fusion.Routine}
	s.call(http.MethodPut, "/groups/"+rescuers.String(), group)
	s.join(rescuers)
	s.says("regrouped", "您已加入 抢险队")
	s.call(http.MethodDelete, s.member(everybody), nil)
	s.says("regrouped", "您已不在 指挥一组")
	s.says("regrouped", "现在对 抢险队 讲话")
	s.talks("请讲话")
	s.call(http.MethodDelete, "/groups/"+rescuers.String(), nil)
	s.says("regrouped", "抢险队 已结束")
	s.says("talker", "您不在任何通话组")
}

func (s *sosScene) callsWithoutAGroup() {
	s.press("sent")
	first := s.alert(0)
	awaitText(s.t, s.desk, fmt.Sprintf(`[data-testid="alert-%s"]`, first.ID), "Wang")
	s.isOfferedByMobileNumber()
	s.must(s.desk.Click(s.ctx, "alert-"+first.ID.String()+"-write"),
		s.desk.Until(s.ctx, `document.activeElement.dataset.testid === 'message-input'`))
	s.must(s.desk.Click(s.ctx, "alert-"+first.ID.String()+"-ack"), s.shows("confirmed"))
	taken := time.UnixMilli(int64(s.alert(0).AckedAt)).In(fusion.Beijing())
	s.says("sos", "值班员已收到 "+taken.Format("15:04"))
	s.must(s.phone.Until(s.ctx, `!document.querySelector('[data-testid="undo"]')`))

	s.press("sent")
	second := s.alert(2)
	awaitText(s.t, s.desk, fmt.Sprintf(`[data-testid="alert-%s"][data-state="raised"]`, second.ID), "已按 2 次")
	pressed := time.UnixMilli(int64(first.Raised)).In(fusion.Beijing())
	awaitText(s.t, s.desk, fmt.Sprintf(`[data-testid="alert-%s"]`, second.ID), pressed.Format("15:04:05"))
	s.call(http.MethodPost, "/alerts/"+second.ID.String()+"/clear", nil)
	s.says("sos", "值班员已解除")
}

// The page takes no calls, so the desk offers the mobile number, and a call is refused at once.
func (s *sosScene) isOfferedByMobileNumber() {
	reach := `[data-testid="reach-` + s.enrolled.Unit.String() + `"]`
	awaitText(s.t, s.desk, reach, "没有手机号")
	s.call(http.MethodPut, "/contacts/"+s.enrolled.Unit.String(), state.Contact{Mobiles: []string{"13900001111"}})
	awaitText(s.t, s.desk, reach, "13900001111")
	err := s.admin.Call(s.ctx, http.MethodPost, "/calls", wire.Placing{To: s.enrolled.Unit}, nil)
	if err == nil || !strings.Contains(err.Error(), "not reachable") {
		s.t.Errorf("a call to the phone's page: %v", err)
	}
}

// The key is pressed without a network, in a group that the user loses before the network is back.
func (s *sosScene) callsWithoutANetwork() {
	s.join(everybody)
	s.says("group", "指挥一组")
	s.script(`window.realFetch = fetch; window.fetch = () => Promise.reject(new TypeError('offline'))`)
	s.press("waiting")
	s.call(http.MethodDelete, s.member(everybody), nil)
	// The phone's clock goes on by ten minutes.
	s.script(`const now = Date.now; Date.now = () => now() + 600e3; window.fetch = window.realFetch`)
	s.must(s.shows("sent"))
	late := s.alert(0)
	if late.Group != 0 || late.Came-late.Raised < 600e3 {
		s.t.Errorf("the site has %+v", late)
	}
	awaitText(s.t, s.desk, fmt.Sprintf(`[data-testid="alert-%s-late"]`, late.ID), "才送到")

	s.join(everybody)
	s.says("group", "指挥一组")
	s.says("end-emergency", "结束") // the floor still has the emergency call of the first press
	s.must(s.phone.Until(s.ctx, `!document.querySelector('[data-testid="undo"]')`))
	s.must(s.phone.MouseDown(s.ctx, "emergency"))
	again := s.alert(2)
	s.says("ptt", "紧急呼叫")
	s.must(s.phone.MouseUp(s.ctx, "emergency"))
	s.call(http.MethodPost, "/alerts/"+again.ID.String()+"/clear", nil)
	s.says("sos", "值班员已解除")
	s.must(s.phone.Until(s.ctx, `!document.querySelector('[data-testid="end-emergency"]')`),
		s.phone.Click(s.ctx, "sos-close"), s.phone.Click(s.ctx, "regrouped"))
	s.must(s.phone.Until(s.ctx, `!document.querySelector('[data-testid="regrouped"]')`))
}

func (s *sosScene) isRevoked() {
	s.script(`window.fetch = (url, o) => url.endsWith('/alerts') ? Promise.reject(new TypeError('offline')) : window.realFetch(url, o)`)
	s.press("waiting")
	s.call(http.MethodDelete, "/phones/"+s.enrolled.ID.String(), nil)
	s.says("sos-refused", "没有人收到")
	s.says("help-numbers", "值班室 0577-67222222")
	s.says("help-numbers", "119")
}

func (s *sosScene) must(errs ...error) {
	s.t.Helper()
	if err := errors.Join(errs...); err != nil {
		s.t.Fatalf("%v\n%s", err, s.phone.Describe(s.t.Context()))
	}
}

func (s *sosScene) call(method, path string, body any) {
	s.t.Helper()
	s.must(s.admin.Call(s.ctx, method, path, body, nil))
}

func (s *sosScene) script(code string) {
	s.t.Helper()
	_, err := peer.Eval[bool](s.ctx, s.phone, "(() => { "+code+"; return true })()")
	s.must(err)
}

func (s *sosScene) member(group fusion.Number) string {
	return "/groups/" + group.String() + "/members/" + s.enrolled.Unit.String()
}

func (s *sosScene) join(group fusion.Number) {
	s.t.Helper()
	s.call(http.MethodPut, s.member(group), state.Member{Group: group, Unit: s.enrolled.Unit, Talk: true})
}

func (s *sosScene) says(id, text string) {
	s.t.Helper()
	awaitText(s.t, s.phone, `[data-testid="`+id+`"]`, text)
}

func (s *sosScene) shows(delivery string) error {
	ctx, cancel := context.WithTimeout(s.ctx, time.Minute)
	defer cancel()
	return s.phone.Until(ctx, `document.querySelector('[data-testid="sos"][data-delivery="`+delivery+`"]')`)
}

// press holds the emergency key until the page shows a state.
func (s *sosScene) press(delivery string) {
	s.t.Helper()
	s.must(s.phone.MouseDown(s.ctx, "emergency"), s.shows(delivery), s.phone.MouseUp(s.ctx, "emergency"))
}

func (s *sosScene) talks(text string) {
	s.t.Helper()
	s.must(s.phone.MouseDown(s.ctx, "ptt"))
	s.says("ptt", text)
	s.must(s.phone.MouseUp(s.ctx, "ptt"))
}

// alert waits until the site has one open alert with so many presses.
func (s *sosScene) alert(presses int) state.Alert {
	s.t.Helper()
	var open []state.Alert
	s.site.until(time.Minute, "one open alert", func() bool {
		open, _ = peer.List[state.Alert](s.ctx, s.admin, "/alerts?open=1") // empty after an error
		return len(open) == 1 && open[0].Presses == presses
	})
	return open[0]
}
