package queue_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/fusion/notify/escalation"
	"github.com/guantong-net/guantong/fusion/relay/compact/text"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/virtual"
)

const unclear = "家里就剩我一个"

func TestAnUnreadPleaRingsTheDutyTelephonesAndThenReachesTheSiteAbove(t *testing.T) {
	c := newCounty(t)
	c.below.write(c.below.addPerson(1), "救命，五人被困屋顶")
	c.run(39 * time.Second)
	c.below.wantUntaken(0)
	c.run(3 * time.Second)
	if a := c.below.wantUntaken(1); a.Stage != escalation.DutyPhone || a.Unit != 20000 || a.Group != 0 {
		t.Errorf("the carrier must ring at once, and name no person or group: %+v", a)
	}
	c.above.wantUntaken(0)
	c.run(32 * time.Second)
	a := c.above.wantUntaken(1)
	if a.Carries != state.CarriedPlea || a.Text != "村民1：救命，五人被困屋顶" {
		t.Errorf("the county has %+v", a)
	}
	c.above.take(a)
	c.run(5 * time.Second)
	items := c.items(c.below)
	if len(items) != 1 || len(items[0].Parts) != 1 || items[0].Alert != a.ID || items[0].Lead.TakenBy != "zhiban@1" {
		t.Errorf("the township must see one row, taken by the county: %+v", items)
	}
}

func TestACarrierIsTakenAndEndedWithItsPleaEverywhere(t *testing.T) {
	c := newCounty(t)
	plea := c.below.write(c.below.addPerson(1), "救命")
	c.run(80 * time.Second)
	c.above.wantUntaken(1)
	c.below.read(plea)
	c.run(5 * time.Second)
	c.wantMatter(c.above, queue.Plea, "zhiban@2")
	c.below.end(c.wantMatter(c.below, queue.Plea, "zhiban"), "误报")
	c.run(5 * time.Second)
	c.above.markRead(c.wantMatter(c.above, queue.Plea, "zhiban@2"))
	if below, above := c.items(c.below), c.items(c.above); len(below)+len(above) != 0 {
		t.Errorf("still in the queues: %+v, %+v", below, above)
	}
	if marks := must(c.below.State().CarriedParts()); len(marks) != 0 {
		t.Errorf("marks are left: %v", marks)
	}
}

func TestAPleaThatIsTakenAboveStaysOpenThereWhenItIsReadBelow(t *testing.T) {
	c := newCounty(t)
	plea := c.below.write(c.below.addPerson(1), "救命")
	c.run(80 * time.Second)
	c.above.take(c.above.wantUntaken(1))
	c.run(5 * time.Second)
	c.below.read(plea)
	c.run(5 * time.Second)
	if items := c.items(c.above); len(items) != 1 || items[0].Lead.Kind != queue.Plea {
		t.Errorf("the county's queue is %+v", items)
	}
}

func TestAFloodMakesOneCallUpwardAndHidesNoPlea(t *testing.T) {
	c := newCounty(t)
	for i := range 300 {
		c.below.write(c.below.addPerson(i), unclear)
	}
	c.below.write(c.below.addPerson(300), "救命")
	items := c.items(c.below)
	if len(items) != 2 || items[0].Lead.Kind != queue.Plea || items[1].Counts[queue.Text] != 300 {
		t.Fatalf("the queue has %d items, the first %+v", len(items), items[0].Lead)
	}
	c.run(80 * time.Second)
	c.above.take(c.above.wantUntaken(1))
	c.run(12 * time.Second)
	if a := c.below.wantUntaken(1); a.Stage != escalation.DutyPhone {
		t.Errorf("the duty telephones don't ring after 92 s: %+v", a)
	}
	c.run(33 * time.Second)
	a := c.above.wantUntaken(1)
	if a.Carries != state.CarriedUnread || !strings.Contains(a.Text, "还有下一批") {
		t.Errorf("the county has %+v", a)
	}
	c.above.take(a)
	c.run(40 * time.Second)
	shown := a.Text + "\n" + c.above.wantUntaken(1).Text
	for i := range 300 {
		if n := strings.Count(shown, fmt.Sprintf("\n村民%d：%s", i, unclear)); n != 1 {
			t.Fatalf("the county was shown the text of person %d %d times", i, n)
		}
	}
}

