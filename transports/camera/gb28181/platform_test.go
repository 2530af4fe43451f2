package gb28181

import (
	"bytes"
	"context"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/fake/gbcamera"
	"github.com/guantong-net/guantong/transports/camera/gb28181/ps"
)

// A higher platform gets our catalogue, watches a camera over each transport, steers it and plays its
// recordings. ffprobe finds every picture in what the platform received.
func TestAHigherPlatform(t *testing.T) {
	t.Parallel()
	const platformID, ourIDThere, offered = "33030000002000000001", "33032400002000000002", "33032400001310000101"
	p, err := gbcamera.StartPlatform(gbcamera.PlatformConfig{ID: platformID, User: ourIDThere, Password: "city", Speed: 8, Slow: 200 * time.Millisecond, Asks: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		p.Close()
		for _, f := range p.Faults() {
			t.Errorf("the platform: %s", f)
		}
	})
	x := newSite(t, Config{Secret: password, Devices: []Device{{ID: deviceID, Unit: 10801, Kind: video.Fixed}}, Upwards: []Platform{{
		Name: "市局", ID: platformID, Address: p.Addr(), User: ourIDThere, Password: "city", Alive: 100 * time.Millisecond, Cameras: []Offer{{ID: offered, Source: "坝顶1号", Steer: true}},
	}}}, 1)
	d := x.registered(gbcamera.Config{Name: "坝顶", Clip: clipOf(t)})
	x.waitForSources(1)
	x.waitFor("it is registered there", func() bool { return p.Alive() > 1 })
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	list, err := p.Ask(ctx, "Query", "Catalog", ourIDThere, "")
	if err != nil || !strings.Contains(list[0], offered) || !strings.Contains(list[0], "坝顶1号") || !strings.Contains(list[0], "<Status>ON</Status>") {
		t.Fatalf("%q, %v", list, err)
	}
	if err := p.Order(ctx, offered, "<PTZCmd>A50F01021F0000D6</PTZCmd>\r\n"); err != nil {
		t.Fatal(err)
	}
	x.waitFor("the order", func() bool { return len(d.Orders()) == 1 && d.Orders()[0] == "A50F01021F0000D6" })
	file := filepath.Join(t.TempDir(), "seen.ps")
	for _, tcpSetup := range []string{"", "active", "passive"} { // "": UDP
		v, err := p.Watch(ctx, offered, tcpSetup, file, time.Time{}, time.Time{})
		if err != nil {
			t.Fatalf("%q: %v", tcpSetup, err)
		}
		x.waitFor("pictures "+tcpSetup, func() bool { _, n, _ := v.Seen(); return n >= 15 })
		if err := v.Hang(ctx); err != nil {
			t.Errorf("%q: %v", tcpSetup, err)
		}
		_, frames, lost := v.Seen()
		if n := countFrames(t, file); n < frames-1 || lost != 0 {
			t.Errorf("%q: ffprobe finds %d of %d pictures, %d packets are lost", tcpSetup, n, frames, lost)
		}
	}
	x.checkSubscriptions(ctx, p, d)
	// The platform downloads a recording.
	now := time.Now().Truncate(time.Second)
	v, err := p.Watch(ctx, offered, "", file, now.Add(-time.Hour), now)
	if err != nil {
		t.Fatal(err)
	}
	x.waitFor("the recording", func() bool { _, n, _ := v.Seen(); return n >= 3 })
	x.waitFor("its end", v.Over)
	if _, n, _ := v.Seen(); n < 45 || !slices.Equal(d.Speeds(), []int64{8}) {
		t.Errorf("%d pictures of two seconds, at %v times the speed", n, d.Speeds())
	}
	if err := v.Hang(ctx); err != nil {
		t.Error(err)
	}
	// A running call ends when the platform becomes unreachable.
	if v, err = p.Watch(ctx, offered, "", file, time.Time{}, time.Time{}); err != nil {
		t.Fatal(err)
	}
	x.waitFor("pictures", func() bool { _, n, _ := v.Seen(); return n > 0 })
	x.server.platforms[0].setReachable(false, errSilent)
	x.waitFor("the end of what it watched when it was lost", func() bool { return v.Over() && d.Films() == 0 })
	if err := v.Hang(ctx); err != nil {
		t.Error(err)
	}
}

