package server

import (
	"context"
	"net/http"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/fusion/basemap"
)

func (s *storage) openBaseMaps(context.Context) (err error) {
	c := basemap.Config{
		Node: s.cfg.Node, Dir: filepath.Join(s.cfg.Data, "maps"), Servers: s.cfg.Maps.Servers,
		CacheSize: int64(s.cfg.Maps.Cache), CopyRate: int64(s.cfg.Nodes.FilesRate), Record: s.node,
		// Maps stop well before photos and recordings would.
		Room: func(octets int64) error { return s.uploadRoom(octets + int64(s.cfg.Disk.Warn)/2) },
		Now:  time.Now, Log: s.log, OnDamage: s.node.NoteDamage,
	}
	if s.nodes.port != nil {
		c.Others = s.nodes.requests()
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
