package field

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"log/slog"
	"sync"
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/pictures"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/webrtc"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/peer"
)

// fakeViewer joins the packets that it gets into pictures.
type fakeViewer struct {
	joiner *frame.Joiner
	seen   chan frame.Picture
}

func (e *fakeViewer) Outlet() video.Outlet         { return e }
func (e *fakeViewer) Begin(video.Info) (int, bool) { return 0, true }
func (e *fakeViewer) Show(int, video.Shown)        {}
func (e *fakeViewer) End(int, string)              {}
func (e *fakeViewer) Deliver(p *video.Packet, to []video.Target) {
	c := *p
	c.Seq, c.Time = to[0].Seq, to[0].Time
	if pic, ok := e.joiner.Push(&c); ok {
		select {
		case e.seen <- pic:
		default:
		}
	}
}

// The command runs ffmpeg. It films once somebody watches, and its pictures arrive complete.
func TestACommandIsACamera(t *testing.T) {
	needs.Programs(t, "ffmpeg")
	server, err := webrtc.New(webrtc.Config{Listen: "127.0.0.1:0"})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { _ = server.Run(ctx) })
	t.Cleanup(func() {
		cancel()
		running.Wait()
	})
	h := apitest.New(t, apitest.Options{Pictures: func(ctx context.Context, q webrtc.VideoOffer, events webrtc.VideoEvents) (pictures.Session, string, error) {
		return server.OpenVideo(ctx, q, events)
	}})
	roots := x509.NewCertPool()
	roots.AddCert(h.Certificate)
	c := newCamera(CameraConfig{Most: 300_000, Log: slog.New(slog.DiscardHandler), Command: []string{"ffmpeg", "-loglevel", "error", "-re", "-f", "lavfi", "-i", "testsrc=size=320x180:rate=10", "-c:v", "libx264", "-preset", "ultrafast",
		"-tune", "zerolatency", "-pix_fmt", "yuv420p", "-b:v", "{bitrate}", "-g", "10", "-f", "h264", "-"}})
	running.Go(func() { c.run(ctx) })
	trust := &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS13}
	client := sdk.New(h.URL, sdk.Options{TLS: trust, Dial: peer.DialPatiently})
	if _, err := client.Login(t.Context(), "alice", apitest.Password, ""); err != nil {
		t.Fatal(err)
	}
	s, err := client.Open(t.Context(), -1, sdk.Handler{VideoRate: c.setWantedRate})
	if err != nil {
		t.Fatal(err)
	}
	talk := &Talk{cfg: TalkConfig{Groups: func() ([]state.Group, error) { return []state.Group{{Number: 11001}}, nil }}}
	if err := c.attach(t.Context(), s, talk); err != nil {
		t.Fatal(err)
	}
	changed := make(chan struct{}, 1)
	defer h.Video.Subscribe(func() {
		select {
		case changed <- struct{}{}:
		default:
		}
	})()
	var source fusion.ID
	for {
		if list := h.Video.List(); len(list) == 1 && list[0].Online {
			source = list[0].ID
			break
		}
		<-changed
	}
	e := &fakeViewer{joiner: frame.NewJoiner(video.H264), seen: make(chan frame.Picture, 100)}
	view, err := h.Video.Watch(source, e)
	if err != nil {
		t.Fatal(err)
	}
	defer view.Close()
	for keyFrames, pictures := 0, 0; keyFrames < 2 || pictures < 10; pictures++ {
		if pic := <-e.seen; pic.Key {
			keyFrames++
		}
	}
}
