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

// testSite is a site with one camera. The test sets its clock.
type testSite struct {
	t        *testing.T
	runner   *clips.Runner
	source   *video.Source
	recorder *recorder.Recorder
	stop     func()

	mu            sync.Mutex
	now           time.Time
	alwaysRecord  bool
	leads         bool
	requests      []state.PictureRequest
	files         map[string][]byte
	replies       map[fusion.ID]state.PictureReply
	replyErr      error
	replyAttempts int
	filmed        int
}

type nopOrigin struct{}

func (nopOrigin) Start()             {}
func (nopOrigin) Stop()              {}
func (nopOrigin) KeyFrame(uint8)     {}
func (nopOrigin) Rate(uint8, uint64) {}

func (s *testSite) clock() time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.now
}

func newTestSite(t *testing.T, alwaysRecord, transcode bool) *testSite {
	s := &testSite{t: t, now: time.UnixMilli(began), alwaysRecord: alwaysRecord, leads: true, files: make(map[string][]byte), replies: make(map[fusion.ID]state.PictureReply)}
	sw := video.New(video.Deps{Now: s.clock})
	var err error
	if s.recorder, err = recorder.Open(recorder.Config{Dir: t.TempDir(), Switch: sw, Now: s.clock, Always: func(i video.Info) bool { return s.alwaysRecord || s.runner.Films(i.ID) }}); err != nil {
		t.Fatal(err)
	}
	deps := clips.Deps{
		Site: 2, Recordings: s.recorder, Leads: func() bool { return s.leads }, Now: s.clock, Log: slog.New(slog.DiscardHandler),
		Live:     func(id fusion.ID) (i video.Info, on bool) { i = s.source.Info(); return i, i.Online && i.ID == id },
		Requests: func() ([]state.PictureRequest, error) { return s.requests, nil },
		Store: func(_ context.Context, name, kind string, r io.Reader) (state.Attachment, error) {
			data, err := io.ReadAll(r)
			s.files[name] = data
			return state.Attachment{Name: name, Type: kind, Size: int64(len(data))}, err
		},
		Reply: func(_ context.Context, q state.PictureRequest, reply state.PictureReply) error {
			if s.replyAttempts++; s.replyErr != nil {
				return s.replyErr
			}
			s.replies[q.ID] = reply
			s.requests = nil
			return nil
		},
	}
	if transcode {
		deps.Transcoder = clips.FindTranscoder()
	}
	s.runner = clips.New(deps)
	if s.source, err = sw.Add(video.Info{ID: camera, Name: "坝顶 1/2", Codec: video.H264, Groups: []fusion.Number{10100}, Online: true}, nopOrigin{}); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- s.recorder.Run(ctx) }()
	s.stop = sync.OnceFunc(func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(s.stop)
	return s
}

// pictures makes ten seconds of film with ffmpeg: ten pictures a second, with a key frame every two seconds.
func pictures(t *testing.T) (list [][]byte) {
	needs.Programs(t, "ffmpeg")
	out, err := exec.CommandContext(t.Context(), "ffmpeg", "-loglevel", "error", "-nostdin", "-f", "lavfi", "-i", "testsrc=size=960x540:rate=10:duration=10", "-g", "20", "-c:v", "libx264", "-preset", "ultrafast", "-x264-params", "aud=1",
		"-f", "h264", "-").Output()
	if err != nil {
		t.Fatal(err)
	}
	delimiter := []byte{0, 0, 0, 1, 9}
	for _, p := range bytes.Split(out, delimiter)[1:] {
		_, rest, _ := bytes.Cut(p, []byte{0, 0, 1})
		list = append(list, append([]byte{0, 0, 0, 1}, rest...))
	}
	if len(list) != 100 {
		t.Fatalf("%d pictures", len(list))
	}
	return list
}

// shoot films ten seconds, once the source is being recorded.
func (s *testSite) shoot() {
	list := pictures(s.t)
	for on := false; !on; on, _ = s.recorder.Recording(camera) {
		time.Sleep(time.Millisecond) // the recorder checks every second
	}
	pack := frame.NewPacker(video.H264)
	for _, data := range list {
		pack.Pack(0, frame.Picture{Time: uint32(s.filmed * 9000), Data: data}, s.source.Push)
		s.filmed++
		s.advance(100 * time.Millisecond)
	}
}

