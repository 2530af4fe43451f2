package partner_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

func TestADisclosureCountsFromItsApprovalUntilItsEnd(t *testing.T) {
	s := newSite(t)
	s.write(rescue, "路已抢通")
	id := s.ask(inRescue(), state.DisclosedMessages)
	s.shows("", "救援组 路已抢通")
	s.do(command.DisclosureApprove, state.DisclosureApproval{ID: id})
	s.shows("救援组 路已抢通 老王", "")
	s.do(command.DisclosureWithdraw, state.IDKey{ID: id})
	s.shows("", "救援组 路已抢通")
	s.disclose(inRescue(), state.DisclosedMessages)
	s.shows("路已抢通", "")
	s.now = s.now.Add(time.Hour)
	s.shows("", "救援组 路已抢通")
}

func TestOnlyAGroupsOwnRecentMessagesAreShownWithoutNumbers(t *testing.T) {
	s := newSite(t)
	s.disclose(inRescue(), state.DisclosedMessages)
	id := s.write(rescue, "路已抢通")
	s.write(staff, "别组")
	s.write(li, "私信")
	s.do(command.MessagePost, state.Message{From: wang, To: []fusion.Number{rescue}, Text: "很早",
		Precedence: fusion.Routine, At: state.MillisOf(s.now) - 2*hour})
	s.do(command.MessagePost, state.Message{To: []fusion.Number{rescue}, Text: "来自 139 1234 5678：求助",
		Precedence: fusion.Routine, Outside: &state.Outside{Number: "13912345678"}})
	s.shows("路已抢通 求助", `别组 私信 很早 指挥组 13912345678 5678： :11001 :12001 `+id.String())
}

func TestPartnersShareNeitherDisclosuresNorIDs(t *testing.T) {
	s := newSite(t)
	s.disclose(inRescue(), state.DisclosedMessages)
	first := s.see().Picture.Groups[0].ID
	s.partner = s.addPartner("邻省")
	s.shows("", "救援组")
	s.disclose(inRescue(), state.DisclosedMessages)
	s.shows("救援组", first.String())
}

func TestGroupsAndIncidentsChooseUnitsAndAnAreaNarrowsThem(t *testing.T) {
	s := newSite(t)
	for n, lat := range map[fusion.Number]float64{wang: 30.5, li: 32, zhao: 30.5} {
		s.do(command.FixSet, state.Fix{Unit: n, Lat: lat, Lon: 119.5})
		s.do(command.AlertRaise, state.Alert{Unit: n, Lat: &lat, Lon: new(119.5), Text: "回电13912345678"})
	}
	incident := s.do(command.IncidentOpen, state.IncidentOpening{Title: "滑坡", Kind: state.UnitItem, Key: "12003"})
	for _, x := range []struct {
		scope            state.DisclosureScope
		wanted, unwanted string
	}{
		{inRescue(), "老王 小李", "老赵"},
		{state.DisclosureScope{Groups: []fusion.Number{rescue}, Area: square()}, "老王", "小李 老赵"},
		{state.DisclosureScope{Area: square()}, "老王 老赵", "小李"},
		{state.DisclosureScope{Incident: incident}, "老赵", "老王 小李 滑坡"},
	} {
		for kind, other := range map[state.DisclosedKind]string{
			state.DisclosedLocations: `"alerts":[]`, state.DisclosedAlerts: `"locations":[]`,
		} {
			id := s.disclose(x.scope, kind)
			s.shows(x.wanted+" "+other, x.unwanted+" 13912345678")
			s.do(command.DisclosureWithdraw, state.IDKey{ID: id})
		}
	}
}

func TestTwoDisclosuresDoNotLendEachOtherTheirKinds(t *testing.T) {
	s := newSite(t)
	s.do(command.FixSet, state.Fix{Unit: zhao, Lat: 30.5, Lon: 119.5})
	s.write(rescue, "路已抢通")
	s.disclose(inRescue(), state.DisclosedLocations)
	s.disclose(state.DisclosureScope{Groups: []fusion.Number{staff}}, state.DisclosedMessages)
	s.shows("指挥组", "老赵 路已抢通")
}

