package directory

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

func TestColleaguesShareATalkGroupOrAPosition(t *testing.T) {
	r, err := memstate.New()
	if err != nil {
		t.Fatal(err)
	}
	do := func(typ command.Type, payload any) {
		t.Helper()
		if err := r.Do(typ, payload); err != nil {
			t.Fatal(err)
		}
	}
	for i := range 4 {
		do(command.UnitSet, state.Unit{Number: fusion.Number(10801 + i), Name: "话机", Kind: state.PhoneUnit})
	}
	do(command.GroupSet, state.Group{Number: 10001, Name: "一组", Kind: state.TalkGroup})
	do(command.GroupSet, state.Group{Number: 10002, Name: "广播", Kind: state.BroadcastGroup})
	do(command.PositionSet, state.Position{Number: 10901, Name: "值班席", DutyPhone: 10803})
	for _, x := range []state.Member{{Group: 10001, Unit: 10801}, {Group: 10001, Unit: 10802}, {Group: 10002, Unit: 10802}, {Group: 10002, Unit: 10803}} {
		do(command.MemberSet, x)
	}
	d, err := New(Config{Site: 1}, r, nil)
	if err != nil {
		t.Fatal(err)
	}
	for pair, want := range map[[2]fusion.Number]bool{
		{10801, 10802}: true, // the same talk group
		{10802, 10801}: true,
		{10802, 10803}: false, // only the same broadcast group
		{10804, 10801}: false, // 10804 is in no group
		{10803, 10901}: true,  // the position's duty telephone
		{10801, 10901}: false,
		{10801, 0}:     false,
	} {
		if got := d.Colleagues(pair[0], pair[1]); got != want {
			t.Errorf("Colleagues(%s, %s) = %t", pair[0], pair[1], got)
		}
	}
}
