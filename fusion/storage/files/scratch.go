package files

import (
	"fmt"
	"io"
	"os"

	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

// Scratch is a temporary file for data that has to be read more than once. It disappears when it is closed or
// the program ends. Not safe for concurrent use.
type Scratch struct{ *sealed.File }

// Scratch copies a reader into a temporary file, if the disk has room for maxSize octets. Errors of the
// reader are returned unchanged.
func (s *Store) Scratch(r io.Reader, maxSize int64) (*Scratch, error) {
	if err := s.cfg.Room(maxSize); err != nil {
		return nil, err
	}
	f, err := s.cfg.Vault.CreateTemp(s.path(uploadDir), "scratch-*")
	if err != nil {
		return nil, fmt.Errorf("scratch file: %w", err)
	}
	scratch := &Scratch{f}
	if err := os.Remove(f.Name()); err != nil { // the data stays until the file is closed
		_ = f.Close()
		return nil, fmt.Errorf("scratch file: %w", err)
	}
	if _, err = io.Copy(f, r); err == nil {
		_, err = f.Seek(0, io.SeekStart)
	}
	if err != nil {
		_ = f.Close()
		return nil, err
	}
	return scratch, nil
}
