package api_test

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
)

func TestEveryUserMayReadAnotherSitesName(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	addOtherSite(t, h)
	token := login(t, h, "alice").Token()
	for _, c := range []struct{ site, token, want string }{
		{"2", token, `"name":"县"`}, {"9", token, `"name":""`}, {"x", token, "bad_peer"}, {"2", "none", `"error"`},
	} {
		url := h.URL + "/api/v1/sites/" + c.site + "/name"
		req := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil))
		req.Header.Set("Authorization", "Bearer "+c.token)
		res := must[*http.Response](t)(h.Client.Do(req))
		body := string(must[[]byte](t)(io.ReadAll(res.Body)))
		if _ = res.Body.Close(); !strings.Contains(body, c.want) {
			t.Errorf("site %s: %s", c.site, body)
		}
	}
}