func TestADrawingMustLieInTheAreaAndBeNoPin(t *testing.T) {
	s := newSite(t)
	in, out := state.AnnotationPoint{Lat: 30.5, Lon: 119.5}, state.AnnotationPoint{Lat: 32, Lon: 119.5}
	for _, shape := range []state.AnnotationShape{
		{Kind: "area", Points: square(), Text: "搜救区"},
		{Kind: "point", Points: []state.AnnotationPoint{in}, Text: "安置点"},
		{Kind: "line", Points: []state.AnnotationPoint{in, out}, Text: "出界"},
		{Kind: "point", Points: []state.AnnotationPoint{in}, Text: "摄像头", About: "camera:" + newID().String()},
	} {
		s.do(command.AnnotationSet, state.AnnotationChange{ID: newID(), Shape: shape})
	}
	s.disclose(state.DisclosureScope{Area: square()}, state.DisclosedAnnotations)
	s.shows("搜救区 安置点", "出界 摄像头")
}

func TestOnlyPublicWarningsInForceAreShown(t *testing.T) {
	s := newSite(t)
	for title, scope := range map[string]warning.Scope{"暴雨": warning.Public, "内部": warning.Restricted} {
		w := warning.Warning{ID: warning.ID{Sender: "office", Identifier: string(scope), Sent: s.now.Truncate(time.Second)},
			Kind: warning.Alert, Status: warning.Actual, Scope: scope, Audience: "各镇",
			Parts: []warning.Part{{Colour: warning.Red, Texts: []warning.Text{{Headline: title, Description: title}},
				Period: warning.Period{Expires: s.now.Add(30 * time.Minute).Truncate(time.Second)}}}}
		s.do(command.NoticeAdd, state.Notice{Warning: &state.StoredWarning{Warning: w}})
	}
	s.disclose(state.DisclosureScope{}, state.DisclosedWarnings)
	s.shows(`暴雨 "red"`, "内部")
	s.now = s.now.Add(31 * time.Minute)
	s.shows("", "暴雨")
}

func TestAnExerciseIsShownOnlyIfTheDisclosureSaysSo(t *testing.T) {
	s := newSite(t)
	s.disclose(inRescue(), state.DisclosedMessages)
	s.do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
	s.write(rescue, "决堤")
	s.shows("", "决堤")
	s.disclose(state.DisclosureScope{Groups: []fusion.Number{rescue}, Exercises: true}, state.DisclosedMessages)
	s.shows(`决堤 "exercise":true`, "防汛")
}

func TestANewGroupDoesNotInheritADisclosureWithItsNumber(t *testing.T) {
	s := newSite(t)
	s.do(command.FixSet, state.Fix{Unit: zhao, Lat: 30.5, Lon: 119.5})
	s.disclose(state.DisclosureScope{Groups: []fusion.Number{rescue}, Area: square()},
		state.DisclosedMessages, state.DisclosedLocations)
	s.do(command.GroupDelete, state.NumberKey{Number: rescue})
	s.addGroup(rescue, "新组")
	s.shows(`"until":0`, "新组 老赵")
}

func TestMaskingHidesTelephoneNumbersButNoCoordinates(t *testing.T) {
	got := partner.MaskNumbers("2027-01-01 在 30.2830001,118.9450001：12.13912345678，+86 139 1234 5678，0571-63712345，120")
	if want := "2027-01-01 在 30.2830001,118.9450001：12.***，***，***，120"; got != want {
		t.Error(got)
	}
}

func TestAMergedIncidentLastsAsLongAsTheOneThatItJoined(t *testing.T) {
	s := newSite(t)
	first := s.do(command.IncidentOpen, state.IncidentOpening{Title: "滑坡"})
	second := s.do(command.IncidentOpen, state.IncidentOpening{Title: "堰塞湖"})
	s.disclose(state.DisclosureScope{Incident: first}, state.DisclosedIncident, state.DisclosedLocations)
	s.do(command.IncidentFile, state.IncidentItem{Incident: first, Kind: state.UnitItem, Key: wang.String()})
	s.do(command.FixSet, state.Fix{Unit: wang, Lat: 30.25, Lon: 120})
	s.do(command.ReportMerge, state.ReportMerging{Incident: first, Into: second})
	s.shows("滑坡 merged 30.25", "堰塞湖 closed")
	s.do(command.IncidentSet, state.IncidentChange{ID: second, State: state.IncidentClosed, Result: "已处置"})
	s.shows("滑坡 closed", "堰塞湖 merged 30.25")
}

