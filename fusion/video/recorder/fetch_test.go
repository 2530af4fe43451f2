package recorder

import (
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
)

// fakeDVR is a camera whose device has a recording of the same ten seconds, again and again. It plays it at
// once, with a few pictures more than requested.
type fakeDVR struct {
	sw       *video.Switch
	list     []frame.Picture
	requests []video.Clip
}

func (dvr *fakeDVR) Start()             {}
func (dvr *fakeDVR) Stop()              {}
func (dvr *fakeDVR) KeyFrame(uint8)     {}
func (dvr *fakeDVR) Rate(uint8, uint64) {}
func (dvr *fakeDVR) Recordings(_, _ time.Time, callback func([]video.Clip, error)) {
	callback(nil, nil)
}
func (dvr *fakeDVR) Replay(c video.Clip, callback func(fusion.ID, error)) {
	dvr.requests = append(dvr.requests, c)
	p := &replay{dvr: dvr, seconds: int(c.To.Sub(c.From).Seconds()) + 5}
	var err error
	p.source, err = dvr.sw.Add(video.Info{ID: fusion.ID{8, byte(len(dvr.requests))}, Codec: video.H264, Online: true, Powers: video.Plays}, p)
	callback(fusion.ID{8, byte(len(dvr.requests))}, err)
}

type replay struct {
	fakeDVR
	dvr     *fakeDVR
	source  *video.Source
	seconds int
}

func (p *replay) Start() {
	go func() {
		pack := frame.NewPacker(video.H264)
		for i := range p.seconds * 10 {
			pic := p.dvr.list[i%len(p.dvr.list)]
			pic.Time = uint32(i * second / 10)
			pack.Pack(0, pic, p.source.Push)
		}
		p.source.Remove()
	}()
}

// The recordings of a camera's own device fill the gaps in ours, with their original times however fast they
// are sent, and without anything that we have.
func TestAGapIsFilledByTheCamerasOwnRecorder(t *testing.T) {
	now := time.UnixMilli(began + 3600_000)
	r := open(t, Config{Now: func() time.Time { return now }, Always: func(video.Info) bool { return true }, Age: 10 * time.Minute, Kept: 50 << 20})
	dvr := &fakeDVR{sw: r.cfg.Switch, list: tenSecondsOfVideo(t, video.H264)}
	src, err := dvr.sw.Add(video.Info{ID: id, Name: "坝顶", Powers: video.Records, Online: true}, dvr)
	if err != nil {
		t.Fatal(err)
	}
	r.cfg.Always = nil
	c := &cutter{recorder: r, info: video.Info{ID: id, Name: "坝顶", Codec: video.H264}, requestKeyFrame: func() {}}
	c.record(dvr.list, 0, 20)
	c.endFilm()
	c.record(dvr.list, 60, 20)
	c.endFilm()
	clip := video.Clip{From: time.UnixMilli(began), To: time.UnixMilli(began + 90_000)}
	for _, want := range [][2]int64{{20, 60}, {80, 90}} { // the gaps, in seconds
		got, err := r.Fetch(t.Context(), src, clip)
		if err != nil || got.From.UnixMilli()-began != want[0]*1000 || got.To.UnixMilli()-began != want[1]*1000 || !dvr.requests[len(dvr.requests)-1].Fetch {
			t.Fatalf("%v to %v, %v; want %v", got.From, got.To, err, want)
		}
		if _, err := r.Fetch(t.Context(), src, clip); fusion.ReasonOf(err) != "fetch_running" {
			t.Errorf("twice at once: %v", err)
		}
		var writers sync.WaitGroup
		r.syncCaptures(&writers)
		writers.Wait()
		r.syncCaptures(&writers)
	}
	if _, err := r.Fetch(t.Context(), src, clip); fusion.ReasonOf(err) != "recorded_already" {
		t.Errorf("once more: %v", err)
	}
	whole, err := r.Open(id, clip.From, clip.To)
	if err != nil {
		t.Fatal(err)
	}
	if p := probeClip(t, whole); p.frames() != 900 {
		t.Errorf("%d pictures of 900 in %s s", p.frames(), p.Format.Duration)
	}
	r.prune(0)
	if spans := r.Spans(id, clip.From, clip.To); len(spans) != 2 || !spans[0].Kept || !spans[1].Kept {
		t.Errorf("after pruning by age, want only the two fetched spans, protected: %+v", spans)
	}
	_, err = r.Fetch(t.Context(), src, video.Clip{From: time.UnixMilli(began + 1000_000), To: time.UnixMilli(began + 2000_000)})
	if fusion.ReasonOf(err) != "kept_full" {
		t.Errorf("more than there is room for: %v", err)
	}
}
