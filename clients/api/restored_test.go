package api_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
)

// openSocket opens a WebSocket for a test that writes the frames itself.
func openSocket(t *testing.T, h *apitest.House, as *sdk.Client) *websocket.Conn {
	t.Helper()
	d := websocket.Dialer{TLSClientConfig: h.Client.Transport.(*http.Transport).TLSClientConfig}
	ws, _, err := d.DialContext(t.Context(), "wss"+strings.TrimPrefix(h.URL, "https")+"/api/v1/ws",
		http.Header{"Authorization": {"Bearer " + as.Token()}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = ws.Close() })
	_ = ws.SetReadDeadline(time.Now().Add(time.Minute))
	return ws
}

func TestAPageDoesNotResumeTheEventsOfAnotherIncarnation(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	ws := openSocket(t, h, login(t, h, "alice"))
	var answer struct{ Error struct{ Reason string } }
	hello := map[string]any{"t": "hello", "client": "guantong-page", "after": 1, "incarnation": 7 << 32}
	if err := errors.Join(ws.WriteJSON(hello), ws.ReadJSON(&answer)); err != nil || answer.Error.Reason != "events_ahead" {
		t.Errorf("%+v, %v", answer, err)
	}
}