func TestAClosedIncidentChoosesNobody(t *testing.T) {
	s := newSite(t)
	incident := s.do(command.IncidentOpen, state.IncidentOpening{Title: "滑坡"})
	s.do(command.IncidentFile, state.IncidentItem{Incident: incident, Kind: state.UnitItem, Key: wang.String()})
	s.disclose(state.DisclosureScope{Incident: incident}, state.DisclosedIncident, state.DisclosedLocations)
	s.do(command.FixSet, state.Fix{Unit: wang, Lat: 30.25, Lon: 120})
	s.shows("30.25", "closed")
	s.do(command.IncidentSet, state.IncidentChange{ID: incident, State: state.IncidentClosed, Result: "已处置"})
	s.shows("closed", "30.25")
}

func TestAWarningsAllClearIsShown(t *testing.T) {
	s := newSite(t)
	s.disclose(state.DisclosureScope{}, state.DisclosedWarnings)
	w := warning.Warning{ID: warning.ID{Sender: "office", Identifier: "1", Sent: s.now.Truncate(time.Second)},
		Kind: warning.Alert, Status: warning.Actual, Scope: warning.Public,
		Parts: []warning.Part{{Colour: warning.Red, Texts: []warning.Text{{Headline: "暴雨", Description: "立即转移"}}}}}
	s.do(command.NoticeAdd, state.Notice{Warning: &state.StoredWarning{Warning: w}})
	w.Refers, w.Kind, w.ID.Identifier = []warning.ID{w.ID}, warning.Cancel, "2"
	s.do(command.NoticeAdd, state.Notice{Warning: &state.StoredWarning{Warning: w}})
	s.shows("预警解除", `立即转移 "red"`)
}

func TestAWarningForSomePeopleIsNotPublicNorIsItsAllClear(t *testing.T) {
	for _, audience := range []state.Audience{{Duties: []string{"*"}}, {NamedOnly: true, Units: []fusion.Number{wang}}} {
		t.Run(fmt.Sprint(audience), func(t *testing.T) {
			s := newSite(t)
			s.disclose(state.DisclosureScope{}, state.DisclosedWarnings)
			w := warning.Warning{ID: warning.ID{Sender: "office", Identifier: "1", Sent: s.now.Truncate(time.Second)},
				Kind: warning.Alert, Status: warning.Actual, Scope: warning.Public,
				Parts: []warning.Part{{Colour: warning.Red, Texts: []warning.Text{{Headline: "内部", Description: "内部"}}}}}
			s.do(command.NoticeAdd, state.Notice{Warning: &state.StoredWarning{Warning: w}, Audience: audience})
			s.shows("", "内部")
			w.Refers, w.Kind, w.ID.Identifier = []warning.ID{w.ID}, warning.Cancel, "2"
			s.do(command.NoticeAdd, state.Notice{Warning: &state.StoredWarning{Warning: w}})
			s.shows("", "内部")
		})
	}
}

func TestAPartnerGetsNoWholeMobileNumberFromGroupsAndDrawings(t *testing.T) {
	s := newSite(t)
	s.disclose(state.DisclosureScope{Groups: []fusion.Number{rescue}, Area: square()},
		state.DisclosedMessages, state.DisclosedAnnotations)
	s.write(rescue, "户主13912340001")
	s.order(rescue, "联系13912340002", state.MillisOf(s.now))
	s.do(command.AnnotationSet, state.AnnotationChange{ID: newID(),
		Shape: state.AnnotationShape{Kind: "area", Points: square(), Text: "房东13912340003"}})
	s.write(s.see().Partner.Unit, "请回电13800000004")
	s.shows("139****0001 139****0002 139****0003 13800000004", "1391234")
}
