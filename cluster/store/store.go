package store

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/options"

	"github.com/guantong-net/guantong/fusion/state/kv"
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
	// Heals says that the owner replaces a damaged store. Open then returns one, and Store.Damage says why. Without
	// Heals and OnLoss it does so only if a part can be read.
	Heals bool
	// OnLoss gives the store a journal, from which Open repairs it. If that is damaged too, Open tells OnLoss and goes
	// on with the readable records. It needs SyncWrites, and transactions without metadata.
	OnLoss   func(cause error)
	OnRepair func(cause error) // is told of damage to such a store that has cost nothing; may be nil
	OnDamage func()            // is called when damage is found after Open; must not block; may be nil
	Step     func(name string) // tests: called at each step of Load; may be nil
}

// ErrTooBig means that a transaction is larger than badger accepts. Nothing of it was written.
var ErrTooBig = errors.New("store: transaction too big")

// ErrDamaged means that the store has lost data, or holds other data than was written.
var ErrDamaged = errors.New("stored data is damaged")

// Store is an open store. It is safe for concurrent use; Updates run one at a time.
type Store struct {
	options Options

	mu                 sync.Mutex // held by writers
	seqAtMemoryRelease uint64     // the last transaction's number when Release last tried to free memory
	restTimer          *time.Timer
	renewTimer         *time.Timer // of the journal
	journal            *journal    // nil without Options.OnLoss

	swapMu  sync.RWMutex
	current *database // changed only with both mu and swapMu held

	retireMu sync.Mutex // serialises Close and the retiring of an old database
	closed   bool
}

const (
	memTableSize   = 8 << 20
	valueThreshold = 1 << 20  // larger values would go to the value log
	levelZeroDue   = 2        // with so many tables at level 0, badger compacts them
	levelZeroStall = 4        // with so many tables at level 0, badger waits for a compaction
	baseLevelSize  = 10 << 20 // of the level that level 0 is merged into
	lastLevel      = 6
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
		WithNumLevelZeroTables(levelZeroDue).WithNumLevelZeroTablesStall(levelZeroStall).
		WithNumCompactors(2).
		WithBaseTableSize(2 << 20).WithBaseLevelSize(baseLevelSize).WithMaxLevels(lastLevel + 1).
		WithBlockCacheSize(8 << 20).WithIndexCacheSize(8 << 20).
		WithValueLogFileSize(32 << 20).
		WithValueThreshold(valueThreshold).
		WithChecksumVerificationMode(options.OnBlockRead).WithVerifyValueChecksum(true).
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
	s := &Store{options: o}
	var err error
	if o.OnLoss != nil {
		s.journal, err = newJournal(o)
	}
	if err == nil {
		s.current, err = openCurrent(o)
	}
	if err != nil {
		return nil, fmt.Errorf("open store: %w", err)
	}
	s.mu.Lock()
	s.attend(s.current)
	s.mu.Unlock()
	if o.OnLoss != nil {
		if err := s.salvage(); err != nil {
			return nil, errors.Join(fmt.Errorf("open store: %w", err), s.Close())
		}
	}
	return s, nil
}

// attend looks after the compactors and the damage of a database that has become the current one. The caller holds mu.
func (s *Store) attend(d *database) {
	report := func() {
		go s.holdDamaged(d)
		if s.options.OnDamage != nil {
			s.options.OnDamage()
		}
	}
	d.verifier.report.Store(&report)
	d.onTableSwitch = func() { s.holdIfUnverified(d, 0) }
	if s.journal != nil {
		d.onCommit = s.addToJournal
	}
	s.holdIfUnverified(d, startTime)
	s.restLater(compactionTime) // the last run may have left them work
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
	r := d.read()
	defer r.release()
	return r.committed.view(f)
}

// Update runs f in a writing transaction. If f fails, nothing is written. After ErrTooBig, split the
// transaction. Full disk_reserve means that the disk has no room even for commands that were already
// accepted.
func (s *Store) Update(f func(*Tx) error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.update(f)
}

func (s *Store) update(f func(*Tx) error) error {
	if err := s.checkRoom(); err != nil {
		return err
	}
	d := s.current
	if err := d.verifier.damage(); err != nil {
		return err
	}
	if d.held && d.memTableUsed >= memTableSize {
		if err := d.finishHold(); err != nil {
			return err
		}
	}
	const writable = true
	tx := &Tx{committed: d.begin(writable)}
	defer tx.txn.Discard()
	tx.writes = kv.NewOverlay(&tx.committed)
	if err := f(tx); err != nil {
		return err
	}
	if tx.readErr != nil {
		return tx.readErr
	}
	if err := s.checkRoom(); err != nil { // f may have taken long
		return err
	}
	d.wake()
	defer s.restLater(restAfter)
	return d.commit(tx)
}

// checkRoom reads the free space anew, since another program can fill the disk at any moment.
func (s *Store) checkRoom() error { return s.checkRoomFor(0) }

// checkRoomFor fails if so many more octets would bring the disk below Guard.Critical.
func (s *Store) checkRoomFor(octets int) error {
	if s.options.Guard == nil {
		return nil
	}
	s.options.Guard.Forget()
	return s.options.Guard.criticalAfter(octets)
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
	if s.restTimer != nil {
		s.restTimer.Stop()
	}
	if s.renewTimer != nil {
		s.renewTimer.Stop()
	}
	if s.journal != nil {
		s.journal.close()
	}
	if d := s.current; d.held && d.needsCompaction() {
		_ = d.finishHold() // closing wakes the compactors; the next Open learns of any damage
	}
	err := s.current.close()
	if err == nil {
		_, err = settle(s.options.Dir) // moves a database that Load has built to the usual directory
	}
	if err != nil {
		return fmt.Errorf("close store: %w", err)
	}
	return nil
}

// Size returns how many octets the store's files take.
func (s *Store) Size() int64 {
	d := s.acquireDB()
	defer s.releaseDB(d)
	if size := d.restingSize.Load(); size > 0 {
		return size
	}
	return d.size()
}
