package partner_test

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func (s *site) addDevice(name string) state.TAKDevice {
	return s.device(s.do(command.TAKAdd, state.TAKDevice{Name: name, Partner: s.partner}))
}

func (s *site) device(id fusion.ID) state.TAKDevice {
	d, _ := state.Find(s, (*state.View).TAKDevice, id)
	return d
}

func (s *site) pictureOf(device fusion.ID) string {
	s.t.Helper()
	sight, err := s.gate.SeeAs(s.device(device))
	if err != nil {
		s.t.Fatal(err)
	}
	data, _ := json.Marshal(sight.Picture)
	return string(data)
}

func TestATeamSeesItsOwnDevicesWithoutADisclosure(t *testing.T) {
	s := newSite(t)
	d := s.addDevice("一号艇")
	s.do(command.FixSet, state.Fix{Unit: d.Unit, Lat: 30.25, Lon: 120})
	s.do(command.FixSet, state.Fix{Unit: wang, Lat: 30.75, Lon: 120})
	s.do(command.AlertRaise, state.Alert{Unit: d.Unit, Text: "船翻了"})
	s.shows("30.25 船翻了", "30.75")
	s.partner = s.addPartner("蓝天")
	s.addDevice("二号艇")
	s.shows("", "30.25 船翻了")
}

func TestADeviceHasATemporaryGroupWhileItIsAMember(t *testing.T) {
	s := newSite(t)
	const area fusion.Number = 11003
	d, other := s.addDevice("一号艇"), s.addDevice("二号艇")
	s.do(command.GroupSet, state.Group{Number: area, Name: "河道", Kind: state.TemporaryGroup,
		Ends: state.MillisOf(s.now) + hour, Precedence: fusion.Routine})
	s.do(command.MemberSet, state.Member{Group: area, Unit: d.Unit, Talk: true})
	s.write(area, "立即上岸")
	if p := s.pictureOf(d.ID); !strings.Contains(p, "立即上岸") || !strings.Contains(p, `"talk":true`) {
		t.Error(p)
	}
	if p, err := s.gate.Preview(s.partner); err != nil || len(p.Devices) != 1 || len(p.Devices[0].Messages) != 1 {
		t.Errorf("the preview: %+v, %v", p, err)
	}
	order := state.RollCall{ID: newID(), Group: area, Lines: 1, Start: 1, Order: "上山",
		Called: []state.RollEntry{{Unit: d.Unit}}}
	m := state.Message{From: wang, To: []fusion.Number{area}, Text: "上山", Precedence: fusion.Flash, Sign: true}
	if err := errors.Join(s.Write(t.Context(), command.RollCallSet, order.ID, order),
		s.Write(t.Context(), command.MessagePost, state.OrderMessageIDs(order.ID)[0], m)); err != nil {
		t.Fatal(err)
	}
	s.shows("上山", "河道 立即上岸") // its leader learns only of orders
	s.do(command.MemberDelete, state.Member{Group: area, Unit: d.Unit})
	if p := s.pictureOf(d.ID) + s.pictureOf(other.ID); strings.Contains(p, "河道") {
		t.Error(p)
	}

	for _, m := range []state.Member{{Group: rescue, Unit: d.Unit}, {Group: area, Unit: s.see().Partner.Unit}} {
		if err := s.Write(t.Context(), command.MemberSet, newID(), m); fusion.ReasonOf(err) != "partner_needs_disclosure" {
			t.Errorf("%+v would get nothing as a member: %v", m, err)
		}
	}
}

func TestADevicesFloodLeavesItsTeamAbleToWrite(t *testing.T) {
	s := newSite(t)
	s.disclose(state.DisclosureScope{Groups: []fusion.Number{rescue}, Write: true}, state.DisclosedMessages)
	sight, device := s.see(), newID()
	var err error
	for range 50 {
		err = s.gate.Post(t.Context(), sight,
			partner.Text{ID: newID(), Group: sight.Picture.Groups[0].ID, Text: "救命", Device: device})
	}
	if !partner.ErrTooMuch.Is(err) {
		t.Fatalf("the flood isn't limited: %v", err)
	}
	s.post("救命，队长被困")
}

