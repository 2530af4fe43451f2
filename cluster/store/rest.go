package store

import (
	"slices"
	"time"

	"github.com/dgraph-io/badger/v4"
)

// Badger's compactors look for work forty times a second, which would be most of an idle server's CPU time. So they
// rest between writes. Badger stops them only while a StreamWriter is prepared, so we prepare one and write nothing.
const (
	restAfter      = 200 * time.Millisecond // without a write
	compactionTime = 5 * time.Second        // they run for so long after they had work
)

// restLater lets the compactors rest unless another write comes soon. The caller holds mu.
func (s *Store) restLater(d time.Duration) {
	if s.restTimer == nil {
		s.restTimer = time.AfterFunc(d, s.rest)
	} else {
		s.restTimer.Reset(d)
	}
}

func (s *Store) rest() {
	s.mu.Lock()
	defer s.mu.Unlock()
	d := s.current
	if s.closed || d.resting != nil || d.readOnly || d.verifier.damage() != nil {
		return
	}
	// With an empty memory table and tables at level 0, preparing would compact the whole database.
	if !d.written && d.badger.Levels()[0].NumTables > 0 {
		_ = s.update(func(*Tx) error { return nil }) // on a full disk they stay awake
		return
	}
	if wait := time.Until(d.compactingUntil); wait > 0 { // stopping a compaction would make writers wait for its end
		s.restLater(wait)
		return
	}
	if !d.needsCompaction() {
		d.stopCompactors()
	}
	if d.needsCompaction() { // preparing waits for a full memory table to be written, which may be one table too many
		d.wake()
		d.compactingUntil = time.Now().Add(compactionTime)
		s.restLater(compactionTime)
		return
	}
	d.restingSize.Store(d.size())
}

func (d *database) stopCompactors() {
	d.resting = d.badger.NewStreamWriter()
	_ = d.resting.PrepareIncremental() // it complains of the memory table after it has stopped them
}

// wake must precede each write, and the closing of the database.
func (d *database) wake() {
	if d.resting != nil {
		d.resting.Cancel()
		d.resting = nil
		d.restingSize.Store(0)
	}
}

// needsCompaction asks what badger's compactors do.
func (d *database) needsCompaction() bool {
	return slices.ContainsFunc(d.badger.Levels(), func(l badger.LevelInfo) bool {
		return l.Adjusted >= 1 || (l.Level == 0 && l.Score >= 1)
	})
}
