package api_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
	"github.com/guantong-net/guantong/fusion/video/recorder"
)

// recorderWithClip makes a recorder with half a minute of one source, which group 11001 may watch.
func recorderWithClip(t *testing.T, sw *video.Switch, id fusion.ID) (*recorder.Recorder, time.Time) {
	var clock atomic.Int64
	began := time.UnixMilli(1_700_000_000_000)
	clock.Store(began.UnixMilli())
	r := must[*recorder.Recorder](t)(recorder.Open(recorder.Config{Dir: t.TempDir(), Switch: sw, Now: func() time.Time { return time.UnixMilli(clock.Load()) }}))
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- r.Run(ctx) }()
	src := must[*video.Source](t)(sw.Add(video.Info{ID: id, Name: "坝顶", Codec: video.H264,
		Groups: []fusion.Number{group1}, Online: true}, &fakeCamera{}))
	if err := r.Record(id, true); err != nil {
		t.Fatal(err)
	}
	for recording := false; !recording; recording, _ = r.Recording(id) {
		time.Sleep(time.Millisecond)
	}
	pack := frame.NewPacker(video.H264)
	spsAndPPS := "\x00\x00\x00\x01\x67\x42\xc0\x28\xd9\x00\x78\x02\x27\xe5\x84\x00\x00\x03\x00\x04\x00\x00\x03\x00\xf0\x3c\x60\xc9\x20\x00\x00\x00\x01\x68\x01\x02\x03\x04"
	for i := range 300 {
		data := "\x00\x00\x00\x01\x41 not a key frame"
		if i%20 == 0 {
			data = spsAndPPS + "\x00\x00\x00\x01\x65 a key frame"
		}
		pack.Pack(0, frame.Picture{Time: uint32(i * 9000), Data: []byte(data)}, src.Push) // 100 ms at 90 kHz
		clock.Add(100)
	}
	cancel()
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	return r, began
}

// TestARecordingIsForThoseWhoMayWatch lists, plays and keeps a recording as different users.
func TestARecordingIsForThoseWhoMayWatch(t *testing.T) {
	sw, id := video.New(video.Deps{}), fusion.ID{7}
	r, began := recorderWithClip(t, sw, id)
	h := apitest.New(t, apitest.Options{Recordings: r})
	request := func(user, method, path, body string, header ...string) (*http.Response, string) {
		t.Helper()
		c := login(t, h, user)
		req := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), method, h.URL+"/api/v1/video"+path, strings.NewReader(body)))
		req.Header.Set("Authorization", "Bearer "+c.Token())
		if len(header) == 2 {
			req.Header.Set(header[0], header[1])
		}
		res := must[*http.Response](t)(h.Client.Do(req))
		defer func() { _ = res.Body.Close() }()
		return res, string(must[[]byte](t)(io.ReadAll(res.Body)))
	}
	var list struct{ Items []wire.VideoRecording }
	if _, body := request("alice", "GET", "/recordings", ""); json.Unmarshal([]byte(body), &list) != nil ||
		len(list.Items) != 1 || int64(list.Items[0].From) != began.UnixMilli() || list.Items[0].Name != "坝顶" {
		t.Fatalf("alice sees %s", body)
	}
	if _, body := request("carol", "GET", "/recordings", ""); strings.Contains(body, "坝顶") {
		t.Errorf("carol, of another group, sees %s", body)
	}
	file := fmt.Sprintf("/recordings/%s/file", id)
	if res, _ := request("carol", "GET", file, ""); res.StatusCode != http.StatusNotFound {
		t.Errorf("carol gets %s", res.Status)
	}
	res, whole := request("alice", "GET", file, "")
	if res.StatusCode != http.StatusOK || res.Header.Get("Content-Type") != "video/mp4" || !strings.Contains(res.Request.URL.RawQuery, "to=") || len(whole) < 3000 {
		t.Fatalf("%s of %s: %d octets", res.Status, res.Request.URL, len(whole))
	}
	path := strings.TrimPrefix(res.Request.URL.RequestURI(), "/api/v1/video")
	if res, part := request("dora", "GET", path, "", "Range", "bytes=1000-1999"); res.StatusCode != http.StatusPartialContent ||
		part != whole[1000:2000] {
		t.Errorf("a part: %s, %d octets", res.Status, len(part))
	}
	keep := fmt.Sprintf(`{"from":%d,"to":%d,"keep":true}`, began.UnixMilli(), began.UnixMilli()+1000)
	if res, body := request("alice", "POST", fmt.Sprintf("/recordings/%s/keep", id),
		keep); res.StatusCode != http.StatusForbidden {
		t.Errorf("alice keeps it: %s %s", res.Status, body)
	}
	if res, body := request("dora", "POST", fmt.Sprintf("/recordings/%s/keep", id),
		keep); res.StatusCode != http.StatusNoContent {
		t.Errorf("dora keeps it: %s %s", res.Status, body)
	}
	if s := r.Spans(id, began, began.Add(time.Hour)); len(s) != 1 || !s[0].Kept {
		t.Errorf("there are %+v", s)
	}
	if res, _ := request("dora", "DELETE", "/sources/"+id.String()+"/record", ""); res.StatusCode != http.StatusNoContent {
		t.Errorf("dora ends the recording: %s", res.Status)
	}
	if _, asked := r.Recording(id); asked {
		t.Error("recording is still requested after DELETE")
	}
	if res, _ := request("dora", "POST", "/sources/"+id.String()+"/record", ""); res.StatusCode != http.StatusNoContent {
		t.Errorf("dora has it recorded again: %s", res.Status)
	}
	if res, _ := request("dora", "POST", "/sources/"+fusion.ID{8}.String()+"/record", ""); res.StatusCode != http.StatusNotFound {
		t.Errorf("a source that does not exist is recorded: %s", res.Status)
	}
}

