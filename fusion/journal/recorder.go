package journal

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/codec2"
)

const (
	drainEvery = 200 * time.Millisecond // how long speech may be in memory only
	syncEvery  = 2 * time.Second        // how long it may be in the page cache only
	// Octets of one burst that wait in memory for a slow disk: about a minute of Opus.
	maxPending = 256 << 10
	retryEvery = 2 * time.Second // time between attempts to index a recording
	liveDir    = "live"
	doneDir    = "done"
	copyDir    = "copies" // recordings of talkers at other nodes
)

// Files stores recordings by their hash.
type Files interface {
	// Adopt takes over the finished (sealed.File) and synced file at path, and returns its name ("sha256:…")
	// and size. Then the path no longer exists. It may be called again with the same content.
	Adopt(path string) (hash string, size int64, err error)
	Open(hash string) (File, error)
}

// File is a stored file, open for reading.
type File interface {
	Read([]byte) (int, error)
	Seek(offset int64, whence int) (int64, error)
	Close() error
}

// Config configures a Recorder.
type Config struct {
	Dir   string       // the recorder's own directory
	Vault sealed.Vault // encrypts recordings, also for Files; the zero Vault doesn't
	Files Files
	// Index commits the index entry of a burst whose file is stored. It is called again with the same ID
	// until it succeeds.
	Index func(context.Context, state.Burst) error
	// Site and the next fields are for a site of several nodes. Without a Site no copy is ever indexed.
	Node string // the name of this node
	Site Site
	// IndexCopy commits the index entry of a copy, like Index, with a request ID derived from the burst and
	// its file. Entry returns a burst's index entry.
	IndexCopy func(context.Context, state.Burst) error
	Entry     func(fusion.ID) (b state.Burst, found bool, err error)
	// Room returns an error if writing that many more octets would cut into the disk's reserve, which the record
	// needs. May be nil.
	Room func(octets int64) error
	// Coders decode recordings. They may take long, like a vocoder chip. If it is nil, codec.Builtin is used.
	Coders codec.Coders
	Codec2 *codec2.Programs // decodes what came over a thin bearer; nil: not installed
	Log    *slog.Logger
}

// Recorder records bursts. Begin is safe for concurrent use, and Run does the writing.
type Recorder struct {
	cfg       Config
	wake      chan struct{}
	indexWake chan struct{} // signals that finished has entries
	copyWake  chan struct{} // signals that copies has entries
	recovered []string      // recordings that were found at the start
	probedAt  time.Time     // when a broken disk was last tested; belongs to the writer

	mu        sync.Mutex
	active    []*recording
	finished  []pendingRecording
	seen      recentIDs
	stopped   bool
	unindexed map[fusion.ID]int      // how many of our own recordings of a burst aren't indexed yet
	copies    map[string]*storedCopy // finished copies, by file name
	replays   *replayCache

	dropped atomic.Uint64
	failed  atomic.Uint64
	stored  atomic.Uint64
	broken  atomic.Bool
}

// Stats are totals since the start.
type Stats struct {
	Stored  uint64 // bursts stored and indexed
	Dropped uint64 // packets that were lost because of a slow disk
	Failed  uint64 // bursts that could not be recorded
	Active  int
	Copies  int  // copies that wait for a decision
	Broken  bool // the last write failed
}

// Open prepares the directory and finds recordings that a crash interrupted.
func Open(cfg Config) (*Recorder, error) {
	if cfg.Coders == nil {
		cfg.Coders = codec.Builtin{}
	}
	r := &Recorder{cfg: cfg, wake: make(chan struct{}, 1), indexWake: make(chan struct{}, 1),
		copyWake:  make(chan struct{}, 1),
		unindexed: make(map[fusion.ID]int), copies: make(map[string]*storedCopy), replays: newReplayCache()}
	for _, d := range []string{liveDir, doneDir, copyDir} {
		if err := os.MkdirAll(filepath.Join(cfg.Dir, d), 0o700); err != nil {
			return nil, fmt.Errorf("open journal: %w", err)
		}
	}
	var err error
	if r.recovered, err = r.recover(); err != nil {
		return nil, fmt.Errorf("open journal: %w", err)
	}
	return r, nil
}

