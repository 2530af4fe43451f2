package server

import (
	"crypto/rand"
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cmd/internal/controlapi"
	"github.com/guantong-net/guantong/fusion/state"
)

func TestASmallStickGetsTheSOSAndTheTextsAndNamesWhatIsLeft(t *testing.T) {
	t.Parallel()
	a := newRealSite(t)
	nodeA := a.StartFirstNodeWith("")
	b := newOtherSite(a, "7", "")
	nodeB := b.Nodes[0]
	a.Command(nodeA, "site", "admit", b.Command(nodeB, "site", "card"), "wait")
	b.Command(nodeB, "site", "admit", a.Command(nodeA, "site", "card"), "wait")
	a.Command(nodeA, "site", "share", "10001", "7")
	var ids []string // of all that must arrive
	for range 3 {
		photo := make([]byte, 600<<10)
		_, _ = rand.Read(photo)
		attachment, err := upload(t.Context(), nodeA, photo)
		if err != nil {
			t.Fatal(err)
		}
		m, err := sendAttachment(t.Context(), nodeA, attachment)
		if err != nil {
			t.Fatal(err)
		}
		ids = append(ids, m.ID.String())
	}
	alert := callAPI[state.Alert](t, nodeA, http.MethodPost, "/alerts", wire.AlertRequest{Group: 10001})

	const room = 1 << 20
	file := filepath.Join(t.TempDir(), "out.gtc")
	summary, err := controlapi.At(nodeA.Data()).Request(t.Context(), "courier", "export-within", file, strconv.Itoa(room), "7")
	for _, want := range []string{"alerts 1, messages and orders 3", "left behind are 0 letters", "and 2 attachments",
		"all of it needs 18"} {
		if !strings.Contains(summary, want) {
			t.Errorf("%q lacks %q: %v", summary, want, err)
		}
	}
	if written, err := os.ReadFile(file); err != nil || len(written) > room {
		t.Errorf("%d octets are written: %v", len(written), err)
	}
	if got := b.Command(nodeB, "courier", "import", file); !strings.Contains(got, "1 attachments and recordings are whole") {
		t.Error(got)
	}
	shown := string(callAPI[json.RawMessage](t, nodeB, http.MethodGet, "/messages", nil)) +
		string(callAPI[json.RawMessage](t, nodeB, http.MethodGet, "/alerts", nil))
	for _, id := range append(ids, alert.ID.String()) {
		if !strings.Contains(shown, id) {
			t.Errorf("%s isn't in %s", id, shown)
		}
	}
	if got := a.Command(nodeA, "courier", "export", file, "7"); strings.Contains(got, "TOO SMALL") {
		t.Error(got)
	}
	if got := b.Command(nodeB, "courier", "import", file); !strings.Contains(got, "2 attachments and recordings are whole") {
		t.Error(got)
	}
}
