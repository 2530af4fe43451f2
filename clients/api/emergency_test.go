package api_test

import (
	"context"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/switchboard/emergency"
)

// recordingDesk is a switchboard that remembers the calls that it should make.
type recordingDesk struct {
	unreachableDesk
	placed chan wire.Placing
}

func (p recordingDesk) Place(_ context.Context, _ fusion.ID, _ api.Actor, x wire.Placing) (wire.CallInfo, error) {
	p.placed <- x
	return wire.CallInfo{State: "dialling"}, nil
}

func emergencyHouse(t *testing.T) (*apitest.House, recordingDesk) {
	t.Helper()
	desk := recordingDesk{placed: make(chan wire.Placing, 10)}
	h := apitest.New(t, apitest.Options{Desk: desk, Config: api.Config{Emergency: emergency.NewPlan(1, nil, []string{"9"})}})
	h.Do(command.UnitSet, state.Unit{Number: 10110, Name: "王小明", Kind: state.PersonUnit})
	return h, desk
}

func TestEverybodyMayCallAnEmergencyNumber(t *testing.T) {
	h, desk := emergencyHouse(t)
	alice := login(t, h, "alice") // without the right to dial out
	for _, digits := range []string{"110", "１１０", "9110"} {
		_ = must[wire.CallInfo](t)(alice.Place(t.Context(), sdk.Place{Digits: digits}))
		if got := <-desk.placed; got.Digits != digits {
			t.Errorf("%s: %+v", digits, got)
		}
	}
	_, err := alice.Place(t.Context(), sdk.Place{Digits: "13800000000"})
	wantReason(t, err, "right_missing")
	if info := must[wire.SiteInfo](t)(alice.Site(t.Context())); info.Emergency["9119"] != "119" {
		t.Errorf("clients are told %v", info.Emergency)
	}
}

func TestAConferenceCallsThePoliceAndNotTheColleague(t *testing.T) {
	h, desk := emergencyHouse(t)
	dora := login(t, h, "dora")
	x := must[state.Conference](t)(dora.OpenConference(t.Context(), sdk.NewID(), wire.ConferenceRequest{Name: "会商"}))
	for number, want := range map[string]wire.Placing{"110 ": {Digits: "110"}, "9-110": {Digits: "110"}, "10110": {To: 10110}} {
		_ = must[state.Conference](t)(dora.Act(t.Context(), x.ID, sdk.NewID(), wire.ConferenceDeed{Act: state.ActCall, Number: number}))
		if got := <-desk.placed; got.Digits != want.Digits || got.To != want.To {
			t.Errorf("%q: %+v", number, got)
		}
	}
}

func TestAnImportWarnsOfShortNumbersThatAreEmergencyNumbers(t *testing.T) {
	h, _ := emergencyHouse(t)
	dave := login(t, h, "dave")
	const file = "号码,姓名\n10109,赵一\n10119,李建国\n120,陈志强\n9110,孙九\n"
	want := map[fusion.Number]string{10119: "dial 10119", 10120: "dial 10120", 19110: "dial 19110"}
	for _, check := range []bool{true, false} {
		out := must[wire.ImportReply](t)(dave.Import(t.Context(), strings.NewReader(file), check))
		if out.Errors != 0 || len(out.Rows) != 4 {
			t.Fatalf("%+v", out)
		}
		for _, r := range out.Rows {
			if (r.Warning == "emergency_number") != (want[r.Number] != "") || !strings.Contains(r.Detail, want[r.Number]) {
				t.Errorf("check %t: %+v", check, r)
			}
		}
	}
}

func TestOnlyADispatcherDeclaresACallReal(t *testing.T) {
	h, desk := emergencyHouse(t)
	call := sdk.Place{To: 10110, Real: true}
	_, err := login(t, h, "alice").Place(t.Context(), call)
	wantReason(t, err, "right_missing")
	must[wire.CallInfo](t)(login(t, h, "dora").Place(t.Context(), call))
	if got := <-desk.placed; !got.Real {
		t.Errorf("%+v", got)
	}
}
