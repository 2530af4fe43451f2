package store

import (
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/options"
)

// The store is a badger database with a read cache in front. Load replaces the whole state by building a
// second database and swapping it in. The old one is retired (closed and removed) when its last reader has
// finished.

// Options configure a Store.
type Options struct {
	Dir        string
	Key        []byte // AES key of 16, 24 or 32 octets that encrypts the files; nil stores them unencrypted
	SyncWrites bool   // every Update is synced before it returns; not needed if a log can replay the state
	Guard      *Guard // watches the free disk space; may be nil
	Logger     *slog.Logger
	// Reloads says that the owner can load the state again. A state half loaded by an earlier release is then
	// dropped.
	Reloads bool
	Step    func(name string) // tests: called at each step of Load; may be nil
}

// ErrTooBig means that a transaction is larger than badger accepts. Nothing of it was written.
var ErrTooBig = errors.New("store: transaction too big")

// ErrDamaged means that the store has lost data, or was being replaced when the program stopped.
var ErrDamaged = errors.New("store: incomplete")

// Store is an open store. It is safe for concurrent use; Updates run one at a time.
type Store struct {
	options Options

	mu                 sync.Mutex // held by writers
	seqAtMemoryRelease uint64     // the last transaction's number when Release last tried to free memory

	swapMu  sync.RWMutex
	current *database // changed only with both mu and swapMu held

	retireMu sync.Mutex // serialises Close and the retiring of an old database
	closed   bool
}

const (
	memTableSize   = 8 << 20
	valueThreshold = 1 << 20 // larger values would go to the value log
)

// The first octet of every key in badger is its namespace.
const (
	spaceMeta  = 0x00
	spaceState = 0x01
)

func badgerOptions(o Options, dir string) badger.Options {
	b := badger.DefaultOptions(dir).
		WithLogger(badgerLog{o.Logger}).
		WithSyncWrites(o.SyncWrites).
		WithMemTableSize(memTableSize).WithNumMemtables(2).
		WithNumLevelZeroTables(2).WithNumLevelZeroTablesStall(4).
		WithNumCompactors(2).
		WithBaseTableSize(2 << 20).
		WithBlockCacheSize(8 << 20).WithIndexCacheSize(8 << 20).
		WithValueLogFileSize(32 << 20).
		WithValueThreshold(valueThreshold).
		WithDetectConflicts(false).
		WithMetricsEnabled(false).
		WithCompression(options.None).
		WithNumGoroutines(2)
	if len(o.Key) > 0 {
		b = b.WithEncryptionKey(o.Key)
	}
	return b
}

// Open opens the store in a directory, and creates it if there is none. It returns ErrDamaged if the store
// has lost data, and Full disk_reserve if the disk is so full that badger could crash.
func Open(o Options) (*Store, error) {
	if err := os.MkdirAll(filepath.Dir(o.Dir), 0o700); err != nil {
		return nil, fmt.Errorf("open store: %w", err)
	}
	if o.Guard != nil {
		if err := o.Guard.Critical(); err != nil {
			return nil, fmt.Errorf("open store: %w", err)
		}
	}
	o.Dir = filepath.Clean(o.Dir)
	d, err := openCurrent(o)
	if err != nil {
		return nil, fmt.Errorf("open store: %w", err)
	}
	return &Store{options: o, current: d}, nil
}

// acquireDB returns the current database. It stays open until releaseDB.
func (s *Store) acquireDB() *database {
	s.swapMu.RLock()
	defer s.swapMu.RUnlock()
	s.current.users.Add(1)
	return s.current
}

// releaseDB undoes acquireDB. A replaced database is closed after its last user.
func (s *Store) releaseDB(d *database) {
	if d.users.Add(-1) == 0 {
		go s.retire(d)
	}
}

// View runs f on a consistent state.
func (s *Store) View(f func(*Tx) error) error {
	d := s.acquireDB()
	defer s.releaseDB(d)
	tx := d.begin()
	defer tx.txn.Discard()
	return f(tx)
}

