package backup

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/guantong-net/guantong/fusion/storage/osdir"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

const (
	manifestName = "manifest"
	objectDir    = "objects"
	scratch      = "scratch" // files that are being written
	purpose      = "backup"
)

// backupDir is the directory of a backup.
type backupDir struct {
	dir    string
	key    []byte
	random io.Reader
	away   *streamWriter // sends finished files to a stream; nil keeps them in the directory
}

// place returns the path of an object. With a key the name is keyed, too, so it doesn't reveal which files
// are in the backup.
func (b backupDir) place(hash string) string {
	digits := strings.TrimPrefix(hash, prefix)
	if len(b.key) > 0 {
		mac := hmac.New(sha256.New, b.key)
		mac.Write([]byte("guantong backup object\n" + digits)) // a hash never fails
		digits = hex.EncodeToString(mac.Sum(nil))
	}
	return filepath.Join(b.dir, objectDir, digits[:2], digits)
}

func (b backupDir) has(hash string) bool {
	if b.away != nil {
		name, err := b.name(b.place(hash))
		return err == nil && b.away.sent[name]
	}
	info, err := os.Stat(b.place(hash))
	return err == nil && info.Mode().IsRegular()
}

// create writes a file in the scratch directory, encrypted if there is a key, and syncs it.
func (b backupDir) create(write func(io.Writer) error) (path string, err error) {
	f, err := os.CreateTemp(filepath.Join(b.dir, scratch), "new-*")
	if err != nil {
		return "", err
	}
	var out io.Writer = f
	var seal *sealed.Writer
	if len(b.key) > 0 {
		if seal, err = sealed.NewWriter(f, b.key, purpose, b.random); err == nil {
			out = seal
		}
	}
	if err == nil {
		err = write(out)
	}
	if err == nil && seal != nil {
		err = seal.Close()
	}
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return "", errors.Join(err, os.Remove(f.Name()))
	}
	return f.Name(), nil
}

// store writes an object and names it by the hash of its content.
func (b backupDir) store(write func(io.Writer) error) (hash string, size int64, err error) {
	path, sum, err := b.measured(write)
	if err != nil {
		return "", 0, err
	}
	return sum.hash(), sum.size, b.keep(path, sum.hash())
}

// storeAs is store for content whose hash is known. Other content is discarded before it gets a place, since
// it may be that of another file in the backup.
func (b backupDir) storeAs(hash string, write func(io.Writer) error) (size int64, err error) {
	path, sum, err := b.measured(write)
	if err != nil {
		return 0, err
	}
	if err := sum.match(hash); err != nil {
		return 0, errors.Join(err, os.Remove(path))
	}
	return sum.size, b.keep(path, hash)
}

// measured is create, and also returns the size and hash of the content.
func (b backupDir) measured(write func(io.Writer) error) (path string, sum *tally, err error) {
	sum = &tally{sum: sha256.New()}
	path, err = b.create(func(w io.Writer) error { return write(io.MultiWriter(w, sum)) })
	return path, sum, err
}

// keep moves a synced file to its final place.
func (b backupDir) keep(path, hash string) error {
	to := b.place(hash)
	if b.away != nil {
		return b.leave(path, to)
	}
	dir := filepath.Dir(to)
	if err := os.Mkdir(dir, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return errors.Join(os.Rename(path, to), osdir.Sync(dir), osdir.Sync(filepath.Dir(dir)))
}

// open returns the decrypted content of a file. Its hash isn't checked yet.
func (b backupDir) open(path string) (io.ReadCloser, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	if len(b.key) == 0 {
		head := make([]byte, len(sealed.Magic))
		n, _ := io.ReadFull(f, head)
		if string(head[:n]) == sealed.Magic {
			return nil, errors.Join(errors.New("the backup is sealed: its key is needed (-key FILE)"), f.Close())
		}
		_, err := f.Seek(0, io.SeekStart)
		return f, err
	}
	r, err := sealed.NewReader(f, b.key, purpose)
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return struct {
		io.Reader
		io.Closer
	}{r, f}, nil
}

// read passes an entry's content to take. The reader returns an error at its end if the content is damaged.
func (b backupDir) read(e Entry, take func(io.Reader) error) error {
	r, err := b.open(b.place(e.Hash))
	if errors.Is(err, fs.ErrNotExist) {
		return damaged("%s %s is not there", e.Kind, e.Name)
	}
	if err != nil {
		return fmt.Errorf("%w: %s %s: %w", ErrDamaged, e.Kind, e.Name, err)
	}
	held := &verified{r: io.LimitReader(r, e.Size+1), e: e, sum: tally{sum: sha256.New()}}
	if err = take(held); err == nil {
		_, err = io.Copy(io.Discard, held) // read the rest, so that the hash is checked
	}
	return errors.Join(err, r.Close())
}

// verified is a reader that ends with an error if the content doesn't match the entry.
type verified struct {
	r   io.Reader
	e   Entry
	sum tally
}

// Read implements io.Reader.
func (v *verified) Read(p []byte) (int, error) {
	n, err := v.r.Read(p)
	_, _ = v.sum.Write(p[:n]) // a hash never fails
	if err == nil {
		return n, nil
	}
	if !errors.Is(err, io.EOF) {
		return n, fmt.Errorf("%w: %s %s: %w", ErrDamaged, v.e.Kind, v.e.Name, err)
	}
	if v.sum.size != v.e.Size || v.sum.hash() != v.e.Hash {
		return n, damaged("%s %s is cut or altered", v.e.Kind, v.e.Name)
	}
	return n, io.EOF
}

// tally counts and hashes what is written to it.
type tally struct {
	sum  hash.Hash
	size int64
}

func (t *tally) Write(p []byte) (int, error) {
	t.size += int64(len(p))
	return t.sum.Write(p)
}

func (t *tally) hash() string { return prefix + hex.EncodeToString(t.sum.Sum(nil)) }

// match returns an error if the content isn't that of a file.
func (t *tally) match(file string) error {
	if got := t.hash(); got != file {
		return fmt.Errorf("the copy is damaged: it holds %s", got)
	}
	return nil
}

// measure returns the size of a file's copy, or an error if the copy is damaged.
func measure(file string, r io.Reader) (int64, error) {
	t := &tally{sum: sha256.New()}
	if _, err := io.Copy(t, r); err != nil {
		return 0, err
	}
	return t.size, t.match(file)
}

// leave sends a file to the stream under the name that it would have in the directory.
func (b backupDir) leave(file, as string) error {
	name, err := b.name(as)
	if err != nil {
		return err
	}
	return b.away.send(name, file)
}
