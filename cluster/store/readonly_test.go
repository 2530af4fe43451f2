package store_test

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/guantong-net/guantong/cluster/store"
)

func TestStoreOfAKilledProcessOpensReadOnlyAndLosesNothing(t *testing.T) {
	for _, key := range [][]byte{nil, bytes.Repeat([]byte{7}, 32)} {
		o := store.Options{Dir: t.TempDir(), Key: key, Logger: slog.New(slog.DiscardHandler)}
		set(t, open(t, o), "a", "1", "b", "2")
		killed := filepath.Join(t.TempDir(), "state")
		if err := os.CopyFS(killed, os.DirFS(o.Dir)); err != nil {
			t.Fatal(err)
		}
		o.Dir = killed
		s, err := store.OpenReadOnly(o)
		if err != nil {
			t.Fatal(err)
		}
		if got := get(t, s, "b"); got != "2" {
			t.Errorf("read-only it has %q", got)
		}
		if s.Update(func(tx *store.Tx) error { return tx.Set([]byte("c"), []byte("3")) }) == nil {
			t.Error("the read-only store accepted a write")
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		if got := get(t, open(t, o), "b"); got != "2" {
			t.Errorf("opened for writing again it has %q", got)
		}
	}
}
