package recorder

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
	"github.com/guantong-net/guantong/fusion/video"
)

// Config says where a Recorder stores its films (MP4 files) and what it needs.
type Config struct {
	Dir    string       // a directory of its own
	Vault  sealed.Vault // encrypts the recordings; the zero value leaves them readable
	Switch *video.Switch
	Always func(video.Info) bool // sources that are always recorded; nil: none
	Film   time.Duration         // length of a file; 0: five minutes
	Age    time.Duration         // how long recordings are kept; 0: for ever
	Space  int64                 // most octets of all recordings; 0: only Room limits them
	Kept   int64                 // most octets of protected recordings, as a part of Space
	// Room returns an error if so many more octets would use up the disk's reserve. It may be nil.
	Room func(octets int64) error
	// Freed is called when recordings were deleted, so that Room measures the disk again. It may be nil.
	Freed func()
	// Trust returns an error while nothing may be deleted because of its age, for example after the clock has
	// jumped. It may be nil.
	Trust func() error
	// OnDamage is told once of each film that is found damaged. It may be nil.
	OnDamage func(cause error)
	Log      *slog.Logger
	Now      func() time.Time // nil: time.Now
	// Steady is a clock that is never set, with any starting point. Nil uses the monotonic reading of Now.
	Steady func() time.Duration
}

// Times of a Recorder.
const (
	pollEvery  = time.Second // how often to look for new sources
	pruneEvery = time.Minute
	wantedFile = "wanted" // file in a source's directory that says that somebody wants it recorded
)

// Recorder records sources. Its methods may be called from any goroutine.
type Recorder struct {
	cfg           Config
	opened        time.Time
	catalogue     catalogue
	stats         counters
	pendingOctets atomic.Int64 // octets of all captures that aren't written yet

	makeRoomMu sync.Mutex
	roomMadeAt time.Time

	mu       sync.Mutex
	wanted   map[fusion.ID]bool     // sources that somebody wants recorded
	captures map[fusion.ID]*capture // running recordings, by source
	fetches  map[fusion.ID]*fetch   // running copies of devices' own recordings, by camera
	writeErr error                  // why the last write failed
}

type counters struct{ pictures, octets, dropped, holes, failed atomic.Uint64 }

// Stats are totals since the start, and current numbers.
type Stats struct {
	Pictures uint64 // written pictures
	Octets   uint64
	Dropped  uint64 // packets lost because of a slow disk
	Holes    uint64 // incomplete pictures
	Failed   uint64 // fragments that couldn't be written
	Active   int    // sources being recorded now
	Held     int64  // octets of all recordings
	Broken   error  // why nothing can be written now; nil: it can
}

// Open prepares the directory and reads the existing recordings.
func Open(cfg Config) (*Recorder, error) {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	cfg.Film = cmp.Or(cfg.Film, 5*time.Minute)
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	r := &Recorder{cfg: cfg, opened: cfg.Now(), wanted: make(map[fusion.ID]bool),
		captures: make(map[fusion.ID]*capture), fetches: make(map[fusion.ID]*fetch)}
	r.catalogue.dir, r.catalogue.vault, r.catalogue.log, r.catalogue.onDamage = cfg.Dir, cfg.Vault, cfg.Log, cfg.OnDamage
	wanted, err := r.catalogue.read()
	if err != nil {
		return nil, fmt.Errorf("open recordings: %w", err)
	}
	for _, id := range wanted {
		r.wanted[id] = true
	}
	return r, nil
}

