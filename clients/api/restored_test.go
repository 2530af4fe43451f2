package api_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/gorilla/websocket"

	"github.com/guantong-net/guantong/clients/internal/apitest"
)

func TestAPageDoesNotResumeTheEventsOfAnotherIncarnation(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	d := websocket.Dialer{TLSClientConfig: h.Client.Transport.(*http.Transport).TLSClientConfig}
	ws, _, err := d.DialContext(t.Context(), "wss"+strings.TrimPrefix(h.URL, "https")+"/api/v1/ws",
		http.Header{"Authorization": {"Bearer " + login(t, h, "alice").Token()}})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = ws.Close() }()
	var answer struct{ Error struct{ Reason string } }
	hello := map[string]any{"t": "hello", "client": "guantong-page", "after": 1, "incarnation": 7 << 32}
	if err := errors.Join(ws.WriteJSON(hello), ws.ReadJSON(&answer)); err != nil || answer.Error.Reason != "events_ahead" {
		t.Errorf("%+v, %v", answer, err)
	}
}
