package field

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

// Store keeps the record. When an Update returns nil, all of it is on the disk. When it fails, nothing took
// effect, or the store isn't used any more.
type Store interface {
	View(f func(kv.Reader) error) error
	Update(f func(kv.Tx) error) error
}

// Record is a terminal's record. It applies commands one after the other, and each is on the disk before it
// is answered. It is safe for concurrent use.
type Record struct {
	store     Store
	machine   *apply.Machine
	now       func() time.Time
	random    io.Reader
	notBefore int64       // ms UTC; the present time can't be earlier
	watch     *clockWatch // nil: no jumps are allowed for

	mu      sync.Mutex    // for writers; guards the fields below
	hlc     *clock.HLC    // hybrid logical clock: gives each command a later stamp than the one before
	index   uint64        // counts the commands; it takes the place of a Raft log index
	changed chan struct{} // closed and replaced at each change
	// Set when the store fails; then the record accepts and shows nothing.
	broken atomic.Pointer[fusion.Error]
}

// OpenRecord opens the record, which continues where it stopped. A clock that is earlier than notBefore
// (ms UTC) is ignored, because boards without a battery start in 1970.
func OpenRecord(s Store, now func() time.Time, notBefore int64, random io.Reader) (*Record, error) {
	r := &Record{store: s, machine: rulebook.Current, now: now, notBefore: notBefore, random: random, changed: make(chan struct{})}
	lastHLC, err := state.Look(r, (*state.View).LastHLC)
	if err != nil {
		return nil, fmt.Errorf("open record: %w", err)
	}
	r.hlc = clock.New(clock.Stamp(lastHLC))
	return r, nil
}

// View reads one consistent state. Once the store has failed, View fails too: the store may show data that
// never reached the disk, and the terminal must not acknowledge such data to the home site.
func (r *Record) View(f func(*state.View) error) error {
	if b := r.broken.Load(); b != nil {
		return b
	}
	return r.store.View(func(s kv.Reader) error {
		v := rulebook.Current.View(s)
		v.Jumps = r.jumps()
		return f(v)
	})
}

// watchClock makes the record allow for the jumps of its clock. It must be called before any other use.
func (r *Record) watchClock(earlier clock.Jumps, keep func(clock.Jumps)) {
	began := time.Now()
	read := func() (int64, time.Duration) {
		if at := r.now().UnixMilli(); at >= r.notBefore { // without mu, which a write holds until it is synced
			return at, time.Since(began)
		}
		return r.Now().UnixMilli(), time.Since(began)
	}
	r.watch = &clockWatch{read: read, keep: keep, jumps: earlier}
	r.watch.look()
}

func (r *Record) jumps() clock.Jumps {
	if r.watch == nil {
		return nil
	}
	return r.watch.look()
}

// NewID returns a new request ID.
func (r *Record) NewID() (id fusion.ID, err error) {
	if _, err := io.ReadFull(r.random, id[:]); err != nil {
		return id, fmt.Errorf("make an ID: %w", err)
	}
	return id, nil
}

// clock returns the time in ms UTC. While the machine's clock is certainly wrong, it returns the latest known
// time instead. The caller holds mu.
func (r *Record) clock() int64 {
	at := r.now().UnixMilli()
	if at < r.notBefore {
		return max(r.notBefore, r.hlc.Last().Millis())
	}
	return at
}

// Now returns the time that the record uses.
func (r *Record) Now() time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	return time.UnixMilli(r.clock())
}

// Command implements relay.Record.
func (r *Record) Command(t command.Type, id fusion.ID, by string, payload any) (command.Command, error) {
	if id.IsZero() {
		var err error
		if id, err = r.NewID(); err != nil {
			return command.Command{}, err
		}
	}
	r.mu.Lock()
	at := r.clock()
	stamp := r.hlc.Now(at)
	r.mu.Unlock()
	return command.New(t, id, uint64(stamp), at, by, payload)
}

// Propose implements relay.Record. When it returns without an error, the command was applied once per request
// ID, and is on the disk. A refusal is in the Result.
func (r *Record) Propose(ctx context.Context, cmd command.Command) (res state.Result, err error) {
	if err := r.machine.Check(cmd); err != nil {
		return res, err
	}
	if err := ctx.Err(); err != nil {
		return res, err
	}
	cmd.Jumps = state.JumpsFor(cmd, r.jumps())
	r.mu.Lock()
	defer r.mu.Unlock()
	if b := r.broken.Load(); b != nil {
		return res, b
	}
	r.index++
	err = r.store.Update(func(tx kv.Tx) (err error) {
		res, _, err = r.machine.Apply(tx, cmd, r.index)
		return err
	})
	if fusion.FaultOf(err) == fusion.Full {
		return state.Result{}, err // nothing was written, so the caller may try again
	}
	if err != nil {
		b := fusion.E(fusion.Broken, "store_failed", "the terminal's store failed; start it again: %v", err)
		r.broken.Store(b)
		return state.Result{}, b
	}
	close(r.changed)
	r.changed = make(chan struct{})
	return res, nil
}

// Do creates a command and applies it. It returns a refusal as an error.
func (r *Record) Do(ctx context.Context, t command.Type, id fusion.ID, by string, payload any) (fusion.ID, error) {
	cmd, err := r.Command(t, id, by, payload)
	if err != nil {
		return id, err
	}
	res, err := r.Propose(ctx, cmd)
	return cmd.ID, errors.Join(err, res.Err())
}

// Wait implements relay.Record.
func (r *Record) Wait(ctx context.Context, after uint64) error {
	for {
		r.mu.Lock()
		changed := r.changed
		r.mu.Unlock()
		last, err := state.Look(r, (*state.View).LastEvent)
		if err != nil || last > after {
			return err
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
