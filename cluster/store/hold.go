package store

import (
	"context"
	"encoding/binary"
	"time"

	"github.com/dgraph-io/badger/v4"
)

// A compaction would drop the records behind a bad block, and give the rest new checksums. So the compactors are held
// while a table hasn't been verified lately. They get new work only at the start and when a memory table is full.

// startTime is how long a program that has just opened its store has the disk for itself.
const startTime = 2 * time.Second

// holdIfUnverified holds the compactors, and verifies the tables after a delay. The caller holds mu.
func (s *Store) holdIfUnverified(d *database, delay time.Duration) {
	if d.held || d.readOnly || d.verifier.isFresh() {
		return
	}
	d.held = true
	d.pause()
	time.AfterFunc(delay, func() {
		err := d.verifier.verifyTables(context.Background(), trustTableFor, 0)
		s.mu.Lock()
		defer s.mu.Unlock()
		if err == nil && !s.closed && s.current == d && d.verifier.damage() == nil {
			d.held = false
			d.wake()
			s.restLater(compactionTime)
		}
	})
}

// holdDamaged holds the compactors of a damaged database for good.
func (s *Store) holdDamaged(d *database) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.closed && s.current == d && !d.readOnly {
		d.held = true
		d.pause()
		d.verifier.checkConfined()
	}
}

// finishHold verifies the remaining tables at once, because badger can't go on without a compaction.
func (d *database) finishHold() error {
	err := d.verifier.verifyTables(context.Background(), trustTableFor, 0)
	d.held = err != nil
	return err
}

// pause stops the compactors until the next write. Woken ones wait 50 ms and more before they look for work.
func (d *database) pause() {
	if d.resting != nil {
		return
	}
	if !d.written { // with an empty memory table, preparing would compact the whole database
		if d.badger.Update(d.touch) != nil {
			return
		}
		d.written = true
	}
	d.stopCompactors()
}

// touch writes the number of the last transaction again, which changes nothing.
func (d *database) touch(txn *badger.Txn) error {
	return txn.Set(metaKey(metaSeq), binary.BigEndian.AppendUint64(nil, d.seq))
}
