package tak_test

import (
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/tak/cot"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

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
	own.await("没有发给“一组”")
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

const casevac = "b-r-f-h-c"

// draw sends the marker "m" outside the disclosed area.
func (a *app) draw(kind, name string, lat float64, to ...string) {
	dests := cot.Tag("marti")
	for _, contact := range to {
		dests = dests.With(cot.Tag("dest", "callsign", contact))
	}
	a.send("m", kind, &cot.Point{Lat: lat, Lon: 125}, cot.Tag("contact", "callsign", name), dests)
}

// viewersOf lists the users whose map has a text.
func (r *rig) viewersOf(text string) string {
	var names []string
	for _, name := range []string{"alice", "bob", "carol", "dora"} {
		drawings := must(r.logIn(name).Raw(r.ctx, "GET", "/api/v1/annotations", nil, nil))
		if strings.Contains(string(drawings), text) {
			names = append(names, name)
		}
	}
	return strings.Join(names, " ")
}

func TestOnlyItsAddresseesAndTheDutyRoomSeeAMarker(t *testing.T) {
	r := newRig(t)
	partner := r.addPartner()
	r.disclose(partner, false)
	own, outsider, guest := r.appOf(alice), r.appOf(carol), r.join(r.pack(wire.TAKRequest{Partner: partner}))
	send := func(name string, to ...cot.Element) { // inside the disclosed area
		own.send("m", cot.Spot, &cot.Point{Lat: 30, Lon: 120}, cot.Tag("contact", "callsign", name), cot.Tag("marti").With(to...))
		own.finish("已标 " + name[:3])
	}
	want := func(name, viewers string) {
		t.Helper()
		if got := r.viewersOf(name); got != viewers {
			t.Errorf("%s is seen by %q, want %q", name, got, viewers)
		}
	}
	send("遗体", cot.Tag("dest", "callsign", "值班室"))
	own.await("只有值班室和本站的接收人能看到")
	want("遗体", "alice dora")
	if events := must(r.logIn("carol").Raw(r.ctx, "GET", "/api/v1/events?after=0", nil, nil)); strings.Contains(string(events), "遗体") {
		t.Errorf("carol's events: %s", events)
	}
	send("北桥", cot.Tag("dest", "callsign", "一组"))
	want("北桥", "alice bob dora")
	send("塌方")
	want("塌方", "alice bob carol dora")
	shown := outsider.await(cot.Spot, "塌方")
	guest.await(cot.Spot, "塌方")
	send("伤员", cot.Tag("dest", "callsign", "值班室"))
	own.await("其他人的地图上已没有它")
	want("伤员", "alice dora")
	outsider.awaitRemoval(shown)
	outsider.neverGot("遗体", "北桥", "伤员")
	guest.neverGot("遗体", "伤员")
}

// finish waits until all that the app has sent is handled.
func (a *app) finish(word string) {
	a.chat("guantong-duty", word)
	a.message(word)
}

func TestReadersLearnOfADeletionByTheirOwnNameAfterAReconnection(t *testing.T) {
	r := newRig(t)
	partner, pack := r.addPartner(), r.pack(wire.TAKRequest{Unit: alice})
	r.disclose(partner, false)
	guest, own := r.join(r.pack(wire.TAKRequest{Partner: partner})), r.join(pack)
	own.draw(casevac, "一号", 35, "一组")
	own.finish("先到这里")
	before := len(r.messages())

	own = r.join(pack)
	own.draw(casevac, "一号", 35)
	if own.finish("又连上了"); len(r.messages()) != before+1 {
		t.Errorf("a repetition was passed on: %+v", r.messages())
	}
	own.draw(casevac, "内部", 35, "值班室")
	own.send("x", cot.Delete, nil, cot.Tag("link", "uid", "m"))
	r.message("删除了后送请求“内部”")
	guest.await("删除了后送请求“一号”")
	guest.neverGot("内部")
}

func TestAGroupFollowsAMarkerThatADispatcherHadDeleted(t *testing.T) {
	r := newRig(t)
	partner := r.addPartner()
	r.disclose(partner, false)
	guest, own := r.join(r.pack(wire.TAKRequest{Partner: partner})), r.appOf(alice)
	own.draw(cot.Spot, "集合点", 35, "一组")
	guest.await(cot.Spot, "集合点")
	r.Do(command.AnnotationDelete, state.IDKey{ID: look(r, (*state.View).Annotations)[0].ID})
	for lat := 36.0; lat <= 42; lat++ {
		own.draw(cot.Spot, "集合点", lat)
	}
	guest.await("更新：“集合点”（36.00000", "值班室删除过")
	guest.await("40.00000", "此后的位置请看地图")
	guest.await(cot.Spot, `lat="42"`)
	own.send("x", cot.Delete, nil, cot.Tag("link", "uid", "m"))
	guest.await("我删除了标绘“集合点”")
	guest.neverGot("（41.00000")
}

func TestAGroupWithAReusedNumberGetsNoEarlierMarker(t *testing.T) {
	r := newRig(t)
	found := func(name string) {
		r.Do(command.GroupSet, state.Group{Number: 10777, Name: name, Kind: state.TalkGroup})
		r.Do(command.MemberSet, state.Member{Group: 10777, Unit: alice})
	}
	found("旧组")
	own := r.appOf(alice)
	own.draw(cot.Spot, "北桥", 35, "旧组")
	own.finish("先到这里")
	r.Do(command.GroupDelete, state.NumberKey{Number: 10777})
	found("新组")
	own.await("新组")
	own.draw(cot.Spot, "断桥", 35)
	if own.finish("改好了"); len(r.messages()) != 3 {
		t.Errorf("%+v", r.messages())
	}
}

func TestACasevacWithoutAPlaceStillComesInWords(t *testing.T) {
	r := newRig(t)
	own := r.appOf(alice)
	own.send("m", casevac, nil, cot.Tag("_medevac_", "urgent", "2"))
	own.await("没有标到地图上：没有位置")
	r.message("（位置不明）：请求后送伤员（CASEVAC）。危急伤员 2")
}

func TestADenialAsksTheDutyRoomAboutEarlierCasevacs(t *testing.T) {
	r := newRig(t)
	r.Do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
	own := r.appOf(alice)
	own.draw(casevac, "一号", 35)
	own.chat("guantong-duty", "不是演练")
	own.draw(casevac, "一号", 35)
	for _, text := range []string{"后送请求“一号”仍标为演练", "请核实是否真实）“一号”"} {
		if m := r.message(text); m.Exercise != "" || m.Plea == nil {
			t.Errorf("%+v", m)
		}
	}
}

func TestADeviceUndoesNoCorrection(t *testing.T) {
	r := newRig(t)
	partner := r.addPartner()
	r.disclose(partner, false)
	guest, own := r.join(r.pack(wire.TAKRequest{Partner: partner})), r.appOf(alice)
	expect := func(step string, lat float64) {
		own.finish(step)
		if a := look(r, (*state.View).Annotations)[0]; a.Text != "有高压线" || a.Points[0].Lat != lat {
			t.Errorf("%s: %+v", step, a)
		}
	}
	own.draw(cot.Spot, "起降点", 35, "一组")
	guest.await(cot.Spot, "起降点")
	a := look(r, (*state.View).Annotations)[0]
	a.Text, a.Points[0].Lat = "有高压线", 36
	r.Do(command.AnnotationSet, state.AnnotationChange{ID: a.ID, Shape: a.AnnotationShape})
	own.await(cot.Spot, "有高压线")
	guest.await(cot.Spot, "（值班室已修改，请核实）起降点")
	own.draw(cot.Spot, "起降点", 35)
	own.draw(cot.Spot, "起降点", 35, "一组")
	expect("repeated", 36)
	own.draw(cot.Spot, "起降点", 37)
	expect("moved", 37)
	own.await("已发给值班室、“一组”")
	own.send("x", cot.Delete, nil, cot.Tag("link", "uid", "m"))
	expect("deleted", 37)
	guest.await("仍在地图上")
	guest.neverGot("高压线")
}

func TestACallersCasevacReachesTheDutyRoomOnceAndStaysRealInAnExercise(t *testing.T) {
	r := newRig(t)
	own := r.appOf(alice)
	own.alert()
	own.await("求救已发出")
	own.draw(casevac, "一号", 35, "一组")
	if own.finish("先到这里"); len(r.messages()) != 3 {
		t.Errorf("%+v", r.messages())
	}
	r.Do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
	own.await("演练前的标绘")
	own.draw(casevac, "一号", 36)
	own.await("这次没有标为演练")
}

func TestAMarkerGoesToNoNamesake(t *testing.T) {
	r := newRig(t)
	r.Do(command.GroupSet, state.Group{Number: 11777, Name: "一组", Kind: state.TalkGroup})
	r.Do(command.MemberSet, state.Member{Group: 11777, Unit: alice})
	own := r.appOf(alice)
	own.await(`callsign="一组 #11001"`)
	own.draw(cot.Spot, "北桥", 35, "一组")
	own.await("没有发给“一组”")
	own.draw(cot.Spot, "北桥", 35, "一组 #11777")
	if m := r.message("北桥"); m.To[0] != 11777 || len(r.messages()) != 1 {
		t.Errorf("%+v", r.messages())
	}
}

func TestARealCallersMarkedCasevacDoesNotGoUnnoticed(t *testing.T) {
	r := newRig(t)
	pack := r.pack(wire.TAKRequest{Unit: alice})
	r.Do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
	own := r.join(pack)
	own.alert()
	own.await("求救已发出")
	r.Do(command.AlertPlay, state.AlertChange{ID: look(r, (*state.View).OpenAlerts)[0].ID})
	own.draw(casevac, "坠崖", 35)
	own.finish("先到这里")
	r.Do(command.AlertReal, state.IDKey{ID: look(r, (*state.View).OpenAlerts)[0].ID})
	if a := look(r, (*state.View).OpenAlerts)[0]; !strings.Contains(a.Text, "后送请求标为演练") {
		t.Errorf("%+v", a)
	}
	own.await("按真实险情处理", "仍标为演练")

	r.Do(command.ExerciseEnd, state.IDKey{ID: look(r, (*state.View).PresentExercise).ID})
	own = r.join(pack)
	own.await("演练“防汛”已结束")
	own.draw(casevac, "坠崖", 35)
	own.await("不再标为演练")
}

func TestAnSOSTellsOfItsCallersEarlierCasevacThatAnExerciseHasMarked(t *testing.T) {
	r := newRig(t)
	pack := r.pack(wire.TAKRequest{Unit: alice})
	r.Do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
	own := r.join(pack)
	own.draw(casevac, "坠崖", 35)
	own.finish("先到这里")
	own.alert()
	own.await("求救已发出")
	if a := look(r, (*state.View).OpenAlerts)[0]; a.Exercise != "" || !strings.Contains(a.Text, "后送请求标为演练") {
		t.Errorf("%+v", a)
	}
}

func TestASenderLearnsThatAGroupTheyLeftMissesAChange(t *testing.T) {
	r := newRig(t)
	own := r.appOf(alice)
	own.draw(cot.Spot, "集结点", 35, "一组")
	own.finish("先到这里")
	r.Do(command.MemberDelete, state.Member{Group: first, Unit: alice})
	own.await("你已不在“一组”")
	own.draw(cot.Spot, "集结点", 36)
	own.await("没有发给你已不在其中的组")
}

func TestARealCasevacStaysRealWhenItLosesItsPlace(t *testing.T) {
	r := newRig(t)
	own := r.appOf(alice)
	own.draw(casevac, "一号", 35)
	own.finish("先到这里")
	r.Do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
	own.await("演练前的标绘")
	own.send("m", casevac, nil)
	if m := r.message("位置不明"); m.Exercise != "" {
		t.Errorf("%+v", m)
	}
}

func TestTheDutyRoomGetsEveryMoveThatTheMapRefuses(t *testing.T) {
	r := newRig(t)
	guest := r.join(r.pack(wire.TAKRequest{Partner: r.addPartner()}))
	guest.draw(cot.Spot, "塌方", 35, "值班室")
	for lat := 36.0; lat <= 42; lat++ {
		guest.draw(cot.Spot, "塌方", lat)
	}
	r.message("（42.00000")
}
