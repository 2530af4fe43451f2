package queue_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/matter"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// addCaller adds a person with the account "cunmin", who is no dispatcher.
func (d *desk) addCaller() fusion.Number {
	unit := d.addPerson(1)
	d.Do(command.UserSet, state.UserChange{User: state.User{Name: "cunmin", Unit: unit},
		Secret: &state.UserSecret{Name: "cunmin", Password: "$argon2id$1"}})
	return unit
}

func TestACallerWhoUndoesAPressNeitherTakesNorEndsTheirPlea(t *testing.T) {
	c := newCounty(t)
	c.shareGroup()
	d, caller := c.below, c.below.addCaller()
	d.writeToGroup(caller, "三人被困，请求救援")
	sos := d.Do(command.AlertRaise, state.Alert{Unit: caller, Group: liaison})
	c.run(5 * time.Second)
	c.wantMatter(c.above, queue.SOS, "")
	d.as("cunmin", command.AlertClear, state.AlertChange{ID: sos})
	c.run(5 * time.Second)
	for _, d := range []*desk{c.below, c.above} {
		if x := c.wantMatter(d, queue.Plea, ""); x.State != matter.Waiting || x.Lead.Over {
			t.Errorf("site %d has %+v", d.Number, x)
		}
	}
}

func TestAPleaAfterTheEndOfAnSOSWaitsAnew(t *testing.T) {
	c := newCounty(t)
	d, caller := c.below, c.below.addPerson(1)
	d.write(caller, "有人被困") // nobody reads it, so the matter outlives the SOS
	d.Do(command.AlertClear, state.AlertChange{ID: d.Do(command.AlertRaise, state.Alert{Unit: caller}), Result: "误报"})
	c.run(10 * time.Second)
	d.write(caller, "救命")
	if x := c.wantMatter(d, queue.Plea, ""); x.State != matter.Waiting {
		t.Errorf("the matter is %+v", x)
	}
}

func TestACallerWritesNoResultsByClearingAgain(t *testing.T) {
	c := newCounty(t)
	d := c.below
	sos := d.Do(command.AlertRaise, state.Alert{Unit: d.addCaller()})
	for i := range 3 {
		d.as("cunmin", command.AlertClear, state.AlertChange{ID: sos, Result: fmt.Sprint("误按", i)})
	}
	if got := d.resultsOf(sos); len(got) != 1 {
		t.Errorf("the results are %q", got)
	}
}

func TestStrangersBehindOneGatewayHaveAMatterEach(t *testing.T) {
	c := newCounty(t)
	d, gateway := c.below, fusion.NewNumber(2, 700)
	d.Do(command.UnitSet, state.Unit{Number: gateway, Name: "短信网关", Kind: state.GatewayUnit})
	for _, number := range []string{"13900000001", "13900000002"} {
		d.Do(command.MessagePost, state.Message{From: gateway, To: []fusion.Number{d.position()}, Text: "救命",
			Outside: &state.Outside{Number: number}})
	}
	d.Do(command.AlertRaise, state.Alert{Unit: gateway, Device: state.OutsideText + "13900000001"})
	d.write(gateway, "电台 7：有人被困")
	d.write(gateway, "电台 8：有人被困")
	if items := c.items(d); len(items) != 4 || items[0].Counts[queue.Plea] != 1 {
		t.Errorf("the queue is %+v", items)
	}
}

func TestAnEmergencyCallLeadsTheMatterOfAnUnreadText(t *testing.T) {
	c := newCounty(t)
	caller := c.below.addPerson(1)
	c.below.write(caller, "我不走")
	c.waitOn119(state.CallRecord{From: caller})
	c.wantMatter(c.below, queue.Plea, "")
}

func TestASiteBelowDoesNotEndTheMatterOfSomebodyFromAbove(t *testing.T) {
	c := newCounty(t)
	caller := c.above.addPerson(1)
	first := c.above.write(caller, "救命")
	c.above.read(first)
	plea := c.above.Do(command.MessagePost, state.Message{From: caller, To: []fusion.Number{fusion.NewNumber(2, 0)},
		Text: "三人被困，请求救援"})
	c.run(2 * time.Minute)
	c.below.read(plea)
	c.below.end(c.wantMatter(c.below, queue.Plea, "zhiban"), "不在本镇")
	c.run(5 * time.Second)
	m := must(matter.Find(c.above.State(), first))
	if m.Parts[0].Over || m.TakenBy != "zhiban" || !slices.ContainsFunc(m.Parts, func(p matter.Part) bool { return p.Far }) {
		t.Errorf("the county has %+v", m)
	}
}

func TestSafetyThatWaitedWithoutAQuorumDoesNotCoverALaterPress(t *testing.T) {
	c := newCounty(t)
	d, press := c.below, state.Alert{Unit: c.below.addPerson(1), Device: "phone 1"}
	sos := d.Do(command.AlertRaise, press)
	node, reunite := d.Part()
	node.Do(command.MatterSafe, matter.Deed{Matter: sos})
	c.run(20 * time.Second)
	press.Text = "水又来了"
	d.Do(command.AlertRaise, press)
	reunite()
	if x := c.wantMatter(d, queue.SOS, ""); x.Safe != 0 {
		t.Errorf("the desk has %+v", x)
	}
}

