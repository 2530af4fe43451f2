package onesite

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/check/hearing"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fake/gbcamera"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/federation"
)

// These are the numbers of the drill's GB/T 28181 devices and platforms.
const (
	gbOurs        = "33032400002000000001"
	gbCity        = "33030000002000000001" // the higher platform
	gbAtCity      = "33032400002000000002" // this server at the higher platform
	gbBody        = "33032400001320000001" // a body camera
	gbRecorder    = "33032400001180000001" // a recorder with three cameras
	gbOffered     = "33032400001310000101" // one of these cameras, as offered to the higher platform
	gbSecret      = "devices-secret"
	gbSipp        = "33032400001320000081" // a camera played by sipp
	gbSippSeen    = "33032400001310000181" // the same camera at the higher platform
	gbBulkDevices = 100                    // devices that register at once
	gbClipSeconds = 4                      // the length of the video that every camera plays

	gbFirstPicture = 300.0 // ms, 95th percentile; the server has to call the camera first
)

// gbCameras is the GB/T 28181 part of the drill. Simulated devices register, and a simulated higher platform
// watches them through the server.
type gbCameras struct {
	listen      string
	city        *gbcamera.Platform // the higher platform
	clip        *gbcamera.Clip
	dumpcap     *peer.Process
	captureFile string
	ear         *harness.Ear // what the body camera's speaker plays
	body        *gbcamera.Device
	recorder    *gbcamera.Device
	devices     []*gbcamera.Device // asked at the end for protocol errors of the server
}

// config starts the higher platform, and returns the server's configuration for GB/T 28181.
func (g *gbCameras) config(ctx context.Context, c *cameraDrill) (string, error) {
	ports, err := peer.FreePorts(1)
	if err != nil {
		return "", err
	}
	g.listen = fmt.Sprintf("127.0.0.1:%d", ports[0])
	if g.clip, err = gbcamera.Film(ctx, gbClipSeconds, "1280x720"); err != nil {
		return "", err
	}
	if g.city, err = gbcamera.StartPlatform(gbcamera.PlatformConfig{ID: gbCity, User: gbAtCity, Password: "city"}); err != nil {
		return "", err
	}
	c.drill.AtEnd(g.city.Close)
	g.capture(ctx, c, ports[0])
	secret, city := filepath.Join(c.dir, "gb.secret"), filepath.Join(c.dir, "city.secret")
	if err := errors.Join(os.WriteFile(secret, []byte(gbSecret), 0o600), os.WriteFile(city, []byte("city"), 0o600)); err != nil {
		return "", err
	}
	return fmt.Sprintf(`  gb28181:
    listen: %q
    id: %q
    secret_file: %q
    media_low: 33000
    media_high: 33999
    devices:
      - {id: %q, name: 执法记录仪, unit: %d, talks: [%d]}
    upwards:
      - {name: 市局平台, address: %q, id: %q, user: %q, password_file: %q, alive: 1s, cameras: [{source: 大坝1号, id: %q, steer: true}%s]}
`, g.listen, gbOurs, secret, gbBody, harness.Local(871), harness.Local(1), g.city.Addr(), gbCity, gbAtCity, city,
		gbOffered, offeredQuirks()), nil
}

// capture records the signalling, if it has the permission.
func (g *gbCameras) capture(ctx context.Context, c *cameraDrill, port int) {
	g.captureFile = filepath.Join(c.dir, "signalling.pcap")
	p, err := peer.StartProcess(c.drill.Life, c.dir, nil, "dumpcap", "-q", "-i", "lo", "-f",
		fmt.Sprintf("udp port %d", port), "-w", g.captureFile)
	if err != nil {
		c.drill.Say("nobody looks at the signalling: %v", err)
		return
	}
	c.drill.AtEnd(p.Kill)
	g.dumpcap = p
	harness.Sleep(ctx, time.Second) // dumpcap needs a moment to start
}

