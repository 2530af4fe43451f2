package notify_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

func TestOnlyThoseWhoAreShownToBeOutsideAreLeftOut(t *testing.T) {
	s := newCounty(t)
	const in, out = "331124101201", "331124102201"
	for i, p := range []struct {
		division warning.Division
		lat      float64       // 0: no fix; 28: inside the circle; 29: outside it
		age      time.Duration // of the fix
	}{{in, 0, 0}, {out, 0, 0}, {"", 0, 0}, {out, 28, 0}, {in, 29, 0}, {"", 29, 0}, {"", 29, time.Hour}} {
		unit := 10001 + fusion.Number(i)
		s.addPerson(state.Contact{Unit: unit, Division: p.division, Duty: []string{"", "副镇长"}[i%2]})
		if p.lat != 0 {
			s.do(command.FixSet, state.Fix{Unit: unit, Lat: p.lat, Lon: 119, At: state.MillisOf(s.now().Add(-p.age))})
		}
	}
	s.do(command.MemberSet, state.Member{Group: 11001, Unit: 10002})
	town, circle := []warning.Division{"331124101000"}, []warning.Circle{{Centre: warning.Point{Lat: 28, Lon: 119}, Metres: 5000}}
	both := warning.Area{{Divisions: town, Circles: circle}}
	for name, c := range map[string]struct {
		area     warning.Area
		audience state.Audience
		scope    warning.Scope
		want     string // a letter for each person's Why: area, unknown, named; -: not chosen
	}{
		"no area":        {want: "uuuuuuu"},
		"a township":     {area: warning.Area{{Divisions: town}}, want: "a-u-auu"},
		"a circle":       {area: warning.Area{{Circles: circle}}, want: "uuua--u"},
		"both of a zone": {area: both, want: "a-uaa-u"},
		"two zones":      {area: warning.Area{{Divisions: town}, {Circles: circle}}, want: "auuaauu"},
		"a duty":         {area: both, audience: state.Audience{Duties: []string{"镇长"}}, want: "---a---"},
		"restricted":     {area: both, scope: warning.Restricted, want: "---a---"},
		"and a group":    {area: both, audience: state.Audience{Groups: []fusion.Number{11001}}, want: "anuaa-u"},
		"only a group":   {area: both, audience: state.Audience{Groups: []fusion.Number{11001}, NamedOnly: true}, want: "-n-----"},
	} {
		w := warning.Warning{Scope: c.scope, Parts: []warning.Part{{Area: c.area}}}
		n := state.Notice{Kind: state.WarningIssued, Audience: c.audience, Warning: &state.StoredWarning{Warning: w}}
		list, err := state.Look(s, func(v *state.View) ([]state.Recipient, error) { return notify.Choose(v, n, s.cfg, s.now()) })
		got := []byte("-------")
		for _, r := range list {
			got[r.Unit-10001] = r.Why[0]
		}
		if err != nil || string(got) != c.want {
			t.Errorf("%s: %s, want %s (%v)", name, got, c.want, err)
		}
	}
}

func TestACodeOutsideTheSiteLeavesNobodyOut(t *testing.T) {
	s := newCounty(t)
	s.addPerson(state.Contact{Unit: 10001, Division: "331142100000", Duty: "镇长"}) // two digits are swapped
	for area, want := range map[warning.Division]string{
		"331124000000": "[area]", "331124101000": "[unknown]", "331142000000": "[area]", "331123000000": "[]",
	} {
		w := warning.Warning{Parts: []warning.Part{{Area: warning.Area{{Divisions: []warning.Division{area}}}}}}
		if got := s.whyChosen(w); got != want {
			t.Errorf("a warning for %s: %s, want %s", area, got, want)
		}
	}
}

func (s *site) whyChosen(w warning.Warning) string {
	n := state.Notice{Kind: state.WarningIssued, Warning: &state.StoredWarning{Warning: w}}
	list, err := state.Look(s, func(v *state.View) ([]state.Recipient, error) {
		return notify.Choose(v, n, s.cfg, s.now())
	})
	s.must(err)
	var reasons []string
	for _, r := range list {
		reasons = append(reasons, string(r.Why))
	}
	return fmt.Sprint(reasons)
}

