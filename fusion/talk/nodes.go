package talk

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// Nodes carries messages between the exchanges of a site's nodes. Its methods don't block. What arrives is
// passed to Up, Down, Hear and Frame of the Exchange.
type Nodes interface {
	Send(node string, message []byte) // in order and exactly once, while the node is up
	Broadcast(message []byte)
	Frame(node string, frame []byte) // at once or not at all
}

// Special values of a node's name.
const (
	thisNode = "" // as a seat's node or a burst's origin
	allNodes = "" // as the recipient of send
)

// Arbiter says which node decides about the floors of a site's groups.
type Arbiter struct {
	Node   string   // empty: not known yet
	Term   uint64   // the Raft term
	Round  uint64   // counts the arbiters in that term
	Island bool     // the site has no leader
	Silent []string // nodes that count as up but weren't heard lately: an arbiter doesn't wait for them
}

// epoch numbers arbiters in the order of their terms.
func (a Arbiter) epoch() uint64 {
	const roundBits = 8
	return a.Term<<roundBits | a.Round
}

// resyncAfter is the pause before an inventory, the list of this node's seats and bursts, is sent again to a
// node that didn't know yet that it is the arbiter.
const resyncAfter = 50 * time.Millisecond

// inventoryTimeout is how long an arbiter waits for another node's inventory. It is the same for all groups.
func inventoryTimeout() time.Duration { return floorConfig(0, GroupConfig{}).Settle }

// otherNodes is what an exchange knows about the other nodes. Exchange.mu guards it, except incoming.
type otherNodes struct {
	arbiter      Arbiter
	up           []string
	awaited      map[string]bool             // nodes whose inventory this node, as a new arbiter, waits for
	reported     map[string]bool             // nodes whose inventory has arrived
	waitUntil    time.Time                   // when the wait for inventories times out
	awaitedSince map[string]time.Time        // when the wait began, for nodes that haven't reported since
	states       map[fusion.Talk]sharedState // as received from the arbiter
	resyncTimer  *time.Timer

	incoming incomingBursts
}

func (x *Exchange) singleNode() bool { return x.deps.Nodes == nil }

// isArbiter reports whether this node is the arbiter. x.mu is held.
func (x *Exchange) isArbiter() bool { return x.singleNode() || x.nodes.arbiter.Node == x.deps.Self }

func (x *Exchange) send(node string, msg nodeMessage) {
	b, err := encodeMessage(msg)
	if err != nil {
		x.deps.Log.Error("a message for another node cannot be written", "error", err)
		return
	}
	if node == allNodes {
		x.deps.Nodes.Broadcast(b)
		return
	}
	x.deps.Nodes.Send(node, b)
}

// toArbiter reports what happened at a seat of this node. While there is no arbiter, the seats keep it for
// the next one. x.mu is not needed.
func (r *room) toArbiter(in floorRequest) {
	if a := r.arbiter; a.Node != "" {
		r.exchange.send(a.Node, nodeMessage{Epoch: a.epoch(), Input: &in})
	}
}

// Arbitrate sets the arbiter. Calls of it, Up, Down and Hear come one at a time.
func (x *Exchange) Arbitrate(a Arbiter) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.closed || x.singleNode() {
		return
	}
	x.nodes.arbiter = a
	switch {
	case a.Node != x.deps.Self:
		x.nodes.awaited, x.nodes.reported, x.nodes.awaitedSince = nil, nil, nil
		for _, r := range x.allRoomsLocked() {
			r.mu.Lock()
			r.follow(a)
			r.closeIfUnused()
			r.mu.Unlock()
		}
		x.sendInventory()
	default:
		x.takeOver(a)
	}
}

// takeOver makes this node the arbiter: for its own seats at once, for those of other nodes when they have
// reported.
func (x *Exchange) takeOver(a Arbiter) {
	x.nodes.awaited, x.nodes.reported = make(map[string]bool), make(map[string]bool)
	x.nodes.awaitedSince = make(map[string]time.Time)
	x.nodes.waitUntil = time.Now().Add(inventoryTimeout())
	for _, node := range x.nodes.up {
		if !slices.Contains(a.Silent, node) {
			x.nodes.awaited[node], x.nodes.awaitedSince[node] = true, time.Now()
		}
	}
	for t, s := range x.nodes.states {
		if len(s.State.Alarms) > 0 {
			_, _ = x.findRoom(t) // an emergency outlives its arbiter, even in a group without participants here
		}
	}
	for _, r := range x.allRoomsLocked() {
		r.mu.Lock()
		r.becomeArbiter(a)
		r.closeIfUnused()
		r.mu.Unlock()
	}
	oldStates := x.nodes.states
	x.nodes.states = make(map[fusion.Talk]sharedState)
	for t := range oldStates {
		if x.rooms[t] == nil {
			go x.publish([]fusion.Talk{t})
		}
	}
	x.settle()
}

// settle lets floors grant again once the other nodes have reported what they have on the air. x.mu is held.
func (x *Exchange) settle() {
	if x.singleNode() || x.nodes.arbiter.Node != x.deps.Self {
		return
	}
	for _, r := range x.allRoomsLocked() {
		r.mu.Lock()
		r.settle()
		r.mu.Unlock()
	}
}

