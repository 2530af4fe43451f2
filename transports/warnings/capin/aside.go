package capin

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

// Handled files move to done/DAY or refused/DAY, and are deleted after keepDays.
const (
	doneFolder    = "done"
	refusedFolder = "refused"
	keepDays      = 30
)

// setAside moves a handled file away. A refused one gets a text file beside it that says why.
func (d *Directory) setAside(f *watchedFile, now time.Time) error {
	from := filepath.Join(d.path, f.info.Name())
	if info, err := os.Lstat(from); err != nil || !sameVersion(f.info, info) {
		return nil // another node has moved it, or a new file has its name
	}
	kind := doneFolder
	if f.err != nil {
		kind = refusedFolder
	}
	// The time keeps files of the same name apart, and is the same at every node.
	name := f.info.ModTime().UTC().Format("20060102T150405.000Z-") + fusion.Shorten(f.info.Name(), 200)
	to := filepath.Join(d.path, kind, now.UTC().Format(time.DateOnly), name)
	err := os.MkdirAll(filepath.Dir(to), 0o775)
	if err == nil && f.err != nil {
		err = os.WriteFile(to+".why.txt", []byte(f.err.Error()+"\n"), 0o644)
	}
	if err == nil {
		err = os.Rename(from, to)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("a file was read, but can't be moved away: %w", err)
	}
	return nil
}

// prune deletes the folders of old days, once an hour.
func (d *Directory) prune(now time.Time) (err error) {
	if now.Sub(d.prunedAt) < time.Hour {
		return nil
	}
	d.prunedAt = now
	for _, kind := range []string{doneFolder, refusedFolder} {
		days, _ := osdir.Read(filepath.Join(d.path, kind)) // it exists only after the first file
		for _, e := range days {
			if day, parseErr := time.Parse(time.DateOnly, e.Name()); parseErr == nil && day.AddDate(0, 0, keepDays+1).Before(now) {
				err = errors.Join(err, os.RemoveAll(filepath.Join(d.path, kind, e.Name())))
			}
		}
	}
	return err
}
