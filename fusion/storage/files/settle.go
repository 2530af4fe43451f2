package files

import (
	"path/filepath"
	"sync"
)

// durability knows which contents would survive a power failure. A visible name proves nothing: the sync of its
// directory may have failed, or this program may have died before it. Has reports a content only after a
// successful sync.
type durability struct {
	mu      sync.Mutex
	synced  map[string]bool // directories that were synced in this run, as were their parents
	pending map[string]bool // contents that were renamed into a directory and aren't synced yet
}

// markPending notes that a content is about to be renamed to its path. If that fails, the note does no harm.
func (s *Store) markPending(name string) {
	s.durability.mu.Lock()
	defer s.durability.mu.Unlock()
	s.durability.pending[name] = true
}

// isPending reports whether a content was renamed to its path, but its directory isn't synced yet.
func (s *Store) isPending(name string) bool {
	s.durability.mu.Lock()
	defer s.durability.mu.Unlock()
	return s.durability.pending[name]
}

// makeDurable syncs a content's directory.
func (s *Store) makeDurable(name, path string) error {
	if err := s.syncContentDir(filepath.Dir(path), true); err != nil {
		return err
	}
	s.durability.mu.Lock()
	defer s.durability.mu.Unlock()
	delete(s.durability.pending, name)
	return nil
}

// isDurable reports whether a stored content would survive a power failure. For contents of an earlier run,
// the first call syncs their directory.
func (s *Store) isDurable(name, path string) bool {
	if s.isPending(name) {
		return false
	}
	if err := s.syncContentDir(filepath.Dir(path), false); err != nil {
		return false
	}
	return !s.isPending(name) // a rename may have begun during the sync
}

// syncContentDir syncs a directory of contents, and its parent if it may be new. Without force it does so
// only once in a run.
func (s *Store) syncContentDir(dir string, force bool) error {
	s.durability.mu.Lock()
	synced := s.durability.synced[dir]
	s.durability.mu.Unlock()
	if synced && !force {
		return nil
	}
	if err := s.syncDir(dir); err != nil {
		return err
	}
	if synced {
		return nil
	}
	if err := s.syncDir(filepath.Dir(dir)); err != nil {
		return err
	}
	s.durability.mu.Lock()
	defer s.durability.mu.Unlock()
	s.durability.synced[dir] = true
	return nil
}
