package recorder

import (
	"bytes"
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/bluenviron/mediacommon/v2/pkg/formats/mpegts"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
	"github.com/guantong-net/guantong/testbed/check/needs"
)

// tenSecondsOfVideo uses ffmpeg to make ten pictures a second, with a key frame every two seconds.
func tenSecondsOfVideo(t *testing.T, codec video.Codec, options ...string) (list []frame.Picture) {
	t.Helper()
	needs.Programs(t, "ffmpeg")
	args := []string{"-hide_banner", "-loglevel", "error", "-nostdin", "-f", "lavfi", "-i", "testsrc=size=320x240:rate=10:duration=10", "-g", "20"}
	coder := map[video.Codec][]string{
		video.H264: {"-c:v", "libx264", "-preset", "ultrafast", "-f", "mpegts"},
		video.H265: {"-c:v", "libx265", "-preset", "ultrafast", "-x265-params", "log-level=none:keyint=20:open-gop=0", "-f", "mpegts"},
		video.VP8:  {"-c:v", "libvpx", "-deadline", "realtime", "-cpu-used", "8", "-f", "ivf"},
	}[codec]
	cmd := exec.CommandContext(t.Context(), "ffmpeg", append(append(append(args, coder...), options...), "-")...)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("ffmpeg: %v\n%s", err, &stderr)
	}
	if codec == video.VP8 {
		const ivfFileHeader, ivfFrameHeader = 32, 12 // octets
		for b := out[ivfFileHeader:]; len(b) > ivfFrameHeader; {
			n := binary.LittleEndian.Uint32(b)
			pic := b[ivfFrameHeader : ivfFrameHeader+n]
			list = append(list, frame.Picture{Time: uint32(len(list)) * second / 10, Key: frame.Key(codec, pic), Data: pic})
			b = b[ivfFrameHeader+n:]
		}
		return list
	}
	r := &mpegts.Reader{R: bytes.NewReader(out)}
	if err := r.Initialize(); err != nil {
		t.Fatal(err)
	}
	take := func(pts, _ int64, units [][]byte) error {
		var data []byte
		for _, u := range units {
			data = append(append(data, 0, 0, 0, 1), u...)
		}
		list = append(list, frame.Picture{Time: uint32(pts), Key: frame.Key(codec, data), Data: data})
		return nil
	}
	if codec == video.H264 {
		r.OnDataH264(r.Tracks()[0], take)
	} else {
		r.OnDataH265(r.Tracks()[0], take)
	}
	for r.Read() == nil {
	}
	return list
}

const began = 1_700_000_000_000

var id = fusion.ID{7}

func open(t *testing.T, c Config) *Recorder {
	t.Helper()
	if c.Dir == "" {
		c.Dir = t.TempDir()
	}
	c.Switch = video.New(video.Deps{})
	r, err := Open(c)
	if err != nil {
		t.Fatal(err)
	}
	r.catalogue.repair(t.Context())
	return r
}

// record records the same ten seconds repeatedly, from a time in seconds on.
func (c *cutter) record(list []frame.Picture, from, seconds int) {
	for s := 0; s < seconds; s += 10 {
		for i, pic := range list {
			pic.Time += uint32((from + s) * second)
			c.add(pic, began+int64(from+s)*1000+int64(i)*100)
		}
	}
}

// probe is what ffprobe finds in an MP4.
type probe struct {
	Streams []struct {
		Codec  string `json:"codec_name"`
		Frames string `json:"nb_read_frames"`
	}
	Format struct{ Duration string }
}

func (p probe) frames() int {
	n, _ := strconv.Atoi(p.Streams[0].Frames)
	return n
}

func probeClip(t *testing.T, c *Clip) (p probe) {
	t.Helper()
	needs.Programs(t, "ffprobe")
	name := filepath.Join(t.TempDir(), "clip.mp4")
	f, err := os.Create(name)
	if err == nil {
		_, err = io.Copy(f, c)
	}
	if err = errors.Join(err, f.Close(), c.Close()); err != nil {
		t.Fatal(err)
	}
	out, err := exec.CommandContext(t.Context(), "ffprobe", "-v", "warning", "-count_frames", "-show_entries", "stream=codec_name,nb_read_frames:format=duration", "-of", "json", name).Output()
	if err != nil || json.Unmarshal(out, &p) != nil || len(p.Streams) == 0 {
		t.Fatalf("ffprobe: %v\n%s", err, out)
	}
	return p
}