func TestAPleaInAFloodOfStrangersIsNotCreditedToAnotherNumber(t *testing.T) {
	c := newCounty(t)
	write := func(number, text string, verdict state.TextVerdict) {
		c.below.Do(command.MessagePost, state.Message{To: []fusion.Number{c.below.position()}, Verdict: verdict,
			Text: "【短信 " + number + "】" + text, Outside: &state.Outside{Number: number}})
	}
	for i := range 20 {
		write(fmt.Sprint(5000+i), unclear, state.VerdictUnclear)
	}
	write("4445", "救命", state.VerdictDistress)
	c.run(80 * time.Second)
	if a := c.above.wantUntaken(1); a.Text != "【短信 4445】救命" {
		t.Errorf("the county is told %q", a.Text)
	}
}

func TestAThinLinkCarriesTheCountAndTheFirstUnreadTexts(t *testing.T) {
	c := newCounty(t)
	card, _ := c.below.ConnectByCards(c.above.Site, text.NewCoder())
	c.below.Disconnect(c.above.Site)
	c.run(10 * time.Minute)
	for i := range 100 {
		c.below.write(c.below.addPerson(i), unclear)
	}
	before := card.Sent
	c.run(10 * time.Minute)
	a := c.above.wantUntaken(1)
	if !strings.HasPrefix(a.Text, "100 条") || !strings.Contains(a.Text, unclear) || len(a.Text) > 330 {
		t.Errorf("after %d short messages the county has %+v", card.Sent-before, a)
	}
	c.below.Connect(c.above.Site)
	c.run(time.Minute)
	if n := strings.Count(c.above.wantUntaken(1).Text, unclear); n != 100 {
		t.Errorf("the fibre is back, and the county has %d of 100 texts", n)
	}
}

func TestATextThatRaisedAnAlertDoesNotClimbBesideIt(t *testing.T) {
	c := newCounty(t)
	person := c.below.addPerson(1)
	c.below.Do(command.AlertRaise, state.Alert{Unit: person, Text: "短信：水进屋了，救命"})
	write := func(words string) {
		c.below.Do(command.MessagePost, state.Message{From: person, To: []fusion.Number{c.below.position()}, Text: words,
			Verdict: state.VerdictDistress, Outside: &state.Outside{Number: "13900000001"}})
	}
	write("【短信】水进屋了，救命")
	c.run(80 * time.Second)
	c.above.take(c.above.wantUntaken(1))
	c.run(2 * time.Minute)
	c.above.wantUntaken(0)
	write("【短信】还有三人被困")
	c.run(80 * time.Second)
	if a := c.above.wantUntaken(1); !strings.Contains(a.Text, "三人被困") {
		t.Errorf("the later plea must climb, and the county has %+v", a)
	}
}

func TestATextThatTheSiteAboveWasNotToldOfClimbsAgain(t *testing.T) {
	for _, writtenBeforeTaking := range []bool{false, true} {
		c := newCounty(t)
		c.below.write(c.below.addPerson(1), unclear)
		c.run(125 * time.Second)
		first := c.above.wantUntaken(1)
		if writtenBeforeTaking {
			c.below.write(c.below.addPerson(2), "我妈的药没带")
			c.run(10 * time.Second)
		}
		c.above.take(first)
		if !writtenBeforeTaking {
			c.run(5 * time.Minute)
			c.below.wantUntaken(0)
			c.below.write(c.below.addPerson(2), "我妈的药没带")
		}
		c.run(125 * time.Second)
		if a := c.above.wantUntaken(1); !strings.HasPrefix(a.Text, "1 条") || !strings.Contains(a.Text, "药没带") {
			t.Errorf("written before the taking %t: the county has %+v", writtenBeforeTaking, a)
		}
	}
}

