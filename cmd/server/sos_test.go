package server

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/needs"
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
	s.checkOrderIsAnswered()
	s.checkDeliveryShown()
	s.checkHiddenPlacesAreExplained()
	s.checkGroupChanges()
	s.checkSOSWithoutGroup()
	s.checkSOSOffline()
	s.checkSOSWhenRevoked()
}

func newSOSScene(t *testing.T) *sosScene {
	needs.Browser(t)
	ctx, cancel := context.WithTimeout(t.Context(), 6*time.Minute)
	t.Cleanup(cancel)
	r := newRealSite(t)
	// Nobody reads the phone's text, so in a slow run the site would raise an alert of its own about that.
	n := r.StartFirstNodeWith("alerts: {duty_number: \"0577-67222222\", plea: 1h, unread: 1h}\n")
	s := &sosScene{t: t, ctx: ctx, site: r, admin: n.Session.Load(), desk: r.browse(t, n)}
	groups, err := peer.List[state.Group](ctx, s.admin, "/groups")
	s.must(err)
	for _, g := range groups {
		g.Open = false // everybody may talk in a trial site's groups
		s.call(http.MethodPut, "/groups/"+g.Number.String(), g)
	}
	s.enrol(n, peer.ChromiumConfig{Trust: n.Trust})
	s.awaitPhoneText("group", "指挥一组")
	phones, err := peer.List[state.EnrolledPhone](ctx, s.admin, "/phones")
	s.must(err)
	s.enrolled = phones[0]
	return s
}

// enrol opens the phone's page at a node, in the group of everybody.
func (s *sosScene) enrol(n *siteNode, c peer.ChromiumConfig) {
	needs.Browser(s.t)
	sample, err := speech.Load("pilot")
	s.must(err)
	c.Dir, c.Microphone, c.Width, c.Height, c.Touch, c.Deaf = s.t.TempDir(), sample, 360, 640, true, true
	s.phone, err = peer.StartChromium(s.t.Context(), c)
	s.must(err)
	s.t.Cleanup(s.phone.Close)
	var invited wire.PhoneInvitation
	team := wire.PhoneInvitationRequest{Groups: []fusion.Number{firstGroup}}
	s.must(s.admin.Call(s.ctx, http.MethodPost, "/phones/invitations", team, &invited))
	s.must(s.phone.Open(s.ctx, "https://"+n.HTTP+"/m#"+invited.Code), s.phone.Type(s.ctx, "enrol-name", "Wang"),
		s.phone.Click(s.ctx, "enrol-go"), s.phone.Until(s.ctx, `document.querySelector('[data-testid="ptt"].ready')`))
}

// The order goes to a group that the phone hasn't chosen.
func (s *sosScene) checkOrderIsAnswered() {
	const wardens = rescuers + 1
	group := state.Group{Number: wardens, Name: "巡堤组", Kind: state.TalkGroup, Precedence: fusion.Routine}
	s.call(http.MethodPut, "/groups/"+wardens.String(), group)
	s.join(wardens)
	s.awaitPhoneText("regrouped", "您已加入 巡堤组")
	s.holdPTTUntil("请讲话") // the server answers in order, so the phone has joined by then
	var order state.RollCall
	s.must(s.admin.Call(s.ctx, http.MethodPost, "/orders", map[string]any{"group": wardens, "text": "立即撤离"}, &order))
	s.awaitPhoneText("urgent-keys", "对 巡堤组")
	s.site.Until(time.Minute, "the order's first moment to pass, in which a press is no answer", func() bool {
		return time.Since(time.UnixMilli(int64(order.Start))) > time.Second
	})
	s.must(s.phone.SpaceDown(s.ctx, false))
	s.site.Until(time.Minute, "the key to answer the order", func() bool {
		orders, _ := peer.List[state.RollCall](s.ctx, s.admin, "/roll-calls") // empty after an error
		return len(orders) == 1 && orders[0].Called[0].State == "answered"
	})
	key := `document.querySelector('[data-testid="urgent"] [data-testid="ptt"]')`
	s.must(s.phone.Until(s.ctx, key+`.dataset.state === 'granted'`)) // the screen stays while the key is held
	s.must(s.phone.SpaceUp(s.ctx), s.phone.Until(s.ctx, `!`+key))
	s.awaitPhoneText("group", "指挥一组")
	s.call(http.MethodDelete, "/groups/"+wardens.String(), nil)
	s.awaitPhoneText("regrouped", "巡堤组 已结束")
	s.must(s.phone.Click(s.ctx, "regrouped"))
}