// TestAClipIsAskedForByThoseWhoMayWatch requests clips from a source of this site, and from a site that can't
// be reached.
func TestAClipIsAskedForByThoseWhoMayWatch(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	id := fusion.ID{7}
	must[*video.Source](t)(h.Video.Add(video.Info{ID: id, Name: "坝顶", Groups: []fusion.Number{group1}, Online: true},
		&fakeCamera{}))
	request := func(user string, source fusion.ID, body string) (r state.PictureRequest, status int) {
		t.Helper()
		req := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), "POST", fmt.Sprintf("%s/api/v1/video/sources/%s/fetch", h.URL, source), strings.NewReader(body)))
		req.Header.Set("Authorization", "Bearer "+login(t, h, user).Token())
		res := must[*http.Response](t)(h.Client.Do(req))
		defer func() { _ = res.Body.Close() }()
		_ = json.NewDecoder(res.Body).Decode(&r)
		return r, res.StatusCode
	}
	r, status := request("alice", id, `{"group":11001,"seconds":20,"text":"坝顶"}`)
	if status != http.StatusOK || r.State != state.PicturesAsked || r.Unit != aliceUnit || r.Site != 1 ||
		r.Precedence != fusion.Routine || r.At-r.From < 10_000 {
		t.Fatalf("%d %+v", status, r)
	}
	for name, x := range map[string]struct {
		user, body string
		source     fusion.ID
		status     int
	}{
		"of another group":              {"carol", `{"group":11002}`, id, http.StatusNotFound},
		"into a group that is not hers": {"alice", `{"group":11002}`, id, http.StatusForbidden},
		"too long":                      {"alice", `{"group":11001,"seconds":61}`, id, http.StatusBadRequest},
		"as a flash message":            {"dora", `{"group":11001,"precedence":"flash"}`, id, http.StatusForbidden},
		"of a site that shares nothing": {"alice", `{"group":11001,"site":2}`, fusion.ID{8}, http.StatusForbidden},
		"of nothing":                    {"alice", `{"group":11001}`, fusion.ID{8}, http.StatusNotFound},
	} {
		if r, status := request(x.user, x.source, x.body); status != x.status {
			t.Errorf("%s: %d %+v", name, status, r)
		}
	}
}

// TestADevicesRecordingIsFetched copies what a camera's own recorder has and this node's recordings lack.
func TestADevicesRecordingIsFetched(t *testing.T) {
	r, began := recorderWithClip(t, video.New(video.Deps{}), fusion.ID{7})
	h := apitest.New(t, apitest.Options{Recordings: r})
	d, id := &fakeCamera{}, fusion.ID{7}
	if _, err := h.Video.Add(video.Info{ID: id, Name: "坝顶", Online: true, Powers: video.Records,
		Groups: []fusion.Number{group1}}, d); err != nil {
		t.Fatal(err)
	}
	alice, dora := login(t, h, "alice"), login(t, h, "dora")
	at := func(seconds int64) state.Millis { return state.Millis(began.UnixMilli() + 1000*seconds) }
	got, err := dora.Download(t.Context(), id, wire.VideoClip{Name: "a", From: at(0), To: at(60)})
	if err != nil || got != (wire.VideoClip{Name: "a", From: at(30), To: at(60)}) || !d.replayed.Fetch ||
		d.replayed.From.UnixMilli() != int64(at(30)) {
		t.Errorf("%+v, %v; the device was asked for %+v", got, err, d.replayed)
	}
	_, err = dora.Download(t.Context(), id, wire.VideoClip{From: at(0), To: at(60)})
	wantReason(t, err, "fetch_running")
	_, err = dora.Download(t.Context(), id, wire.VideoClip{From: at(0), To: at(20)})
	wantReason(t, err, "recorded_already")
	_, err = dora.Download(t.Context(), id, wire.VideoClip{From: at(60), To: at(0)})
	wantReason(t, err, "bad_query")
	_, err = alice.Download(t.Context(), id, wire.VideoClip{From: at(0), To: at(60)})
	wantReason(t, err, "right_missing")
}
