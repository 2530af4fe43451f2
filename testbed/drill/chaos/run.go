package chaos

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/check/linear"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// Config configures a run.
type Config struct {
	Seed uint64
	Plan *Plan
	Last time.Duration // no fault begins later
	Say  func(format string, args ...any)
}

// Result is the result of a run.
type Result struct {
	Faults   map[Kind]int
	Messages int // acknowledged
	Edits    int // done or refused
	Receipts int
	Grants   int
	Apart    int // grants that were counted separately
	Worst    time.Duration
	Lost     []string // acknowledged messages that a node doesn't have
	Twice    []string // messages that a node has more than once
	Order    error    // the check of the order of messages
	Swaps    error
	Pushes   error
	Floor    error
	Doubles  []linear.Double // cases in which two clients had the floor of one group
}

// check is the time limit of porcupine for one history.
const check = time.Minute

// gathering is how long the nodes may take to agree again after a fault.
const gathering = 40 * time.Second

// run is the state of a run.
type run struct {
	c    Config
	s    *site.Site
	unit fusion.Number // the sender and recipient of all messages

	log    linear.Log
	groups linear.Register
	signs  linear.Ratchet
	floor  linear.Lock
	harm   harm

	acked  *delivery.Ledger
	ripe   chan fusion.ID // acknowledged messages that are to be signed
	apart  atomic.Int64
	grants atomic.Int64
}

// Run lets clients use a site during faults until the time is over, and then checks what happened.
func Run(ctx context.Context, s *site.Site, c Config) (Result, error) {
	r := &run{c: c, s: s, acked: delivery.New(), log: linear.NewLog(), groups: linear.NewRegister(), signs: linear.NewRatchet(), floor: linear.NewLock(), ripe: make(chan fusion.ID, 64)}
	r.harm = harm{now: map[int]bool{}, last: map[int]time.Time{}}
	var me struct {
		Unit state.Unit `json:"unit"`
	}
	if err := s.Nodes[0].Admin().Call(ctx, "GET", "/me", nil, &me); err != nil {
		return Result{}, fmt.Errorf("chaos: %w", err)
	}
	r.unit = me.Unit.Number
	out := Result{Faults: map[Kind]int{}}
	working, stop := context.WithCancel(ctx)
	defer stop()
	var clients sync.WaitGroup
	r.employ(working, &clients)
	err := r.faults(ctx, &out)
	if err == nil {
		err = delivery.Pause(ctx, time.Second) // for the last answers
	}
	stop()
	clients.Wait()
	if err != nil {
		return out, err
	}
	return out, r.judge(ctx, &out)
}

// faults causes one fault after the other.
func (r *run) faults(ctx context.Context, out *Result) error {
	begun := time.Now()
	for end := begun.Add(r.c.Last); ; {
		f := r.c.Plan.Next()
		if err := delivery.Pause(ctx, f.After); err != nil {
			return err
		}
		if time.Now().After(end) {
			return nil
		}
		r.c.Say("%v (%.1f s)", f, time.Since(begun).Seconds())
		out.Faults[f.Kind]++
		lift := r.harm.begin(f)
		err := f.Do(ctx, r.s)
		healed := time.Now()
		if err == nil {
			gather, cancel := context.WithTimeout(ctx, gathering)
			err = r.s.Even(gather, 64)
			cancel()
		}
		lift()
		if err != nil {
			return fmt.Errorf("chaos: %v: %w", f, err)
		}
		out.Worst = max(out.Worst, time.Since(healed))
	}
}

// judge compares the clients' answers with each other and with the data on the nodes.
func (r *run) judge(ctx context.Context, out *Result) error {
	drained, cancel := context.WithTimeout(ctx, gathering)
	defer cancel()
	if err := r.s.Await(drained, "what nodes have held to be in the record", r.s.Drained); err != nil {
		return err
	}
	if err := r.s.Even(ctx, 0); err != nil {
		return err
	}
	out.Messages, out.Edits, out.Receipts = r.acked.Count(delivery.Message), r.groups.Len(), r.signs.Len()
	out.Grants, out.Apart = int(r.grants.Load()), int(r.apart.Load())
	for _, n := range r.s.Nodes {
		found, err := r.acked.Audit(ctx, n.Admin(), delivery.Scope{})
		if err != nil {
			return fmt.Errorf("chaos: %s: %w", n.ID, err)
		}
		for _, x := range found.Twice {
			out.Twice = append(out.Twice, n.ID+": "+x)
		}
		for _, x := range found.Lost {
			out.Lost = append(out.Lost, n.ID+": "+x.ID+" "+x.Why)
		}
	}
	out.Doubles = r.floor.Doubles()
	out.Order, out.Swaps, out.Pushes, out.Floor = r.log.Check(check), r.groups.Check(check), r.signs.Check(check), r.floor.Check(check)
	return nil
}

// Err joins the errors that were found.
func (r Result) Err() error {
	err := errors.Join(r.Order, r.Swaps, r.Pushes, r.Floor)
	if len(r.Lost) > 0 {
		err = errors.Join(err, fmt.Errorf("chaos: %d acknowledged and lost: %.300q", len(r.Lost), r.Lost))
	}
	if len(r.Twice) > 0 {
		err = errors.Join(err, fmt.Errorf("chaos: %d applied twice: %.300q", len(r.Twice), r.Twice))
	}
	return err
}

// harm records which nodes have a fault, or just had one.
type harm struct {
	mu   sync.Mutex
	now  map[int]bool
	last map[int]time.Time // when a node's last fault ended
}

// aftermath is how long after a fault a node's grants are still counted separately. It may have been the
// arbiter before, or isolated, and may not have noticed the change yet.
const aftermath = 3 * time.Second

func (h *harm) begin(f Fault) (lift func()) {
	which := []int{f.Node}
	if f.Kind == Cut {
		which = append(which, f.Other)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, n := range which {
		h.now[n] = true
	}
	return func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		for _, n := range which {
			h.now[n] = false
			h.last[n] = time.Now()
		}
	}
}

// since reports whether a node had a fault at any time since then.
func (h *harm) since(n int, then time.Time) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.now[n] || h.last[n].Add(aftermath).After(then)
}

// refused reports whether the server refused a request for a reason. A repetition wouldn't help.
func refused(err error, reason string) bool {
	var refusal *peer.Refusal
	return errors.As(err, &refusal) && refusal.Reason == reason
}
