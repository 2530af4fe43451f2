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
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

const liaison fusion.Number = 10011

func (c *county) shareGroup() {
	c.above.Do(command.GroupSet, state.Group{Number: liaison, Name: "联动组", Kind: state.TalkGroup})
	c.above.Do(command.GroupShare, state.GroupSharing{Group: liaison, Sites: []fusion.Site{2}})
	c.run(5 * time.Second)
}

func (d *desk) writeToGroup(from fusion.Number, text string) fusion.ID {
	return d.Do(command.MessagePost, state.Message{From: from, To: []fusion.Number{liaison}, Text: text})
}

func (d *desk) addDispatcher(name string, local uint16) {
	unit := fusion.NewNumber(d.Number, local)
	d.Do(command.UnitSet, state.Unit{Number: unit, Name: name, Kind: state.PersonUnit})
	d.Do(command.UserSet, state.UserChange{User: state.User{Name: name, Unit: unit, Roles: []fusion.Role{fusion.Dispatcher}},
		Secret: &state.UserSecret{Name: name, Password: "$argon2id$1"}})
}

func (d *desk) as(user string, t command.Type, payload any) {
	d.t.Helper()
	if _, err := d.TryAs(user, fusion.ID{}, t, payload); err != nil {
		d.t.Fatal(err)
	}
}

func (d *desk) end(x queue.QueueItem, result string) {
	d.t.Helper()
	d.as("zhiban", command.MatterEnd, matter.Deed{Matter: x.ID, News: x.News, Result: result})
}

// wantMatter checks that the queue has one matter, with its kind and with who answers for it, and returns it.
func (c *county) wantMatter(d *desk, kind queue.Kind, takenBy string) queue.QueueItem {
	c.t.Helper()
	items := slices.DeleteFunc(c.items(d), func(x queue.QueueItem) bool { return x.State == "" })
	if len(items) != 1 || items[0].Lead.Kind != kind || items[0].Lead.TakenBy != takenBy {
		c.t.Fatalf("site %d has %+v, want one %s taken by %q", d.Number, items, kind, takenBy)
	}
	return items[0]
}

func (d *desk) resultsOf(part fusion.ID) (results []string) {
	for _, r := range must(matter.Find(d.State(), part)).Results {
		results = append(results, r.By+" "+r.Text)
	}
	return results
}

func TestAPleaThatIsTakenStaysUntilItIsEndedWithAResult(t *testing.T) {
	c := newCounty(t)
	c.shareGroup()
	plea := c.below.writeToGroup(c.below.addPerson(1), "库尾村三人被困，请求救援")
	c.run(5 * time.Second)
	c.above.read(plea)
	c.run(10 * time.Minute)
	x := c.wantMatter(c.above, queue.Plea, "zhiban")
	c.wantMatter(c.below, queue.Plea, "zhiban@1")
	c.below.wantUntaken(0)

	c.above.end(x, "已救出")
	c.run(5 * time.Second)
	c.wantEmpty(c.above)
	if x := c.wantMatter(c.below, queue.Plea, "zhiban@1"); !x.Lead.Unread || len(x.Results) != 1 {
		t.Errorf("nobody at the township has read it, but it has %+v", x)
	}
	c.below.read(plea)
	c.wantEmpty(c.below)
	if got := c.below.resultsOf(plea); !slices.Equal(got, []string{"zhiban@1 已救出"}) {
		t.Errorf("the results are %q", got)
	}
	if log := must(c.above.State().Entries(0, 0, fusion.ID{}, 1)); len(log) == 0 || log[0].Text != "办结疑似求救（村民1）：已救出" {
		t.Errorf("the duty log has %+v", log)
	}
}

func TestTheSitesBelowLearnWhatBecameOfAPleaFromAbove(t *testing.T) {
	c := newCounty(t)
	c.shareGroup()
	plea := c.above.writeToGroup(c.above.addPerson(1), "救命")
	c.run(5 * time.Second)
	c.above.read(plea)
	c.run(5 * time.Second)
	c.wantMatter(c.below, queue.Plea, "zhiban@1")
}