func TestADispatchersChangeOfASentDrawingIsNotDisclosed(t *testing.T) {
	s := newSite(t)
	s.disclose(inRescue(), state.DisclosedMessages)
	x := state.TAKDrawing{Device: s.addDevice("一号艇").ID, UID: "m", Groups: []fusion.Number{rescue},
		Shape: state.AnnotationShape{Kind: "point", Text: "塌方", Points: square()[:1]}}
	s.do(command.TAKDraw, x)
	x.Shape.Text = "炸药库"
	s.do(command.AnnotationSet, state.AnnotationChange{ID: x.Annotation(), Shape: x.Shape})
	s.shows("塌方", "炸药库")
}

func TestAZonesAlertIsNoPartnersBusiness(t *testing.T) {
	s := newSite(t)
	s.disclose(state.DisclosureScope{Area: square()}, state.DisclosedAlerts)
	s.do(command.AlertRaise, state.Alert{Unit: wang, Device: state.ZoneDevice + "1", Text: "民兵1号在滑坡区",
		Lat: new(30.5), Lon: new(119.5)})
	s.shows("", "30.5 民兵")
}

func TestAHelperSeesTheRescueOnlyWhileItsAlertIsOpen(t *testing.T) {
	s := newSite(t)
	const support fusion.Number = 11003
	d := s.addDevice("一号艇")
	alert := s.do(command.AlertRaise, state.Alert{Unit: wang, Text: "落水"})
	s.do(command.GroupSet, state.Group{Number: support, Name: "支援", Kind: state.TemporaryGroup, Alert: alert,
		Ends: state.MillisOf(s.now) + hour, Precedence: fusion.Routine})
	for _, n := range []fusion.Number{d.Unit, wang, li} {
		s.do(command.MemberSet, state.Member{Group: support, Unit: n, Talk: true})
	}
	s.do(command.FixSet, state.Fix{Unit: li, Lat: 30.25, Lon: 120})
	s.do(command.AlertRaise, state.Alert{Unit: li, Text: "内部"})
	if p := s.pictureOf(d.ID); !strings.Contains(p, "落水") || !strings.Contains(p, "30.25") || strings.Contains(p, "内部") {
		t.Error(p)
	}
	if p, err := s.gate.Preview(s.partner); err != nil || len(p.Devices[0].Alerts)+len(p.Devices[0].Locations) != 2 {
		t.Errorf("the preview: %+v, %v", p, err)
	}
	s.do(command.AlertClear, state.AlertChange{ID: alert})
	if p := s.pictureOf(d.ID); strings.Contains(p, "落水") || strings.Contains(p, "30.25") {
		t.Error(p)
	}
}

func TestAnAlertWithoutAPlaceIsWhereItsCallerLastWas(t *testing.T) {
	s := newSite(t)
	s.disclose(state.DisclosureScope{Area: square()}, state.DisclosedAlerts)
	s.do(command.FixSet, state.Fix{Unit: wang, Lat: 30.5, Lon: 119.5})
	s.do(command.FixSet, state.Fix{Unit: li, Lat: 35, Lon: 119.5})
	s.do(command.AlertRaise, state.Alert{Unit: wang, Text: "落水"})
	s.do(command.AlertRaise, state.Alert{Unit: li, Text: "远处"})
	s.shows("落水 30.5 最后一次定位", "远处")
}

func TestAnOpenAlertIsShownHoweverOldItIs(t *testing.T) {
	s := newSite(t)
	s.do(command.AlertRaise, state.Alert{Unit: wang, Text: "还在水里", Raised: state.MillisOf(s.now) - 2*hour})
	s.disclose(inRescue(), state.DisclosedAlerts)
	s.shows("还在水里", "")
}

func TestAnAlertKeepsTheLastPlaceOfARevokedDevice(t *testing.T) {
	s := newSite(t)
	d := s.addDevice("一号艇")
	s.do(command.FixSet, state.Fix{Unit: d.Unit, Lat: 30.25, Lon: 120})
	id := s.do(command.AlertRaise, state.Alert{Unit: d.Unit, Text: "船翻了"})
	s.do(command.PartnerRemove, state.IDKey{ID: s.partner})
	if a, _ := state.Find(s, (*state.View).Alert, id); a.Lat == nil || *a.Lat != 30.25 {
		t.Errorf("%+v", a)
	}
}