// Update runs f in a writing transaction. If f fails, nothing is written. After ErrTooBig, split the
// transaction. Full disk_reserve means that the disk has no room even for commands that were already
// accepted.
func (s *Store) Update(f func(*Tx) error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.checkRoom(); err != nil {
		return err
	}
	d := s.current
	const writable = true
	txn := d.badger.NewTransaction(writable)
	defer txn.Discard()
	tx := &Tx{txn: txn, cache: &d.cache, cacheVersion: d.cache.version.Load()}
	defer func() { d.cache.endWrite(tx.dirtyTables...) }()
	if err := f(tx); err != nil {
		return err
	}
	if err := s.checkRoom(); err != nil { // f may have taken long
		return err
	}
	return d.commit(tx)
}

// checkRoom reads the free space anew, since another program can fill the disk at any moment.
func (s *Store) checkRoom() error {
	if s.options.Guard == nil {
		return nil
	}
	s.options.Guard.Forget()
	return s.options.Guard.Critical()
}

// Close closes the store.
func (s *Store) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.retireMu.Lock()
	defer s.retireMu.Unlock()
	if s.closed {
		return nil
	}
	s.closed = true
	err := s.current.badger.Close()
	if err == nil {
		_, err = settle(s.options.Dir) // moves a database that Load has built to the usual directory
	}
	if err != nil {
		return fmt.Errorf("close store: %w", err)
	}
	return nil
}

// Tx is a transaction. Its keys are those of the state; Meta and SetMeta access the metadata. Use it from one
// goroutine, and run only one Scan at a time if it writes.
type Tx struct {
	txn  *badger.Txn
	size int64 // estimated size of its writes in the memory table

	cache        *readCache // nil reads only from badger
	cacheVersion uint64     // of the cache when the transaction began
	dirtyTables  []byte     // the tables that it writes to; a table is all keys with the same first octet
}

func stateKey(key []byte) []byte { return append([]byte{spaceState}, key...) }
func metaKey(name string) []byte { return append([]byte{spaceMeta}, name...) }

// Get returns the value of a key, or nil if there is none.
func (t *Tx) Get(key []byte) ([]byte, error) {
	if t.cache == nil || len(key) == 0 {
		return t.get(stateKey(key))
	}
	v, hit, shouldCache := t.cache.get(t.cacheVersion, key)
	if hit {
		return v, nil
	}
	v, err := t.get(stateKey(key))
	if err == nil && shouldCache {
		t.cache.put(t.cacheVersion, key, v)
	}
	return v, err
}

// Meta returns a metadata value, or nil if there is none.
func (t *Tx) Meta(name string) ([]byte, error) { return t.get(metaKey(name)) }

func (t *Tx) get(key []byte) ([]byte, error) {
	item, err := t.txn.Get(key)
	if errors.Is(err, badger.ErrKeyNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("store: get: %w", err)
	}
	v, err := item.ValueCopy(nil)
	if err != nil {
		return nil, fmt.Errorf("store: get: %w", err)
	}
	if v == nil {
		v = []byte{} // nil would mean that the key is missing
	}
	return v, nil
}

// Set writes a value.
func (t *Tx) Set(key, value []byte) error {
	t.markDirty(key)
	key = stateKey(key)
	if t.cache != nil {
		t.cache.splitGap(key)
	}
	return t.set(key, value)
}

// markDirty records that the transaction writes to the table of a key.
func (t *Tx) markDirty(key []byte) {
	if t.cache != nil && len(key) > 0 && !slices.Contains(t.dirtyTables, key[0]) {
		t.dirtyTables = append(t.dirtyTables, key[0])
		t.cache.beginWrite(key[0])
	}
}

// SetMeta writes a metadata value.
func (t *Tx) SetMeta(name string, value []byte) error { return t.set(metaKey(name), value) }

// SetMetaUint writes a number as metadata.
func (t *Tx) SetMetaUint(name string, v uint64) error {
	return t.SetMeta(name, binary.BigEndian.AppendUint64(nil, v))
}

// MetaUint reads a metadata number, or 0 if there is none.
func (t *Tx) MetaUint(name string) (uint64, error) {
	v, err := t.Meta(name)
	if err != nil || len(v) != 8 {
		return 0, err
	}
	return binary.BigEndian.Uint64(v), nil
}

