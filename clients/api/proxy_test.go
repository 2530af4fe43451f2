package api_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/testbed/check/leaks"
)

// serveRaw returns a function that sends one request from loopback. Pages are answered with the client's address.
func serveRaw(t *testing.T, cfg api.Config) (*apitest.House, func(preamble, path, header string) (int, string)) {
	h := apitest.New(t, apitest.Options{Config: cfg, Console: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		host, _, _ := net.SplitHostPort(r.RemoteAddr)
		_, _ = io.WriteString(w, host)
	})})
	ln := must[net.Listener](t)(net.Listen("tcp", "127.0.0.1:0"))
	leaks.New(t).Run(func(ctx context.Context) error { return h.API.Serve(ctx, ln, nil) })
	return h, func(preamble, path, header string) (int, string) {
		c := must[net.Conn](t)(net.Dial("tcp", ln.Addr().String()))
		defer func() { _ = c.Close() }()
		must[int](t)(fmt.Fprintf(c, "%sGET %s HTTP/1.0\r\n%s\r\n\r\n", preamble, path, header))
		res := must[*http.Response](t)(http.ReadResponse(bufio.NewReader(c), nil))
		return res.StatusCode, string(must[[]byte](t)(io.ReadAll(res.Body)))
	}
}

func TestOnlyOurProxiesNameTheClient(t *testing.T) {
	_, direct := serveRaw(t, api.Config{})
	_, proxied := serveRaw(t, api.Config{Proxies: []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}})
	for _, c := range []struct {
		ask                    func(string, string, string) (int, string)
		preamble, header, want string
	}{
		{direct, "", "X-Forwarded-For: 203.0.113.7", "127.0.0.1"},
		{proxied, "", "", "127.0.0.1"},
		{proxied, "", "X-Forwarded-For: 192.0.2.1, 203.0.113.7:5000, 127.0.0.2", "203.0.113.7"},
		{proxied, "", "X-Forwarded-For: 192.0.2.1\r\nX-Forwarded-For: 2001:db8::1", "2001:db8::1"},
		{proxied, "", "X-Forwarded-For: 192.0.2.1, unknown", "127.0.0.1"},
		{proxied, "PROXY TCP4 203.0.113.7 127.0.0.1 5000 443\r\n", "X-Forwarded-For: 192.0.2.1", "203.0.113.7"},
	} {
		if _, got := c.ask(c.preamble, "/", c.header); got != c.want {
			t.Errorf("%q %q: the client is %s, want %s", c.preamble, c.header, got, c.want)
		}
	}
}

func TestUsersAtOneAddressHaveTheirOwnLimits(t *testing.T) {
	const burst = 10
	h, ask := serveRaw(t, api.Config{RatePerSource: 1e-6, Burst: burst})
	for _, user := range []string{"alice", "bob"} {
		header := "Authorization: Bearer " + login(t, h, user).Token()
		for i := range burst + 1 {
			if status, _ := ask("", "/", header); (status == http.StatusOK) != (i < burst) {
				t.Errorf("request %d of %s: %d", i+1, user, status)
			}
		}
	}
}

func TestAFullNodeStillTakesDispatchers(t *testing.T) {
	h := apitest.New(t, apitest.Options{Config: api.Config{MaxClients: 1, Patience: time.Hour}})
	openRaw(t, h, "alice", "")
	if _, err := login(t, h, "bob").Open(t.Context(), newEventsOnly, sdk.Handler{}); err == nil {
		t.Error("a second phone got in")
	}
	openRaw(t, h, "dora", "")
}