// awaitInventory stops floors from granting until a returning node has reported what it has on the air: it
// may have had its own arbiter. x.mu is held.
func (x *Exchange) awaitInventory(node string) {
	if x.nodes.arbiter.Node != x.deps.Self {
		return
	}
	now, wait := time.Now(), inventoryTimeout()
	// A node that comes and goes without reporting must not keep the floors closed. So its wait isn't
	// extended, and the next one begins after a pause.
	if now.Sub(x.nodes.awaitedSince[node]) > 2*wait {
		x.nodes.awaitedSince[node] = now
	}
	until := x.nodes.awaitedSince[node].Add(wait)
	if !until.After(now) {
		return
	}
	x.nodes.awaited[node] = true
	if until.After(x.nodes.waitUntil) {
		x.nodes.waitUntil = until
	}
	for _, r := range x.allRoomsLocked() {
		r.mu.Lock()
		if !r.follows && r.floor != nil {
			r.applyOutputs(slices.Clone(r.floor.Await(now, x.nodes.waitUntil)))
			r.resetTimer()
		}
		r.mu.Unlock()
	}
}

// awaitsInventories reports whether reports of other nodes are still missing. x.mu is held.
func (x *Exchange) awaitsInventories() bool {
	return len(x.nodes.awaited) > 0 && time.Now().Before(x.nodes.waitUntil)
}

// allRoomsLocked lists every room once. x.mu is held.
func (x *Exchange) allRoomsLocked() []*room {
	seen := make(map[*room]bool, len(x.rooms))
	var list []*room
	for _, r := range x.rooms {
		if !seen[r] {
			seen[r] = true
			list = append(list, r)
		}
	}
	return list
}

// sendInventory tells the arbiter everything about this node's seats and bursts. x.mu is held.
func (x *Exchange) sendInventory() {
	a := x.nodes.arbiter
	if a.Node == "" || a.Node == x.deps.Self || !slices.Contains(x.nodes.up, a.Node) {
		return
	}
	var all inventory
	for _, node := range x.nodes.up {
		if node != a.Node && !slices.Contains(a.Silent, node) {
			all.Hears = append(all.Hears, node)
		}
	}
	for _, r := range x.allRoomsLocked() {
		r.mu.Lock()
		// Unlock only after sending: else a press or a release could overtake the inventory and be undone by it.
		defer r.mu.Unlock()
		r.addToInventory(&all)
	}
	x.send(a.Node, nodeMessage{Epoch: a.epoch(), Inventory: &all})
}

// sendInventorySoon sends the inventory again after resyncAfter. x.mu is held.
func (x *Exchange) sendInventorySoon() {
	if x.nodes.resyncTimer != nil {
		return
	}
	x.nodes.resyncTimer = time.AfterFunc(resyncAfter, func() {
		x.mu.Lock()
		defer x.mu.Unlock()
		x.nodes.resyncTimer = nil
		if !x.closed {
			x.sendInventory()
		}
	})
}

// Up notes that a node is reachable. It is told who talks here and, if it is the arbiter, gets our inventory.
func (x *Exchange) Up(node string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.closed {
		return
	}
	if !slices.Contains(x.nodes.up, node) {
		x.nodes.up = append(x.nodes.up, node)
		x.awaitInventory(node)
		x.updateSpeechNodes()
	}
	for _, r := range x.allRoomsLocked() {
		r.mu.Lock()
		r.announce(node)
		r.mu.Unlock()
	}
	switch x.nodes.arbiter.Node {
	case x.deps.Self:
		x.sendStates(node)
	case node:
		x.sendInventory()
	}
}

// updateSpeechNodes updates the list of nodes that speech goes to. x.mu is held.
func (x *Exchange) updateSpeechNodes() {
	list := slices.Clone(x.nodes.up)
	x.speechNodes.Store(&list)
}

// Down notes that a node is gone: its seats leave and its bursts end.
func (x *Exchange) Down(node string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.nodes.up = slices.DeleteFunc(x.nodes.up, func(n string) bool { return n == node })
	x.updateSpeechNodes()
	for _, r := range x.allRoomsLocked() {
		r.mu.Lock()
		r.removeNode(node)
		r.closeIfUnused()
		r.mu.Unlock()
	}
	delete(x.nodes.awaited, node)
	delete(x.nodes.reported, node)
	x.settle()
}

// Hear handles a message from another node.
func (x *Exchange) Hear(node string, message []byte) {
	msg, err := decodeMessage(message)
	if err != nil {
		x.deps.Log.Warn("a message of another node cannot be read", "node", node, "error", err)
		return
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.closed {
		return
	}
	switch {
	case msg.Begin != nil:
		x.handleBurstStart(node, *msg.Begin)
	case msg.End != nil:
		x.handleBurstEnd(node, *msg.End)
	case msg.Query != nil:
		x.describeCall(node, *msg.Query)
	case msg.Journal != nil:
		msg.Journal.Event.At = time.UnixMilli(msg.Journal.At)
		x.deps.Note(msg.Journal.Event)
	case msg.Inventory != nil || msg.Input != nil:
		x.handleAsArbiter(node, msg)
	case node != x.nodes.arbiter.Node:
		// Messages of a former arbiter no longer count.
	case msg.Refuse:
		x.sendInventorySoon()
	case msg.States != nil:
		x.handleStates(*msg.States)
	case msg.Epoch == x.nodes.arbiter.epoch():
		x.applyFloorMessages(msg.Floor)
	}
}
