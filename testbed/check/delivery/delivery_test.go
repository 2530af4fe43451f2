package delivery

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/peer"
)

func TestLedgerSurvivesAnIncompleteLine(t *testing.T) {
	path := filepath.Join(t.TempDir(), "ledger")
	l, err := Open(path)
	if err != nil {
		t.Fatal(err)
	}
	for _, id := range []string{"a", "b", "a"} {
		if err := l.Acknowledged(Entry{Message, id, "text", 1}); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := l.file.WriteString(`{"kind":"mess`); err != nil {
		t.Fatal(err)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	if l, err = Open(path); err != nil {
		t.Fatal(err)
	}
	if err := l.Acknowledged(Entry{Message, "c", "text", 1}); err != nil {
		t.Fatal(err)
	}
	if raw, err := os.ReadFile(path); err != nil || strings.Count(string(raw), "\n") != 3 || l.Count(Message) != 3 {
		t.Errorf("%d entries, %q, %v", l.Count(Message), raw, err)
	}
}

// fakeServer stores messages, and loses all files. Tests delete and duplicate some messages.
type fakeServer struct {
	mu        sync.Mutex
	messages  []state.Message
	failEvery int // every n-th message is stored, but not acknowledged
	posts     int
}

func (b *fakeServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	b.mu.Lock()
	defer b.mu.Unlock()
	answer := func(v any) { _ = json.NewEncoder(w).Encode(v) }
	switch path := strings.TrimPrefix(r.URL.Path, "/api/v1"); {
	case path == "/login":
		answer(wire.LoginReply{Token: "t"})
	case path == "/messages" && r.Method == http.MethodPost:
		b.post(w, r, answer)
	case path == "/messages":
		answer(map[string]any{"items": b.messages})
	case path == "/uploads" || strings.HasPrefix(path, "/uploads/"):
		answer(wire.Upload{ID: fusion.ID{1}, Done: true, File: &state.Attachment{Hash: "x"}})
	case strings.HasPrefix(path, "/files/"):
		w.WriteHeader(http.StatusNotFound)
	default:
		answer(map[string]any{"items": []any{}})
	}
}

func (b *fakeServer) post(w http.ResponseWriter, r *http.Request, answer func(any)) {
	var m wire.MessageRequest
	if err := json.NewDecoder(r.Body).Decode(&m); err != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	id, _ := fusion.ParseID(r.Header.Get("Idempotency-Key"))
	stored := state.Message{ID: id, Text: m.Text}
	known := false
	for _, x := range b.messages {
		known = known || x.ID == id
	}
	if !known {
		b.messages = append(b.messages, stored)
	}
	if b.posts++; b.failEvery > 0 && b.posts%b.failEvery == 0 {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	answer(stored)
}

func TestAuditFindsLossesAndDuplicates(t *testing.T) {
	b := &fakeServer{failEvery: 3}
	server := httptest.NewTLSServer(b)
	defer server.Close()
	l, m := New(), wire.MessageRequest{To: []fusion.Number{10001}}
	api := peer.NewAPI(server.Listener.Addr().String(), server.Certificate())
	at := func() *peer.API { return api }
	for range 20 {
		if _, err := l.Send(t.Context(), m, at); err != nil {
			t.Fatal(err)
		}
	}
	audit := func() Audit {
		a, err := l.Audit(t.Context(), api, Scope{})
		if err != nil {
			t.Fatal(err)
		}
		return a
	}
	if a := audit(); l.Count(Message) != 20 || len(a.Lost)+len(a.Twice) != 0 || l.Repeats.Load() == 0 {
		t.Fatalf("%+v after %d repeats", a, l.Repeats.Load())
	}
	b.messages = append(b.messages[1:], b.messages[5])
	if a := audit(); len(a.Lost) != 1 || len(a.Twice) != 1 {
		t.Errorf("audit is %+v, want one lost and one duplicated message", a)
	}
	if _, err := l.SendFile(t.Context(), m, "drill.bin", []byte("x"), at); err != nil {
		t.Fatal(err)
	}
	if a := audit(); len(a.Lost) != 2 || a.Count(File) != 1 {
		t.Errorf("audit is %+v, want the lost message and the lost file", a)
	}
}
