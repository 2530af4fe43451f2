package cluster

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

// A snapshot's first line says what follows: the whole state (wholeState), or nothing (markOnly).

// snapshots wraps Raft's snapshot files. It encrypts them if there is a key, and decrypts them for other
// nodes, which have keys of their own. It checks that a snapshot is complete before it is accepted, and before
// it is read.
type snapshots struct {
	raft.SnapshotStore
	key     []byte
	random  io.Reader
	damaged *sync.Map // IDs of damaged snapshots
}

// unfinishedSuffix is the suffix of a snapshot that Raft is still writing.
const unfinishedSuffix = ".tmp"

// removeUnfinished removes snapshots that were being written when the node stopped. Raft ignores them but
// never deletes them.
func removeUnfinished(dir string) error {
	dir = filepath.Join(dir, snapshotDir)
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), unfinishedSuffix) {
			err = errors.Join(err, os.RemoveAll(filepath.Join(dir, e.Name())))
		}
	}
	return err
}

// List implements raft.SnapshotStore. It omits damaged snapshots, so that the previous one is used.
func (s snapshots) List() ([]*raft.SnapshotMeta, error) {
	list, err := s.SnapshotStore.List()
	return slices.DeleteFunc(list, func(m *raft.SnapshotMeta) bool {
		_, damaged := s.damaged.Load(m.ID)
		return damaged
	}), err
}

func (s snapshots) anyDamaged() bool {
	for range s.damaged.Range {
		return true
	}
	return false
}

// snapshotPurpose is the purpose that encrypted snapshots are bound to.
const snapshotPurpose = "raft snapshot"

// Create implements raft.SnapshotStore.
func (s snapshots) Create(version raft.SnapshotVersion, index, term uint64, conf raft.Configuration, confIndex uint64, trans raft.Transport) (raft.SnapshotSink, error) {
	createIn := func(files raft.SnapshotStore) (raft.SnapshotSink, error) {
		return files.Create(version, index, term, conf, confIndex, trans)
	}
	inner, err := createIn(s.SnapshotStore)
	if err != nil {
		return nil, err
	}
	sink := &snapSink{SnapshotSink: inner, out: inner, index: index, createIn: createIn}
	if len(s.key) > 0 {
		if sink.seal, err = sealed.NewWriter(inner, s.key, snapshotPurpose, s.random); err != nil {
			return nil, errors.Join(err, inner.Cancel())
		}
		sink.out = sink.seal
	}
	return sink, nil
}

// errSnapshot means that a snapshot is damaged.
var errSnapshot = errors.New("snapshot damaged")

// Open implements raft.SnapshotStore. The size in the metadata is that of the decrypted content.
func (s snapshots) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	if err := s.verify(id); err != nil {
		return nil, nil, err
	}
	return s.open(id)
}

// verify reads a snapshot to its end. If it is damaged, List omits it from then on.
func (s snapshots) verify(id string) error {
	_, body, err := s.open(id)
	if err != nil {
		return s.markIfDamaged(id, err)
	}
	const own = true // the file is on this node's disk
	err = checkSnapshot(body, own)
	return s.markIfDamaged(id, errors.Join(err, body.Close()))
}

// markIfDamaged marks a snapshot as damaged after an error, unless an existing file merely failed to open. That
// may be temporary, whereas bad sectors show only on reading.
func (s snapshots) markIfDamaged(id string, err error) error {
	pathErr, ok := errors.AsType[*fs.PathError](err)
	failedToOpen := ok && pathErr.Op == "open" && !errors.Is(err, fs.ErrNotExist)
	if err == nil || failedToOpen {
		return err
	}
	s.damaged.Store(id, true)
	return fmt.Errorf("%w: %s: %w", errSnapshot, id, err)
}