func (g *gbCameras) run(ctx context.Context, c *cameraDrill) error {
	c.drill.Say("--- gb28181")
	if err := harness.InTurnWith(ctx, c, g.register, g.live, g.steer, g.locateAndAlarm, g.playback, g.download, g.talkBack,
		g.liars, g.quirks, g.sipp, g.signalling); err != nil {
		return err
	}
	for _, x := range g.devices {
		c.drill.Check("what a device finds wrong with us", "nothing", strings.Join(x.Faults(), "; "), len(x.Faults()) == 0)
	}
	c.drill.Check("what the higher platform finds wrong with us", "nothing", strings.Join(g.city.Faults(), "; "),
		len(g.city.Faults()) == 0)
	return nil
}

func (g *gbCameras) startDevice(c *cameraDrill, cfg gbcamera.Config) (*gbcamera.Device, error) {
	cfg.Server, cfg.Platform, cfg.Clip = g.listen, gbOurs, g.clip
	if cfg.Password == "" {
		cfg.Password = gbSecret
	}
	x, err := gbcamera.Start(cfg)
	if err == nil {
		c.drill.AtEnd(x.Close)
	}
	return x, err
}

// fact returns a named value of the gateway's state, or the text of the error in reading it.
func (g *gbCameras) fact(ctx context.Context, c *cameraDrill, name string) string {
	st, err := c.gateway(ctx, "gb28181")
	if err != nil {
		return err.Error()
	}
	for _, f := range st.Facts {
		if f.Name == name {
			return f.Value
		}
	}
	return ""
}

// register has the body camera and the recorder register, and waits until the server knows their cameras.
func (g *gbCameras) register(ctx context.Context, c *cameraDrill) error {
	dec, err := codec.NewDecoder(codec.PCMA)
	if err != nil {
		return err
	}
	g.ear = &harness.Ear{}
	if err := federation.PutUnit(ctx, c.admin,
		state.Unit{Number: harness.Local(871), Name: "张三", Kind: state.PersonUnit}); err != nil {
		return err
	}
	g.body, err = g.startDevice(c, gbcamera.Config{ID: gbBody, Name: "执法记录仪", TCP: true, Heard: func(pcma []byte) {
		if pcm, err := dec.Decode(nil, pcma); err == nil {
			g.ear.Take(pcm, codec.PCMRate)
		}
	}})
	if err != nil {
		return err
	}
	g.recorder, err = g.startDevice(c, gbcamera.Config{ID: gbRecorder, Name: "大坝", Cameras: []string{"33032400001310000001", "33032400001310000002", "33032400001310000003"}})
	if err != nil {
		return err
	}
	g.devices = []*gbcamera.Device{g.body, g.recorder}
	for _, x := range g.devices {
		if err := x.Register(ctx, time.Hour); err != nil {
			return err
		}
	}
	go func() { // keeps the devices registered during the later parts
		for harness.Pause(ctx, time.Minute) == nil && errors.Join(g.body.Alive(ctx), g.recorder.Alive(ctx)) == nil {
		}
	}()
	took, ok := harness.Await(ctx, func() bool { return g.fact(ctx, c, "cameras") == "4" })
	c.drill.Check("cameras of a recorder and a body camera", "4", g.fact(ctx, c, "cameras"), ok)
	c.drill.Figure("gb28181_catalogue_ms", float64(took.Milliseconds()))
	_, ok = harness.Await(ctx, func() bool { return g.city.Alive() > 0 }) // counts our keep-alives
	c.drill.Check("the higher platform knows us", "signs of life", fmt.Sprint(g.city.Alive()), ok)
	return nil
}