func TestATakenSOSThatIsMarkedAsPlayLeavesTheRealMatters(t *testing.T) {
	c := newCounty(t)
	d := c.below
	d.beginExercise()
	sos := d.Do(command.AlertRaise, state.Alert{Unit: d.addPerson(1)})
	d.take(state.Alert{ID: sos})
	d.Do(command.AlertPlay, state.AlertChange{ID: sos})
	if items := c.items(d); len(items) != 1 || items[0].Lead.Exercise == "" {
		t.Errorf("the queue is %+v", items)
	}
}

func TestATextThatClimbsIsTheSameMatterAbove(t *testing.T) {
	c := newCounty(t)
	c.shareGroup()
	plea := c.below.writeToGroup(c.below.addPerson(1), "救命")
	c.run(90 * time.Second)
	c.above.wantUntaken(1)
	c.wantMatter(c.above, queue.Plea, "")

	c.below.read(plea)
	c.run(time.Minute)
	c.above.wantUntaken(0)
	c.wantMatter(c.above, queue.Plea, "zhiban@2")
	c.above.read(plea)
	c.below.end(c.wantMatter(c.below, queue.Plea, "zhiban"), "误报")
	c.run(5 * time.Second)
	c.wantEmpty(c.below)
	c.wantEmpty(c.above)
}

func TestNewsOfCasualtiesStaysAboveUntilSomebodyThereHasReadIt(t *testing.T) {
	c := newCounty(t)
	report := c.below.report(c.below.addPerson(1), map[string]int{"missing": 3})
	c.run(90 * time.Second)
	c.below.Do(command.ReportReceive, state.ReportReceiving{ID: report})
	c.run(time.Minute)
	c.wantMatter(c.above, queue.Casualties, "zhiban@2")
	c.below.end(c.wantMatter(c.below, queue.Casualties, "zhiban"), "三人已找到")
	c.run(time.Minute)
	x := c.wantMatter(c.above, queue.Casualties, "zhiban@2")
	if len(x.Results) != 1 || x.Results[0].Text != "三人已找到" {
		t.Errorf("the county has the results %+v", x.Results)
	}
	c.above.Do(command.MatterTake, matter.Deed{Matter: x.ID, News: x.News})
	c.wantEmpty(c.above)
}

func TestAllThatACallerWritesJoinsTheirSOSAndEndsWithIt(t *testing.T) {
	c := newCounty(t)
	c.shareGroup()
	d, caller := c.below, c.below.addPerson(1)
	d.addDispatcher("li", 102)
	sos := d.Do(command.AlertRaise, state.Alert{Unit: caller, Text: "屋顶"})
	d.take(state.Alert{ID: sos})
	c.run(10 * time.Second)
	plea := d.write(caller, "救命，水又涨了")
	d.writeToGroup(caller, "Two of us, near the school")
	x := c.wantMatter(d, queue.SOS, "zhiban")
	if x.Lead.Words != "屋顶" || x.Counts[queue.Plea] != 1 || x.Counts[queue.Said] != 1 {
		t.Fatalf("the matter is %+v", x)
	}
	d.as("li", command.ReceiptAdd, state.ReceiptChange{Message: plea, Recipient: d.position(), State: state.Read})
	c.wantMatter(d, queue.SOS, "zhiban")
	d.Do(command.AlertClear, state.AlertChange{ID: sos, Result: "已救出"})
	c.wantEmpty(d)
}

func TestNothingThatCameUnseenEndsWithAMatter(t *testing.T) {
	c := newCounty(t)
	d, caller := c.below, c.below.addPerson(1)
	sos := d.Do(command.AlertRaise, state.Alert{Unit: caller})
	d.take(state.Alert{ID: sos})
	seen := c.wantMatter(d, queue.SOS, "zhiban")
	c.run(10 * time.Second)
	d.write(caller, "救命，还有一个孩子")
	if _, err := d.Try(command.MatterEnd, matter.Deed{Matter: seen.ID, News: seen.News}); fusion.ReasonOf(err) != "matter_changed" {
		t.Errorf("the end: %v", err)
	}
	d.Do(command.AlertClear, state.AlertChange{ID: sos})
	c.wantMatter(d, queue.Plea, "zhiban")
	c.run(50 * time.Second)
	d.wantUntaken(1) // it climbs, since nobody has read it
	c.wantMatter(d, queue.Plea, "")
}

