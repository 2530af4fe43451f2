package backup

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

// Reading is a consistent snapshot of the site's state.
type Reading interface {
	Point() (index, term uint64)
	Save(w io.Writer) error
	SaveOutbox(w io.Writer) (held bool, err error)
	EachFile(visit func(hash string) error) error
	Close()
}

// Source is what is backed up.
type Source struct {
	About   About // all fields except Format, Index and Term
	Reading func() (Reading, error)
	File    func(hash string) (io.ReadCloser, error) // fusion.NotFound: the node doesn't have it
	Mend    func(io.Reader) error                    // takes back a file that the node lacks and the backup has; may be nil
	Extra   func() ([]string, error)                 // small files, by their slashed path in the data directory
	Open    func(name string) (io.ReadCloser, error) // opens one of these, decrypted
}

// Options configure a backup or a restore.
type Options struct {
	Dir    string
	Stream io.Writer // Write: where the backup goes, with Dir for temporary files; nil keeps it in Dir
	Key    []byte    // 16, 24 or 32 octets that encrypt the backup; nil leaves it unencrypted
	Random io.Reader
	Room   func(octets int64) error // returns an error if the target disk would become too full
	Note   func(Progress)           // called now and then; may be nil

	stored *storedBackup // see In and Add
}

func (opt Options) backupDir() backupDir {
	return backupDir{dir: opt.Dir, key: opt.Key, random: opt.Random, stored: opt.stored}
}

// Progress counts what has been done so far.
type Progress struct {
	Files   int   `json:"files"`
	Octets  int64 `json:"octets"`
	Reused  int   `json:"reused"`            // of the files, those that were there already
	Missing int   `json:"missing,omitempty"` // named by the state, but not on this node
}

// Result describes a finished backup or restore.
type Result struct {
	About About `json:"about"`
	Progress
	Lacks []string `json:"lacks,omitempty"` // the first hashes of the missing files
}

const maxListedMissing = 100

// writer is a backup that is being written.
type writer struct {
	backupDir
	opt        Options
	source     Source
	manifest   *manifestWriter
	result     Result
	referenced map[string]bool // objects that the new manifest names
}

// Write makes a backup. It continues an interrupted one, and updates an older one in the same directory.
func Write(ctx context.Context, opt Options, source Source) (Result, error) {
	w := &writer{backupDir: opt.backupDir(), opt: opt, source: source, referenced: make(map[string]bool)}
	if opt.Stream != nil {
		w.stream = &streamWriter{out: tar.NewWriter(opt.Stream), sent: make(map[string]bool)}
	}
	if err := w.prepare(); err != nil {
		return Result{}, fmt.Errorf("backup: %w", err)
	}
	reading, err := source.Reading()
	if err != nil {
		return Result{}, fmt.Errorf("backup: %w", err)
	}
	defer reading.Close()
	w.result.About = source.About
	w.result.About.Format = Format
	w.result.About.Index, w.result.About.Term = reading.Point()
	path, err := w.create(func(out io.Writer) (err error) {
		if w.manifest, err = newManifest(out, w.result.About); err != nil {
			return err
		}
		if err := w.writeAll(ctx, reading); err != nil {
			return err
		}
		return w.manifest.close()
	})
	if err != nil {
		return w.result, fmt.Errorf("backup: %w", err)
	}
	if w.stream != nil {
		err = errors.Join(w.sendToStream(path, filepath.Join(w.dir, manifestName)), w.stream.out.Close())
	} else {
		err = errors.Join(os.Rename(path, filepath.Join(w.dir, manifestName)), osdir.Sync(w.dir), w.sweep())
	}
	if err != nil {
		return w.result, fmt.Errorf("backup: %w", err)
	}
	return w.result, nil
}

