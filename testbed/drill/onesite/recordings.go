package onesite

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"golang.org/x/sys/unix"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fault/powercut"
	"github.com/guantong-net/guantong/testbed/peer"
)

// The bench records 16 cameras of 2 Mbit/s at once. The files are short, and the disk becomes full in the
// middle.
const (
	benchCameras    = 16
	benchPictures   = 25 // pictures a second
	benchMbit       = 2  // Mbit/s of each
	benchFileLength = 10 * time.Second
	// Free octets at which the oldest files are removed: disk.warn and what the server has allocated ahead.
	diskMargin = 96 << 20
)

// BenchRecordings records 16 cameras over RTSP, and counts missing pictures.
func BenchRecordings(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	seconds := fs.Int("seconds", 60, "of recording")
	return func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, 8*time.Minute)
		defer cancel()
		b, err := newRecordingBench(ctx, d, *seconds)
		if err != nil {
			return err
		}
		first, err := awaitRecordings(ctx, b.api, benchCameras, 4*time.Second)
		if err != nil {
			return err
		}
		octetsInAll := int64(benchCameras*benchMbit*1e6/8) * int64(*seconds)
		if err := b.fill(octetsInAll / 2); err != nil {
			return err
		}
		cpu, took, err := cpuDuring(b.server, func() error {
			return harness.Pause(ctx, time.Duration(*seconds)*time.Second)
		})
		if err != nil {
			return err
		}
		end := time.Now()
		d.Figure("recording_millicores", cpu.Seconds()/took.Seconds()*1000)
		// The disk has room only for the last part.
		list, err := awaitUnbroken(ctx, b.api, end.Add(-time.Duration(*seconds)*time.Second/4), end)
		if err != nil {
			return err
		}
		b.stop()
		d.Check("cameras that were recorded without a break", strconv.Itoa(benchCameras), strconv.Itoa(len(list)),
			len(list) == benchCameras)
		gone := 0 // cameras whose recording begins later than at first, since its start was removed
		for _, r := range list {
			if slices.ContainsFunc(first, func(f wire.VideoRecording) bool { return f.Source == r.Source && f.From < r.From }) {
				gone++
			}
		}
		d.Check("cameras whose oldest recordings made room", strconv.Itoa(benchCameras), strconv.Itoa(gone),
			gone == benchCameras)
		for _, name := range []string{"failed", "dropped"} {
			n, err := harness.Metric(ctx, b.api, "video_recording_"+name+"_total")
			if err != nil {
				return err
			}
			d.AtMost("recording_"+name, n, 0)
		}
		if len(list) == 0 {
			return nil
		}
		return countPictures(ctx, d, b.api, list)
	}
}

// recordingBench is a server with a small disk, and its cameras.
type recordingBench struct {
	drill   *harness.Drill
	disk    *powercut.Disk // nil without root
	server  *peer.Server
	api     *peer.API
	cameras []*peer.Process
}

