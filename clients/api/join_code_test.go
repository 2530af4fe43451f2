package api_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
)

func TestADispatcherMakesNoCodeAndSharesNoGroup(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	token := login(t, h, "dora").Token()
	for _, route := range []string{"GET /join-codes", "POST /join-codes", "POST /join-codes/replies",
		"DELETE /join-codes/" + strings.Repeat("1", 32), "PUT /site/division", "GET /sharings",
		"PUT /sharings/10001/below", "PUT /sharings/10001/sites/2", "DELETE /sharings/10001/sites/2"} {
		method, path, _ := strings.Cut(route, " ")
		req := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), method, h.URL+"/api/v1"+path, nil))
		req.Header.Set("Authorization", "Bearer "+token)
		res := must[*http.Response](t)(h.Client.Do(req))
		if _ = res.Body.Close(); res.StatusCode != http.StatusForbidden {
			t.Errorf("%s: %s", route, res.Status)
		}
	}
}
