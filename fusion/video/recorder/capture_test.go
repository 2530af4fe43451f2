package recorder

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// loopingCamera is a camera that shows the same ten seconds repeatedly while somebody watches.
type loopingCamera struct {
	list []frame.Picture
	pack *frame.Packer
	src  *video.Source
	on   atomic.Bool
	n    int
}

func (p *loopingCamera) Start()             { p.on.Store(true) }
func (p *loopingCamera) Stop()              { p.on.Store(false) }
func (p *loopingCamera) KeyFrame(uint8)     {}
func (p *loopingCamera) Rate(uint8, uint64) {}
func (p *loopingCamera) show(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		pic := p.list[p.n%len(p.list)]
		pic.Time = uint32(p.n) * second / 10
		p.n++
		if p.on.Load() {
			p.pack.Pack(0, pic, p.src.Push)
		}
	}
}

// TestSourcesAreRecordedWhenTheyShouldBe follows a source that is always recorded and one that is switched
// on, through a restart and an absence.
func TestSourcesAreRecordedWhenTheyShouldBe(t *testing.T) {
	list, dir := tenSecondsOfVideo(t, video.H264, "-bf", "0"), t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		sw := video.New(video.Deps{})
		cameras := make([]*loopingCamera, 3)
		for i := range cameras {
			cameras[i] = &loopingCamera{list: list, pack: frame.NewPacker(video.H264)}
			src, err := sw.Add(video.Info{ID: fusion.ID{byte(i + 1)}, Name: string(rune('a' + i)), Codec: video.H264, Online: true}, cameras[i])
			if err != nil {
				t.Fatal(err)
			}
			cameras[i].src = src
		}
		run := func(during func(*Recorder)) *Recorder {
			r, err := Open(Config{Dir: dir, Switch: sw, Always: func(i video.Info) bool { return i.Name == "a" }})
			if err != nil {
				t.Fatal(err)
			}
			ctx, cancel := context.WithCancel(t.Context())
			done := make(chan error, 1)
			go func() { done <- r.Run(ctx) }()
			during(r)
			cancel()
			if err := <-done; err != nil {
				t.Error(err)
			}
			return r
		}
		show := func(d time.Duration) {
			for range d / (10 * time.Second) {
				for _, c := range cameras {
					go c.show(10 * time.Second)
				}
				time.Sleep(10 * time.Second)
				synctest.Wait()
			}
		}
		recordedFor := func(r *Recorder, i int) (d time.Duration) {
			for _, s := range r.Spans(fusion.ID{byte(i)}, time.Unix(0, 0), time.Now().Add(time.Hour)) {
				d += s.To.Sub(s.From)
			}
			return d.Round(20 * time.Second) // it begins within seconds, with a key frame
		}
		run(func(r *Recorder) {
			show(20 * time.Second)
			if err := r.Record(fusion.ID{2}, true); err != nil {
				t.Fatal(err)
			}
			show(20 * time.Second)
			if now, asked := r.Recording(fusion.ID{2}); !now || !asked {
				t.Error("the second source is not recorded")
			}
			info := cameras[0].src.Info()
			info.Online = false
			cameras[0].src.Change(info)
			show(20 * time.Second)
			info.Online = true
			cameras[0].src.Change(info)
			show(20 * time.Second)
		})
		r := run(func(r *Recorder) {
			show(20 * time.Second)
			if err := r.Record(fusion.ID{2}, false); err != nil {
				t.Fatal(err)
			}
			show(20 * time.Second)
		})
		for i, want := range []time.Duration{100 * time.Second, 80 * time.Second, 0} {
			if got := recordedFor(r, i+1); got != want {
				t.Errorf("source %d was recorded for %s, want %s", i+1, got, want)
			}
		}
		if s := r.Sources(); len(s) != 2 || s[0].Name != "a" {
			t.Errorf("the sources are %+v", s)
		}
		if st := r.Stats(); st.Dropped+st.Failed != 0 || st.Active != 0 || st.Broken != nil {
			t.Errorf("the recorder says %+v", st)
		}
	})
}

// blockingLog is a log that accepts an entry only when the test lets it.
type blockingLog struct {
	slog.Handler
	release chan struct{}
}

func (blockingLog) Enabled(context.Context, slog.Level) bool { return true }

func (s blockingLog) Handle(context.Context, slog.Record) error {
	<-s.release
	return nil
}

