package store

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/dgraph-io/badger/v4"
)

// loadCheck is how many octets Load writes between two checks of the free space.
const loadCheck = 1 << 20

// Load replaces everything with a saved state. Readers see the old state until the new one is complete and on
// the disk, and a failed or interrupted Load changes nothing. It needs room for both states, or fails with
// Full disk_reserve.
func (s *Store) Load(r io.Reader) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.load(r)
}

// load is Load for a caller that holds mu.
func (s *Store) load(r io.Reader) error {
	next, err := s.build(r)
	if err != nil {
		return errors.Join(fmt.Errorf("load state: %w", err), os.RemoveAll(s.options.Dir+buildingSuffix))
	}
	s.replace(next)
	if s.journal != nil {
		return s.replaceJournal()
	}
	return nil
}

// replace makes a database the current one. The caller holds mu.
func (s *Store) replace(next *database) {
	old := s.current
	s.swapMu.Lock()
	s.current = next
	s.swapMu.Unlock()
	s.attend(next)
	s.reportStep("replaced")
	if old.users.Add(-1) == 0 { // otherwise its last reader retires it
		s.retire(old)
	}
}

// build creates a database from a saved state, syncs it, and makes it the current one on the disk.
func (s *Store) build(r io.Reader) (*database, error) {
	dir := s.options.Dir + buildingSuffix
	if err := os.RemoveAll(dir); err != nil {
		return nil, err
	}
	if err := s.fill(dir, r); err != nil {
		return nil, err
	}
	s.reportStep("written")
	return s.install(dir)
}

// install syncs a closed database, and makes it the current one on the disk.
func (s *Store) install(dir string) (*database, error) {
	if err := syncTree(dir); err != nil {
		return nil, err
	}
	s.reportStep("synced")
	name, err := successor(s.options.Dir) // DIR.1, DIR.2, …: Open uses the highest
	if err != nil {
		return nil, err
	}
	if err := os.Rename(dir, name); err != nil {
		return nil, err
	}
	s.reportStep("renamed")
	next, err := s.takeOver(name)
	if err == nil {
		return next, nil
	}
	// Remove the new database. Otherwise the next start would use it, and lose what is written to the old one.
	if discardErr := discard(s.options.Dir, name); discardErr != nil {
		err = errors.Join(err,
			fmt.Errorf("%w: the old state goes on, the new one cannot be removed: %w", ErrDamaged, discardErr))
	}
	return nil, err
}

// takeOver syncs the rename and opens the database.
func (s *Store) takeOver(name string) (*database, error) {
	if err := syncFile(filepath.Dir(name)); err != nil {
		return nil, err
	}
	return openDatabase(s.options, name)
}

// fill writes a saved state to a new database and closes it, so that badger keeps nothing only in memory.
func (s *Store) fill(dir string, r io.Reader) error {
	db, err := badger.Open(badgerOptions(s.options, dir).WithSyncWrites(false))
	if err != nil {
		return err
	}
	batch := db.NewWriteBatch()
	defer batch.Cancel()
	unchecked := loadCheck // octets since the last check; the first record triggers one
	err = loadRecords(r, func(key, value []byte) error {
		unchecked += len(key) + len(value)
		if unchecked >= loadCheck {
			unchecked = 0
			if err := s.checkRoomToLoad(); err != nil {
				return err
			}
		}
		return batch.Set(key, value)
	})
	if err == nil {
		err = batch.Flush()
	}
	s.reportStep("filled")
	return errors.Join(err, db.Close())
}

// checkRoomToLoad lets a store with a journal use the disk's reserve: its repair can't wait, and no log replays it.
func (s *Store) checkRoomToLoad() error {
	if s.journal != nil || s.options.Guard == nil {
		return s.checkRoom()
	}
	return s.options.Guard.Check(0)
}

// reportStep reports a step of Load to a test.
func (s *Store) reportStep(step string) {
	if s.options.Step != nil {
		s.options.Step(step)
	}
}

// retire closes a replaced database after its last reader, and removes it. After Close another Store may use
// the directory, so removal is left to the next Open.
func (s *Store) retire(old *database) {
	s.retireMu.Lock()
	defer s.retireMu.Unlock()
	err := old.close()
	s.reportStep("closed")
	if !s.closed {
		err = errors.Join(err, discard(s.options.Dir, old.dir))
	}
	if err != nil && s.options.Logger != nil {
		s.options.Logger.Warn("a state that was replaced takes space until the next start", "error", err)
	}
	s.reportStep("removed")
}
