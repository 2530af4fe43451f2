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
	synced  map[string]bool // directories that were synced in this run, together with their own names
	pending map[string]bool // contents that were moved to their place since then and aren't synced yet
}

// moving notes that a content is about to be moved to its place. If that fails, the note does no harm.
func (s *Store) moving(name string) {
	s.settling.mu.Lock()
	defer s.settling.mu.Unlock()
	s.settling.pending[name] = true
}

// moved reports whether a content was moved to its place, but not synced there.
func (s *Store) moved(name string) bool {
	s.settling.mu.Lock()
	defer s.settling.mu.Unlock()
	return s.settling.pending[name]
}

// settle syncs a content's directory.
func (s *Store) settle(name, path string) error {
	if err := s.syncPlace(filepath.Dir(path), true); err != nil {
		return err
	}
	s.settling.mu.Lock()
	defer s.settling.mu.Unlock()
	delete(s.settling.pending, name)
	return nil
}

// settled reports whether a content at its place would survive a power failure. For contents of an earlier
// run, the first call syncs their directory.
func (s *Store) settled(name, path string) bool {
	return !s.moved(name) && s.syncPlace(filepath.Dir(path), false) == nil && !s.moved(name)
}

// syncPlace syncs a directory of contents, and the directory above if this one may be new. Unless anyway is
// set, it does so only once in a run.
func (s *Store) syncPlace(dir string, anyway bool) error {
	s.settling.mu.Lock()
	known := s.settling.synced[dir]
	s.settling.mu.Unlock()
	if known && !anyway {
		return nil
	}
	if err := s.syncDir(dir); err != nil {
		return err
	}
	if known {
		return nil
	}
	if err := s.syncDir(filepath.Dir(dir)); err != nil {
		return err
	}
	s.settling.mu.Lock()
	defer s.settling.mu.Unlock()
	s.settling.synced[dir] = true
	return nil
}
