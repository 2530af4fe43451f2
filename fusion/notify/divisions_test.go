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
