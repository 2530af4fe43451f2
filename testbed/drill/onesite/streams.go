package onesite

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// streams are the cameras of the drill that send over RTSP and SRT, and their recordings. Our server calls
// the dam's camera, which is GStreamer's RTSP server. Two drones, played by ffmpeg, send to our server.
type streams struct {
	camera  peer.RTSPCamera
	process *peer.Process // of camera
	rtsp    int           // the server's ports
	srt     int
}

const (
	damName      = "大坝北侧"  // "north side of the dam"
	droneName    = "无人机一号" // "drone 1", which sends over SRT
	cameraSecret = "quite-a-long-one"
)

// config starts the dam's camera and returns the server's configuration, with two cameras that must fail.
func (s *streams) config(ctx context.Context, c *cameraDrill) (string, error) {
	ports, err := peer.FreePorts(4)
	if err != nil {
		return "", err
	}
	s.rtsp, s.srt = ports[1], ports[2]
	s.camera = peer.RTSPCamera{Port: ports[0], Path: "/live", User: "admin", Password: cameraSecret}
	if s.process, err = s.camera.Start(ctx, c.drill.Life); err != nil {
		return "", err
	}
	secret, wrong := filepath.Join(c.dir, "secret"), filepath.Join(c.dir, "wrong")
	if err := errors.Join(os.WriteFile(secret, []byte(cameraSecret+"\n"), 0o600), os.WriteFile(wrong, []byte("another-long-one\n"), 0o600)); err != nil {
		return "", err
	}
	return fmt.Sprintf(`  called:
    - {name: %[1]s, address: "rtsp://127.0.0.1:%[3]d/live", user: admin, password_file: %[4]s, folder: 楠溪江}
    - {name: wrong-password, address: "rtsp://127.0.0.1:%[3]d/live", user: admin, password_file: %[5]s}
    - {name: nobody-there, address: "rtsp://127.0.0.1:%[6]d/live"}
  rtsp: {listen: "127.0.0.1:%[7]d"}
  srt:
    listen: "127.0.0.1:%[8]d"
    streams:
      - {name: %[2]s, stream: uav-1, passphrase_file: %[4]s}
  recording: {always: [%[1]s, drone]}
`, damName, droneName, ports[0], secret, wrong, ports[3], s.rtsp, s.srt), nil
}

// startDrone has ffmpeg send a test picture to an address.
func (s *streams) startDrone(d *harness.Drill, format, to string, options ...string) (*peer.Process, error) {
	args := []string{"-hide_banner", "-loglevel", "error", "-nostdin", "-re", "-f", "lavfi", "-i", "testsrc=size=640x360:rate=25", "-f", "lavfi", "-i", "sine=frequency=600", "-c:a", "aac", "-c:v", "libx264", "-preset", "ultrafast", "-tune", "zerolatency", "-g", "50", "-f", format}
	return peer.StartProcess(d.Life, "", nil, "ffmpeg", append(append(args, options...), to)...)
}

func (s *streams) run(ctx context.Context, c *cameraDrill) error {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Minute)
	defer cancel()
	c.drill.Say("--- RTSP and SRT, recorded")
	phone := c.server.Phones[0] // the RTSP drone logs in with a telephone's account
	rtspURL := fmt.Sprintf("rtsp://%s@127.0.0.1:%d/", url.UserPassword(phone.User, phone.Password), s.rtsp)
	if _, err := s.startDrone(c.drill, "mpegts", fmt.Sprintf("srt://127.0.0.1:%d?pkt_size=1316", s.srt), "-srt_streamid", "uav-1", "-passphrase", cameraSecret); err != nil {
		return err
	}
	if _, err := s.startDrone(c.drill, "rtsp", rtspURL+"drone/north", "-rtsp_transport", "tcp"); err != nil {
		return err
	}
	if err := s.awaitStates(ctx, c.drill, c.admin); err != nil {
		return err
	}
	list, err := awaitRecordings(ctx, c.admin, 3, 12*time.Second)
	if err != nil {
		return err
	}
	var length float64
	for _, r := range slices.Backward(list) { // backwards, so that length ends as that of list[0], for browse
		if length, err = s.checkRecording(ctx, c, r); err != nil {
			return fmt.Errorf("%s: %w", r.Name, err)
		}
	}
	if err := s.play(ctx, c.drill, rtspURL, list); err != nil {
		return err
	}
	if err := s.browse(ctx, c, list[0], length); err != nil {
		return err
	}
	return harness.InTurnWith(ctx, c, s.restartCamera, s.export)
}

