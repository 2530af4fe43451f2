package api_test

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func TestThePersonAtADeskSaysWhichGroupsBelongToIt(t *testing.T) {
	const desk, group fusion.Number = 18001, 11001
	h := apitest.New(t, apitest.Options{})
	dora, dave := login(t, h, "dora"), login(t, h, "dave")
	wantReason(t, dora.SetPositionGroups(t.Context(), desk, []fusion.Number{group}), "right_missing")
	must[state.Position](t)(dora.TakePosition(t.Context(), desk, ""))
	if err := dora.SetPositionGroups(t.Context(), desk, []fusion.Number{group}); err != nil {
		t.Fatal(err)
	}
	if got := must[[]fusion.Number](t)(dave.PositionGroups(t.Context(), desk)); !slices.Equal(got, []fusion.Number{group}) {
		t.Errorf("an administrator sees %v", got)
	}
	if err := dave.SetPositionGroups(t.Context(), desk, nil); err != nil {
		t.Fatal(err)
	}
	if got := must[[]fusion.Number](t)(dora.PositionGroups(t.Context(), desk)); len(got) > 0 {
		t.Errorf("cleared by an administrator, it has %v", got)
	}
}
