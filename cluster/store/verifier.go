package store

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dgraph-io/badger/v4"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

const (
	trustTableFor = time.Minute // compactions and snapshots don't verify a table again sooner
	relistEvery   = time.Second // reads learn of new tables within this time
	// damageFile keeps the damage known, even if a compaction has copied it into tables with good checksums.
	damageFile = "DAMAGED"
)

// damage is what a verifier has found.
type damage struct {
	err   error  // wraps ErrDamaged
	table uint64 // the only table known to be bad; 0 if no read can be trusted
}

// verifier checks the files of one database. It is safe for concurrent use.
type verifier struct {
	dir     string
	key     []byte
	started time.Time

	listMu   sync.Mutex
	listed   atomic.Pointer[catalogue]
	listedAt atomic.Int64
	found    atomic.Pointer[damage]
	report   atomic.Pointer[func()] // is called when damage is found
	closed   atomic.Bool
}

func newVerifier(dir string, key []byte) *verifier {
	v := &verifier{dir: dir, key: key, started: time.Now()}
	v.listed.Store(new(catalogue))
	return v
}

// now is never 0, and doesn't jump with the wall clock.
func (v *verifier) now() time.Duration { return time.Since(v.started) + 1 }

// damage returns the damage that was found, or nil.
func (v *verifier) damage() error {
	if d := v.found.Load(); d != nil {
		return d.err
	}
	return nil
}

// unreadable returns an error if the damage may be anywhere.
func (v *verifier) unreadable() error {
	if d := v.found.Load(); d != nil && d.table == 0 {
		return d.err
	}
	return nil
}

// condemn records damage, unless its cause says nothing about the data. It returns the error for the caller.
func (v *verifier) condemn(table uint64, cause error) error {
	if osdir.IsEnvironmental(cause) || v.closed.Load() {
		return fmt.Errorf("store: verify: %w", cause)
	}
	d := &damage{fmt.Errorf("%w: %w", ErrDamaged, cause), table}
	for old := v.found.Load(); old == nil || old.table != 0 && table == 0; old = v.found.Load() {
		if v.found.CompareAndSwap(old, d) {
			path := filepath.Join(v.dir, damageFile)
			if os.WriteFile(path, fmt.Appendf(nil, "%d %v", table, cause), 0o600) == nil {
				_ = syncFile(path) // without the file, the damage is most likely found again
			}
			if report := v.report.Load(); report != nil {
				(*report)()
			}
		}
	}
	return d.err
}

// recall verifies again the table that an earlier run has condemned: its cable may have been loose.
func (v *verifier) recall() error {
	path := filepath.Join(v.dir, damageFile)
	note, err := os.ReadFile(path)
	if err != nil {
		return nil
	}
	number, cause, _ := strings.Cut(string(note), " ")
	id, _ := strconv.ParseUint(number, 10, 64)
	t := v.listed.Load().tables[id]
	if t == nil {
		return v.condemn(0, errors.New(cause))
	}
	if err := t.verify(); err != nil {
		return v.blame(t, err)
	}
	return os.Remove(path)
}

// relist brings the catalogue up to date. Tables that are new in it were just written, and count as verified.
func (v *verifier) relist(force bool) (*catalogue, error) {
	v.listMu.Lock()
	defer v.listMu.Unlock()
	v.listedAt.Store(int64(v.now()))
	old := v.listed.Load()
	if !force && old.isCurrent(v.dir) {
		return old, nil
	}
	c, err := readCatalogue(v.dir, v.key, old)
	for err != nil { // a compaction may have changed the files meanwhile
		before := &catalogue{}
		before.manifest, _ = os.Stat(filepath.Join(v.dir, badger.ManifestFilename))
		if c, err = readCatalogue(v.dir, v.key, old); err != nil && (before.manifest == nil || before.isCurrent(v.dir)) {
			return old, v.condemn(0, err)
		}
	}
	for id, t := range c.tables {
		if old.tables[id] == nil {
			t.verifiedAt.Store(int64(v.now()))
		}
	}
	v.listed.Store(c)
	for id, t := range old.tables {
		if c.tables[id] == nil {
			t.close(true)
		}
	}
	return c, nil
}