// Viewers at a higher platform hear the camera, too.
func TestAHigherPlatformHears(t *testing.T) {
	t.Parallel()
	const platformID, ourIDThere, offered = "33030000002000000001", "33032400002000000002", "33032400001310000101"
	p, err := gbcamera.StartPlatform(gbcamera.PlatformConfig{ID: platformID, User: ourIDThere, Password: "city", NoSSRC: true, Subject: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		p.Close()
		for _, f := range p.Faults() {
			t.Errorf("the platform: %s", f)
		}
	})
	x := newSite(t, Config{Secret: password, Upwards: []Platform{{Name: "市局", ID: platformID, Address: p.Addr(), User: ourIDThere, Password: "city", Cameras: []Offer{{ID: offered, Source: "坝顶1号"}}}}}, 1)
	x.waitFor("it is registered there", func() bool { return p.Registered() > 0 })
	if _, err := p.Watch(t.Context(), offered, "", filepath.Join(t.TempDir(), "none.ps"), time.Time{}, time.Time{}); err == nil || !strings.Contains(err.Error(), "480") {
		t.Errorf("a camera that is not there yet: %v", err)
	}
	tone := bytes.Repeat([]byte{0xaa, 0xaa, 0xaa, 0xaa, 0x2a, 0x2a, 0x2a, 0x2a}, 40) // 1 kHz, near full scale
	x.registered(gbcamera.Config{Name: "坝顶", Clip: clipOf(t), Sound: func() []byte { return tone }})
	x.waitForSources(1)
	file := filepath.Join(t.TempDir(), "heard.ps")
	v, err := p.Watch(t.Context(), offered, "", file, time.Time{}, time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	x.waitFor("its sound", func() bool {
		b, err := os.ReadFile(file)
		loud := 0
		r := ps.NewReader(func(p ps.Piece) {
			if p.Type == ps.G711A && !p.Video {
				// 0xd5 and 0x55 are silence in A-law.
				loud += len(p.Data) - bytes.Count(p.Data, []byte{0xd5}) - bytes.Count(p.Data, []byte{0x55})
			}
		})
		r.Write(b)
		return err == nil && loud > 8000
	})
	if err := v.Hang(t.Context()); err != nil {
		t.Error(err)
	}
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	// The program stream map: ZLMediaKit uses only the first one.
	_, first, _ := bytes.Cut(b, []byte{0, 0, 1, 0xBC})
	if len(first) < 20 || first[8] != ps.H264 || first[12] != ps.G711A {
		t.Errorf("the first map is %x", first[:min(20, len(first))])
	}
}

// A platform that restarts closes its connection and has forgotten us.
func TestAPlatformThatRestartsIsRegisteredWithAtOnce(t *testing.T) {
	t.Parallel()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	registered := make(chan net.Conn, 10)
	var serving sync.WaitGroup
	serving.Go(func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			serving.Go(func() { registrar(c, registered) })
		}
	})
	x := newSite(t, Config{Upwards: []Platform{{Name: "市局", ID: "33030000002000000001", Address: l.Addr().String(), TCP: true, User: "33032400002000000002", Password: "city"}}}, 20)
	for range 3 {
		c := <-registered
		x.waitFor("the link is used", func() bool { return x.server.platforms[0].connected() })
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	}
	x.stop()
	if err := l.Close(); err != nil {
		t.Error(err)
	}
	serving.Wait()
}

// registrar accepts every request of a connection and reports the registrations.
func registrar(c net.Conn, registered chan<- net.Conn) {
	defer func() { _ = c.Close() }()
	stream, buf := sip.NewParser().NewSIPStream(), make([]byte, 4096)
	for {
		n, err := c.Read(buf)
		if err != nil {
			return
		}
		// After an incomplete message the rest follows.
		_ = stream.ParseSIPStream(buf[:n], func(m sip.Message) {
			req, ok := m.(*sip.Request)
			if !ok {
				return
			}
			_, _ = io.WriteString(c, sip.NewResponseFromRequest(req, 200, "OK", nil).String())
			if req.Method == sip.REGISTER && req.GetHeader("Expires").Value() != "0" {
				registered <- c
			}
		})
	}
}

// If a platform grants a shorter registration than requested, it is renewed in time, even if signs of life
// are rare.
func TestAShortRegistration(t *testing.T) {
	t.Parallel()
	p, err := gbcamera.StartPlatform(gbcamera.PlatformConfig{ID: "33030000002000000001", User: "33032400002000000002", Password: "city", Grants: 1})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	x := newSite(t, Config{Upwards: []Platform{{Name: "市局", ID: "33030000002000000001", Address: p.Addr(), User: "33032400002000000002", Password: "city"}}}, 1)
	x.waitFor("it registers again", func() bool { return p.Registered() >= 3 })
}