// Record switches the recording of a source on or off. The setting survives a restart, and also applies when
// an offline source comes back.
func (r *Recorder) Record(id fusion.ID, on bool) error {
	name := filepath.Join(r.cfg.Dir, id.String(), wantedFile)
	var err error
	if on {
		if err = os.MkdirAll(filepath.Dir(name), 0o700); err == nil {
			err = os.WriteFile(name, nil, 0o600)
		}
		if err == nil {
			err = r.catalogue.sync(id)
		}
	} else if err = os.Remove(name); errors.Is(err, os.ErrNotExist) {
		err = nil
	}
	if err != nil {
		return fmt.Errorf("record %s: %w", id, err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if on {
		r.wanted[id] = true
	} else {
		delete(r.wanted, id)
	}
	return nil
}

// Recording reports whether a source is being recorded, and whether somebody switched that on.
func (r *Recorder) Recording(id fusion.ID) (now, asked bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.captures[id] != nil, r.wanted[id]
}

// clocks returns the time in ms since 1970 by a clock that was right when the recorder was opened and is
// never set, and how far our own clock has been set forward since.
func (r *Recorder) clocks() (steady, clockOffset int64) {
	now := r.cfg.Now()
	since := now.Sub(r.opened)
	if r.cfg.Steady != nil {
		since = r.cfg.Steady()
	}
	at := r.opened.Round(0).Add(since) // Round removes the monotonic reading, which Sub would use
	return at.UnixMilli(), now.Round(0).Sub(at).Round(10 * time.Millisecond).Milliseconds()
}

func (r *Recorder) steady() int64 {
	now, _ := r.clocks()
	return now
}

func (r *Recorder) clockOffset() int64 {
	_, clockOffset := r.clocks()
	return clockOffset
}

// Age returns how long recordings without protection are kept; 0: for ever.
func (r *Recorder) Age() time.Duration { return r.cfg.Age }

// Stats returns the counters.
func (r *Recorder) Stats() Stats {
	c := &r.stats
	st := Stats{Pictures: c.pictures.Load(), Octets: c.octets.Load(), Dropped: c.dropped.Load(), Holes: c.holes.Load(), Failed: c.failed.Load()}
	st.Held, _ = r.catalogue.totalSizes()
	r.mu.Lock()
	defer r.mu.Unlock()
	st.Active, st.Broken = len(r.captures), r.writeErr
	return st
}

// Run records until ctx ends, and then closes the open films.
func (r *Recorder) Run(ctx context.Context) error {
	var writers sync.WaitGroup
	defer writers.Wait()
	defer r.stop()
	writers.Go(func() { r.catalogue.repair(ctx) })
	var pruned time.Time
	for range jobs.NowAndEvery(ctx, pollEvery) {
		r.syncCaptures(&writers)
		if now := r.cfg.Now(); now.Sub(pruned) >= pruneEvery {
			pruned = now
			r.prune(0) // only what exceeds Age or Space
		}
	}
	return nil
}

// syncCaptures starts and ends recordings as needed.
func (r *Recorder) syncCaptures(writers *sync.WaitGroup) {
	want := make(map[fusion.ID]bool)
	if r.cfg.Always != nil {
		for _, info := range r.cfg.Switch.List() {
			isReplay := info.Powers&video.Plays != 0 // a recording already
			want[info.ID] = info.Online && !isReplay && r.cfg.Always(info)
		}
	}
	r.mu.Lock()
	for id := range r.wanted {
		src := r.cfg.Switch.Source(id)
		want[id] = src != nil && src.Info().Online
	}
	r.addFetchSources(want)
	var toStart []fusion.ID
	var toStop []*capture
	for id, c := range r.captures {
		if !want[id] {
			toStop = append(toStop, c)
		}
	}
	for id, wanted := range want {
		if wanted && r.captures[id] == nil {
			toStart = append(toStart, id)
		}
	}
	r.mu.Unlock()
	for _, c := range toStop {
		c.close()
	}
	for _, id := range toStart {
		c := newCapture(r, id)
		view, err := r.cfg.Switch.Watch(id, c)
		if err != nil {
			continue // the source has just gone
		}
		c.view = view
		view.Listen(true)
		r.mu.Lock()
		c.fetch = r.fetchFor(id)
		r.captures[id] = c
		r.mu.Unlock()
		writers.Go(c.run)
	}
}

func (r *Recorder) stop() {
	r.mu.Lock()
	all := slices.Collect(maps.Values(r.captures))
	r.mu.Unlock()
	for _, c := range all {
		c.close()
	}
}

func (r *Recorder) removeCapture(c *capture) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.captures[c.id] == c {
		delete(r.captures, c.id)
	}
}

// noteError notes whether recordings can be written. It logs only changes.
func (r *Recorder) noteError(err error) {
	r.mu.Lock()
	before := r.writeErr
	r.writeErr = err
	r.mu.Unlock()
	switch {
	case err != nil:
		r.stats.failed.Add(1)
		if before == nil {
			r.cfg.Log.Error("pictures cannot be recorded", "error", err)
		}
	case before != nil:
		r.cfg.Log.Info("pictures can be recorded again")
	}
}
