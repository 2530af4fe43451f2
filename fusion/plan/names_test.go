package plan_test

import (
	"cmp"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

func TestADutyIsFoundAsOfficesWriteIt(t *testing.T) {
	for duty, meant := range map[string]bool{
		"镇长": true, "镇 长": true, "党委副书记、镇长": true, "党委副书记 镇长": true, "副书记兼镇长": true, "镇长（代）": true,
		"代镇长": true, "古市镇镇长": true, "镇长/水库行政责任人": true, "党委副书记镇长": true,
		"副镇长（主持工作）": true, "常务副镇长(主持政府工作)": true,
		"副镇长": false, "党委委员、常务副镇长": false, "镇长助理": false, "原镇长": false,
	} {
		r, err := memstate.New()
		err = cmp.Or(err, r.Do(command.UnitSet, state.Unit{Number: 10001, Name: "测试甲", Kind: state.PersonUnit}),
			r.Do(command.ContactSet, state.Contact{Unit: 10001, Duty: duty}))
		found, unread := state.Look(r, func(v *state.View) ([]fusion.Number, error) {
			names, err := plan.NamesOf(v, nil)
			found, _ := names.Find(state.Step{To: []string{"镇长"}})
			return found, err
		})
		if err = cmp.Or(err, unread); err != nil || (len(found) == 1) != meant {
			t.Errorf("%s: found %v, %v", duty, found, err)
		}
	}
}

func TestNamesakesAreToldApart(t *testing.T) {
	r, err := memstate.New()
	for n, u := range map[fusion.Number]state.Unit{
		10001: {Name: "王伟", Org: "古市镇"}, 10002: {Name: "王伟", Org: "玉岩镇"}, 10003: {Name: "李娜", Org: "古市镇"},
	} {
		u.Number, u.Kind = n, state.PersonUnit
		err = cmp.Or(err, r.Do(command.UnitSet, u))
	}
	got, unread := state.Look(r, func(v *state.View) (map[fusion.Number]string, error) {
		names, err := plan.NamesOf(v, nil)
		return names.Apart([]fusion.Number{10001, 10002, 10003, 10003}), err
	})
	if err = cmp.Or(err, unread); err != nil || got[10001] != "王伟（古市镇）" || got[10002] != "王伟（玉岩镇）" || got[10003] != "李娜" {
		t.Errorf("%v, %v", got, err)
	}
}
