package apply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

func alertOf(s *site, id fusion.ID) state.Alert { return must[state.Alert](s.t)(s.view().Alert(id)) }

// Both sites take and clear the same alert while they are cut off. Afterwards both name the person who was
// first.
func TestWhoTookAnAlertFirstIsTheSameEverywhere(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	id := a.do(command.AlertRaise, state.Alert{Unit: 10001, Group: 10100, Text: "塌方"})
	exchange(a, b)
	a.now, b.now = a.now+5000, b.now+60_000
	a.do(command.AlertAck, state.AlertChange{ID: id})
	b.do(command.AlertAck, state.AlertChange{ID: id})
	b.do(command.AlertClear, state.AlertChange{ID: id})
	a.now = b.now + 60_000
	a.do(command.AlertClear, state.AlertChange{ID: id})
	exchange(a, b)
	x, y := alertOf(a, id), alertOf(b, id)
	if x.AckedAt != y.AckedAt || x.ClearedAt != y.ClearedAt || x.State != state.AlertCleared || y.State != state.AlertCleared {
		t.Fatalf("%+v\n%+v", x, y)
	}
	if x.AckedBy != "zhang" || y.AckedBy != "zhang@1" || x.ClearedBy != "zhang@2" || y.ClearedBy != "zhang" {
		t.Fatalf("%+v\n%+v", x, y)
	}
}

// Nobody at the county takes an alert in a group of its own. The parent site gets the alert, and may take it.
func TestAnAlertThatNobodyTakesIsCalledUpToTheSiteAbove(t *testing.T) {
	a, b, c := federated(t, 1, 2, 3), federated(t, 2, 1, 3), federated(t, 3, 1, 2)
	b.do(command.SitePlaceSet, state.SitePlace{Code: "510181", Parent: 1})
	exchangeAll(a, b, c)
	id := b.do(command.AlertRaise, state.Alert{Unit: 20001, Group: 20100, Text: "塌方"})
	b.do(command.AlertEscalate, state.AlertChange{ID: id, Stage: 2})
	exchangeAll(a, b, c)
	if _, err := a.view().Alert(id); err == nil {
		t.Error("the site above got the alert too early")
	}
	b.do(command.AlertEscalate, state.AlertChange{ID: id, Stage: 3})
	exchangeAll(a, b, c)
	if x := alertOf(a, id); x.State != state.AlertRaised || x.Unit != 20001 || x.Group != 0 || x.Text != "塌方" || x.Stage != 0 {
		t.Fatalf("above: %+v", x)
	}
	if _, err := c.view().Alert(id); err == nil {
		t.Error("an unrelated site got the alert")
	}
	a.do(command.AlertAck, state.AlertChange{ID: id})
	exchangeAll(a, b, c)
	if x := alertOf(b, id); x.State != state.AlertAcknowledged || x.AckedBy != "zhang@1" || x.Group != 20100 {
		t.Fatalf("below, after it was taken above: %+v", x)
	}
	// The clearing also arrives if the sites have begun to share the group meanwhile.
	b.do(command.GroupShare, state.GroupSharing{Group: 20100, Sites: []fusion.Site{1}})
	exchangeAll(a, b, c)
	b.do(command.AlertClear, state.AlertChange{ID: id})
	exchangeAll(a, b, c)
	if x := alertOf(a, id); x.State != state.AlertCleared || x.ClearedBy != "zhang@2" {
		t.Fatalf("above, after it was cleared below: %+v", x)
	}
}

// A dispatcher clears the alert that he saw, so a later one stays.
func TestAClearDoesNotEndARaiseThatItDidNotSee(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	first := a.do(command.AlertRaise, state.Alert{Unit: 10001, Group: 10100})
	exchange(a, b)
	b.do(command.AlertClear, state.AlertChange{ID: first})
	second := a.do(command.AlertRaise, state.Alert{Unit: 10001, Group: 10100})
	exchange(a, b)
	for _, s := range []*site{a, b} {
		if alertOf(s, first).State != state.AlertCleared || alertOf(s, second).State != state.AlertRaised {
			t.Fatalf("site %d: %+v, %+v", s.number(), alertOf(s, first), alertOf(s, second))
		}
	}
}

func TestASiteGetsNothingThatIsNotReleasedToIt(t *testing.T) {
	a, b, c := federated(t, 1, 2, 3), federated(t, 2, 1, 3), federated(t, 3, 1, 2)
	share(a, 2)
	a.do(command.GroupSet, state.Group{Number: 10101, Name: "内部", Kind: state.TalkGroup, Precedence: fusion.Routine})
	exchangeAll(a, b, c)
	a.do(command.MemberSet, state.Member{Group: 10100, Unit: 10001, Talk: true})
	a.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: "给二", Precedence: fusion.Flash})
	a.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10101, 10002}, Text: "内部", Precedence: fusion.Flash})
	a.do(command.AlertRaise, state.Alert{Unit: 10001, Group: 10100})
	a.do(command.AlertRaise, state.Alert{Unit: 10002, Group: 10101})
	exchangeAll(a, b, c)
	b.editGroup("县指挥", 30)
	b.do(command.MemberSet, state.Member{Group: 10100, Unit: 20001, Talk: true})
	b.do(command.MessagePost, state.Message{From: 20001, To: []fusion.Number{10100}, Text: "给一", Precedence: fusion.Routine})
	exchangeAll(a, b, c)
	for _, from := range []fusion.Site{1, 2} {
		if in := must[[]ledger.Inbox](t)(c.view().Inboxes(from)); len(in) != 0 {
			t.Errorf("site %d sent something: %+v", from, in)
		}
	}
	if _, err := b.view().Group(10101); err == nil {
		t.Error("a group that is not shared is known")
	}
	for _, m := range must[[]state.Message](t)(b.view().Messages(state.MessageFilter{Limit: 10})) {
		if m.Text == "内部" {
			t.Errorf("%+v", m)
		}
	}
}