// The group's only other member is offline.
func (s *sosScene) checkDeliveryShown() {
	s.call(http.MethodPut, "/groups/"+firstGroup.String()+"/members/10802", state.Member{Group: firstGroup, Unit: 10802})
	s.must(s.phone.Click(s.ctx, "history"), s.phone.Type(s.ctx, "text", "水位上涨"), s.phone.Click(s.ctx, "send"))
	s.awaitPhoneText("sent-marks", "已发出")
	s.awaitPhoneText("sent-marks", "无法送达 1")
	s.must(s.phone.Click(s.ctx, "back"))
}

// By default a site doesn't show where the team is, which must not look like a fault.
func (s *sosScene) checkHiddenPlacesAreExplained() {
	s.must(s.phone.Click(s.ctx, "tab-team"))
	s.awaitPhoneText("mate-10802", "离线")
	s.awaitPhoneText("mates", "本站点未开放队友位置")
	s.must(s.phone.Until(s.ctx, `!document.body.textContent.includes('位置不明')`), s.phone.Click(s.ctx, "tab-talk"))
}

func (s *sosScene) checkGroupChanges() {
	group := state.Group{Number: rescuers, Name: "抢险队", Kind: state.TalkGroup, Precedence: fusion.Routine}
	s.call(http.MethodPut, "/groups/"+rescuers.String(), group)
	s.join(rescuers)
	s.awaitPhoneText("regrouped", "您已加入 抢险队")
	s.call(http.MethodDelete, s.memberPath(firstGroup), nil)
	s.awaitPhoneText("regrouped", "您已不在 指挥一组")
	s.awaitPhoneText("regrouped", "现在对 抢险队 讲话")
	s.holdPTTUntil("请讲话")
	s.call(http.MethodDelete, "/groups/"+rescuers.String(), nil)
	s.awaitPhoneText("regrouped", "抢险队 已结束")
	s.awaitPhoneText("talker", "您不在任何通话组")
}

func (s *sosScene) checkSOSWithoutGroup() {
	s.pressSOS("sent")
	first := s.awaitAlert(0)
	awaitText(s.t, s.desk, fmt.Sprintf(`[data-testid="alert-%s"]`, first.ID), "Wang")
	s.must(s.desk.Click(s.ctx, "matter-more"), s.desk.Click(s.ctx, "alert-"+first.ID.String()+"-write"),
		s.desk.Until(s.ctx, `document.activeElement.dataset.testid === 'message-input'`))
	s.checkCallFromAlert() // last, since its recording joins the row a moment later, and moves the buttons below
	s.must(s.desk.Click(s.ctx, "alert-"+first.ID.String()+"-ack"), s.awaitSOSState("confirmed"))
	taken := time.UnixMilli(int64(s.awaitAlert(0).AckedAt)).In(fusion.Beijing())
	s.awaitPhoneText("sos", "已接手 "+taken.Format("15:04"))
	s.must(s.phone.Until(s.ctx, `!document.querySelector('[data-testid="undo"]')`))

	s.pressSOS("sent")
	second := s.awaitAlert(2)
	awaitText(s.t, s.desk, fmt.Sprintf(`[data-testid="alert-%s"][data-state="raised"]`, second.ID), "已按 2 次")
	pressed := time.UnixMilli(int64(first.Raised)).In(fusion.Beijing())
	awaitText(s.t, s.desk, fmt.Sprintf(`[data-testid="alert-%s"]`, second.ID), pressed.Format("15:04")+" 发出求救")
	s.call(http.MethodPost, "/alerts/"+second.ID.String()+"/clear", nil)
	s.awaitPhoneText("sos", "已结束您的求救")
}

// The desk calls the alert's sender, whose page answers.
func (s *sosScene) checkCallFromAlert() {
	s.must(s.desk.Click(s.ctx, "reach-"+s.enrolled.Unit.String()))
	s.awaitPhoneText("line", "邀请您语音通话")
	s.must(s.phone.Click(s.ctx, "line-answer"))
	s.awaitPhoneText("line", "通话中")
	s.must(s.phone.Click(s.ctx, "line-hang"), s.desk.Until(s.ctx, `!document.body.innerText.includes('挂断')`))
}

