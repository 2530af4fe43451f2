package api_test

import (
	"context"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAFileIsOnlyDistributedAfterItsCheckAndByADispatcher(t *testing.T) {
	got := make(chan notify.Received, 8)
	h := apitest.New(t, apitest.Options{Warnings: func(_ context.Context, r notify.Received) (notify.Taken, error) {
		got <- r
		return notify.Taken{ID: state.NoticeID(r.Warning)}, nil
	}})
	h.Do(command.ContactSet, state.Contact{Unit: bobUnit, Mobiles: []string{"13900000002"}})
	tokens := map[string]string{"dora": login(t, h, "dora").Token(), "alice": login(t, h, "alice").Token()}
	file := string(must[[]byte](t)(os.ReadFile("../../fusion/warning/capxml/testdata/cap.xml")))
	for _, c := range []struct {
		user, request, body, want string
		received                  int
	}{
		{"alice", "POST /warnings/import", file, "right_missing", 0},
		{"dora", "POST /warnings/import", "<html/>", "warning_format", 0},
		{"dora", "POST /warnings/import", strings.Replace(file, "Actual", "Draft", 1), `"ignored"`, 0},
		{"dora", "POST /warnings/import?check=1", strings.Replace(file, "Actual", "Exercise", 1), "【演练】台风红色预警", 0},
		{"dora", "POST /warnings/import", file, `"taken"`, 1},
		{"dora", "GET /contacts/12002", "", "13900000002", 1},
		{"alice", "GET /contacts/12002", "", "right_missing", 1},
		{"alice", "GET /divisions", "", "right_missing", 1},
	} {
		method, path, _ := strings.Cut(c.request, " ")
		r := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), method, h.URL+"/api/v1"+path, strings.NewReader(c.body)))
		r.Header.Set("Authorization", "Bearer "+tokens[c.user])
		if _, body := doRequest(t, h, r); !strings.Contains(body, c.want) || len(got) != c.received {
			t.Fatalf("%s by %s: %s, and %d received", c.request, c.user, body, len(got))
		}
	}
	if r := <-got; r.By != "dora" || string(r.Warning.Original.Data) != file {
		t.Errorf("handed in by %q, with %d octets of the original", r.By, len(r.Warning.Original.Data))
	}
}
