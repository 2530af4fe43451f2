package datadir

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/guantong-net/guantong/cmd/internal/config"
)

func TestAKeyThatChangedByItselfIsMendedAndAWrittenOneIsKept(t *testing.T) {
	c := config.Config{Data: t.TempDir()}
	path, written := filepath.Join(c.Data, "keys", "node.key"), time.Unix(1_800_000_000, 0)
	for _, step := range []struct {
		content, want string
		at            time.Time
	}{
		{"first", "first", written},
		{"fi\x00st", "first", written},
		{"second", "second", written.Add(time.Second)},
	} {
		err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(step.content), 0o600),
			os.Chtimes(path, step.at, step.at))
		d := New(c, nil)
		if err := errors.Join(err, d.Open()); err != nil {
			t.Fatal(err)
		}
		got, _ := os.ReadFile(path)
		mended, err := d.CheckSmallFiles()
		if err := errors.Join(err, d.Close()); err != nil || string(got) != step.want || (mended != nil) != (step.content != step.want) {
			t.Errorf("%q: got %q, mended %v, %v", step.content, got, mended, err)
		}
	}
}