// tell writes to the duty room, as a phone does.
func (d *desk) tell(from fusion.Number, text string) fusion.ID {
	return d.Do(command.MessagePost, state.Message{From: from, To: []fusion.Number{state.DutyRoom(from)}, DutyRoom: true,
		Text: text})
}

func wordsOf(x queue.QueueItem) (words []string) {
	for _, p := range x.Parts {
		if p.Object == queue.MessageObject {
			words = append(words, p.Words)
		}
	}
	return slices.Sorted(slices.Values(words))
}

func TestACallersWordsFollowTheirSOSToTheSiteThatTakesIt(t *testing.T) {
	c := newCounty(t)
	d, caller := c.below, c.below.addPerson(1)
	sos := d.Do(command.AlertRaise, state.Alert{Unit: caller})
	first := d.tell(caller, "1 near the school")
	d.Do(command.MessagePost, state.Message{From: caller, To: []fusion.Number{d.addPerson(2)}, Text: "好的"})
	c.run(70 * time.Second)
	c.above.take(state.Alert{ID: sos})
	c.above.read(first)
	c.run(5 * time.Second)
	d.Do(command.MatterSafe, matter.Deed{Matter: sos})
	c.run(5 * time.Second)
	seen := c.wantMatter(c.above, queue.SOS, "zhiban")

	plea := d.tell(caller, "2 水到二楼了，救命")
	c.run(5 * time.Second)
	x := c.wantMatter(c.above, queue.SOS, "zhiban")
	if got := wordsOf(x); !slices.Equal(got, []string{"1 near the school", "2 水到二楼了，救命"}) || x.Safe != 0 {
		t.Fatalf("the county has %q in %+v", got, x)
	}
	if _, err := c.above.Try(command.MatterEnd, matter.Deed{Matter: x.ID, News: seen.News}); err == nil {
		t.Error("the county has ended it without having seen the plea")
	}

	c.above.read(plea)
	c.run(10 * time.Minute)
	d.wantUntaken(0)
	c.above.wantUntaken(0)
	c.above.end(c.wantMatter(c.above, queue.SOS, "zhiban"), "已救出")
	c.run(5 * time.Second)
	c.wantEmpty(c.above)
	d.markRead(c.wantMatter(d, queue.SOS, "zhiban@1"))
	c.wantEmpty(d)
}

func TestWordsThatTheirOwnSiteSeesToAlarmNobodyAbove(t *testing.T) {
	c := newCounty(t)
	d, caller := c.below, c.below.addPerson(1)
	sos := d.Do(command.AlertRaise, state.Alert{Unit: caller})
	c.run(70 * time.Second)
	d.take(state.Alert{ID: sos})
	words := d.tell(caller, "near the school")
	c.run(5 * time.Second)
	c.above.read(words)
	c.run(5 * time.Second)
	if m := must(d.State().Message(words)); !m.WaitsForReader() {
		t.Errorf("the taker hasn't read it, but it is %+v", m)
	}
	d.read(words)
	d.read(d.tell(caller, "behind the bridge"))
	c.run(10 * time.Minute)
	c.above.wantUntaken(0)
	d.end(c.wantMatter(d, queue.SOS, "zhiban"), "已救出")
	c.run(5 * time.Second)
	c.above.markRead(c.wantMatter(c.above, queue.SOS, "zhiban@2"))
	c.wantEmpty(c.above)
}

func TestAnEarlierStatusThatComesLateDoesNotEndANeedForSupport(t *testing.T) {
	c := newCounty(t)
	d, team := c.below, c.below.addPerson(1)
	chosenOffline := state.MillisOf(c.Now)
	c.run(5 * time.Second)
	d.Do(command.PersonStatusSet, state.PersonStatus{Unit: team, Activity: state.NeedsSupport})
	d.Do(command.PersonStatusSet, state.PersonStatus{Unit: team, Activity: state.OnStandby, At: chosenOffline})
	c.wantMatter(d, queue.Support, "")
	c.run(time.Second)
	d.Do(command.PersonStatusSet, state.PersonStatus{Unit: team, Activity: state.OnScene})
	c.wantEmpty(d)
}

func TestAPassingWithoutAQuorumIsNotUndoneByItsHandIn(t *testing.T) {
	c := newCounty(t)
	c.above.addDispatcher("li", 102)
	c.above.addDispatcher("wu", 103)
	sos := c.below.Do(command.AlertRaise, state.Alert{Unit: c.below.addPerson(1)})
	c.run(70 * time.Second)
	c.above.take(state.Alert{ID: sos})
	c.run(5 * time.Second)
	reunite := c.above.GoAlone()
	c.above.Do(command.MatterPass, matter.Deed{Matter: sos, To: "li"}) // its op is replaced before it leaves
	c.above.Do(command.MatterPass, matter.Deed{Matter: sos, To: "wu"})
	c.run(30 * time.Second)
	c.wantMatter(c.below, queue.SOS, "wu@1")
	c.above.HandInPause = time.Second
	reunite()
	c.run(30 * time.Second)
	c.wantMatter(c.below, queue.SOS, "wu@1")
}

