package backup

import (
	"bufio"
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
	scratchDir   = "scratch" // files that are being written
	sealPurpose  = "backup"
)

// backupDir is the directory of a backup. It holds a manifest, and objects: files named by their content's
// hash.
type backupDir struct {
	dir    string
	key    []byte
	random io.Reader
	stream *streamWriter // sends finished files to a stream; nil keeps them in the directory
	stored *storedBackup // keeps finished files in a Store; nil keeps them in the directory
}

func (b backupDir) objectPath(hash string) string { return filepath.Join(b.dir, b.objectName(hash)) }

// objectName returns the name of an object. With a key the name is an HMAC, so that it doesn't reveal which
// files are in the backup.
func (b backupDir) objectName(hash string) string {
	digits := strings.TrimPrefix(hash, hashPrefix)
	if len(b.key) > 0 {
		mac := hmac.New(sha256.New, b.key)
		mac.Write([]byte("guantong backup object\n" + digits)) // a hash never fails
		digits = hex.EncodeToString(mac.Sum(nil))
	}
	return objectDir + "/" + digits[:2] + "/" + digits
}

func (b backupDir) has(hash string) bool {
	if b.stored != nil {
		return b.stored.present[b.objectName(hash)]
	}
	if b.stream != nil {
		return b.stream.sent[b.objectName(hash)]
	}
	info, err := os.Stat(b.objectPath(hash))
	return err == nil && info.Mode().IsRegular()
}

// create writes a file in the scratch directory, encrypted if there is a key, and syncs it.
func (b backupDir) create(write func(io.Writer) error) (path string, err error) {
	f, err := os.CreateTemp(filepath.Join(b.dir, scratchDir), "new-*")
	if err != nil {
		return "", err
	}
	var out io.Writer = f
	if b.stored != nil {
		out = &guardedWriter{out: f, room: b.stored.room}
	}
	var seal *sealed.Writer
	if len(b.key) > 0 {
		if seal, err = sealed.NewWriter(out, b.key, sealPurpose, b.random); err == nil {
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
	path, sum, err := b.createHashed(write)
	if err != nil {
		return "", 0, err
	}
	return sum.hash(), sum.size, b.commit(path, sum.hash())
}

// storeAs is store for content whose hash is known. Content with another hash is discarded while it is still a
// temporary file: deleting it under its final name could delete another entry's object with the same content.
func (b backupDir) storeAs(hash string, write func(io.Writer) error) (size int64, err error) {
	path, sum, err := b.createHashed(write)
	if err != nil {
		return 0, err
	}
	if err := sum.match(hash); err != nil {
		return 0, errors.Join(err, os.Remove(path))
	}
	return sum.size, b.commit(path, hash)
}

// createHashed is create, and also returns the size and hash of the content.
func (b backupDir) createHashed(write func(io.Writer) error) (path string, sum *hashCounter, err error) {
	sum = &hashCounter{sum: sha256.New()}
	path, err = b.create(func(w io.Writer) error { return write(io.MultiWriter(w, sum)) })
	return path, sum, err
}

// commit moves a synced file to its final place.
func (b backupDir) commit(path, hash string) error {
	if b.stored != nil {
		return b.stored.put(b.objectName(hash), path)
	}
	to := b.objectPath(hash)
	if b.stream != nil {
		return b.sendToStream(path, to)
	}
	dir := filepath.Dir(to)
	if err := os.Mkdir(dir, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return errors.Join(os.Rename(path, to), osdir.Sync(dir), osdir.Sync(filepath.Dir(dir)))
}

// open returns the decrypted content of a file. Its hash isn't checked yet.
func (b backupDir) open(path string) (io.ReadCloser, error) {
	f, err := b.openRaw(path)
	if err != nil {
		return nil, err
	}
	var r io.Reader
	if len(b.key) == 0 {
		buffered := bufio.NewReader(f)
		if head, _ := buffered.Peek(len(sealed.Magic)); string(head) == sealed.Magic {
			return nil, errors.Join(ErrNoKey, f.Close())
		}
		r = buffered
	} else if r, err = sealed.NewReader(f, b.key, sealPurpose); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return struct {
		io.Reader
		io.Closer
	}{r, f}, nil
}

// read passes an entry's content to consume. The reader returns an error at its end if the content is damaged.
func (b backupDir) read(e Entry, consume func(io.Reader) error) error {
	r, err := b.open(b.objectPath(e.Hash))
	if errors.Is(err, fs.ErrNotExist) {
		return damaged("%s %s is not there", e.Kind, e.Name)
	}
	if err != nil {
		return fmt.Errorf("%w: %s %s: %w", ErrDamaged, e.Kind, e.Name, err)
	}
	content := &verifyingReader{source: io.LimitReader(r, e.Size+1), entry: e, sum: hashCounter{sum: sha256.New()}}
	if err = consume(content); err == nil {
		_, err = io.Copy(io.Discard, content) // read the rest, so that the hash is checked
	}
	return errors.Join(err, r.Close())
}

// verifyingReader is a reader that ends with an error if the content doesn't match the entry.
type verifyingReader struct {
	source io.Reader
	entry  Entry
	sum    hashCounter
}

// Read implements io.Reader.
func (v *verifyingReader) Read(p []byte) (int, error) {
	n, err := v.source.Read(p)
	_, _ = v.sum.Write(p[:n]) // a hash never fails
	if err == nil {
		return n, nil
	}
	if !errors.Is(err, io.EOF) {
		return n, fmt.Errorf("%w: %s %s: %w", ErrDamaged, v.entry.Kind, v.entry.Name, err)
	}
	if v.sum.size != v.entry.Size || v.sum.hash() != v.entry.Hash {
		return n, damaged("%s %s is cut or altered", v.entry.Kind, v.entry.Name)
	}
	return n, io.EOF
}

// hashCounter counts and hashes what is written to it.
type hashCounter struct {
	sum  hash.Hash
	size int64
}

func (t *hashCounter) Write(p []byte) (int, error) {
	t.size += int64(len(p))
	return t.sum.Write(p)
}

func (t *hashCounter) hash() string { return hashPrefix + hex.EncodeToString(t.sum.Sum(nil)) }

var errWrongHash = errors.New("the copy is damaged")

// match returns an error if the content's hash isn't wantHash.
func (t *hashCounter) match(wantHash string) error {
	if got := t.hash(); got != wantHash {
		return fmt.Errorf("%w: it holds %s", errWrongHash, got)
	}
	return nil
}

// measure returns the size of a file's copy, or an error if the copy is damaged.
func measure(wantHash string, r io.Reader) (int64, error) {
	t := &hashCounter{sum: sha256.New()}
	if _, err := io.Copy(t, r); err != nil {
		return 0, err
	}
	return t.size, t.match(wantHash)
}

// sendToStream sends a file to the stream under the name that it would have in the directory.
func (b backupDir) sendToStream(file, finalPath string) error {
	name, err := b.name(finalPath)
	if err != nil {
		return err
	}
	return b.stream.send(name, file)
}
