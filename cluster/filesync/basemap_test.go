package filesync

import (
	"bytes"
	"crypto/rand"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestABaseMapComesInRangesAtTheBackgroundRate(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		s, id, data := newSite(t, dir, 2, false), fusion.ID{1}, make([]byte, MaxRange+1000)
		_, _ = rand.Read(data)
		s.nodes[0].server.mapPath = func(id fusion.ID) string { return filepath.Join(dir, id.String()) }
		if err := os.WriteFile(filepath.Join(dir, id.String()), data, 0o600); err != nil {
			t.Fatal(err)
		}
		fetch := func(id fusion.ID, offset int64) ([]byte, error) {
			return s.nodes[1].FetchMap(t.Context(), "node-1", id, offset, 50<<30)
		}
		begun := time.Now()
		first, err1 := fetch(id, 0)
		rest, err2 := fetch(id, MaxRange)
		if err1 != nil || err2 != nil || len(first) != MaxRange || !bytes.Equal(append(first, rest...), data) {
			t.Errorf("%d and %d octets: %v, %v", len(first), len(rest), err1, err2)
		}
		if took := time.Since(begun); took < 400*time.Millisecond {
			t.Errorf("4 MB took only %v", took)
		}
		if got, err := fetch(fusion.ID{2}, 0); err == nil || len(got) > 0 {
			t.Errorf("a map that the node lacks: %d octets, %v", len(got), err)
		}
		s.cut("node-1", true)
		if _, err := fetch(id, 0); fusion.FaultOf(err) != fusion.CutOff {
			t.Errorf("a node that is down: %v", err)
		}
	})
}
