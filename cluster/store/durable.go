package store

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// Without SyncWrites badger leaves the logs of its memory tables in the page cache, and its Sync reaches only
// the open one. So this file syncs the logs around each change of table, and numbers the transactions so that
// Open finds a missing one. cluster/DESIGN.md explains how a power cut could leave a hole otherwise.

// ringSize is how many transactions Open checks for a hole: each leaves its number in a ring of this many
// keys. Sync is called at least that often.
const ringSize = 4096

// emptyTableSize is more than an empty memory table takes, in octets.
const emptyTableSize = 4 << 10

const (
	metaSeq     = "seq"     // number of the last transaction
	metaLoading = "loading" // set by an earlier release while it loads a state in place
)

// ringSlot returns the metadata key under which a transaction leaves its number.
func ringSlot(seq uint64) string {
	return string(binary.BigEndian.AppendUint16([]byte("ring"), uint16(seq%ringSize)))
}

// commit commits a transaction. The caller holds mu.
func (d *database) commit(tx *Tx) error {
	changes, err := tx.flush()
	if err != nil {
		return err
	}
	d.seq++
	if err := errors.Join(tx.SetMetaUint(metaSeq, d.seq), tx.SetMetaUint(ringSlot(d.seq), d.seq)); err != nil {
		d.seq--
		return err
	}
	// Sync before badger switches to another memory table, and twice per turn of the ring.
	if !d.sync && (d.memTableUsed+tx.size >= memTableSize || d.seq%(ringSize/2) == 0) {
		if err := d.badger.Sync(); err != nil {
			return fmt.Errorf("store: sync: %w", err)
		}
	}
	if err := d.finish(tx, changes); err != nil {
		return err
	}
	d.memTableUsed += tx.size
	if d.onCommit != nil {
		if err := d.onCommit(changes); err != nil {
			return fmt.Errorf("store: journal: %w", err)
		}
	}
	return d.syncOnTableSwitch(tx.size)
}

func (d *database) finish(tx *Tx, changes []change) error {
	d.cache.beginCommit(changes)
	err := tx.txn.Commit()
	d.cache.endCommit(err != nil)
	d.outdateRead()
	d.written = err == nil
	if d.held {
		d.pause()
	}
	if err != nil {
		d.seq--
		return fmt.Errorf("store: commit: %w", wrapSet(err))
	}
	return nil
}

// syncOnTableSwitch notices when badger has started another memory table, and syncs the previous one's log.
func (d *database) syncOnTableSwitch(size int64) error {
	if d.memTableUsed < memTableSize/2 {
		return nil // the table is too empty for a switch
	}
	if _, err := os.Lstat(d.nextLog); err != nil {
		return nil // badger still uses the same table
	}
	d.memTableUsed = size
	d.onTableSwitch()
	tables := d.memTableLogs()
	d.predictNextLog(tables)
	for _, t := range tables[:max(len(tables)-1, 0)] {
		if err := syncFile(t); err != nil {
			return fmt.Errorf("store: sync %s: %w", filepath.Base(t), err)
		}
	}
	return nil
}

// predictNextLog determines the name of the next memory table's log.
func (d *database) predictNextLog(tables []string) {
	n := 0
	if len(tables) > 0 {
		// With any other name, n stays 0.
		_, _ = fmt.Sscanf(filepath.Base(tables[len(tables)-1]), "%05d.mem", &n)
	}
	d.nextLog = filepath.Join(d.dir, fmt.Sprintf("%05d.mem", n+1))
}

func (d *database) memTableLogs() []string {
	entries, _ := os.ReadDir(d.dir) // sorted; if the folder is unreadable, the sync fails
	var found []string
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), ".mem") {
			found = append(found, filepath.Join(d.dir, e.Name()))
		}
	}
	return found
}

func syncFile(name string) error {
	f, err := os.Open(name)
	if errors.Is(err, os.ErrNotExist) {
		return nil // already flushed to an SST file
	}
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

// Sync brings all committed transactions to the disk.
func (s *Store) Sync() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.current.verifier.damage(); err != nil {
		return err
	}
	for _, t := range s.current.memTableLogs() {
		if err := syncFile(t); err != nil {
			return fmt.Errorf("store: sync: %w", err)
		}
	}
	if err := s.current.badger.Sync(); err != nil {
		return fmt.Errorf("store: sync: %w", err)
	}
	return nil
}

// inspect looks for missing transactions and continues the numbering of the last run.
func (d *database) inspect() error {
	d.predictNextLog(d.memTableLogs())
	d.memTableUsed = emptyTableSize // badger begins a new table at every start
	tx := &Tx{committed: d.begin(false)}
	defer tx.txn.Discard()
	if loading, err := tx.Meta(metaLoading); err != nil {
		return err
	} else if loading != nil {
		return errHalfLoaded
	}
	last, err := tx.MetaUint(metaSeq)
	if err != nil {
		return err
	}
	d.seq = last
	for seq := last; seq > 0 && seq+ringSize > last; seq-- {
		found, err := tx.MetaUint(ringSlot(seq))
		if err != nil {
			return err
		}
		if found != seq {
			return d.verifier.condemn(0, fmt.Errorf("transaction %d of %d is not there", seq, last))
		}
	}
	return nil
}
