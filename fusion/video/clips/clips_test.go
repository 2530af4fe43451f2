package clips_test

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"os/exec"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/clips"
	"github.com/guantong-net/guantong/fusion/video/frame"
	"github.com/guantong-net/guantong/fusion/video/recorder"
	"github.com/guantong-net/guantong/testbed/check/needs"
)

const began = 1_700_000_000_000

var camera = fusion.ID{7}

// dam is a site with one camera. The test sets its clock.
type dam struct {
	t        *testing.T
	runner   *clips.Runner
	source   *video.Source
	recorder *recorder.Recorder
	stop     func()

	mu       sync.Mutex
	now      time.Time
	always   bool
	leads    bool
	requests []state.PictureRequest
	files    map[string][]byte
	replies  map[fusion.ID]state.PictureReply
	refuses  error // the error of Reply
	tried    int
	filmed   int
}

type eye struct{}

func (eye) Start()             {}
func (eye) Stop()              {}
func (eye) KeyFrame(uint8)     {}
func (eye) Rate(uint8, uint64) {}

func (d *dam) clock() time.Time {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.now
}

func newDam(t *testing.T, always, small bool) *dam {
	d := &dam{t: t, now: time.UnixMilli(began), always: always, leads: true, files: make(map[string][]byte), replies: make(map[fusion.ID]state.PictureReply)}
	sw := video.New(video.Deps{Now: d.clock})
	var err error
	if d.recorder, err = recorder.Open(recorder.Config{Dir: t.TempDir(), Switch: sw, Now: d.clock, Always: func(i video.Info) bool { return d.always || d.runner.Films(i.ID) }}); err != nil {
		t.Fatal(err)
	}
	deps := clips.Deps{
		Site: 2, Recordings: d.recorder, Leads: func() bool { return d.leads }, Now: d.clock, Log: slog.New(slog.DiscardHandler),
		Live:     func(id fusion.ID) (i video.Info, on bool) { i = d.source.Info(); return i, i.Online && i.ID == id },
		Requests: func() ([]state.PictureRequest, error) { return d.requests, nil },
		Store: func(_ context.Context, name, kind string, r io.Reader) (state.Attachment, error) {
			data, err := io.ReadAll(r)
			d.files[name] = data
			return state.Attachment{Name: name, Type: kind, Size: int64(len(data))}, err
		},
		Reply: func(_ context.Context, q state.PictureRequest, x state.PictureReply) error {
			if d.tried++; d.refuses != nil {
				return d.refuses
			}
			d.replies[q.ID] = x
			d.requests = nil
			return nil
		},
	}
	if small {
		deps.Transcoder = clips.FindTranscoder()
	}
	d.runner = clips.New(deps)
	if d.source, err = sw.Add(video.Info{ID: camera, Name: "坝顶 1/2", Codec: video.H264, Groups: []fusion.Number{10100}, Online: true}, eye{}); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	over := make(chan error, 1)
	go func() { over <- d.recorder.Run(ctx) }()
	d.stop = sync.OnceFunc(func() {
		cancel()
		if err := <-over; err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(d.stop)
	return d
}

// pictures makes ten seconds of film with ffmpeg: ten pictures a second, with a key frame every two seconds.
func pictures(t *testing.T) (list [][]byte) {
	needs.Programs(t, "ffmpeg")
	out, err := exec.CommandContext(t.Context(), "ffmpeg", "-loglevel", "error", "-nostdin", "-f", "lavfi", "-i", "testsrc=size=960x540:rate=10:duration=10", "-g", "20", "-c:v", "libx264", "-preset", "ultrafast", "-x264-params", "aud=1",
		"-f", "h264", "-").Output()
	if err != nil {
		t.Fatal(err)
	}
	mark := []byte{0, 0, 0, 1, 9}
	for _, p := range bytes.Split(out, mark)[1:] {
		_, rest, _ := bytes.Cut(p, []byte{0, 0, 1})
		list = append(list, append([]byte{0, 0, 0, 1}, rest...))
	}
	if len(list) != 100 {
		t.Fatalf("%d pictures", len(list))
	}
	return list
}

// shoot films ten seconds, once the source is being recorded.
func (d *dam) shoot() {
	list := pictures(d.t)
	for on := false; !on; on, _ = d.recorder.Recording(camera) {
		time.Sleep(time.Millisecond) // the recorder checks every second
	}
	pack := frame.NewPacker(video.H264)
	for _, data := range list {
		pack.Pack(0, frame.Picture{Time: uint32(d.filmed * 9000), Data: data}, d.source.Push)
		d.filmed++
		d.wait(100 * time.Millisecond)
	}
}

func (d *dam) wait(t time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.now = d.now.Add(t)
}

func (d *dam) ask(id byte, seconds int, from int64) state.PictureRequest {
	return state.PictureRequest{ID: fusion.ID{id}, Source: camera, Site: 2, Group: 10100, Unit: 10001, From: state.Millis(from), Seconds: seconds, At: state.Millis(d.clock().UnixMilli()), State: state.PicturesAsked, Precedence: fusion.Routine}
}

// serve makes a request and returns the answer.
func (d *dam) serve(q state.PictureRequest) (state.PictureReply, bool) {
	d.requests = []state.PictureRequest{q}
	d.runner.Serve(d.t.Context())
	x, there := d.replies[q.ID]
	return x, there
}

// probe returns what ffprobe finds in a file: codec, width, height and number of pictures.
func probe(t *testing.T, data []byte) string {
	t.Helper()
	needs.Programs(t, "ffprobe")
	cmd := exec.CommandContext(t.Context(), "ffprobe", "-v", "error", "-count_frames", "-show_entries", "stream=codec_name,width,height,nb_read_frames", "-of", "csv=p=0", "-")
	cmd.Stdin = bytes.NewReader(data)
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	return string(bytes.TrimSpace(out))
}

func TestAClipIsCutFromWhatWasRecorded(t *testing.T) {
	d := newDam(t, true, true)
	d.shoot()
	d.stop()
	d.wait(time.Hour) // the link was down meanwhile
	// Recordings have pieces of two seconds, which may begin with the second picture.
	x, _ := d.serve(d.ask(1, 3, began+4500))
	if len(x.Files) != 1 || x.Files[0].Name != "坝顶_1_2_20231115_061324.mp4" || x.Files[0].Type != "video/mp4" {
		t.Fatalf("%+v", x)
	}
	if got := probe(t, d.files[x.Files[0].Name]); got != "h264,640,360,40" {
		t.Errorf("the clip is %s", got)
	}
	d.source.Remove()
	d.source.Change(video.Info{Name: "坝顶 1/2", Groups: []fusion.Number{10100}})
	x, _ = d.serve(d.ask(2, 0, began))
	if len(x.Files) != 1 || x.Files[0].Type != "image/jpeg" {
		t.Fatalf("%+v", x)
	}
	if got := probe(t, d.files[x.Files[0].Name]); got != "mjpeg,960,540,1" {
		t.Errorf("the still is %s", got)
	}
}

func TestWhatWasNotRecordedIsFilmedNow(t *testing.T) {
	d := newDam(t, false, false)
	q := d.ask(1, 5, began-5000)
	if _, done := d.serve(q); done || d.runner.Films(camera) {
		t.Fatal("the node that may have recorded it gets no time to answer")
	}
	d.wait(4 * time.Second)
	if _, done := d.serve(q); done || !d.runner.Films(camera) {
		t.Fatal("it is not filmed")
	}
	d.shoot()
	d.stop()
	x, _ := d.serve(q)
	if len(x.Files) != 1 || x.Files[0].Type != "video/mp4" {
		t.Fatalf("%+v", x)
	}
	if got := probe(t, d.files[x.Files[0].Name]); got != "h264,960,540,60" {
		t.Errorf("the clip is %s", got)
	}
	if d.runner.Serve(t.Context()); d.runner.Films(camera) {
		t.Error("it is filmed on and on")
	}
}

func TestWhatCannotBeHadIsRefused(t *testing.T) {
	d := newDam(t, false, false)
	q := d.ask(1, 5, began)
	q.Group = 10200
	if x, _ := d.serve(q); x.Reason != "source_not_shown" {
		t.Errorf("another group: %+v", x)
	}
	d.refuses = fusion.E(fusion.NotAllowed, "unit_revoked", "")
	q.ID = fusion.ID{3}
	for range 3 {
		d.serve(q)
		d.wait(time.Hour)
	}
	if d.tried != 2 {
		t.Errorf("a reply that the record refuses was tried %d times", d.tried-1)
	}
	d.refuses = nil
	d.source.Change(video.Info{Name: "坝顶", Groups: []fusion.Number{10100}})
	q = d.ask(2, 5, began)
	if _, done := d.serve(q); done {
		t.Error("refused at once")
	}
	d.wait(2 * time.Minute)
	d.leads = false
	if _, done := d.serve(q); done {
		t.Error("refused by a node that does not lead")
	}
	d.leads = true
	if x, _ := d.serve(q); x.Reason != "source_offline" {
		t.Errorf("offline: %+v", x)
	}
}