func (s *testSite) advance(t time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.now = s.now.Add(t)
}

func (s *testSite) newRequest(id byte, seconds int, from int64) state.PictureRequest {
	return state.PictureRequest{ID: fusion.ID{id}, Source: camera, Site: 2, Group: 10100, Unit: 10001, From: state.Millis(from), Seconds: seconds, At: state.Millis(s.clock().UnixMilli()), State: state.PicturesAsked, Precedence: fusion.Routine}
}

// serve makes a request and returns the answer.
func (s *testSite) serve(q state.PictureRequest) (state.PictureReply, bool) {
	s.requests = []state.PictureRequest{q}
	s.runner.Serve(s.t.Context())
	reply, answered := s.replies[q.ID]
	return reply, answered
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
	s := newTestSite(t, true, true)
	s.shoot()
	s.stop()
	s.advance(time.Hour) // the link was down meanwhile
	// Recordings have pieces of two seconds, which may begin with the second picture.
	reply, _ := s.serve(s.newRequest(1, 3, began+4500))
	if len(reply.Files) != 1 || reply.Files[0].Name != "坝顶_1_2_20231115_061324.mp4" || reply.Files[0].Type != "video/mp4" {
		t.Fatalf("%+v", reply)
	}
	if got := probe(t, s.files[reply.Files[0].Name]); got != "h264,640,360,40" {
		t.Errorf("the clip is %s", got)
	}
	// With the camera gone, a still comes from the recording.
	s.source.Remove()
	s.source.Change(video.Info{Name: "坝顶 1/2", Groups: []fusion.Number{10100}})
	reply, _ = s.serve(s.newRequest(2, 0, began))
	if len(reply.Files) != 1 || reply.Files[0].Type != "image/jpeg" {
		t.Fatalf("%+v", reply)
	}
	if got := probe(t, s.files[reply.Files[0].Name]); got != "mjpeg,960,540,1" {
		t.Errorf("the still is %s", got)
	}
}

func TestWhatWasNotRecordedIsFilmedNow(t *testing.T) {
	s := newTestSite(t, false, false)
	q := s.newRequest(1, 5, began-5000)
	if _, done := s.serve(q); done || s.runner.Films(camera) {
		t.Fatal("the node that may have recorded it gets no time to answer")
	}
	s.advance(4 * time.Second)
	if _, done := s.serve(q); done || !s.runner.Films(camera) {
		t.Fatal("the camera isn't filmed after the grace period")
	}
	s.shoot()
	s.stop()
	reply, _ := s.serve(q)
	if len(reply.Files) != 1 || reply.Files[0].Type != "video/mp4" {
		t.Fatalf("%+v", reply)
	}
	if got := probe(t, s.files[reply.Files[0].Name]); got != "h264,960,540,60" {
		t.Errorf("the clip is %s", got)
	}
	if s.runner.Serve(t.Context()); s.runner.Films(camera) {
		t.Error("the camera is still filmed after the request was answered")
	}
}

func TestWhatCannotBeHadIsRefused(t *testing.T) {
	s := newTestSite(t, false, false)
	q := s.newRequest(1, 5, began)
	q.Group = 10200
	if reply, _ := s.serve(q); reply.Reason != "source_not_shown" {
		t.Errorf("another group: %+v", reply)
	}
	// A reply that the record refuses is not tried again.
	s.replyErr = fusion.E(fusion.NotAllowed, "unit_revoked", "")
	q.ID = fusion.ID{3}
	for range 3 {
		s.serve(q)
		s.advance(time.Hour)
	}
	if s.replyAttempts != 2 {
		t.Errorf("a reply that the record refuses was tried %d times", s.replyAttempts-1)
	}
	// A request for an offline camera is refused only by the leader, and only after a wait.
	s.replyErr = nil
	s.source.Change(video.Info{Name: "坝顶", Groups: []fusion.Number{10100}})
	q = s.newRequest(2, 5, began)
	if _, done := s.serve(q); done {
		t.Error("refused at once")
	}
	s.advance(2 * time.Minute)
	s.leads = false
	if _, done := s.serve(q); done {
		t.Error("refused by a node that does not lead")
	}
	s.leads = true
	if reply, _ := s.serve(q); reply.Reason != "source_offline" {
		t.Errorf("offline: %+v", reply)
	}
}
