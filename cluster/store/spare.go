package store

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/dgraph-io/badger/v4"
)

// spareSuffix names the directory in which Spare keeps a second store.
const spareSuffix = ".spare"

// Spare opens an empty store beside this one, in which a replacement can be built while this one serves. Pass it to
// Adopt or DropSpare. There is one at a time.
func (s *Store) Spare() (*Store, error) {
	o := s.options
	if err := os.RemoveAll(o.Dir + spareSuffix); err != nil {
		return nil, fmt.Errorf("open spare store: %w", err)
	}
	return Open(Options{Dir: filepath.Join(o.Dir+spareSuffix, "store"), Key: o.Key, Guard: o.Guard, Logger: o.Logger})
}

// DropSpare closes and removes a spare store, unless it was adopted.
func (s *Store) DropSpare(spare *Store) error {
	return errors.Join(spare.Close(), os.RemoveAll(s.options.Dir+spareSuffix))
}

// Adopt closes a spare store, and replaces everything in this one with its content, as Load does. Nothing is copied.
func (s *Store) Adopt(spare *Store) error {
	if err := errors.Join(spare.Damage(), spare.Close()); err != nil {
		return fmt.Errorf("adopt state: %w", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	next, err := s.install(spare.options.Dir)
	if err != nil {
		return fmt.Errorf("adopt state: %w", err)
	}
	s.replace(next)
	return nil
}

// standIn takes the place of a database that can't be opened. All reads fail, and its directory stays until it is
// replaced.
func standIn(o Options, dir string, cause error) (*database, error) {
	db, err := badger.Open(badgerOptions(o, "").WithInMemory(true).WithNumCompactors(0))
	if err != nil {
		return nil, errors.Join(cause, err)
	}
	d := &database{badger: db, dir: dir, readOnly: true, verifier: newVerifier(dir, o.Key)}
	d.verifier.found.Store(&damage{err: cause})
	d.users.Store(1)
	return d, nil
}