func TestAnUnreadTextOutlivesTheSOSOfItsWriter(t *testing.T) {
	c := newCounty(t)
	d, caller := c.below, c.below.addPerson(1)
	sos := d.Do(command.AlertRaise, state.Alert{Unit: caller})
	c.run(5 * time.Second)
	text := d.write(caller, "我不走")
	d.Do(command.AlertClear, state.AlertChange{ID: sos})
	if m := must(matter.Find(d.State(), sos)); m.State != matter.Ended {
		t.Errorf("the SOS is %+v", m)
	}
	c.wantOnly(d, queue.Text)
	d.read(text)
	c.wantEmpty(d)
}

func TestAHandOverPassesTheOpenMattersOn(t *testing.T) {
	for _, leavesFirst := range []bool{false, true} {
		c := newCounty(t)
		d := c.below
		d.addDispatcher("li", 102)
		d.Do(command.PositionTake, state.HandoverChange{Position: d.position(), To: "zhiban"})
		d.take(state.Alert{ID: d.Do(command.AlertRaise, state.Alert{Unit: d.addPerson(1)})})
		if leavesFirst {
			d.Do(command.PositionTake, state.HandoverChange{Position: d.position()})
		}
		d.as("li", command.PositionTake, state.HandoverChange{Position: d.position(), To: "li"})
		x := c.wantMatter(d, queue.SOS, "li")
		d.as("li", command.MatterPass, matter.Deed{Matter: x.ID, To: "zhiban"})
		c.wantMatter(d, queue.SOS, "zhiban")
	}
}

func TestANeedForSupportThatIsTakenIsNotEnded(t *testing.T) {
	c := newCounty(t)
	d := c.below
	need := state.PersonStatus{Unit: d.addPerson(1), Activity: state.NeedsSupport, At: state.MillisOf(c.Now)}
	onScene := state.PersonStatus{Unit: need.Unit, Activity: state.OnScene}
	d.Do(command.PersonStatusSet, need)
	d.Do(command.PersonStatusSet, onScene)
	c.wantEmpty(d) // nobody had been sent

	d.Do(command.PersonStatusSet, need)
	d.Do(command.SupportHandle, state.SupportHandling{Unit: need.Unit, At: need.At})
	d.Do(command.PersonStatusSet, onScene)
	c.Skip(48 * time.Hour)
	d.end(c.wantMatter(d, queue.Support, "zhiban"), "增援已到")
	c.wantEmpty(d)
}

func TestBothResultsOfTwoDesksAreKept(t *testing.T) {
	c := newCounty(t)
	d := c.below
	d.addDispatcher("li", 102)
	d.addDispatcher("wu", 103)
	sos := d.Do(command.AlertRaise, state.Alert{Unit: d.addPerson(1)})
	x := c.wantMatter(d, queue.SOS, "")
	d.end(x, "误按")
	d.as("li", command.MatterEnd, matter.Deed{Matter: x.ID, News: x.News, Result: "已送医"})
	d.as("wu", command.AlertClear, state.AlertChange{ID: sos, Result: "家属已联系"})
	if got := d.resultsOf(sos); !slices.Equal(got, []string{"zhiban 误按", "li 已送医", "wu 家属已联系"}) {
		t.Errorf("the results are %q", got)
	}
	if a := must(d.State().Alert(sos)); a.State != state.AlertCleared || a.Result != "误按" {
		t.Errorf("the alert is %+v", a)
	}
}

func TestACallerWhoIsSafeLeavesTheEndToADispatcher(t *testing.T) {
	c := newCounty(t)
	d, press := c.below, state.Alert{Unit: c.below.addPerson(1), Device: "phone 1"}
	sos := d.Do(command.AlertRaise, press)
	c.run(70 * time.Second)
	d.Do(command.MatterSafe, matter.Deed{Matter: sos})
	c.run(5 * time.Second)
	for _, d := range []*desk{c.below, c.above} {
		if x := c.wantMatter(d, queue.SOS, ""); x.Safe == 0 {
			t.Errorf("site %d has %+v", d.Number, x)
		}
	}
	press.Text = "水又来了"
	d.Do(command.AlertRaise, press)
	c.run(5 * time.Second)
	for _, d := range []*desk{c.below, c.above} {
		if x := c.wantMatter(d, queue.SOS, ""); x.Safe != 0 {
			t.Errorf("after another press, site %d has %+v", d.Number, x)
		}
	}
}

