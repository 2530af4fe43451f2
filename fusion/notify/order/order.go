package order

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/talk"
)

// Talks are the conversations of this node; talk.Exchange implements it.
type Talks interface {
	Join(ctx context.Context, t fusion.Talk, leg talk.Leg, opt talk.JoinOptions) (talk.Seat, error)
	State(t fusion.Talk) (talk.State, bool)
}

// Config configures a Giver.
type Config struct {
	Node    string
	Confirm time.Duration // after this time, everybody who hasn't confirmed is marked [1 min]
	Open    time.Duration // how long confirmations count [30 min]
}

// Deps are the dependencies of a Giver.
type Deps struct {
	Talks   Talks
	Joined  func(group fusion.Number) []fusion.Number // all groups of its conversation, including itself
	Members func(group fusion.Number) []fusion.Number // its members, present or not
	// LeftOut returns those who are meant for a group but can't be members. It may be nil.
	LeftOut func(group fusion.Number) []fusion.Number
	// Radios returns the radio nets that the site's gateways have in some groups, working or not. It may be nil.
	Radios func(groups []fusion.Number) []state.RollEntry
	// Partners returns the entries of the partners that read an order to some groups. It may be nil.
	Partners func(groups []fusion.Number, exercise string, now time.Time) []state.RollEntry
	// Merged maps the old number of each merged person on a list to their present number. It may be nil.
	Merged func([]state.RollEntry) map[fusion.Number]fusion.Number
	// UnitOf returns the unit of a user. It may be nil.
	UnitOf func(user string) fusion.Number
	// Record stores an order's list. first says that the list is new.
	Record func(ctx context.Context, r state.RollCall, first bool) error
	// Write posts an order's text as a message that must be signed for, once for each ID.
	Write func(ctx context.Context, id fusion.ID, by switchboard.User, groups []fusion.Number, r state.RollCall) error
	// Past returns the site's open lists, and the ended orders whose call lists still run.
	Past func() ([]state.RollCall, error)
	// Recent returns the lists that a press of the key may concern. If it is nil, Past serves.
	Recent func(now time.Time) ([]state.RollCall, error)
	// ConfirmLate ticks people off on an order that has ended, but stands. It may be nil.
	ConfirmLate func(ctx context.Context, by string, x state.OrderConfirmation) error
	// Find returns one list.
	Find func(fusion.ID) (r state.RollCall, found bool, err error)
	// Telephoned returns those on a list who have confirmed one of its call lists. It may be nil.
	Telephoned func(state.RollCall) map[fusion.Number]state.RollEntry
	// SpareCalls takes those who have confirmed an order off its call list. It may be nil.
	SpareCalls func(context.Context, state.RollCall) error
	// Announcer reads an order's words out. It may be nil, and so may the next two.
	Announcer notify.Announcer
	Shared    func(group fusion.Number) bool // other sites hear the group
	// CallOffWords returns what a group is told of a call-off, or "" if the giver's site reads it out for us.
	CallOffWords func(r state.RollCall, group fusion.Number) string
	// Orphan reports whether the given node has failed, and this node should take over its lists.
	Orphan func(node string) bool
	// Offline reports whether a unit has an account, but no connected page. It may be nil.
	Offline func(unit fusion.Number) bool
	// AtPage reports whether a unit has a console or a phone's page open. It may be nil.
	AtPage func(unit fusion.Number) bool
	// Exercise returns the name of the exercise that goes on, or "". It may be nil.
	Exercise func() string
	NewID    func() fusion.ID
	Now      func() time.Time
	Jumps    func() clock.Jumps // of that clock; it may be nil
	Log      *slog.Logger
}

// Giver gives orders at this node. It is safe for concurrent use.
type Giver struct {
	cfg  Config
	deps Deps

	speeches speeches

	pastMu   sync.Mutex
	past     []state.RollCall // Deps.Recent at pastRead
	pastRead time.Time

	mu       sync.Mutex
	ctx      context.Context // of Run; nil if it isn't running
	orders   map[fusion.ID]*order
	signedBy map[fusion.ID]*order // the same orders, by the IDs of their messages
	backlog  []*order             // before Run, those of an earlier Giver; after it, those for the next one
	running  sync.WaitGroup
	sparing  atomic.Bool // spareCallsOfEnded is at work
	presses  *jobs.Backlog[pressKey, talk.FloorEvent]

	answers     []answer // the site's within Config.Open, for orders that this node takes over later
	signals     map[fusion.ID]*heardSignal
	signalOrder []fusion.ID // the keys of signals, the oldest first
}

