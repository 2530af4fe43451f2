package capin

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
	"github.com/guantong-net/guantong/fusion/warning/capxml"
	"github.com/guantong-net/guantong/fusion/warning/warningfile"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/httpgate"
)

// DirectorySettings are a watched directory in the configuration file.
type DirectorySettings struct {
	Name string `yaml:"name"`
	Path string `yaml:"path"`

	notify.SourceSettings `yaml:",inline"`
}

// Check reports settings that can't work.
func (s DirectorySettings) Check() error {
	if s.Path == "" {
		return errors.New("path: name the directory to watch")
	}
	return errors.Join(httpgate.CheckName(s.Name), s.SourceSettings.Check())
}

const (
	// The directory is polled, because network file systems don't announce the files of other machines.
	scanInterval = 500 * time.Millisecond
	filesPerScan = 20
	maxWatched   = 10_000
	// An unreadable file is refused only after this time, since it may be an upload that has stalled.
	stalledUploadGrace = 2 * time.Minute
)

// Directory takes the files that another program puts into a directory, for example by FTP.
type Directory struct {
	intake
	path     string
	files    map[string]*watchedFile
	prunedAt time.Time
}

// watchedFile is one version of a file.
type watchedFile struct {
	info    fs.FileInfo
	since   time.Time // when it was first seen like this
	err     error     // why it can't be read
	handled bool      // it only remains to move it
}

// NewDirectory returns a directory that Run watches.
func NewDirectory(s DirectorySettings, d Deps) *Directory {
	health := httpgate.NewHealth(s.Name, "warning_directory", s.Path, d.Log)
	return &Directory{intake: intake{Health: health, deps: d, settings: s.SourceSettings}, path: s.Path}
}

// Run implements transports.Gateway.
func (d *Directory) Run(ctx context.Context) error {
	for now := range jobs.NowAndEvery(ctx, scanInterval) {
		ready, err := d.list(now)
		if err != nil {
			d.Fail(transports.FaultUnplugged, err.Error())
			continue
		}
		err = errors.Join(d.takeAll(ctx, ready, now), d.prune(now))
		if ctx.Err() == nil {
			d.Result(err) // marks the gateway as up or down
		}
	}
	return nil
}

// list returns the files that haven't changed since the last scan, the oldest first.
func (d *Directory) list(now time.Time) (ready []*watchedFile, err error) {
	entries, err := osdir.Read(d.path)
	if err != nil {
		return nil, err
	}
	files := make(map[string]*watchedFile)
	for _, e := range entries {
		if !e.Type().IsRegular() || unfinished(e.Name()) || len(files) == maxWatched {
			continue
		}
		info, err := e.Info()
		if err != nil {
			continue // another node has moved it
		}
		f := d.files[e.Name()]
		if f != nil && sameVersion(f.info, info) {
			ready = append(ready, f)
		} else {
			f = &watchedFile{info: info, since: now}
		}
		files[e.Name()] = f
	}
	d.files = files
	slices.SortStableFunc(ready, func(a, b *watchedFile) int { return a.info.ModTime().Compare(b.info.ModTime()) })
	return ready, nil
}

// unfinished recognises the names under which programs upload a file before they rename it.
func unfinished(name string) bool {
	endings := []string{".tmp", ".temp", ".part", ".partial", ".filepart", ".uploading", ".crdownload"}
	return strings.HasPrefix(name, ".") || slices.Contains(endings, strings.ToLower(filepath.Ext(name)))
}

func sameVersion(a, b fs.FileInfo) bool {
	return os.SameFile(a, b) && a.Size() == b.Size() && a.ModTime().Equal(b.ModTime())
}

// takeAll returns the first error of the record or the disk. One bad file doesn't hold up the others.
func (d *Directory) takeAll(ctx context.Context, ready []*watchedFile, now time.Time) (first error) {
	room := filesPerScan
	for _, f := range ready {
		var err error
		if !f.handled && f.err == nil && room > 0 {
			room--
			err = d.takeOne(ctx, f)
		}
		if !f.handled && f.err != nil && now.Sub(f.since) >= stalledUploadGrace {
			d.refuse(f.info.Name(), f.err)
			f.handled = true
		}
		if f.handled {
			err = d.setAside(f, now)
		}
		if first == nil {
			first = err
		}
	}
	return first
}

func (d *Directory) takeOne(ctx context.Context, f *watchedFile) error {
	data, err := readFile(filepath.Join(d.path, f.info.Name()))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil && time.Since(f.since) < stalledUploadGrace:
		return err // some uploaders lock a file, or set its permissions last
	case err != nil:
		f.err = fusion.E(fusion.BadRequest, "file_unreadable", "%v", err)
		return nil
	}
	messages, err := warningfile.Read(data)
	if err != nil {
		f.err = err
		return nil
	}
	if _, err = d.takeRead(ctx, f.info.Name(), data, messages); httpgate.Passing(err) {
		return err // a temporary error: the next scan tries again
	}
	f.err, f.handled = err, true
	return nil
}

// readFile reads one octet more than is allowed, so that the reader of the format refuses a larger file.
func readFile(name string) ([]byte, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	return io.ReadAll(io.LimitReader(f, capxml.MaxArchive+1))
}