func TestBothSitesNameWhoeverAMatterWasLastPassedTo(t *testing.T) {
	c := newCounty(t)
	c.below.addDispatcher("li", 102)
	c.above.addDispatcher("wu", 102)
	sos := c.below.Do(command.AlertRaise, state.Alert{Unit: c.below.addPerson(1)})
	c.run(70 * time.Second)
	c.below.take(state.Alert{ID: sos})
	for _, x := range []struct {
		at, other *desk
		to        string
	}{{c.below, c.above, "li"}, {c.below, c.above, "zhiban"}, {c.above, c.below, "wu"}, {c.below, c.above, "zhiban"}} {
		c.run(5 * time.Second)
		x.at.Do(command.MatterPass, matter.Deed{Matter: sos, To: x.to})
		c.run(5 * time.Second)
		c.wantMatter(x.at, queue.SOS, x.to)
		c.wantMatter(x.other, queue.SOS, state.ForeignName(x.to, x.at.Number))
	}
}

func TestWhatIsOutdatedBeforeALinkReturnsIsNotTold(t *testing.T) {
	c := newCounty(t)
	d, press := c.below, state.Alert{Unit: c.below.addPerson(1), Device: "phone 1"}
	d.addDispatcher("li", 102)
	sos := d.Do(command.AlertRaise, press)
	c.run(70 * time.Second)
	d.take(state.Alert{ID: sos})
	c.run(5 * time.Second)
	d.Disconnect(c.above.Site)
	d.Do(command.MatterPass, matter.Deed{Matter: sos, To: "li"})
	d.take(state.Alert{ID: d.Do(command.AlertRaise, press)})
	d.Connect(c.above.Site)
	c.run(time.Minute)
	c.wantMatter(c.above, queue.SOS, "zhiban@2")
}

func TestAPleaThatClimbsEndsTheCallersSafetyAboveToo(t *testing.T) {
	c := newCounty(t)
	d, caller := c.below, c.below.addPerson(1)
	sos := d.Do(command.AlertRaise, state.Alert{Unit: caller})
	c.run(70 * time.Second)
	d.Do(command.MatterSafe, matter.Deed{Matter: sos})
	c.run(5 * time.Second)
	d.write(caller, "还有两人被困，请求救援")
	c.run(2 * time.Minute)
	if x := c.wantMatter(c.above, queue.SOS, ""); x.Safe != 0 || x.Counts[queue.Plea] != 2 { // its words and its carrier
		t.Errorf("the county has %+v", x)
	}
}

func TestTheSiteAboveGetsBothResultsAfterACut(t *testing.T) {
	c := newCounty(t)
	d := c.below
	d.addDispatcher("li", 102)
	sos := d.Do(command.AlertRaise, state.Alert{Unit: d.addPerson(1)})
	c.run(70 * time.Second)
	d.Disconnect(c.above.Site)
	x := c.wantMatter(d, queue.SOS, "")
	d.end(x, "误按")
	d.as("li", command.MatterEnd, matter.Deed{Matter: x.ID, News: x.News, Result: "已送医"})
	d.Connect(c.above.Site)
	c.run(time.Minute)
	if got := c.above.resultsOf(sos); !slices.Equal(got, []string{"zhiban@2 误按", "li@2 已送医"}) {
		t.Errorf("the results are %q", got)
	}
}

func TestTheSiteAboveGetsTheResultWhenAlertsAreClearedOneByOne(t *testing.T) {
	c := newCounty(t)
	d, caller := c.below, c.below.addPerson(1)
	phone := d.Do(command.AlertRaise, state.Alert{Unit: caller, Device: "phone 1"})
	other := d.Do(command.AlertRaise, state.Alert{Unit: caller, Device: "phone 2"})
	c.run(70 * time.Second)
	for _, id := range []fusion.ID{phone, other} {
		d.Do(command.AlertClear, state.AlertChange{ID: id, Result: "已救出"})
	}
	c.run(5 * time.Second)
	if got := c.above.resultsOf(phone); !slices.Equal(got, []string{"zhiban@2 已救出"}) {
		t.Errorf("the results are %q", got)
	}
}