func at(seconds float64) time.Time { return time.UnixMilli(began + int64(seconds*1000)) }

// TestWhatWasRecordedPlays records each codec, also with B-frames, both encrypted and not, and lets ffprobe
// read all of it.
func TestWhatWasRecordedPlays(t *testing.T) {
	vault, err := sealed.OpenVault(t.TempDir(), bytes.Repeat([]byte{1}, 32), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name    string
		codec   video.Codec
		options []string
		vault   sealed.Vault
	}{
		{"h264", video.H264, []string{"-bf", "0"}, sealed.Vault{}},
		{"h264 with B-frames, sealed", video.H264, []string{"-bf", "3", "-b_strategy", "0"}, vault},
		{"hevc", video.H265, nil, sealed.Vault{}},
		{"vp8", video.VP8, nil, sealed.Vault{}},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := open(t, Config{Vault: c.vault})
			cut := cutter{recorder: r, info: video.Info{ID: id, Codec: c.codec}, requestKeyFrame: func() {}}
			cut.record(tenSecondsOfVideo(t, c.codec, c.options...), 0, 20)
			clip, err := r.Open(id, at(0), at(1000)) // while it is being recorded
			if err != nil {
				t.Fatal(err)
			}
			if p := probeClip(t, clip); p.frames() < 160 {
				t.Errorf("while it is recorded, there are %+v", p)
			}
			cut.endFilm()
			if clip, err = r.Open(id, at(0), at(1000)); err != nil {
				t.Fatal(err)
			}
			p := probeClip(t, clip)
			length, _ := strconv.ParseFloat(p.Format.Duration, 64)
			if p.frames() != 200 || p.Streams[0].Codec != c.name[:len(p.Streams[0].Codec)] || length < 19.8 || length > 20.3 {
				t.Errorf("the clip has %+v, want 200 pictures in 20 s", p)
			}
			if !clip.From.Equal(at(0)) {
				t.Errorf("it begins at %s", clip.From)
			}
		})
	}
}

// TestAnyStretchPlays plays a stretch that spans several films.
func TestAnyStretchPlays(t *testing.T) {
	r := open(t, Config{Film: 20 * time.Second})
	cut := cutter{recorder: r, info: video.Info{ID: id, Codec: video.H264}, requestKeyFrame: func() {}}
	list := tenSecondsOfVideo(t, video.H264, "-bf", "0")
	cut.record(list, 0, 50)
	cut.record(list, 100, 10) // after a gap
	cut.endFilm()
	if n := len(r.catalogue.films[id]); n != 4 {
		t.Errorf("there are %d films", n)
	}
	spans := r.Spans(id, at(0), at(1e6))
	if len(spans) != 2 || !spans[0].From.Equal(at(0)) || spans[0].To.Sub(at(50)).Abs() > 100*time.Millisecond {
		t.Errorf("the stretches are %+v", spans)
	}
	clip, err := r.Open(id, at(17), at(25))
	if err != nil {
		t.Fatal(err)
	}
	if !clip.From.Equal(at(16)) || !clip.To.Equal(at(26)) {
		t.Errorf("from %s to %s", clip.From.Sub(at(0)), clip.To.Sub(at(0)))
	}
	size := clip.Size()
	if p := probeClip(t, clip); p.frames() != 100 {
		t.Errorf("the clip has %+v, want 100 pictures", p)
	}
	// Seeking gives the same octets as reading from the start.
	if clip, err = r.Open(id, at(17), at(25)); err != nil {
		t.Fatal(err)
	}
	whole, err := io.ReadAll(clip)
	if err != nil || int64(len(whole)) != size {
		t.Fatalf("%d octets of %d: %v", len(whole), size, err)
	}
	for from := int64(0); from < size; from += size/7 + 1 {
		if _, err := clip.Seek(from, io.SeekStart); err != nil {
			t.Fatal(err)
		}
		if rest, err := io.ReadAll(clip); err != nil || !bytes.Equal(rest, whole[from:]) {
			t.Errorf("the content differs after a seek to octet %d: %v", from, err)
		}
	}
	if err := clip.Close(); err != nil {
		t.Error(err)
	}
}

