package server

import (
	"context"
	"crypto/rand"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/guantong-net/guantong/cluster/filesync"
	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/fusion/basemap"
	"github.com/guantong-net/guantong/fusion/journal"
	"github.com/guantong-net/guantong/fusion/storage/files"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/codec2"
)

// storage keeps what lies beside the record: files, base maps and recordings of speech.
type storage struct {
	*core
	nodes *siteNodes

	files    *files.Store
	fileSync *filesync.Keeper
	baseMaps *basemap.Library
	recorder *journal.Recorder
	floorLog *journal.FloorLog
}

func (s *storage) openFiles(context.Context) (err error) {
	s.files, err = files.Open(files.Config{
		Dir: filepath.Join(s.cfg.Data, "files"), Vault: s.data.Vault, Now: time.Now, Rand: rand.Reader,
		Room:       func(octets int64) error { return s.node.Guard().Check(int(octets)) },
		UploadRoom: s.uploadRoom, OnDamage: s.fileDamaged,
	})
	if err == nil {
		s.fileSync = s.newFileSync()
	}
	return err
}

// uploadRoom refuses uploads well before the disk is down to its reserve: it keeps a margin of half of
// disk.warn, or a quarter of the reserve if that is more, for messages and speech.
func (s *storage) uploadRoom(octets int64) error {
	guard := s.node.Guard()
	return guard.Check(int(octets) + max(int(s.cfg.Disk.Warn)/2, int(guard.Reserve()/4)))
}

// checkRoomForOtherSites keeps the rest of a nearly full disk for this site's own data. Other sites keep
// their files until there is room here.
func (s *storage) checkRoomForOtherSites(octets int64) error {
	return s.node.Guard().Check(int(octets + int64(s.cfg.Disk.Warn)))
}

func (s *storage) openRecorder(coders codec.Coders, programs *codec2.Programs) (err error) {
	dir := filepath.Join(s.cfg.Data, "journal")
	entries := journal.Entries{Record: s.node, Site: s.cfg.Site.Number, Log: s.log}
	c := journal.Config{Dir: dir, Vault: s.data.Vault, Files: journalFiles{s.library()}, Log: s.log, Index: entries.Add,
		Coders: coders, Codec2: programs,
		Room: func(octets int64) error { return s.node.Guard().Check(int(octets)) }}
	if s.nodes.port != nil {
		// With several nodes, the journal also keeps copies of the other nodes' bursts.
		c.Node = s.cfg.Node
		c.Site = s.fileSync
		c.Entry = entries.Of
		c.IndexCopy = entries.AddCopy
	}
	s.recorder, err = journal.Open(c)
	if err != nil {
		return err
	}
	s.floorLog = journal.NewFloorLog(dir, s.data.Vault)
	return nil
}

// answerState answers the command "state".
func (s *storage) answerState(ctx context.Context, words []string) (string, error) {
	switch strings.Join(words, " ") {
	case "hash":
		return s.stateHash()
	case "verify":
		return s.verifyNow(ctx)
	case "purge":
		if err := s.node.Purge(ctx); err != nil {
			return "", err
		}
		return "this node's record no longer holds what was deleted", nil
	}
	return "", fmt.Errorf("%q: %w", words, cmdline.ErrUsage)
}

// stateHash returns the last log entry in this node's state, and the state's hash. Nodes that have applied
// the same entries have the same hash.
func (s *storage) stateHash() (string, error) {
	r, err := s.node.Reading()
	if err != nil {
		return "", err
	}
	defer r.Close()
	sum, err := r.Hash()
	index, _ := r.Point()
	return fmt.Sprintf("%d sha256:%x", index, sum), err
}
