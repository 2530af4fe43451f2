package store_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/guantong-net/guantong/cluster/store"
)

// If the process was killed just after creating a log file, the node must still start.
func TestEmptyLogFilesDoNotStopTheStart(t *testing.T) {
	for _, hasData := range []bool{false, true} {
		for _, name := range []string{"00009.mem", "000009.vlog", "00001.mem", "000001.vlog"} {
			dir := t.TempDir()
			if hasData {
				s := open(t, store.Options{Dir: dir})
				set(t, s, "k", "v")
				if err := s.Close(); err != nil {
					t.Fatal(err)
				}
			}
			if _, err := os.Stat(filepath.Join(dir, name)); err == nil {
				continue // it exists and is complete
			}
			if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
				t.Fatal(err)
			}
			s := open(t, store.Options{Dir: dir})
			if hasData && get(t, s, "k") != "v" {
				t.Errorf("%s: the stored value is lost", name)
			}
		}
	}
}
