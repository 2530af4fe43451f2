package basemap

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/basemap/intake"
	"github.com/guantong-net/guantong/fusion/basemap/tile"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

const (
	partSuffix = ".part" // of a file that is being copied
	// strayTime is how long a file stays that the record has never listed while this node ran. The node's
	// copy of the record may only be behind.
	strayTime = time.Hour
)

// shelf is the folder of finished files. Each is named by its map's ID.
type shelf struct {
	dir      string
	onDamage func(cause error)       // may be nil
	removeAt map[fusion.ID]time.Time // when a file goes if the record doesn't list it; only sweep uses it

	mu         sync.Mutex
	open       map[fusion.ID]tile.File
	conditions map[fusion.ID]condition
}

func newShelf(dir string) *shelf {
	return &shelf{dir: dir, removeAt: make(map[fusion.ID]time.Time), open: make(map[fusion.ID]tile.File),
		conditions: make(map[fusion.ID]condition)}
}

func (s *shelf) path(id fusion.ID) string { return filepath.Join(s.dir, id.String()) }

// sizeOf returns a file's octets, or 0 if it isn't there.
func sizeOf(name string) int64 {
	if info, err := os.Stat(name); err == nil {
		return info.Size()
	}
	return 0
}

func (s *shelf) has(f state.MapFile) bool { return sizeOf(s.path(f.ID)) == f.Content.Size }

// put moves a file onto the shelf.
func (s *shelf) put(id fusion.ID, name string) error {
	defer s.release(id)
	return cmp.Or(os.Rename(name, s.path(id)), osdir.Sync(s.dir))
}

func (s *shelf) tile(ctx context.Context, id fusion.ID, a tile.Address) ([]byte, error) {
	f, err := s.file(ctx, id)
	if err != nil {
		return nil, err
	}
	return f.Tile(ctx, a)
}

func (s *shelf) file(ctx context.Context, id fusion.ID) (f tile.File, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if f = s.open[id]; f != nil {
		return f, nil
	}
	if f, err = intake.Open(ctx, s.path(id)); err == nil {
		s.open[id] = f
	}
	return f, err
}

func (s *shelf) release(id fusion.ID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.conditions, id)
	if f := s.open[id]; f != nil {
		_ = f.Close() // it was only read
		delete(s.open, id)
	}
}

func (s *shelf) close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, f := range s.open {
		_ = f.Close() // it was only read
	}
	clear(s.open)
}

// sweep removes the files of deleted maps. It spares those of jobs that still wait for the record.
func (s *shelf) sweep(files []state.MapFile, hasJob func(fusion.ID) bool, now time.Time) error {
	listed := make(map[fusion.ID]bool)
	for _, f := range files {
		listed[f.ID], s.removeAt[f.ID] = true, time.Time{}
	}
	entries, err := os.ReadDir(s.dir)
	for _, e := range entries {
		id, badName := fusion.ParseID(strings.TrimSuffix(e.Name(), partSuffix))
		if badName != nil || listed[id] || hasJob(id) {
			continue
		}
		if at, known := s.removeAt[id]; !known {
			s.removeAt[id] = now.Add(strayTime)
		} else if now.After(at) {
			err = errors.Join(err, os.Remove(filepath.Join(s.dir, e.Name())))
			s.release(id)
			delete(s.removeAt, id)
		}
	}
	return err
}
