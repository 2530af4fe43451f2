package datadir

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/guantong-net/guantong/cmd/internal/config"
)

func TestADraftIsAdoptedAlsoAfterACrash(t *testing.T) {
	for name, files := range map[string]map[string]string{
		"complete":   {"keys/ca.pem": "old", "record/x": "old", ".joined/keys/ca.pem": "new", ".joined/record/y": "new"},
		"half moved": {"keys/ca.pem": "new", ".moving/record/y": "new"},
	} {
		data := t.TempDir()
		files["notes.txt"] = "foreign"
		for file, text := range files {
			path := filepath.Join(data, file)
			if os.MkdirAll(filepath.Dir(path), 0o700) != nil || os.WriteFile(path, []byte(text), 0o600) != nil {
				t.Fatal(path)
			}
		}
		d := New(config.Config{Data: data}, nil)
		if !d.HasDraft() || d.AdoptDraft() != nil || d.HasDraft() {
			t.Fatalf("%s: not adopted", name)
		}
		for file, want := range map[string]string{"keys/ca.pem": "new", "record/y": "new", "record/x": "", "notes.txt": "foreign"} {
			if got, _ := os.ReadFile(filepath.Join(data, file)); string(got) != want {
				t.Errorf("%s: %s has %q", name, file, got)
			}
		}
	}
}
