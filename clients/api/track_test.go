package api_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestATrackIsServedInPagesToItsOwnerAndToDispatchers(t *testing.T) {
	s := newStrictSite(t, identity.Rules{})
	bob, carol, dora := s.token("bob"), s.token("carol"), s.token("dora")
	first := time.Now().Add(-time.Hour).UnixMilli()
	for _, at := range []int64{first + 1800e3, first} {
		s.want(bob, fmt.Sprintf(`PUT /units/%d/fix {"lat":28,"lon":119,"at":%d}`, bobUnit, at), "2")
	}
	track, cursor := fmt.Sprintf("GET /tracks?unit=%d&limit=1", bobUnit), fmt.Sprintf("%d-%d", first, bobUnit)
	s.want(bob, track, "2", cursor)
	s.want(dora, track+"&cursor="+cursor, "2", `"gap":true`)
	s.want(dora, "GET /tracks?limit=1&cursor="+cursor, "2", fmt.Sprint(first+1800e3))
	s.want(dora, track+"&cursor=x", "400")
	s.want(carol, track, "403")
	s.want(carol, "GET /tracks", "403")
}

func TestOnlyAnAdministratorSaysHowLongTracksAreKept(t *testing.T) {
	s := newStrictSite(t, identity.Rules{})
	dave := s.token("dave")
	s.want(s.token("dora"), `PUT /track-policy {"days":7,"points":3000}`, "403")
	s.want(dave, `PUT /track-policy {"points":3000}`, "400", "bad_track_policy")
	s.want(dave, `PUT /track-policy {"days":7,"points":3000}`, "2", `"days":7`)
}

func TestAChangeThatDoesNotMentionTheTickLeavesADangerZoneOne(t *testing.T) {
	s := newStrictSite(t, identity.Rules{})
	dora := s.token("dora")
	area := `PUT /annotations/0123456789abcdef0123456789abcdef {"kind":"area","text":"滑坡",%s"points":` +
		`[{"lat":28,"lon":119},{"lat":28.1,"lon":119},{"lat":28,"lon":119.1}]}`
	s.want(dora, fmt.Sprintf(area, `"danger":true,`), "2", `"danger":true`)
	s.want(dora, fmt.Sprintf(area, ""), "2", `"danger":true`)
	if reply := s.want(dora, fmt.Sprintf(area, `"danger":false,`), "2"); strings.Contains(reply, "danger") {
		t.Fatal(reply)
	}
}

func TestNobodyIsErasedWhileAZonesAlertIsAboutThem(t *testing.T) {
	s := newStrictSite(t, identity.Rules{})
	zone := apitest.NewID()
	s.Do(command.AnnotationSet, state.AnnotationChange{ID: zone, Shape: state.AnnotationShape{Kind: "area", Danger: true,
		Points: []state.AnnotationPoint{{Lat: 30, Lon: 119}, {Lat: 31, Lon: 119}, {Lat: 31, Lon: 120}}}})
	s.Do(command.ZoneVisitsSet, state.ZoneVisits{Zone: zone, Revision: 1, Visits: []state.ZoneVisit{{Unit: aliceUnit}}})
	alert := s.Do(command.AlertRaise, state.Alert{Unit: state.DutyRoom(aliceUnit),
		Device: state.ZoneDevice + zone.String()})
	erase := fmt.Sprintf("DELETE /people/%d/data", aliceUnit)
	s.want(s.token("dave"), erase, "409", "person_in_zone")
	s.Do(command.AlertClear, state.AlertChange{ID: alert})
	s.want(s.token("dave"), erase, "2")
}

func TestAFurtherCallForHelpWithoutAPlaceIsAtTheNewerLocation(t *testing.T) {
	s := newStrictSite(t, identity.Rules{})
	bob := s.token("bob")
	s.want(bob, `POST /alerts {"lat":28.25,"lon":119}`, "2")
	s.pass(time.Minute)
	s.want(bob, fmt.Sprintf(`PUT /units/%d/fix {"lat":28.75,"lon":119}`, bobUnit), "2")
	s.want(bob, `POST /alerts {"text":"还在水里"}`, "2", "28.75")
}
