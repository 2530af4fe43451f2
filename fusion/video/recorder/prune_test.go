package recorder

import (
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
)

// TestRoomOnAFullDiskIsMadeOnce lets all cameras find the disk full at the same time. The free space is
// measured again only after Freed was called.
func TestRoomOnAFullDiskIsMadeOnce(t *testing.T) {
	const cameras, size = 16, 100 << 20
	var r *Recorder
	var stale atomic.Bool
	var free, asked atomic.Int64
	var all sync.WaitGroup // the first checks of all cameras
	all.Add(cameras)
	r = open(t, Config{Freed: func() { stale.Store(true) }, Room: func(n int64) error {
		if stale.CompareAndSwap(true, false) {
			held, _ := r.catalogue.totalSizes()
			free.Store(cameras*size - held)
		}
		full := free.Load() < n
		if asked.Add(1) <= cameras {
			all.Done()
			all.Wait()
		}
		if full {
			return fusion.E(fusion.Full, "disk_reserve", "")
		}
		return nil
	}})
	for i := range int64(cameras) {
		r.catalogue.add(&film{source: id, catalogue: &r.catalogue, start: i * 1000, end: (i + 1) * 1000, size: size})
	}
	var done sync.WaitGroup
	for range cameras {
		done.Go(func() {
			if err := r.makeRoom(1 << 20); err != nil {
				t.Error(err)
			}
		})
	}
	done.Wait()
	if left := len(r.catalogue.films[id]); left != cameras-3 { // pruneAtOnce takes three films
		t.Errorf("%d of %d films are left", left, cameras)
	}
}

func TestACallIsForgottenWithItsLastFilm(t *testing.T) {
	for kind, stays := range map[video.Kind]bool{video.Call: false, video.Drone: true} {
		r := open(t, Config{Switch: video.New(video.Deps{})})
		r.catalogue.describe(video.Info{ID: id, Kind: kind})
		r.catalogue.add(&film{source: id, catalogue: &r.catalogue, start: 1000, end: 2000, size: 1})
		r.prune(1)
		_, err := os.Stat(filepath.Join(r.cfg.Dir, id.String()))
		if _, described := r.catalogue.infos[id]; described != stays || (err == nil) != stays {
			t.Errorf("%s: described %v, directory: %v", kind, described, err)
		}
	}
}