func TestTextsThatTheSiteAboveHasTakenStayThereWhenMoreCome(t *testing.T) {
	c := newCounty(t)
	first := c.below.write(c.below.addPerson(1), unclear)
	c.run(125 * time.Second)
	c.above.take(c.above.wantUntaken(1))
	second := c.below.write(c.below.addPerson(2), "我妈的药没带")
	c.run(125 * time.Second)
	c.above.wantUntaken(1)
	open := must(state.Look(c.above, (*state.View).OpenAlerts))
	isFirst := func(a state.Alert) bool { return a.AckedBy != "" && strings.Contains(a.Text, unclear) }
	if len(open) != 2 || !slices.ContainsFunc(open, isFirst) {
		t.Fatalf("the county has %+v, want the taken texts beside the new one", open)
	}
	c.below.read(first)
	c.below.read(second)
	c.run(10 * time.Second)
	if open = must(state.Look(c.above, (*state.View).OpenAlerts)); len(open) != 0 {
		t.Errorf("after both were read below, the county still has %+v", open)
	}
}

func TestOnlyAReportOfCasualtiesClimbs(t *testing.T) {
	c := newCounty(t)
	c.below.report(c.below.addPerson(1), map[string]int{"moved": 30, "dead": 0})
	grave := c.below.report(c.below.addPerson(2), map[string]int{"dead": 1, "missing": 9})
	c.run(3 * time.Minute)
	if a := c.above.wantUntaken(1); a.Carries != state.CarriedCasualties || !strings.Contains(a.Text, "失联 9 人") {
		t.Errorf("the county has %+v", a)
	}
	if items := c.items(c.below); items[0].Lead.Stage < escalation.Parent || items[0].Alert.IsZero() {
		t.Errorf("the township's first row is %+v", items[0])
	}
	c.below.Do(command.ReportReceive, state.ReportReceiving{ID: grave})
	c.run(5 * time.Second)
	c.above.wantUntaken(0)
}

func TestAReportOfInjuredPeopleClimbsFromAnEmptyDesk(t *testing.T) {
	c := newCounty(t)
	c.below.report(c.below.addPerson(1), map[string]int{"injured": 12})
	c.run(100 * time.Second)
	if a := c.above.wantUntaken(1); a.Carries != state.CarriedCasualties || !strings.Contains(a.Text, "受伤 12 人") {
		t.Errorf("the county has %+v", a)
	}
}

func TestANeedForSupportClimbsWithoutATextUntilItIsDealtWith(t *testing.T) {
	c := newCounty(t)
	need := state.PersonStatus{Unit: c.below.addPerson(1), Activity: state.NeedsSupport}
	c.below.Do(command.FixSet, state.Fix{Unit: need.Unit, Lat: 28.45, Lon: 119.48, At: state.MillisOf(c.Now)})
	for range 4 { // a program repeats the status
		c.below.wantUntaken(0)
		c.below.Do(command.PersonStatusSet, need)
		c.run(11 * time.Second)
	}
	c.below.wantUntaken(1)
	c.run(32 * time.Second)
	if a := c.above.wantUntaken(1); a.Text != "村民1：需要支援" || a.Lat == nil || *a.Lat != 28.45 {
		t.Errorf("the county has %+v", a)
	}
	need = must(c.below.State().PersonStatus(need.Unit))
	c.below.Do(command.SupportHandle, state.SupportHandling{Unit: need.Unit, At: need.At})
	c.run(5 * time.Second)
	c.above.wantUntaken(0)
}

func TestASmartphonesNeedForSupportAndItsTextClimbAsOne(t *testing.T) {
	c := newCounty(t)
	person := c.below.addPerson(1)
	c.below.write(person, "请求支援")
	c.below.Do(command.PersonStatusSet, state.PersonStatus{Unit: person, Activity: state.NeedsSupport})
	c.run(80 * time.Second)
	c.above.wantUntaken(1)
}

func TestACarrierThatHasJustGotMoreEndsForGoodWhenAllIsRead(t *testing.T) {
	c := newCounty(t)
	person := c.below.addPerson(1)
	first := c.below.write(person, "救命")
	c.run(45 * time.Second)
	second := c.below.write(person, "还有三人被困")
	c.run(3 * time.Second)
	c.below.read(first)
	c.below.read(second)
	c.run(time.Second)
	c.below.wantUntaken(0)
}

