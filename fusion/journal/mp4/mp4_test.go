package mp4

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion/journal/ogg"
	"github.com/guantong-net/guantong/testbed/check/needs"
)

func TestSpeechInMP4HasItsLengthAtTheBeginning(t *testing.T) {
	needs.Programs(t, "ffprobe")
	var in bytes.Buffer
	w, err := ogg.NewWriter(&in, 1, nil)
	for range 150 {
		if err == nil {
			err = w.Packet([]byte{0x08}, 960) // SILK wideband, 20 ms, silent
		}
	}
	if err == nil {
		err = w.Close()
	}
	if err != nil {
		t.Fatal(err)
	}
	data, err := FromOgg(&in)
	if err != nil {
		t.Fatal(err)
	}
	if moov, mdat := bytes.Index(data, []byte("moov")), bytes.Index(data, []byte("mdat")); moov < 0 || mdat < moov {
		t.Errorf("moov is at %d, mdat at %d: players would have to load everything first", moov, mdat)
	}
	name := filepath.Join(t.TempDir(), "a.mp4")
	if err := os.WriteFile(name, data, 0o600); err != nil {
		t.Fatal(err)
	}
	out, err := exec.CommandContext(t.Context(), "ffprobe", "-v", "error", "-show_entries", "stream=codec_name,channels,duration,nb_frames", name).CombinedOutput()
	if err != nil {
		t.Fatalf("ffprobe (Debian package ffmpeg): %v\n%s", err, out)
	}
	for _, want := range []string{"codec_name=opus", "channels=1", "duration=3.0", "nb_frames=150"} {
		if !strings.Contains(string(out), want) {
			t.Errorf("no %q in %s", want, out)
		}
	}
	if _, err := FromOgg(strings.NewReader("no recording")); err == nil {
		t.Error("input that isn't Ogg was accepted")
	}
}
