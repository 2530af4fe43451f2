package scene

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

const (
	droneName        = "无人机"
	provinceConsoles = 20
	watchFor         = 10 * time.Second
)

// flight is a drone at the township, and those who watch it.
type flight struct {
	*levels
	source  fusion.ID
	pilot   *viewer   // at the township: its pictures' times are the reference
	viewers []*viewer // the province's first
	page    *peer.Page
}

func playVideo(ctx context.Context, d *harness.Drill) error {
	ports, err := peer.FreePorts(1)
	if err != nil {
		return err
	}
	l, err := startLevels(ctx, d, "video", fmt.Sprintf("cameras: {rtmp: {listen: '127.0.0.1:%d'}}\n", ports[0]))
	if err != nil {
		return err
	}
	f := &flight{levels: l}
	return harness.InTurn(ctx, f.stream, f.openConsoles, f.watch, f.measure, f.leave, f.rain, f.killCounty)
}

// stream lets ffmpeg send what a drone's app would: 720p at 500 kbit/s, with a key frame every second.
func (f *flight) stream(ctx context.Context) error {
	var key wire.StreamKeyReply
	if err := f.node(township).Admin().Call(ctx, http.MethodPost, "/video/keys",
		wire.StreamKeyRequest{Name: droneName, Groups: []fusion.Number{everybody}}, &key); err != nil {
		return err
	}
	drone, err := peer.StartProcess(f.Life, f.Dir, nil, "ffmpeg", "-v", "error", "-nostdin", "-re", "-f", "lavfi", "-i",
		"testsrc2=size=1280x720:rate=15", "-c:v", "libx264", "-preset", "ultrafast", "-tune", "zerolatency", "-pix_fmt", "yuv420p",
		"-b:v", "500k", "-maxrate", "500k", "-bufsize", "200k", "-g", "15", "-f", "flv", key.Addresses[0])
	if err == nil {
		f.AtEnd(drone.Kill)
	}
	return err
}

func (f *flight) openConsoles(ctx context.Context) (err error) {
	for i, at := range append(slices.Repeat([]fusion.Site{province}, provinceConsoles-1), city, county, township) {
		v, err := f.openViewer(ctx, at, uint16(200+i))
		if err != nil {
			return err
		}
		f.viewers = append(f.viewers, v)
	}
	f.pilot = f.viewers[len(f.viewers)-1]
	source, took, err := f.viewers[0].find(ctx, droneName)
	f.source = source
	f.Figure("source_listed_ms", milliseconds(took))
	account, addErr := f.addUser(ctx, province, 199, fusion.Dispatcher)
	if err = errors.Join(err, addErr); err != nil {
		return err
	}
	desk, err := f.NewConsole(ctx, f.node(province).Server, "province", "dispatcher", fusion.NewNumber(province, 199), account)
	if err != nil {
		return err
	}
	f.page = desk.Page
	return harness.InTurnWith(ctx, f.page, harness.Click("nav-video"), harness.TypeInto("source-find", droneName),
		harness.Appears("source-"+f.source.String()))
}

// watch begins with Chromium, when no link carries the source yet.
func (f *flight) watch(ctx context.Context) error {
	began := time.Now()
	if err := harness.InTurnWith(ctx, f.page, harness.Click("source-"+f.source.String()),
		harness.Holds(`[...document.querySelectorAll('video')].some(v => v.videoWidth === 1280)`)); err != nil {
		f.Screenshot("province", f.page)
		return err
	}
	slowest := time.Since(began)
	f.Figure("first_picture_in_chromium_ms", milliseconds(slowest))
	for _, v := range f.viewers {
		if _, _, err := v.find(ctx, droneName); err != nil {
			return err
		}
		took, err := v.watch(ctx, f.source)
		if err != nil {
			return err
		}
		slowest = max(slowest, took)
	}
	f.AtMost("first_picture_ms", milliseconds(slowest), 2000)
	return errors.Join(f.SaveScreenshot("province")(ctx, f.page), harness.Pause(ctx, 3*time.Second))
}

// busiestLink returns the most octets that any link carries upwards within a time.
func (f *flight) busiestLink(ctx context.Context, within time.Duration) (octets float64) {
	before := make(map[string]uint64)
	for name, l := range f.Links {
		up, _ := l.Stats()
		before[name] = up.Octets
	}
	harness.Sleep(ctx, within)
	for name, l := range f.Links {
		up, _ := l.Stats()
		octets = max(octets, float64(up.Octets-before[name]))
	}
	return octets
}

func (f *flight) measure(ctx context.Context) error {
	for _, v := range f.viewers {
		v.look()
	}
	carried := f.busiestLink(ctx, watchFor)
	sent := f.pilot.look()
	f.Figure("link_octets_per_picture_octet", carried/float64(sent.octets))
	f.AtMost("copies_per_link_max", math.Round(carried/float64(sent.octets)), 1)
	if err := harness.Pause(ctx, time.Second); err != nil { // the last pictures are on their way
		return err
	}
	var delays []float64
	for _, v := range f.viewers[:provinceConsoles-1] {
		for picture, at := range v.look().pictures {
			if first, ok := sent.pictures[picture]; ok {
				delays = append(delays, milliseconds(at.Sub(first)-linksDelay))
			}
		}
	}
	f.AtLeast("pictures_seen_share", float64(len(delays))/float64(len(sent.pictures)*(provinceConsoles-1)), 0.99)
	f.AtMost("beyond_links_ms_p95", harness.P95(delays), 200)
	return nil
}

func (f *flight) leave(ctx context.Context) error {
	errs := []error{f.page.Open(ctx, "about:blank")}
	for _, v := range f.viewers {
		errs = append(errs, v.session.Unwatch(ctx, 0))
	}
	errs = append(errs, harness.Pause(ctx, 10*time.Second))
	const window = 4 * time.Second
	f.AtMost("links_after_last_viewer_bit_s", 8*f.busiestLink(ctx, window)/window.Seconds(), 4000) // keep-alives
	return errors.Join(errs...)
}
