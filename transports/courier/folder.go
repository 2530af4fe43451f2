package courier

import (
	"bufio"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

// The names of files in a one-way directory. The gateway must carry only files with Suffix, since others are
// incomplete or not ours.
const (
	Suffix     = ".gtc"
	partSuffix = ".part"
	newPrefix  = ".new-"
)

// Subfolders for received files.
const (
	takenDir   = "taken"
	refusedDir = "refused"
)

// Outlet writes files for other sites into a directory that a one-way gateway (网闸) watches. Each file is for
// one site, and appears only when complete.
type Outlet struct {
	Dir     string
	From    fusion.Site // our own site
	Largest int64       // approximate maximum size of a file
	// Most limits the octets in the directory. Beyond it nothing more is written, since the files evidently
	// aren't being collected.
	Most  int64
	Begin func(writer *bufio.Writer, to fusion.Site) (*Writer, error) // starts the content of a file for a site
	Room  func(octets int64) error                                    // returns an error if the disk is too full
	Now   func() time.Time
}

// Waiting returns the size of the files that wait to be collected, and the time of the oldest.
func (o Outlet) Waiting() (octets int64, since time.Time, err error) {
	found, err := osdir.Read(o.Dir)
	for _, f := range found {
		info, statErr := f.Info()
		if statErr != nil || !strings.HasSuffix(f.Name(), Suffix) {
			continue // collected in the meantime, or not ours
		}
		octets += info.Size()
		if since.IsZero() || info.ModTime().Before(since) {
			since = info.ModTime()
		}
	}
	return octets, since, err
}

// Clear removes the incomplete files that a crash has left.
func (o Outlet) Clear() error {
	found, err := filepath.Glob(filepath.Join(o.Dir, newPrefix+"*"+partSuffix))
	for _, f := range found {
		err = errors.Join(err, os.Remove(f))
	}
	return err
}

// Batch writes the bundles for one site into one or more files. Without bundles it writes no file.
type Batch struct {
	outlet Outlet
	to     fusion.Site
	file   *os.File
	buf    *bufio.Writer
	writer *Writer
	octets int64
	ready  []readyFile
}

// readyFile has the paths of a complete file that Close will rename.
type readyFile struct{ temporary, final string }

// Batch begins a batch for a site.
func (o Outlet) Batch(to fusion.Site) *Batch { return &Batch{outlet: o, to: to} }

// Add adds a bundle.
func (b *Batch) Add(bundle []byte) error {
	if b.writer != nil && b.octets+int64(len(bundle)) > b.outlet.Largest {
		if err := b.end(); err != nil {
			return err
		}
	}
	if b.writer == nil {
		if err := b.begin(); err != nil {
			return err
		}
	}
	b.octets += int64(len(bundle))
	return b.writer.Add(bundle)
}

func (b *Batch) begin() (err error) {
	if err := b.outlet.Room(b.outlet.Largest); err != nil {
		return err
	}
	if b.file, err = os.CreateTemp(b.outlet.Dir, newPrefix+"*"+partSuffix); err != nil {
		return err
	}
	b.octets, b.buf = 0, bufio.NewWriterSize(b.file, 256<<10)
	if b.writer, err = b.outlet.Begin(b.buf, b.to); err != nil {
		b.writer = nil
		return errors.Join(err, b.file.Close(), os.Remove(b.file.Name()))
	}
	return nil
}

// end completes a file. It keeps its temporary name until Close.
func (b *Batch) end() error {
	// Other users may read the file, since the gateway runs as another user and the content is encrypted.
	err := errors.Join(b.writer.Close(), b.buf.Flush(), b.file.Chmod(0o644), b.file.Sync(), b.file.Close())
	b.writer = nil
	if err != nil {
		return errors.Join(err, os.Remove(b.file.Name()))
	}
	at := b.outlet.Now().UTC().Format("20060102T150405.000")
	// The random part keeps names unique if the clock is set back.
	random := strings.TrimSuffix(strings.TrimPrefix(filepath.Base(b.file.Name()), newPrefix), partSuffix)
	name := fmt.Sprintf("gt-%d-%d-%s-%04d-%s%s", b.outlet.From, b.to, strings.ReplaceAll(at, ".", ""), len(b.ready),
		random, Suffix)
	b.ready = append(b.ready, readyFile{b.file.Name(), filepath.Join(b.outlet.Dir, name)})
	return nil
}

// Close renames the files to their final names, and returns their number. After an error, the files that
// don't have their final name yet are removed.
func (b *Batch) Close() (files int, err error) {
	if b.writer != nil {
		if err := b.end(); err != nil {
			return 0, errors.Join(err, b.Drop())
		}
	}
	for i, f := range b.ready {
		if err := os.Rename(f.temporary, f.final); err != nil {
			b.ready = b.ready[i:]
			return i, errors.Join(err, b.Drop())
		}
	}
	if len(b.ready) == 0 {
		return 0, nil
	}
	return len(b.ready), osdir.Sync(b.outlet.Dir)
}

// Drop removes all files that don't have their final name yet.
func (b *Batch) Drop() error {
	var errs []error
	if b.writer != nil {
		errs = append(errs, b.file.Close(), os.Remove(b.file.Name()))
		b.writer = nil
	}
	for _, f := range b.ready {
		errs = append(errs, os.Remove(f.temporary))
	}
	b.ready = nil
	return errors.Join(errs...)
}

// Verdict says what to do with a received file.
type Verdict int

// The verdicts.
const (
	Taken   Verdict = iota // all its bundles for us are in the record
	Refused                // it can never be accepted
	Later                  // the record or the disk can't accept it now
	Cut                    // it is incomplete, but more may come
)

// Inlet takes files from other sites out of a directory. Look must not be called concurrently.
type Inlet struct {
	Dir string
	// Keep moves imported files into the subfolder "taken" instead of deleting them.
	Keep     bool
	Patience time.Duration                      // how long an incomplete file may stay without growing
	Take     func(path string) (Verdict, error) // imports a file; importing it again must do no harm

	seen map[string]observation
	// stuck has the files that couldn't be moved or deleted after their import, for example in a read-only
	// directory.
	stuck map[string]observation
}

type observation struct {
	size    int64
	modTime time.Time
	since   time.Time // when we first saw it with this size and time
	tried   bool      // an import found it incomplete
}

// Seen is the result of a look at the directory.
type Seen struct {
	Taken, Refused int
	Waiting        int   // files that are incomplete or can't be accepted now
	Trouble        error // the last error
}

// Look imports the files that are complete. A file counts as complete if it hasn't changed since the last
// look.
func (in *Inlet) Look(now time.Time) (s Seen) {
	if in.seen == nil {
		in.seen, in.stuck = make(map[string]observation), make(map[string]observation)
	}
	found, err := osdir.Read(in.Dir) // sorted by name, and so by time
	if err != nil {
		s.Trouble = err
		return s
	}
	present := make(map[string]bool, len(found))
	for _, f := range found {
		info, err := f.Info()
		temporary := strings.HasPrefix(f.Name(), ".") || strings.HasSuffix(f.Name(), partSuffix)
		if err != nil || !info.Mode().IsRegular() || temporary {
			continue
		}
		present[f.Name()] = true
		in.consider(f.Name(), info, now, &s)
		if s.Trouble != nil && fusion.FaultOf(s.Trouble) == fusion.Full {
			break // there is no room for the others either
		}
	}
	for _, m := range []map[string]observation{in.seen, in.stuck} {
		for name := range m {
			if !present[name] {
				delete(m, name)
			}
		}
	}
	return s
}

// consider imports a file that is unchanged since the last look. An incomplete file is tried again when it
// has grown, and a last time when Patience is over.
func (in *Inlet) consider(name string, info fs.FileInfo, now time.Time, s *Seen) {
	if x, done := in.stuck[name]; done && x.size == info.Size() && x.modTime.Equal(info.ModTime()) {
		return
	}
	x, known := in.seen[name]
	if !known || x.size != info.Size() || !x.modTime.Equal(info.ModTime()) {
		in.seen[name] = observation{size: info.Size(), modTime: info.ModTime(), since: now}
		s.Waiting++
		return
	}
	timedOut := now.Sub(x.since) > in.Patience
	if x.tried && !timedOut {
		s.Waiting++
		return
	}
	path := filepath.Join(in.Dir, name)
	verdict, importErr := in.Take(path)
	var err error // the error of moving or deleting the file
	if verdict == Cut && timedOut {
		verdict = Refused
	}
	switch verdict {
	case Taken:
		s.Taken++
		err = in.archive(name, takenDir, in.Keep)
	case Refused:
		s.Refused++
		const alwaysKeep = true
		err = in.archive(name, refusedDir, alwaysKeep)
	case Cut:
		x.tried = true
		in.seen[name] = x
		s.Waiting++
		importErr = nil // not a fault yet: the rest may still come
	case Later:
		s.Waiting++
	}
	if err != nil {
		in.stuck[name] = observation{size: info.Size(), modTime: info.ModTime()}
	}
	if err = errors.Join(importErr, err); err != nil {
		s.Trouble = fmt.Errorf("%s: %w", name, err)
	}
}

// archive moves a file into a subfolder, or deletes it.
func (in *Inlet) archive(name, folder string, keep bool) error {
	path := filepath.Join(in.Dir, name)
	if !keep {
		return os.Remove(path)
	}
	to := filepath.Join(in.Dir, folder)
	if err := os.Mkdir(to, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return os.Rename(path, filepath.Join(to, name))
}

// Trim deletes the files that were put into the subfolders before a given time.
func (in *Inlet) Trim(before time.Time) error {
	var errs []error
	for _, folder := range []string{takenDir, refusedDir} {
		found, err := os.ReadDir(filepath.Join(in.Dir, folder))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			errs = append(errs, err)
		}
		found = slices.DeleteFunc(found, func(f fs.DirEntry) bool {
			info, err := f.Info()
			return err != nil || !info.Mode().IsRegular() || info.ModTime().After(before)
		})
		for _, f := range found {
			errs = append(errs, os.Remove(filepath.Join(in.Dir, folder, f.Name())))
		}
	}
	return errors.Join(errs...)
}
