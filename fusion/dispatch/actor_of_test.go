package dispatch

import (
	"errors"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

func TestADeviceHasNoneOfItsUsersRightsAndARevokedUnitDoesNotAct(t *testing.T) {
	machine, store, n := rulebook.Current, memstate.Memory(), byte(0)
	do := func(typ command.Type, payload any) {
		t.Helper()
		n++
		cmd, err := command.New(typ, fusion.ID{n}, uint64(n)<<16, int64(n), "test", payload)
		if err != nil {
			t.Fatal(err)
		}
		if res, _, err := machine.Apply(store, cmd, uint64(n)); err != nil || res.Err() != nil {
			t.Fatal(err, res.Err())
		}
	}
	do(command.SiteSet, state.Site{Number: 1, Name: "县指挥中心", Realm: "test", Incarnation: 1})
	do(command.UnitSet, state.Unit{Number: 10101, Name: "甲", Kind: state.PersonUnit})
	do(command.UnitSet, state.Unit{Number: 10102, Name: "乙", Kind: state.PersonUnit, Revoked: true})
	do(command.UserSet, state.UserChange{User: state.User{Name: "wang", Unit: 10101, Roles: []fusion.Role{fusion.Dispatcher}},
		Secret: &state.UserSecret{Name: "wang", Password: "$argon2id$1"}})
	v, device := rulebook.Current.View(store), fusion.ID{9}
	if a, err := ForUser(v, "wang"); err != nil || !a.SeesAll() || a.OnPhone() {
		t.Errorf("the user is %+v, %v", a, err)
	}
	if a, err := ForDevice(v, "wang", device, ""); err != nil || a.IsStaff() || !a.OnPhone() {
		t.Errorf("the user's device is %+v, %v", a, err)
	}
	if a, err := ForUnit(v, 10101, "radio 7", device, ""); err != nil || a.IsStaff() || a.Unit.Name != "甲" {
		t.Errorf("the bare unit is %+v, %v", a, err)
	}
	if _, err := ForUnit(v, 10102, "radio 8", device, ""); !errors.Is(err, ErrDisabled) {
		t.Errorf("a revoked unit gets %v", err)
	}
}
