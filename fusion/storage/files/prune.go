package files

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"syscall"
	"time"
)

// Prune removes contents that nothing refers to any more: leftovers of retention, and uploads that were never
// sent. It keeps those younger than Config.StaleAfter, because their message may still come, and those with a
// second hard link, because package journal still needs them.
func (s *Store) Prune(ctx context.Context, referenced func(name string) (bool, error)) (removed int, freed int64, err error) {
	cutoff := s.cfg.Now().Add(-s.cfg.StaleAfter)
	s.pruneDamaged(referenced)
	var failed error
	err = s.Walk(func(name string, size int64, at time.Time) bool {
		if at.After(cutoff) {
			return ctx.Err() == nil
		}
		gone, err := s.pruneOne(name, cutoff, referenced)
		if err != nil {
			failed = fmt.Errorf("prune %s: %w", name, err)
			return false
		}
		if gone {
			removed, freed = removed+1, freed+size
		}
		return ctx.Err() == nil
	})
	return removed, freed, errors.Join(err, failed, ctx.Err())
}

// pruneOne removes one content unless it is needed. Meanwhile nothing can be stored, so a content that comes
// again isn't removed.
func (s *Store) pruneOne(name string, cutoff time.Time, referenced func(string) (bool, error)) (gone bool, err error) {
	if needed, err := referenced(name); err != nil || needed {
		return false, err
	}
	s.contentMu.Lock()
	defer s.contentMu.Unlock()
	path, err := s.contentPath(name)
	if err != nil {
		return false, err
	}
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil || info.ModTime().After(cutoff) || links(info) > 1 {
		return false, err
	}
	return true, s.Remove(name)
}

// links returns the number of a file's hard links.
func links(info fs.FileInfo) uint64 {
	if st, ok := info.Sys().(*syscall.Stat_t); ok {
		return uint64(st.Nlink)
	}
	return 1
}
