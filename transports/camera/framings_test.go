package camera_test

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/bluenviron/mediacommon/v2/pkg/formats/fmp4"

	"github.com/guantong-net/guantong/clients/hls"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
	"github.com/guantong-net/guantong/fusion/video/recorder"
)

// framing is one way in which senders cut their pictures. send sends picture n, whose time is at.
type framing struct {
	name      string
	coding    string
	cutsUnits bool
	hasSound  bool
	send      func(far sender, f *film, n, at int)
}

func sendWhole(far sender, f *film, n, at int) { far.pictures(at, join(f.setsAt(n), f.pictures[n])) }

func sendEach(far sender, at int, units ...[][]byte) {
	for _, unit := range slices.Concat(units...) {
		far.pictures(at, join([][]byte{unit}))
	}
}

var framings = []framing{
	{name: "a picture in each message", send: sendWhole},
	{name: "a slice in each message", send: func(far sender, f *film, n, at int) {
		sendEach(far, at, f.setsAt(n), f.pictures[n])
	}},
	{name: "SEI first, and every unit apart", send: func(far sender, f *film, n, at int) {
		sendEach(far, at, [][]byte{f.makersNote()}, f.setsAt(n), f.pictures[n])
	}},
	{name: "sets only once, and SEI last", send: func(far sender, f *film, n, at int) {
		if n == 0 {
			sendEach(far, at, f.sets)
		}
		far.pictures(at, join(f.pictures[n]))
		sendEach(far, at, [][]byte{f.makersNote()})
	}},
	{name: "each slice with a delimiter and a time of its own", send: func(far sender, f *film, n, at int) {
		for i, slice := range f.pictures[n] {
			far.pictures(at+i, join([][]byte{f.delimiter()}, f.sets, [][]byte{slice}))
		}
	}},
	{name: "two pictures in each message", send: func(far sender, f *film, n, at int) {
		if n%2 == 1 {
			far.pictures(at-pictureMS, join(f.setsAt(n-1), f.pictures[n-1], f.setsAt(n), f.pictures[n]))
		}
	}},
	{name: "cut anywhere", cutsUnits: true, send: func(far sender, f *film, n, at int) {
		for piece := range slices.Chunk(join(f.setsAt(n), f.pictures[n]), 60+n) {
			far.pictures(at, piece)
		}
	}},
	{name: "stray messages", send: func(far sender, f *film, n, at int) {
		if n%20 == 0 {
			far.noise(at)
		}
		sendWhole(far, f, n, at)
	}},
	{name: "gradual refresh", coding: withRefresh, send: func(far sender, f *film, n, at int) {
		if n%gop == 0 {
			sendEach(far, at, f.sets, [][]byte{f.gradualPoint()})
		}
		far.pictures(at, join(f.pictures[n]))
	}},
	{name: "intra pictures that aren't IDR", coding: withIntra, send: sendWhole},
	{name: "sound first, and pictures at the device's uptime", hasSound: true, send: func(far sender, f *film, n, at int) {
		const uptime = 5 * 3600 * 1000 // beyond RTMP's short timestamps
		for ms := 0; n == 0 && ms < 3000; ms += 20 {
			far.sound(ms)
		}
		far.sound(uptime + at)
		sendWhole(far, f, n, uptime+at)
	}},
	{name: "sound 3 s after the pictures", hasSound: true, send: func(far sender, f *film, n, at int) {
		if sendWhole(far, f, n, at); at >= 3000 {
			far.sound(at)
		}
	}},
}

// viewer keeps the pictures that it gets.
type viewer struct {
	mu       sync.Mutex
	join     *frame.Joiner
	pictures []frame.Picture
	heard    atomic.Bool
}

func (v *viewer) Outlet() video.Outlet         { return v }
func (v *viewer) Begin(video.Info) (int, bool) { return 0, true }
func (v *viewer) Show(int, video.Shown)        {}
func (v *viewer) End(int, string)              {}
func (v *viewer) Hear(int, *video.Sound)       { v.heard.Store(true) }
func (v *viewer) Deliver(p *video.Packet, to []video.Target) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if pic, ok := v.join.Push(&video.Packet{Seq: to[0].Seq, Time: to[0].Time, Marker: p.Marker, Payload: p.Payload}); ok {
		v.pictures = append(v.pictures, pic)
	}
}

func (v *viewer) seen() []frame.Picture {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.pictures
}

func (s *site) watch(c video.Codec) (*video.Source, *viewer) {
	source, v := s.source(), &viewer{join: frame.NewJoiner(c)}
	view, err := s.sw.Watch(source.Info().ID, v)
	s.must(err)
	view.Listen(true)
	return source, v
}

