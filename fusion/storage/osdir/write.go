package osdir

import (
	"errors"
	"os"
	"path/filepath"
)

// WriteFile replaces a file as a whole or not at all. Only its owner can read it. Once WriteFile has returned,
// the file survives a power cut.
func WriteFile(name string, data []byte) error {
	f, err := os.CreateTemp(filepath.Dir(name), ".new-*")
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	if err = errors.Join(err, f.Chmod(0o600), f.Sync(), f.Close()); err == nil {
		err = os.Rename(f.Name(), name)
	}
	if err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	return Sync(filepath.Dir(name))
}

// Sync makes the names in a directory survive a power cut.
func Sync(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

// Close closes a new file. Once Close has returned, the file and its name survive a power cut or a pulled stick.
func Close(f *os.File) error {
	return errors.Join(f.Sync(), f.Close(), Sync(filepath.Dir(f.Name())))
}

// MkdirAll is os.MkdirAll for directories that must survive a power cut.
func MkdirAll(dir string, perm os.FileMode) error {
	dir = filepath.Clean(dir)
	parent := filepath.Dir(dir)
	if _, err := os.Stat(dir); !errors.Is(err, os.ErrNotExist) || parent == dir {
		return os.MkdirAll(dir, perm) // it exists, or this says what is wrong
	}
	if err := MkdirAll(parent, perm); err != nil {
		return err
	}
	if err := os.MkdirAll(dir, perm); err != nil {
		return err
	}
	return Sync(parent)
}
