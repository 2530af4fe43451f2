package sound

import (
	"os/exec"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/check/needs"
)

// origin is a camera that does nothing.
type origin struct{}

func (origin) Start()             {}
func (origin) Stop()              {}
func (origin) KeyFrame(uint8)     {}
func (origin) Rate(uint8, uint64) {}
func (origin) Listen(on bool)     {}

// ear is a viewer that listens.
type ear struct {
	t       *testing.T
	decoder codec.Decoder

	mu   sync.Mutex
	pcm  []int16
	last *video.Sound
	gaps int
}

func (e *ear) Outlet() video.Outlet                  { return e }
func (e *ear) Begin(video.Info) (int, bool)          { return 0, true }
func (e *ear) Show(int, video.Shown)                 {}
func (e *ear) End(int, string)                       {}
func (e *ear) Deliver(*video.Packet, []video.Target) {}
func (e *ear) Hear(_ int, s *video.Sound) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.last != nil && s.Seq != e.last.Seq+1 {
		e.gaps++
	}
	e.last = &video.Sound{Seq: s.Seq, Time: s.Time}
	pcm, err := e.decoder.Decode(e.pcm, s.Payload)
	if err != nil {
		e.t.Error(err)
	}
	e.pcm = pcm
}

func (e *ear) heard() (samples int, loud bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, v := range e.pcm {
		loud = loud || v > 3000
	}
	return len(e.pcm), loud
}

func listen_(t *testing.T) (*video.Source, *ear, *video.View) {
	t.Helper()
	sw := video.New(video.Deps{})
	src, err := sw.Add(video.Info{ID: fusion.ID{1}, Online: true}, origin{})
	if err != nil {
		t.Fatal(err)
	}
	e := &ear{t: t}
	if e.decoder, err = codec.NewDecoder(codec.Opus); err != nil {
		t.Fatal(err)
	}
	view, err := sw.Watch(fusion.ID{1}, e)
	if err != nil {
		t.Fatal(err)
	}
	return src, e, view
}

// tone makes a second of a tone in one of ffmpeg's codecs.
func tone(t *testing.T, args ...string) []byte {
	t.Helper()
	needs.Programs(t, "ffmpeg")
	cmd := exec.CommandContext(t.Context(), "ffmpeg", append([]string{"-loglevel", "error", "-f", "lavfi", "-i", "sine=frequency=600:duration=2,volume=4"}, append(args, "pipe:1")...)...)
	b, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestNobodyHearsWhoHasNotAsked(t *testing.T) {
	src, e, view := listen_(t)
	f, err := NewFeed(src, PCMA, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	alaw := tone(t, "-ar", "8000", "-f", "alaw")
	f.Push(alaw)
	if n, _ := e.heard(); n != 0 {
		t.Errorf("%d samples unasked", n)
	}
	view.Listen(true)
	for len(alaw) > 0 { // the pieces aren't whole frames
		n := min(len(alaw), 500)
		f.Push(alaw[:n])
		alaw = alaw[n:]
	}
	if n, loud := e.heard(); n < 31_000 || n > 32_000 || !loud || e.gaps > 0 {
		t.Errorf("%d samples, loud %t, %d gaps", n, loud, e.gaps)
	}
	view.Listen(false)
	before, _ := e.heard()
	f.Push(make([]byte, 1600))
	if n, _ := e.heard(); n != before || src.Heard() {
		t.Error("it is heard after that was over")
	}
}

// awaitRoom waits until ffmpeg can take a piece. It may be slow to start, and a full queue drops pieces.
func awaitRoom(t *testing.T, r *run) {
	t.Helper()
	for deadline := time.Now().Add(30 * time.Second); len(r.in) == cap(r.in); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("ffmpeg takes no sound")
		}
	}
}

func TestTheHelperDecodesAACAndMPEGAsItComes(t *testing.T) {
	needs.Programs(t, "ffmpeg")
	h := FindHelper()
	if h == nil {
		t.Fatal("ffmpeg is not installed")
	}
	for code, args := range map[Coding][]string{AAC: {"-c:a", "aac", "-ar", "44100", "-f", "adts"}, MPEG: {"-c:a", "mp2", "-ar", "48000", "-f", "mp2"}} {
		src, e, view := listen_(t)
		f, err := NewFeed(src, code, h)
		if err != nil {
			t.Fatal(err)
		}
		view.Listen(true)
		stream := tone(t, args...)
		for i := 0; i < len(stream); i += 300 {
			f.Push(stream[i:min(i+300, len(stream))])
			awaitRoom(t, f.running)
		}
		for deadline := time.Now().Add(20 * time.Second); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
			if n, _ := e.heard(); n > 25_000 {
				break
			}
		}
		if n, loud := e.heard(); n < 25_000 || !loud {
			t.Errorf("%s: %d samples, loud %t", code, n, loud)
		}
		f.Close()
	}
}

func TestSoundThatCannotBeDecodedIsSaid(t *testing.T) {
	if AAC.Heard(nil) || !PCMU.Heard(nil) || !AAC.Heard(&Helper{}) {
		t.Error("what can be heard is not told right")
	}
}
