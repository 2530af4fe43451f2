package journal

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// failingFiles returns only the beginning of some files, like a disk with bad sectors.
type failingFiles struct {
	Files
	bad map[string]bool
}

type failingFile struct {
	File
	left int
}

func (w failingFiles) Open(name string) (File, error) {
	f, err := w.Files.Open(name)
	if err == nil && w.bad[name] {
		return &failingFile{f, 2000}, nil
	}
	return f, err
}

func (f *failingFile) Read(b []byte) (int, error) {
	if f.left == 0 {
		return 0, syscall.EIO
	}
	n, err := f.File.Read(b[:min(len(b), f.left)])
	f.left -= n
	return n, err
}

func TestWhatIsDamagedDoesNotKeepTheRestFromBeingExported(t *testing.T) {
	f := openFixture(t, t.TempDir())
	bad := make(map[string]bool)
	f.cfg.Files = failingFiles{f.cfg.Files, bad}
	for i := range 2 {
		for _, id := range []codec.ID{codec.PCMA, codec.Opus} {
			b := burstInfo(id)
			b.Burst = fusion.ID{byte(i + 1), byte(id)}
			rec := f.Begin(b)
			recordTone(t, rec, id, 100)
			rec.End("released", time.Now())
		}
	}
	bursts := f.run(t, 4)
	damaged := make(map[string]bool)
	for _, b := range bursts {
		if b.ID[0] == 1 {
			bad[b.File], damaged[b.ID.String()] = true, true
		}
	}
	var out bytes.Buffer
	if err := f.Export(t.Context(), &out, ExportSet{Bursts: bursts, Missing: []string{"video@two"}}); err != nil {
		t.Fatal(err)
	}
	z, err := zip.NewReader(bytes.NewReader(out.Bytes()), int64(out.Len()))
	if err != nil {
		t.Fatal(err)
	}
	last, err := z.File[len(z.File)-1].Open()
	if err != nil {
		t.Fatal(err)
	}
	var m manifest
	if err := json.NewDecoder(last).Decode(&m); err != nil {
		t.Fatal(err)
	}
	audio := 0
	for _, file := range m.Files {
		if _, name, isAudio := strings.Cut(file.Name, "audio/"); isAudio {
			audio++
			id := strings.TrimSuffix(name[strings.LastIndex(name, "-")+1:], ".ogg")
			if file.Damaged != damaged[id] || file.Size == 0 {
				t.Errorf("%+v", file)
			}
		}
	}
	if audio != 4 || !slices.Equal(m.Missing, []string{"video@two"}) {
		t.Errorf("%d of 4 recordings, missing %v", audio, m.Missing)
	}
	// Unlike a read error, a write error ends the export.
	if err := f.Export(t.Context(), &limitedWriter{room: out.Len() / 2}, ExportSet{Bursts: bursts}); !errors.Is(err, io.ErrShortWrite) {
		t.Errorf("export to a failing writer: %v, want io.ErrShortWrite", err)
	}
}

// limitedWriter accepts a limited number of octets.
type limitedWriter struct{ room int }

func (f *limitedWriter) Write(b []byte) (int, error) {
	if f.room -= len(b); f.room < 0 {
		return 0, io.ErrShortWrite
	}
	return len(b), nil
}