// Begin implements talk.Recorder.
func (r *Recorder) Begin(b talk.BurstInfo) talk.Recording {
	rec := &recording{recorder: r, meta: metaOf(b), began: b.Start, codec: codecNamed(b.Codec)}
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.active) == 0 {
		jobs.Poke(r.wake)
	}
	if rec.inPieces() { // pieces share their burst's ID, so a repeated ID is expected
		if !r.stopped {
			r.active = append(r.active, rec)
		}
		return rec
	}
	if !r.seen.add(rec.meta.ID) { // a client used an ID twice: keep this burst too, under its own ID
		r.cfg.Log.Warn("burst ID used twice", "burst", rec.meta.ID.String(), "talker", b.Talker.String())
		rec.meta.ID = derivedID(rec.meta.ID, b.Start)
		r.seen.add(rec.meta.ID)
	}
	if !r.stopped {
		r.active = append(r.active, rec)
	}
	return rec
}

// Stats returns the counters.
func (r *Recorder) Stats() Stats {
	r.mu.Lock()
	n, copies := len(r.active), len(r.copies)
	r.mu.Unlock()
	return Stats{Stored: r.stored.Load(), Dropped: r.dropped.Load(), Failed: r.failed.Load(), Active: n, Copies: copies, Broken: r.broken.Load()}
}

// Run writes recordings until ctx ends. Then it finishes and indexes what is still being recorded, for a few
// seconds at most. The rest is indexed at the next start. Before that, end all bursts properly
// (talk.Exchange.Close).
func (r *Recorder) Run(ctx context.Context) error {
	stopped := make(chan struct{})
	var wg sync.WaitGroup
	wg.Go(func() { r.indexAll(ctx, stopped) })
	if r.cfg.Site != nil {
		wg.Go(func() { r.settleAll(ctx) })
	}
	defer wg.Wait()
	defer close(stopped)
	writing := func() bool { return r.Stats().Active > 0 || r.broken.Load() }
	for range jobs.WhileBusy(ctx, drainEvery, r.wake, writing) {
		r.drain(time.Now())
	}
	r.stop()
	return nil
}

// stop ends what is still being recorded.
func (r *Recorder) stop() {
	r.mu.Lock()
	r.stopped = true
	active := append([]*recording(nil), r.active...)
	r.mu.Unlock()
	for _, rec := range active {
		rec.End("interrupted", time.Now())
	}
	r.drain(time.Now())
}

// finish passes a recording on: our own is indexed, and a copy is kept until we know whether it is needed.
func (r *Recorder) finish(name string, m meta) {
	r.mu.Lock()
	if isCopy := m.Origin != ""; isCopy {
		r.copies[name] = &storedCopy{name: name, ended: time.Now()}
		r.mu.Unlock()
		jobs.Poke(r.copyWake)
		return
	}
	waiting := pendingRecording{name: name}
	if !m.Emergency {
		waiting.due = time.Now().Add(maxWaitForQuiet)
	}
	r.finished = append(r.finished, waiting)
	r.unindexed[m.ID]++
	r.mu.Unlock()
	jobs.Poke(r.indexWake)
}

// drain writes what has come since the last call.
func (r *Recorder) drain(now time.Time) {
	r.mu.Lock()
	active := append([]*recording(nil), r.active...)
	r.mu.Unlock()
	r.probeDisk(now)
	for _, rec := range active {
		if finished := rec.write(now); !finished {
			continue
		}
		r.mu.Lock()
		for i, a := range r.active {
			if a == rec {
				r.active = append(r.active[:i:i], r.active[i+1:]...)
				break
			}
		}
		r.mu.Unlock()
	}
}

// recording is one burst. The voice path adds packets, and the Recorder's goroutine writes them.
type recording struct {
	recorder *Recorder
	meta     meta
	began    time.Time
	codec    codecID

	mu      sync.Mutex // held only briefly
	pending []byte     // packets, as frames without a checksum
	ended   bool
	cause   string
	lost    uint64 // packets that were dropped

	// The rest belongs to the writer.
	spare  []byte // takes turns with pending as the buffer
	out    *sink
	failed bool
}

