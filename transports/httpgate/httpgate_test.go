package httpgate_test

import (
	"encoding/pem"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/fake/outside"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports/httpgate"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func serve(t *testing.T, f http.HandlerFunc) string {
	s := httptest.NewServer(f)
	t.Cleanup(s.Close)
	return s.URL
}

func client(t *testing.T, p httpgate.Peer, hosts ...string) *httpgate.Client {
	p.Name, p.TokenFile = "peer", must(outside.TokenFile(t.TempDir()))
	c := must(httpgate.NewClient(p, hosts...))
	t.Cleanup(c.Close)
	return c
}

func TestRequestsReachOnlyConfiguredHosts(t *testing.T) {
	other := outside.NewReceiver()
	defer other.Close()
	peerURL := serve(t, func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, other.URL, http.StatusFound) })
	c := client(t, httpgate.Peer{URL: peerURL})
	for _, address := range []string{peerURL, other.URL} {
		if _, err := c.Get(t.Context(), address, nil, 100); !errors.Is(err, httpgate.ErrHost) || len(other.Got()) > 0 {
			t.Errorf("%s: %v", address, err)
		}
	}
	// Once the other host is configured, a GET follows the redirect, but without our secrets.
	c = client(t, httpgate.Peer{URL: peerURL + "/?key=secret"}, strings.TrimPrefix(other.URL, "http://"))
	if _, err := c.Post(t.Context(), nil, []byte("x")); err == nil || len(other.Got()) > 0 {
		t.Errorf("a redirected POST: %v", err)
	}
	if _, err := c.Get(t.Context(), peerURL+"/?key=secret", nil, 100); err != nil {
		t.Fatal(err)
	}
	if h := other.Got()[0].Header; h.Get("Authorization") != "" || h.Get("Referer") != "" {
		t.Errorf("a further host got %v", h)
	}
}

func TestErrorsSayWhetherToTryAgainAndHideTheURL(t *testing.T) {
	peerURL := serve(t, func(w http.ResponseWriter, r *http.Request) {
		var status int
		if _, err := fmt.Sscanf(r.URL.Path, "/%d", &status); err != nil {
			panic(http.ErrAbortHandler)
		}
		w.Header().Set("Location", r.URL.String())
		w.WriteHeader(status)
		_, _ = w.Write(make([]byte, 101))
	})
	// "/cut" drops the connection, "/302" redirects for ever, and the body of "/200" is one octet too long.
	for path, temporary := range map[string]bool{"/503": true, "/429": true, "/cut": true, "/401": false, "/404": false, "/302": false, "/200": false} {
		_, err := client(t, httpgate.Peer{URL: peerURL}).Get(t.Context(), peerURL+path+"?key=secret", nil, 100)
		if err == nil || httpgate.Passing(err) != temporary || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: %v", path, err)
		}
	}
}

func TestALinkTrustsTheConfiguredAuthorityAndShowsFailures(t *testing.T) {
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	s.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelDebug)
	s.StartTLS()
	defer s.Close()
	ca := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	for file, up := range map[string]bool{ca: true, "": false} {
		server := leaks.New(t)
		l := must(httpgate.NewLink(httpgate.Peer{Name: "peer", URL: s.URL, CAFile: file}, "test", server.Log()))
		stop := server.Run(l.Run)
		if err := l.Post(t.Context(), nil, nil); (err == nil) != up || l.State().Up != up {
			t.Errorf("with %q: %v, %+v", file, err, l.State())
		}
		stop()
	}
}

func TestUnsafeAddressesAreRefusedInTheConfiguration(t *testing.T) {
	for p, good := range map[httpgate.Peer]bool{
		{URL: "https://a.example/x"}: true, {URL: "http://a.example/x", Plain: true}: true, {URL: "http://127.0.0.1:1"}: true,
		{URL: "http://a.example/x"}: false, {URL: "https://u:p@a.example"}: false, {URL: "ftp://a.example"}: false, {URL: "a.example"}: false,
	} {
		if p.Name = "气象局"; (p.Check() == nil) != good {
			t.Errorf("%+v: %v", p, p.Check())
		}
	}
	if httpgate.CheckName("a/b") == nil || httpgate.CheckHosts([]string{"https://a.example"}) == nil {
		t.Error("a name with a slash, or a URL as a host, was taken")
	}
}

func TestADoorNeedsItsTokenAndLimitsSizeAndRate(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		door := must(httpgate.NewDoor(must(outside.TokenFile(t.TempDir())), 1))
		routes := httpgate.Routes{"气象局": http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			_ = door.Serve(w, r, func() error { _, err := httpgate.ReadFile(w, r, 4); return err })
		})}.Beside(http.NotFoundHandler())
		post := func(token, body string) int {
			w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodPost, "/gateways/气象局", strings.NewReader(body))
			r.SetBasicAuth("anybody", token)
			routes.ServeHTTP(w, r)
			return w.Code
		}
		for range 100 {
			if status := post("wrong", ""); status != http.StatusUnauthorized {
				t.Fatalf("a wrong token: %d", status)
			}
		}
		if status := post(outside.Token, "12345"); status != http.StatusRequestEntityTooLarge {
			t.Errorf("a large body: %d", status)
		}
		accepted := 0
		for post(outside.Token, "1234") == http.StatusOK {
			accepted++
		}
		time.Sleep(time.Second)
		// The burst is 60 requests, of which the large body has used one.
		if accepted != 59 || post(outside.Token, "") != http.StatusOK || post(outside.Token, "") != http.StatusTooManyRequests {
			t.Errorf("%d requests were taken at once", accepted)
		}
	})
}

func TestHealthKeepsOnlySomeReasons(t *testing.T) {
	h := httpgate.NewHealth("x", "test", "", slog.New(slog.DiscardHandler))
	for i := range 100 {
		h.Refused("a file", fusion.E(fusion.BadRequest, fmt.Sprint("reason_", i), "%s", strings.Repeat("长", 1000)))
	}
	if s := h.State(); len(s.Bad) != 32 || len(s.Facts[0].Value) > 300 || !s.Up {
		t.Errorf("%+v", s)
	}
}
