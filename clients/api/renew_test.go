package api_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/wire"
)

func TestWhoProvesItselfAgainStaysLoggedIn(t *testing.T) {
	var clockOffset atomic.Int64
	h := apitest.New(t, apitest.Options{Now: func() time.Time { return time.Now().Add(time.Duration(clockOffset.Load())) }})
	dora := login(t, h, "dora")
	post := func(path, body string, reply any) *http.Response {
		r := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), "POST", h.URL+"/api/v1/me/"+path, strings.NewReader(body)))
		r.Header = http.Header{"Content-Type": {"application/json"}, "Origin": {h.URL}, "Cookie": {"guantong=" + dora.Token()}}
		res := must[*http.Response](t)(h.Client.Do(r))
		defer func() { _ = res.Body.Close() }()
		if err := json.NewDecoder(res.Body).Decode(reply); err != nil {
			t.Fatal(err)
		}
		return res
	}
	advance := func(d time.Duration) { // in steps of a quarter of an hour, since an idle session ends
		for ; d > 0; d -= 15 * time.Minute {
			clockOffset.Add(int64(15 * time.Minute))
			must[wire.Me](t)(dora.Me(t.Context()))
		}
	}
	advance(11*time.Hour + 30*time.Minute)
	var before wire.TokenReply
	post("token", "{}", &before)
	var refusal struct{ Error struct{ Reason string } }
	if res := post("renew", `{"password":"a guess"}`, &refusal); res.StatusCode != 403 ||
		refusal.Error.Reason != "wrong_password" || res.Header.Get("Set-Cookie") != "" {
		t.Errorf("a wrong password: %d %+v", res.StatusCode, refusal)
	}
	var after wire.RenewReply
	res := post("renew", `{"password":"`+apitest.Password+`"}`, &after)
	if gained := time.Duration(after.Expires-before.Expires) * time.Millisecond; gained < 11*time.Hour || gained > 12*time.Hour {
		t.Errorf("%d: gained %v", res.StatusCode, gained)
	}
	if c := res.Cookies(); len(c) != 1 || c[0].Value != dora.Token() || c[0].Expires.Unix() != int64(after.Expires)/1000 {
		t.Errorf("the browser keeps %v", c)
	}
	advance(11 * time.Hour)
	// A page that returns from another node sends its token, and gets the cookie again.
	r := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), "POST", h.URL+"/api/v1/me/token", strings.NewReader("{}")))
	r.Header = http.Header{"Content-Type": {"application/json"}, "Origin": {h.URL}, "Authorization": {"Bearer " + dora.Token()}}
	back := must[*http.Response](t)(h.Client.Do(r))
	_ = back.Body.Close()
	if c := back.Cookies(); len(c) != 1 || c[0].Value != dora.Token() || c[0].Expires.Unix() != int64(after.Expires)/1000 {
		t.Errorf("the cookies after the return are %v", c)
	}
}
