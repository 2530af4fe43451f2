package hls

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/bluenviron/mediacommon/v2/pkg/formats/mpegts"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/check/needs"
)

// camera is a video.Origin that does nothing; film feeds its source.
type camera struct{}

func (camera) Start()             {}
func (camera) Stop()              {}
func (camera) KeyFrame(uint8)     {}
func (camera) Rate(uint8, uint64) {}

// film sends pictures from ffmpeg, with the given number of 20 ms packets of sound and then silence.
func film(t *testing.T, src *video.Source, soundPackets int) {
	needs.Programs(t, "ffmpeg")
	cmd := exec.CommandContext(t.Context(), "ffmpeg", "-hide_banner", "-loglevel", "error", "-nostdin", "-re", "-f", "lavfi", "-i", "testsrc=size=320x240:rate=10",
		"-c:v", "libx264", "-preset", "ultrafast", "-tune", "zerolatency", "-g", "10", "-f", "mpegts", "-")
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan struct{})
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		<-done
		_ = cmd.Wait()
	})
	go func() {
		defer close(done)
		r := &mpegts.Reader{R: out}
		if r.Initialize() != nil {
			return
		}
		pack, pictures := frame.NewPacker(video.H264), uint16(0)
		r.OnDataH264(r.Tracks()[0], func(pts, _ int64, units [][]byte) error {
			var data []byte
			for _, u := range units {
				data = append(append(data, 0, 0, 0, 1), u...)
			}
			pack.Pack(0, frame.Picture{Time: uint32(pts), Data: data}, src.Push)
			for i := range uint16(5) { // a picture lasts 100 ms, which is five packets of sound
				if seq := 5*pictures + i; int(seq) < soundPackets {
					src.Hear(&video.Sound{Seq: seq, Time: 1e9 + uint32(seq)*960, Payload: silence})
				}
			}
			pictures++
			return nil
		})
		for r.Read() == nil {
		}
	}()
}

// TestAPlayerPlays plays sources with ffprobe: with sound, with sound that stops, with a silent microphone,
// and without one.
func TestAPlayerPlays(t *testing.T) {
	for name, c := range map[string]struct {
		powers       video.Power
		soundPackets int
	}{"sound": {video.Sounds, 1 << 15}, "a microphone that stops": {video.Sounds, 100}, "one that is silent": {video.Sounds, 0}, "none": {0, 0}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			checkPlayback(t, c.powers, c.soundPackets)
		})
	}
}

func checkPlayback(t *testing.T, powers video.Power, soundPackets int) {
	needs.Programs(t, "ffprobe")
	sw := video.New(video.Deps{})
	src, err := sw.Add(video.Info{ID: fusion.ID{1}, Codec: video.H264, Online: true, Powers: powers}, camera{})
	if err != nil {
		t.Fatal(err)
	}
	s := New(sw, slog.New(slog.DiscardHandler))
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := s.Serve(w, r, fusion.ID{1}); err != nil {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	t.Cleanup(web.Close)
	leaks.New(t).Run(s.Run)
	film(t, src, soundPackets)
	limit, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	out, err := exec.CommandContext(limit, "ffprobe", "-v", "error", "-read_intervals", "%+6", "-show_entries", "stream=codec_name,width:packet=codec_type", "-of", "csv=p=0", fmt.Sprintf("%s/any/index.m3u8", web.URL)).CombinedOutput()
	pictures, sounds := strings.Count(string(out), "video"), strings.Count(string(out), "audio")
	// Six seconds hold 60 pictures and 300 packets of sound. There is an Opus track only if sound was sent.
	if err != nil || !strings.Contains(string(out), "h264,320") || strings.Contains(string(out), "opus") != (soundPackets > 0) ||
		pictures < 50 || soundPackets > 0 && sounds < 200 {
		t.Errorf("ffprobe: %v, %d pictures, %d packets of sound\n%s", err, pictures, sounds, out)
	}
	if err := s.Serve(httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "/index.m3u8", nil), fusion.ID{2}); fusion.ReasonOf(err) != "source_unknown" {
		t.Errorf("an unknown source: %v, want source_unknown", err)
	}
}

// slowCamera blocks in Start until proceed is closed.
type slowCamera struct {
	camera
	starting, proceed chan struct{}
}

func (s slowCamera) Start() {
	close(s.starting)
	<-s.proceed
}

// TestASlowCameraStopsNoOther asks for another source while a slow camera begins.
func TestASlowCameraStopsNoOther(t *testing.T) {
	sw := video.New(video.Deps{})
	c := slowCamera{starting: make(chan struct{}), proceed: make(chan struct{})}
	if _, err := sw.Add(video.Info{ID: fusion.ID{1}, Codec: video.H264, Online: true}, c); err != nil {
		t.Fatal(err)
	}
	s := New(sw, slog.New(slog.DiscardHandler))
	ask := func(ctx context.Context, source fusion.ID) <-chan error {
		answer := make(chan error, 1)
		go func() {
			answer <- s.Serve(httptest.NewRecorder(), httptest.NewRequestWithContext(ctx, http.MethodGet, "/index.m3u8", nil), source)
		}()
		return answer
	}
	ctx, cancel := context.WithCancel(t.Context())
	first := ask(ctx, fusion.ID{1})
	<-c.starting
	select {
	case err := <-ask(t.Context(), fusion.ID{2}):
		if fusion.ReasonOf(err) != "source_unknown" {
			t.Error(err)
		}
	case <-time.After(time.Minute):
		t.Error("the request for another source waits for the slow camera")
	}
	cancel()
	if err := <-first; fusion.ReasonOf(err) != "camera_silent" {
		t.Error(err)
	}
	close(c.proceed)
	if err := s.Run(ctx); err != nil {
		t.Error(err)
	}
}
