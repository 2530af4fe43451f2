package presence

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
)

const (
	recordEvery = 20 * time.Second
	// reconnectGrace is how long clients may take to reconnect after a restart. Until then nobody counts as
	// offline.
	reconnectGrace = 2 * time.Minute
)

// LastSeenDeps are what a LastSeen needs.
type LastSeenDeps struct {
	Known  func() []Entry                               // the present state: Board.Known
	Kept   func() ([]state.Seen, error)                 // reads the record
	Record func(context.Context, state.UnitsSeen) error // writes to the record
	Leads  func() bool
	Before state.Millis // when the record was last written before this node started
	Now    func() time.Time
	Log    *slog.Logger
}

// LastSeen records when each unit was last online (最后在线), so that this survives a restart. Arrivals are recorded
// too: after a power cut, those who were online count as last seen at the last write. Its Run must run once.
type LastSeen struct {
	deps         LastSeenDeps
	recorded     map[fusion.Number]state.Seen // the content of the record; nil while another node leads
	leadingSince time.Time                    // since when this node leads
}

// NewLastSeen makes a LastSeen.
func NewLastSeen(d LastSeenDeps) *LastSeen { return &LastSeen{deps: d} }

// Run keeps the record up to date until ctx ends.
func (k *LastSeen) Run(ctx context.Context) error {
	for range jobs.Every(ctx, recordEvery) {
		if err := k.step(ctx); err != nil {
			k.deps.Log.DebugContext(ctx, "when units were last there is written later", "error", err)
		}
	}
	return nil
}

func (k *LastSeen) step(ctx context.Context) error {
	if !k.deps.Leads() {
		k.recorded = nil
		return nil
	}
	if k.recorded == nil {
		if err := k.load(); err != nil {
			return err
		}
	}
	for batch := range slices.Chunk(k.changes(), state.MaxSeen) {
		writeCtx, cancel := context.WithTimeout(ctx, recordEvery)
		err := k.deps.Record(writeCtx, state.UnitsSeen{Units: batch})
		cancel()
		if err != nil {
			return err
		}
		for _, s := range batch {
			k.recorded[s.Unit] = s
		}
	}
	return nil
}

func (k *LastSeen) load() error {
	list, err := k.deps.Kept()
	if err != nil {
		return err
	}
	k.recorded, k.leadingSince = make(map[fusion.Number]state.Seen, len(list)), k.deps.Now()
	for _, s := range list {
		k.recorded[s.Unit] = s
	}
	return nil
}

// changes returns what isn't recorded yet.
func (k *LastSeen) changes() (out []state.Seen) {
	known := make(map[fusion.Number]bool)
	for _, e := range k.deps.Known() {
		known[e.Unit] = true
		s := state.Seen{Unit: e.Unit, Via: e.Via, At: state.Millis(e.Since.UnixMilli()), Here: e.Online}
		old := k.recorded[e.Unit]
		s.AppHere = slices.Contains(e.Ways, Mumble)
		if s.AppLeft = old.AppLeft; old.AppHere && !s.AppHere {
			s.AppLeft = state.MillisOf(k.deps.Now())
		}
		if changed(old, s) || s.AppHere != old.AppHere {
			out = append(out, s)
		}
	}
	if k.deps.Now().Sub(k.leadingSince) < reconnectGrace {
		return out
	}
	for n, s := range k.recorded {
		if s.Here && !known[n] {
			s.Here, s.At = false, max(s.At, k.deps.Before)
			if s.AppHere {
				s.AppHere, s.AppLeft = false, s.At
			}
			out = append(out, s)
		}
	}
	return out
}

// changed reports whether a unit has come online, gone offline, or changed its way of being online.
func changed(old, current state.Seen) bool {
	if current.Here {
		return !old.Here || old.Via != current.Via
	}
	return old.Here || current.At > old.At
}
