package order

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
)

// People confirm an order, for example, by a press of the talk key. One node (RollCall.Node) keeps the order's
// list in memory and stores each change in the record. If that node fails, another one takes the list over.

// reactionTime is how long after the beginning of an order a press doesn't count as an answer: it comes from
// somebody who was about to talk.
const reactionTime = 700 * time.Millisecond

// storeRetryAfter is the delay before the list is stored again after a failure.
const storeRetryAfter = time.Second

// longListPause is the time between two stores of a list above state.MaxRolled entries. Each store sends the
// whole list to every node and desk, so confirmations are gathered.
const longListPause = 3 * time.Second

// order is an order with its list.
type order struct {
	groups       []fusion.Number
	messages     []fusion.ID // a signature for any of these confirms
	previousNode string      // the node that kept the list before, if any
	answersFrom  time.Time   // presses before this time don't confirm
	changed      chan struct{}
	storeTried   chan struct{}    // closed after the first attempt to store the list
	by           switchboard.User // who gave the order

	posting       atomic.Bool  // its message is still to be written
	talkedOver    atomic.Int64 // counts the sounds that a radio net has missed
	fromOtherSite bool
	// exercise names the exercise in which the order was given, or is "". The signal and the reminders carry
	// this name, even if the site's exercise changes meanwhile.
	exercise string

	mu           sync.Mutex
	roll         state.RollCall                       // the list: who must confirm, and who has
	recorded     bool                                 // the record has the order, though maybe not its latest confirmations
	storeFailed  bool                                 // the last attempt to store the list has failed
	reminded     map[listener]time.Time               // for those who heard a reminder: from when their press counts
	stopReminder map[fusion.Number]context.CancelFunc // stops the current reminder of a group; nil: none

	lastReminder map[fusion.Number]state.Millis // when each group heard its latest reminder
	latecomers   map[fusion.Number]bool         // units whose telephone came after the signal
	hasWords     map[listener]bool              // the telephones and radios to which it was read out
}

func newOrder(r state.RollCall, groups ...fusion.Number) *order {
	return &order{
		roll: r, groups: groups, changed: make(chan struct{}, 1), storeTried: make(chan struct{}),
		fromOtherSite: r.Site != 0, exercise: r.Exercise, answersFrom: time.UnixMilli(int64(r.Start)).Add(reactionTime),
		reminded: make(map[listener]time.Time), stopReminder: make(map[fusion.Number]context.CancelFunc),
		lastReminder: make(map[fusion.Number]state.Millis), latecomers: make(map[fusion.Number]bool),
		messages: state.OrderMessageIDs(r.ID), hasWords: make(map[listener]bool),
	}
}

func (o *order) snapshot() state.RollCall {
	o.mu.Lock()
	defer o.mu.Unlock()
	r := o.roll
	r.Called = slices.Clone(r.Called)
	return r
}

func (o *order) update(change func(*state.RollCall)) {
	o.mu.Lock()
	change(&o.roll)
	o.mu.Unlock()
	jobs.Poke(o.changed)
}

// confirm marks the matching entries as confirmed.
func (o *order) confirm(now time.Time, matches func(state.RollEntry) bool, how string) {
	confirms := func(e state.RollEntry) bool {
		return e.State != state.RollAnswered && matches(e) && !e.Voids(state.MillisOf(now))
	}
	// Check first, because every update makes storeChanges write to the record.
	o.mu.Lock()
	waiting := slices.ContainsFunc(o.roll.Called, confirms)
	o.mu.Unlock()
	if !waiting {
		return
	}
	o.update(func(r *state.RollCall) {
		for i, e := range r.Called {
			if confirms(e) {
				r.Called[i].State, r.Called[i].At, r.Called[i].How = state.RollAnswered, state.Millis(now.UnixMilli()), how
			}
		}
	})
}

// startOf returns when an order began at this site, by today's clock.
func (g *Giver) startOf(r state.RollCall) time.Time {
	start := int64(r.HereSince())
	if g.deps.Jumps != nil {
		start = g.deps.Jumps().Start(start)
	}
	return time.UnixMilli(start)
}

