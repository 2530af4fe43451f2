package tak_test

import (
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

func TestACasevacBringsItsFormAndEachChange(t *testing.T) {
	r := newRig(t)
	app := r.appOf(alice)
	for _, urgent := range []string{"3", "3", "6"} {
		form := cot.Tag("_medevac_", "urgent", urgent, "routine", "0", "hoist", "true", "epw", "1").
			With(cot.Tag("zMistsMap").With(cot.Tag("zMist", "i", "骨折")))
		app.send("m", "b-r-f-h-c", &cot.Point{Lat: 30, Lon: 120}, form)
	}
	if r.message("危急伤员 6；需绞车；epw 1；伤情 骨折"); len(r.messages()) != 2 {
		t.Errorf("%+v", r.messages())
	}
}

func TestAMarkerToAPersonAlsoComesInWords(t *testing.T) {
	r := newRig(t)
	a, b := r.appOf(alice), r.appOf(bob)
	a.await(`callsign="bob"`)
	a.send("m", cot.Spot, &cot.Point{Lat: 30, Lon: 120}, cot.Tag("contact", "callsign", "接应点"),
		cot.Tag("remarks").WithText("走南侧"), cot.Tag("marti").With(cot.Tag("dest", "callsign", "bob")))
	b.await("“接应点”（30.00000, 120.00000）：走南侧")
	a.await("其他单位的设备看不到")
}

func TestRealMarkersGetNoMarkOfAnExercise(t *testing.T) {
	r := newRig(t)
	partner := r.addPartner()
	r.disclose(partner, true)
	guest, own, watcher := r.join(r.pack(wire.TAKRequest{Partner: partner})), r.appOf(alice), r.appOf(bob)
	r.Do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
	at := &cot.Point{Lat: 30, Lon: 120}
	guest.send("m", cot.Spot, at, cot.Tag("contact", "callsign", "塌方"))
	watcher.await(`callsign="塌方"`)
	own.send("m", cot.Spot, at, cot.Tag("contact", "callsign", "伤员"))
	watcher.await(cot.Spot, "演练", "伤员")
	own.send("m", cot.Spot, at, cot.Tag("contact", "callsign", "伤员"), cot.Tag("remarks").WithText("不是演练"))
	watcher.await(`callsign="伤员"`)
	own.await("真实险情请写明")
	own.send("m", cot.Spot, at, cot.Tag("remarks").WithText("增至三人"),
		cot.Tag("marti").With(cot.Tag("dest", "callsign", "一组")))
	guest.await("增至三人")
	own.chat("guantong-duty", "不是演练")
	own.await("仍标为演练")
}

func TestAGroupGetsAMarkersChangeUnlessThatIsForOthers(t *testing.T) {
	r := newRig(t)
	partner := r.addPartner()
	r.disclose(partner, false)
	guest, own := r.join(r.pack(wire.TAKRequest{Partner: partner})), r.appOf(alice)
	send := func(name, remarks string, to ...cot.Element) { // outside the disclosed area
		own.send("m", cot.Spot, &cot.Point{Lat: 35, Lon: 120}, cot.Tag("contact", "callsign", name),
			cot.Tag("remarks").WithText(remarks), cot.Tag("marti").With(to...))
	}
	send("北桥", "可通行", cot.Tag("dest", "callsign", "一组"))
	guest.await(cot.Spot, "北桥")
	send("内部", "内部", cot.Tag("dest", "callsign", "值班室"))
	own.await("没有发给此前收到它的“一组”")
	r.mark("下一幅", 30)
	guest.await("下一幅")
	send("断桥", "禁止通行")
	guest.await("更新：", "禁止通行")
	guest.await(cot.Spot, "断桥")
	guest.neverGot("内部")

	for _, d := range look(r, (*state.View).TAKDevices) {
		r.Do(command.TAKRevoke, state.IDKey{ID: d.ID})
	}
	r.mark("停用之后", 30)
	next := r.join(r.pack(wire.TAKRequest{Partner: partner, Name: "备用"}))
	next.await("停用之后")
	next.await(cot.Spot, "断桥")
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
}

func TestAShapesMessageSaysWhichPointsItGives(t *testing.T) {
	r := newRig(t)
	app := r.appOf(alice)
	app.send("c", cot.Circle, &cot.Point{Lat: 30, Lon: 120}, cot.Tag("remarks").WithText("搜索"),
		cot.Tag("shape").With(cot.Tag("ellipse", "major", "1000")))
	r.message("（圆心 30.00000, 120.00000，半径 1000 米）：搜索")
	app.await("通话组没有收到这些说明")
	app.send("r", cot.Route, nil, cot.Tag("link", "point", "30,120"),
		cot.Tag("link", "point", "31,120", "callsign", "断桥", "remarks", "车辆不能过"))
	r.message("终点 31.00000, 120.00000）：途经 断桥（31.00000, 120.00000）车辆不能过")
}
