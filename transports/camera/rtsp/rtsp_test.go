package rtsp

import (
	"context"
	"crypto/rand"
	"fmt"
	"os/exec"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
	"github.com/guantong-net/guantong/fusion/video/sound"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/camera"
)

const (
	realm    = "guantong"
	password = "a long one"
)

// startServer starts a Server that knows one telephone, 10801.
func startServer(t *testing.T, sw *video.Switch) (address string) {
	t.Helper()
	return serve(t, newTestServer(sw, func(unit fusion.Number, i video.Info) bool { return i.Unit == unit }))
}

func newTestServer(sw *video.Switch, may func(fusion.Number, video.Info) bool) *Server {
	return NewServer(ServerConfig{Listen: "127.0.0.1:0", Realm: realm}, Deps{
		Switch: sw, Rand: rand.Reader, Ears: sound.FindHelper(),
		Account: func(user string) (Account, bool) {
			return Account{User: user, HA1: identity.ExtensionSecret(user, realm, password).MD5, Unit: 10801}, user == "10801"
		},
		Allow: func(string, string) time.Duration { return 0 }, Success: func(string, string) {},
		May: may,
		Describe: func(unit fusion.Number, path string) (video.Info, error) {
			return video.Info{ID: fusion.ID{9}, Name: path, Kind: video.Body, Unit: unit}, nil
		},
	})
}

func serve(t *testing.T, s *Server) (address string) {
	t.Helper()
	run(t, s)
	for s.Addr() == nil {
		if st := s.State(); st.Fault != "" {
			t.Fatal(st.Why)
		}
		time.Sleep(time.Millisecond)
	}
	return s.Addr().String()
}

func run(t *testing.T, gw transports.Gateway) { leaks.New(t).Run(gw.Run) }

func newSwitch(t *testing.T) *video.Switch {
	sw := video.New(video.Deps{})
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- sw.Run(ctx) }()
	t.Cleanup(func() { cancel(); <-done })
	return sw
}

// viewer counts the whole pictures that it receives.
type viewer struct {
	join  *frame.Joiner
	first chan frame.Picture
	whole atomic.Int32
	heard chan video.Sound // the first packet of sound
	ended chan string
}

func newViewer(c video.Codec) *viewer {
	return &viewer{join: frame.NewJoiner(c), first: make(chan frame.Picture, 1), heard: make(chan video.Sound, 1), ended: make(chan string, 1)}
}

func (e *viewer) Outlet() video.Outlet         { return e }
func (e *viewer) Begin(video.Info) (int, bool) { return 0, true }
func (e *viewer) Show(int, video.Shown)        {}
func (e *viewer) End(_ int, why string)        { e.ended <- why }
func (e *viewer) Hear(_ int, s *video.Sound) {
	select {
	case e.heard <- video.Sound{Payload: append([]byte(nil), s.Payload...)}:
	default:
	}
}
func (e *viewer) Deliver(p *video.Packet, to []video.Target) {
	k := *p
	k.Seq, k.Time = to[0].Seq, to[0].Time
	if pic, ok := e.join.Push(&k); ok && e.whole.Add(1) == 1 {
		e.first <- pic
	}
}

// ffmpeg runs ffmpeg until the test ends.
func ffmpeg(t *testing.T, args ...string) {
	t.Helper()
	needs.Programs(t, "ffmpeg")
	cmd := exec.CommandContext(t.Context(), "ffmpeg", append([]string{"-hide_banner", "-loglevel", "error", "-nostdin"}, args...)...)
	var out strings.Builder
	cmd.Stderr = &out
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		if t.Failed() {
			t.Log(out.String())
		}
	})
}

func await[T any](t *testing.T, what string, c <-chan T) (v T) {
	t.Helper()
	select {
	case v = <-c:
	case <-time.After(time.Minute):
		t.Fatalf("%s: not within a minute", what)
	}
	return v
}

func waitForSource(t *testing.T, sw *video.Switch, id fusion.ID, online bool) {
	t.Helper()
	for range 6000 {
		if s := sw.Source(id); s != nil && s.Info().Online == online {
			return
		}
		time.Sleep(10 * time.Millisecond)
	}
	t.Fatalf("the source is not online=%t within a minute", online)
}

