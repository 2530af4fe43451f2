package api_test

import (
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/pictures"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/sdk/media"
	"github.com/guantong-net/guantong/clients/webrtc"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/peer"
)

//go:embed testdata/video.html
var videoPage []byte

//go:embed testdata/video.js
var videoScript []byte

// serveVideoPage serves the page that stands in for the console.
func serveVideoPage(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/video.js" {
		w.Header().Set("Content-Type", "text/javascript")
		_, _ = w.Write(videoScript)
		return
	}
	w.Header().Set("Content-Type", "text/html")
	_, _ = w.Write(videoPage)
}

// videoServer is the media server for pictures.
type videoServer struct{ *webrtc.Server }

func (w videoServer) open(ctx context.Context, q webrtc.VideoOffer, events webrtc.VideoEvents) (pictures.Session, string, error) {
	return w.OpenVideo(ctx, q, events)
}

// newVideoServer runs such a media server until the test ends.
func newVideoServer(t *testing.T) videoServer {
	t.Helper()
	s, err := webrtc.New(webrtc.Config{Listen: "[::]:0"})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- s.Run(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	return videoServer{s}
}

type inbound struct {
	Mid, Codec                                         string
	Width, Frames, Packets, Lost, Nacks, Plis, Freezes int
}

type pageStats struct {
	State string
	In    []inbound
	Out   []struct {
		Rid, Codec, Encoder string
		Width, Frames       int
	}
	Rates    map[string]uint64
	Notices  []any
	Estimate float64
}

// One page films and another watches, first in the small size and then in the large one.
func TestOnePageFilmsAndAnotherWatches(t *testing.T) {
	needs.Browser(t)
	media := newVideoServer(t)
	h := apitest.New(t, apitest.Options{Pictures: media.open, Console: http.HandlerFunc(serveVideoPage)})
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	b, err := peer.StartChromium(ctx, peer.ChromiumConfig{Dir: t.TempDir(), Microphone: speech.Sound{Rate: 48000, Samples: make([]float64, 480)}, Trust: h.Certificate})
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	if err := b.Open(ctx, h.URL); err != nil {
		t.Fatal(err)
	}
	run := func(script string) string {
		t.Helper()
		out, err := peer.Eval[string](ctx, b, "(async () => { "+script+" })()")
		if err != nil {
			t.Fatalf("%v\n%+v", err, media.Stats())
		}
		return out
	}
	stats := func(who string) (st pageStats) {
		t.Helper()
		text := run("return JSON.stringify(await " + who + ".stats())")
		if err := json.Unmarshal([]byte(text), &st); err != nil {
			t.Fatalf("%v: %s", err, text)
		}
		return st
	}
	waitFor := func(what, who string, ok func(pageStats) bool) pageStats {
		t.Helper()
		for {
			st := stats(who)
			if ok(st) {
				return st
			}
			if end, _ := ctx.Deadline(); time.Until(end) < 2*time.Second {
				t.Fatalf("not in time: %s; %+v\n%+v\n%+v", what, st, stats("bob"), media.Stats())
			}
			run("await sleep(50); return ''")
		}
	}
	run(fmt.Sprintf(`window.bob = new Client(); await bob.open('bob', %q, 0, scene(960, 540, 10)); return ''`, apitest.Password))
	source := run(`return (await bob.ask({ t: 'film', what: 'camera', groups: [11001] })).source`)
	run(fmt.Sprintf(`window.alice = new Client(); await alice.open('alice', %q, 2); return ''`, apitest.Password))
	for l := h.Video.List(); !l[0].Online || l[0].Codec != video.H264; l = h.Video.List() {
		run("await sleep(10); return ''")
	}
	run(fmt.Sprintf(`window.began = performance.now(); await alice.ask({ t: 'watch', slot: 1, source: %q, layer: 0 }); return ''`, source))
	small := waitFor("small pictures", "alice", func(s pageStats) bool { return len(s.In) > 0 && busiestSlot(s).Frames > 10 })
	first := run(`return String(alice.first[1] - began)`)
	run(fmt.Sprintf(`await alice.ask({ t: 'watch', slot: 1, source: %q, layer: 2 }); return ''`, source))
	large := waitFor("large pictures", "alice", func(s pageStats) bool { return busiestSlot(s).Width == 960 })
	t.Logf("first picture after %s ms; small %+v; large %+v; camera %+v", first, busiestSlot(small),
		busiestSlot(large), stats("bob"))
	if busiestSlot(small).Codec != "video/H264" || busiestSlot(small).Width != 240 {
		t.Errorf("%+v", small)
	}
}

// busiestSlot gives the slot that received the most packets.
func busiestSlot(s pageStats) (best inbound) {
	for _, i := range s.In {
		if i.Packets > best.Packets {
			best = i
		}
	}
	return best
}

// cameraClient makes a client with a camera and no page.
func cameraClient(t *testing.T, h *apitest.House, user string, handler sdk.Handler) (*sdk.Session, *media.Video) {
	t.Helper()
	s := must[*sdk.Session](t)(login(t, h, user).Open(t.Context(), newEventsOnly, handler))
	return s, must[*media.Video](t)(media.DialVideo(t.Context(), media.VideoConfig{Layers: 1}, s.OfferVideo))
}

// Dispatchers may watch everything. Everybody else may watch what is for one of their groups, while they are
// members.
func TestWhoMayWatchWhat(t *testing.T) {
	h := apitest.New(t, apitest.Options{Pictures: newVideoServer(t).open})
	rates := make(chan sdk.VideoRate, 100)
	alice, camera := cameraClient(t, h, "alice", sdk.Handler{VideoRate: func(r sdk.VideoRate) { rates <- r }})
	defer func() { _ = camera.Close() }()
	source := must[fusion.ID](t)(alice.Film(t.Context(), "camera", group1))
	_, err := alice.Film(t.Context(), "screen", group2)
	wantReason(t, err, "not_a_member")
	for user, sees := range map[string]bool{"alice": true, "bob": true, "carol": false, "dora": true, "dave": false} {
		if list := must[[]wire.VideoSource](t)(login(t, h, user).VideoSources(t.Context())); (len(list) == 1 && list[0].ID == source) != sees {
			t.Errorf("%s sees %+v", user, list)
		}
	}
	carol := must[*sdk.Session](t)(login(t, h, "carol").Open(t.Context(), newEventsOnly, sdk.Handler{}))
	wantReason(t, carol.Watch(t.Context(), 0, source, 0), "source_unknown")

	slots, packets := make(chan wire.VideoSlot, 100), make(chan video.Packet, 100)
	bob := must[*sdk.Session](t)(login(t, h, "bob").Open(t.Context(), newEventsOnly,
		sdk.Handler{VideoSlot: func(v wire.VideoSlot) { slots <- v }}))
	if err := bob.Watch(t.Context(), 3, source, 0); err != nil { // shown as soon as there is a media session
		t.Fatal(err)
	}
	wall := must[*media.Video](t)(media.DialVideo(t.Context(), media.VideoConfig{Screens: 4, Receive: func(slot int, p *video.Packet) {
		select {
		case packets <- video.Packet{Layer: uint8(slot), Seq: p.Seq}: // Layer carries the slot here
		default:
		}
	}}, bob.OfferVideo))
	defer func() { _ = wall.Close() }()
	if r := <-rates; r.What != "camera" || r.Layer != 0 || r.BPS == 0 {
		t.Errorf("%+v", r)
	}
	if err := camera.Send(&video.Packet{Marker: true, Payload: []byte{0x65, 1, 2, 3}}); err != nil { // an H.264 key frame
		t.Fatal(err)
	}
	if p := <-packets; p.Layer != 3 {
		t.Errorf("a picture on slot %d", p.Layer)
	}
	// bob loses the picture when he leaves the group.
	h.Do(command.MemberDelete, state.Member{Group: group1, Unit: bobUnit})
	for v := range slots { // the source may be reported offline until the camera's client is connected
		if v.Why == "not_allowed" {
			if v.Slot != 3 || !v.Source.IsZero() {
				t.Errorf("%+v", v)
			}
			break
		}
	}
}

// A user may remove a group from its picture while that group watches.
func TestAPictureIsGoneWhereItIsNoMoreFor(t *testing.T) {
	h := apitest.New(t, apitest.Options{Pictures: newVideoServer(t).open})
	alice, camera := cameraClient(t, h, "alice", sdk.Handler{})
	defer func() { _ = camera.Close() }()
	source := must[fusion.ID](t)(alice.Film(t.Context(), "camera", group1))
	slots := make(chan wire.VideoSlot, 100)
	bob := must[*sdk.Session](t)(login(t, h, "bob").Open(t.Context(), newEventsOnly,
		sdk.Handler{VideoSlot: func(v wire.VideoSlot) { slots <- v }}))
	wall := must[*media.Video](t)(media.DialVideo(t.Context(), media.VideoConfig{Screens: 1}, bob.OfferVideo))
	defer func() { _ = wall.Close() }()
	if err := bob.Watch(t.Context(), 0, source, 0); err != nil {
		t.Fatal(err)
	}
	must[fusion.ID](t)(alice.Film(t.Context(), "camera"))
	for {
		select {
		case v := <-slots:
			if v.Why == "not_allowed" {
				return
			}
		case <-time.After(10 * time.Second):
			t.Fatal("bob still sees the picture")
		}
	}
}

// A camera disappears with its client. If only its network has changed, its viewers see it again.
func TestACameraComesBackToItsViewers(t *testing.T) {
	h := apitest.New(t, apitest.Options{Pictures: newVideoServer(t).open})
	alice, camera := cameraClient(t, h, "alice", sdk.Handler{})
	source := must[fusion.ID](t)(alice.Film(t.Context(), "camera", group1))
	slots := make(chan wire.VideoSlot, 100)
	bob := must[*sdk.Session](t)(login(t, h, "bob").Open(t.Context(), newEventsOnly,
		sdk.Handler{VideoSlot: func(v wire.VideoSlot) { slots <- v }}))
	wall := must[*media.Video](t)(media.DialVideo(t.Context(), media.VideoConfig{Screens: 1}, bob.OfferVideo))
	defer func() { _ = wall.Close() }()
	if err := bob.Watch(t.Context(), 0, source, 0); err != nil {
		t.Fatal(err)
	}
	await := func(what string, ok func(wire.VideoSlot) bool) {
		t.Helper()
		for {
			select {
			case v := <-slots:
				if ok(v) {
					return
				}
			case <-time.After(10 * time.Second):
				t.Fatalf("not told: %s", what)
			}
		}
	}
	await("it is shown", func(v wire.VideoSlot) bool { return v.Source == source })
	if err := camera.Close(); err != nil {
		t.Fatal(err)
	}
	await("it is away", func(v wire.VideoSlot) bool { return v.Source.IsZero() && v.Why == "offline" })
	camera = must[*media.Video](t)(media.DialVideo(t.Context(), media.VideoConfig{Layers: 1}, alice.OfferVideo))
	defer func() { _ = camera.Close() }()
	await("it is back", func(v wire.VideoSlot) bool { return v.Source == source })
	_ = alice.Close()
	await("it is gone", func(v wire.VideoSlot) bool { return v.Source.IsZero() && v.Why != "" })
}

// slowSession delays the news that a source has ended, until the test calls the function from ends.
type slowSession struct {
	pictures.Session
	ends chan func()
}

func (s slowSession) Screen(slot int, v webrtc.Viewer) *webrtc.Screen {
	return s.Session.Screen(slot, slowViewer{v, s.ends})
}

type slowViewer struct {
	webrtc.Viewer
	ends chan func()
}

func (v slowViewer) End(reason string) { v.ends <- func() { v.Viewer.End(reason) } }

// A source that was away for a moment is shown again, though its return was noticed before its end.
func TestASourceThatIsBackAtOnceIsShownAgain(t *testing.T) {
	ends := make(chan func(), 10)
	server := newVideoServer(t)
	h := apitest.New(t, apitest.Options{Pictures: func(ctx context.Context, q webrtc.VideoOffer, events webrtc.VideoEvents) (pictures.Session, string, error) {
		s, answer, err := server.open(ctx, q, events)
		return slowSession{s, ends}, answer, err
	}})
	info := video.Info{ID: fusion.ID{7}, Name: "坝顶", Codec: video.H264, Groups: []fusion.Number{group1}, Online: true}
	src := must[*video.Source](t)(h.Video.Add(info, &fakeCamera{}))
	slots := make(chan wire.VideoSlot, 100)
	bob := must[*sdk.Session](t)(login(t, h, "bob").Open(t.Context(), newEventsOnly,
		sdk.Handler{VideoSlot: func(v wire.VideoSlot) { slots <- v }}))
	wall := must[*media.Video](t)(media.DialVideo(t.Context(), media.VideoConfig{Screens: 1}, bob.OfferVideo))
	defer func() { _ = wall.Close() }()
	if err := bob.Watch(t.Context(), 0, info.ID, 0); err != nil {
		t.Fatal(err)
	}
	await := func(shown bool) {
		t.Helper()
		for {
			select {
			case v := <-slots:
				if v.Source.IsZero() != shown {
					return
				}
			case <-time.After(10 * time.Second):
				t.Fatalf("timed out waiting for shown = %t", shown)
			}
		}
	}
	await(true)
	away := info
	away.Online = false
	src.Change(away)
	src.Change(info)
	wantReason(t, bob.Watch(t.Context(), 0, fusion.ID{8}, 0), "source_unknown") // by now the return has been noticed
	(<-ends)()
	await(false)
	await(true)
}