// header reads the beginning of a snapshot: whether it is a mark without content (see markOnly), and if not,
// the last entry that its state has applied.
func (s snapshots) header(id string) (mark bool, applied uint64, err error) {
	_, body, err := s.open(id)
	if err != nil {
		return false, 0, s.markIfDamaged(id, err)
	}
	defer body.Close()
	in := bufio.NewReader(body)
	line, err := in.ReadString('\n')
	switch {
	case line == markOnly:
		return true, 0, nil
	case line == wholeState:
		applied, err = store.SavedUint(in, metaApplied)
	case err == nil:
		err = errNoState
	}
	return false, applied, s.markIfDamaged(id, err)
}

func (s snapshots) open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	meta, body, err := s.SnapshotStore.Open(id)
	if err != nil || len(s.key) == 0 {
		return meta, body, err
	}
	plain := *meta
	r, err := sealed.NewReader(body, s.key, snapshotPurpose)
	if err == nil {
		plain.Size, err = sealed.PlainSize(meta.Size)
	}
	if err != nil {
		return nil, nil, errors.Join(err, body.Close())
	}
	return &plain, wrappedFile{r, body}, nil
}

// wrappedFile reads a decrypted or buffered stream, and closes the file below it.
type wrappedFile struct {
	io.Reader
	io.Closer
}

// snapSink encrypts a snapshot while it is written, and checks it if it comes from another node.
type snapSink struct {
	raft.SnapshotSink
	out         io.Writer
	seal        *sealed.Writer
	own         bool           // made by this node
	checkPipe   *io.PipeWriter // feeds checkSnapshot, which the first Write starts
	checkResult chan error

	index    uint64 // of the snapshot's last entry
	createIn func(raft.SnapshotStore) (raft.SnapshotSink, error)
}

// redirect moves a sink that is still empty to another store, where it isn't encrypted.
func (s *snapSink) redirect(files raft.SnapshotStore) error {
	if err := s.Cancel(); err != nil {
		return err
	}
	inner, err := s.createIn(files)
	if err != nil {
		return err
	}
	s.SnapshotSink, s.out, s.seal, s.own = inner, inner, nil, true
	return nil
}

// Write implements io.Writer.
func (s *snapSink) Write(p []byte) (int, error) {
	if !s.own && s.checkPipe == nil {
		r, w := io.Pipe()
		s.checkPipe, s.checkResult = w, make(chan error, 1)
		go func() {
			err := checkSnapshot(r, false)
			_ = r.CloseWithError(err) // the writer gets the reason
			s.checkResult <- err
		}()
	}
	if s.checkPipe != nil {
		if n, err := s.checkPipe.Write(p); err != nil {
			return n, err
		}
	}
	return s.out.Write(p)
}

// Close implements raft.SnapshotSink. It keeps the snapshot only if it is complete.
func (s *snapSink) Close() error {
	var err error
	if s.checkPipe != nil {
		err = errors.Join(s.checkPipe.Close(), <-s.checkResult)
	} else if !s.own { // the other node has sent nothing
		err = errNoState
	}
	if s.seal != nil {
		err = errors.Join(err, s.seal.Close())
	}
	if err != nil {
		return errors.Join(fmt.Errorf("snapshot %s is not taken: %w", s.ID(), err), s.SnapshotSink.Cancel())
	}
	return s.SnapshotSink.Close()
}

// Cancel implements raft.SnapshotSink.
func (s *snapSink) Cancel() error {
	if s.checkPipe != nil {
		_ = s.checkPipe.CloseWithError(io.ErrUnexpectedEOF)
		<-s.checkResult
		s.checkPipe = nil
	}
	return s.SnapshotSink.Cancel()
}

var errNoState = fmt.Errorf("%w: the snapshot holds no state", store.ErrDamaged)

// checkSnapshot reads a snapshot to its end. A mark holds no state, so it is valid only on the node that made
// it.
func checkSnapshot(r io.Reader, own bool) error {
	in := bufio.NewReaderSize(r, 64<<10)
	header, err := in.ReadString('\n')
	switch {
	case header == wholeState:
		err = store.Check(in)
	case header == markOnly && own:
		return nil
	case err == nil || errors.Is(err, io.EOF):
		err = errNoState
	}
	if err != nil {
		return fmt.Errorf("%w: %w", store.ErrDamaged, err)
	}
	return nil
}