// isCopy reports whether the talker is at another node.
func (c *recording) isCopy() bool { return c.meta.Origin != "" }

// inPieces reports whether the burst may be recorded in several pieces, one for each time that the connection
// to its talker was interrupted.
func (c *recording) inPieces() bool {
	fromOtherSite := c.meta.Site != 0
	return c.isCopy() || fromOtherSite
}

// name returns the file name without its extension.
func (c *recording) name() string {
	if c.inPieces() {
		return fmt.Sprintf("%s-%016x", c.meta.ID, uint64(c.began.UnixNano()))
	}
	return c.meta.ID.String()
}

// Packet implements voice.Tap.
func (c *recording) Packet(p *voice.Packet) {
	at := uint32(max(0, p.Arrived.Sub(c.began).Milliseconds()))
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ended || len(p.Payload) > maxPayload || len(c.pending)+frameHeaderSize+len(p.Payload) > maxPending {
		c.lost++
		c.recorder.dropped.Add(1)
		return
	}
	c.pending = appendFrame(c.pending, frame{seq: p.Seq, timestamp: p.Time, offsetMillis: at, payload: p.Payload})
}

// End implements talk.Recording.
func (c *recording) End(cause string, _ time.Time) {
	c.mu.Lock()
	if !c.ended {
		c.ended, c.cause = true, cause
	}
	c.mu.Unlock()
	jobs.Poke(c.recorder.wake)
}

// takePending returns the pending packets and replaces them by an empty buffer.
func (c *recording) takePending() (b []byte, ended bool, cause string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	b = c.pending
	c.pending = c.spare[:0]
	c.spare = b
	return b, c.ended, c.cause
}

// write writes what has come. It returns true when the recording is over.
func (c *recording) write(now time.Time) (finished bool) {
	b, ended, cause := c.takePending()
	if !c.failed {
		if err := c.writePackets(b, now, ended, cause); err != nil {
			c.fail(err)
		}
	}
	if ended {
		c.logLost()
	}
	if ended && c.failed {
		c.salvage()
	}
	return ended
}

// logLost logs packets that the listeners got but the recording lacks.
func (c *recording) logLost() {
	c.mu.Lock()
	lost := c.lost
	c.mu.Unlock()
	if lost > 0 {
		c.recorder.cfg.Log.Warn("packets are missing from a recording", "burst", c.meta.ID.String(), "packets", lost)
	}
}

func (c *recording) fail(err error) {
	c.failed = true
	c.recorder.failed.Add(1)
	c.recorder.broken.Store(true)
	c.recorder.cfg.Log.Error("recording failed", "burst", c.meta.ID.String(), "error", err)
	if c.out != nil {
		c.out.abandon()
	}
}

// salvage keeps what was written before a recording failed.
func (c *recording) salvage() {
	if c.out == nil {
		return
	}
	name, _, err := c.recorder.repair(c.out.name)
	if err != nil {
		c.recorder.cfg.Log.Error("recording waits for the next start", "burst", c.meta.ID.String(), "error", err)
	}
	if name != "" {
		c.recorder.finish(name, c.meta)
	}
}

func (c *recording) writePackets(b []byte, now time.Time, ended bool, cause string) error {
	if c.out == nil {
		if len(b) == 0 {
			return nil // nothing was said, so there is nothing to keep
		}
		if err := c.recorder.checkRoom(); err != nil {
			return err
		}
		var err error
		dir := filepath.Join(c.recorder.cfg.Dir, liveDir)
		if c.out, err = newSink(c.recorder.cfg.Vault, dir, c.name(), c.meta, c.codec); err != nil {
			return err
		}
	}
	if err := c.out.writeFrames(b); err != nil {
		return err
	}
	if !ended {
		return c.flush(now)
	}
	name, err := c.out.finish(filepath.Join(c.recorder.cfg.Dir, c.meta.dir()), cause)
	if err != nil {
		return err
	}
	c.recorder.broken.Store(false)
	c.recorder.finish(name, c.meta)
	return nil
}

func (c *recording) flush(now time.Time) error {
	synced, err := c.out.flush(now)
	if err != nil || !synced {
		return err
	}
	return c.recorder.checkRoom()
}
