package radios

import (
	"errors"
	"log/slog"
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
	"github.com/guantong-net/guantong/transports/trunk370"
)

func TestARadiosTextReachesTheDeskWhenItsGroupAndUnitAreGone(t *testing.T) {
	site, err := memstate.New()
	if err != nil {
		t.Fatal(err)
	}
	r := NewTexts(site, state.Exercise{}.Admits, slog.New(slog.DiscardHandler))
	r.routes = []route{{&writer{}, 1, 10870, 10001}}
	if err := errors.Join(
		site.Do(command.VersionRaise, state.VersionChange{Version: state.ClusterVersion}),
		site.Do(command.PositionSet, state.Position{Number: 10200, Name: "值班席"}),
		r.post(t.Context(), trunk370.Text{Gateway: "dmr", Slot: 1, Radio: 2001, Body: "救命"}),
	); err != nil {
		t.Fatal(err)
	}
	got, err := state.Look(site, func(v *state.View) ([]state.Message, error) { return v.Messages(state.MessageFilter{}) })
	if err != nil || len(got) != 1 || got[0].Text != "电台 2001：救命" || !slices.Equal(got[0].To, []fusion.Number{10200}) {
		t.Errorf("%+v, %v", got, err)
	}
}
