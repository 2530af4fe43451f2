package store

import (
	"errors"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/dgraph-io/badger/v4"

	"github.com/guantong-net/guantong/cluster/store/decoded"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// database is one badger directory and the cache of its content.
type database struct {
	badger   *badger.DB
	dir      string
	sync     bool         // every commit is synced before it returns
	users    atomic.Int64 // running reads, plus one while this is the current database
	readOnly bool         // it is damaged, or the disk is full
	verifier *verifier
	cache    readCache
	decoded  kv.DecodeCache

	readMu sync.Mutex
	latest *sharedRead // nil if nobody has read since the last commit

	written         bool                 // the open memory table isn't empty
	resting         *badger.StreamWriter // set while the compactors rest
	restingSize     atomic.Int64         // of its files meanwhile; otherwise 0
	compactingUntil time.Time
	held            bool   // the compactors rest even between writes, since the tables aren't verified
	onTableSwitch   func() // is called when badger has begun another memory table

	onCommit func([]change) error // may be nil

	memTableUsed int64  // estimated size of the open memory table
	nextLog      string // the name that the next memory table's log will get
	seq          uint64 // number of the last transaction; gaps show lost ones
}

// openDatabase opens the database in a directory, and creates it if there is none.
func openDatabase(o Options, dir string) (*database, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	const readOnly = false
	return openChecked(o, dir, readOnly)
}

// openChecked opens a database after its preflight. A damaged one is opened only for reading, so that no compaction
// spreads the damage.
func openChecked(o Options, dir string, readOnly bool) (*database, error) {
	if err := awaitUnlocked(dir); err != nil {
		return nil, err
	}
	d := &database{dir: dir, sync: o.SyncWrites, verifier: newVerifier(dir, o.Key), decoded: decoded.New()}
	d.users.Store(1) // the Store itself
	unlisted, err := d.verifier.preflight()
	if err == nil {
		err = removeEmptyLogs(dir)
	}
	if err != nil {
		return nil, err
	}
	if d.readOnly = readOnly || d.verifier.damage() != nil; d.readOnly {
		d.badger, err = openBadgerReadOnly(o, d)
	} else if err = removeCutStatistics(dir); err == nil {
		d.badger, err = openBadger(badgerOptions(o, dir))
	}
	if err != nil {
		return nil, errors.Join(d.verifier.damage(), err)
	}
	if unlisted > 0 {
		err = d.checkVersion(unlisted)
	}
	if err == nil {
		err = d.inspect() // fails if transactions were lost
	}
	if err == nil {
		return d, nil
	}
	if confined := d.verifier.damage() != nil && d.verifier.unreadable() == nil; !confined {
		return nil, errors.Join(err, d.close())
	}
	if d.readOnly {
		return d, nil
	}
	if err := d.close(); err != nil {
		return nil, err
	}
	return openChecked(o, dir, true) // the damage came to light only now
}

// openCurrent opens the current database. If an earlier release stopped while it was loading a state into it,
// the database is dropped, provided that the owner can load the state again.
func openCurrent(o Options) (*database, error) {
	dir, err := settle(o.Dir) // cleans up after an interrupted Load, and finds the current directory
	if err != nil {
		return nil, err
	}
	if err := os.RemoveAll(o.Dir + spareSuffix); err != nil {
		return nil, err
	}
	d, err := openDatabase(o, dir)
	if !errors.Is(err, errHalfLoaded) || !o.Reloads {
		if errors.Is(err, ErrDamaged) && (o.Heals || o.OnLoss != nil) {
			return standIn(o, dir, err)
		}
		return d, err
	}
	if o.Logger != nil {
		o.Logger.Warn("the state was being replaced when an earlier release stopped: it is dropped, to be loaded again")
	}
	if err := discard(o.Dir, dir); err != nil {
		return nil, err
	}
	return openDatabase(o, dir)
}

var errHalfLoaded = fmt.Errorf("%w: it was being replaced when it stopped", ErrDamaged)

// begin starts a transaction, which the caller must discard.
func (d *database) begin(writable bool) committed {
	// Read before badger's transaction starts, so that the cache is never older.
	version := d.cache.version.Load()
	return committed{txn: d.badger.NewTransaction(writable), cache: &d.cache, cacheVersion: version, decoded: d.decoded,
		verifier: d.verifier}
}

// size counts the blocks of the files, since badger's logs are sparse.
func (d *database) size() (octets int64) {
	files, _ := os.ReadDir(d.dir)
	for _, f := range files {
		if fi, err := f.Info(); err == nil {
			const blockSize = 512 // stat(2)
			octets += fi.Sys().(*syscall.Stat_t).Blocks * blockSize
		}
	}
	return octets
}

// close closes a database that nobody writes to any more.
func (d *database) close() error {
	d.verifier.close()
	d.outdateRead()
	d.wake()
	return d.badger.Close()
}