// TestAStreamComesAndGoes lets ffmpeg bring pictures to a server. Another node calls that server like a
// camera, and ffprobe plays from it.
func TestAStreamComesAndGoes(t *testing.T) {
	serverSwitch, clientSwitch := newSwitch(t), newSwitch(t)
	address := startServer(t, serverSwitch)
	url := fmt.Sprintf("rtsp://10801:a%%20long%%20one@%s/", address)
	ffmpeg(t, "-re", "-f", "lavfi", "-i", "testsrc=size=320x240:rate=10", "-f", "lavfi", "-i", "sine=frequency=600", "-c:a", "aac", "-c:v", "libx264", "-preset", "ultrafast", "-tune", "zerolatency", "-g", "10",
		"-f", "rtsp", "-rtsp_transport", "tcp", url+"north")
	waitForSource(t, serverSwitch, fusion.ID{9}, true)
	id := fusion.ID{9}.String()
	local := newViewer(video.H264)
	localView, err := serverSwitch.Watch(fusion.ID{9}, local)
	if err != nil {
		t.Fatal(err)
	}
	localView.Listen(true)
	if d, err := codec.OpusDuration(await(t, "its microphone", local.heard).Payload); err != nil || d != 20*time.Millisecond {
		t.Errorf("what is heard lasts %v, %v", d, err)
	}
	localView.Close()

	// Another node pulls the stream, as from a camera.
	c := Config{PullConfig: camera.PullConfig{Name: "dam", Info: video.Info{ID: fusion.ID{1}}}, Address: "rtsp://" + address + "/" + id, Second: "rtsp://" + address + "/" + id, User: "10801", Password: password, Transport: "tcp"}
	gw, err := New(c, clientSwitch)
	if err != nil {
		t.Fatal(err)
	}
	run(t, gw)
	waitForSource(t, clientSwitch, fusion.ID{1}, true)
	e := newViewer(video.H264)
	view, err := clientSwitch.Watch(fusion.ID{1}, e)
	if err != nil {
		t.Fatal(err)
	}
	if pic := await(t, "the first picture", e.first); !pic.Key {
		t.Error("the first picture is no key frame")
	}
	if st := gw.State(); !st.Up || st.Fault != "" {
		t.Errorf("the gateway is %+v", st)
	}
	view.Most(camera.SmallLayer)
	for range 6000 {
		if view.Shown() == (video.Shown{Layer: camera.SmallLayer}) {
			break
		}
		time.Sleep(10 * time.Millisecond)
	}
	if now := view.Shown(); now != (video.Shown{Layer: camera.SmallLayer}) {
		t.Errorf("a viewer limited to the small layer gets %+v", now)
	}
	view.Close()

	// ffprobe plays it, with and without sound.
	out, err := exec.CommandContext(t.Context(), "ffprobe", "-v", "error", "-rtsp_transport", "tcp", "-read_intervals", "%+#120", "-show_entries", "stream=codec_name,width:packet=codec_type", "-of", "csv=p=0", url+id).CombinedOutput()
	if err != nil || !strings.Contains(string(out), "h264,320") || !strings.Contains(string(out), "opus") || strings.Count(string(out), "audio") < 50 {
		t.Errorf("ffprobe: %v\n%s", err, out)
	}
	pictures := exec.CommandContext(t.Context(), "ffprobe", "-v", "error", "-rtsp_transport", "tcp", "-allowed_media_types", "video", "-show_entries", "stream=codec_name", "-of", "csv=p=0", url+id)
	if out, err := pictures.CombinedOutput(); err != nil || !strings.Contains(string(out), "h264") || strings.Contains(string(out), "opus") {
		t.Errorf("ffprobe without sound: %v\n%s", err, out)
	}
}

// TestAWrongPasswordIsSaidSo calls a server with a wrong password, and with none.
func TestAWrongPasswordIsSaidSo(t *testing.T) {
	sw := newSwitch(t)
	address := startServer(t, sw)
	for i, user := range []string{"10801", ""} {
		c := Config{PullConfig: camera.PullConfig{Name: "dam", Info: video.Info{ID: fusion.ID{1, byte(i)}}}, Address: "rtsp://" + address + "/" + fusion.ID{9}.String(), User: user, Password: "another"}
		gw, err := New(c, sw)
		if err != nil {
			t.Fatal(err)
		}
		run(t, gw)
		for gw.State().Fault == "" {
			time.Sleep(time.Millisecond)
		}
		if st := gw.State(); st.Fault != transports.FaultRefused || st.Up {
			t.Errorf("user %q: %+v", user, st)
		}
		if _, err := sw.Watch(fusion.ID{1, byte(i)}, newViewer(video.H264)); fusion.ReasonOf(err) != "source_offline" {
			t.Errorf("watching it says %v", err)
		}
	}
}
