package backup

import (
	"archive/tar"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"strings"
)

// A backup may go into one stream, such as a pipe or a tape. The stream is a tar of the directory with the
// manifest last, so tar can unpack it, too. Each object is first written to a scratch directory, because tar
// needs its size in advance.

// streamWriter moves finished files into a stream.
type streamWriter struct {
	out  *tar.Writer
	sent map[string]bool
}

func (c *streamWriter) send(name, file string) error {
	if c.sent[name] { // two entries with the same content
		return os.Remove(file)
	}
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	info, err := f.Stat()
	if err == nil {
		err = c.out.WriteHeader(&tar.Header{Name: name, Size: info.Size(), Mode: 0o600, ModTime: info.ModTime(), Format: tar.FormatPAX})
	}
	if err == nil {
		_, err = io.Copy(c.out, f)
	}
	c.sent[name] = true
	return errors.Join(err, f.Close(), os.Remove(file))
}

// name returns the name of a file within the stream.
func (b backupDir) name(file string) (string, error) {
	name, err := filepath.Rel(b.dir, file)
	return filepath.ToSlash(name), err
}

// Unpack writes the backup in a stream to a directory, where Open, Check and Read can use it. It fails if the
// stream is cut off: the manifest comes last.
func Unpack(in io.Reader, opt Options) error {
	for _, d := range []string{opt.Dir, filepath.Join(opt.Dir, objectDir)} {
		if err := os.MkdirAll(d, 0o700); err != nil {
			return fmt.Errorf("unpack a backup: %w", err)
		}
	}
	for packed := tar.NewReader(in); ; {
		h, err := packed.Next()
		if errors.Is(err, io.EOF) {
			return damaged("the stream ends before its manifest")
		}
		if err != nil {
			return fmt.Errorf("%w: the stream: %w", ErrDamaged, err)
		}
		if h.Typeflag != tar.TypeReg || !isBackupName(h.Name) {
			return damaged("the stream holds %q, which is no part of a backup", h.Name)
		}
		if opt.Room != nil {
			if err := opt.Room(h.Size); err != nil {
				return err
			}
		}
		if err := unpackOne(packed, filepath.Join(opt.Dir, filepath.FromSlash(h.Name))); err != nil {
			return fmt.Errorf("%w: %s: %w", ErrDamaged, h.Name, err)
		}
		if h.Name == manifestName {
			return nil
		}
	}
}

// isBackupName reports whether name is that of the manifest or an object. That matters: names become paths.
func isBackupName(name string) bool {
	if name == manifestName {
		return true
	}
	dir, digits := path.Split(name)
	return len(digits) == 64 && strings.Trim(digits, "0123456789abcdef") == "" && dir == objectDir+"/"+digits[:2]+"/"
}

func unpackOne(in io.Reader, to string) error {
	if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
		return err
	}
	f, err := os.OpenFile(to, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(f, in)
	return errors.Join(err, f.Close())
}
