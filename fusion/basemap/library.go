package basemap

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/basemap/overview"
	"github.com/guantong-net/guantong/fusion/basemap/pmtiles"
	"github.com/guantong-net/guantong/fusion/basemap/tile"
	"github.com/guantong-net/guantong/fusion/basemap/tileserver"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Record is the site's record.
type Record interface {
	state.Record
	// WriteAs commits a command on behalf of a user. A zero id stands for a new one.
	WriteAs(ctx context.Context, t command.Type, id fusion.ID, by, from string, payload any) error
}

// Config is what a Library needs.
type Config struct {
	Node      string
	Dir       string
	Servers   []tileserver.Settings
	CacheSize int64 // octets
	Record    Record
	Others    Others                   // nil: there are no other nodes
	Fetch     Fetch                    // needed with Others
	Room      func(octets int64) error // fails if the disk can't spare that much
	OnDamage  func(cause error)        // is told of a damaged file; may be nil
	Now       func() time.Time
	Log       *slog.Logger

	RateFrom04 int64 // octets a second from a node of release 0.4
}

// Library is one node's base maps. It is safe for concurrent use.
type Library struct {
	cfg      Config
	overview tile.File
	shelf    *shelf
	copier   *copier
	jobs     *jobList
	cache    *tileserver.Cache
	servers  []*tileserver.Server
	shifting chan struct{} // full while a tile is shifted, so that maps leave the other cores to speech
}

// Open opens the folder of maps. It starts nothing; Run does.
func Open(cfg Config) (l *Library, err error) {
	l = &Library{cfg: cfg, shelf: newShelf(cfg.Dir), shifting: make(chan struct{}, 1)}
	l.shelf.onDamage = cfg.OnDamage
	l.copier = newCopier(cfg, l.shelf)
	if l.overview, err = pmtiles.Open(overview.File(), overview.File().Size()); err != nil {
		return nil, err
	}
	if l.jobs, err = loadJobs(filepath.Join(cfg.Dir, "jobs"), cfg.Now, cfg.Log); err != nil {
		return nil, err
	}
	l.cache, err = tileserver.OpenCache(filepath.Join(cfg.Dir, "cache"), cfg.CacheSize, cfg.Room, cfg.Now)
	if err != nil {
		return nil, err
	}
	for _, settings := range cfg.Servers {
		server, err := tileserver.New(settings, l.cache)
		if err != nil {
			return nil, err
		}
		l.servers = append(l.servers, server)
	}
	return l, nil
}

// surveyEvery is how often a node compares its folder with the record.
const surveyEvery = 5 * time.Second

// Run does jobs, copies files and fetches tiles until ctx ends. No failure of a map ends it.
func (l *Library) Run(ctx context.Context) error {
	var running sync.WaitGroup
	for _, server := range l.servers {
		running.Go(func() { server.Run(ctx) })
	}
	running.Go(func() { l.warn("the cache of tiles can't be read", l.cache.Load()) })
	// Each kind of job has its own worker, so that a long fetch doesn't hold up an upload.
	for kind, wake := range l.jobs.wake {
		running.Go(func() {
			for range jobs.EveryOrPoked(ctx, time.Minute, wake) {
				l.work(ctx, kind)
			}
		})
	}
	l.Changed()
	for range jobs.EveryOrPoked(ctx, surveyEvery, l.copier.wake) {
		l.warn("the folder of base maps can't be brought up to date", l.survey(ctx))
	}
	running.Wait()
	l.copier.closePartsExcept(nil)
	l.shelf.close()
	return nil
}

// Changed tells the library that the record's list of files has changed. It doesn't block.
func (l *Library) Changed() { jobs.Poke(l.copier.wake) }

func (l *Library) survey(ctx context.Context) error {
	files, err := l.files()
	if err != nil {
		return err
	}
	err = errors.Join(l.jobs.expire(), l.shelf.sweep(files, l.jobs.has, l.cfg.Now()))
	l.copier.advance(ctx, files)
	return err
}

func (l *Library) files() ([]state.MapFile, error) {
	return state.Look(l.cfg.Record, (*state.View).MapFiles)
}

// server returns the tile server of a map, or nil.
func (l *Library) server(mapID string) *tileserver.Server {
	for _, s := range l.servers {
		if s.MapID() == mapID {
			return s
		}
	}
	return nil
}

func (l *Library) warn(message string, err error) {
	if err != nil {
		l.cfg.Log.Warn(message, "error", err)
	}
}
