package dangerzone

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/virtual"
)

// member is a site of a tree as a Watch's Record.
type member struct{ *virtual.Site }

func (m member) Write(_ context.Context, t command.Type, _ fusion.ID, payload any) error {
	_, err := m.Try(t, payload)
	return err
}

func TestEverybodyInATownshipsZoneIsReportedAtOneSite(t *testing.T) {
	const city, county, flooded, next fusion.Site = 1, 2, 3, 4
	const everybody fusion.Number = 10100
	net := virtual.New()
	run := func() {
		t.Helper()
		if err := net.Run(time.Minute); err != nil {
			t.Fatal(err)
		}
	}
	for i, parent := range []fusion.Site{0, city, county, county} {
		s := net.Add(fusion.Site(i+1), fmt.Sprint("站", i+1))
		s.Do(command.UnitSet, state.Unit{Number: fusion.NewNumber(s.Number, 1), Name: "队员", Kind: state.PersonUnit})
		s.Do(command.UnitSet, state.Unit{Number: fusion.NewNumber(s.Number, 2), Name: "系统", Kind: state.GatewayUnit})
		if parent != 0 {
			s.Join(net.Sites[parent], "")
		}
	}
	run()
	net.Sites[city].Do(command.GroupSet, state.Group{Number: everybody, Name: "抢险", Kind: state.TalkGroup})
	net.Sites[city].Do(command.GroupShare, state.GroupSharing{Group: everybody, Below: []fusion.Site{city}})
	run()
	for n, s := range net.Sites {
		s.Do(command.MemberSet, state.Member{Group: everybody, Unit: fusion.NewNumber(n, 1)})
	}
	corners := []state.AnnotationPoint{{Lat: 28, Lon: 120}, {Lat: 28, Lon: 121}, {Lat: 29, Lon: 120}}
	net.Sites[flooded].Do(command.AnnotationSet, state.AnnotationChange{ID: fusion.ID{1},
		Shape: state.AnnotationShape{Kind: "area", Points: corners, Text: "滑坡", Danger: true}})
	run()
	for n, s := range net.Sites {
		s.Do(command.FixSet, state.Fix{Unit: fusion.NewNumber(n, 1), Lat: 28.1, Lon: 120.1, At: state.MillisOf(net.Now)})
	}
	run()
	for n, want := range map[fusion.Site][]fusion.Number{city: {10001}, county: {20001, 40001}, flooded: {30001}, next: nil} {
		w := Watch{Record: member{net.Sites[n]}, Log: slog.Default(),
			Author: func(context.Context) (fusion.Number, error) { return fusion.NewNumber(n, 2), nil }}
		err := w.check(t.Context(), state.MillisOf(net.Now))
		stored, _ := net.Sites[n].State().ZoneVisits(fusion.ID{1})
		isOf := func(v state.ZoneVisit, unit fusion.Number) bool { return v.Unit == unit }
		if err != nil || !slices.EqualFunc(stored.Visits, want, isOf) {
			t.Errorf("site %d reports %v, want %v: %v", n, stored.Visits, want, err)
		}
	}
	run()
	told, err := net.Sites[next].State().Messages(state.MessageFilter{})
	if len(told) != 1 || !slices.Contains(told[0].To, 40001) {
		t.Errorf("the next township has %+v: %v", told, err)
	}
}