func TestAPartnersDeviceIsChosenOnlyByNameOrWithinTheArea(t *testing.T) {
	s := newCounty(t)
	const inside, far, unplaced fusion.Number = 10001, 10002, 10003
	for _, n := range []fusion.Number{inside, far, unplaced} {
		s.do(command.UnitSet, state.Unit{Number: n, Name: "蓝天", Kind: state.GatewayUnit, Org: state.PartnerOrg})
	}
	s.do(command.FixSet, state.Fix{Unit: inside, Lat: 28, Lon: 119})
	s.do(command.FixSet, state.Fix{Unit: far, Lat: 30, Lon: 119})
	circle := warning.Area{{Circles: []warning.Circle{{Centre: warning.Point{Lat: 28, Lon: 119}, Metres: 5000}}}}
	warn := func(area warning.Area, exercise string) state.Notice {
		w := warning.Warning{Scope: warning.Public, Parts: []warning.Part{{Area: area}}}
		return state.Notice{Kind: state.WarningIssued, Exercise: exercise, Warning: &state.StoredWarning{Warning: w}}
	}
	for name, c := range map[string]struct {
		notice state.Notice
		want   []fusion.Number
	}{
		"a circle":    {warn(circle, ""), []fusion.Number{inside}},
		"the county":  {warn(warning.Area{{Divisions: []warning.Division{"331124000000"}}}, ""), []fusion.Number{inside, far}},
		"an exercise": {warn(circle, "防汛"), nil},
		"by name": {state.Notice{Kind: state.CallList, Audience: state.Audience{Units: []fusion.Number{unplaced}}},
			[]fusion.Number{unplaced}},
	} {
		list, err := state.Look(s, func(v *state.View) ([]state.Recipient, error) {
			return notify.Choose(v, c.notice, s.cfg, s.now())
		})
		isFor := func(r state.Recipient, n fusion.Number) bool { return r.Unit == n }
		if err != nil || !slices.EqualFunc(list, c.want, isFor) {
			t.Errorf("%s: %+v, %v", name, list, err)
		}
	}
}

func TestEachPersonGetsTheWorstPartThatMayConcernThem(t *testing.T) {
	s := newCounty(t)
	for i, d := range []warning.Division{"331124101000", "331124102000", "331124103000", ""} {
		s.addPerson(state.Contact{Unit: 10001 + fusion.Number(i), Division: d, Duty: "镇长"})
	}
	area := func(d ...warning.Division) warning.Area { return warning.Area{{Divisions: d}} }
	w := warning.Warning{Parts: []warning.Part{{Colour: warning.Red, AllClear: true, Area: area("331124103000")},
		{Colour: warning.Yellow, Area: area("331124101000", "331124102000")}, {Colour: warning.Red, Area: area("331124102000")}}}
	n := state.Notice{Kind: state.WarningUpdated, Warning: &state.StoredWarning{Warning: w}}
	list, err := state.Look(s, func(v *state.View) ([]state.Recipient, error) { return notify.Choose(v, n, s.cfg, s.now()) })
	if err != nil || len(list) != 3 || list[0].Part != 1 || list[0].Rule != 0 || list[1].Part != 2 || list[1].Rule != 1 || list[2].Part != 2 {
		t.Errorf("%+v, %v", list, err)
	}
}

func TestOwnWordsReplaceTheTemplateInShortTextsToo(t *testing.T) {
	s := newCounty(t)
	edited := warning.BuiltIn("11B03", warning.Orange)
	edited.Short = "{发布单位}提醒：{区域}暴雨"
	s.do(command.TemplateSet, state.WarningTemplate{Template: edited})
	for want, d := range map[string]notify.WarningDraft{
		"象溪镇暴雨红色预警：山洪、滑坡危险区人员请立即转移，切勿涉水通行。": {Colour: warning.Red},
		"象溪镇暴雨红色预警：到礼堂集合。":                  {Colour: warning.Red, Instruction: "到礼堂集合。"},
		"象溪镇暴雨红色预警：水库泄洪。 到礼堂集合。":            {Colour: warning.Red, Description: "水库泄洪。\x1a", Instruction: "到礼堂集合。"},
		"暴雨橙色预警：松阳县提醒：象溪镇暴雨":                {Colour: warning.Orange},
	} {
		d.Hazard, d.Place = "11B03", "象溪镇"
		want = "松阳县1月1日08时00分发布" + want
		if got := notify.ShortText(s.issueAtEight(d), state.Recipient{}, notify.OneSMS); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
