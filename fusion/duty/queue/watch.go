package queue

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/matter"
)

// checkEvery is how often the leader looks at the queue.
const checkEvery = 2 * time.Second

// Times say how long things wait at the desk.
type Times struct {
	Plea   time.Duration // a plea, a need for support, an emergency call or casualties, until the telephones ring
	Unread time.Duration // any other text or a missed call, likewise
	SOS    time.Duration // an SOS, likewise
	Parent time.Duration // an SOS, until the site above is asked
}

// Record is the site's record. cluster.Node implements it.
type Record interface {
	state.Record
	InCharge() bool
	Write(ctx context.Context, t command.Type, id fusion.ID, payload any) error
}

// Watch raises and ends carriers, and sounds the quiet copies of sites that have fallen silent.
type Watch struct {
	record Record
	times  Times
	links  func() (map[fusion.Site]Link, error)
	calls  func() []state.CallRecord
	seen   map[fusion.ID]state.Millis // when this node first saw each part or copy that waits
}

// NewWatch makes a Watch. links returns how the neighbours are reached, and calls the unanswered emergency calls.
func NewWatch(r Record, t Times, links func() (map[fusion.Site]Link, error), calls func() []state.CallRecord) *Watch {
	return &Watch{record: r, times: t, links: links, calls: calls}
}

// Run checks the queue until ctx ends.
func (w *Watch) Run(ctx context.Context, log *slog.Logger) {
	for now := range jobs.Every(ctx, checkEvery) {
		if err := w.Check(ctx, now); err != nil && ctx.Err() == nil {
			log.ErrorContext(ctx, "what waits at the desk is not escalated yet", "error", err)
		}
	}
}

// Check does all that is due, if this node is in charge. One failure doesn't keep the rest from being done.
func (w *Watch) Check(ctx context.Context, now time.Time) error {
	if !w.record.InCharge() {
		return nil
	}
	x := round{times: w.times, now: state.MillisOf(now), seenBefore: w.seen, seen: map[fusion.ID]state.Millis{}}
	x.calls = w.calls()
	if err := w.record.View(x.read); err != nil || x.reader == nil {
		return err
	}
	err := x.wakeCopies(w.links)
	if x.reader.began != 0 { // until then old parts can't be told from new ones
		x.carry()
		x.endCarriers()
	}
	x.tidy()
	w.seen = x.seen
	for _, s := range x.steps {
		err = errors.Join(err, w.record.Write(ctx, s.command, s.id, s.payload))
	}
	return err
}

// round decides what one check writes.
type round struct {
	times            Times
	now              state.Millis
	upgraded         bool
	calls            []state.CallRecord
	reader           *reader
	parts            []QueuePart // of all open matters, and the emergency calls that wait
	open             []state.Alert
	carried          map[fusion.ID]fusion.ID // the carrier of each mark
	copies           []state.QuietCopy
	seenBefore, seen map[fusion.ID]state.Millis
	steps            []step
}

type step struct {
	command command.Type
	payload any
	id      fusion.ID // zero: any
}

func (x *round) read(v *state.View) (err error) {
	if x.upgraded, err = v.Upgraded(); err != nil {
		return err
	}
	if x.reader, err = newReader(v, Live{Now: x.now}); err != nil {
		return err
	}
	for _, m := range matter.Open(x.reader.source) {
		x.parts = append(x.parts, x.reader.partsOf(m)...)
	}
	for _, c := range x.calls {
		x.parts = append(x.parts, x.reader.emergencyCall(c))
	}
	var errs [3]error
	x.open, errs[0] = v.OpenAlerts()
	x.carried, errs[1] = v.CarriedParts()
	x.copies, errs[2] = v.QuietCopies()
	return cmp.Or(x.reader.source.Failed(), cmp.Or(errs[:]...))
}

func (x *round) write(t command.Type, payload any) {
	x.steps = append(x.steps, step{command: t, payload: payload})
}

// age returns how long something has waited. If a clock that was ahead has dated it, it counts from when we saw it.
func (x *round) age(id fusion.ID, since state.Millis) time.Duration {
	x.seen[id] = min(cmp.Or(x.seenBefore[id], x.now), x.now)
	return time.Duration(x.now-min(since, x.seen[id])) * time.Millisecond
}

// tidy deletes the marks of the parts that no longer wait.
func (x *round) tidy() {
	stale := maps.Clone(x.carried)
	for _, p := range x.parts {
		delete(stale, p.mark)
	}
	if marks := slices.Collect(maps.Keys(stale)); len(marks) > 0 || x.reader.began == 0 {
		x.write(command.CarriedTidy, state.CarriedTidying{Parts: marks[:min(len(marks), state.MaxCarriedParts)]})
	}
}