func newRecordingBench(ctx context.Context, d *harness.Drill, seconds int) (b *recordingBench, err error) {
	film := filepath.Join(d.Dir, "film.ts")
	if out, err := exec.CommandContext(ctx, "ffmpeg", "-hide_banner", "-loglevel", "error", "-nostdin", "-f", "lavfi", "-i", fmt.Sprintf("testsrc2=size=1280x720:rate=%d:duration=20", benchPictures),
		"-c:v", "libx264", "-preset", "ultrafast", "-tune", "zerolatency", "-g", "50", "-b:v", "2M", "-minrate", "2M", "-maxrate", "2M", "-bufsize", "1M", "-x264-params", "nal-hrd=cbr", "-f", "mpegts", film).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("ffmpeg: %w: %s", err, out)
	}
	b = &recordingBench{drill: d}
	d.AtEnd(b.stop)
	data, space := filepath.Join(d.Dir, "data"), "100GB"
	if os.Geteuid() == 0 {
		if b.disk, err = d.NewDisk(ctx, d.Dir, 1<<30); err != nil {
			return nil, err
		}
		data = filepath.Join(b.disk.Path(), "data")
	} else {
		space = fmt.Sprintf("%dMB", benchCameras*benchMbit*seconds/8/2) // half of what will be recorded
	}
	ports, err := peer.FreePorts(1)
	if err != nil {
		return nil, err
	}
	more := fmt.Sprintf("cameras:\n  rtsp: {listen: \"127.0.0.1:%d\"}\n  recording: {always: [drone], film: %s, space: %s, kept: 1MB}\n", ports[0], benchFileLength, space)
	if b.server, b.api, err = d.StartServer(ctx, peer.ServerConfig{Data: data, More: more}); err != nil {
		return nil, err
	}
	phone := b.server.Phones[0]
	for i := range benchCameras {
		to := fmt.Sprintf("rtsp://%s@127.0.0.1:%d/drone/%02d", url.UserPassword(phone.User, phone.Password), ports[0], i+1)
		p, err := peer.StartProcess(d.Life, "", nil, "ffmpeg", "-hide_banner", "-loglevel", "error", "-nostdin", "-re",
			"-stream_loop", "-1", "-i", film, "-c", "copy", "-f", "rtsp", "-rtsp_transport", "tcp", to)
		if err != nil {
			return nil, err
		}
		b.cameras = append(b.cameras, p)
	}
	return b, nil
}

// fill writes a large file, so that this many octets remain until the oldest recordings must be removed.
func (b *recordingBench) fill(room int64) error {
	if b.disk == nil {
		b.drill.Say("not root: the server has little space for recordings on a large disk")
		return nil
	}
	free, err := store.FreeAt(b.disk.Path())()
	if err != nil {
		return err
	}
	f, err := os.Create(filepath.Join(b.disk.Path(), "full"))
	if err != nil {
		return err
	}
	return errors.Join(unix.Fallocate(int(f.Fd()), 0, 0, int64(free)-diskMargin-room), f.Close())
}

func (b *recordingBench) stop() {
	for _, p := range b.cameras {
		p.Kill()
	}
}

// awaitUnbroken waits until each source has one recording that covers this period, and returns these. After
// 20 s it returns those that exist.
func awaitUnbroken(ctx context.Context, api *peer.API, from, to time.Time) (all []wire.VideoRecording, err error) {
	_, _, err = harness.PollFor(ctx, 20*time.Second, 250*time.Millisecond, func() (bool, error) {
		list, err := harness.FirstPage[wire.VideoRecording](ctx, api, "/video/recordings")
		all = covering(list, from, to)
		return len(all) >= benchCameras, err
	})
	return all, err
}

// covering returns one recording for each source that covers the whole period alone.
func covering(list []wire.VideoRecording, from, to time.Time) (all []wire.VideoRecording) {
	for _, r := range list {
		known := slices.ContainsFunc(all, func(o wire.VideoRecording) bool { return o.Source == r.Source })
		if !known && int64(r.From) <= from.UnixMilli() && int64(r.To) >= to.UnixMilli() {
			all = append(all, r)
		}
	}
	return all
}

// countPictures compares the recorded pictures with the number that a camera makes in that time.
func countPictures(ctx context.Context, d *harness.Drill, api *peer.API, list []wire.VideoRecording) error {
	octets, seconds, missing := 0.0, 0.0, 0
	for _, r := range list {
		p, err := probe(ctx, d, api, recordingFile(r), "packets")
		if err != nil {
			return err
		}
		octets, seconds = octets+p.Format.Octets, seconds+p.Format.Seconds
		missing += max(0, int(p.Format.Seconds*benchPictures+0.5)-p.Streams[0].Packets)
	}
	d.AtLeast("recorded_mbit_s", octets*8/1e6/seconds, 0.95*benchMbit) // of each camera
	d.Figure("recorded_s", seconds/float64(len(list)))
	d.AtMost("pictures_missing", float64(missing), 0)
	return nil
}
