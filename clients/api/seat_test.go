package api_test

import (
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func TestAPositionIsFreeAtOnceAfterLogOut(t *testing.T) {
	const desk fusion.Number = 18001
	h := apitest.New(t, apitest.Options{})
	first, second, bob := login(t, h, "dora"), login(t, h, "dora"), login(t, h, "bob")
	must[*sdk.Session](t)(first.Open(t.Context(), newEventsOnly, sdk.Handler{}))
	must[*sdk.Session](t)(second.Open(t.Context(), newEventsOnly, sdk.Handler{}))
	must[state.Position](t)(first.TakePosition(t.Context(), desk, ""))
	for _, c := range []struct {
		client   *sdk.Client
		occupant string
	}{{first, "dora"}, {second, ""}} { // after the first log-out her other page is still open
		if err := c.client.Logout(t.Context()); err != nil {
			t.Fatal(err)
		}
		if p := must[[]state.Position](t)(bob.Positions(t.Context())); p[0].Occupant != c.occupant {
			t.Errorf("at the position: %q, want %q", p[0].Occupant, c.occupant)
		}
	}
}