// TestAPictureThatIsHeldUpMakesNoGap delays the first picture of each film. Then it uses a camera whose clock
// runs slow.
func TestAPictureThatIsHeldUpMakesNoGap(t *testing.T) {
	list := tenSecondsOfVideo(t, video.H264, "-bf", "0")
	for _, drift := range []int64{0, 10} { // ms in ten seconds
		r := open(t, Config{Film: 10 * time.Second})
		cut := cutter{recorder: r, info: video.Info{ID: id, Codec: video.H264}, requestKeyFrame: func() {}}
		for n := range 600 { // one minute
			pic, arrival := list[n%100], began+int64(n)*100+int64(n)*drift/100
			if n > 0 && n%100 == 0 {
				arrival += 300
			}
			pic.Time = uint32(n) * second / 10
			cut.add(pic, arrival)
		}
		cut.endFilm()
		films := r.catalogue.films[id]
		if len(films) != 6 {
			t.Fatalf("there are %d films", len(films))
		}
		for i, m := range films[1:] {
			if gap := m.start - films[i].end; gap < 0 || gap > drift {
				t.Errorf("a clock that loses %d ms: before film %d nothing is recorded for %d ms", drift, i+2, gap)
			}
		}
		if behind := began + 50_000 + 5*drift - films[5].start; behind < 0 || behind > 3*drift {
			t.Errorf("a clock that loses %d ms: the last film is %d ms behind", drift, behind)
		}
	}
}

// TestAnotherSizeIsAnotherStretch changes the size of the pictures in the middle, and sends no key frames for
// a while.
func TestAnotherSizeIsAnotherStretch(t *testing.T) {
	r := open(t, Config{})
	keyRequests := 0
	cut := cutter{recorder: r, info: video.Info{ID: id, Codec: video.H264}, requestKeyFrame: func() { keyRequests++ }}
	large, small := tenSecondsOfVideo(t, video.H264, "-bf", "0"), tenSecondsOfVideo(t, video.H264, "-bf", "0", "-s", "160x120")
	cut.record(large, 0, 10)
	cut.record(small, 10, 10)
	nonKey := make([]frame.Picture, len(small))
	for i := range nonKey {
		nonKey[i] = frame.Picture{Time: small[i].Time, Data: small[1+i%19].Data}
	}
	cut.record(nonKey, 20, 60) // no key frame for a minute
	cut.endFilm()
	spans := r.Spans(id, at(0), at(1e6))
	if len(spans) != 2 || !spans[1].From.Equal(at(10)) {
		t.Fatalf("the stretches are %+v", spans)
	}
	for i, seconds := range []float64{10, 70} {
		clip, err := r.Open(id, spans[i].From, spans[i].To)
		if err != nil {
			t.Fatal(err)
		}
		p := probeClip(t, clip)
		if length, err := strconv.ParseFloat(p.Format.Duration, 64); err != nil || length < seconds-0.2 || length > seconds+0.2 {
			t.Errorf("stretch %d has %+v, want %g s", i, p, seconds)
		}
	}
	if keyRequests < 4 {
		t.Errorf("a key frame was asked for %d times", keyRequests)
	}
}