// prepare creates the directory. It refuses one that holds anything else.
func (w *writer) prepare() error {
	found, err := osdir.Read(w.dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, f := range found {
		if name := f.Name(); name != manifestName && name != objectDir && name != scratchDir {
			return fmt.Errorf("%s holds %s, which is no part of a backup: name a directory of its own", w.dir, name)
		}
	}
	if err := os.RemoveAll(filepath.Join(w.dir, scratchDir)); err != nil {
		return err
	}
	for _, d := range []string{w.dir, filepath.Join(w.dir, objectDir), filepath.Join(w.dir, scratchDir)} {
		if err := os.MkdirAll(d, 0o700); err != nil {
			return err
		}
	}
	if _, err := os.Stat(filepath.Join(w.dir, manifestName)); err != nil {
		return nil // there is no earlier backup
	}
	// A damaged or unencrypted backup may be overwritten, but not one that is sealed with another key.
	_, err = Open(Options{Dir: w.dir, Key: w.key})
	merelyDamaged := errors.Is(err, ErrDamaged) && !errors.Is(err, sealed.ErrSealed)
	if err != nil && !merelyDamaged && !errors.Is(err, sealed.ErrNotSealed) {
		return fmt.Errorf("the backup that is there: %w", err)
	}
	return nil
}

// writeAll writes all objects and lists them in the manifest.
func (w *writer) writeAll(ctx context.Context, reading Reading) error {
	if err := w.writeObject(State, string(State), reading.Save); err != nil {
		return err
	}
	held := false
	err := w.writeObject(Outbox, string(Outbox), func(out io.Writer) (err error) {
		held, err = reading.SaveOutbox(out)
		if err == nil && !held {
			err = errEmptyOutbox
		}
		return err
	})
	if err != nil && !errors.Is(err, errEmptyOutbox) {
		return err
	}
	if err := w.writeExtras(); err != nil {
		return err
	}
	return reading.EachFile(func(hash string) error {
		if err := ctx.Err(); err != nil {
			return err
		}
		return w.writeFile(hash)
	})
}

// errEmptyOutbox aborts writeObject, so that an empty outbox gets no entry.
var errEmptyOutbox = errors.New("nothing to write")

func (w *writer) writeObject(kind Kind, name string, write func(io.Writer) error) error {
	if err := w.opt.Room(0); err != nil {
		return err
	}
	hash, size, err := w.store(write)
	if err != nil {
		return fmt.Errorf("%s %s: %w", kind, name, err)
	}
	w.referenced[w.objectPath(hash)] = true
	if w.stored != nil {
		w.stored.passing = append(w.stored.passing, w.objectName(hash))
	}
	w.result.Octets += size
	return w.manifest.add(Entry{Kind: kind, Name: name, Size: size, Hash: hash})
}

func (w *writer) writeExtras() error {
	names, err := w.source.Extra()
	if err != nil {
		return err
	}
	for _, name := range names {
		f, err := w.source.Open(name)
		if errors.Is(err, fs.ErrNotExist) {
			continue // it was deleted meanwhile
		}
		if err != nil {
			return err
		}
		err = w.writeObject(Extra, name, func(out io.Writer) error {
			_, err := io.Copy(out, f)
			return err
		})
		if err := errors.Join(err, f.Close()); err != nil {
			return err
		}
	}
	return nil
}

// writeFile backs up one file, unless the backup has it already. A file without a good copy is listed as missing.
func (w *writer) writeFile(hash string) error {
	size, err := w.copy(hash)
	lacking := errors.Is(err, errWrongHash) || err != nil && fusion.FaultOf(err) == fusion.NotFound
	if lacking && w.stream == nil && w.has(hash) {
		size, err = w.keepEarlierCopy(hash)
		lacking = errors.Is(err, ErrDamaged)
	}
	if lacking {
		w.result.Missing++
		if len(w.result.Lacks) < maxListedMissing {
			w.result.Lacks = append(w.result.Lacks, hash)
		}
		return w.manifest.add(Entry{Kind: Missing, Name: hash})
	}
	if err != nil {
		return fmt.Errorf("file %s: %w", hash, err)
	}
	w.referenced[w.objectPath(hash)] = true
	w.result.Files++
	w.result.Octets += size
	if w.opt.Note != nil {
		w.opt.Note(w.result.Progress)
	}
	return w.manifest.add(Entry{Kind: File, Name: hash, Size: size, Hash: hash})
}

func (w *writer) copy(hash string) (size int64, err error) {
	r, err := w.source.File(hash)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, r.Close()) }()
	if w.has(hash) {
		if size, err = measure(hash, r); err == nil {
			w.result.Reused++
		}
		return size, err
	}
	if err := w.opt.Room(0); err != nil {
		return 0, err
	}
	return w.storeAs(hash, func(out io.Writer) error {
		_, err := io.Copy(out, r)
		return err
	})
}

// keepEarlierCopy measures the backup's copy of a file that the node has lost since, and gives it back to the node.
func (w *writer) keepEarlierCopy(hash string) (size int64, err error) {
	read := func(use func(io.Reader) error) error {
		stored, err := w.open(w.objectPath(hash))
		if err != nil {
			return err
		}
		return errors.Join(use(stored), stored.Close())
	}
	err = read(func(r io.Reader) (err error) {
		size, err = measure(hash, r)
		return err
	})
	if errors.Is(err, errWrongHash) || errors.Is(err, sealed.ErrSealed) {
		return 0, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	if err == nil && w.source.Mend != nil {
		_ = read(w.source.Mend) // the node goes on reporting the file if this fails
	}
	w.result.Reused++
	return size, err
}

// sweep removes objects that the new manifest doesn't name, and temporary files.
func (w *writer) sweep() error {
	err := osdir.WalkDir(filepath.Join(w.dir, objectDir), func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || w.referenced[path] {
			return err
		}
		return os.Remove(path)
	})
	return errors.Join(err, os.RemoveAll(filepath.Join(w.dir, scratchDir)))
}
