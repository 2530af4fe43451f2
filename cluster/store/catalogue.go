package store

import (
	"bytes"
	"crypto/aes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sort"

	"github.com/dgraph-io/badger/v4"
	badgertable "github.com/dgraph-io/badger/v4/table"
	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

// catalogue lists the tables that badger's manifest named at one moment. It never changes.
type catalogue struct {
	manifest fs.FileInfo // nil if the database is new
	tables   map[uint64]*table
	levels   map[uint8][]*table
	runs     [][]*table // the tables of a run are sorted and don't overlap
}

// span is the keys that one read has covered, including both ends.
type span struct {
	from, to []byte
	single   bool // it was a Get
	reverse  bool
}

// readCatalogue reads the manifest, and loads the tables that the previous catalogue lacks.
func readCatalogue(dir string, key []byte, previous *catalogue) (*catalogue, error) {
	info, manifest, err := readManifest(dir)
	if err != nil {
		return nil, err
	}
	keys, err := readDataKeys(dir, key)
	if err != nil {
		return nil, err
	}
	c := &catalogue{manifest: info, levels: make(map[uint8][]*table)}
	if c.tables, err = loadTables(dir, manifest, keys, previous); err != nil {
		return nil, err
	}
	for id, entry := range manifest.Tables {
		c.levels[entry.Level] = append(c.levels[entry.Level], c.tables[id])
	}
	for level, run := range c.levels {
		slices.SortFunc(run, func(a, b *table) int { return bytes.Compare(a.firstKey, b.firstKey) })
		if level == 0 { // its tables overlap
			c.runs = slices.AppendSeq(c.runs, slices.Chunk(run, 1))
		} else {
			c.runs = append(c.runs, run)
		}
	}
	return c, nil
}

// loadTables reads several at a time, since a start after a power cut waits for the disk at each.
func loadTables(dir string, m badger.Manifest, keys *badger.KeyRegistry, previous *catalogue) (map[uint64]*table, error) {
	const atOnce = 16
	tables := make(map[uint64]*table, len(m.Tables))
	var loading errgroup.Group
	loading.SetLimit(atOnce)
	for id, entry := range m.Tables {
		if tables[id] = previous.tables[id]; tables[id] != nil {
			continue
		}
		t := &table{id: id, path: badgertable.NewFilename(id, dir)}
		tables[id] = t
		loading.Go(func() error {
			if err := t.loadWithKey(keys, entry.KeyID); err != nil {
				return fmt.Errorf("%s: %w", badgertable.IDToFilename(id), err)
			}
			return nil
		})
	}
	return tables, loading.Wait()
}

func readManifest(dir string) (info fs.FileInfo, m badger.Manifest, err error) {
	f, err := os.Open(filepath.Join(dir, badger.ManifestFilename))
	if errors.Is(err, fs.ErrNotExist) && len(filesOfKind(dir, "*.sst")) == 0 {
		return nil, m, nil
	}
	if err != nil {
		return nil, m, err
	}
	defer f.Close()
	if info, err = f.Stat(); err == nil {
		m, _, err = badger.ReplayManifestFile(f, 0, badger.Options{})
	}
	if err != nil {
		return nil, m, fmt.Errorf("%s: %w", badger.ManifestFilename, err)
	}
	return info, m, nil
}

func readDataKeys(dir string, key []byte) (*badger.KeyRegistry, error) {
	keys, err := badger.OpenKeyRegistry(badger.KeyRegistryOptions{Dir: dir, ReadOnly: true, EncryptionKey: key})
	if err == nil {
		return keys, nil
	}
	// Badger's error has lost its type, so find out whether the file can be read at all.
	if _, readErr := os.ReadFile(filepath.Join(dir, badger.KeyRegistryFileName)); osdir.IsEnvironmental(readErr) {
		return nil, readErr
	}
	return nil, fmt.Errorf("%s: %w", badger.KeyRegistryFileName, err)
}

func (t *table) loadWithKey(keys *badger.KeyRegistry, keyID uint64) error {
	key, err := keys.DataKey(keyID)
	if err == nil && key != nil {
		t.cipher, err = aes.NewCipher(key.Data)
	}
	if err != nil {
		return err
	}
	return t.load()
}

func filesOfKind(dir, pattern string) []string {
	names, _ := fs.Glob(os.DirFS(dir), pattern) // our patterns are valid
	return names
}

// isCurrent tells whether the manifest is still the one that was read.
func (c *catalogue) isCurrent(dir string) bool {
	info, err := os.Stat(filepath.Join(dir, badger.ManifestFilename))
	return err == nil && c.manifest != nil && info.Size() == c.manifest.Size() &&
		info.ModTime().Equal(c.manifest.ModTime())
}

// overlapping returns the tables of a run that may hold keys of a span.
func overlapping(run []*table, s span) []*table {
	from := sort.Search(len(run), func(i int) bool { return bytes.Compare(run[i].firstKey, s.from) > 0 })
	to := from
	for to < len(run) && bytes.Compare(run[to].firstKey, s.to) <= 0 {
		to++
	}
	return run[max(from-1, 0):to]
}

func (c *catalogue) all() []*table { return slices.Collect(maps.Values(c.tables)) }

// firstCompaction returns the tables that a compaction of level 0 can read. Badger merges that level into the next one
// that has tables at most. Above a large last level it begins a new one instead.
func (c *catalogue) firstCompaction() []*table {
	for _, level := range slices.Sorted(maps.Keys(c.levels)) {
		if level == 0 {
			continue
		}
		if level < lastLevel || sizeOf(c.levels[level]) <= baseLevelSize {
			return slices.Concat(c.levels[0], c.levels[level])
		}
	}
	return c.levels[0]
}

func sizeOf(tables []*table) (octets int64) {
	for _, t := range tables {
		octets += t.size
	}
	return octets
}
