package api_test

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/matter"
)

// dutyDesk is a site with the dispatcher dora.
type dutyDesk struct {
	*apitest.House
	t    *testing.T
	dora *sdk.Client
}

func newDutyDesk(t *testing.T, version uint32) dutyDesk {
	h := apitest.New(t, apitest.Options{ClusterVersion: version})
	return dutyDesk{h, t, login(t, h, "dora")}
}

func (d dutyDesk) plea(text string) fusion.ID {
	return d.Do(command.MessagePost, state.Message{From: aliceUnit, To: []fusion.Number{18001}, Text: text})
}

func (d dutyDesk) matters() (items []queue.QueueItem) {
	d.t.Helper()
	var page wire.Queue
	if err := json.Unmarshal([]byte(wantReply(d.t, d.House, d.dora, "GET /queue", "", 200, "")), &page); err != nil {
		d.t.Fatal(err)
	}
	for _, x := range page.Items {
		if x.State != "" {
			items = append(items, x)
		}
	}
	return items
}

func (d dutyDesk) wantOne(s matter.State, takenBy string) queue.QueueItem {
	d.t.Helper()
	items := d.matters()
	if len(items) != 1 || items[0].State != s || items[0].Lead.TakenBy != takenBy {
		d.t.Fatalf("the queue has %+v, want one matter %s by %q", items, s, takenBy)
	}
	return items[0]
}

func (d dutyDesk) do(verb string, x queue.QueueItem, more string, status int, reply string) {
	d.t.Helper()
	wantReply(d.t, d.House, d.dora, fmt.Sprintf("POST /matters/%s/%s", x.ID, verb),
		fmt.Sprintf(`{"news":%d%s}`, x.News, more), status, reply)
}

func TestAPleaIsTakenAndEndedBeforeAndAfterAnUpgradeIsConfirmed(t *testing.T) {
	for _, version := range []uint32{state.PreviousVersion, state.ClusterVersion} {
		d := newDutyDesk(t, version)
		plea := d.plea("库尾村三人被困，请求救援")
		first := d.wantOne(matter.Waiting, "")
		d.do("take", first, "", 200, `"state":"taken"`)
		seen := d.wantOne(matter.Taken, "dora")
		if seen.ID != first.ID {
			t.Errorf("version %d: the row has changed its ID", version)
		}
		d.plea("救命，又多了一个人")
		d.do("end", seen, `,"result":"已救出"`, 409, "matter_changed")
		d.do("end", d.wantOne(matter.Taken, "dora"), `,"result":"已救出"`, 200, `"state":"ended"`)
		if items := d.matters(); len(items) != 0 {
			t.Errorf("version %d: the queue has %+v", version, items)
		}
		if m, _ := state.Find(d.Record, (*state.View).Message, plea); m.Plea.ReadBy != "dora" {
			t.Errorf("version %d: the plea is %+v", version, m)
		}
	}
}

func TestAnEndSparesALaterSOSBeforeAnUpgradeIsConfirmed(t *testing.T) {
	d := newDutyDesk(t, state.PreviousVersion)
	press := state.Alert{Unit: aliceUnit, Device: "phone 1", Raised: state.MillisOf(time.Now().Add(-time.Minute))}
	d.Do(command.AlertRaise, press)
	d.do("take", d.wantOne(matter.Waiting, ""), "", 200, "")
	seen := d.wantOne(matter.Taken, "dora")
	press.Raised, press.Text = state.MillisOf(time.Now()), "水又来了"
	d.Do(command.AlertRaise, press)
	d.do("end", seen, `,"result":"已救出"`, 409, "matter_changed")
}

func TestConfirmingAnUpgradeStoresTheMattersOfAllThatWaits(t *testing.T) {
	d := newDutyDesk(t, state.PreviousVersion)
	d.plea("救命")
	d.do("take", d.wantOne(matter.Waiting, ""), "", 200, "")
	const callers = 700 // more than one command has room for
	for i := range fusion.Number(callers) {
		d.Do(command.UnitSet, state.Unit{Number: 13000 + i, Name: "村民", Kind: state.PersonUnit})
		d.Do(command.MessagePost, state.Message{From: 13000 + i, To: []fusion.Number{18001}, Text: "救命"})
	}
	d.Do(command.VersionRaise, state.VersionChange{Version: state.ClusterVersion})
	for range 4 {
		wantReply(t, d.House, d.dora, "GET /queue?limit=1", "", 200, fmt.Sprintf(`"total":%d`, callers+1))
		d.Do(command.EventsTrim, state.SeqKey{})
	}
	wantReply(t, d.House, login(t, d.House, "alice"), "GET /me/matters", "", 200, `"taken_by":"dora"`)
	must[struct{}](t)(state.Look(d.Record, func(v *state.View) (none struct{}, _ error) {
		if current, err := matter.Current(v, 0, nil); current != v || err != nil {
			t.Errorf("the stored matters are still behind: %v", err)
		}
		return none, nil
	}))
}

