package sketch

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// Config configures Run. Zero durations take the given defaults.
type Config struct {
	Self fusion.Site
	View func(func(*state.View) error) error
	// Spare returns how many octets an idle thin bearer can carry to a site within a given time. It returns 0
	// if the bearer is too busy for that precedence, or if a better route leads there.
	Spare func(to fusion.Site, p fusion.Precedence, within time.Duration) int64
	// Code encodes a burst, or as much of its beginning as fits into octets. heard is the encoded duration.
	Code func(ctx context.Context, b state.Burst, octets int64) (data []byte, heard time.Duration, err error)
	Send func(context.Context, state.Sketch) error

	Every time.Duration // interval between two checks; default 3 s
	// Grace is how long after a burst's end other sites may take to report that they heard it live; default
	// 10 s.
	Grace time.Duration
	Age   time.Duration // maximum age of a burst; default 30 min
	Air   time.Duration // maximum time for sending a sketch; default 90 s
	Now   func() time.Time
	Log   *slog.Logger
}

const (
	minOctets  = 600 // octets, enough for three seconds
	retryAfter = 10 * time.Minute
)

type unheardBurst struct {
	state.Burst
	to fusion.Site
}

// Run sends sketches until ctx ends, one at a time.
func Run(ctx context.Context, cfg Config) error {
	cfg.Every, cfg.Grace = cmp.Or(cfg.Every, 3*time.Second), cmp.Or(cfg.Grace, 10*time.Second)
	cfg.Age, cfg.Air = cmp.Or(cfg.Age, 30*time.Minute), cmp.Or(cfg.Air, 90*time.Second)
	failed := make(map[fusion.ID]time.Time)
	tick := time.NewTicker(cfg.Every)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		now := cfg.Now()
		maps.DeleteFunc(failed, func(_ fusion.ID, at time.Time) bool { return now.Sub(at) > retryAfter })
		list, err := cfg.unheard(now)
		if err != nil {
			cfg.Log.WarnContext(ctx, "what other sites have not heard cannot be read", "error", err)
			continue
		}
		for _, d := range list {
			if !failed[d.ID].IsZero() {
				continue
			}
			sent, err := cfg.sendSketch(ctx, d)
			if err != nil && ctx.Err() == nil {
				failed[d.ID] = now
				cfg.Log.WarnContext(ctx, "a burst does not go by a thin bearer", "burst", d.ID.String(), "site", d.to, "error", err)
			}
			if sent {
				break // the bearer is busy now
			}
		}
	}
}

func (cfg *Config) sendSketch(ctx context.Context, d unheardBurst) (sent bool, err error) {
	room := cfg.Spare(d.to, d.SketchPrecedence(), cfg.Air)
	if room < minOctets {
		return false, nil
	}
	data, heard, err := cfg.Code(ctx, d.Burst, room)
	if err != nil {
		return false, err
	}
	return true, cfg.Send(ctx, state.Sketch{Burst: d.ID, Site: d.to, Heard: heard.Milliseconds(), Data: data})
}

// unheard returns the bursts of this site that other sites didn't hear live and that weren't sketched yet.
// The most urgent come first, then the oldest.
func (cfg *Config) unheard(now time.Time) (list []unheardBurst, err error) {
	err = cfg.View(func(v *state.View) error {
		bursts, err := state.Collect(v.AllBursts(state.BurstFilter{From: state.MillisOf(now.Add(-cfg.Age))}))
		if err != nil {
			return err
		}
		for _, b := range bursts {
			end := time.UnixMilli(int64(b.Start) + b.Duration)
			// A Late burst is a recording that came from another site.
			if b.Late || b.Talker.Site() != cfg.Self || now.Sub(end) < cfg.Grace {
				continue
			}
			// A carriage says how far the burst got with one site. Arrived: the site only knows of it.
			carried, err := v.Carriages(b.ID)
			if err != nil {
				return err
			}
			for _, c := range carried {
				if !c.Sketched && (c.State == state.Waiting || c.State == state.Arrived) {
					list = append(list, unheardBurst{b, c.Site})
				}
			}
		}
		return nil
	})
	slices.SortStableFunc(list, func(a, b unheardBurst) int {
		return cmp.Or(cmp.Compare(a.SketchPrecedence(), b.SketchPrecedence()), cmp.Compare(a.Start, b.Start))
	})
	return list, err
}
