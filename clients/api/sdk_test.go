package api_test

import (
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func TestAMessageIsRoutineUnlessAProgramSaysOtherwise(t *testing.T) {
	dora := login(t, apitest.New(t, apitest.Options{}), "dora")
	to := []fusion.Number{group1}
	for want, given := range map[fusion.Precedence]*fusion.Precedence{
		fusion.Routine: nil, fusion.Flash: new(fusion.Flash), fusion.FlashOverride: new(fusion.FlashOverride),
	} {
		m := must[state.Message](t)(dora.Send(t.Context(), sdk.NewID(), sdk.Message{To: to, Text: "水位", Precedence: given}))
		if m.Precedence != want {
			t.Errorf("sent as %s, want %s", m.Precedence, want)
		}
	}
}

func TestTheClientMakesAndRemovesGroupsMembersAndPositions(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	dave, dora, ctx := login(t, h, "dave"), login(t, h, "dora"), t.Context()
	if g := must[state.Group](t)(dave.PutGroup(ctx, sdk.NewGroup(11500, "巡堤"))); g.Precedence != fusion.Routine {
		t.Errorf("a new group's precedence is %s", g.Precedence)
	}
	must[state.Member](t)(dave.PutMember(ctx, state.Member{Group: 11500, Unit: aliceUnit}))
	if err := dave.DeleteMember(ctx, 11500, aliceUnit); err != nil ||
		len(must[[]state.Member](t)(dave.Members(ctx, 11500))) != 0 {
		t.Errorf("the member stays: %v", err)
	}
	if err := dave.DeleteGroup(ctx, 11500); err != nil {
		t.Error(err)
	}
	_, err := dave.Members(ctx, 11500)
	wantReason(t, err, "group_unknown")

	must[state.Position](t)(dave.PutPosition(ctx, state.Position{Number: 11600, Name: "水利席"}))
	must[state.Position](t)(dora.TakePosition(ctx, 11600, ""))
	if p := must[state.Position](t)(dora.LeavePosition(ctx, 11600, "交班")); p.Occupant != "" {
		t.Errorf("%s still sits there", p.Occupant)
	}
}
