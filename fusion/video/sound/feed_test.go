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

// fakeListener is a viewer that listens.
type fakeListener struct {
	t       *testing.T
	decoder codec.Decoder

	mu   sync.Mutex
	pcm  []int16
	last *video.Sound
	gaps int
}

func (l *fakeListener) Outlet() video.Outlet                  { return l }
func (l *fakeListener) Begin(video.Info) (int, bool)          { return 0, true }
func (l *fakeListener) Show(int, video.Shown)                 {}
func (l *fakeListener) End(int, string)                       {}
func (l *fakeListener) Deliver(*video.Packet, []video.Target) {}
func (l *fakeListener) Hear(_ int, s *video.Sound) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.last != nil && s.Seq != l.last.Seq+1 {
		l.gaps++
	}
	l.last = &video.Sound{Seq: s.Seq, Time: s.Time}
	pcm, err := l.decoder.Decode(l.pcm, s.Payload)
	if err != nil {
		l.t.Error(err)
	}
	l.pcm = pcm
}

func (l *fakeListener) heard() (samples int, loud bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, v := range l.pcm {
		loud = loud || v > 3000
	}
	return len(l.pcm), loud
}

func watchNewSource(t *testing.T) (*video.Source, *fakeListener, *video.View) {
	t.Helper()
	sw := video.New(video.Deps{})
	src, err := sw.Add(video.Info{ID: fusion.ID{1}, Online: true}, origin{})
	if err != nil {
		t.Fatal(err)
	}
	l := &fakeListener{t: t}
	if l.decoder, err = codec.NewDecoder(codec.Opus); err != nil {
		t.Fatal(err)
	}
	view, err := sw.Watch(fusion.ID{1}, l)
	if err != nil {
		t.Fatal(err)
	}
	return src, l, view
}

// tone makes two seconds of a tone in one of ffmpeg's codecs.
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
	src, l, view := watchNewSource(t)
	f, err := NewFeed(src, PCMA, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	alaw := tone(t, "-ar", "8000", "-f", "alaw")
	f.Push(alaw)
	if n, _ := l.heard(); n != 0 {
		t.Errorf("%d samples arrived before Listen(true)", n)
	}
	view.Listen(true)
	for len(alaw) > 0 { // the pieces aren't whole frames
		n := min(len(alaw), 500)
		f.Push(alaw[:n])
		alaw = alaw[n:]
	}
	if n, loud := l.heard(); n < 31_000 || n > 32_000 || !loud || l.gaps > 0 {
		t.Errorf("%d samples, loud %t, %d gaps", n, loud, l.gaps)
	}
	view.Listen(false)
	before, _ := l.heard()
	f.Push(make([]byte, 1600))
	if n, _ := l.heard(); n != before || src.Heard() {
		t.Error("sound is still passed on after Listen(false)")
	}
}

// awaitRoom waits until ffmpeg can take a piece. It may be slow to start, and a full queue drops pieces.
func awaitRoom(t *testing.T, r *process) {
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
	for coding, args := range map[Coding][]string{AAC: {"-c:a", "aac", "-ar", "44100", "-f", "adts"}, MPEG: {"-c:a", "mp2", "-ar", "48000", "-f", "mp2"}} {
		src, l, view := watchNewSource(t)
		f, err := NewFeed(src, coding, h)
		if err != nil {
			t.Fatal(err)
		}
		view.Listen(true)
		stream := tone(t, args...)
		for i := 0; i < len(stream); i += 300 {
			f.Push(stream[i:min(i+300, len(stream))])
			awaitRoom(t, f.ffmpeg)
		}
		for deadline := time.Now().Add(20 * time.Second); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
			if n, _ := l.heard(); n > 25_000 {
				break
			}
		}
		if n, loud := l.heard(); n < 25_000 || !loud {
			t.Errorf("%s: %d samples, loud %t", coding, n, loud)
		}
		f.Close()
	}
}

func TestSoundThatCannotBeDecodedIsSaid(t *testing.T) {
	if AAC.Heard(nil) || !PCMU.Heard(nil) || !AAC.Heard(&Helper{}) {
		t.Error("want G.711 to be convertible always, and AAC only with a helper")
	}
}
