package server

import (
	"context"
	"io"
	"net"
	"time"

	"github.com/guantong-net/guantong/cluster/filesync"
	"github.com/guantong-net/guantong/cluster/mux"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/journal"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/storage/files"
)

// newFileSync creates the keeper that shares the site's files among its nodes.
func (s *storage) newFileSync() *filesync.Keeper {
	c := filesync.Config{
		Node: s.cfg.Node, Store: s.files, Bursts: ownBursts{s}, Record: filesync.Recorded{Record: s.node},
		Peers: s.node.OtherNodes, Rate: int(s.cfg.Nodes.FilesRate),
		Now: time.Now, Log: s.log,
		MapPath: func(id fusion.ID) string { return s.baseMaps.PathOf(id) }, // the maps are opened later
		Dial: func(context.Context, string, string) (net.Conn, error) {
			return nil, fusion.E(fusion.CutOff, "no_node_port", "this node has no port for others")
		},
	}
	if s.nodes.port != nil {
		c.Dial = s.nodes.port.mux.Dialer(mux.Files)
	}
	return filesync.New(c)
}

func (s *storage) serveFiles(ctx context.Context) error {
	return s.fileSync.Serve(ctx, s.nodes.port.files)
}

// siteFiles implements cluster.Files. It looks the files up at each call, because they are opened after the
// record.
type siteFiles struct{ storage *storage }

// Spread implements cluster.Files.
func (f siteFiles) Spread(ctx context.Context, names []string, voters []filesync.Peer) error {
	if f.storage.fileSync == nil {
		return fusion.E(fusion.CutOff, "files_not_spread", "this node is starting")
	}
	return f.storage.fileSync.Spread(ctx, names, voters)
}

// Has implements cluster.Files.
func (f siteFiles) Has(name string) bool {
	if f.storage.files == nil {
		return false
	}
	_, here := f.storage.files.Has(name)
	return here
}

// fileLibrary gives access to every file of the site, whether it is on this node's disk or on another's.
type fileLibrary struct {
	*files.Store
	fileSync *filesync.Keeper
}

func (s *storage) library() fileLibrary { return fileLibrary{s.files, s.fileSync} }

// Open implements api.Files.
func (l fileLibrary) Open(ctx context.Context, name string) (io.ReadSeekCloser, error) {
	return l.fileSync.Open(ctx, name)
}

// journalFiles implements journal.Files with the library.
type journalFiles struct{ fileLibrary }

// Open implements journal.Files.
func (r journalFiles) Open(name string) (journal.File, error) {
	return r.fileLibrary.Open(context.Background(), name)
}

// followFiles fetches the files that new entries of the record name, if they aren't here.
func (s *storage) followFiles(ctx context.Context) error {
	for {
		// Follow fails with a Conflict if it has missed events. It is then started again, and Survey finds the
		// files that those events name.
		err := s.node.Follow(ctx, func() error { s.fileSync.Survey(); return nil }, func(e state.Event) {
			s.fileSync.Follow(s.node, e)
			if e.Type == "base_map" {
				s.baseMaps.Changed()
			}
		})
		if fusion.FaultOf(err) != fusion.Conflict {
			return err
		}
	}
}

// ownBursts implements filesync.Bursts. It looks the recorder up at each call, because that is opened after the
// file sync.
type ownBursts struct{ storage *storage }

// Held implements filesync.Bursts.
func (o ownBursts) Held(id fusion.ID) journal.Held { return o.storage.recorder.Held(id) }
