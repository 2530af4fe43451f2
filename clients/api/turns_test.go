package api_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/video"
)

// TestWhatWasSaidStandsBesideThePictures asks for the turns from a recording's fifth second on. The file
// begins a second earlier, since there is a key frame every two seconds.
func TestWhatWasSaidStandsBesideThePictures(t *testing.T) {
	id := fusion.ID{7}
	r, began := recorderWithClip(t, video.New(video.Deps{}), id)
	h := apitest.New(t, apitest.Options{Recordings: r})
	for i, b := range []struct {
		group        fusion.Number
		start, lasts int64 // ms from the recording's beginning
	}{
		{group1, 9000, 1000},
		{group1, 1000, 1500}, // ends before the file begins
		{group1, 2000, 4000}, // overlaps its beginning
		{group2, 8000, 1000},
		{group1, 90_000, 1000}, // after its end
	} {
		h.Do(command.BurstIndex, state.Burst{ID: fusion.ID{9, byte(i)}, Groups: []fusion.Number{b.group},
			Talker: aliceUnit, Start: state.Millis(began.UnixMilli() + b.start), Duration: b.lasts,
			Codec: "opus", File: fmt.Sprintf("sha256:%064x", i), Size: 1, EndCause: "released"})
	}
	turnsFor := func(user, extraQuery string) (at []int64, x wire.VideoTurns) {
		t.Helper()
		req := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), http.MethodGet,
			fmt.Sprintf("%s/api/v1/video/recordings/%s/turns?from=%d%s", h.URL, id, began.UnixMilli()+5000, extraQuery), nil))
		req.Header.Set("Authorization", "Bearer "+login(t, h, user).Token())
		res := must[*http.Response](t)(h.Client.Do(req))
		defer func() { _ = res.Body.Close() }()
		if err := json.NewDecoder(res.Body).Decode(&x); err != nil {
			t.Fatal(err)
		}
		for _, turn := range x.Items {
			at = append(at, turn.AtMS)
		}
		return at, x
	}
	if at, x := turnsFor("alice", ""); int64(x.From) != began.UnixMilli()+4000 || !slices.Equal(at, []int64{-2000, 5000}) {
		t.Errorf("alice has %v of %+v", at, x)
	}
	if at, x := turnsFor("dora", "&groups=11002"); !slices.Equal(at, []int64{4000}) {
		t.Errorf("of another group: %v of %+v", at, x)
	}
	if at, x := turnsFor("carol", ""); len(at) > 0 || x.From != 0 {
		t.Errorf("carol, who may not watch, has %v", at)
	}
}
