package video

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
)

// Deps are what the switch needs. Nil fields get the system's own.
type Deps struct {
	Log *slog.Logger
	Now func() time.Time
}

// MaxSources is how many sources a switch can have.
const MaxSources = 20_000

// Switch knows the sources of a node and passes their pictures to viewers. Its methods may be called from any
// goroutine.
type Switch struct {
	added chan struct{} // wakes Run at the first source
	deps  Deps
	stats counters

	endings endings

	mu       sync.Mutex
	sources  map[fusion.ID]*Source
	watchers jobs.Watchers[func()]
}

type counters struct{ packets, dropped, sent, resent, kept, keys atomic.Uint64 }

// Stats are totals since the switch was made, and current numbers.
type Stats struct {
	Packets uint64 // pushed by sources
	Dropped uint64 // unusable, or without viewers
	Sent    uint64 // to viewers
	Again   uint64 // repeated because a viewer had lost them
	Kept    uint64 // key frames shown from memory
	Keys    uint64 // requested key frames
	Sources int
	Views   int
}

// New makes a switch. It needs Run, or regular calls of Tick.
func New(deps Deps) *Switch {
	deps.Log = cmp.Or(deps.Log, slog.New(slog.DiscardHandler))
	if deps.Now == nil {
		deps.Now = time.Now
	}
	return &Switch{deps: deps, sources: make(map[fusion.ID]*Source), added: make(chan struct{}, 1),
		endings: endings{byID: make(map[fusion.ID]ending)}}
}

// Beat is how often Run calls Tick.
const Beat = 250 * time.Millisecond

// Run calls Tick regularly until ctx ends.
func (sw *Switch) Run(ctx context.Context) error {
	for range jobs.WhileBusy(ctx, Beat, sw.added, sw.hasSources) {
		sw.Tick()
	}
	return nil
}

func (sw *Switch) hasSources() bool {
	sw.mu.Lock()
	defer sw.mu.Unlock()
	return len(sw.sources) > 0
}

// Tick does what is due now: steps up, stills, and stopping sources without viewers.
func (sw *Switch) Tick() {
	now := sw.deps.Now()
	for _, s := range sw.all() {
		s.tick(now)
	}
	sw.expireEndings(now)
}

func (sw *Switch) all() []*Source {
	sw.mu.Lock()
	defer sw.mu.Unlock()
	return slices.Collect(maps.Values(sw.sources))
}

// Add makes a source known. It fails if the ID is taken or there are too many sources. A Borrowed source,
// whose pictures come from another switch, is replaced by a real one, since a camera may connect to another
// node of its site.
func (sw *Switch) Add(info Info, origin Origin) (*Source, error) {
	if info.ID.IsZero() {
		return nil, fusion.E(fusion.BadRequest, "source_without_id", "")
	}
	if _, borrowed := origin.(Borrowed); !borrowed {
		if old := sw.find(info.ID); old != nil {
			if _, borrowed := old.origin.(Borrowed); borrowed {
				old.Remove()
			}
		}
	}
	s := &Source{videoSwitch: sw, id: info.ID, origin: origin, stats: &sw.stats, info: info}
	_, s.alwaysOn = origin.(Brought) // a Brought origin sends even without viewers
	s.passing.Store(info.Passing)
	sw.mu.Lock()
	_, taken := sw.sources[info.ID]
	full := len(sw.sources) >= MaxSources
	if !taken && !full {
		sw.sources[info.ID] = s
	}
	if len(sw.sources) == 1 {
		jobs.Poke(sw.added)
	}
	sw.mu.Unlock()
	switch {
	case taken:
		return nil, fusion.E(fusion.Conflict, "source_taken", "a source with this ID is there already")
	case full:
		return nil, fusion.E(fusion.Full, "too_many_sources", "a node knows %d sources at the most", MaxSources)
	}
	sw.changed()
	return s, nil
}

func (sw *Switch) forget(s *Source) {
	sw.mu.Lock()
	defer sw.mu.Unlock()
	if sw.sources[s.id] == s {
		delete(sw.sources, s.id)
	}
}

// Subscribe calls f when a source was added, removed or described anew. f must not block or call the switch.
func (sw *Switch) Subscribe(f func()) (cancel func()) {
	return sw.watchers.Add(&sw.mu, f)
}

func (sw *Switch) changed() {
	sw.mu.Lock()
	defer sw.mu.Unlock()
	for f := range sw.watchers.All {
		f()
	}
}

