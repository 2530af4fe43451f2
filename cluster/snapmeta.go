package cluster

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

// Raft's files in a snapshot's folder, and ours.
const (
	metaFile    = "meta.json"
	metaSumFile = "meta.sha256"
)

// summedSnapshots adds a checksum to the metadata of Raft's snapshots, which say who votes.
type summedSnapshots struct {
	raft.SnapshotStore
	dir string // holds a folder for each snapshot
}

// List implements raft.SnapshotStore. It omits snapshots whose metadata is damaged.
func (s summedSnapshots) List() ([]*raft.SnapshotMeta, error) {
	list, err := s.SnapshotStore.List()
	return slices.DeleteFunc(list, s.isDamaged), err
}

func (s summedSnapshots) isDamaged(m *raft.SnapshotMeta) bool {
	got, err := s.sum(m.ID)
	if errors.Is(err, fs.ErrNotExist) || !strings.HasPrefix(m.ID, fmt.Sprintf("%d-%d-", m.Term, m.Index)) {
		return true
	}
	want, sumErr := os.ReadFile(filepath.Join(s.dir, m.ID, metaSumFile)) // release 0.4 wrote none
	return err == nil && sumErr == nil && !bytes.Equal(got, want)
}

func (s summedSnapshots) sum(id string) ([]byte, error) {
	meta, err := os.ReadFile(filepath.Join(s.dir, id, metaFile))
	return fmt.Appendf(nil, "%x\n", sha256.Sum256(meta)), err
}

// Create implements raft.SnapshotStore.
func (s summedSnapshots) Create(version raft.SnapshotVersion, index, term uint64, conf raft.Configuration,
	confIndex uint64, trans raft.Transport) (raft.SnapshotSink, error) {
	sink, err := s.SnapshotStore.Create(version, index, term, conf, confIndex, trans)
	if err != nil {
		return nil, err
	}
	return &summedSink{SnapshotSink: sink, store: s}, nil
}

type summedSink struct {
	raft.SnapshotSink
	store  summedSnapshots
	summed bool // Raft closes a sink twice
}

// Close implements raft.SnapshotSink.
func (s *summedSink) Close() error {
	if err := s.SnapshotSink.Close(); err != nil || s.summed {
		return err
	}
	s.summed = true
	if sum, err := s.store.sum(s.ID()); err == nil {
		_ = osdir.WriteFile(filepath.Join(s.store.dir, s.ID(), metaSumFile), sum) // the snapshot is valid without it
	}
	return nil
}
