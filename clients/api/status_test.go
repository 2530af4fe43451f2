package api_test

import (
	"net/http"
	"testing"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/internal/apitest"
)

func readMetrics(t *testing.T, h *apitest.House, token string) (int, string) {
	r := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), http.MethodGet, h.URL+"/metrics", nil))
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	return doRequest(t, h, r)
}

func TestMetricsNeedATokenEvenOnThisMachine(t *testing.T) {
	t.Parallel()
	for _, configured := range []string{"", "secret"} {
		s := strictSite{House: phoneSite(t, apitest.Options{Config: api.Config{MetricsToken: configured}}), t: t}
		for _, c := range []struct {
			who, token string
			reads      bool
		}{
			{"nobody", "", false},
			{"the token", "secret", configured != ""},
			{"a wrong token", "guess", false},
			{"a user without see_status", s.token("alice"), false},
			{"a key without see_status", s.newKey(`{"name":"接口","user":"dora","rights":["warn"]}`).Secret, false},
			{"an administrator", s.token("dave"), true},
			{"a key with see_status", s.newKey(`{"name":"监控","user":"dora","rights":["see_status"]}`).Secret, true},
		} {
			want := http.StatusForbidden
			if c.reads {
				want = http.StatusOK
			}
			if got, _ := readMetrics(t, s.House, c.token); got != want {
				t.Errorf("with token_file %q, %s gets %d, want %d", configured, c.who, got, want)
			}
		}
	}
}