// manyPresses is how many presses may wait before a repeated one replaces the one before it.
const manyPresses = 1024

// New makes a Giver.
func New(cfg Config, d Deps) *Giver {
	if cfg.Confirm <= 0 {
		cfg.Confirm = time.Minute
	}
	if cfg.Open <= 0 {
		cfg.Open = 30 * time.Minute
	}
	return &Giver{cfg: cfg, deps: d, orders: make(map[fusion.ID]*order), signedBy: make(map[fusion.ID]*order),
		presses: jobs.NewBacklog[pressKey, talk.FloorEvent](manyPresses),
		signals: make(map[fusion.ID]*heardSignal)}
}

// Run makes the Giver work until ctx ends. It continues the orders from before a restart, and those of a
// failed node if Deps.Orphan says so.
func (g *Giver) Run(ctx context.Context) error {
	g.mu.Lock()
	g.ctx = ctx
	for _, o := range g.backlog {
		g.follow(o)
	}
	g.backlog = nil
	g.mu.Unlock()
	g.adopt(func(node string) bool { return node == g.cfg.Node })
	poll := jobs.NewTicker(ctx, adoptEvery)
	for ctx.Err() == nil {
		select {
		case <-g.presses.Ready():
			g.pressed(g.presses.Take())
		case <-poll.Next():
			// A node that was behind may learn only now that a list is its own.
			g.adopt(func(node string) bool { return node == g.cfg.Node || g.deps.Orphan(node) })
		case <-ctx.Done():
		}
	}
	g.mu.Lock()
	g.ctx = nil
	g.mu.Unlock()
	g.running.Wait()
	return nil
}

// adoptEvery is how often the Giver looks for orders of failed nodes.
const adoptEvery = 3 * time.Second

// adopt takes over the open orders of the nodes that shouldAdopt accepts. Another site's order has the node "".
func (g *Giver) adopt(shouldAdopt func(node string) bool) {
	past, err := g.deps.Past()
	g.mu.Lock()
	defer g.mu.Unlock()
	if err != nil {
		g.deps.Log.WarnContext(g.ctx, "orders of before are not followed", "error", err)
	}
	g.spareCallsOfEnded(past, shouldAdopt)
	for _, r := range past {
		if !r.IsOpenOrder() || g.orders[r.ID] != nil || !shouldAdopt(r.Node) {
			continue
		}
		groups, _ := g.expandPatches(r.To())
		o := newOrder(r, groups...)
		o.previousNode = r.Node
		o.roll.Node = g.cfg.Node
		o.recorded = true
		if now := g.deps.Now(); now.Before(o.answersFrom) {
			o.answersFrom = now // that node's clock was ahead
		}
		if o.fromOtherSite && r.Node == "" {
			g.adoptRemote(o)
		}
		o.by = switchboard.User{Name: r.By}
		g.follow(o)
	}
}

// follow starts the goroutines of an order: they play its reminders, store its list until it ends, and post its
// message. If the Giver stops first, the order goes into the backlog. g.mu is held.
func (g *Giver) follow(o *order) {
	g.orders[o.roll.ID] = o
	for _, id := range o.messages {
		g.signedBy[id] = o
	}
	for _, a := range g.answers {
		o.applyAnswer(a)
	}
	ctx, r := g.ctx, o.snapshot()
	needsMessage := r.Message.IsZero() && (r.End == 0 || !o.isRecorded())
	o.posting.Store(needsMessage)
	orderCtx, cancel := context.WithCancel(ctx)
	for _, n := range o.groups {
		g.running.Go(func() { g.remind(orderCtx, n, o) })
	}
	g.running.Go(func() {
		defer cancel()
		g.storeChanges(ctx, o)
		g.mu.Lock()
		delete(g.orders, o.roll.ID)
		for _, id := range o.messages {
			delete(g.signedBy, id)
		}
		if ctx.Err() != nil {
			g.backlog = append(g.backlog, o)
		}
		g.mu.Unlock()
	})
	if needsMessage {
		g.running.Go(func() {
			defer o.posting.Store(false)
			for g.postMessage(ctx, o) { // true: it has failed, and is to be tried again
				if !jobs.Pause(orderCtx, storeRetryAfter) {
					return
				}
			}
		})
	}
}

