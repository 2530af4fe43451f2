package provisional

import (
	"sync"

	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

// Record is a provisional record. Any number of goroutines may read it while one applies commands.
type Record struct {
	machine *apply.Machine
	base    *store.Reading

	mu      sync.Mutex
	writes  *writes // never changed: a command makes a copy, which shares nearly all memory
	size    int
	changed chan struct{}
	readers int
	closed  bool
}

// Begin makes a provisional record from a snapshot of the state, which it then owns.
func Begin(machine *apply.Machine, base *store.Reading, random uint32) (*Record, error) {
	r := &Record{machine: machine, base: base, writes: new(writes), changed: make(chan struct{})}
	if err := r.update(func(l *layer) error { return apply.BeginProvisional(l, random) }); err != nil {
		base.Close()
		return nil, err
	}
	return r, nil
}

// Apply applies a command. If that changes anything, it first calls keep, whose failure undoes it. A refused command
// leaves no trace.
func (r *Record) Apply(cmd command.Command, keep func() error) (res state.Result, err error) {
	err = r.update(func(l *layer) error {
		const noIndex = 0
		if res, _, err = r.machine.Apply(l, cmd, noIndex); err != nil || l.written == 0 || res.Err() != nil {
			l.written = 0
			return err
		}
		return keep()
	})
	return res, err
}

func (r *Record) update(change func(*layer) error) error {
	r.mu.Lock()
	l := &layer{writes: r.writes.Copy()}
	r.mu.Unlock()
	err := r.base.View(func(tx *store.Tx) error {
		l.base = tx
		return change(l)
	})
	if err != nil || l.written == 0 {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.writes, r.size = l.writes, r.size+l.written
	close(r.changed)
	r.changed = make(chan struct{})
	return nil
}

// View answers queries from one consistent state. It doesn't call f if the record is closed.
func (r *Record) View(f func(*state.View) error) (open bool, _ error) {
	r.mu.Lock()
	w, open := r.writes, !r.closed
	if open {
		r.readers++
	}
	r.mu.Unlock()
	if !open {
		return false, nil
	}
	defer r.release()
	return true, r.base.View(func(tx *store.Tx) error {
		return f(rulebook.Current.View(&layer{base: tx, writes: w}))
	})
}

func (r *Record) release() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.readers--; r.readers == 0 && r.closed {
		r.base.Close()
	}
}

// Changed returns a channel that is closed at the next change, and when the record is closed.
func (r *Record) Changed() <-chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.changed
}

// Size returns how many octets the commands have written. The record needs no more memory than that.
func (r *Record) Size() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.size
}

// Close ends the record. Queries that have begun go on.
func (r *Record) Close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.closed = true
	close(r.changed)
	if r.readers == 0 {
		r.base.Close()
	}
}
