package partner_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/virtual"
)

func TestAnOrderIsForThePartnersThatReadItAndTheirDevicesAtWork(t *testing.T) {
	s := newSite(t)
	s.addPartner("蓝天")
	s.addDevice("备用机")
	boat := s.addDevice("一号艇")
	s.do(command.FixSet, state.Fix{Unit: boat.Unit, Lat: 30.25, Lon: 120})
	s.disclose(inRescue(), state.DisclosedMessages)
	for _, c := range []struct {
		group    fusion.Number
		exercise string
		want     []fusion.Number
	}{{rescue, "", []fusion.Number{s.see().Partner.Unit, boat.Unit}}, {rescue, "防汛", nil}, {staff, "", nil}} {
		list, err := state.Look(s, func(v *state.View) ([]state.RollEntry, error) {
			return partner.Ordered(v, []fusion.Number{c.group}, c.exercise, s.now)
		})
		var units []fusion.Number
		for _, e := range list {
			units = append(units, e.Unit)
		}
		if err != nil || fmt.Sprint(units) != fmt.Sprint(c.want) {
			t.Errorf("%+v: %+v, %v", c, list, err)
		}
	}
}

// order gives an open order whose text was written at some time.
func (s *site) order(group fusion.Number, text string, written state.Millis) state.RollCall {
	s.t.Helper()
	s.now = s.now.Add(time.Second)
	r := state.RollCall{ID: newID(), Group: group, Lines: 1, Start: state.MillisOf(s.now), Order: text,
		Called: []state.RollEntry{{Unit: li}}}
	r.Message = state.OrderMessageID(r.ID)
	m := state.Message{From: wang, To: r.To(), Text: text, Precedence: fusion.Flash, Sign: true, At: written}
	if err := errors.Join(s.Write(s.t.Context(), command.MessagePost, r.Message, m),
		s.Write(s.t.Context(), command.RollCallSet, r.ID, r)); err != nil {
		s.t.Fatal(err)
	}
	return r
}

func TestADevicesCallListTellsOfALaterOrderThatItsPartnerReads(t *testing.T) {
	s := newSite(t)
	boat, now := s.addDevice("一号艇"), state.MillisOf(s.now)
	s.disclose(inRescue(), state.DisclosedMessages)
	first := s.order(staff, "向西", now)
	s.order(rescue, "向北", now+1000)
	s.order(staff, "内部", now+2000)
	latest, err := state.Look(s, func(v *state.View) (string, error) { return v.LatestOrderText(first.ID, boat.Unit) })
	if latest != "向北" {
		t.Error(latest, err)
	}
}

// withEarlierOrders is inRescue with the orders from before the disclosure.
func withEarlierOrders() state.DisclosureScope {
	return state.DisclosureScope{Groups: []fusion.Number{rescue}, EarlierOrders: true}
}

func TestAPartnerOnlyLearnsThatAnOrderFromBeforeTheDisclosureStands(t *testing.T) {
	s := newSite(t)
	s.order(rescue, "上山", state.MillisOf(s.now)-2*hour)
	s.disclose(inRescue(), state.DisclosedMessages)
	s.shows("撤离令仍在执行", "上山")
	s.order(rescue, "过桥", state.MillisOf(s.now))
	s.shows("撤离令仍在执行 过桥", "上山")
}

func TestAnEarlierOrderIsShownOnRequestAndBehindAnyChatter(t *testing.T) {
	s := newSite(t)
	order := s.order(rescue, "上山", state.MillisOf(s.now)-2*hour)
	for range partner.MaxMessages {
		s.write(rescue, "收到")
	}
	s.disclose(state.DisclosureScope{Groups: []fusion.Number{staff}}, state.DisclosedMessages)
	s.shows("", "上山")
	s.disclose(withEarlierOrders(), state.DisclosedMessages)
	s.shows("上山", "")
	order.End, order.Cause = order.Start+1, state.RollStopped
	s.do(command.RollCallSet, order)
	s.shows("上山", "")
	s.do(command.OrderCallOff, state.OrderCallOff{Order: order.ID, From: wang, Text: "已解除"})
	s.shows("已解除", "上山")
}

