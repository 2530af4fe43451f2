package tak_test

import (
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/tak/cot"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAnAlertFollowsItsCallerAndHelpersAreTold(t *testing.T) {
	r := newRig(t)
	partner := r.addPartner()
	r.disclose(partner, false)
	guest, helper := r.join(r.pack(wire.TAKRequest{Partner: partner})), r.appOf(carol)
	caller := r.appOf(alice)
	guest.await(` callsign="alice"`) // her first location is older than the alert
	caller.alert()
	guest.await(cot.Alert, `lat="30.2"`)
	alert := look(r, (*state.View).OpenAlerts)[0]
	r.Do(command.GroupSet, state.Group{Number: 10777, Name: "支援", Kind: state.TemporaryGroup, Alert: alert.ID,
		Ends: state.MillisOf(time.Now().Add(time.Hour))})
	r.Do(command.MemberSet, state.Member{Group: 10777, Unit: carol})
	helper.await("值班室派你支援 alice")
	r.Do(command.FixSet, state.Fix{Unit: alice, Lat: 30.4, Lon: 120})
	guest.await(cot.Alert, `lat="30.4"`)
	helper.await(cot.Alert, `lat="30.4"`)
	for _, d := range look(r, (*state.View).TAKDevices) {
		if d.Unit != 0 {
			r.Do(command.MemberSet, state.Member{Group: 10777, Unit: d.Unit})
		}
	}
	guest.await("值班室派你支援 alice")
	r.Do(command.MemberDelete, state.Member{Group: 10777, Unit: carol})
	helper.await("alice的求救尚未解除")
	r.Do(command.MemberSet, state.Member{Group: 10777, Unit: carol})

	r.ok(r.desk.Call(r.ctx, "POST", "/alerts/"+alert.ID.String()+"/ack", wire.AlertDeed{}, nil),
		r.desk.Call(r.ctx, "POST", "/alerts/"+alert.ID.String()+"/clear", wire.AlertDeed{}, nil))
	r.join(r.pack(wire.TAKRequest{Unit: alice, Name: "备用"})).await("你的求救已解除")
	returned := r.join(r.pack(wire.TAKRequest{Unit: carol, Name: "备用"}))
	returned.await("支援结束")
	caller.alert()
	returned.await(cot.Alert)
	r.mark("下一幅", 30)
	returned.await("下一幅")
	returned.neverGot("派你支援")
}

func TestARevokedCallersAlertKeepsTheLastLocation(t *testing.T) {
	r := newRig(t)
	r.pack(wire.TAKRequest{Partner: r.addPartner()})
	d := look(r, (*state.View).TAKDevices)[0]
	r.Do(command.AlertRaise, state.Alert{Unit: d.Unit, Device: "phone 1", Lat: new(30.2), Lon: new(120.0)})
	raised := look(r, (*state.View).OpenAlerts)[0].Raised
	r.until("the clock has moved", func() bool { return state.MillisOf(time.Now()) > raised })
	r.Do(command.FixSet, state.Fix{Unit: d.Unit, Lat: 30.4, Lon: 120})
	r.Do(command.TAKRevoke, state.IDKey{ID: d.ID})
	if a := look(r, (*state.View).OpenAlerts)[0]; *a.Lat != 30.4 {
		t.Errorf("the alert is at %v", *a.Lat)
	}
	r.join(r.pack(wire.TAKRequest{Partner: d.Partner, Name: "队友"})).await(cot.Alert, "设备已停用")
}

func TestAnAlertStaysWhenItsCallerLeavesTheDisclosedArea(t *testing.T) {
	r := newRig(t)
	partner := r.addPartner()
	r.disclose(partner, false)
	guest := r.join(r.pack(wire.TAKRequest{Partner: partner}))
	r.Do(command.AlertRaise, state.Alert{Unit: alice, Device: "phone 1", Lat: new(30.2), Lon: new(120.0)})
	raised := look(r, (*state.View).OpenAlerts)[0].Raised
	r.until("the clock has moved", func() bool { return state.MillisOf(time.Now()) > raised })
	r.Do(command.FixSet, state.Fix{Unit: alice, Lat: 35, Lon: 120})
	guest.await(cot.Alert, `lat="30.2"`, "已离开此处")
	guest.neverGot(`lat="35"`)
}

func TestAPartnersDeviceLearnsThatItsPleaWasSeen(t *testing.T) {
	r := newRig(t)
	guest := r.join(r.pack(wire.TAKRequest{Partner: r.addPartner()}))
	guest.chat("guantong-duty", "三人被困")
	m := r.message("三人被困")
	r.ok(r.desk.Call(r.ctx, "POST", "/messages/"+m.ID.String()+"/receipts", map[string]any{"state": "read"}, nil))
	guest.await("值班员已看到你的消息：三人被困")
}

func TestAnAlertWithoutAPlaceIsShownAtItsCallersLocation(t *testing.T) {
	r := newRig(t)
	caller, mate := r.appOf(alice), r.appOf(bob)
	caller.send("sos", cot.Alert, nil)
	mate.await(cot.Alert, `lat="30.1"`)
}

func TestAHelperLearnsThatAnExerciseHasMarkedTheirText(t *testing.T) {
	r := newRig(t)
	caller, mate := r.appOf(alice), r.appOf(bob)
	caller.alert()
	mate.await(cot.Alert)
	r.Do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
	mate.await("每条都要写")
	mate.chat("guantong-11001", "别走东边")
	if mate.await("这条消息标为了演练"); r.message("别走东边").Exercise == "" {
		t.Error("it has no mark")
	}
}

func TestARevokedDeviceCallsForHelpAndGetsNothingBack(t *testing.T) {
	r := newRig(t)
	p := r.pack(wire.TAKRequest{Unit: alice})
	r.Do(command.TAKRevoke, state.IDKey{ID: p.ID})
	a := r.dial(tlsOf(p))
	a.chat("All Chat Rooms", "一切正常")
	a.alert()
	a.awaitEnd()
	a.neverGot("event")
	if got := r.Help.Raised(); len(got) != 1 || !strings.Contains(got[0].Text, "未鉴权】紧急求救") || got[0].Lat == nil {
		t.Errorf("%+v", got)
	}
}