// live measures the time to the first picture, and checks the pictures.
func (g *gbCameras) live(ctx context.Context, c *cameraDrill) error {
	var first []float64
	file := filepath.Join(c.dir, "live.ps")
	for i := range 5 {
		began := time.Now()
		tcpRole := []string{"", "active", "passive"}[i%3]                               // empty: UDP
		v, err := g.city.Watch(ctx, gbOffered, tcpRole, file, time.Time{}, time.Time{}) // no times: live
		if err != nil {
			return err
		}
		_, ok := harness.Await(ctx, func() bool { _, n, _ := v.Seen(); return n >= 50 })
		at, frames, lost := v.Seen()
		if err := v.Hang(ctx); err != nil {
			return err
		}
		first = append(first, float64(at.Sub(began).Milliseconds()))
		found, bad := picturesIn(ctx, file)
		c.drill.Check(fmt.Sprintf("pictures through the server, call %d", i+1), "50 or more, all whole",
			fmt.Sprintf("%d of %d, %d packets lost %s", found, frames, lost, bad),
			ok && bad == "" && lost == 0 && found >= frames-1)
		if i > 1 { // wait until the recorder has no call left, so that the next round calls it anew
			_, ok = harness.Await(ctx, func() bool { return g.recorder.Films() == 0 })
			c.drill.Check("the camera is hung up when nobody watches", "true", fmt.Sprint(ok), ok)
		}
	}
	c.drill.Spread("gb28181_first_picture", "ms", first, gbFirstPicture)
	c.drill.AtMost("gb28181_first_picture_ms", hearing.Quantile(first, 0.95), gbFirstPicture)
	return nil
}

// picturesIn decodes a program stream with ffprobe. It returns the number of pictures and any complaints.
func picturesIn(ctx context.Context, file string) (n int, bad string) {
	output, err := exec.CommandContext(ctx, "ffprobe", "-v", "error", "-count_frames", "-select_streams", "v", "-show_entries", "stream=nb_read_frames", "-of", "csv=p=0", file).CombinedOutput()
	if err != nil {
		return 0, err.Error()
	}
	for line := range strings.Lines(string(output)) {
		if v, err := strconv.Atoi(strings.TrimSpace(line)); err == nil {
			n = v
		} else if !strings.Contains(line, "[mp2 @") { // FFmpeg takes G.711 in a program stream for MP2
			bad += line
		}
	}
	return n, bad
}

// steer checks that the higher platform's pan and tilt commands reach the recorder.
func (g *gbCameras) steer(ctx context.Context, c *cameraDrill) error {
	var took []float64
	const move, stop = "<PTZCmd>A50F01021F0000D6</PTZCmd>", "<PTZCmd>A50F0100000000B5</PTZCmd>"
	for i := range 10 {
		sent := time.Now()
		if err := g.city.Order(ctx, gbOffered, []string{move, stop}[i%2]); err != nil {
			return err
		}
		if _, ok := harness.Await(ctx, func() bool { return len(g.recorder.Orders()) > i }); !ok {
			break
		}
		took = append(took, float64(time.Since(sent).Microseconds())/1000)
	}
	c.drill.Check("camera commands passed on", "10", fmt.Sprint(len(g.recorder.Orders())), len(took) == 10)
	c.drill.Figure("gb28181_steer_ms", hearing.Quantile(took, 0.95))
	return nil
}

// locateAndAlarm checks that a body camera's location and alarm key count for its unit.
func (g *gbCameras) locateAndAlarm(ctx context.Context, c *cameraDrill) error {
	if err := errors.Join(g.body.Locate(ctx, gbBody, 27.9987, 120.6543), g.body.Alarm(ctx, "落水")); err != nil {
		return err
	}
	var fixes []state.Fix
	_, located := harness.Await(ctx, func() bool {
		fixes, _ = harness.FirstPage[state.Fix](ctx, c.admin, "/fixes") // empty after an error
		return len(fixes) > 0 && fixes[0].Unit == harness.Local(871) && fixes[0].Lat == 27.9987
	})
	c.drill.Check("position of who carries the body camera", "27.9987", fmt.Sprintf("%+v", fixes), located)
	var alerts []state.Alert
	_, alarmed := harness.Await(ctx, func() bool {
		alerts, _ = harness.FirstPage[state.Alert](ctx, c.admin, "/alerts?open=1")
		return len(alerts) > 0 && alerts[0].Unit == harness.Local(871)
	})
	c.drill.Check("its red key is an alert", "落水", fmt.Sprintf("%+v", alerts),
		alarmed && strings.Contains(alerts[0].Text, "落水"))
	return nil
}