func TestAnEarlierGroupsStandingOrderIsNotShownUnderItsNumber(t *testing.T) {
	s := newSite(t)
	s.order(rescue, "上山", state.MillisOf(s.now))
	s.do(command.GroupDelete, state.NumberKey{Number: rescue})
	s.addGroup(rescue, "新组")
	s.disclose(withEarlierOrders(), state.DisclosedMessages)
	s.order(rescue, "过桥", state.MillisOf(s.now)+1000)
	s.shows("新组 过桥", "上山")
}

func TestTheSiteThatGaveAnOrderWaitsForAnotherSitesPartner(t *testing.T) {
	n := virtual.New()
	county, township := n.Add(1, "松阳县"), n.Add(2, "古市镇")
	settle := func() {
		t.Helper()
		if err := n.Run(time.Minute); err != nil {
			t.Fatal(err)
		}
	}
	township.Join(county, "")
	township.Do(command.UnitSet, state.Unit{Number: 20101, Name: "镇长", Kind: state.PersonUnit})
	county.Do(command.GroupSet, state.Group{Number: rescue, Name: "救援组", Kind: state.TalkGroup, Open: true})
	settle()
	county.Do(command.GroupShare, state.GroupSharing{Group: rescue, Sites: []fusion.Site{2}})
	scope, secret := inRescue(), make([]byte, 32)
	scope.Partner = county.Do(command.PartnerAdd,
		state.Partner{Name: "武警", Kind: state.PartnerAccount, Salt: secret, Hash: secret})
	scope.Kinds, scope.Until = []state.DisclosedKind{state.DisclosedMessages}, state.MillisOf(n.Now)+hour
	asked := county.Do(command.DisclosureAsk, state.Disclosure{DisclosureScope: scope})
	county.Do(command.DisclosureApprove, state.DisclosureApproval{ID: asked})
	settle()
	id := newID()
	message := state.OrderMessageID(id)
	township.DoAs(message, command.MessagePost,
		state.Message{From: 20101, To: scope.Groups, Text: "上山", Precedence: fusion.Flash, Sign: true})
	township.DoAs(id, command.RollCallSet, state.RollCall{ID: id, Group: rescue, Lines: 1, Order: "上山",
		Message: message, Start: state.MillisOf(n.Now), Called: []state.RollEntry{{Unit: 20101}}})
	for _, open := range []int{1, 0} {
		settle()
		if carried, err := township.State().Carriages(message); err != nil || carried[0].Patched != open {
			t.Fatalf("%+v, %v; want %d unconfirmed", carried, err, open)
		}
		list, _, _ := county.State().RollCall(id)
		list.Called[0].State = state.RollAnswered
		county.Do(command.RollCallSet, list)
	}
}

func TestAnOpenOrderComesWithTheEndedOneThatCorrectedIt(t *testing.T) {
	s := newSite(t)
	before := state.MillisOf(s.now) - 2*hour
	s.order(rescue, "撤到中学", before)
	for group, text := range map[fusion.Number]string{rescue: "改撤到山顶", staff: "内部"} {
		later := s.order(group, text, before+1000)
		later.End, later.Cause = later.Start+1, state.RollStopped
		s.do(command.RollCallSet, later)
		if group == staff {
			s.do(command.OrderCallOff, state.OrderCallOff{Order: later.ID, From: wang, Text: "已解除"})
		}
	}
	s.disclose(withEarlierOrders(), state.DisclosedMessages)
	s.shows("改撤到山顶", "内部")
	s.disclose(state.DisclosureScope{Groups: []fusion.Number{staff}}, state.DisclosedMessages)
	s.shows("改撤到山顶", "内部")
}

func TestAPartnerIsNotWarnedOfItsOwnFlashMessage(t *testing.T) {
	s := newSite(t)
	now := state.MillisOf(s.now)
	s.order(rescue, "沿河堤", now-3*hour)
	s.do(command.MessagePost, state.Message{From: s.see().Partner.Unit, To: []fusion.Number{rescue}, Text: "对方的令",
		Precedence: fusion.Flash, At: now - 2*hour})
	s.disclose(withEarlierOrders(), state.DisclosedMessages)
	s.shows("沿河堤", "可能更正了")
}

