package store

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// Load builds a new database beside the old one and makes it the current one with a rename. Besides DIR,
// where every release looks for the database, there may be DIR.1, DIR.2 and so on. The last one is the
// current one. Open and Close move it to DIR.

const (
	buildingSuffix = ".new" // being built, incomplete
	outdatedSuffix = ".old" // being removed
)

// successors returns the databases that have replaced the one in dir, oldest first.
func successors(dir string) (found []string, err error) {
	entries, err := os.ReadDir(filepath.Dir(dir))
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		if name := filepath.Join(filepath.Dir(dir), e.Name()); generation(dir, name) > 0 {
			found = append(found, name)
		}
	}
	slices.SortFunc(found, func(a, b string) int { return generation(dir, a) - generation(dir, b) })
	return found, nil
}

// successor returns the name for the next database.
func successor(dir string) (string, error) {
	found, err := successors(dir)
	last := 0
	if len(found) > 0 {
		last = generation(dir, found[len(found)-1])
	}
	return fmt.Sprintf("%s.%d", dir, last+1), err
}

// generation returns the N of DIR.N, or 0 for any other name.
func generation(dir, name string) int {
	text, ok := strings.CutPrefix(name, filepath.Clean(dir)+".")
	n, err := strconv.Atoi(text)
	if !ok || err != nil {
		return 0
	}
	return n
}

// settle removes what an interrupted Load has left, and returns the directory of the current database. That
// is dir, unless a reader of this process still uses the old database there, or dir is a mount point.
func settle(dir string) (string, error) {
	found, err := successors(dir)
	if err != nil {
		return "", err
	}
	if err := errors.Join(os.RemoveAll(dir+buildingSuffix), os.RemoveAll(dir+outdatedSuffix)); err != nil || len(found) == 0 {
		return dir, err
	}
	last := found[len(found)-1]
	replaced := append(slices.Clip(found[:len(found)-1]), dir)
	for _, old := range replaced {
		if err := discard(dir, old); errors.Is(err, unix.EWOULDBLOCK) || errors.Is(err, unix.EBUSY) {
			return last, nil
		} else if err != nil {
			return "", err
		}
	}
	return dir, os.Rename(last, dir)
}

// discard removes an unused database. It renames it first, because an older release must find it complete or
// not at all.
func discard(dir, old string) error {
	f, err := os.Open(old)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer f.Close()
	// Badger holds this lock while it uses the database.
	if err := unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		return fmt.Errorf("%s is in use: %w", old, err)
	}
	return errors.Join(os.RemoveAll(dir+outdatedSuffix), os.Rename(old, dir+outdatedSuffix), os.RemoveAll(dir+outdatedSuffix))
}

// syncTree syncs all files of a directory and the directory itself.
func syncTree(dir string) error {
	return filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		return syncFile(path)
	})
}