// storeChanges stores each change of the list, until the order ends or another node keeps the list.
func (g *Giver) storeChanges(ctx context.Context, o *order) {
	start := g.startOf(o.snapshot())
	confirmDeadline := time.NewTimer(start.Add(g.cfg.Confirm).Sub(g.deps.Now()))
	expiry := time.NewTimer(start.Add(g.cfg.Open).Sub(g.deps.Now()))
	defer confirmDeadline.Stop()
	defer expiry.Stop()
	retry := time.NewTimer(0)
	defer retry.Stop()
	poll := jobs.NewTicker(ctx, adoptEvery)
	knownMembers := g.accountedFor(o)
	for {
		select {
		case <-ctx.Done():
			g.storeBeforeStop(ctx, o)
			return
		case <-confirmDeadline.C:
			o.update(g.markUnconfirmed)
			continue
		case <-expiry.C:
			o.update(g.end(state.RollDone))
			continue
		case <-poll.Next():
			r, _, err := g.deps.Find(o.roll.ID)
			if err == nil && r.End != 0 {
				return // another node or site has ended it, or its exercise is over
			}
			g.followMerged(o)
			o.absorb(r) // people who have confirmed at another site need no reminder
			g.listNewcomers(o, g.newMembers(o, knownMembers))
			g.listRadios(o)
			g.listNewPartners(o)
			g.tickOffTelephoned(o)
			g.spareCalls(ctx, o.snapshot())
			continue
		case <-o.changed:
		case <-retry.C:
		}
		posting := o.posting.Load() // read before the list, so that a posted message's ID isn't missed
		r, unsaved := g.merge(ctx, o)
		if movedAway := r.Node != g.cfg.Node; movedAway && !unsaved {
			return
		}
		if r.End != 0 && !o.isRecorded() && posting { // wait for the message's ID: an ended list can't be changed
			retry.Reset(storeRetryAfter)
			continue
		}
		isNew := !o.isRecorded()
		err := g.deps.Record(ctx, r, isNew)
		if err != nil && ctx.Err() != nil && isNew {
			continue // the node's stop has cut this attempt short, so the last one counts
		}
		o.noteAttempt(err)
		if err != nil && fusion.FaultOf(err) == fusion.Conflict {
			return // it was ended at another node
		}
		if err != nil {
			g.deps.Log.WarnContext(ctx, "who has confirmed an order is not written down yet", "order", r.ID.String(),
				"error", err)
			retry.Reset(storeRetryAfter)
			continue
		}
		if r.End != 0 || r.Node != g.cfg.Node {
			g.spareCalls(ctx, o.snapshot())
			return
		}
		if len(r.Called) > state.MaxRolled && !posting {
			o.gatherChanges(ctx)
		}
	}
}

// gatherChanges waits for longListPause, unless the order ends: a restart must not bring that one back.
func (o *order) gatherChanges(ctx context.Context) {
	const steps = 30
	for range steps {
		o.mu.Lock()
		ended := o.roll.End != 0
		o.mu.Unlock()
		if ended || !jobs.Pause(ctx, longListPause/steps) {
			return
		}
	}
}

// merge merges the record's list with this node's, since two nodes may have kept it for a while. A
// confirmation in either counts, and the node that the record names keeps the list. unsaved is true if the
// record lacks a confirmation.
func (g *Giver) merge(ctx context.Context, o *order) (r state.RollCall, unsaved bool) {
	stored, found, err := g.deps.Find(o.roll.ID)
	if err != nil {
		g.deps.Log.WarnContext(ctx, "what the record says of an order is not known", "order", o.roll.ID.String(),
			"error", err)
	}
	if err != nil || !found {
		return o.snapshot(), true
	}
	unsaved = o.absorb(stored)
	o.mu.Lock()
	defer o.mu.Unlock()
	if stored.Node != o.previousNode { // otherwise the record just doesn't know of our takeover yet
		o.roll.Node = stored.Node
	}
	r = o.roll
	r.Called = slices.Clone(r.Called)
	return r, unsaved
}

// absorb copies the confirmations of the record's list, and reports whether that list lacks one of ours.
func (o *order) absorb(stored state.RollCall) (unsaved bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for i, e := range o.roll.Called {
		k := i // the lists mostly have the same order, which saves a search
		if k >= len(stored.Called) || !e.Same(stored.Called[k]) {
			k = slices.IndexFunc(stored.Called, e.Same)
		}
		switch {
		case k >= 0 && (stored.Called[k].State == state.RollAnswered || stored.Called[k].Voids(e.At)):
			o.roll.Called[i] = stored.Called[k]
		case e.State == state.RollAnswered:
			unsaved = true
		}
	}
	return unsaved
}

// end returns a change that ends a list. An ended list stays in memory until it is recorded, and keeps its
// first end.
func (g *Giver) end(cause state.RollEnd) func(*state.RollCall) {
	return func(r *state.RollCall) {
		if r.End == 0 {
			r.End, r.Cause = state.Millis(g.deps.Now().UnixMilli()), cause
		}
	}
}

// markUnconfirmed marks everybody who hasn't confirmed in time.
func (g *Giver) markUnconfirmed(r *state.RollCall) {
	for i, e := range r.Called {
		if e.State == state.RollWaiting {
			r.Called[i].State, r.Called[i].At = state.RollSilent, state.Millis(g.deps.Now().UnixMilli())
		}
	}
}
