package notify_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestAnOrdersCallListFindsThoseWhoJoinUntilItsEnd(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.addPerson(state.Contact{Unit: 10010})
		s.do(command.GroupSet, state.Group{Number: 11500, Name: "河边", Kind: state.TalkGroup, Precedence: fusion.Routine})
		order := state.RollCall{ID: s.newID(), Group: 11500, Lines: 1, Start: state.MillisOf(s.now()), Order: "撤离",
			Called: []state.RollEntry{{Unit: 10010, State: state.RollWaiting}}}
		s.must(s.apply(command.RollCallSet, order.ID, order))
		list := order.ID.Derive("call list 0")
		s.must(s.apply(command.NoticeAdd, list, state.Notice{ID: list, Kind: state.CallList, Title: "撤离令",
			Audience: state.Audience{Units: []fusion.Number{10010}, Groups: order.To(), NamedOnly: true}}))
		s.start("a")
		s.runUntil(10 * time.Second)
		s.addPerson(state.Contact{Unit: 10011})
		s.addPerson(state.Contact{Unit: 10013})
		order.Called = append(order.Called, state.RollEntry{Unit: 10011, State: state.RollWaiting},
			state.RollEntry{Unit: 10013, State: state.RollWaiting})
		s.do(command.RollCallSet, order)
		s.do(command.UnitDelete, state.NumberKey{Number: 10013})
		s.runUntil(100 * time.Second)
		if r := s.recipient(list, 10013); r.Unreachable != state.PersonGone {
			t.Errorf("the deleted person is %+v", r)
		}
		order.End, order.Cause = state.MillisOf(s.now()), state.RollStopped
		s.do(command.RollCallSet, order)
		s.addPerson(state.Contact{Unit: 10012})
		s.do(command.MemberSet, state.Member{Group: 11500, Unit: 10012})
		s.runUntil(200 * time.Second)
		if calls := s.sent("call", mobile(10011)); len(calls) == 0 || s.tally(list).Listed != 3 {
			t.Errorf("%+v, %+v", calls, s.tally(list))
		}
	})
}

// callsSaying leaves out the calls of other orders, which have call lists of their own.
func (s *site) callsSaying(unit fusion.Number, words string) []output {
	return slices.DeleteFunc(s.sent("call", mobile(unit)), func(x output) bool { return !strings.Contains(x.text, words) })
}

func TestACallListAddsTheLaterOrderForThoseWhomItMeans(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		both := []fusion.Number{10010, 10011}
		for _, unit := range both {
			s.addPerson(state.Contact{Unit: unit})
		}
		s.do(command.GroupSet, state.Group{Number: 11500, Name: "河边", Kind: state.TalkGroup, Precedence: fusion.Routine})
		s.do(command.MemberSet, state.Member{Group: 11500, Unit: 10010})
		group := fusion.Number(11500)
		give := func(text string) fusion.ID {
			r := state.RollCall{ID: s.newID(), Group: group, Lines: 1, Start: state.MillisOf(s.now()), Order: text,
				Called: []state.RollEntry{{Unit: 10010, State: state.RollWaiting}}}
			s.must(s.apply(command.RollCallSet, r.ID, r))
			s.must(s.apply(command.MessagePost, state.OrderMessageID(r.ID), state.Message{From: 10011, To: r.To(), Text: text}))
			return r.ID
		}
		list := give("撤到中学").Derive("call list 0")
		s.must(s.apply(command.NoticeAdd, list, state.Notice{ID: list, Kind: state.CallList, Title: "撤离令", Text: "撤到中学",
			Audience: state.Audience{Units: both, NamedOnly: true}}))
		s.start("a")
		s.runUntil(10 * time.Second)
		give("改去体育馆")
		s.runUntil(10 * time.Minute)
		for unit, want := range map[fusion.Number]string{10010: "最新命令：改去体育馆", 10011: "撤离令。撤到中学"} {
			if calls := s.callsSaying(unit, "撤到中学"); !strings.HasSuffix(calls[len(calls)-1].text, want) {
				t.Errorf("%+v", calls)
			}
		}
		s.do(command.GroupSet, state.Group{Number: 11501, Name: "公共", Kind: state.TalkGroup, Open: true})
		group = 11501
		order := give("撤到中学")
		give("改去广场")
		s.must(s.View(func(v *state.View) error {
			text, err := v.LatestOrderText(order, 10011)
			if text != "改去广场" {
				t.Errorf("a listener of an open group is told %q", text)
			}
			return err
		}))
	})
}

func TestACallOffQuotesItsOrderToThoseWhomItsCallListHasTexted(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		const texted, confirmed fusion.Number = 10010, 10011
		s.addPerson(state.Contact{Unit: texted})
		s.addPerson(state.Contact{Unit: confirmed})
		s.do(command.GroupSet, state.Group{Number: 11500, Name: "河边", Kind: state.TalkGroup, Precedence: fusion.Routine})
		order := state.RollCall{ID: s.newID(), Group: 11500, Lines: 1, Start: state.MillisOf(s.now()), Order: "撤到中学",
			Called: []state.RollEntry{{Unit: texted, State: state.RollWaiting}, {Unit: confirmed, State: state.RollAnswered}}}
		s.must(s.apply(command.RollCallSet, order.ID, order))
		list := order.ID.Derive("call list 0")
		s.must(s.apply(command.NoticeAdd, list, state.Notice{ID: list, Kind: state.CallList, Title: "撤离令", Text: order.Order,
			Audience: state.Audience{Units: []fusion.Number{texted}, NamedOnly: true}}))
		s.start("a", "sms")
		s.runUntil(time.Minute)
		text := notify.CallOffText(order)
		for range 2 {
			s.do(command.OrderCallOff, state.OrderCallOff{Order: order.ID, From: confirmed, Text: text})
		}
		s.runUntil(5 * time.Minute)
		texts, calls := s.sent("sms", mobile(texted)), s.sent("call", mobile(texted))
		if len(texts) != 2 || !strings.Contains(texts[1].text, "撤离令已解除（原令：撤到中学）") {
			t.Errorf("the texts are %+v", texts)
		}
		if !strings.Contains(calls[len(calls)-1].text, "撤离令已解除") || len(s.sent("sms", mobile(confirmed))) > 0 {
			t.Errorf("%+v", s.outputs)
		}
		if strings.Contains(texts[1].text, notify.OrderStands) {
			t.Errorf("no order stands, but the text is %q", texts[1].text)
		}
		next := state.RollCall{ID: s.newID(), Group: 11500, Lines: 1, Start: state.MillisOf(s.now()), Order: "改去广场",
			Called: []state.RollEntry{{Unit: texted, State: state.RollWaiting}}}
		s.must(s.apply(command.RollCallSet, next.ID, next))
		s.runUntil(20 * time.Minute)
		if calls = s.callsSaying(texted, "已解除"); !strings.Contains(calls[len(calls)-1].text, notify.OrderStands) {
			t.Errorf("a new order stands, and the calls are %+v", calls)
		}
	})
}

func TestANewcomerGetsTheWarningInForceWithinSeconds(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.addPerson(state.Contact{Unit: 10010})
		s.start("a", "sms")
		id := s.warn(warning.Red)
		s.runUntil(10 * time.Second)
		s.addPerson(state.Contact{Unit: 10011})
		s.runUntil(17 * time.Second)
		if r := s.recipient(id, 10011); r.Sent.At == 0 {
			t.Errorf("the newcomer is %+v", r)
		}
	})
}