// TestACrashCostsThePieceThatWasBeingMade leaves a film open, with an incomplete fragment at its end.
func TestACrashCostsThePieceThatWasBeingMade(t *testing.T) {
	dir := t.TempDir()
	r := open(t, Config{Dir: dir})
	cut := cutter{recorder: r, info: video.Info{ID: id, Codec: video.H264}, requestKeyFrame: func() {}}
	cut.record(tenSecondsOfVideo(t, video.H264, "-bf", "0"), 0, 20)
	path := cut.film.path()
	f, err := os.OpenFile(path, os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	_, err = f.Write(append(markOf(fragment{time: 99 * second, span: second}, make([]byte, 500)), 1, 2, 3))
	if err = errors.Join(err, f.Close()); err != nil {
		t.Fatal(err)
	}
	r = open(t, Config{Dir: dir})
	clip, err := r.Open(id, at(0), at(1000))
	if err != nil {
		t.Fatal(err)
	}
	if p := probeClip(t, clip); p.frames() != 180 {
		t.Errorf("the clip has %+v, want all but the last fragment", p)
	}
}

func TestADamagedFilmIsReportedAndHandsOutNoWrongOctet(t *testing.T) {
	dir, reports := t.TempDir(), 0
	cut := cutter{recorder: open(t, Config{Dir: dir}), info: video.Info{ID: id, Codec: video.H264}, requestKeyFrame: func() {}}
	cut.record(tenSecondsOfVideo(t, video.H264, "-bf", "0"), 0, 10)
	m, third := cut.film, cut.film.fragments[2]
	cut.endFilm()
	play := func(from float64) ([]byte, error) {
		clip, err := open(t, Config{Dir: dir, OnDamage: func(error) { reports++ }}).Open(id, at(from), at(10))
		if err != nil {
			return nil, err
		}
		defer func() { _ = clip.Close() }()
		return io.ReadAll(clip)
	}
	whole, err1 := play(0)
	stored, err2 := os.ReadFile(m.path())
	if err := errors.Join(err1, err2); err != nil || reports != 0 {
		t.Fatalf("without damage: %d reports, %v", reports, err)
	}
	damage := func(at int64) {
		flipped := bytes.Clone(stored)
		flipped[at] ^= 1
		if reports = 0; os.WriteFile(m.path(), flipped, 0o600) != nil {
			t.Fatal("the film can't be written")
		}
	}
	mark := third.at - third.markSize()
	for what, at := range map[string]int64{"head": 40, "time": mark + markTimeAt + 7, "picture": third.at + third.size - 1} {
		damage(at)
		if got, err := play(0); fusion.ReasonOf(err) != "recording_damaged" || reports != 1 {
			t.Errorf("%s: %d reports, %v", what, reports, err)
		} else if what == "picture" && !bytes.HasPrefix(whole, got) {
			t.Error("a damaged picture was handed out")
		}
	}
	damage(third.at)
	if _, err := play(6.5); err != nil {
		t.Errorf("behind the damage: %v", err)
	}
	damage(mark + markTypeAt)
	if got, err := play(0); err != nil || len(got) >= len(whole) || reports != 1 {
		t.Errorf("a lost mark: %d of %d octets, %d reports, %v", len(got), len(whole), reports, err)
	}
}

// TestWhatIsBeingRecordedCanBeKept protects a recording while it is being made.
func TestWhatIsBeingRecordedCanBeKept(t *testing.T) {
	r := open(t, Config{Film: time.Minute, Now: func() time.Time { return at(300) }})
	cut := cutter{recorder: r, info: video.Info{ID: id, Codec: video.H264}, requestKeyFrame: func() {}}
	cut.record(tenSecondsOfVideo(t, video.H264, "-bf", "0"), 0, 20)
	if err := r.Keep(id, at(5), at(10), true); err != nil {
		t.Fatal(err)
	}
	crash := t.TempDir()
	if err := os.CopyFS(crash, os.DirFS(r.cfg.Dir)); err != nil {
		t.Fatal(err)
	}
	cut.endFilm()
	for name, dir := range map[string]string{"closed": r.cfg.Dir, "left by a crash": crash} {
		reopened := open(t, Config{Dir: dir})
		if s := reopened.Spans(id, at(0), at(1e6)); len(s) != 1 || !s[0].Kept || s[0].To.Sub(s[0].From) < 18*time.Second {
			t.Errorf("%s: there are %+v", name, s)
		}
	}
}

// TestTheOldestGoesFirstAndWhatIsKeptStays fills the space for recordings, and then a disk.
func TestTheOldestGoesFirstAndWhatIsKeptStays(t *testing.T) {
	var used func() int64
	limit := int64(1 << 40)
	r := open(t, Config{Film: 20 * time.Second, Now: func() time.Time { return at(300) }, Room: func(n int64) error {
		if used()+n > limit+int64(maxFragmentOctets) {
			return fusion.E(fusion.Full, "disk_reserve", "")
		}
		return nil
	}})
	used = func() int64 { n, _ := r.catalogue.totalSizes(); return n }
	cut := cutter{recorder: r, info: video.Info{ID: id, Codec: video.H264}, requestKeyFrame: func() {}}
	list := tenSecondsOfVideo(t, video.H264, "-bf", "0")
	cut.record(list, 0, 100)
	cut.endFilm()
	filmSize := r.catalogue.films[id][0].size
	if err := r.Keep(id, at(0), at(10), true); err != nil {
		t.Fatal(err)
	}
	r.cfg.Kept = filmSize
	if err := r.Keep(id, at(30), at(35), true); fusion.ReasonOf(err) != "kept_full" {
		t.Errorf("keeping more than there is room for says %v", err)
	}
	r.cfg.Space = 3*filmSize + filmSize/2
	r.prune(0)
	starts := func() (list []int64) {
		for _, m := range r.catalogue.films[id] {
			list = append(list, (m.start-began)/1000)
		}
		return list
	}
	if got := fmt.Sprint(starts()); got != "[0 60 80]" {
		t.Errorf("over its space: %s are left", got)
	}
	limit = used() - 1
	cut.record(list, 100, 20)
	cut.endFilm()
	if got := fmt.Sprint(starts()); got != "[0 100]" {
		t.Errorf("on a full disk: %s are left", got)
	}
	r.cfg.Age, r.cfg.Trust = time.Minute, func() error { return errors.New("somebody set the wrong year") }
	r.prune(0)
	if got := fmt.Sprint(starts()); got != "[0 100]" {
		t.Errorf("with an untrusted clock: %s are left", got)
	}
	r.cfg.Trust = nil
	r.prune(0)
	if got := fmt.Sprint(starts()); got != "[0]" {
		t.Errorf("too old: %s are left", got)
	}
	reopened := open(t, Config{Dir: r.cfg.Dir})
	if s := reopened.Spans(id, at(0), at(1e6)); len(s) != 1 || !s[0].Kept {
		t.Errorf("after a restart there are %+v", s)
	}
}

func FuzzScan(f *testing.F) {
	head := append([]byte{0, 0, 0, 8}, "ftyp\x00\x00\x00\x08moov"...)
	f.Add(append(head, markOf(fragment{}, make([]byte, 100))...))
	f.Fuzz(func(_ *testing.T, b []byte) {
		_, _, _, _ = scan(bytes.NewReader(b), true)
		_, _, _, _ = scan(bytes.NewReader(b), false)
	})
}

// TestACameraWhoseClockJumpsIsRecordedByOurs sets the camera's clock forward by an hour, then back by a day.
func TestACameraWhoseClockJumpsIsRecordedByOurs(t *testing.T) {
	r := open(t, Config{})
	cut := cutter{recorder: r, info: video.Info{ID: id, Codec: video.H264}, requestKeyFrame: func() {}}
	list := tenSecondsOfVideo(t, video.H264, "-bf", "0")
	for n := range 300 { // 30 s
		pic := list[n%100]
		pic.Time = uint32(n)*second/10 + []uint32{0, 3600 * second, 4_000_000_000}[n/100]
		cut.add(pic, began+int64(n)*100)
	}
	cut.endFilm()
	spans := r.Spans(id, at(-1e6), at(1e6))
	if len(spans) != 1 || spans[0].From.Sub(at(0)).Abs() > time.Second || spans[0].To.Sub(at(30)).Abs() > 3*time.Second {
		t.Fatalf("spans are %+v, want one of about 30 s", spans)
	}
	clip, err := r.Open(id, at(0), at(30))
	if err != nil {
		t.Fatal(err)
	}
	if p := probeClip(t, clip); p.frames() != 300 {
		t.Errorf("%d pictures", p.frames())
	}
}