func TestTakingAMatterTakesEachOfItsPartsThatWasSeen(t *testing.T) {
	d := newDutyDesk(t, 0)
	sos := d.Do(command.AlertRaise, state.Alert{Unit: aliceUnit})
	d.Do(command.PersonStatusSet, state.PersonStatus{Unit: aliceUnit, Activity: state.NeedsSupport})
	d.Do(command.CallLog, state.CallRecord{From: aliceUnit, Position: 18001, Result: "missed"})
	d.plea("救命")
	seen := d.wantOne(matter.Waiting, "")
	late := d.plea("还有老人被困")
	d.do("take", seen, "", 200, "")
	for _, p := range d.wantOne(matter.Taken, "dora").Parts {
		if p.Unread != (p.Key == late.String()) {
			t.Errorf("%+v", p)
		}
	}
	wantReply(t, d.House, d.dora, "GET /alerts?open=1", "", 200, `"acked_by":"dora"`)
	wantReply(t, d.House, d.dora, "GET /person-statuses", "", 200, `"handled_by":"dora"`)
	d.do("end", d.wantOne(matter.Taken, "dora"), `,"result":"已救出"`, 200, "")
	wantReply(t, d.House, d.dora, "GET /matters", "", 200, sos.String())
	wantReply(t, d.House, d.dora, "GET /alerts", "", 200, `"result":"已救出"`)
}

func TestAnEndedMatterLeavesNoTextToSignFor(t *testing.T) {
	d := newDutyDesk(t, 0)
	d.Do(command.AlertRaise, state.Alert{Unit: aliceUnit})
	write := func(text string) fusion.ID {
		return d.Do(command.MessagePost, state.Message{From: aliceUnit, To: []fusion.Number{state.DutyRoom(aliceUnit)},
			DutyRoom: true, Text: text})
	}
	taken := write("我在桥头小卖部二楼")
	wantReply(t, d.House, d.dora, "GET /messages?to=18001&unsigned=1", "", 200, taken.String())
	d.do("take", d.wantOne(matter.Waiting, ""), "", 200, "")
	ended := write("老人腿受伤")
	d.do("end", d.wantOne(matter.Taken, "dora"), `,"result":"已救出"`, 200, "")
	for _, id := range []fusion.ID{taken, ended} {
		wantReply(t, d.House, d.dora, "GET /messages/"+id.String()+"/receipts", "", 200, `"state":"signed"`)
	}
	wantReply(t, d.House, d.dora, "GET /messages?to=18001&unsigned=1", "", 200, `"items":[]`)
	wantReply(t, d.House, d.dora, "GET /me/inbox?pressing=1", "", 200, `"items":[]`)
}

func TestOnlyItsCallerAndTheDispatchersSeeAMatter(t *testing.T) {
	d := newDutyDesk(t, 0)
	alice, bob := login(t, d.House, "alice"), login(t, d.House, "bob")
	path := "/matters/" + d.Do(command.AlertRaise, state.Alert{Unit: aliceUnit}).String()
	d.do("take", d.wantOne(matter.Waiting, ""), "", 200, "")
	wantReply(t, d.House, alice, "GET "+path, "", 200, `"names":{"dora":"`)
	wantReply(t, d.House, bob, "GET "+path, "", 404, "matter_unknown")
	wantReply(t, d.House, bob, "GET /me/matters", "", 200, `"items":[]`)
	wantReply(t, d.House, bob, "POST "+path+"/safe", "{}", 404, "")
	wantReply(t, d.House, d.dora, "POST "+path+"/safe", "{}", 403, "not_yours")
	for _, verb := range []string{"take", "pass", "end"} {
		wantReply(t, d.House, alice, "POST "+path+"/"+verb, "{}", 403, "")
	}
	wantReply(t, d.House, d.dora, "POST "+path+"/pass", `{"to":"bob"}`, 400, "not_a_dispatcher")
	wantReply(t, d.House, alice, "POST "+path+"/safe", "{}", 200, `"safe":`)
	if x := d.wantOne(matter.Taken, "dora"); x.Safe == 0 {
		t.Errorf("the desk has %+v", x)
	}
}
