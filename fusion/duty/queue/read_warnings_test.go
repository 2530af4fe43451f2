package queue_test

import (
	"maps"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

// wantOnly checks that the queue has one item, with one part of each kind, and returns its lead.
func (c *county) wantOnly(d *desk, lead queue.Kind, others ...queue.Kind) queue.QueuePart {
	c.t.Helper()
	want := map[queue.Kind]int{lead: 1}
	for _, kind := range others {
		want[kind] = 1
	}
	items := c.items(d)
	if len(items) != 1 || items[0].Lead.Kind != lead || !maps.Equal(items[0].Counts, want) {
		c.t.Fatalf("the queue is %+v, want one item with %v", items, want)
	}
	return items[0].Lead
}

func (c *county) wantEmpty(d *desk) {
	c.t.Helper()
	if items := c.items(d); len(items) != 0 {
		c.t.Fatalf("the queue is %+v, want it empty", items)
	}
}

func (d *desk) list(notice fusion.ID, person fusion.Number) {
	d.Do(command.NoticeList, state.NoticeListing{Notice: notice, Rules: []state.CallRule{{Confirm: true, Rounds: 1}},
		Recipients: []state.Recipient{{Unit: person, Rule: 1}}, Complete: true})
}

func (d *desk) confirm(notice fusion.ID, person fusion.Number) {
	d.Do(command.NoticeFind, state.Findings{Items: []state.Finding{{Notice: notice, Unit: person, What: state.FoundConfirmed}}})
}

func (c *county) redRain() *state.StoredWarning {
	return &state.StoredWarning{Warning: warning.Warning{
		ID:   warning.ID{Sender: "气象台", Identifier: "a", Sent: c.Now.Truncate(time.Second)},
		Kind: warning.Alert, Status: warning.Actual, Scope: warning.Public,
		Parts: []warning.Part{{Hazard: "11B03", Colour: warning.Red, Texts: []warning.Text{{Headline: "暴雨红色预警"}}}},
	}}
}

func TestAnOrderAndItsCallListAreOneItemUntilItIsCalledOff(t *testing.T) {
	c := newCounty(t)
	d := c.above
	late, prompt, group := d.addPerson(1), d.addPerson(2), fusion.NewNumber(d.Number, 1500)
	d.Do(command.GroupSet, state.Group{Number: group, Name: "河边", Kind: state.TalkGroup, Precedence: fusion.Routine})
	order := state.RollCall{ID: fusion.ID{}.Derive("order"), Group: group, Lines: 1, Start: state.MillisOf(c.Now), Order: "撤离",
		Called: []state.RollEntry{{Unit: late, State: state.RollWaiting}, {Unit: prompt, State: state.RollAnswered}}}
	d.DoAs(order.ID, command.RollCallSet, order)
	if p := c.wantOnly(d, queue.Order); p.Count != 1 || p.Total != 2 {
		t.Errorf("the order is %+v, want 1 of 2 unconfirmed", p)
	}

	order.Called[0].State = state.RollSilent
	d.Do(command.RollCallSet, order)
	list := order.ID.Derive("call list 0")
	d.DoAs(list, command.NoticeAdd, state.Notice{ID: list, Kind: state.CallList, Title: "撤离令",
		Audience: state.Audience{Units: []fusion.Number{late}, NamedOnly: true}})
	d.list(list, late)
	c.wantOnly(d, queue.Order, queue.Overdue, queue.Unconfirmed)

	d.confirm(list, late)
	order.Called[0].State = state.RollAnswered
	d.Do(command.RollCallSet, order)
	c.wantOnly(d, queue.Standing)
	d.Do(command.OrderCallOff, state.OrderCallOff{Order: order.ID, From: d.dispatcher(), Text: "解除"})
	c.wantEmpty(d)
}

func TestAWarningIsAnItemWhileItIsHeldAndUntilAllHaveConfirmed(t *testing.T) {
	c := newCounty(t)
	d := c.above
	w, person := c.redRain(), d.addPerson(1)
	id := state.NoticeID(w.Warning)
	d.Do(command.ArrivalAdd, state.WarningArrival{State: state.ArrivalHeld, Why: "rule", Source: "cap", Warning: w})
	if p := c.wantOnly(d, queue.HeldWarning); p.Colour != warning.Red || p.Key != id.String() {
		t.Errorf("the held warning is %+v", p)
	}
	d.Do(command.ArrivalRelease, state.ArrivalRelease{Warning: w})
	d.list(id, person)
	if p := c.wantOnly(d, queue.Unconfirmed); p.Count != 1 || p.Total != 1 || p.Colour != warning.Red {
		t.Errorf("the warning is %+v", p)
	}
	d.confirm(id, person)
	c.wantEmpty(d)
}

func TestASignoffAndTheCallsToItsSignersAreOneItem(t *testing.T) {
	c := newCounty(t)
	d := c.above
	signer := d.addPerson(1)
	id := d.Do(command.SignoffAsk, state.Signoff{Notice: &state.Notice{Warning: c.redRain()}, Signers: []fusion.Number{signer}})
	d.list(state.Signoff{ID: id}.CallList(), signer)
	if p := c.wantOnly(d, queue.Signoff, queue.Unconfirmed); p.Words != "暴雨红色预警" {
		t.Errorf("the sign-off is %+v", p)
	}
	d.Do(command.SignoffWithdraw, state.SignoffDecision{ID: id})
	c.wantEmpty(d)
}

func TestAWarningsCountAndTotalAreOfOneList(t *testing.T) {
	c := newCounty(t)
	d := c.above
	d.Do(command.NoticeAdd, state.Notice{Warning: c.redRain()})
	id := must(d.State().OpenNotices())[0]
	called, confirmed, onlyTold := d.addPerson(1), d.addPerson(2), d.addPerson(3)
	d.Do(command.NoticeList, state.NoticeListing{Notice: id, Rules: []state.CallRule{{Confirm: true, Rounds: 1}},
		Recipients: []state.Recipient{{Unit: called, Rule: 1}, {Unit: confirmed, Rule: 1}, {Unit: onlyTold}}})
	d.confirm(id, confirmed)
	if p := c.wantOnly(d, queue.Unconfirmed); p.Count != 2 || p.Total != 3 {
		t.Errorf("the warning is %+v, want 2 of 3 unconfirmed", p)
	}
}

func TestAWarningIsAnItemWhileItsListIsMadeAndWhileASiteLacksIt(t *testing.T) {
	c := newCounty(t)
	d := c.above
	d.Disconnect(c.below.Site)
	w := c.redRain()
	w.Parts[0].Area = warning.Area{{Divisions: []warning.Division{"331124000000"}}}
	d.Do(command.NoticeAdd, state.Notice{Warning: w})
	id := must(d.State().OpenNotices())[0]
	c.wantOnly(d, queue.Unconfirmed)
	d.Do(command.NoticeList, state.NoticeListing{Notice: id, Complete: true})
	c.wantEmpty(d)
	c.cutOff = c.below.Number
	if p := c.wantOnly(d, queue.Unconfirmed); p.Who != "古市镇" {
		t.Errorf("the warning is %+v, want it to name the township", p)
	}
}

func TestAnOrderAsksWhileASiteLacksItThoughAllOnItsListHaveConfirmed(t *testing.T) {
	c := newCounty(t)
	d := c.above
	c.shareGroup()
	d.Disconnect(c.below.Site)
	order := state.RollCall{ID: fusion.ID{}.Derive("order"), Group: liaison, Lines: 1, Start: state.MillisOf(c.Now),
		Order: "撤离", Called: []state.RollEntry{{Unit: d.addPerson(1), State: state.RollAnswered}}}
	order.Message = state.OrderMessageID(order.ID)
	d.DoAs(order.Message, command.MessagePost,
		state.Message{From: d.dispatcher(), To: order.To(), Text: "撤离", Precedence: fusion.Flash, Sign: true})
	d.DoAs(order.ID, command.RollCallSet, order)
	if p := c.wantOnly(d, queue.Order); p.Count != 0 {
		t.Errorf("the order is %+v, want nobody unconfirmed", p)
	}
}
