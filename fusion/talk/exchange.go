package talk

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/floor"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/voice"
)

// tailTime is how long the last packets of a burst may still arrive after a release.
const tailTime = 300 * time.Millisecond

// Recorder records bursts. Its methods don't block: they are called with a conversation's lock held.
type Recorder interface {
	Begin(BurstInfo) Recording
}

// Recording is one burst that is being recorded.
type Recording interface {
	voice.Tap
	// End closes the recording; cause says why the burst ended. It is called once, after the last packet.
	End(cause string, at time.Time)
}

// BurstInfo describes a burst as it begins.
type BurstInfo struct {
	voice.Info
	Groups []fusion.Number // all groups that hear it; none in a call
	Start  time.Time
	Codec  string // what the talker sends
	Origin string // the talker's node, or empty for this node
}

// Deps are what an Exchange needs.
type Deps struct {
	Switch   *voice.Switch
	Recorder Recorder
	Groups   func(fusion.Number) (GroupConfig, bool) // looks a group up; it does not block
	// House has the rules of conferences. If it is nil, everybody may join and speak.
	House    House
	Exercise func() string // the exercise under way, or empty
	// Admits reports whether speech with an exercise's mark may leave through a gateway. Nil admits everything.
	Admits func(gateway, mark string) bool
	NewID  func() fusion.ID
	Note   func(FloorEvent) // writes an event to the journal; it does not block
	// Epoch is the Raft term on a site of one node. With several nodes the epoch comes from Arbitrate.
	Epoch uint64
	Self  string      // this node
	Site  fusion.Site // this site
	Nodes Nodes       // the site's other nodes, or nil if there are none
	Log   *slog.Logger
}

// Exchange holds all conversations of a node. Its methods may be called from any goroutine.
type Exchange struct {
	deps Deps

	mu             sync.Mutex            // taken before the lock of any room
	rooms          map[fusion.Talk]*room // one for each conversation; patched groups share one
	seats          map[fusion.ID]*seat   // at this node
	nodes          otherNodes
	grantCount     atomic.Uint64 // the grants that this node gave as arbiter
	frameBuffers   sync.Pool
	speechNodes    atomic.Pointer[[]string] // the nodes that speech goes to
	pressMu        sync.Mutex
	pressListeners map[pressKey]*seat // the seat by which a device hears a press that goes to several conversations
	watchers       jobs.Watchers[func(State)]
	closed         bool
	emergencyOnly  atomic.Bool // the node saves its battery; see Quiet

	passing atomic.Pointer[map[fusion.Number]GroupConfig] // see Pass

	publishMu sync.Mutex // States are published one at a time, so that the last one is the newest
}

// pressKey identifies one press of the talk key (Request.Press) and a device that hears it.
type pressKey struct {
	terminal, press fusion.ID
}

func isCall(t fusion.Talk) bool { return t.Group == 0 }

// New makes an exchange without conversations.
func New(d Deps) *Exchange {
	x := &Exchange{deps: d, rooms: make(map[fusion.Talk]*room), seats: make(map[fusion.ID]*seat),
		pressListeners: make(map[pressKey]*seat)}
	x.speechNodes.Store(new([]string))
	x.passing.Store(new(map[fusion.Number]GroupConfig))
	x.nodes.states = make(map[fusion.Talk]sharedState)
	x.frameBuffers.New = func() any { return new([]byte) }
	return x
}