// playback has the higher platform replay a recording, pause it, and play the rest at fourfold speed.
func (g *gbCameras) playback(ctx context.Context, c *cameraDrill) error {
	to := time.Now().Truncate(time.Second)
	from := to.Add(-time.Hour)
	const layout = "2006-01-02T15:04:05"
	list, err := g.city.Ask(ctx, "Query", "RecordInfo", gbOffered, fmt.Sprintf("<StartTime>%s</StartTime>\r\n<EndTime>%s</EndTime>\r\n<Type>all</Type>\r\n", from.Format(layout), to.Format(layout)))
	c.drill.Check("recordings of the recorder", "1", fmt.Sprintf("%d %v", len(list), err),
		err == nil && len(list) == 1 && strings.Contains(list[0], "录像"))
	file := filepath.Join(c.dir, "recorded.ps")
	const overUDP = ""
	v, err := g.city.Watch(ctx, gbOffered, overUDP, file, from, to)
	if err != nil {
		return err
	}
	seen := func() int { _, n, _ := v.Seen(); return n }
	harness.Await(ctx, func() bool { return seen() >= 10 })
	if err := v.Play(ctx, "PAUSE MANSRTSP/1.0\r\nCSeq: 1\r\nPauseTime: now\r\n\r\n"); err != nil {
		return err
	}
	_, paused := harness.Await(ctx, func() bool {
		n := seen()
		return harness.Pause(ctx, 300*time.Millisecond) == nil && seen() == n
	})
	began, seenAtPause := time.Now(), seen()
	if err := v.Play(ctx, "PLAY MANSRTSP/1.0\r\nCSeq: 2\r\nScale: 4.0\r\n\r\n"); err != nil {
		return err
	}
	// Pictures of the clip; the last one may be unfinished when the call ends.
	const whole = gbClipSeconds * gbcamera.FrameRate
	harness.Await(ctx, func() bool { return seen() >= whole-2 || v.Over() })
	rate := float64(seen()-seenAtPause) / time.Since(began).Seconds()
	_, over := harness.Await(ctx, v.Over)
	if err := v.Hang(ctx); err != nil {
		return err
	}
	found, bad := picturesIn(ctx, file)
	c.drill.Check("a replay is held", fmt.Sprintf("after less than %d pictures", whole/2),
		fmt.Sprintf("stands %t, after %d", paused, seenAtPause), paused && seenAtPause < whole/2)
	c.drill.Check("speeds that the recorder was told", "[0 4]", fmt.Sprint(g.recorder.Speeds()),
		slices.Equal(g.recorder.Speeds(), []int64{0, 4}))
	c.drill.Check("a replay comes to its end", fmt.Sprintf("%d pictures", whole),
		fmt.Sprintf("ends %t, %d pictures %s", over, found, bad), over && found >= whole-2 && bad == "")
	c.drill.AtLeast("gb28181_replay_pictures_s", rate, 2*gbcamera.FrameRate) // fourfold speed gives 100
	return nil
}

// download checks that a recording of the recorder can be copied to the server's recordings.
func (g *gbCameras) download(ctx context.Context, c *cameraDrill) error {
	camera, found, err := harness.FindItem(ctx, c.admin, "/video/sources", func(s wire.VideoSource) bool {
		return s.Name == "大坝1号"
	})
	if !found {
		return errors.Join(errors.New("the recorder's first camera is gone"), err)
	}
	source, from := camera.ID, state.Millis(time.Now().Add(-2*time.Hour).Truncate(time.Second).UnixMilli())
	began := time.Now()
	if err := c.admin.Call(ctx, http.MethodPost, "/video/sources/"+source.String()+"/download", wire.VideoClip{From: from, To: from + 3600_000}, nil); err != nil {
		return err
	}
	var list wire.VideoRecordings
	_, ok := harness.Await(ctx, func() bool {
		list = wire.VideoRecordings{} // a reused value would keep fields that this answer omits
		return c.admin.Call(ctx, http.MethodGet, "/video/recordings?source="+source.String(), nil, &list) == nil &&
			len(list.Items) == 1 && !list.Items[0].Live
	})
	got := "nothing"
	if ok {
		x := list.Items[0]
		got = fmt.Sprintf("%d ms from %d, kept %t", x.To-x.From, x.From-from, x.Kept)
		hasClipLength := x.To-x.From >= 3900 && x.To-x.From <= 4100 // gbClipSeconds, in ms
		ok = x.From == from && x.Kept && hasClipLength
	}
	c.drill.Check("a recording of the recorder's is fetched", "4000 ms from 0, kept", got, ok)
	c.drill.Figure("gb28181_download_ms", float64(time.Since(began).Milliseconds()))
	return nil
}