// Give gives an order to groups, and to all groups patched to them, in a user's name. It returns when the
// signal has begun. The same ID is the same order, also at another node or after its end: it doesn't sound
// again unless its signal broke off. The people in also are put on the list and get the text, but no signal.
func (g *Giver) Give(
	ctx context.Context, id fusion.ID, by switchboard.User, to []fusion.Number, text string, also ...fusion.Number,
) (state.RollCall, error) {
	if r, given := g.findGiven(ctx, id); given {
		return r, nil
	}
	if len(to) == 0 {
		return state.RollCall{}, fusion.E(fusion.BadRequest, "group_missing", "an order names at least one group")
	}
	text, err := state.OrderText(text)
	if err != nil {
		return state.RollCall{}, err
	}
	groups, conversations := g.expandPatches(to)
	exercise := ""
	if g.deps.Exercise != nil {
		exercise = g.deps.Exercise()
	}
	called, partners := g.present(groups, by.Unit), g.partners(groups, exercise)
	if exercise != "" {
		called = withoutOtherPartners(called, partners)
	}
	called = withPartners(append(called, g.absent(groups, also, by.Unit, called)...), partners)
	r := state.RollCall{ID: id, Group: to[0], Lines: 1, By: by.Name, Node: g.cfg.Node,
		Start: state.Millis(g.deps.Now().UnixMilli()), Order: text, Called: called}
	if len(to) > 1 {
		r.Groups = to
	}
	if text == "" {
		return r, fusion.E(fusion.BadRequest, "empty_order", "an order has a text")
	}
	if len(r.Called) == 0 {
		return r, fusion.E(fusion.Conflict, "nobody_there", "nobody but you is in the group, or belongs to it")
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if o := g.orders[id]; o != nil {
		return o.snapshot(), nil
	}
	if g.ctx == nil {
		return r, fusion.E(fusion.CutOff, "shutting_down", "this node is stopping")
	}
	o := newOrder(r, groups...)
	o.exercise = exercise
	if err := g.signal(conversations, o); err != nil {
		return r, err
	}
	o.by = by
	g.follow(o)
	return o.snapshot(), nil
}

// expandPatches returns all groups that get an order, and one addressed group for each conversation among them.
func (g *Giver) expandPatches(to []fusion.Number) (all, conversations []fusion.Number) {
	for _, n := range to {
		if !slices.Contains(all, n) {
			all, conversations = append(all, g.deps.Joined(n)...), append(conversations, n)
		}
	}
	return all, conversations
}

// findGiven finds an order that was given before, at any node. If the record can't tell, the order is given
// again: twice is better than not at all.
func (g *Giver) findGiven(ctx context.Context, id fusion.ID) (state.RollCall, bool) {
	g.mu.Lock()
	o := g.orders[id]
	g.mu.Unlock()
	if o != nil {
		return o.snapshot(), true
	}
	r, found, err := g.deps.Find(id)
	if err != nil {
		g.deps.Log.WarnContext(ctx, "whether an order was given before is not known", "order", id.String(),
			"error", err)
	}
	return r, found && err == nil && r.IsOrder()
}

// present lists everybody in the conversation, except the person who gives the order: people by their units,
// a radio system by its net.
func (g *Giver) present(groups []fusion.Number, by fusion.Number) (list []state.RollEntry) {
	for _, n := range groups {
		st, _ := g.deps.Talks.State(fusion.GroupTalk(n))
		for _, s := range st.Seats {
			e := state.RollEntry{Unit: s.Unit, State: state.RollWaiting, Absent: missesSignal(st, s)}
			if s.Unit == 0 || s.Net != "" {
				e.Name, e.Net = s.Name, s.Net
			}
			known := slices.ContainsFunc(list, e.Same)
			givesOrder := s.Unit != 0 && s.Unit == by
			isServer := s.Unit == 0 && s.Net == "" && s.Via == "console" // it plays a signal or an announcement
			if givesOrder || isServer || known || len(list) == state.MaxOrdered {
				continue
			}
			list = append(list, e)
		}
	}
	return list
}

// missesSignal reports whether a telephone or a radio gets no sound now, for example on hold or without a vocoder.
// A page shows the order anyway.
func missesSignal(st talk.State, s talk.SeatState) bool {
	return s.Via != "console" && slices.Contains(st.Deaf, s.Name)
}

// absent lists the members and others who aren't in the conversation, except the giver of the order.
func (g *Giver) absent(groups, others []fusion.Number, by fusion.Number, present []state.RollEntry) (list []state.RollEntry) {
	known := map[fusion.Number]bool{by: true}
	for _, e := range present {
		known[e.Unit] = true
	}
	meant := slices.Clone(others)
	for _, n := range groups {
		meant = append(meant, g.deps.Members(n)...)
		if g.deps.LeftOut != nil {
			meant = append(meant, g.deps.LeftOut(n)...)
		}
	}
	for _, u := range meant {
		if !known[u] && len(present)+len(list) < state.MaxOrdered {
			known[u] = true
			list = append(list, state.RollEntry{Unit: u, State: state.RollWaiting, Absent: true})
		}
	}
	return list
}

// postMessage posts the order as a message. The message's ID follows from the order's, so that there is only
// one, whichever node writes it. It reports whether to try again: the disk may get room, or the site a
// quorum.
func (g *Giver) postMessage(ctx context.Context, o *order) (retry bool) {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	id := state.OrderMessageID(o.roll.ID)
	if err := g.deps.Write(ctx, id, o.by, o.groups, o.snapshot()); err != nil {
		if !o.snapshot().Unwritten {
			g.deps.Log.WarnContext(ctx, "an order goes by voice only", "order", o.roll.ID.String(), "error", err)
			o.update(func(r *state.RollCall) { r.Unwritten = true })
		}
		return ctx.Err() != nil || slices.Contains([]fusion.Fault{fusion.Full, fusion.CutOff, fusion.Busy}, fusion.FaultOf(err))
	}
	o.update(func(r *state.RollCall) { r.Message, r.Unwritten = id, false })
	return false
}

// Stop ends the calling of an order, at any node. The order still stands.
func (g *Giver) Stop(id fusion.ID) error {
	err := g.change(id, g.end(state.RollStopped))
	if err != nil && fusion.FaultOf(err) == fusion.Conflict {
		return nil // it is over already
	}
	return err
}

// Reached records that a user has spoken with somebody on the list, who thus has confirmed. who identifies a
// person by the unit, and a radio system by its name and net.
func (g *Giver) Reached(id fusion.ID, by switchboard.User, who state.RollEntry) error {
	known := false
	who.How = state.RollByWord + by.Name
	if who.Unit != 0 && who.Unit == by.Unit {
		who.How = state.RollBySignature
	}
	if who.Counted != 0 && g.deps.ConfirmLate != nil { // only the record keeps head counts
		return g.confirmLate(id, by.Name, who)
	}
	err := g.change(id, func(r *state.RollCall) {
		for i, e := range r.Called {
			if e.Same(who) {
				known = true
				if e.State != state.RollAnswered {
					r.Called[i].State, r.Called[i].At = state.RollAnswered, state.Millis(g.deps.Now().UnixMilli())
					r.Called[i].How = who.How
				}
			}
		}
	})
	if hasEnded := err != nil && fusion.FaultOf(err) == fusion.Conflict; hasEnded && g.deps.ConfirmLate != nil {
		return g.confirmLate(id, by.Name, who)
	}
	if err == nil && !known {
		return fusion.E(fusion.NotFound, "not_on_the_list",
			"they are not on the order's list; members beyond it are ticked off on its call list")
	}
	return err
}

// change changes the list of an open order, at any node.
func (g *Giver) change(id fusion.ID, f func(*state.RollCall)) error {
	g.mu.Lock()
	o, ctx := g.orders[id], g.ctx
	g.mu.Unlock()
	if o != nil {
		o.update(f)
		return nil
	}
	r, found, err := g.deps.Find(id)
	if err != nil {
		return err
	}
	if !found || !r.IsOrder() {
		return fusion.E(fusion.NotFound, "order_unknown", "there is no such order")
	}
	if r.End != 0 {
		return fusion.E(fusion.Conflict, "roll_call_over", "the order has ended")
	}
	if ctx == nil {
		return fusion.E(fusion.CutOff, "shutting_down", "this node is stopping")
	}
	f(&r)
	return g.deps.Record(ctx, r, false)
}