// The key is pressed without a network, in a group that the user loses before the network is back.
func (s *sosScene) checkSOSOffline() {
	s.join(firstGroup)
	s.awaitPhoneText("group", "指挥一组")
	s.script(onlyFetchScript + `window.realFetch = fetch; window.fetch = () => Promise.reject(new TypeError('offline'))`)
	s.script(`window.realNow = Date.now; Date.now = () => realNow() - 600e3`) // the press is ten minutes ago
	s.pressSOS("waiting")
	s.call(http.MethodDelete, s.memberPath(firstGroup), nil)
	s.script(`Date.now = window.realNow; window.fetch = window.realFetch`)
	s.must(s.awaitSOSState("sent"))
	late := s.awaitAlert(0)
	if late.Group != 0 || late.Came-late.Raised < 600e3 {
		s.t.Errorf("alert = %+v, want no group and a delay of ten minutes", late)
	}
	awaitText(s.t, s.desk, fmt.Sprintf(`[data-testid="alert-%s-late"]`, late.ID), "才送到")

	// Back in a group, a second press also starts an emergency call, which ends with the alert.
	s.join(firstGroup)
	s.awaitPhoneText("group", "指挥一组")
	s.must(s.phone.Until(s.ctx, `!document.querySelector('[data-testid="undo"]')`))
	s.must(s.phone.MouseDown(s.ctx, "emergency"))
	again := s.awaitAlert(2)
	s.awaitPhoneText("ptt", "紧急呼叫")
	s.must(s.phone.MouseUp(s.ctx, "emergency"))
	s.call(http.MethodPost, "/alerts/"+again.ID.String()+"/clear", wire.AlertDeed{Presses: again.Presses})
	s.awaitPhoneText("sos", "已结束您的求救")
	s.must(s.phone.Until(s.ctx, `!document.querySelector('[data-testid="ptt"]').innerText.includes('紧急呼叫')`),
		s.phone.Click(s.ctx, "sos-close"), s.phone.Click(s.ctx, "regrouped"))
	s.must(s.phone.Until(s.ctx, `!document.querySelector('[data-testid="regrouped"]')`))
}

func (s *sosScene) checkSOSWhenRevoked() {
	s.script(onlyFetchScript + `window.fetch = (url, o) => url.endsWith('/alerts') ? Promise.reject(new TypeError('offline')) : window.realFetch(url, o)`)
	s.pressSOS("waiting")
	s.call(http.MethodDelete, "/phones/"+s.enrolled.ID.String(), nil)
	s.awaitPhoneText("sos-refused", "送到服务器")
	s.awaitPhoneText("sos-refused", "收不到回复")
	awaitText(s.t, s.desk, fmt.Sprintf(`[data-testid="alert-%s"]`, s.awaitAlert(0).ID), "未鉴权")
	s.awaitPhoneText("help-numbers", "值班室 0577-67222222")
	s.awaitPhoneText("help-numbers", "119")
}

func (s *sosScene) must(errs ...error) {
	s.t.Helper()
	if err := errors.Join(errs...); err != nil {
		for _, page := range []*peer.Chromium{s.phone, s.desk} {
			if page != nil {
				s.t.Log(page.Describe(s.t.Context()))
			}
		}
		s.t.Fatal(err)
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

func (s *sosScene) memberPath(group fusion.Number) string {
	return "/groups/" + group.String() + "/members/" + s.enrolled.Unit.String()
}

func (s *sosScene) join(group fusion.Number) {
	s.t.Helper()
	s.call(http.MethodPut, s.memberPath(group), state.Member{Group: group, Unit: s.enrolled.Unit, Talk: true})
}

func (s *sosScene) awaitPhoneText(id, text string) {
	s.t.Helper()
	awaitText(s.t, s.phone, `[data-testid="`+id+`"]`, text)
}

func (s *sosScene) awaitSOSState(delivery string) error {
	ctx, cancel := context.WithTimeout(s.ctx, time.Minute)
	defer cancel()
	return s.phone.Until(ctx, `document.querySelector('[data-testid="sos"][data-delivery="`+delivery+`"]')`)
}

// pressSOS holds the emergency key until the page shows a state.
func (s *sosScene) pressSOS(delivery string) {
	s.t.Helper()
	s.must(s.phone.MouseDown(s.ctx, "emergency"), s.awaitSOSState(delivery), s.phone.MouseUp(s.ctx, "emergency"))
}

func (s *sosScene) holdPTTUntil(text string) {
	s.t.Helper()
	s.must(s.phone.MouseDown(s.ctx, "ptt"))
	s.awaitPhoneText("ptt", text)
	s.must(s.phone.MouseUp(s.ctx, "ptt"))
}

// awaitAlert waits until the site has one open alert whose Presses equals presses: 0 after a single press.
func (s *sosScene) awaitAlert(presses int) state.Alert {
	s.t.Helper()
	var open []state.Alert
	s.site.Until(time.Minute, "one open alert", func() bool {
		open, _ = peer.List[state.Alert](s.ctx, s.admin, "/alerts?open=1") // empty after an error
		return len(open) == 1 && open[0].Presses == presses
	})
	return open[0]
}
