package controlapi

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"syscall"

	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

// File is a file under construction. It gets its final name when it is complete.
type File struct {
	*os.File
	finalPath string // empty for a pipe or device, which exists already
}

// CreateFile begins a file, or opens a pipe or a device.
func CreateFile(ctx context.Context, path string) (File, error) {
	if IsStream(path) {
		f, err := OpenStream(ctx, path)
		return File{f, ""}, err
	}
	f, err := os.CreateTemp(filepath.Dir(path), ".courier-*")
	return File{f, path}, err
}

// Room returns how many octets the file can take.
func (f File) Room() int64 {
	if f.finalPath == "" {
		return osdir.MaxFileSize
	}
	return osdir.Room(filepath.Dir(f.finalPath))
}

// Commit gives the file its name. Once it has returned, the stick may be pulled.
func (f File) Commit() error {
	err := f.Sync()
	if f.finalPath == "" && errors.Is(err, syscall.EINVAL) { // a pipe has nothing to sync
		return nil
	}
	if err != nil || f.finalPath == "" {
		return err
	}
	if err := os.Rename(f.Name(), f.finalPath); err != nil {
		return err
	}
	// FAT keeps a file's size beside its name, so the file is synced once more.
	return errors.Join(f.Sync(), osdir.Sync(filepath.Dir(f.finalPath)))
}

// Discard closes the file, and removes it unless it is a pipe or a device.
func (f File) Discard() error {
	if f.finalPath == "" {
		return f.Close()
	}
	return errors.Join(f.Close(), os.Remove(f.Name()))
}
