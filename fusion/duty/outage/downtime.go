package outage

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"strconv"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

const (
	leaderCheck = time.Second
	// noteEvery is how much too early a downtime may begin after a crash.
	noteEvery = 10 * time.Second
	// leastDowntime is longer than an election, which nobody calls an outage.
	leastDowntime = 10 * time.Second
)

// Downtimes records the spans in which no node led the site. Each node notes in a file of its own when the site last
// had a leader, so that a running site writes nothing into its record for this.
type Downtimes struct {
	File string
	// Leader reports whether the site has a leader, and whether that is this node.
	Leader func() (known, here bool)
	Write  func(context.Context, state.Downtime) error
	Now    func() time.Time
	Log    *slog.Logger

	led, noted time.Time // when the site last had a leader, and what the file says
	unwritten  []state.Downtime
}

// Run watches until ctx ends.
func (d *Downtimes) Run(ctx context.Context) {
	d.load(ctx)
	for range jobs.NowAndEvery(ctx, leaderCheck) {
		d.check(ctx)
	}
	d.save(ctx)
}

func (d *Downtimes) load(ctx context.Context) {
	text, err := os.ReadFile(d.File)
	var ms int64
	if err == nil {
		ms, err = strconv.ParseInt(string(text), 10, 64)
	}
	if err == nil {
		d.led = time.UnixMilli(ms)
	} else if !errors.Is(err, fs.ErrNotExist) {
		d.Log.WarnContext(ctx, "how long this server was down is not known", "error", err)
	}
}

// check lets only a new leader report. A node that finds another one leading may just have been away itself.
func (d *Downtimes) check(ctx context.Context) {
	known, here := d.Leader()
	if !known {
		return
	}
	now := d.Now()
	// Sub uses the monotonic clock within a run, so setting the clock makes no downtime.
	if away := now.Sub(d.led); here && !d.led.IsZero() && away >= leastDowntime {
		d.unwritten = append(d.unwritten, state.Downtime{From: state.MillisOf(now.Add(-away)), Until: state.MillisOf(now)})
		d.noted = time.Time{}
	}
	if d.led = now; now.Sub(d.noted).Abs() < noteEvery {
		return
	}
	for len(d.unwritten) > 0 && d.Write(ctx, d.unwritten[0]) == nil {
		d.unwritten = d.unwritten[1:]
	}
	d.save(ctx)
	d.led = d.Now() // a slow write is no downtime
}

func (d *Downtimes) save(ctx context.Context) {
	if d.led.IsZero() {
		return
	}
	d.noted = d.led
	if err := osdir.WriteFile(d.File, strconv.AppendInt(nil, d.led.UnixMilli(), 10)); err != nil {
		d.Log.DebugContext(ctx, "the time of the last leader is not noted", "error", err)
		_ = os.Remove(d.File) // an old note would make a downtime of hours in which the site ran
	}
}