func TestANeedForSupportRightAfterTheLastOneClimbsToo(t *testing.T) {
	c := newCounty(t)
	d := c.below
	need := state.PersonStatus{Unit: d.addPerson(1), Activity: state.NeedsSupport, At: state.MillisOf(c.Now)}
	d.Do(command.PersonStatusSet, need)
	c.run(50 * time.Second)
	d.Do(command.SupportHandle, state.SupportHandling{Unit: need.Unit, At: need.At})
	d.end(c.wantMatter(d, queue.Support, "zhiban"), "增援已到")
	need.At = state.MillisOf(c.Now)
	d.Do(command.PersonStatusSet, need)
	c.run(50 * time.Second)
	d.wantUntaken(1)
}

func TestTheSiteAboveLearnsThatTheWriterOfAnUnreadPleaIsSafe(t *testing.T) {
	c := newCounty(t)
	c.shareGroup()
	d, caller := c.below, c.below.addPerson(1)
	sos := d.Do(command.AlertRaise, state.Alert{Unit: caller})
	c.run(70 * time.Second)
	d.writeToGroup(caller, "三人被困，请求救援")
	c.run(5 * time.Second)
	d.Do(command.MatterSafe, matter.Deed{Matter: sos})
	c.run(5 * time.Second)
	if x := c.wantMatter(c.above, queue.SOS, ""); x.Safe == 0 || x.Counts[queue.Plea] != 1 {
		t.Errorf("the county has %+v", x)
	}
}

func TestCasualtiesThatEndedAboveAreNoPleaWhileTheyWaitToBeRead(t *testing.T) {
	c := newCounty(t)
	c.below.report(c.below.addPerson(1), map[string]int{"missing": 3})
	c.run(90 * time.Second)
	c.above.end(c.wantMatter(c.above, queue.Casualties, ""), "三人已找到")
	c.run(5 * time.Second)
	c.wantMatter(c.below, queue.Casualties, "zhiban@1")
}

func TestACallerWhoWasSafeDuringACutIsSafeAboveAfterIt(t *testing.T) {
	c := newCounty(t)
	d := c.below
	d.Disconnect(c.above.Site)
	sos := d.Do(command.AlertRaise, state.Alert{Unit: d.addPerson(1)})
	c.run(70 * time.Second)
	d.Do(command.MatterSafe, matter.Deed{Matter: sos})
	d.Connect(c.above.Site)
	c.run(time.Minute)
	if x := c.wantMatter(c.above, queue.SOS, ""); x.Safe == 0 {
		t.Errorf("the county has %+v", x)
	}
}

func TestTwoRadiosOfOneChannelAreTwoMatters(t *testing.T) {
	c := newCounty(t)
	d, channel := c.below, fusion.NewNumber(2, 700)
	d.Do(command.UnitSet, state.Unit{Number: channel, Name: "中继台", Kind: state.GatewayUnit})
	for _, radio := range []uint32{1, 2, 1} {
		d.Do(command.AlertRaise, state.Alert{Unit: channel, Device: state.RadioDevice(radio, "dmr")})
	}
	if items := c.items(d); len(items) != 2 {
		t.Errorf("the queue is %+v", items)
	}
}

func TestACallOffIsAMatterUntilEverySiteHasIt(t *testing.T) {
	c := newCounty(t)
	c.shareGroup()
	d := c.above
	order := state.RollCall{ID: fusion.ID{}.Derive("order"), Group: liaison, Lines: 1, Start: state.MillisOf(c.Now), Order: "撤离",
		Called: []state.RollEntry{{Unit: d.addPerson(1), State: state.RollWaiting}}}
	d.DoAs(order.ID, command.RollCallSet, order)
	c.run(5 * time.Second)
	d.Disconnect(c.below.Site)
	d.Do(command.OrderCallOff, state.OrderCallOff{Order: order.ID, From: d.dispatcher(), Text: "解除"})
	c.run(time.Minute)
	if x := c.wantMatter(d, queue.CallOff, ""); x.Lead.Who != "古市镇" || x.Lead.Words != "撤离" {
		t.Errorf("the call-off is %+v", x.Lead)
	}
	d.Connect(c.below.Site)
	c.run(time.Minute)
	c.wantEmpty(d)
}

