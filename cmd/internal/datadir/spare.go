package datadir

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

// Keys, certificates and other small files belong to one node, so no other node can replace them. One file holds a
// spare copy of all. A file that has changed although nobody has written to it is damaged, and gets its copy back.

const (
	spareFile    = "keys/spare" // the SHA-256 of the rest, and JSON
	maxSpareSize = 256 << 10    // of one file, in octets
)

// spareCopy is a file as it is on the disk, so an encrypted one stays encrypted.
type spareCopy struct {
	Written int64  `json:"written"` // its modification time in ns
	Data    []byte `json:"data"`
}

// CheckSmallFiles mends damaged small files, and renews their spare copies. It returns the damage that was mended
// since the last call, or since Open.
func (d *Dir) CheckSmallFiles() (mended, err error) {
	d.spareMu.Lock()
	defer d.spareMu.Unlock()
	err = d.renewSpares()
	mended, d.mended = d.mended, nil
	return mended, err
}

// renewSparesIfKept lets no command leave the copy of a key behind that it has replaced. Only a server begins to
// keep copies.
func (d *Dir) renewSparesIfKept() {
	d.spareMu.Lock()
	defer d.spareMu.Unlock()
	path := filepath.Join(d.Config.Data, spareFile)
	if _, err := os.Stat(path); err == nil && d.renewSpares() != nil {
		_ = os.Remove(path) // the disk is full; the server writes it again
	}
}

func (d *Dir) renewSpares() error {
	changed, err := d.mendSmallFiles()
	if changed == nil {
		return err
	}
	return osdir.WriteFile(filepath.Join(d.Config.Data, spareFile), changed)
}

// mendSmallFiles returns the new content of spareFile, or nil if it stays.
func (d *Dir) mendSmallFiles() (changed []byte, _ error) {
	stored, _ := os.ReadFile(filepath.Join(d.Config.Data, spareFile)) // a missing or damaged one is written anew
	var old map[string]spareCopy
	if len(stored) > sha256.Size && bytes.Equal(stored, withSum(stored[sha256.Size:])) {
		_ = json.Unmarshal(stored[sha256.Size:], &old)
	}
	copies := make(map[string]spareCopy)
	for _, name := range d.smallFiles() {
		now, err := readSpare(filepath.Join(d.Config.Data, name))
		spare, kept := old[name]
		if kept && now.Written == spare.Written && !osdir.IsEnvironmental(err) && !bytes.Equal(now.Data, spare.Data) {
			d.mended = errors.Join(d.mended, fmt.Errorf("%s was restored from its spare copy", name))
			if now, err = restoreSpare(filepath.Join(d.Config.Data, name), spare); err != nil {
				return nil, fmt.Errorf("mend %s: %w", name, err)
			}
		}
		if err == nil {
			copies[name] = now
		}
	}
	encoded, _ := json.Marshal(copies) // can't fail
	if encoded = withSum(encoded); bytes.Equal(encoded, stored) {
		return nil, nil
	}
	return encoded, nil
}

func withSum(data []byte) []byte {
	sum := sha256.Sum256(data)
	return append(sum[:], data...)
}

// smallFiles lists the files that get a spare copy.
func (d *Dir) smallFiles() (names []string) {
	for _, dir := range []string{".", "keys"} {
		entries, _ := os.ReadDir(filepath.Join(d.Config.Data, dir))
		for _, e := range entries {
			name := filepath.Join(dir, e.Name())
			info, err := e.Info()
			isOurs := name != spareFile && name != LockFile && !strings.HasPrefix(e.Name(), ".")
			if err == nil && isOurs && info.Mode().IsRegular() && info.Size() <= maxSpareSize {
				names = append(names, name)
			}
		}
	}
	return names
}

// readSpare takes the time after the content, so that a write in between can't look like damage.
func readSpare(path string) (c spareCopy, err error) {
	if info, err := os.Stat(path); err == nil && isJustWritten(info) {
		time.Sleep(timeGrain)
	}
	f, err := os.Open(path)
	if err != nil {
		return c, err
	}
	defer f.Close()
	before, err := f.Stat()
	if err != nil {
		return c, err
	}
	c.Data, err = io.ReadAll(f)
	if after, statErr := f.Stat(); statErr != nil || !after.ModTime().Equal(before.ModTime()) || isJustWritten(before) {
		return spareCopy{}, errors.New("it is being written")
	}
	c.Written = before.ModTime().UnixNano()
	return c, err
}

// timeGrain is more than a tick of the clock that dates files. A second write within one tick gets the same time, and
// would look like damage.
const timeGrain = 20 * time.Millisecond

func isJustWritten(info os.FileInfo) bool { return time.Since(info.ModTime()).Abs() < timeGrain }

func restoreSpare(path string, c spareCopy) (spareCopy, error) {
	info, err := os.Stat(path)
	if err == nil {
		err = errors.Join(osdir.WriteFile(path, c.Data), os.Chmod(path, info.Mode()))
	}
	if err != nil {
		return c, err
	}
	return readSpare(path)
}