// talkBack has the body camera and a telephone talk in a group. Each beeps at a pitch of its own.
func (g *gbCameras) talkBack(ctx context.Context, c *cameraDrill) error {
	_, ok := harness.Await(ctx, g.body.Talks)
	c.drill.Check("the body camera calls for speech", "true", fmt.Sprint(ok), ok)
	const telephonePitch, cameraPitch = 2, 5
	phone, err := harness.NewPhoneParty(ctx, c.server, c.server.Phones[0], harness.Local(1), telephonePitch)
	if err != nil {
		return err
	}
	since := time.Now()
	const emergency = false
	if err := errors.Join(phone.Say(ctx, harness.BeepsSaid, emergency), harness.Pause(ctx, 2*time.Second)); err != nil {
		return err
	}
	n, _ := g.ear.Count(telephonePitch, since)
	c.drill.Check("beeps of the telephone at the body camera", fmt.Sprint(harness.BeepsSaid), fmt.Sprint(n),
		n == harness.BeepsSaid)
	enc, err := codec.NewEncoder(codec.Params{ID: codec.PCMA})
	if err != nil {
		return err
	}
	since = time.Now()
	frames := append(harness.Beeps(cameraPitch, harness.BeepsSaid, codec.PCMRate), harness.SilentFrames(60)...)
	err = harness.Paced(ctx, frames, func(_ int, f []int16) error {
		b, err := enc.Encode(nil, f)
		if err != nil {
			return err
		}
		return g.body.Speak(b)
	})
	if err = errors.Join(err, harness.Pause(ctx, 2*time.Second)); err != nil {
		return err
	}
	n, first := phone.Ear.Count(cameraPitch, since)
	c.drill.Check("beeps of the body camera at the telephone", fmt.Sprint(harness.BeepsSaid), fmt.Sprint(n),
		n == harness.BeepsSaid)
	c.drill.Figure("gb28181_mouth_to_ear_ms", float64(first.Sub(since).Milliseconds()))
	return nil
}

// signalling has tshark check the captured SIP. A missing capture is a failure only as root, since other
// users may lack the permission.
func (g *gbCameras) signalling(ctx context.Context, c *cameraDrill) error {
	noCapture := func(why string) error {
		c.drill.Say("nobody could look at the signalling: %s", why)
		if os.Geteuid() == 0 {
			c.drill.Check("the signalling is captured", "yes", why, false)
		}
		return nil
	}
	if g.dumpcap == nil {
		return noCapture("dumpcap does not run")
	}
	harness.Sleep(ctx, time.Second)
	_ = g.dumpcap.Stop(5 * time.Second) // what it has written is enough
	if info, err := os.Stat(g.captureFile); err != nil || info.Size() < 1000 {
		return noCapture(g.dumpcap.Log().Tail(200))
	}
	port := g.listen[strings.LastIndexByte(g.listen, ':')+1:]
	count := func(filter string) (int, error) {
		output, err := exec.CommandContext(ctx, "tshark", "-r", g.captureFile, "-d", "udp.port=="+port+",sip",
			"-Y", filter, "-T", "fields", "-e", "frame.number").Output()
		return strings.Count(string(output), "\n"), err
	}
	all, err := count("sip")
	if err != nil {
		return err
	}
	bad, err := count("sip && (_ws.malformed || _ws.expert.severity == \"Error\")")
	if err != nil {
		return err
	}
	c.drill.Check("SIP that tshark cannot read", "0", fmt.Sprintf("%d of %d", bad, all), bad == 0 && all > 100)
	return nil
}