// close closes the tables' files, so that their disk can be unmounted.
func (v *verifier) close() {
	v.closed.Store(true)
	v.listMu.Lock()
	defer v.listMu.Unlock()
	for _, t := range v.listed.Load().tables {
		t.close(true)
	}
}

// blame condemns a table that failed, unless a compaction has just removed it.
func (v *verifier) blame(t *table, cause error) error {
	c, err := v.relist(false)
	if err != nil || c.tables[t.id] == nil {
		return err
	}
	return v.condemn(t.id, fmt.Errorf("%s: %w", filepath.Base(t.path), cause))
}

// checkConfined gives up all reads if a compaction has taken the damaged table.
func (v *verifier) checkConfined() {
	if d := v.found.Load(); d != nil && d.table != 0 {
		if c, err := v.relist(false); err == nil && c.tables[d.table] == nil {
			_ = v.condemn(0, fmt.Errorf("table %d was compacted after it was damaged", d.table))
		}
	}
}

// verifySpan returns an error if badger's answer about a span may be wrong.
func (v *verifier) verifySpan(s span) error {
	now := v.now()
	if last := v.listedAt.Load(); now-time.Duration(last) > relistEvery && v.listedAt.CompareAndSwap(last, int64(now)) {
		if _, err := v.relist(false); err != nil {
			return err
		}
	}
	for _, run := range v.listed.Load().runs {
		for _, t := range overlapping(run, s) {
			if err := t.verifySpan(s); err != nil {
				if err := v.blame(t, err); err != nil {
					return err
				}
			}
		}
	}
	return v.unreadable()
}

// isFresh tells whether every table was written or verified within trustTableFor.
func (v *verifier) isFresh() bool {
	c, err := v.relist(false)
	for _, t := range c.tables {
		if !isWithin(&t.verifiedAt, v.now(), trustTableFor) {
			return false
		}
	}
	return err == nil
}

// verifyTables verifies the tables that weren't verified within an age. rate is in octets a second; 0 is full speed.
func (v *verifier) verifyTables(ctx context.Context, age time.Duration, rate int64) error {
	if err := v.damage(); err != nil {
		return err
	}
	c, err := v.relist(age == 0)
	if err != nil {
		return err
	}
	return v.verifyThese(ctx, c.all(), age, rate)
}

// verifyThese is verifyTables for some of the tables.
func (v *verifier) verifyThese(ctx context.Context, tables []*table, age time.Duration, rate int64) error {
	for _, t := range tables {
		if v.closed.Load() {
			return os.ErrClosed
		}
		now := v.now()
		if isWithin(&t.verifiedAt, now, age) {
			continue
		}
		if err := t.verify(); err != nil {
			if err := v.blame(t, err); err != nil {
				return err
			}
		}
		t.verifiedAt.Store(int64(now))
		if rate > 0 && !jobs.Pause(ctx, time.Duration(t.size*int64(time.Second)/rate)) {
			return ctx.Err()
		}
	}
	return v.damage()
}

// explainPanic turns a panic into an error if the database is damaged: badger parses a block before it checks it.
// It must be deferred.
func (v *verifier) explainPanic(err *error) {
	cause := recover()
	if cause == nil {
		return
	}
	if *err = v.verifyTables(context.Background(), 0, 0); !errors.Is(*err, ErrDamaged) {
		panic(cause)
	}
}

// Damage returns the damage that was found in the store, or nil. A damaged store refuses Update and Save, and reads
// that touch the damage, until Load or Adopt replaces its content.
func (s *Store) Damage() error {
	d := s.acquireDB()
	defer s.releaseDB(d)
	return d.verifier.damage()
}

// Scrub verifies all files, at a rate in octets a second.
func (s *Store) Scrub(ctx context.Context, rate int64) error {
	d := s.acquireDB()
	defer s.releaseDB(d)
	if err := d.verifier.verifyTables(ctx, 0, rate); err != nil {
		return err
	}
	return s.scrubJournal()
}

// Verify verifies the files that weren't written or verified in the last minute.
func (s *Store) Verify() error {
	d := s.acquireDB()
	defer s.releaseDB(d)
	return d.verifier.verifyTables(context.Background(), trustTableFor, 0)
}
