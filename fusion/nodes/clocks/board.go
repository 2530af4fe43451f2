package clocks

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

const (
	// Tolerance is how far two clocks may differ and still agree.
	Tolerance = time.Minute
	// MaxReadings limits the clocks that a board keeps.
	MaxReadings = 600

	nodeFresh  = 15 * time.Second // how long a node's reading counts in a verdict
	otherFresh = 25 * time.Minute // the same for sites and Beidou
	keptFor    = 72 * time.Hour   // for Times, since a warning outlasts the link that brought it
	maxMillis  = 1 << 42          // the year 2109; differences of such times fit a time.Duration
)

// Source names a clock. Exactly one field is set.
type Source struct {
	Node   string      `cbor:"1,keyasint,omitempty"`
	Site   fusion.Site `cbor:"2,keyasint,omitempty"`
	Beidou bool        `cbor:"3,keyasint,omitempty"`
}

// Reading is what a node or a site says about its clock.
type Reading struct {
	Time    int64 `cbor:"1,keyasint"`           // ms UTC
	Stepped int64 `cbor:"2,keyasint,omitempty"` // ms by which it was set since it agreed with all others
	// Outvoted says that Beidou, or most of the site's neighbours, have another time.
	Outvoted bool `cbor:"3,keyasint,omitempty"`
	Beidou   bool `cbor:"4,keyasint,omitempty"` // Beidou confirms it
	Follows  bool `cbor:"5,keyasint,omitempty"` // it is set by the parent site's, so it proves nothing
}

// Report passes a reading on to another node of the site.
type Report struct {
	Source  Source  `cbor:"1,keyasint"`
	Reading Reading `cbor:"2,keyasint"`
	// Above is set instead of the other fields, for the clocks of a site above.
	Above *SiteTimes `cbor:"3,keyasint,omitempty"`
}

// Config configures a Board.
type Config struct {
	Node    string
	Follows bool // the clock is set by the parent site's
	// Rank is positive for a site above this one, negative for one below, and else 0.
	Rank   func(fusion.Site) int
	Wall   func() time.Time
	Uptime func() time.Duration // monotonic
}

// Board keeps the latest reading of each clock. Readings run on with the monotonic clock, so they stay true when
// ours is set. It is safe for concurrent use.
type Board struct {
	cfg Config

	mu       sync.Mutex
	readings map[Source]heard
	above    map[fusion.Site]heardAbove
	files    map[fusion.Site]heard // the date of the latest courier file
	agreed   int64                 // wall clock less uptime, in ms, when all clocks last agreed
}

type heard struct {
	Reading
	at       time.Duration // uptime
	reported bool          // by another node
}

// NewBoard returns an empty board.
func NewBoard(cfg Config) *Board {
	return &Board{cfg: cfg, readings: make(map[Source]heard), above: make(map[fusion.Site]heardAbove),
		files: make(map[fusion.Site]heard), agreed: cfg.Wall().Add(-cfg.Uptime()).UnixMilli()}
}

// Hear notes what a clock shows now.
func (b *Board) Hear(from Source, r Reading) { b.note(from, heard{Reading: r}) }

// HearReports notes the clocks that another node has read.
func (b *Board) HearReports(reports []Report) {
	for _, r := range reports {
		if r.Above != nil {
			b.noteAbove(*r.Above, true)
			continue
		}
		b.note(r.Source, heard{Reading: r.Reading, reported: true})
	}
}

func (b *Board) note(from Source, h heard) {
	h.Time, h.Stepped = min(max(h.Time, 0), maxMillis), min(max(h.Stepped, -maxMillis), maxMillis)
	h.at = b.cfg.Uptime()
	b.mu.Lock()
	defer b.mu.Unlock()
	old, known := b.readings[from]
	hasOwn := known && !old.reported && old.fresh(from, h.at)
	if (h.reported && hasOwn) || (!known && len(b.readings) >= MaxReadings) || from.Node == b.cfg.Node {
		return
	}
	b.readings[from] = h
}

// Lose says that the link to a site has ended. Its clock may be set meanwhile, so it is no longer judged.
func (b *Board) Lose(site fusion.Site) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if h, known := b.readings[Source{Site: site}]; known {
		h.reported = true // such a reading soon gets stale, and another node's replaces it
		b.readings[Source{Site: site}] = h
	}
}

func (h heard) fresh(from Source, uptime time.Duration) bool {
	if from.Node != "" || h.reported {
		return uptime-h.at < nodeFresh
	}
	return uptime-h.at < otherFresh
}

// witness is a clock as it runs now.
type witness struct {
	Source
	reading         Reading
	ahead           time.Duration // of ours
	fresh, reported bool
}

// witnesses returns our own clock, and the others in a fixed order.
func (b *Board) witnesses() (own witness, others []witness) {
	b.mu.Lock()
	defer b.mu.Unlock()
	wall, uptime := b.cfg.Wall().UnixMilli(), b.cfg.Uptime()
	compared, agree := false, true
	for from, h := range b.readings {
		if uptime-h.at > keptFor {
			delete(b.readings, from)
			continue
		}
		h.Time += (uptime - h.at).Milliseconds()
		w := witness{from, h.Reading, millis(h.Time - wall), h.fresh(from, uptime), h.reported}
		others = append(others, w)
		if w.fresh {
			compared, agree = true, agree && near(w.ahead, 0)
		}
	}
	slices.SortFunc(others, func(x, y witness) int {
		return cmp.Or(cmp.Compare(x.Node, y.Node), cmp.Compare(x.Site, y.Site))
	})
	origin := wall - uptime.Milliseconds()
	if compared && agree {
		b.agreed = origin
	}
	return witness{Source: Source{Node: b.cfg.Node}, reading: Reading{Time: wall, Stepped: origin - b.agreed}}, others
}

// Reports returns, for the other nodes, our clock and those of sites and of Beidou that this node has read.
func (b *Board) Reports() []Report {
	own, others := b.witnesses()
	list := []Report{{Source: own.Source, Reading: own.reading}}
	for _, w := range others {
		if w.fresh && !w.reported {
			list = append(list, Report{Source: w.Source, Reading: w.reading})
		}
	}
	for _, s := range b.listAbove(false) {
		list = append(list, Report{Above: &s})
	}
	return list
}

// Times returns what the other nodes' clocks, Beidou and the sites above show now, also if their links are gone.
func (b *Board) Times() (list []time.Time) {
	_, others := b.witnesses()
	for _, w := range others {
		if w.Site == 0 || b.cfg.Rank(w.Site) > 0 {
			list = append(list, time.UnixMilli(w.reading.Time))
		}
	}
	return list
}

func millis(n int64) time.Duration { return time.Duration(n) * time.Millisecond }

func near(a, b time.Duration) bool { return (a - b).Abs() <= Tolerance }