func TestSafetyThatWasTakenBackWithoutAQuorumDoesNotReturnWithItsHandIn(t *testing.T) {
	c := newCounty(t)
	d, press := c.below, state.Alert{Unit: c.below.addPerson(1), Device: "phone 1"}
	sos := d.Do(command.AlertRaise, press)
	c.run(70 * time.Second)
	reunite := d.GoAlone()
	d.Do(command.MatterSafe, matter.Deed{Matter: sos})
	press.Text = "水又来了"
	d.Do(command.AlertRaise, press)
	c.run(30 * time.Second)
	d.HandInPause = time.Second
	reunite()
	c.run(30 * time.Second)
	if x := c.wantMatter(c.above, queue.SOS, ""); x.Safe != 0 {
		t.Errorf("the county has %+v", x)
	}
}

func TestANewCallForHelpDoesNotInheritAnEarlierResult(t *testing.T) {
	c := newCounty(t)
	c.shareGroup()
	d, caller := c.below, c.below.addPerson(1)
	first := d.writeToGroup(caller, "三人被困，请求救援")
	c.run(5 * time.Second)
	c.above.read(first)
	c.above.end(c.wantMatter(c.above, queue.Plea, "zhiban"), "三人已救出")
	c.run(5 * time.Second) // nobody at the township has read it

	d.Do(command.AlertRaise, state.Alert{Unit: caller})
	x := c.wantMatter(d, queue.SOS, "")
	if len(x.Results) != 0 || !slices.Contains(wordsOf(x), "三人被困，请求救援") {
		t.Errorf("the township has %+v", x)
	}
}

func TestAnotherSitesResultIsInTheDutyLog(t *testing.T) {
	c := newCounty(t)
	d := c.below
	sos := d.Do(command.AlertRaise, state.Alert{Unit: d.addPerson(1)})
	c.run(70 * time.Second)
	d.take(state.Alert{ID: sos})
	d.end(c.wantMatter(d, queue.SOS, "zhiban"), "已接到镇政府")
	c.run(5 * time.Second)
	var lines []string
	for _, e := range kv.List[state.Entry](kv.NewOverlay(c.above.Record), table.Entry.Key()) {
		lines = append(lines, e.By+" "+e.Text)
	}
	if !slices.Equal(lines, []string{"zhiban@2 办结求救（村民1）：已接到镇政府"}) {
		t.Errorf("the county's log has %q", lines)
	}
}

func TestSafetyOutlastsTheCallersEarlierWordsThatComeLater(t *testing.T) {
	for name, write := range map[string]func(c *county, caller fusion.Number){
		"in a carrier that grows": func(c *county, caller fusion.Number) {
			c.below.write(caller, "三人被困，请求救援")
			c.run(2 * time.Minute)
			c.below.write(caller, "还有两人被困，请求救援")
		},
		"in a text that a cut has held up": func(c *county, caller fusion.Number) {
			c.shareGroup()
			c.below.Disconnect(c.above.Site)
			c.below.writeToGroup(caller, "三人被困，请求救援")
			c.After(3*time.Minute, func() { c.below.Connect(c.above.Site) })
		},
		"in a text that is read above before it climbs": func(c *county, caller fusion.Number) {
			c.shareGroup()
			plea := c.below.writeToGroup(caller, "三人被困，请求救援")
			c.run(5 * time.Second)
			c.above.read(plea)
		},
	} {
		c := newCounty(t)
		write(c, c.below.addPerson(1))
		c.below.Do(command.MatterSafe, matter.Deed{Matter: c.wantMatter(c.below, queue.Plea, "").ID})
		c.run(5 * time.Minute)
		if items := c.items(c.above); len(items) != 1 || items[0].Safe == 0 {
			t.Errorf("%s: the county has %+v", name, items)
		}
	}
}

func TestTheCallersSiteTakesBackASafetyThatAFurtherCallHasOvertaken(t *testing.T) {
	c := newCounty(t)
	sos := c.below.Do(command.AlertRaise, state.Alert{Unit: c.below.addPerson(1)})
	c.run(70 * time.Second)
	b := matter.NewBook(kv.NewOverlay(c.above.Record), c.above.State(), must(c.above.State().Site()), state.MillisOf(c.Now))
	for i, safe := range []bool{true, false} {
		b.Hear(sos, matter.Told{From: c.below.Number, Stamp: uint64(i + 1), Safe: safe}, func(matter.Part) bool { return true })
		if m := b.Matter(matter.Deed{Part: sos}); (m.Safe != 0) != safe {
			t.Errorf("told safe %v: %+v", safe, m)
		}
	}
}
