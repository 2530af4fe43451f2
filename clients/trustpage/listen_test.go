package trustpage

import (
	"bytes"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"testing"

	"golang.org/x/time/rate"
)

func TestABusyPortStopsOnlyASiteThatAskedForIt(t *testing.T) {
	var logged bytes.Buffer
	log := slog.New(slog.NewTextHandler(&logged, nil))
	first, err := Settings{Listen: ":0"}.Open(t.Context(), "127.0.0.1:8443", false, log)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = first.Close() }()
	if at := first.socket.Addr().(*net.TCPAddr); !at.IP.IsLoopback() {
		t.Errorf("the console listens on loopback only, and the page at %s", at)
	}
	same := Settings{Listen: fmt.Sprintf(":%d", first.Port())}
	if l, err := same.Open(t.Context(), "127.0.0.1:8443", true, log); l.Port() != 0 || err != nil ||
		!strings.Contains(logged.String(), "trust.listen") {
		t.Errorf("an optional port: %v, %v, log %q", l, err, &logged)
	}
	if _, err := same.Open(t.Context(), "127.0.0.1:8443", false, log); err == nil || !strings.Contains(err.Error(), "trust.listen") {
		t.Errorf("a busy port that is required: %v, want an error about trust.listen", err)
	}
}

func TestRequestsAboveTheRateAreRefused(t *testing.T) {
	h := rateLimited(newPage(t).Alone(), rate.NewLimiter(0, 1))
	if first, second := get(h, "/").Code, get(h, "/").Code; first != http.StatusOK || second != http.StatusTooManyRequests {
		t.Error(first, second)
	}
}