// Source returns a source, or nil if there is none.
func (sw *Switch) Source(id fusion.ID) *Source {
	if s := sw.find(id); s != nil && !s.passing.Load() {
		return s
	}
	return nil
}

// Holds reports whether a source is still in the switch.
func (sw *Switch) Holds(s *Source) bool { return s != nil && sw.find(s.id) == s }

func (sw *Switch) find(id fusion.ID) *Source {
	sw.mu.Lock()
	defer sw.mu.Unlock()
	return sw.sources[id]
}

// Origin returns a source's Origin, which may also be a Steerer or an Archive, or nil if there is no such
// source.
func (sw *Switch) Origin(id fusion.ID) Origin {
	if s := sw.Source(id); s != nil {
		return s.origin
	}
	return nil
}

// All describes the sources in no order, also those that only pass.
func (sw *Switch) All() (list []Info) {
	for _, s := range sw.all() {
		list = append(list, s.Info())
	}
	return list
}

// List describes the sources, sorted by folder and name.
func (sw *Switch) List() []Info {
	list := slices.DeleteFunc(sw.All(), func(i Info) bool { return i.Passing })
	slices.SortFunc(list, func(a, b Info) int {
		return cmp.Or(cmp.Compare(a.Folder, b.Folder), cmp.Compare(a.Name, b.Name), slices.Compare(a.ID[:], b.ID[:]))
	})
	return list
}

// Watch shows a source to a sink, at first without a limit and with its largest layer (size of picture).
func (sw *Switch) Watch(id fusion.ID, sink Sink) (*View, error) {
	return sw.WatchUpTo(id, sink, MaxLayers-1)
}

// WatchUpTo does the same for a viewer that wants no layer above maxLayer: see View.Most.
func (sw *Switch) WatchUpTo(id fusion.ID, sink Sink, maxLayer uint8) (*View, error) {
	return sw.WatchWithin(id, sink, Unlimited, maxLayer)
}

// WatchWithin does the same with a limit from the beginning, in bit/s: see View.Limit.
func (sw *Switch) WatchWithin(id fusion.ID, sink Sink, bps uint64, maxLayer uint8) (*View, error) {
	return sw.addView(id, &View{sink: sink, limit: bps, maxLayer: maxLayer})
}

// WatchLayer shows a single layer to a sink that has viewers of its own, such as another node's switch. The
// layer isn't adapted to the link; with a limit of 0 it is paused. maxLayer is the largest layer that those
// viewers want. It is passed on if the source itself is borrowed.
func (sw *Switch) WatchLayer(id fusion.ID, sink Sink, layer uint8, bps uint64, maxLayer uint8) (*View, error) {
	// fixedLayer counts from 1, since 0 means none.
	return sw.addView(id, &View{sink: sink, limit: bps, maxLayer: maxLayer, fixedLayer: layer + 1})
}

func (sw *Switch) addView(id fusion.ID, v *View) (*View, error) {
	s := sw.find(id)
	if s == nil {
		return nil, fusion.E(fusion.NotFound, "source_unknown", "")
	}
	v.source = s
	v.outlet = v.sink.Outlet()
	v.needsKey = true
	v.watchingSince = s.now()
	info := s.Info()
	if !v.accepts(info.Codec) {
		if o, can := s.origin.(Versatile); can && o.Recode() { // the source switches to a codec that all can show
			return nil, fusion.E(fusion.Busy, "codec_changed", "it is coded anew for this viewer: ask again")
		}
		return nil, fusion.E(fusion.BadRequest, codecNotTaken, "the viewer cannot show %s", info.Codec)
	}
	var ok bool
	if v.handle, ok = v.sink.Begin(info); !ok {
		return nil, fusion.E(fusion.Busy, "viewer_full", "the viewer has no room for one more")
	}
	if err := s.watch(v); err != nil {
		v.sink.End(v.handle, "offline")
		return nil, err
	}
	return v, nil
}

// Stats returns the counters.
func (sw *Switch) Stats() Stats {
	c := &sw.stats
	st := Stats{Packets: c.packets.Load(), Dropped: c.dropped.Load(), Sent: c.sent.Load(), Again: c.resent.Load(),
		Kept: c.kept.Load(), Keys: c.keys.Load()}
	for _, s := range sw.all() {
		s.mu.Lock()
		st.Views += len(s.views)
		s.mu.Unlock()
		st.Sources++
	}
	return st
}
