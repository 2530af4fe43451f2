package api_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/journal"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/recorder"
)

// fakeNodes implements api.Others. Node "one" is a test server that has the source; "two" can't be reached.
type fakeNodes struct {
	to     *apitest.House
	source fusion.ID
}

func (r *fakeNodes) Names() []string { return []string{"one", "two"} }
func (r *fakeNodes) Has(id fusion.ID) string {
	if id == r.source {
		return "one"
	}
	return ""
}

func (r *fakeNodes) Ask(node string, q *http.Request) (*http.Response, error) {
	if node != "one" {
		return nil, errors.New("it is away")
	}
	if q.Body == nil {
		q.Body = http.NoBody
	}
	w := httptest.NewRecorder()
	r.to.API.ForNodes().ServeHTTP(w, q)
	return w.Result(), nil
}

// TestWhatOnlyAnotherNodeHasIsServed asks one node for another node's recordings and camera.
func TestWhatOnlyAnotherNodeHasIsServed(t *testing.T) {
	sw, id := video.New(video.Deps{}), fusion.ID{7}
	r, began := recorderWithClip(t, sw, id)
	a := apitest.New(t, apitest.Options{Recordings: r})
	camera := &fakeCamera{}
	must[*video.Source](t)(a.Video.Add(video.Info{ID: id, Name: "坝顶", Groups: []fusion.Number{group1},
		Powers: video.Steers | video.Records, Online: true}, camera))
	b := apitest.New(t, apitest.Options{Beside: a, Others: &fakeNodes{a, id},
		Recordings: must[*recorder.Recorder](t)(recorder.Open(recorder.Config{Dir: t.TempDir(), Switch: sw}))})
	must[*video.Source](t)(b.Video.Add(video.Info{ID: id, Name: "坝顶", Groups: []fusion.Number{group1}, Online: true},
		&fakeCamera{}))
	request := func(user, method, path, body string, header ...string) (*http.Response, string) {
		t.Helper()
		req := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), method, b.URL+"/api/v1/video"+path, strings.NewReader(body)))
		req.Header.Set("Authorization", "Bearer "+login(t, b, user).Token())
		if len(header) == 2 {
			req.Header.Set(header[0], header[1])
		}
		res := must[*http.Response](t)(b.Client.Do(req))
		defer func() { _ = res.Body.Close() }()
		return res, string(must[[]byte](t)(io.ReadAll(res.Body)))
	}
	var list wire.VideoRecordings
	if _, body := request("alice", "GET", "/recordings", ""); json.Unmarshal([]byte(body), &list) != nil ||
		len(list.Items) != 1 || list.Items[0].Node != "one" || !slices.Equal(list.Unreached, []string{"two"}) {
		t.Fatalf("alice sees %s", body)
	}
	if _, body := request("carol", "GET", "/recordings", ""); strings.Contains(body, "坝顶") {
		t.Errorf("carol, of another group, sees %s", body)
	}
	file := fmt.Sprintf("/recordings/%s/file?node=one", id)
	res, whole := request("alice", "GET", file, "")
	if res.StatusCode != http.StatusOK || res.Header.Get("Content-Type") != "video/mp4" || len(whole) < 3000 {
		t.Fatalf("%s of %s: %d octets", res.Status, res.Request.URL, len(whole))
	}
	path := strings.TrimPrefix(res.Request.URL.RequestURI(), "/api/v1/video")
	if res, part := request("alice", "GET", path, "", "Range", "bytes=1000-1999"); res.StatusCode != http.StatusPartialContent ||
		part != whole[1000:2000] {
		t.Errorf("a part: %s, %d octets", res.Status, len(part))
	}
	keep := fmt.Sprintf(`{"from":%d,"to":%d,"keep":true}`, began.UnixMilli(), began.UnixMilli()+1000)
	if res, body := request("dora", "POST", fmt.Sprintf("/recordings/%s/keep?node=one", id),
		keep); res.StatusCode != http.StatusNoContent || !r.Spans(id, began, began.Add(time.Hour))[0].Kept {
		t.Errorf("dora keeps it: %s %s", res.Status, body)
	}
	for _, q := range []struct {
		user, method, path string
		status             int
	}{
		{"dora", "GET", "/sources/" + id.String() + "/presets", http.StatusOK},
		{"dora", "GET", fmt.Sprintf("/sources/%s/recordings?from=%d&to=%d", id, began.UnixMilli(), began.UnixMilli()+1000), http.StatusOK},
		{"alice", "GET", "/sources/" + id.String() + "/presets", http.StatusForbidden},
		{"alice", "GET", fmt.Sprintf("/recordings/%s/file?node=two", id), http.StatusServiceUnavailable},
		{"alice", "GET", fmt.Sprintf("/recordings/%s/file?node=three", id), http.StatusNotFound},
		{"alice", "GET", fmt.Sprintf("/recordings/%s/file", id), http.StatusNotFound},
	} {
		if res, body := request(q.user, q.method, q.path, ""); res.StatusCode != q.status {
			t.Errorf("%s %s: %s %s", q.user, q.path, res.Status, body)
		}
	}
	w := httptest.NewRecorder() // other paths aren't answered
	a.API.ForNodes().ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/api/v1/users", nil))
	if w.Code != http.StatusNotFound {
		t.Errorf("ForNodes serves /users with status %d, want 404", w.Code)
	}
}

