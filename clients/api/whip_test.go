package api_test

import (
	"context"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/peer"
)

// GStreamer sends pictures by WHIP, and another GStreamer watches them by WHEP.
func TestGStreamerSendsByWHIPAndWatchesByWHEP(t *testing.T) {
	needs.GStreamer(t, "GstWebRTC", "webrtcbin", "nicesrc", "x264enc", "avdec_h264", "rtph264pay", "opusenc")
	media := newVideoServer(t)
	h := apitest.New(t, apitest.Options{Pictures: media.open})
	alice, bob := login(t, h, "alice"), login(t, h, "bob")
	ctx, cancel := context.WithTimeout(t.Context(), 40*time.Second)
	defer cancel()
	sent := make(chan peer.Outsider, 1)
	running, stop := context.WithCancel(ctx)
	defer stop()
	go func() {
		sender, err := peer.RunOutsider(ctx, running, "whip", h.URL+"/api/v1/whip?name=ball&groups=11001&kind=drone",
			alice.Token())
		if err != nil {
			sender.Error += err.Error()
		}
		sent <- sender
	}()
	var list []wire.VideoSource
	for len(list) == 0 || !list[0].Online {
		list = must[[]wire.VideoSource](t)(bob.VideoSources(ctx))
		select {
		case sender := <-sent:
			t.Fatalf("sender: %+v, %+v", sender, media.Stats())
		case <-time.After(20 * time.Millisecond):
		}
	}
	if list[0].Name != "ball" || list[0].Kind != "drone" || list[0].Codec != "h264" || !slices.Contains(list[0].Powers, "sounds") {
		t.Errorf("%+v", list[0])
	}
	viewer, err := peer.RunOutsider(ctx, running, "whep", h.URL+"/api/v1/whep/"+list[0].ID.String(), bob.Token())
	if err != nil || viewer.Pictures == 0 || viewer.Width != 320 || viewer.Heard < 500 || viewer.Offer != http.StatusCreated ||
		viewer.End != http.StatusOK {
		t.Errorf("viewer: %+v, %v; %+v; %+v", viewer, err, media.Stats(), h.Video.Stats())
	}
	stop()
	sender := <-sent
	if sender.Pictures == 0 || sender.Offer != http.StatusCreated || sender.End != http.StatusOK {
		t.Errorf("sender: %+v", sender)
	}
	t.Logf("sent %+v, seen %+v", sender, viewer)
	if len(h.Video.List()) != 0 {
		t.Errorf("%+v is still there", h.Video.List())
	}
}

func TestWHIPTakesOffersAndNothingElse(t *testing.T) {
	h := apitest.New(t, apitest.Options{Pictures: newVideoServer(t).open})
	alice := login(t, h, "alice")
	post := func(path, kind, body string) (int, string) {
		t.Helper()
		r := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), http.MethodPost, h.URL+"/api/v1"+path, strings.NewReader(body)))
		r.Header.Set("Content-Type", kind)
		r.Header.Set("Authorization", "Bearer "+alice.Token())
		res := must[*http.Response](t)(h.Client.Do(r))
		defer func() { _ = res.Body.Close() }()
		text := must[[]byte](t)(io.ReadAll(res.Body))
		return res.StatusCode, string(text)
	}
	for _, q := range []struct{ path, kind, reason string }{
		{"/whip", "application/json", "bad_offer"},
		{"/whip", "application/sdp", "bad_sdp"},
		{"/whip?groups=11002", "application/sdp", "not_a_member"},
		{"/whip?groups=x", "application/sdp", "bad_query"},
		{"/whip?kind=x", "application/sdp", "bad_query"},
		{"/whep/" + sdk.NewID().String(), "application/sdp", "source_unknown"},
	} {
		if code, text := post(q.path, q.kind, "v=0\r\n"); code < 400 || !strings.Contains(text, q.reason) {
			t.Errorf("%s: %d %s", q.path, code, text)
		}
	}
	for range 500 { // refused offers are cleaned up a moment later
		if len(h.Video.List()) == 0 {
			return
		}
		<-time.After(10 * time.Millisecond)
	}
	t.Errorf("left: %+v", h.Video.List())
}
