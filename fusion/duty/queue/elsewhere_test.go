package queue_test

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/matter"
)

// climbedSOS returns an SOS of the township that the county has too.
func (c *county) climbedSOS(caller fusion.Number) state.Alert {
	sos := c.below.Do(command.AlertRaise, state.Alert{Unit: caller})
	c.run(70 * time.Second)
	return state.Alert{ID: sos}
}

func (d *desk) markRead(x queue.QueueItem) {
	d.Do(command.MatterTake, matter.Deed{Matter: x.ID, News: x.News})
}

func TestAnotherSitesDispatcherIsShownByName(t *testing.T) {
	c := newCounty(t)
	c.above.addDispatcher("li", 102)
	li := must(c.above.State().Unit(10102))
	li.Name = "李强"
	c.above.Do(command.UnitSet, li)
	sos := c.climbedSOS(c.below.addPerson(1))
	c.above.take(sos)
	c.run(5 * time.Second)
	x := c.wantMatter(c.below, queue.SOS, "zhiban@1")
	if got := matter.NameOf(c.below.State(), x.FarNames, x.Lead.TakenBy); got != "松阳县 值班员" {
		t.Errorf("the taker is %q", got)
	}
	c.above.as("li", command.AlertClear, state.AlertChange{ID: sos.ID})
	c.run(5 * time.Second)
	x = c.wantMatter(c.below, queue.SOS, "zhiban@1")
	if got := matter.NameOf(c.below.State(), x.FarNames, x.EndedBy); got != "松阳县 李强" {
		t.Errorf("it was ended by %q", got)
	}
}

func TestAnSOSThatEndedElsewhereStaysUntilSomebodyHereHasReadIt(t *testing.T) {
	for name, isEndedAbove := range map[string]bool{"above": true, "below": false} {
		t.Run(name, func(t *testing.T) {
			c := newCounty(t)
			ender, other, user := c.below, c.above, "zhiban@2"
			if isEndedAbove {
				ender, other, user = c.above, c.below, "zhiban@1"
			}
			ender.take(c.climbedSOS(c.below.addPerson(1)))
			ender.end(c.wantMatter(ender, queue.SOS, "zhiban"), "已救出")
			c.run(10 * time.Minute)
			c.wantEmpty(ender)
			other.wantUntaken(0)
			x := c.wantMatter(other, queue.SOS, user)
			if x.EndedBy != user || x.IsOpenCall() || queue.OwnCalls(kv.NewOverlay(other.Record), other.Number) != nil {
				t.Errorf("it still counts as a call for help: %+v", x)
			}
			other.markRead(x)
			c.wantEmpty(other)
		})
	}
}

func TestAnEndElsewhereEndsAMatterThatWasTakenHere(t *testing.T) {
	c := newCounty(t)
	c.above.take(c.climbedSOS(c.below.addPerson(1)))
	c.run(5 * time.Second)
	c.below.end(c.wantMatter(c.below, queue.SOS, "zhiban@1"), "已救出")
	c.run(5 * time.Second)
	c.wantEmpty(c.above)
}

func TestAPressThatItsCallerUndoesLeavesNothingToRead(t *testing.T) {
	c := newCounty(t)
	c.below.as("cunmin", command.AlertClear, state.AlertChange{ID: c.climbedSOS(c.below.addCaller()).ID})
	c.run(5 * time.Second)
	c.wantEmpty(c.above)
	c.wantEmpty(c.below)
}

func TestUnreadWordsDoNotRenameAnSOSThatEndedElsewhere(t *testing.T) {
	for _, words := range []string{"三人被困，请求救援", "我不走"} {
		c := newCounty(t)
		caller := c.below.addPerson(1)
		text := c.below.write(caller, words)
		sos := c.climbedSOS(caller)
		c.below.take(sos)
		c.run(5 * time.Second)
		c.above.Do(command.AlertClear, state.AlertChange{ID: sos.ID, Result: "已救出"})
		c.run(5 * time.Second)
		for _, a := range must(c.below.State().OpenAlerts()) { // the words' own carrier
			c.below.take(a)
		}
		c.run(5 * time.Second)
		if x := c.items(c.below)[0]; x.Lead.Kind != queue.SOS || !slices.Contains(wordsOf(x), words) {
			t.Errorf("with %q the township has %+v", words, x)
		}
		c.below.read(text)
		c.run(5 * time.Second)
		c.wantEmpty(c.below)
	}
}

func TestANewSOSTakesThePlaceOfOneThatWaitsToBeRead(t *testing.T) {
	c := newCounty(t)
	caller := c.below.addPerson(1)
	c.above.take(c.climbedSOS(caller))
	c.above.end(c.wantMatter(c.above, queue.SOS, "zhiban"), "已救出")
	c.run(5 * time.Second)
	c.below.Do(command.AlertRaise, state.Alert{Unit: caller})
	if x := c.wantMatter(c.below, queue.SOS, ""); x.EndedBy != "" || !x.IsUntakenLife() {
		t.Errorf("the township has %+v", x)
	}
}

// wantHandling checks who handles the county's report below. The report must still wait for the county's own desk.
func (c *county) wantHandling(name string, ended bool, result string) {
	c.t.Helper()
	c.run(5 * time.Second)
	x := c.wantMatter(c.above, queue.Casualties, "")
	if len(x.Below) != 1 || matter.NameOf(c.above.State(), x.FarNames, x.Below[0].By) != name ||
		x.Below[0].Ended != ended || x.Below[0].Result != result || !x.IsUntakenLife() {
		c.t.Errorf("the county has %+v, want %s below", x, name)
	}
}

func TestTheCountySeesWhoHandlesASignedReportBelow(t *testing.T) {
	c := newCounty(t)
	d := c.below
	d.addDispatcher("li", 102)
	d.addDispatcher("wu", 103)
	heard := d.report(d.addPerson(1), counts{"missing": 3})
	d.as("li", command.ReportReceive, state.ReportReceiving{ID: heard})
	d.sign(d.draft(must(d.State().Report(heard)).Incident, counts{"missing": 3}))
	c.wantHandling("古市镇 li", false, "")
	d.Do(command.MatterPass, matter.Deed{Matter: heard, To: "wu"})
	c.wantHandling("古市镇 wu", false, "")
	d.end(c.wantMatter(d, queue.Casualties, "wu"), "三人已找到")
	c.wantHandling("古市镇 值班员", true, "三人已找到")
}

func TestTheSignerHandlesAReportWithoutAMatterAlsoAfterACut(t *testing.T) {
	c := newCounty(t)
	c.below.Disconnect(c.above.Site)
	c.below.sign(c.below.draft(fusion.ID{}, counts{"trapped": 5}))
	c.run(time.Minute)
	c.below.Connect(c.above.Site)
	c.run(20 * time.Second)
	c.wantHandling("古市镇 值班员", false, "")
}
