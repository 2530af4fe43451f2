package store

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"

	"github.com/dgraph-io/badger/v4"
	"golang.org/x/sys/unix"
)

// OpenReadOnly opens an existing store without taking any disk space. Every Update fails.
func OpenReadOnly(o Options) (*Store, error) {
	o.Dir = filepath.Clean(o.Dir)
	dir, err := settle(o.Dir) // cleans up after an interrupted Load, and finds the current directory
	if err != nil {
		return nil, fmt.Errorf("open store: %w", err)
	}
	const readOnly = true
	d, err := openChecked(o, dir, readOnly)
	if err != nil {
		return nil, fmt.Errorf("open store: %w", err)
	}
	return &Store{options: o, current: d}, nil
}

// needsTruncate matches badger's error about a memory table's log with unused space at its end, and captures
// the file's number and the end of its data. Badger passes them on only as text, such as
// "while opening fid: 3 … end offset: 20 < size".
var needsTruncate = regexp.MustCompile(`while opening fid: (\d+) .*end offset: (\d+) < size`)

// openBadgerReadOnly opens badger for reading. After a kill the logs of its memory tables end in unused
// space. Badger cuts that off when it may write, and refuses otherwise, so it is cut here at the same place.
func openBadgerReadOnly(o Options, d *database) (*badger.DB, error) {
	for _, log := range d.memTableLogs() {
		if err := cutLastHole(log); err != nil {
			return nil, err
		}
	}
	if err := removeEmptyLogs(d.dir); err != nil {
		return nil, err
	}
	for left := len(d.memTableLogs()); ; left-- { // each attempt names one log to cut
		db, err := openBadger(badgerOptions(o, d.dir).WithReadOnly(true))
		if err == nil {
			return db, nil
		}
		found := needsTruncate.FindStringSubmatch(err.Error())
		if found == nil || left == 0 {
			return nil, err
		}
		end, err := strconv.ParseInt(found[2], 10, 64)
		if err == nil {
			err = os.Truncate(filepath.Join(d.dir, fmt.Sprintf("%05s.mem", found[1])), end)
		}
		if err != nil {
			return nil, err
		}
	}
}

// cutLastHole removes the part at a file's end that was never written. On a full tmpfs, even reading it
// through a mapping kills the process.
func cutLastHole(path string) error {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	for end := int64(0); ; {
		data, err := f.Seek(end, unix.SEEK_DATA)
		if errors.Is(err, unix.ENXIO) { // no data follows
			return errors.Join(f.Truncate(end), f.Close())
		}
		if err == nil {
			end, err = f.Seek(data, unix.SEEK_HOLE)
		}
		if err != nil {
			return errors.Join(err, f.Close())
		}
	}
}
