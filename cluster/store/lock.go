package store

import (
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/dgraph-io/badger/v4"
	"golang.org/x/sys/unix"
)

// How long a directory's lock is waited for.
const (
	lockAttempts = 40
	lockPause    = 50 * time.Millisecond
)

// openBadger waits a moment for the directory's lock. A child process shares the lock from its fork until it
// starts its program, so the lock can outlast a Close.
func openBadger(o badger.Options) (*badger.DB, error) {
	for left := lockAttempts; ; left-- {
		db, err := badger.Open(o)
		if err == nil || left == 0 || !strings.Contains(err.Error(), "Cannot acquire directory lock") { // it has no type
			return db, err
		}
		time.Sleep(lockPause)
	}
}

// awaitUnlocked fails if another process writes to a directory, whose changing files could look damaged.
func awaitUnlocked(dir string) error {
	f, err := os.Open(dir)
	if err != nil {
		return err
	}
	defer f.Close()
	for left := lockAttempts; unix.Flock(int(f.Fd()), unix.LOCK_SH|unix.LOCK_NB) != nil; left-- {
		if left == 0 {
			return fmt.Errorf("%s is in use by another process", dir)
		}
		time.Sleep(lockPause)
	}
	return unix.Flock(int(f.Fd()), unix.LOCK_UN)
}
