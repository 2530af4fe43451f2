package store

import (
	"errors"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dgraph-io/badger/v4"

	"github.com/guantong-net/guantong/cluster/store/decoded"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// database is one badger directory and the cache of its content.
type database struct {
	badger  *badger.DB
	dir     string
	sync    bool         // every commit is synced before it returns
	users   atomic.Int64 // running reads, plus one while this is the current database
	cache   readCache
	decoded kv.DecodeCache

	readMu sync.Mutex
	latest *sharedRead // nil if nobody has read since the last commit

	written         bool                 // the open memory table isn't empty
	resting         *badger.StreamWriter // set while the compactors rest
	restingSize     atomic.Int64         // of its files meanwhile; otherwise 0
	compactingUntil time.Time

	memTableUsed int64  // estimated size of the open memory table
	nextLog      string // the name that the next memory table's log will get
	seq          uint64 // number of the last transaction; gaps show lost ones
}

// openDatabase opens the database in a directory, and creates it if there is none.
func openDatabase(o Options, dir string) (*database, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	if err := removeEmptyLogs(dir); err != nil {
		return nil, err
	}
	db, err := openBadger(badgerOptions(o, dir))
	if err != nil {
		return nil, err
	}
	d := &database{badger: db, dir: dir, sync: o.SyncWrites, decoded: decoded.New()}
	d.users.Store(1)
	if err := d.inspect(); err != nil { // fails if transactions were lost
		return nil, errors.Join(err, db.Close())
	}
	return d, nil
}

// openCurrent opens the current database. If an earlier release stopped while it was loading a state into it,
// the database is dropped, provided that the owner can load the state again.
func openCurrent(o Options) (*database, error) {
	dir, err := settle(o.Dir) // cleans up after an interrupted Load, and finds the current directory
	if err != nil {
		return nil, err
	}
	d, err := openDatabase(o, dir)
	if !errors.Is(err, errHalfLoaded) || !o.Reloads {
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
	return committed{txn: d.badger.NewTransaction(writable), cache: &d.cache, cacheVersion: version, decoded: d.decoded}
}

func (d *database) size() (octets int64) {
	files, _ := os.ReadDir(d.dir)
	for _, f := range files {
		if fi, err := f.Info(); err == nil {
			octets += fi.Size()
		}
	}
	return octets
}

// close closes a database that nobody writes to any more.
func (d *database) close() error {
	d.outdateRead()
	d.wake()
	return d.badger.Close()
}