// fileListJournal exports only the names of the additional files, and what is missing.
type fileListJournal struct{ api.Journal }

func (fileListJournal) Export(_ context.Context, w io.Writer, set journal.ExportSet) error {
	for _, f := range set.More {
		if _, err := fmt.Fprintln(w, f.Name); err != nil {
			return err
		}
	}
	_, err := fmt.Fprintln(w, "missing", set.Missing)
	return err
}

// TestAnExportNamesTheNodesWhosePicturesItLacks exports pictures while a node can't be reached.
func TestAnExportNamesTheNodesWhosePicturesItLacks(t *testing.T) {
	sw, id := video.New(video.Deps{}), fusion.ID{7}
	r, began := recorderWithClip(t, sw, id)
	a := apitest.New(t, apitest.Options{Recordings: r})
	b := apitest.New(t, apitest.Options{Beside: a, Others: &fakeNodes{a, id}, Journal: fileListJournal{}})
	req := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), http.MethodGet, fmt.Sprintf("%s/api/v1/export?from=%d&to=%d&video=true", b.URL, began.UnixMilli(), began.UnixMilli()+10_000), nil))
	req.Header.Set("Authorization", "Bearer "+login(t, b, "dora").Token())
	res := must[*http.Response](t)(b.Client.Do(req))
	defer func() { _ = res.Body.Close() }()
	if body := string(must[[]byte](t)(io.ReadAll(res.Body))); !strings.Contains(body, "坝顶@one.mp4") || !strings.Contains(body, "missing [video@two]") {
		t.Errorf("%s %s", res.Status, body)
	}
}

// manySpans is a recorder whose source was recorded very often.
type manySpans struct {
	*recorder.Recorder
	began time.Time
	spans int
}

func (a manySpans) Spans(id fusion.ID, _, _ time.Time) (list []recorder.Span) {
	for i := range a.spans {
		at := a.began.Add(time.Duration(i) * time.Second)
		list = append(list, recorder.Span{Source: id, From: at, To: at.Add(time.Second / 2)})
	}
	return list
}

// TestAnExportHasAllPicturesOfAnotherNode exports more recordings than a node lists at once.
func TestAnExportHasAllPicturesOfAnotherNode(t *testing.T) {
	const spans = 11_000
	sw, id := video.New(video.Deps{}), fusion.ID{7}
	r, began := recorderWithClip(t, sw, id)
	a := apitest.New(t, apitest.Options{Recordings: manySpans{r, began, spans}})
	b := apitest.New(t, apitest.Options{Beside: a, Others: &fakeNodes{a, id}, Journal: fileListJournal{}})
	req := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), http.MethodGet, fmt.Sprintf("%s/api/v1/export?from=%d&to=%d&video=true", b.URL, began.UnixMilli(), began.UnixMilli()+spans*1000), nil))
	req.Header.Set("Authorization", "Bearer "+login(t, b, "dora").Token())
	res := must[*http.Response](t)(b.Client.Do(req))
	defer func() { _ = res.Body.Close() }()
	if n := strings.Count(string(must[[]byte](t)(io.ReadAll(res.Body))), "坝顶@one.mp4"); n != spans {
		t.Errorf("%d of %d recordings are exported", n, spans)
	}
}
