package api_test

import (
	"context"
	"slices"
	"testing"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/video"
)

// showingDesk has a call of Alice's, and notes the sources that are sent to it.
type showingDesk struct {
	aliceCalls
	shown chan fusion.ID
}

func (d showingDesk) Show(_ context.Context, _ fusion.ID, _ api.Actor, source fusion.ID) error {
	d.shown <- source
	return nil
}

func TestOnlyDispatchersSendVideoToACallAndThatIsAudited(t *testing.T) {
	desk := showingDesk{shown: make(chan fusion.ID, 10)}
	h := apitest.New(t, apitest.Options{Desk: desk})
	call, drone, passing := fusion.ID{1}, fusion.ID{2}, fusion.ID{3}
	must[*video.Source](t)(h.Video.Add(video.Info{ID: drone, Name: "无人机", Groups: []fusion.Number{group1}, Online: true}, &fakeCamera{}))
	must[*video.Source](t)(h.Video.Add(video.Info{ID: passing, Online: true, Passing: true}, &fakeCamera{}))
	alice, dora := login(t, h, "alice"), login(t, h, "dora")

	wantReason(t, alice.Show(t.Context(), call, drone), "right_missing") // though she may watch it
	_, err := alice.Place(t.Context(), sdk.Place{To: 18001, Video: true})
	wantReason(t, err, "right_missing")
	wantReason(t, dora.Show(t.Context(), call, passing), "source_unknown")
	for _, source := range []fusion.ID{drone, {}} {
		if err := dora.Show(t.Context(), call, source); err != nil {
			t.Fatal(err)
		}
		if got := <-desk.shown; got != source {
			t.Errorf("%s is sent, not %s", got, source)
		}
	}

	h.Kill() // writes the waiting audit entries
	var audited []string
	for _, a := range must[[]state.Audit](t)(state.Look(h.Record, func(v *state.View) ([]state.Audit, error) { return v.Audit(0, 100) })) {
		if a.Action == "call.show" && a.Target == call.String() {
			audited = append(audited, a.Detail)
		}
	}
	if want := []string{drone.String() + " 无人机", ""}; !slices.Equal(audited, want) {
		t.Errorf("the audit has %q", audited)
	}
}