func TestAMissedCallClimbsUntilItIsReturned(t *testing.T) {
	c := newCounty(t)
	now := state.MillisOf(c.Now)
	call := state.CallRecord{Outside: true, FromName: "13900000001", Start: now, End: now, Result: "missed"}
	call.ID = c.below.Do(command.CallLog, call)
	c.run(125 * time.Second)
	if a := c.above.wantUntaken(1); !strings.Contains(a.Text, "13900000001") {
		t.Errorf("the county has %+v", a)
	}
	call.Returned = true
	c.below.Do(command.CallLog, call)
	c.run(5 * time.Second)
	c.above.wantUntaken(0)
}

func TestTheMissedCallOfSomebodyInDangerJoinsTheirRowAbove(t *testing.T) {
	c := newCounty(t)
	caller := c.below.addPerson(1)
	c.below.Do(command.AlertRaise, state.Alert{Unit: caller})
	now := state.MillisOf(c.Now)
	c.below.Do(command.CallLog, state.CallRecord{From: caller, To: c.below.position(), Position: c.below.position(),
		Start: now, End: now, Result: "missed"})
	c.run(200 * time.Second)
	items := c.items(c.above)
	tellsOfCall := func(p queue.QueuePart) bool { return strings.Contains(p.Words, "未接来电") }
	if len(items) != 1 || items[0].Lead.Kind != queue.SOS || !slices.ContainsFunc(items[0].Parts, tellsOfCall) {
		t.Errorf("the county has %+v, want one SOS with the missed call", items)
	}
}

func TestAnExercisesTextStaysAnExercise(t *testing.T) {
	c := newCounty(t)
	c.below.Do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
	c.below.write(c.below.addPerson(1), unclear)
	c.run(125 * time.Second)
	if a := c.above.wantUntaken(1); a.Exercise != "防汛" {
		t.Errorf("the county has %+v", a)
	}
}

func TestWhatWaitedBeforeTheUpgradeStaysAtTheDesk(t *testing.T) {
	c := &county{Network: virtual.New(), t: t}
	c.above, c.below = c.newDesk(1, "松阳县"), c.newDesk(2, "古市镇")
	c.below.report(c.below.addPerson(1), map[string]int{"dead": 1})
	if err := c.Run(time.Hour); err != nil { // no Watch runs yet
		t.Fatal(err)
	}
	c.run(2 * time.Minute)
	c.below.wantUntaken(0)
	if items := c.items(c.below); len(items) == 0 || items[0].Counts[queue.Casualties] != 1 {
		t.Errorf("the queue is %+v", items)
	}
}

func TestAPleaFromAClockThatWasAheadClimbsInTime(t *testing.T) {
	c := newCounty(t)
	c.below.ClockAhead = 4 * time.Minute
	c.below.write(c.below.addPerson(1), "救命")
	c.below.ClockAhead = 0
	c.run(42 * time.Second)
	c.below.wantUntaken(1)
}

func TestPleasBeyondTheLimitShareOneCarrier(t *testing.T) {
	c := newCounty(t)
	for i := range 60 {
		c.below.write(c.below.addPerson(i), fmt.Sprint("救命", i))
	}
	c.run(45 * time.Second)
	c.below.wantUntaken(51)
	if marks := must(c.below.State().CarriedParts()); len(marks) != 60 {
		t.Errorf("%d of 60 pleas are carried", len(marks))
	}
}

func TestAPleaInASharedGroupIsCarriedOnlyByItsWritersSite(t *testing.T) {
	c := newCounty(t)
	const group fusion.Number = 10011
	c.above.Do(command.GroupSet, state.Group{Number: group, Name: "联动组", Kind: state.TalkGroup})
	c.above.Do(command.GroupShare, state.GroupSharing{Group: group, Sites: []fusion.Site{2}})
	c.run(5 * time.Second)
	c.below.Do(command.MessagePost, state.Message{From: c.below.addPerson(1), To: []fusion.Number{group}, Text: "救命"})
	c.run(50 * time.Second)
	c.below.wantUntaken(1)
	c.above.wantUntaken(0)
	if items := c.items(c.above); len(items) != 1 || items[0].Lead.Who != "古市镇 村民1" {
		t.Errorf("the county's queue is %+v", items)
	}
}