func TestAnOpenOrderKeepsTheFlashMessagesThatFollowedIt(t *testing.T) {
	s := newSite(t)
	now := state.MillisOf(s.now)
	s.order(rescue, "沿河堤", now-3*hour)
	for text, at := range map[string]state.Millis{"内部": now - 2*hour, "决口": now} {
		s.do(command.MessagePost,
			state.Message{From: wang, To: []fusion.Number{rescue}, Text: text, Precedence: fusion.Flash, At: at})
	}
	for range partner.MaxMessages {
		s.write(rescue, "收到")
	}
	s.disclose(withEarlierOrders(), state.DisclosedMessages)
	s.shows("沿河堤 决口 可能更正了", "内部")
}

func TestAPartnersOrderAndItsCallOffAreKnownByTheirFields(t *testing.T) {
	s := newSite(t)
	group, order := s.allowWriting(), newID()
	for _, c := range []struct {
		text   partner.Text
		stands bool
	}{
		{partner.Text{ID: newID(), Text: "刚才的【撤离令：立即撤离】收到了吗"}, false},
		{partner.Text{ID: order, Text: "上山", Order: true}, true},
		{partner.Text{ID: newID(), Text: "可以返回", CallsOff: order}, false},
	} {
		s.now, c.text.Group, c.text.Flash = s.now.Add(time.Second), group, true
		err := s.gate.Post(t.Context(), s.see(), c.text)
		stands, _ := state.Look(s, func(v *state.View) (bool, error) { return v.UnderOrder(rescue, "", state.MillisOf(s.now)) })
		if err != nil || stands != c.stands {
			t.Errorf("after %q an order stands: %v, %v", c.text.Text, stands, err)
		}
	}
}

func TestAPartnersOrderStandsUntilThePartnerOrTheDeskCallsItOff(t *testing.T) {
	for _, end := range []string{"partner", "desk", "desk after the share"} {
		t.Run(end, func(t *testing.T) {
			s := newSite(t)
			const week = 7 * 24 * time.Hour
			share := s.disclose(state.DisclosureScope{Groups: []fusion.Number{rescue}, Write: true,
				Until: state.MillisOf(s.now.Add(2 * week))}, state.DisclosedMessages)
			post := func(text partner.Text) {
				text.Group, text.Flash = partner.OpaqueID(s.see().Partner, "group", rescue), true
				if err := s.gate.Post(t.Context(), s.see(), text); err != nil {
					t.Fatal(err)
				}
			}
			wantStanding := func(want bool) {
				t.Helper()
				_ = s.View(func(v *state.View) error {
					under, _ := v.UnderOrder(rescue, "", state.MillisOf(s.now))
					items, _ := inbox.OpenIn(v, rescue, state.MillisOf(s.now))
					open := slices.ContainsFunc(items, func(it inbox.Item) bool { return it.Kind == inbox.Order })
					if under != want || open != want {
						t.Errorf("%s: it stands: %t, is open: %t; want %t", end, under, open, want)
					}
					return nil
				})
			}
			order := newID()
			post(partner.Text{ID: order, Text: "上山", Order: true})
			s.now = s.now.Add(week)
			wantStanding(true)
			if end == "desk after the share" {
				s.do(command.DisclosureWithdraw, state.IDKey{ID: share})
				wantStanding(true)
			}
			if end == "partner" {
				post(partner.Text{ID: newID(), Text: "可以返回", CallsOff: order})
			} else {
				lists, _ := state.Look(s, func(v *state.View) ([]state.RollCall, error) {
					return state.Collect(v.StandingOrders(state.MillisOf(s.now)))
				})
				s.do(command.OrderCallOff, state.OrderCallOff{Order: lists[0].ID, From: wang, Text: "可以返回"})
				s.shows("", "可以返回") // its order still stands for its own people
			}
			wantStanding(false)
		})
	}
}

func TestNoChatterBuriesAFlashMessageOrADirectOne(t *testing.T) {
	s := newSite(t)
	s.disclose(inRescue(), state.DisclosedMessages)
	unit := s.see().Partner.Unit
	s.do(command.MessagePost, state.Message{From: wang, To: []fusion.Number{rescue}, Text: "决口", Precedence: fusion.Flash})
	s.write(rescue, "开饭")
	s.write(unit, "请回电")
	for range partner.MaxMessages {
		s.write(rescue, "收到")
		s.write(unit, "收到")
	}
	s.shows(`决口 请回电 "incomplete":true`, "开饭")
}