// TestEveryFramingGivesWholePicturesAtEveryDoor checks what a viewer gets, what is recorded, and what a player gets
// that comes two seconds late.
func TestEveryFramingGivesWholePicturesAtEveryDoor(t *testing.T) {
	var running sync.WaitGroup
	turns := make(chan struct{}, 6) // the cases mostly wait
	for _, d := range doors {
		for _, way := range framings {
			for _, c := range []video.Codec{video.H264, video.H265} {
				if way.cutsUnits && !d.cutsUnits {
					continue
				}
				turns <- struct{}{}
				running.Go(func() {
					defer func() { <-turns }()
					t.Run(d.name+"/"+way.name+"/"+c.String(), func(t *testing.T) { checkFraming(t, d, way, filmOf(t, c, way.coding)) })
				})
			}
		}
	}
	running.Wait()
}

func checkFraming(t *testing.T, d door, way framing, f *film) {
	const lateBy, counted = 2 * gop, filmSize - 4 // the last pictures wait for further ones
	s := newSite(t)
	gw, far := d.open(s, f.codec)
	source, v := s.watch(f.codec)
	id := source.Info().ID
	rec, err := recorder.Open(recorder.Config{Dir: t.TempDir(), Switch: s.sw, Always: func(video.Info) bool { return true }})
	s.must(err)
	stopRecorder := s.run(rec.Run)
	s.await("the recorder watches", func() bool { return rec.Stats().Active == 1 })
	send := func(from, to int) {
		for n := from; n < to; n++ {
			way.send(far, f, n, n*pictureMS)
			time.Sleep(2 * time.Millisecond) // UDP's buffers are small
		}
		s.await("the pictures arrive", func() bool { return len(v.seen()) >= to-(filmSize-counted) })
	}
	send(0, lateBy)
	players := hls.New(s.sw, quiet)
	s.run(players.Run)
	fetch := func(name string) []byte {
		w := httptest.NewRecorder()
		if players.Serve(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/"+name, nil), id) != nil {
			return nil
		}
		return w.Body.Bytes()
	}
	index := make(chan []byte, 1)
	go func() { index <- fetch("index.m3u8") }()
	s.await("the player watches", func() bool { return s.sw.Stats().Views == 3 })
	send(lateBy, filmSize)
	if st := gw.State(); !st.Up || st.Fault != "" || !source.Works() {
		t.Errorf("the gateway is %+v", st)
	}
	if way.hasSound {
		s.await("the sound is heard", v.heard.Load)
	}

	list := regexp.MustCompile(`(?m)^[^#\n].*`).Find(<-index)
	var played []byte
	s.await("a player gets three segments", func() bool {
		names := regexp.MustCompile(`(?m)MAP:URI="(.*)"|^([^#\n].*seg.*)`).FindAllSubmatch(fetch(string(list)), -1)
		played = nil
		for _, name := range names {
			played = append(played, fetch(string(name[1])+string(name[2]))...)
		}
		return len(names) > 3 || list == nil
	})
	stopRecorder()

	times := make(map[uint32]bool)
	for n, pic := range v.seen()[:counted] {
		if times[pic.Time] || pic.Key != (n%gop == 0) || !slices.EqualFunc(slicesOf(f.codec, pic.Data), f.pictures[n], bytes.Equal) {
			t.Fatalf("picture %d has %d slices, the time %d, key %t", n, len(slicesOf(f.codec, pic.Data)), pic.Time, pic.Key)
		}
		times[pic.Time] = true
	}
	var samples int
	var looks []string
	for _, file := range recordings(s, rec) {
		var parts fmp4.Parts
		s.must(parts.Unmarshal(file[bytes.Index(file, []byte("moof"))-4:]))
		for _, part := range parts {
			samples += len(part.Tracks[0].Samples)
		}
		more, err := decode(file)
		s.must(err)
		looks = append(looks, more...)
	}
	if samples < counted || samples > filmSize {
		t.Errorf("%d of %d pictures are recorded", samples, filmSize)
	}
	checkLooks(t, "the recording", looks, f, way, counted)
	looks, err = decode(played)
	s.must(err)
	checkLooks(t, "the late player", looks, f, way, 2*gop)
}

// recordings returns the files of the site's only source. Late sound begins a second one.
func recordings(s *site, rec *recorder.Recorder) (files [][]byte) {
	id := s.source().Info().ID
	for _, span := range rec.Spans(id, time.Now().Add(-time.Hour), time.Now().Add(time.Hour)) {
		clip, err := rec.Open(id, span.From, span.To)
		s.must(err)
		file, err := io.ReadAll(clip)
		s.must(err)
		s.must(clip.Close())
		files = append(files, file)
	}
	return files
}

// checkLooks checks that enough of the decoded pictures look exactly like the film's.
func checkLooks(t *testing.T, what string, looks []string, f *film, way framing, want int) {
	t.Helper()
	right := len(slices.DeleteFunc(slices.Clone(looks), func(look string) bool { return !f.looks[look] }))
	if way.coding != withIDR {
		want -= gop // until everything is refreshed
	}
	if right < want {
		t.Errorf("%s has %d pictures, of which %d are right; want %d", what, len(looks), right, want)
	}
}
