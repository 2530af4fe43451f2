package tileserver

import (
	"cmp"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"

	"github.com/guantong-net/guantong/fusion/basemap/tile"
)

const (
	freshFor  = 30 * 24 * time.Hour // an older tile is still shown, and fetched again
	blockSize = 4096                // octets that the smallest file takes
)

// Cache keeps the tiles of all servers in one folder, and drops those that were unused longest.
type Cache struct {
	dir   string
	limit int64 // octets
	room  func(octets int64) error
	now   func() time.Time

	mu    sync.Mutex
	sizes *simplelru.LRU[string, int64] // file name → octets
	used  int64
}

// OpenCache opens a cache of at most limit octets. room fails if the disk can't spare more.
func OpenCache(dir string, limit int64, room func(octets int64) error, now func() time.Time) (*Cache, error) {
	sizes, err := simplelru.NewLRU[string, int64](math.MaxInt, nil)
	return &Cache{dir: dir, limit: limit, room: room, now: now, sizes: sizes}, cmp.Or(err, os.MkdirAll(dir, 0o700))
}

// Load counts the tiles of earlier runs. That may take seconds, and the cache works meanwhile.
func (c *Cache) Load() error {
	entries, err := os.ReadDir(c.dir)
	var files []fs.FileInfo
	for _, e := range entries {
		if info, err := e.Info(); err == nil {
			files = append(files, info)
		}
	}
	slices.SortFunc(files, func(a, b fs.FileInfo) int { return a.ModTime().Compare(b.ModTime()) })
	for _, f := range files {
		c.use(f.Name(), f.Size())
	}
	return err
}

// use counts a file as the newest, and removes the oldest ones above the limit.
func (c *Cache) use(name string, size int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if old, known := c.sizes.Peek(name); known {
		c.used -= old
	}
	size = (size/blockSize + 1) * blockSize
	c.sizes.Add(name, size)
	for c.used += size; c.used > c.limit; {
		oldest, freed, _ := c.sizes.RemoveOldest()
		c.used -= freed
		_ = os.Remove(filepath.Join(c.dir, oldest)) // if it stays, the next Load finds it
	}
}

// get returns a tile or nil. It checks the tile, since files are written in place and without fsync.
func (c *Cache) get(name string) (data []byte, fresh bool) {
	path := filepath.Join(c.dir, name)
	info, err := os.Stat(path)
	if err == nil {
		data, err = os.ReadFile(path)
	}
	if err == nil {
		_, err = tile.Inspect(data)
	}
	if err != nil || len(data) == 0 {
		return nil, false
	}
	c.use(name, info.Size())
	return data, c.now().Sub(info.ModTime()) < freshFor
}

// put stores a tile if the disk allows it. The tile is shown in any case.
func (c *Cache) put(name string, data []byte) {
	if size := int64(len(data)); size > 0 && c.room(size) == nil {
		_ = os.WriteFile(filepath.Join(c.dir, name), data, 0o600) // get ignores a partial file
		c.use(name, size)
	}
}