func TestMattersTakenWithoutAQuorumStayTaken(t *testing.T) {
	c := newCounty(t)
	d := c.below
	caller := d.addPerson(1)
	reunite := d.GoAlone()
	plea := d.write(caller, "救命")
	d.read(plea)
	d.end(c.wantMatter(d, queue.Plea, "zhiban"), "已救出")
	reunite()
	c.wantEmpty(d)
	if got := d.resultsOf(plea); !slices.Equal(got, []string{"zhiban 已救出"}) {
		t.Errorf("the results are %q", got)
	}
}

func TestThePagesOfTheQueueHaveEachItemOnceAndTrueTotals(t *testing.T) {
	c := newCounty(t)
	d := c.below
	for i := range 40 {
		person := d.addPerson(i)
		switch i % 4 {
		case 0:
			d.take(state.Alert{ID: d.Do(command.AlertRaise, state.Alert{Unit: person})})
		case 1:
			d.write(person, "救命")
		case 2:
			d.report(person, map[string]int{"injured": i % 8 / 4})
		}
		d.write(person, fmt.Sprint("我不走", i))
	}
	for range 2 * matter.MaxParts {
		d.write(fusion.NewNumber(2, 2001), "救命")
	}
	c.run(100 * time.Second)
	live := queue.Live{Now: state.MillisOf(c.Now), Dark: []queue.Silence{{Site: 9}}}
	all, counts := must(queue.Items(d.State(), live)), map[queue.Kind]int{}
	for _, x := range all {
		for _, p := range x.Parts {
			counts[p.Kind]++
		}
	}
	if counts[queue.Text] != 40 || counts[queue.SOS] != 10 || counts[queue.Plea] < 10+2*matter.MaxParts {
		t.Errorf("the queue has %v", counts)
	}
	for i, after := 0, ""; i < len(all); {
		page := must(queue.ReadPage(d.State(), live, after, 7))
		if page.Total != len(all) || fmt.Sprint(page.Counts) != fmt.Sprint(counts) || page.More != (i+7 < len(all)) {
			t.Fatalf("after %d items: %d in all, %v, want %d, %v", i, page.Total, page.Counts, len(all), counts)
		}
		for _, x := range page.Items {
			if x.ID != all[i].ID {
				t.Fatalf("item %d is %+v, want %+v", i, x, all[i])
			}
			i, after = i+1, x.Place()
		}
	}
}

// countingReader counts the records that are read.
type countingReader struct {
	kv.Reader
	records int
}

func (r *countingReader) Get(key []byte) ([]byte, error) {
	r.records++
	return r.Reader.Get(key)
}

func (r *countingReader) Scan(prefix, from []byte, reverse bool, visit func(k, v []byte) (bool, error)) error {
	return r.Reader.Scan(prefix, from, reverse, func(k, v []byte) (bool, error) {
		r.records++
		return visit(k, v)
	})
}

func TestTheFirstPageReadsNoMoreWhenManyMattersAreOpenOrEnded(t *testing.T) {
	c := newCounty(t)
	d, people := c.below, 0
	recordsRead := func(open int) int {
		for ; people < open; people++ {
			person := d.addPerson(people)
			d.Do(command.AlertClear, state.AlertChange{ID: d.Do(command.AlertRaise, state.Alert{Unit: person})})
			d.write(person, []string{"救命", "我不走"}[people%2])
		}
		r := &countingReader{Reader: d.Record}
		must(queue.ReadPage(rulebook.Current.View(r), queue.Live{Now: state.MillisOf(c.Now)}, "", 20))
		return r.records
	}
	if few, many := recordsRead(44), recordsRead(400); many != few {
		t.Errorf("%d records are read with 44 matters, and %d with 400", few, many)
	}
}
