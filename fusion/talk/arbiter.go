package talk

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/floor"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// On a site of several nodes one of them, the arbiter, decides who gets the floor. The others follow it: they
// send it their seats' requests, and an inventory of their seats and bursts whenever the arbiter changes.
// An epoch numbers one arbiter's term. A room is one conversation at this node.

// proxy represents, at the arbiter, a leg of another node. That node delivers speech and floor messages to
// the leg.
type proxy struct {
	unit fusion.Number
}

func (p *proxy) Unit() fusion.Number          { return p.unit }
func (p *proxy) Outlet() voice.Outlet         { return nil }
func (p *proxy) Format() codec.Params         { return codec.Params{} }
func (p *proxy) SingleStream() bool           { return false }
func (p *proxy) Begin(voice.Info) (int, bool) { return 0, false }
func (p *proxy) End(voice.Info, int)          {}
func (p *proxy) Indicate(Indication)          {}

// proxySeat makes the seat of another node's leg.
func (x *Exchange) proxySeat(node string, info seatInfo) *seat {
	s := &seat{exchange: x, id: info.ID, talk: info.Talk, node: node, leg: &proxy{info.Unit},
		speaker: Speaker{Unit: info.Unit}}
	s.update(info)
	return s
}

// update copies what another node says about its seat.
func (s *seat) update(info seatInfo) {
	s.opt = JoinOptions{
		Name: info.Name, Via: info.Via, Terminal: info.Terminal, MayTalk: info.MayTalk, MayEmergency: info.MayEmergency,
		Priority: info.Priority, Dispatcher: info.Dispatcher, Monitor: info.Monitor, Site: info.Site, Net: info.Net,
		Yields: info.Yields,
	}
	s.talkerName = info.TalkerName
	s.deaf, s.siteListeners = info.Deaf, info.Hearing
}

// describe returns what other nodes need to know about the seat. It is the reverse of update.
func (s *seat) describe() seatInfo {
	o := s.opt
	return seatInfo{
		ID: s.id, Talk: s.talk, Unit: s.unit(), Name: o.Name, Via: o.Via, Terminal: o.Terminal, Priority: o.Priority, MayTalk: o.MayTalk,
		MayEmergency: o.MayEmergency, Dispatcher: o.Dispatcher, Monitor: o.Monitor, Deaf: !s.canHear(), Site: o.Site,
		Hearing: s.siteListeners, TalkerName: s.talkerName, Net: o.Net, Yields: o.Yields,
	}
}

// handleAsArbiter handles a message from another node to the arbiter. x.mu is held.
func (x *Exchange) handleAsArbiter(node string, msg nodeMessage) {
	if x.nodes.arbiter.Node != x.deps.Self || msg.Epoch != x.nodes.arbiter.epoch() {
		x.send(node, nodeMessage{Refuse: true}) // we aren't that epoch's arbiter; the node will try again
		return
	}
	if msg.Input != nil {
		x.applyRemoteInput(node, *msg.Input)
		return
	}
	// An inventory is complete: add all that it lists, then remove the node's other seats and bursts.
	reportedSeats := make(map[fusion.ID]bool, len(msg.Inventory.Seats))
	for _, info := range msg.Inventory.Seats {
		reportedSeats[info.ID] = true
		x.applyRemoteInput(node, floorRequest{Kind: floor.Join, Seat: info.ID, Talk: info.Talk, Info: &info})
		x.resendHolder(node, info)
	}
	for _, in := range append(msg.Inventory.OnAir, msg.Inventory.Pending...) {
		x.applyRemoteInput(node, in)
	}
	reportedBursts := make(map[fusion.ID]bool, len(msg.Inventory.OnAir)+len(msg.Inventory.Pending))
	for _, in := range append(msg.Inventory.OnAir, msg.Inventory.Pending...) {
		reportedBursts[in.Burst] = true
	}
	for _, r := range x.allRoomsLocked() {
		r.mu.Lock()
		for _, s := range slices.Clone(r.joined) {
			if s.node == node && !reportedSeats[s.id] {
				r.dismiss(s)
			}
		}
		h, floorTaken := r.holder()
		talksAtNode := floorTaken && r.seats[h.Seat] != nil && r.seats[h.Seat].node == node
		if talksAtNode && !reportedBursts[h.Burst] {
			// The holder has released the floor, but that message was lost.
			r.handle(floor.Input{Kind: floor.Release, Seat: h.Seat})
		}
		r.closeIfUnused()
		r.mu.Unlock()
	}
	// A new arbiter's floors wait for the inventories of all nodes. This one has now come.
	x.nodes.reported[node] = true
	delete(x.nodes.awaited, node)
	delete(x.nodes.awaitedSince, node)
	for _, other := range msg.Inventory.Hears { // nodes that the sender hears may have bursts on the air, too
		if !x.nodes.reported[other] && !x.nodes.awaited[other] && other != x.deps.Self {
			x.awaitInventory(other)
		}
	}
	x.settle()
	x.sendStates(node)
}