// awaitStates waits until the gateways page shows each camera as expected: a fault, or up ("").
func (s *streams) awaitStates(ctx context.Context, d *harness.Drill, api *peer.API) error {
	for name, want := range map[string]string{damName: "", "wrong-password": "refused", "nobody-there": "no_answer", droneName: ""} {
		g, err := gatewayUntil(ctx, api, name, func(g wire.GatewayState) bool { return g.Fault == want && g.Up == (want == "") })
		if err != nil {
			return err
		}
		// The wait has succeeded, so this check only records the result.
		d.Check("state of "+name, fmt.Sprintf("up %t, fault %q", want == "", want),
			fmt.Sprintf("up %t, fault %q (%s)", g.Up, g.Fault, g.Why), true)
	}
	return nil
}

func gatewayUntil(ctx context.Context, api *peer.API, name string, cond func(wire.GatewayState) bool) (wire.GatewayState, error) {
	return harness.AwaitItem(ctx, api, "/gateways", func(g wire.GatewayState) bool { return g.Name == name && cond(g) })
}

// awaitOnline waits until the camera with this name is online.
func awaitOnline(ctx context.Context, api *peer.API, name string) (wire.VideoSource, error) {
	return harness.AwaitItem(ctx, api, "/video/sources", func(s wire.VideoSource) bool {
		return s.Name == name && s.Online
	})
}

// awaitRecordings waits until this many sources have recordings of at least this length.
func awaitRecordings(ctx context.Context, api *peer.API, sources int,
	length time.Duration) (enough []wire.VideoRecording, err error) {
	if err := harness.Poll(ctx, 250*time.Millisecond, func() (bool, error) {
		list, err := harness.FirstPage[wire.VideoRecording](ctx, api, "/video/recordings")
		enough = slices.DeleteFunc(list, func(r wire.VideoRecording) bool { return int64(r.To-r.From) < length.Milliseconds() })
		return len(enough) >= sources, err
	}); err != nil {
		return nil, fmt.Errorf("recorded so far: %+v: %w", enough, err)
	}
	return enough, nil
}

// checkRecording decodes a recording with ffprobe and checks the number of its pictures. It returns the file's
// length in seconds, which includes any time by which the sound starts later.
func (s *streams) checkRecording(ctx context.Context, c *cameraDrill, r wire.VideoRecording) (length float64, err error) {
	p, err := probe(ctx, c.drill, c.admin, recordingFile(r), "frames")
	if err != nil {
		return 0, err
	}
	frames := p.Streams[0].Frames
	seconds := float64(r.To-r.From) / 1000
	rate := 25.0 // pictures a second
	if r.Name == damName {
		rate = 10
	}
	if r.Name == damName || r.Name == droneName {
		sound := len(p.Streams) > 1 && p.Streams[1].Codec == "opus"
		c.drill.Check("sound in the recording of "+r.Name, "opus", fmt.Sprintf("%+v", p.Streams), sound)
	}
	want, stillFrames := seconds*rate, 0.0
	if r.Name != damName {
		// A drone's recording begins with the key frame that the server had kept. No pictures follow until
		// the next key frame, up to 2 s later.
		stillFrames = 50
	}
	c.drill.Check("pictures in the recording of "+r.Name, fmt.Sprintf("%.0f in %.1f s", want, seconds),
		fmt.Sprintf("%.0f", frames), frames >= want*0.97-3-stillFrames && frames <= want*1.03+3)
	return p.Format.Seconds, nil
}

// play fetches the RTSP drone's pictures back from the server, like a player with the same account.
func (s *streams) play(ctx context.Context, d *harness.Drill, rtspURL string, list []wire.VideoRecording) error {
	own := slices.IndexFunc(list, func(r wire.VideoRecording) bool { return strings.HasSuffix(r.Name, "north") })
	if own < 0 {
		return fmt.Errorf("what the telephone brings is not among %+v", list)
	}
	began := time.Now()
	out, err := exec.CommandContext(ctx, "ffmpeg", "-hide_banner", "-loglevel", "error", "-nostdin", "-rtsp_transport", "tcp", "-i", rtspURL+list[own].Source.String(), "-frames:v", "1", "-f", "null", "-").CombinedOutput()
	if err != nil {
		return fmt.Errorf("play from the door: %w: %s", err, out)
	}
	d.Figure("rtsp_play_ms", float64(time.Since(began).Milliseconds()))
	return nil
}

