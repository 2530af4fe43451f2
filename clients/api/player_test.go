package api_test

import (
	"encoding/json"
	"net/http"
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
)

// fakePlayer plays any source.
type fakePlayer struct{}

func (fakePlayer) Serve(w http.ResponseWriter, _ *http.Request, _ fusion.ID) error {
	w.WriteHeader(http.StatusOK)
	return nil
}

// TestATicketCanBeTakenBack revokes tickets as their user and as a dispatcher. A log-out doesn't revoke them,
// since a video wall keeps running.
func TestATicketCanBeTakenBack(t *testing.T) {
	h := apitest.New(t, apitest.Options{Player: fakePlayer{}})
	id := fusion.ID{7}
	must[*video.Source](t)(h.Video.Add(video.Info{ID: id, Name: "坝顶", Codec: video.H264, Groups: []fusion.Number{group1},
		Online: true}, &fakeCamera{}))
	request := func(token, method, path string) *http.Response {
		t.Helper()
		req := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), method, h.URL+path, nil))
		if token != "" {
			req.Header.Set("Authorization", "Bearer "+token)
		}
		res := must[*http.Response](t)(h.Client.Do(req))
		t.Cleanup(func() { _ = res.Body.Close() })
		return res
	}
	path := "/api/v1/video/sources/" + id.String() + "/ticket"
	alice := login(t, h, "alice").Token()
	ticket := func() string {
		t.Helper()
		var one wire.VideoTicket
		if err := json.NewDecoder(request(alice, "POST", path).Body).Decode(&one); err != nil {
			t.Fatal(err)
		}
		return one.Path
	}
	checkPlay := func(when, path string, want int) {
		t.Helper()
		if res := request("", "GET", path); res.StatusCode != want {
			t.Errorf("%s: %s", when, res.Status)
		}
	}
	first := ticket()
	request(login(t, h, "carol").Token(), "DELETE", path)
	checkPlay("carol has ended hers", first, http.StatusOK)
	request(login(t, h, "dora").Token(), "DELETE", path)
	checkPlay("a dispatcher has ended all", first, http.StatusUnauthorized)
	second, third := ticket(), ticket()
	request(alice, "DELETE", path)
	checkPlay("alice has ended hers", second, http.StatusUnauthorized)
	checkPlay("alice has ended hers", third, http.StatusUnauthorized)
	last := ticket()
	request(alice, "POST", "/api/v1/logout")
	checkPlay("alice has gone home", last, http.StatusOK)
}