func TestHowLongARegistrationLasts(t *testing.T) {
	const own, other = "<sip:" + serverID + "@192.0.2.1>", "<sip:" + deviceID + "@192.0.2.2>"
	for text, want := range map[string]time.Duration{
		"Expires: 600": 10 * time.Minute, "Expires: 7200": time.Hour, "Expires: 0": time.Hour, "Expires: x": time.Hour, "X: 1": time.Hour,
		"Expires: 600\r\nContact: " + own + ";expires=60": time.Minute, "Expires: 600\r\nContact: " + own + "\r\nContact: " + other + ";expires=60": 10 * time.Minute,
	} {
		m, err := sip.ParseMessage([]byte("SIP/2.0 200 OK\r\n" + text + "\r\n\r\n"))
		if err != nil {
			t.Fatal(err)
		}
		if got := granted(m.(*sip.Response), serverID, time.Hour); got != want {
			t.Errorf("%q: %v", text, got)
		}
	}
}

// checkSubscriptions checks that the platform is notified of a camera's state, of the location of the unit
// that carries it, and of that unit's alert.
func (x *site) checkSubscriptions(ctx context.Context, p *gbcamera.Platform, d *gbcamera.Device) {
	x.t.Helper()
	list := make(map[string]any)
	for kind, event := range map[string]string{"Catalog": "Catalog", "MobilePosition": "presence", "Alarm": "Alarm"} {
		var err error
		if list[kind], err = p.Follow(ctx, nil, event, kind, "<Interval>1</Interval>\r\n", 600); err != nil {
			x.t.Fatalf("%s: %v", kind, err)
		}
	}
	x.waitFor("how the camera is", func() bool { return strings.Contains(strings.Join(p.Notes("Catalog"), ""), "<Event>ON</Event>") })
	x.waitFor("where it is", func() bool {
		return strings.Contains(strings.Join(p.Notes("MobilePosition"), ""), "<Longitude>120.500000</Longitude>")
	})
	x.server.Raised(Alarm{Unit: 10801, Text: "溃口", At: time.Now()})
	x.server.Raised(Alarm{Unit: 10802, Text: "别处", At: time.Now()})
	x.waitFor("an alert", func() bool { return strings.Contains(strings.Join(p.Notes("Alarm"), ""), "溃口") })
	if err := d.Register(ctx, 0); err != nil {
		x.t.Fatal(err)
	}
	x.waitFor("that the camera is gone", func() bool { return strings.Contains(strings.Join(p.Notes("Catalog"), ""), "<Event>OFF</Event>") })
	// After the platform has unsubscribed, the camera's return isn't reported.
	if _, err := p.Follow(ctx, list["Catalog"], "Catalog", "Catalog", "", 0); err != nil {
		x.t.Error(err)
	}
	n := len(p.Notes("Catalog"))
	if err := d.Register(ctx, time.Hour); err != nil {
		x.t.Fatal(err)
	}
	x.waitForSources(1)
	if len(p.Notes("Catalog")) != n || len(p.Notes("Alarm")) != 1 {
		x.t.Errorf("the platform got notifications that it shouldn't; alarms: %q", p.Notes("Alarm"))
	}
	if _, err := p.Follow(ctx, nil, "weather", "Weather", "", 600); err == nil {
		x.t.Error("a subscription to an unknown event was accepted")
	}
}

// countFrames counts the pictures that ffprobe decodes, and fails if it reports errors.
func countFrames(t *testing.T, file string) int {
	t.Helper()
	needs.Programs(t, "ffprobe")
	output, err := exec.CommandContext(t.Context(), "ffprobe", "-v", "error", "-count_frames", "-select_streams", "v", "-show_entries", "stream=codec_name,nb_read_frames", "-of", "csv", file).CombinedOutput()
	n, bad := 0, ""
	for line := range strings.Lines(string(output)) {
		if rest, ok := strings.CutPrefix(strings.TrimSpace(line), "stream,h264,"); ok {
			for _, c := range rest {
				n = 10*n + int(c-'0')
			}
		} else if !strings.Contains(line, "[mp2 @") { // FFmpeg doesn't support G.711 in a program stream
			bad += line
		}
	}
	if err != nil || bad != "" {
		t.Errorf("ffprobe: %v: %s", err, bad)
	}
	return n
}

func TestTwoPlatformsWithOneNameAreReportedPlainly(t *testing.T) {
	err := Config{Upwards: []Platform{{Name: "city"}, {Name: "city"}}}.Check()
	if err == nil || !strings.Contains(err.Error(), `two higher platforms have the name "city"`) {
		t.Error(err)
	}
}
