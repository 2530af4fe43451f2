package api_test

import (
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state"
)

func TestADispatcherHoldsASiteForLostAndTakesItBack(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	addOtherSite(t, h)
	dora, bob := login(t, h, "dora"), login(t, h, "bob")
	request := func(token, method, path string, body any) (int, string) {
		t.Helper()
		data := must[[]byte](t)(json.Marshal(body))
		req := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), method, h.URL+"/api/v1"+path, strings.NewReader(string(data))))
		req.Header.Set("Authorization", "Bearer "+token)
		req.Header.Set("Content-Type", "application/json")
		return doRequest(t, h, req)
	}
	allMeansTried := wire.LostRequest{Tried: state.Means(), Note: "已派人前往"}
	if code, body := request(dora.Token(), http.MethodPost, "/sites/2/lost",
		wire.LostRequest{Tried: []string{"phone"}}); code != 400 || !strings.Contains(body, "means_left") {
		t.Errorf("%d %s", code, body)
	}
	if code, body := request(bob.Token(), http.MethodPost, "/sites/2/lost", allMeansTried); code != 403 {
		t.Errorf("a unit could report a site as lost: %d %s", code, body)
	}
	if code, body := request(dora.Token(), http.MethodPost, "/sites/2/lost", allMeansTried); code != 204 {
		t.Errorf("%d %s", code, body)
	}
	if code, body := request(dora.Token(), http.MethodGet, "/events?after=0&limit=500", nil); code != 200 ||
		!strings.Contains(body, `"type":"lost"`) {
		t.Errorf("%d %s", code, body)
	}
	if code, body := request(dora.Token(), http.MethodDelete, "/sites/2/lost", nil); code != 204 {
		t.Errorf("%d %s", code, body)
	}
	if code, body := request(dora.Token(), http.MethodDelete, "/sites/2/lost", nil); code != 404 {
		t.Errorf("%d %s", code, body)
	}
	if code, body := request(dora.Token(), http.MethodGet, "/bursts?carriages=1", nil); code != 200 ||
		!strings.Contains(body, `"items"`) {
		t.Errorf("%d %s", code, body)
	}
}

func doRequest(t *testing.T, h *apitest.House, req *http.Request) (int, string) {
	t.Helper()
	res := must[*http.Response](t)(h.Client.Do(req))
	defer func() { _ = res.Body.Close() }()
	var out strings.Builder
	must[int64](t)(io.Copy(&out, res.Body))
	return res.StatusCode, out.String()
}
