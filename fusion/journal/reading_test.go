package journal

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"testing/iotest"
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// leaveInterrupted writes two bursts and leaves them as if the recorder was killed.
func leaveInterrupted(t *testing.T, dir string) {
	t.Helper()
	f := openFixture(t, dir)
	for _, id := range []codec.ID{codec.PCMA, codec.Opus} {
		recordTone(t, f.Begin(burstInfo(id)), id, 50)
	}
	f.drain(time.Now())
}

func TestALeftoverThatCannotBeBroughtIntoOrderStaysAndTheRecorderOpens(t *testing.T) {
	dir := t.TempDir()
	leaveInterrupted(t, dir)
	unreadable := filepath.Join(dir, liveDir, "0.ogg") // a directory can be opened like a file, but not read
	// A directory under the new name of the .rec file makes its renaming fail.
	stuck := "interrupted." + filepath.Base(globOne(t, filepath.Join(dir, liveDir, "*.rec")))
	if err := errors.Join(os.Mkdir(unreadable, 0o700), os.MkdirAll(filepath.Join(dir, doneDir, stuck, "x"), 0o700)); err != nil {
		t.Fatal(err)
	}
	f := openFixture(t, dir)
	if left, _ := filepath.Glob(filepath.Join(dir, liveDir, "*")); len(left) != 2 || f.Stats().Failed != 2 {
		t.Errorf("left for the next start: %v, %+v", left, f.Stats())
	}
	if err := os.RemoveAll(filepath.Join(dir, doneDir, stuck)); err != nil {
		t.Fatal(err)
	}
	if b := openFixture(t, dir).run(t, 2); len(b) != 2 {
		t.Errorf("found by the next start: %+v", b)
	}
}

func globOne(t *testing.T, pattern string) string {
	t.Helper()
	found, err := filepath.Glob(pattern)
	if err != nil || len(found) != 1 {
		t.Fatal(pattern, found, err)
	}
	return found[0]
}

func TestADiskThatFailsIsNotTakenForTheEndOfARecording(t *testing.T) {
	dir := t.TempDir()
	leaveInterrupted(t, dir)
	broken := &fs.PathError{Op: "read", Path: "x", Err: syscall.EIO}
	for _, kind := range []string{"*.rec", "*.ogg"} {
		b, err := os.ReadFile(globOne(t, filepath.Join(dir, liveDir, kind)))
		if err != nil {
			t.Fatal(err)
		}
		for _, at := range []int{0, len(b) / 2, len(b)} {
			p, err := newPacketReader(io.MultiReader(bytes.NewReader(b[:at]), iotest.ErrReader(broken)))
			if err == nil {
				_, err = scanPackets(p)
			}
			if !errors.Is(err, syscall.EIO) || damaged(err) {
				t.Errorf("%s breaks off at %d of %d: %v", kind, at, len(b), err)
			}
		}
	}
}
