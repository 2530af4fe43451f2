package api

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

func TestARollCallCallsPeopleAndTelephonesButNotItsCaller(t *testing.T) {
	m, mem, n := rulebook.Current, memstate.Memory(), byte(0)
	do := func(typ command.Type, payload any) {
		t.Helper()
		n++
		cmd, err := command.New(typ, fusion.ID{n}, uint64(n)<<16, int64(n), "test", payload)
		if err != nil {
			t.Fatal(err)
		}
		if res, _, err := m.Apply(mem, cmd, uint64(n)); err != nil || res.Err() != nil {
			t.Fatal(err, res.Err())
		}
	}
	do(command.SiteSet, state.Site{Number: 1, Name: "县指挥中心", Realm: "test", Incarnation: 1})
	do(command.GroupSet, state.Group{Number: 10001, Name: "指挥", Kind: state.TalkGroup, Precedence: fusion.Routine})
	for i, kind := range []state.UnitKind{state.PersonUnit, state.PersonUnit, state.PhoneUnit, state.GatewayUnit} {
		u := state.Unit{Number: fusion.Number(10101 + i), Name: "甲", Kind: kind}
		do(command.UnitSet, u)
		do(command.MemberSet, state.Member{Group: 10001, Unit: u.Number, Talk: true})
	}
	got, err := callable(rulebook.Current.View(mem), 10001, 10101)
	if err != nil || !slices.Equal(got, []fusion.Number{10102, 10103}) {
		t.Errorf("%v, %v", got, err)
	}
}