// browse has a browser play a recording of this length and jump to another position.
func (s *streams) browse(ctx context.Context, c *cameraDrill, r wire.VideoRecording, seconds float64) error {
	page, err := peer.StartChromium(c.drill.Life,
		peer.ChromiumConfig{Dir: filepath.Join(c.dir, "chromium"), Trust: c.server.Trust})
	if err != nil {
		return err
	}
	defer page.Close()
	login, err := json.Marshal(wire.LoginRequest{User: c.server.User, Password: c.server.Pass})
	if err != nil {
		return err
	}
	script := fmt.Sprintf(`fetch('/api/v1/login', {method: 'POST', headers: {'Content-Type': 'application/json'}, body: %q}).then(() => {
		window.film = Object.assign(document.createElement('video'), {muted: true, src: '/api/v1/video/recordings/%s/file?from=%d&to=%d'})
		document.body.append(film)
		return true
	})`, login, r.Source, r.From, r.To)
	if err := harness.InTurnWith(ctx, page.Page,
		harness.Open("https://"+c.server.HTTP+"/"), harness.Evaluate(script),
		harness.Holds(`film.error || film.readyState >= 2`),
		harness.Evaluate(`film.currentTime = film.duration * 0.7, true`),
		harness.Holds(`film.error || !film.seeking && film.readyState >= 2`),
	); err != nil {
		return err
	}
	length := fmt.Sprintf("%.1f", seconds)
	// The page answers like "640 wide, 12.0 s, at 0.7". A duration within 0.5 s of length is given as length.
	got, err := peer.Eval[string](ctx, page, "film.error ? film.error.message : `${film.videoWidth} wide, ${Math.abs(film.duration - "+length+") < 0.5 ? '"+length+"' : film.duration} s, at ${(film.currentTime / film.duration).toFixed(1)}`")
	if err != nil {
		return err
	}
	want := "wide, " + length + " s, at 0.7"
	c.drill.Check("a browser plays the recording and jumps in it", want, got, strings.HasSuffix(got, want))
	return nil
}

// restartCamera kills the camera and starts it again.
func (s *streams) restartCamera(ctx context.Context, c *cameraDrill) error {
	s.process.Kill()
	began := time.Now()
	if _, err := gatewayUntil(ctx, c.admin, damName, func(g wire.GatewayState) bool { return !g.Up && g.Fault == "no_answer" }); err != nil {
		return err
	}
	c.drill.Figure("camera_loss_noticed_s", time.Since(began).Seconds())
	var err error
	if s.process, err = s.camera.Start(ctx, c.drill.Life); err != nil {
		return err
	}
	began = time.Now()
	if _, err := gatewayUntil(ctx, c.admin, damName, func(g wire.GatewayState) bool { return g.Up }); err != nil {
		return err
	}
	c.drill.Figure("camera_back_s", time.Since(began).Seconds())
	back := time.Now().Add(3 * time.Second).UnixMilli()
	_, err = harness.AwaitItem(ctx, c.admin, "/video/recordings", func(r wire.VideoRecording) bool {
		return r.Name == damName && int64(r.To) > back
	})
	if err == nil {
		c.drill.Check("the camera is recorded again by itself", "yes", "yes", true)
	}
	return err
}

// export downloads everything as ZIP, and compares it with its manifest.
func (s *streams) export(ctx context.Context, c *cameraDrill) error {
	z, err := harness.Export(ctx, c.admin, "video=1&from=1")
	if err != nil {
		return err
	}
	var manifest struct {
		Files []struct{ Name, Hash string }
	}
	raw, err := fs.ReadFile(z, "manifest.json")
	if err := cmp.Or(err, json.Unmarshal(raw, &manifest)); err != nil {
		return err
	}
	films, good := 0, true
	for _, f := range manifest.Files {
		if strings.HasPrefix(f.Name, "video/") {
			films++
		}
		content, err := fs.ReadFile(z, f.Name)
		good = good && err == nil && f.Hash == fmt.Sprintf("sha256:%x", sha256.Sum256(content))
	}
	c.drill.Check("the export has the recordings, and their hashes are right", "3 or more, true",
		fmt.Sprintf("%d, %t", films, good), films >= 3 && good)
	return nil
}
