package store

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// removeEmptyLogs removes badger's log files of size 0. The process died between creating them and setting
// their size, so they never held anything, and badger refuses to open them ("Create a new file").
func removeEmptyLogs(dir string) error {
	for _, kind := range []string{"*.mem", "*.vlog"} {
		found, err := filepath.Glob(filepath.Join(dir, kind))
		if err != nil {
			return err
		}
		for _, f := range found {
			fi, err := os.Stat(f)
			if err == nil && fi.Size() == 0 {
				err = os.Remove(f)
			}
			if err != nil && !errors.Is(err, os.ErrNotExist) {
				return fmt.Errorf("clear %s: %w", filepath.Base(f), err)
			}
		}
	}
	return nil
}

// removeCutStatistics removes badger's statistics of the value log if their file is cut, since badger would panic.
// Nothing here uses them.
func removeCutStatistics(dir string) error {
	const wholeSize = 1 << 20
	path := filepath.Join(dir, "DISCARD")
	if info, err := os.Stat(path); err != nil || info.Size() >= wholeSize {
		return nil
	}
	return os.Remove(path)
}
