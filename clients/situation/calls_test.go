package situation

import (
	"errors"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

func TestADutyTelephoneIsAFaultOnceItHasDroppedOut(t *testing.T) {
	r, err := memstate.New()
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(r.Do(command.UnitSet, state.Unit{Number: 10801, Name: "话机", Kind: state.PhoneUnit}),
		r.Do(command.PositionSet, state.Position{Number: 10901, Name: "值班席", DutyPhone: 10801})); err != nil {
		t.Fatal(err)
	}
	board := presence.New(time.Now)
	want := func(when string, faults int) {
		t.Helper()
		_ = r.View(func(v *state.View) error {
			if st := WithFaults(wire.Status{}, LostDutyPhones(v, board.Of)); len(st.Degraded) != faults {
				t.Errorf("%s: %v", when, st.Degraded)
			}
			return nil
		})
	}
	want("not installed yet", 0)
	unregister := board.Enter(10801, "phone")
	want("registered", 0)
	unregister()
	want("gone", 1)
}
