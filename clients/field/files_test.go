package field_test

import (
	"bytes"
	"crypto/rand"
	"io"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/field"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/storage/files"
)

func openFileStore(t *testing.T, dir string) *files.Store {
	t.Helper()
	s, err := files.Open(files.Config{Dir: dir, Now: time.Now, Rand: rand.Reader})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestAFileGoesWithItsMessageOnceAndSurvivesARestart(t *testing.T) {
	d := newDevice(t)
	dir := t.TempDir()
	photo := field.Enclosed{Name: "照片.jpg", Type: "image/jpeg", Data: []byte("picture")}
	draft := field.Draft{ID: fusion.ID{7}, To: []fusion.Number{10001}, Text: "桥", Precedence: fusion.Priority}
	if _, err := d.terminal.Send(t.Context(), "", draft, photo); fusion.ReasonOf(err) != "no_files" {
		t.Fatal(err)
	}
	var e field.Entry
	for range 2 {
		d.files = openFileStore(t, dir)
		d.start()
		var err error
		if e, err = d.terminal.Send(t.Context(), "王", draft, photo); err != nil {
			t.Fatal(err)
		}
	}
	if list := d.messages(); len(list) != 1 || len(list[0].Attachments) != 1 || list[0].By != "王" || list[0].Where != field.Here {
		t.Fatalf("%+v", list)
	}
	f, err := d.terminal.File(t.Context(), e.Attachments[0].Hash)
	if err != nil {
		t.Fatal(err)
	}
	if data, err := io.ReadAll(f); err != nil || !bytes.Equal(data, photo.Data) {
		t.Fatalf("%q, %v", data, err)
	}
	if err := f.Close(); err != nil {
		t.Error(err)
	}
	// An unknown hash and files of a bad size are the caller's mistakes.
	if _, err := d.terminal.File(t.Context(), "sha256:00"); fusion.FaultOf(err) == fusion.Broken {
		t.Error(err)
	}
	for name, data := range map[string][]byte{"empty": nil, "too large": make([]byte, 5<<20)} {
		if _, err := d.terminal.Send(t.Context(), "", field.Draft{To: draft.To},
			field.Enclosed{Name: "x", Data: data}); fusion.FaultOf(err) != fusion.BadRequest {
			t.Errorf("%s: %v", name, err)
		}
	}
}