// entryOverhead is what an entry takes in badger's memory table besides key and value: 16 octets for its
// skip-list node and on average 6 for that node's links, 8 for the version, 3 for the value's header, 7 for
// alignment, and a margin.
const entryOverhead = 48

func (t *Tx) set(key, value []byte) error {
	t.size += int64(len(key) + len(value) + entryOverhead)
	return wrapSet(t.txn.Set(key, value))
}

// Delete removes a key, whether or not it exists.
func (t *Tx) Delete(key []byte) error {
	// Badger would keep a tombstone even for a missing key, and every scan of its prefix would step over it.
	if _, err := t.txn.Get(stateKey(key)); errors.Is(err, badger.ErrKeyNotFound) {
		return nil
	}
	t.markDirty(key)
	t.size += int64(len(key) + entryOverhead)
	return wrapSet(t.txn.Delete(stateKey(key)))
}

func wrapSet(err error) error {
	if errors.Is(err, badger.ErrTxnTooBig) {
		return ErrTooBig
	}
	if err != nil {
		return fmt.Errorf("store: set: %w", err)
	}
	return nil
}

// Scan calls visit for the keys with a prefix, in order or in reverse, until visit returns false. It starts at
// the key from, or visits all if from is nil. Key and value are valid only within visit.
func (t *Tx) Scan(prefix, from []byte, reverse bool, visit func(key, value []byte) (bool, error)) error {
	// The cache needs a table, which is the first octet, and a prefix whose length fits into one octet.
	if t.cache == nil || len(prefix) == 0 || len(prefix) > 255 {
		_, err := t.scan(prefix, from, reverse, visit)
		return err
	}
	cacheKey := scanCacheKey(prefix, from, reverse)
	entries, hit, shouldCache := t.cache.scan(t.cacheVersion, prefix[0], cacheKey)
	if hit {
		for _, r := range entries {
			if more, err := visit(r.key, r.value); err != nil || !more {
				return err
			}
		}
		return nil
	}
	if !shouldCache {
		_, err := t.scanOverGaps(prefix, from, reverse, visit)
		return err
	}
	reachedEnd, err := t.scanOverGaps(prefix, from, reverse, func(key, value []byte) (bool, error) {
		if len(entries) <= maxCachedScan { // one entry beyond the limit shows that the scan is too long to cache
			entries = append(entries, keyValue{slices.Clone(key), slices.Clone(value)})
		}
		return visit(key, value)
	})
	if reachedEnd && len(entries) <= maxCachedScan {
		t.cache.putScan(t.cacheVersion, prefix[0], cacheKey, entries)
	}
	return err
}

// scan is Scan without the cache. It tells whether it reached the end.
func (t *Tx) scan(prefix, from []byte, reverse bool, visit func(key, value []byte) (bool, error)) (reachedEnd bool, err error) {
	o := badger.DefaultIteratorOptions
	o.PrefetchSize, o.PrefetchValues = 16, false
	o.Reverse = reverse
	o.Prefix = stateKey(prefix)
	it := t.txn.NewIterator(o)
	defer it.Close()
	for it.Seek(seekKey(prefix, from, reverse)); it.Valid(); it.Next() {
		if more, err := visitItem(it.Item(), visit); err != nil || !more {
			return false, err
		}
	}
	return true, nil
}

func visitItem(item *badger.Item, visit func(key, value []byte) (bool, error)) (more bool, err error) {
	err = item.Value(func(v []byte) (err error) {
		more, err = visit(item.Key()[1:], v) // without the namespace
		return err
	})
	return more, err
}

func seekKey(prefix, from []byte, reverse bool) []byte {
	switch {
	case from != nil:
		return stateKey(from)
	case reverse:
		return append(stateKey(prefix), afterAll...)
	}
	return stateKey(prefix)
}

// afterAll sorts after everything that can follow a prefix in our keys.
var afterAll = []byte("\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff")

// Size returns how many octets the store's files take.
func (s *Store) Size() int64 {
	var n int64
	d := s.acquireDB()
	defer s.releaseDB(d)
	files, _ := os.ReadDir(d.dir)
	for _, f := range files {
		if fi, err := f.Info(); err == nil {
			n += fi.Size()
		}
	}
	return n
}
