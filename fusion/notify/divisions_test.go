package notify_test

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

func TestDivisionsGetTheirNamesAndCentresFromTheirPeople(t *testing.T) {
	s := newCounty(t)
	for i, org := range []string{"桐乡市/西屏街道办事处/东街村村民委员会", "西屏街道/东街村委会", "古市镇/卫生院"} {
		unit := 10001 + fusion.Number(i)
		s.do(command.UnitSet, state.Unit{Number: unit, Name: "张三", Kind: state.PersonUnit, Org: org})
		s.do(command.ContactSet, state.Contact{Unit: unit, Division: "331124101201"})
		if i < 2 {
			s.do(command.FixSet, state.Fix{Unit: unit, Lat: 28 + float64(i), Lon: 119, At: state.MillisOf(s.now())})
		}
	}
	list, err := state.Look(s, notify.Divisions)
	s.must(err)
	var names []string
	for _, d := range list {
		names = append(names, string(d.Code)+d.Name)
		if d.Own != (d.Code == "331124000000") || d.People != 3 || *d.Centre != (warning.Point{Lat: 28.5, Lon: 119}) {
			t.Errorf("%+v", d)
		}
	}
	if want := []string{"330000000000", "331100000000", "331124000000", "331124101000西屏街道", "331124101201东街村"}; !slices.Equal(names, want) {
		t.Errorf("got %v, want %v", names, want)
	}
}

func TestAMistypedCodeMakesNoSecondTownshipAndLosesNoWarning(t *testing.T) {
	s := newCounty(t)
	const village = "松阳县/古市镇/上河村"
	s.do(command.DivisionName, state.DivisionNaming{Names: []state.DivisionName{{Code: "331124010000", Name: "古市镇"}}})
	for i, p := range [][2]string{
		{village, "331124100201"}, {village, "331124100201"},
		{village, "331124010201"}, {"古市镇/上河村", "331142100201"}, {village, "331124100210"}, // mistyped
		{"松阳县/西屏街道/上河村", "331124001201"}, {"遂昌县/古市镇", "331123100000"}, // namesakes
		{"松阳县/新兴镇", "331124103000"}, {"松阳县/新兴镇", "331124130000"}, // a tie
	} {
		unit := 10001 + fusion.Number(i)
		s.do(command.UnitSet, state.Unit{Number: unit, Name: "张三", Kind: state.PersonUnit, Org: p[0]})
		s.do(command.ContactSet, state.Contact{Unit: unit, Division: warning.Division(p[1])})
	}
	list, err := state.Look(s, notify.Divisions)
	s.must(err)
	var names []string
	for _, d := range list {
		if d.Name != "" {
			names = append(names, string(d.Code)+d.Name)
		}
	}
	if want := []string{"331123100000古市镇", "331124001000西屏街道", "331124001201上河村", "331124100000古市镇",
		"331124100201上河村", "331124103000新兴镇", "331124130000新兴镇"}; !slices.Equal(names, want) {
		t.Errorf("got %v, want %v", names, want)
	}
	for area, want := range map[warning.Division]string{ // a: in the area; u: may be; -: not chosen
		"331124100000": "aaaaa-u--", "331124100201": "aaaaa-u--", "331124001000": "---u-au--",
		"331124103000": "---u--uaa",
	} {
		w := warning.Warning{Parts: []warning.Part{{Area: warning.Area{{Divisions: []warning.Division{area}}}}}}
		n := state.Notice{Kind: state.WarningIssued, Warning: &state.StoredWarning{Warning: w}}
		chosen, err := state.Look(s, func(v *state.View) ([]state.Recipient, error) {
			return notify.Choose(v, n, s.cfg, s.now())
		})
		got := []byte("---------")
		for _, r := range chosen {
			if got[r.Unit-10001] = r.Why[0]; !w.Touches(r.Division) {
				t.Errorf("%s: %d is listed under %s", area, r.Unit, r.Division)
			}
		}
		if err != nil || string(got) != want {
			t.Errorf("%s: %s, want %s (%v)", area, got, want, err)
		}
	}
}
