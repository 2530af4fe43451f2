package server

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"time"

	"github.com/guantong-net/guantong/cluster/filesync"
	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/fusion/basemap"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/journal"
	"github.com/guantong-net/guantong/fusion/state"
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

func (s *storage) openBaseMaps(context.Context) (err error) {
	c := basemap.Config{
		Node: s.cfg.Node, Dir: filepath.Join(s.cfg.Data, "maps"), Servers: s.cfg.Maps.Servers,
		CacheSize: int64(s.cfg.Maps.Cache), Record: s.node,
		// Maps stop well before photos and recordings would.
		Room: func(octets int64) error { return s.uploadRoom(octets + int64(s.cfg.Disk.Warn)/2) },
		Now:  time.Now, Log: s.log, OnDamage: s.node.NoteDamage,
	}
	if s.nodes.port != nil {
		c.Others, c.Fetch, c.RateFrom04 = s.nodes.requests(), s.fileSync.FetchMap, int64(s.cfg.Nodes.FilesRate)
	}
	s.baseMaps, err = basemap.Open(c)
	return err
}

// besideBaseMaps answers other nodes' requests about maps, and leaves all others to rest.
func (s *storage) besideBaseMaps(rest http.Handler) http.Handler {
	routes := http.NewServeMux()
	routes.Handle(basemap.NodePath, s.baseMaps.ForNodes())
	routes.Handle("/", rest)
	return routes
}

// pruneEvery is how often files that are no longer needed are removed.
const pruneEvery = time.Hour

// prune removes files that the record no longer names, abandoned uploads, and old floor logs.
func (s *storage) prune(ctx context.Context) error {
	for range jobs.Every(ctx, pruneEvery) {
		s.pruneOnce(ctx)
	}
	return nil
}

func (s *storage) pruneOnce(ctx context.Context) {
	// With a wrong clock every file looks old, even one that is about to be recorded.
	if err := s.node.TrustClock(); err != nil {
		s.log.Warn("files not pruned", "error", err)
		return
	}
	held, err := s.node.HeldFiles() // named by commands that still wait in this node's outbox
	if err != nil {
		s.log.Error("files not pruned", "error", err)
		return
	}
	n, octets, err := s.files.Prune(ctx, func(name string) (needed bool, err error) {
		if held[name] {
			return true, nil
		}
		return state.Look(s.node, func(v *state.View) (bool, error) { return v.FileReferenced(name) })
	})
	switch {
	case err != nil && ctx.Err() == nil:
		s.log.Error("files not pruned", "error", err)
	case n > 0:
		s.log.Info("files pruned", "files", n, "octets", octets)
	}
	if n := s.files.Sweep(); n > 0 {
		s.log.Info("uploads given up", "uploads", n)
	}
	if keep := s.cfg.Retention.Recordings; keep > 0 {
		before := s.node.Jumps().Ago(time.Now().UnixMilli(), keep.Milliseconds())
		if err := s.floorLog.Trim(time.UnixMilli(before)); err != nil {
			s.log.Error("floor log not trimmed", "error", err)
		}
	}
}