// applyRemoteInput tells the floor what happened at a seat of another node. x.mu is held.
func (x *Exchange) applyRemoteInput(node string, in floorRequest) {
	r := x.rooms[in.Talk]
	if r == nil && in.Kind == floor.Join && in.Talk.Group != 0 {
		r, _ = x.findRoom(in.Talk) // if the group isn't known here yet, Regroup queries the other nodes later
	}
	if r == nil || r.duplex { // if the call isn't known here yet, OpenCall queries the other nodes later
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.seats[in.Seat]
	switch {
	case in.Kind == floor.ForceClear || in.Kind == floor.EmergencyClear:
		r.handle(in.toInput(time.Now()))
	case in.Kind == floor.Join && s == nil && in.Info != nil:
		s = x.proxySeat(node, *in.Info)
		s.room.Store(r)
		r.admit(s)
	case s == nil || s.node != node: // the seat has left, or belongs to another node
	case in.Kind == floor.Join && in.Info != nil:
		s.update(*in.Info)
	case in.Kind == floor.Leave:
		s.endCause = in.Ended
		r.dismiss(s)
		r.closeIfUnused()
	case in.Kind == floor.Meet && in.Info != nil: // somebody talks at another site
		s.update(*in.Info)
		s.speaker.Unit = in.Unit
		r.handle(in.toInput(time.Now()))
	case in.Kind == floor.Carry: // the burst is already on the air at that node
		s.speaker.Unit = in.Unit
		r.adoptBurst(s, in)
	default:
		if in.Info != nil {
			s.update(*in.Info) // the talker's name may have changed
		}
		r.handle(in.toInput(time.Now()))
	}
	if in.Kind == floor.Join || in.Kind == floor.Leave {
		r.publishSeats()
	} else {
		r.publishSoon()
	}
}

// holder returns the floor's holder. It returns false if nobody talks or the room has no floor.
func (r *room) holder() (floor.Holding, bool) {
	if r.floor == nil {
		return floor.Holding{}, false
	}
	return r.floor.Holder()
}

// resendHolder tells a seat of another node who talks. A message sent under an earlier arbiter may have been
// lost. x.mu is held.
func (x *Exchange) resendHolder(node string, info seatInfo) {
	r := x.rooms[info.Talk]
	if r == nil || r.duplex {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.seats[info.ID]
	if s == nil || s.node != node {
		return
	}
	if h, floorTaken := r.floor.Holder(); floorTaken && h.Seat == s.id {
		return
	}
	// The floor answers a Join by saying who talks.
	r.handle(floor.Input{Kind: floor.Join, Seat: s.id, Who: s.participant()})
}

// adoptBurst takes over a burst that another node has on the air. Its talker needs no second grant.
func (r *room) adoptBurst(s *seat, in floorRequest) {
	outs := slices.Clone(r.decide(time.Now(), in.toInput(time.Now())))
	outs = slices.DeleteFunc(outs, func(o floor.Output) bool { return o.Type == floor.FloorGranted && o.To == s.id })
	r.applyOutputs(outs)
	r.resetTimer()
}

// becomeArbiter gives the room a new floor, which this node controls. A new epoch of the same arbiter needs
// one too, since another node may have arbitrated in between. r.mu and x.mu are held.
func (r *room) becomeArbiter(a Arbiter) {
	if r.duplex {
		return
	}
	// Open emergencies carry over: those of our old floor, and those that the previous arbiter told us of.
	now, emergencies := time.Now(), r.floor.Emergencies()
	if r.follows {
		emergencies = nil // a follower knew only its own seats
	}
	r.follows, r.arbiter = false, a
	r.floor = floor.Resume(r.floor.Config(), a.epoch(), now)
	r.floor.Alarm(emergencies...)
	for _, t := range r.talks {
		r.floor.Alarm(r.exchange.nodes.states[t].State.Alarms...)
	}
	// Tell the floor of a talker whose node is lost, or may be: they may resume before anybody else talks.
	switch b := r.onAir; {
	case b != nil && !b.local:
		r.floor.Missing(b.info.Burst, b.info.Talker)
	case b == nil:
		r.floor.Missing(r.lost.burst, r.lost.talker)
	}
	var outs []floor.Output
	feed := func(in floor.Input) { outs = append(outs, r.decide(now, in)...) }
	for _, s := range r.joined {
		feed(floor.Input{Kind: floor.Join, Seat: s.id, Who: s.participant()})
	}
	outs = outs[:0] // drop the answers to these Joins: the seats already know who talks
	// This node's bursts stay on the air, and their talkers need no second grant.
	for _, b := range r.carryRequests() {
		feed(b.toInput(now))
		outs = slices.DeleteFunc(outs, func(o floor.Output) bool { return o.Type == floor.FloorGranted })
	}
	for _, s := range r.joined {
		if s.pending != nil {
			feed(s.pending.toInput(now))
		}
	}
	r.applyOutputs(slices.Clone(outs))
	r.resetTimer()
	r.publishSoon()
}

// settle ends a floor's wait for the inventories of other nodes, so that it grants again. If the burst on the
// air comes from a node that hasn't sent one, its talker keeps the floor until that node is down or the wait
// times out (floor.Config.Settle). r.mu and x.mu are held.
func (r *room) settle() {
	if r.follows || r.floor == nil || !r.floor.Settling() || r.exchange.awaitsInventories() {
		return
	}
	nodes := &r.exchange.nodes
	burst := r.onAir
	talkerIsRemote := burst != nil && !burst.local
	if talkerIsRemote && !nodes.reported[burst.origin] && slices.Contains(nodes.up, burst.origin) {
		return
	}
	r.applyOutputs(slices.Clone(r.floor.Settle(time.Now())))
	r.resetTimer()
	r.publishSoon()
}

// removeNode removes a node that is down: its seats leave and its bursts end. r.mu is held.
func (r *room) removeNode(node string) {
	for _, s := range slices.Clone(r.joined) {
		if s.node == node {
			r.dismiss(s)
		}
	}
	for _, burst := range r.bursts() {
		if burst.origin == node {
			r.endRemoteBurst(burst, burstEnd{Burst: burst.info.Burst, Cause: nodeLost, Cut: true})
		}
	}
}

// sendOutputs sends the floor's outputs to the nodes whose seats they concern. Equal messages for one node
// are joined.
func (r *room) sendOutputs(outs []floor.Output) {
	byNode := make(map[string][]floorMessage)
	for _, o := range outs {
		s := r.seats[seatOf(o)]
		// speechNodes lists the other nodes that are up.
		if s == nil || s.node == thisNode || !slices.Contains(*r.exchange.speechNodes.Load(), s.node) {
			continue // a node that comes back must not get messages for the seats that it had before
		}
		list := byNode[s.node]
		msg := r.floorMessageOf(o, s)
		if n := len(list); n > 0 && list[n-1].sameExceptRecipients(msg) {
			list[n-1].To = append(list[n-1].To, s.id)
		} else {
			byNode[s.node] = append(list, msg)
		}
	}
	for node, list := range byNode {
		r.exchange.send(node, nodeMessage{Epoch: r.arbiter.epoch(), Floor: list})
	}
}

// seatOf gives the seat that an output is about; its node carries the output out.
func seatOf(o floor.Output) fusion.ID {
	if o.Type == floor.BurstStart || o.Type == floor.BurstEnd {
		return o.Talker
	}
	return o.To
}

func (r *room) floorMessageOf(o floor.Output, s *seat) floorMessage {
	msg := floorMessage{
		Type: o.Type, To: []fusion.ID{s.id}, Burst: o.Burst, Unit: o.Unit, Precedence: o.Precedence, Emergency: o.Emergency, Deny: o.Deny,
		Revoked: o.Revoked, Ended: o.Ended, Cut: o.Cut, Left: o.Left, Position: o.Position, Site: o.Site,
	}
	if t := r.seats[o.Talker]; t != nil {
		msg.Name = t.name()
	}
	switch o.Type {
	case floor.FloorGranted:
		msg.Hearing, msg.Turn = r.countListeners(s), r.nextGrantNumber()
	case floor.BurstStart:
		msg.Turn = r.nextGrantNumber()
	}
	return msg
}

// sameExceptRecipients reports whether two messages differ only in their recipients.
func (o floorMessage) sameExceptRecipients(p floorMessage) bool {
	switch o.Type {
	case floor.FloorTaken, floor.FloorIdle:
		return o.Type == p.Type && o.Burst == p.Burst && o.Name == p.Name && o.Unit == p.Unit &&
			o.Precedence == p.Precedence && o.Emergency == p.Emergency
	}
	return false
}

// A grant number is the arbiter's epoch followed by a counter.
const (
	grantCounterBits = 24
	grantCounterMask = 1<<grantCounterBits - 1
)

// nextGrantNumber numbers a grant. The higher number wins, in whatever order the nodes learn of two grants.
func (r *room) nextGrantNumber() uint64 {
	return (r.arbiter.epoch() << grantCounterBits) | (r.exchange.grantCount.Add(1) & grantCounterMask)
}