// TestRecordingDoesNotWaitForWhatACrashLeft delays the repair of an unreadable film for as long as the test
// wants.
func TestRecordingDoesNotWaitForWhatACrashLeft(t *testing.T) {
	dir := t.TempDir()
	part := filepath.Join(dir, id.String(), "torn"+partSuffix)
	if err := errors.Join(os.Mkdir(filepath.Dir(part), 0o700), os.WriteFile(part, nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	bubble.Test(t, func(t *testing.T) {
		sw := video.New(video.Deps{})
		if _, err := sw.Add(video.Info{ID: id, Online: true}, &loopingCamera{}); err != nil {
			t.Fatal(err)
		}
		log := blockingLog{slog.DiscardHandler, make(chan struct{})}
		r, err := Open(Config{Dir: dir, Switch: sw, Always: func(video.Info) bool { return true }, Log: slog.New(log)})
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error, 1)
		go func() { done <- r.Run(ctx) }()
		synctest.Wait()
		if now, _ := r.Recording(id); !now {
			t.Error("recording hasn't begun while the repair is blocked")
		}
		close(log.release)
		<-r.catalogue.repaired
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
}

func TestWhatWaitsForTheDiskIsBoundedForAllTogether(t *testing.T) {
	r := open(t, Config{})
	sink, to := newCapture(r, fusion.ID{1}), []video.Target{{}}
	sink.Deliver(&video.Packet{Payload: []byte{1}}, to)
	r.pendingOctets.Add(maxPendingTotal)
	sink.Deliver(&video.Packet{Payload: []byte{2}}, to)
	if len(sink.pending) != packetHeaderSize+1 || r.stats.dropped.Load() != 1 {
		t.Errorf("%d octets wait", len(sink.pending))
	}
}

// TestOurClockMayBeSetWhileACameraIsRecorded sets our clock back and forward during a recording. No time is
// compressed, and later pictures get the new time.
func TestOurClockMayBeSetWhileACameraIsRecorded(t *testing.T) {
	list := tenSecondsOfVideo(t, video.H264, "-bf", "0")
	for _, step := range []time.Duration{-5 * time.Second, -10 * time.Minute, 10 * time.Minute} {
		var since, clockOffset time.Duration
		var seq uint16
		r := open(t, Config{Now: func() time.Time { return at(0).Add(since + clockOffset) }, Steady: func() time.Duration { return since }})
		sink, pack := newCapture(r, id), frame.NewPacker(video.H264)
		sink.Begin(video.Info{ID: id})
		for n := range 300 { // 30 s
			if n == 100 {
				clockOffset = step
			}
			since = time.Duration(n) * time.Second / 10
			pic := list[n%100]
			pic.Time = uint32(n) * second / 10
			pack.Pack(0, pic, func(p *video.Packet) {
				p.Codec = video.H264
				sink.Deliver(p, []video.Target{{Time: p.Time, Seq: seq}})
				seq++
			})
			sink.drain(sink.pending)
			sink.pending = nil
		}
		sink.cutter.endFilm()
		spans := r.Spans(id, at(-1e6), at(1e6))
		slices.SortFunc(spans, func(a, b Span) int { return cmp.Compare(a.Octets, b.Octets) })
		if len(spans) != 2 {
			t.Fatalf("clock set by %s: spans are %+v, want two", step, spans)
		}
		for i, seconds := range []float64{10, 20} {
			clip, err := r.Open(id, spans[i].From, spans[i].To)
			if err != nil {
				t.Fatal(err)
			}
			p := probeClip(t, clip)
			if length, err := strconv.ParseFloat(p.Format.Duration, 64); err != nil || length < seconds-0.2 || length > seconds+0.2 || p.frames() != int(seconds*10) {
				t.Errorf("%s: stretch %d has %+v", step, i, p)
			}
		}
		if want := at(10).Add(step); spans[1].From.Sub(want).Abs() > 100*time.Millisecond {
			t.Errorf("clock set by %s: the recording continues at %s, want %s", step, spans[1].From, want)
		}
	}
}

func TestACallsRecordingNamesItsTalksAndLeavesItsGroup(t *testing.T) {
	const group fusion.Number = 10001
	r := open(t, Config{})
	info := video.Info{ID: id, Kind: video.Call, Online: true, Groups: []fusion.Number{group},
		Talks: []fusion.Talk{fusion.GroupTalk(group)}}
	src, err := r.cfg.Switch.Add(info, &loopingCamera{})
	if err != nil {
		t.Fatal(err)
	}
	c := newCapture(r, id)
	c.info, c.joiner = info, frame.NewJoiner(video.H264)
	info.Groups, info.Talks = nil, append(info.Talks, fusion.CallTalk(fusion.ID{9}))
	src.Change(info)
	c.followCall()
	if got := open(t, Config{Dir: r.cfg.Dir}).catalogue.infos[id]; len(got.Talks) != 2 || got.Groups != nil {
		t.Errorf("%+v", got)
	}
}
