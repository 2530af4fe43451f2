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

// Options configure a Store.
type Options struct {
	Dir        string
	Key        []byte // AES key of 16, 24 or 32 octets that encrypts the files; nil stores them unencrypted
	SyncWrites bool   // every Update is synced before it returns; not needed if a log can replay the state
	Guard      *Guard // may be nil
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

	mu     sync.Mutex // held by writers
	looked uint64     // the database's seq at the last Release

	swap sync.RWMutex
	now  *database // changed only with both mu and swap held

	retiring sync.Mutex
	closed   bool
}

const (
	memTable  = 8 << 20
	threshold = 1 << 20 // larger values would go to the value log
)

// The first octet of every key in badger is its namespace.
const (
	spaceMeta  = 0x00
	spaceState = 0x01
)

func tuned(o Options, dir string) badger.Options {
	b := badger.DefaultOptions(dir).
		WithLogger(badgerLog{o.Logger}).
		WithSyncWrites(o.SyncWrites).
		WithMemTableSize(memTable).WithNumMemtables(2).
		WithNumLevelZeroTables(2).WithNumLevelZeroTablesStall(4).
		WithNumCompactors(2).
		WithBaseTableSize(2 << 20).
		WithBlockCacheSize(8 << 20).WithIndexCacheSize(8 << 20).
		WithValueLogFileSize(32 << 20).
		WithValueThreshold(threshold).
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
	d, err := openWhole(o)
	if err != nil {
		return nil, fmt.Errorf("open store: %w", err)
	}
	return &Store{options: o, now: d}, nil
}

// use returns the current database. It stays open until leave.
func (s *Store) use() *database {
	s.swap.RLock()
	defer s.swap.RUnlock()
	s.now.users.Add(1)
	return s.now
}

// leave ends a use. After the last one a replaced database is closed.
func (s *Store) leave(d *database) {
	if d.users.Add(-1) == 0 {
		go s.retire(d)
	}
}

// View runs f on a consistent state.
func (s *Store) View(f func(*Tx) error) error {
	d := s.use()
	defer s.leave(d)
	tx := d.begin()
	defer tx.txn.Discard()
	return f(tx)
}

// Update runs f in a writing transaction. If f fails, nothing is written. After ErrTooBig, split the
// transaction. Full disk_reserve means that the disk has no room even for commands that were already
// accepted.
func (s *Store) Update(f func(*Tx) error) error {
	if s.options.Guard != nil {
		if err := s.options.Guard.Critical(); err != nil {
			return err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	d := s.now
	txn := d.badger.NewTransaction(true)
	defer txn.Discard()
	tx := &Tx{txn: txn, memory: &d.memory, at: d.memory.now.Load()}
	defer func() { d.memory.wrote(tx.wrote...) }()
	if err := f(tx); err != nil {
		return err
	}
	return d.commit(tx)
}

// Close closes the store.
func (s *Store) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.retiring.Lock()
	defer s.retiring.Unlock()
	if s.closed {
		return nil
	}
	s.closed = true
	err := s.now.badger.Close()
	if err == nil {
		_, err = settle(s.options.Dir)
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

	memory *memory // the cache; nil reads only from badger
	at     uint64  // the moment at which it began, for the cache
	wrote  []byte  // tables that it has changed
}

func inState(key []byte) []byte { return append([]byte{spaceState}, key...) }
func meta(name string) []byte   { return append([]byte{spaceMeta}, name...) }

// Get returns the value of a key, or nil if there is none.
func (t *Tx) Get(key []byte) ([]byte, error) {
	if t.memory == nil || len(key) == 0 {
		return t.get(inState(key))
	}
	v, known, keep := t.memory.get(t.at, key)
	if known {
		return v, nil
	}
	v, err := t.get(inState(key))
	if err == nil && keep {
		t.memory.keep(t.at, key, v)
	}
	return v, err
}

// Meta returns a metadata value, or nil if there is none.
func (t *Tx) Meta(name string) ([]byte, error) { return t.get(meta(name)) }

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
		v = []byte{}
	}
	return v, nil
}

// Set writes a value.
func (t *Tx) Set(key, value []byte) error {
	t.changes(key)
	return t.set(inState(key), value)
}

// changes records that the transaction writes to the table of a key.
func (t *Tx) changes(key []byte) {
	if t.memory != nil && len(key) > 0 && !slices.Contains(t.wrote, key[0]) {
		t.wrote = append(t.wrote, key[0])
		t.memory.writes(key[0])
	}
}

// SetMeta writes a metadata value.
func (t *Tx) SetMeta(name string, value []byte) error { return t.set(meta(name), value) }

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

// entryOverhead is what an entry takes in badger's memory table besides key and value: 16 octets and a tower
// of 6 on average, 8 for the version, 3 for the value's header, 7 for alignment, and a margin.
const entryOverhead = 48

func (t *Tx) set(key, value []byte) error {
	t.size += int64(len(key) + len(value) + entryOverhead)
	return wrapSet(t.txn.Set(key, value))
}

// Delete removes a key, whether or not it exists.
func (t *Tx) Delete(key []byte) error {
	t.changes(key)
	t.size += int64(len(key) + entryOverhead)
	return wrapSet(t.txn.Delete(inState(key)))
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
	if t.memory == nil || len(prefix) == 0 || len(prefix) > 255 {
		_, err := t.scan(prefix, from, reverse, visit)
		return err
	}
	which := scanned(prefix, from, reverse)
	all, known, keep := t.memory.scan(t.at, prefix[0], which)
	if known {
		for _, r := range all {
			if more, err := visit(r.key, r.value); err != nil || !more {
				return err
			}
		}
		return nil
	}
	if !keep {
		_, err := t.scan(prefix, from, reverse, visit)
		return err
	}
	whole, err := t.scan(prefix, from, reverse, func(key, value []byte) (bool, error) {
		if len(all) <= keptScan {
			all = append(all, record{slices.Clone(key), slices.Clone(value)})
		}
		return visit(key, value)
	})
	if whole && len(all) <= keptScan {
		t.memory.keepScan(t.at, prefix[0], which, all)
	}
	return err
}

// scan is Scan without the cache. It tells whether it reached the end.
func (t *Tx) scan(prefix, from []byte, reverse bool, visit func(key, value []byte) (bool, error)) (whole bool, err error) {
	o := badger.DefaultIteratorOptions
	o.PrefetchSize, o.PrefetchValues = 16, false
	o.Reverse = reverse
	o.Prefix = inState(prefix)
	it := t.txn.NewIterator(o)
	defer it.Close()
	for it.Seek(seekKey(prefix, from, reverse)); it.Valid(); it.Next() {
		item := it.Item()
		more := false
		err := item.Value(func(v []byte) (err error) {
			more, err = visit(item.Key()[1:], v)
			return err
		})
		if err != nil || !more {
			return false, err
		}
	}
	return true, nil
}

func seekKey(prefix, from []byte, reverse bool) []byte {
	switch {
	case from != nil:
		return inState(from)
	case reverse:
		return append(inState(prefix), afterAll...)
	}
	return inState(prefix)
}

// afterAll sorts after everything that can follow a prefix in our keys.
var afterAll = []byte("\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff")

// Size returns how many octets the store's files take.
func (s *Store) Size() int64 {
	var n int64
	d := s.use()
	defer s.leave(d)
	files, _ := os.ReadDir(d.dir)
	for _, f := range files {
		if fi, err := f.Info(); err == nil {
			n += fi.Size()
		}
	}
	return n
}
