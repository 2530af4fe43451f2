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
	Apart    int             // grants that weren't checked, because their node had a fault
	Worst    time.Duration   // the longest time until the nodes agreed again after a fault
	Lost     []string        // acknowledged messages that a node doesn't have
	Twice    []string        // messages that a node has more than once
	Order    error           // the check of the order of messages
	Swaps    error           // the check of the edits of groups
	Pushes   error           // the check of the receipts
	Floor    error           // the check of the floor
	Doubles  []linear.Double // cases in which two clients had the floor of one group
}

// checkTimeout is the time limit for checking that one history of requests and answers is linearizable.
const checkTimeout = time.Minute

// convergeTimeout is how long the nodes may take to agree again after a fault.
const convergeTimeout = 40 * time.Second

// By how many applied log entries the nodes may differ when site.Site.Even waits for them to agree.
const (
	lagUnderLoad = 64
	noLag        = 0
)

// run is the state of a run.
type run struct {
	cfg  Config
	site *site.Site
	unit fusion.Number // the sender and recipient of all messages

	// The histories of the clients' requests and answers; log is that of the messages.
	log      linear.Log
	groups   linear.Register
	receipts linear.Ratchet
	floor    linear.Lock

	faulty        faultyNodes
	acked         *delivery.Ledger
	toSign        chan fusion.ID // acknowledged messages that are to be signed
	suspectGrants atomic.Int64
	grants        atomic.Int64
}

// Run lets clients use a site during faults until the time is over, and then checks what happened.
func Run(ctx context.Context, s *site.Site, c Config) (Result, error) {
	r := &run{cfg: c, site: s, acked: delivery.New(), log: linear.NewLog(), groups: linear.NewRegister(),
		receipts: linear.NewRatchet(), floor: linear.NewLock(), toSign: make(chan fusion.ID, 64)}
	r.faulty = faultyNodes{active: map[int]bool{}, endedAt: map[int]time.Time{}}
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
	r.startClients(working, &clients)
	err := r.injectFaults(ctx, &out)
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

// injectFaults causes one fault after the other.
func (r *run) injectFaults(ctx context.Context, out *Result) error {
	begun := time.Now()
	for end := begun.Add(r.cfg.Last); ; {
		f := r.cfg.Plan.Next()
		if err := delivery.Pause(ctx, f.After); err != nil {
			return err
		}
		if time.Now().After(end) {
			return nil
		}
		r.cfg.Say("%v (%.1f s)", f, time.Since(begun).Seconds())
		out.Faults[f.Kind]++
		endFault := r.faulty.begin(f)
		err := f.Do(ctx, r.site)
		healed := time.Now()
		if err == nil {
			convergeCtx, cancel := context.WithTimeout(ctx, convergeTimeout)
			err = r.site.Even(convergeCtx, lagUnderLoad)
			cancel()
		}
		endFault()
		if err != nil {
			return fmt.Errorf("chaos: %v: %w", f, err)
		}
		out.Worst = max(out.Worst, time.Since(healed))
	}
}

// judge compares the clients' answers with each other and with the data on the nodes.
func (r *run) judge(ctx context.Context, out *Result) error {
	drained, cancel := context.WithTimeout(ctx, convergeTimeout)
	defer cancel()
	if err := r.site.Await(drained, "what nodes have held to be in the record", r.site.Drained); err != nil {
		return err
	}
	if err := r.site.Even(ctx, noLag); err != nil {
		return err
	}
	out.Messages, out.Edits, out.Receipts = r.acked.Count(delivery.Message), r.groups.Len(), r.receipts.Len()
	out.Grants, out.Apart = int(r.grants.Load()), int(r.suspectGrants.Load())
	for _, n := range r.site.Nodes {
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
	out.Order = r.log.Check(checkTimeout)
	out.Swaps = r.groups.Check(checkTimeout)
	out.Pushes = r.receipts.Check(checkTimeout)
	out.Floor = r.floor.Check(checkTimeout)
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

// faultyNodes records which nodes have a fault, or just had one.
type faultyNodes struct {
	mu      sync.Mutex
	active  map[int]bool
	endedAt map[int]time.Time // when a node's last fault ended
}

// aftermath is how long after a fault a node's grants are still counted separately. It may have been the
// arbiter before, or isolated, and may not have noticed the change yet.
const aftermath = 3 * time.Second

func (h *faultyNodes) begin(f Fault) (endFault func()) {
	nodes := []int{f.Node}
	if f.Kind == Cut {
		nodes = append(nodes, f.Other)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, n := range nodes {
		h.active[n] = true
	}
	return func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		for _, n := range nodes {
			h.active[n] = false
			h.endedAt[n] = time.Now()
		}
	}
}

// hadFaultSince reports whether a node had a fault, or its aftermath, at or after the given time.
func (h *faultyNodes) hadFaultSince(n int, then time.Time) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.active[n] || h.endedAt[n].Add(aftermath).After(then)
}

// refused reports whether the server refused a request for a reason. A repetition wouldn't help.
func refused(err error, reason string) bool {
	var refusal *peer.Refusal
	return errors.As(err, &refusal) && refusal.Reason == reason
}