// Join adds a leg to a conversation: an existing group, or a call that was opened. The leg hears at once what
// is being said.
func (x *Exchange) Join(_ context.Context, t fusion.Talk, leg Leg, opt JoinOptions) (Seat, error) {
	s := &seat{exchange: x, id: x.deps.NewID(), talk: t, leg: leg, opt: opt}
	if s.opt.Terminal.IsZero() {
		s.opt.Terminal = s.id
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.closed {
		return nil, fusion.E(fusion.CutOff, "shutting_down", "this node is stopping")
	}
	if isCall(t) && x.emergencyOnly.Load() {
		return nil, fusion.E(fusion.Busy, PowerLow, "this node saves its battery: no calls")
	}
	if err := x.checkEntry(s); err != nil {
		return nil, err
	}
	r, err := x.findRoom(t)
	if err != nil {
		return nil, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.passing.Load() && !s.representsSite() { // only other sites may join a group that we merely pass on
		r.closeIfUnused()
		return nil, fusion.E(fusion.NotFound, "group_unknown", "no such group: %s", t)
	}
	s.room.Store(r)
	x.seats[s.id] = s
	r.admit(s)
	return s, nil
}

// findRoom gives the room of a conversation. A group's room is made when the first participant comes. x.mu is
// held.
func (x *Exchange) findRoom(t fusion.Talk) (*room, error) {
	if r := x.rooms[t]; r != nil {
		if r.passing.Load() { // the group may have been shared with this site since
			r.notePassing(t.Group)
		}
		return r, nil
	}
	if isCall(t) {
		return nil, fusion.E(fusion.NotFound, "call_unknown", "no such call: %s", t)
	}
	g, ok := x.group(t.Group)
	if !ok {
		return nil, fusion.E(fusion.NotFound, "group_unknown", "no such group: %s", t)
	}
	var r *room
	if g.Duplex {
		r = x.openConference(t)
	} else {
		r = x.newRoom([]fusion.Talk{t}, x.newFloor(x.floorConfig(t.Group, g)))
	}
	r.notePassing(t.Group)
	x.rooms[t] = r
	return r, nil
}

// newFloor makes a floor. If this node has just become the arbiter, the one that decides for all nodes, the
// floor first waits to learn what the others have on the air. x.mu is held.
func (x *Exchange) newFloor(c floor.Config) *floor.Machine {
	now := time.Now()
	if x.singleNode() || x.nodes.arbiter.Node != x.deps.Self || !x.awaitsInventories() {
		return floor.New(c, x.epoch())
	}
	return floor.Resume(c, x.epoch(), now)
}

// epoch gives the number of the current arbiter's term. x.mu is held.
func (x *Exchange) epoch() uint64 {
	if x.singleNode() {
		return x.deps.Epoch
	}
	return x.nodes.arbiter.epoch()
}

// defaultPrecedence gives the precedence of a press that names none.
func (x *Exchange) defaultPrecedence(t fusion.Talk) fusion.Precedence {
	if g, ok := x.deps.Groups(t.Group); ok && !isCall(t) {
		return g.Prec
	}
	return fusion.Routine
}

func (x *Exchange) floorConfig(n fusion.Number, g GroupConfig) floor.Config {
	c := floorConfig(n, g)
	c.Self = x.deps.Site
	return c
}

func floorConfig(n fusion.Number, g GroupConfig) floor.Config {
	c := floor.DefaultConfig()
	c.Group, c.Home, c.GroupPriority = n, n.Site(), g.Priority
	if g.TalkLimit > 0 {
		c.TalkLimit = g.TalkLimit
	}
	switch {
	case g.Broadcast:
		c.Kind = floor.Broadcast
	case g.Temporary:
		c.Kind = floor.Temporary
	}
	return c
}

// OpenCall begins a conversation without a group. In half duplex it has a floor (单呼), else all participants
// speak and hear at once. It stays open until CloseCall even if nobody is in it: a page that loses its
// network for a moment returns to its call. Each node of a site opens and closes the call, so that one can
// join it anywhere.
func (x *Exchange) OpenCall(id fusion.ID, halfDuplex bool) fusion.Talk {
	t := fusion.CallTalk(id)
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.rooms[t] != nil || x.closed {
		return t
	}
	var m *floor.Machine
	if halfDuplex {
		// Not floor.Private, which ends when one side leaves: here the switchboard ends calls.
		m = x.newFloor(floor.DefaultConfig())
	}
	r := x.newRoom([]fusion.Talk{t}, m)
	r.duplex = m == nil
	if r.duplex {
		r.follows = false // without a floor there is no arbiter to follow
	}
	x.rooms[t] = r
	if !x.singleNode() {
		x.send(allNodes, nodeMessage{Query: &t}) // other nodes may have opened it earlier
	}
	return t
}

// CloseCall ends a call: every leg is told the cause and leaves.
func (x *Exchange) CloseCall(t fusion.Talk, cause string) {
	x.mu.Lock()
	r := x.rooms[t]
	x.mu.Unlock()
	if r != nil && isCall(t) {
		r.endForAll(cause)
	}
}

// CloseGroup removes everybody from a deleted group.
func (x *Exchange) CloseGroup(n fusion.Number) {
	t := fusion.GroupTalk(n)
	x.mu.Lock()
	r := x.rooms[t]
	x.mu.Unlock()
	if r == nil {
		return
	}
	for _, s := range r.seatsOf(t) {
		s.end("group_gone")
	}
}

// Regroup applies a group's new settings: talk limit, priority, kind. The talker and the queue stay. Only
// when the group becomes a conference must everybody join anew.
func (x *Exchange) Regroup(n fusion.Number) {
	if x.becameConference(n) {
		x.CloseGroup(n)
		return
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	t := fusion.GroupTalk(n)
	r := x.rooms[t]
	if r == nil {
		if !x.singleNode() {
			x.send(allNodes, nodeMessage{Query: &t}) // others may have joined or talked before the group was known here
		}
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.notePassing(n)
	if r.duplex {
		return
	}
	var cfgs []floor.Config
	for _, t := range r.talks {
		if g, ok := x.group(t.Group); ok {
			cfgs = append(cfgs, x.floorConfig(t.Group, g))
		}
	}
	if len(cfgs) > 0 {
		r.reconfigure(r.config(cfgs))
	}
}

// becameConference reports whether a group has just become a conference, and its room still has a floor.
func (x *Exchange) becameConference(n fusion.Number) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	r := x.rooms[fusion.GroupTalk(n)]
	g, ok := x.group(n)
	return r != nil && ok && g.Duplex && r.conference == nil
}

// ForceClear takes the floor from its holder and empties the queue (强拆).
func (x *Exchange) ForceClear(t fusion.Talk, by string) error {
	x.journalEvent(FloorEvent{At: time.Now(), Talk: t, Kind: "force_clear", By: by})
	return x.handle(t, floor.Input{Kind: floor.ForceClear})
}

// EndEmergency ends a unit's emergency call in a conversation; unit 0 ends all.
func (x *Exchange) EndEmergency(t fusion.Talk, unit fusion.Number, by string) error {
	x.journalEvent(FloorEvent{At: time.Now(), Talk: t, Kind: "emergency_cleared", By: by})
	return x.handle(t, floor.Input{Kind: floor.EmergencyClear, Unit: unit})
}

// handle gives a dispatcher's command to a conversation's floor, or to the arbiter if its room is at another node.
func (x *Exchange) handle(t fusion.Talk, in floor.Input) error {
	x.mu.Lock()
	defer x.mu.Unlock() // else a patch that replaces the room meanwhile would miss the input
	r := x.rooms[t]
	if r == nil && x.forwardToArbiter(t, in) {
		return nil
	}
	if r == nil || r.duplex || r.passing.Load() {
		return fusion.E(fusion.NotFound, "talk_unknown", "nobody is in %s", t)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.handle(in)
	r.publishSoon()
	r.closeIfUnused()
	return nil
}

// closeIfUnused closes a room that is no longer needed.
func (x *Exchange) closeIfUnused(r *room) {
	x.mu.Lock()
	defer x.mu.Unlock()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.closeIfUnused()
}

// Revoke removes a unit from one conversation, or from all if t is zero.
func (x *Exchange) Revoke(unit fusion.Number, t fusion.Talk, cause string) {
	x.mu.Lock()
	var all []*seat
	for _, r := range x.rooms {
		r.mu.Lock()
		for _, s := range r.seats {
			if s.leg.Unit() == unit && (t.IsZero() || s.talk == t) {
				all = append(all, s)
			}
		}
		r.mu.Unlock()
	}
	x.mu.Unlock()
	for _, s := range all {
		if s.node != thisNode {
			s.revokeRemote() // the seat's own node gets the same revocation, and tells the leg why
			continue
		}
		s.end(cause)
	}
}

// State returns the state of a conversation, and false if nobody is in it.
func (x *Exchange) State(t fusion.Talk) (State, bool) {
	x.mu.Lock()
	r := x.rooms[t]
	if s, ok := x.nodes.states[t]; ok { // another node is the arbiter, and has sent the state
		x.mu.Unlock()
		return s.State, len(s.State.Seats) > 0 || r != nil
	}
	x.mu.Unlock()
	if r == nil || r.passing.Load() {
		return State{Talk: t}, false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.state(t), true
}

// Talking counts the conversations in which somebody talks now.
func (x *Exchange) Talking() int {
	n := 0
	for _, r := range x.allRooms() {
		r.mu.Lock()
		if r.onAir != nil && !r.passing.Load() {
			n++
		}
		r.mu.Unlock()
	}
	return n
}

// allRooms lists every room once.
func (x *Exchange) allRooms() []*room {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.allRoomsLocked()
}

// Subscribe calls f with each new State, at most 20 times a second per conversation. f must not block.
func (x *Exchange) Subscribe(f func(State)) (cancel func()) {
	return x.watchers.Add(&x.mu, f)
}

// publish tells all subscribers the present state of some conversations.
func (x *Exchange) publish(talks []fusion.Talk) {
	x.publishMu.Lock()
	defer x.publishMu.Unlock()
	x.mu.Lock()
	subscribers := slices.Collect(x.watchers.All)
	x.mu.Unlock()
	for _, t := range talks {
		s, _ := x.State(t)
		for _, f := range subscribers {
			f(s)
		}
	}
	x.broadcastStates(talks)
}

// Close ends all conversations and their recordings. Nobody can join afterwards.
func (x *Exchange) Close() {
	x.mu.Lock()
	x.closed = true
	// The legs of other nodes stay in their conversations, under another arbiter: they must not hear of this.
	x.speechNodes.Store(new([]string))
	x.mu.Unlock()
	for _, r := range x.allRooms() {
		r.endForAll("shutting_down")
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, r := range x.rooms { // the rooms of patches stay open without participants
		r.mu.Lock()
		r.close()
		r.mu.Unlock()
	}
	clear(x.rooms)
	if x.nodes.resyncTimer != nil {
		x.nodes.resyncTimer.Stop()
	}
}
