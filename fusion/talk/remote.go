package talk

import (
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/floor"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// Bursts of other nodes. Each burst goes to every node of the site: so late entry works everywhere, and the
// recording survives the loss of the talker's node.

// If two bursts compete, the higher grant number (Turn in a message) stays on the air. A burst that was
// replaced or has ended becomes a tail: it stays open for its last packets. A burst that is cut closes at once.

const (
	maxEarlyBursts = 64              // bursts whose frames came before their announcement
	maxTail        = 2 * time.Second // how long a replaced burst stays open if its end isn't announced
)

// incomingBursts finds the burst of a frame. It has its own lock, held only for moments: each talker sends 50
// frames a second.
type incomingBursts struct {
	mu     sync.Mutex
	bursts map[fusion.ID]*liveBurst
	early  voice.Early[fusion.ID]
}

// lostBurst describes the burst that was on the air when its node was lost. Its talker may come back by
// another leg.
type lostBurst struct {
	burst       fusion.ID
	talker      fusion.Number
	origin      string
	grantNumber uint64
	precedence  fusion.Precedence
	emergency   bool
}

// nodeLost is the cause when a burst ended because its node was lost.
const nodeLost = "node_lost"

// push sends one packet of a talker at this node to all listeners, here and at other nodes.
func (burst *liveBurst) push(p *voice.Packet) {
	burst.stream.Push(p)
	x := burst.talker.exchange
	if x.singleNode() {
		return
	}
	b := x.frameBuffers.Get().(*[]byte)
	frame := appendFrame((*b)[:0], burst.info.Burst, p)
	for _, node := range *x.speechNodes.Load() {
		x.deps.Nodes.Frame(node, frame)
	}
	*b = frame
	x.frameBuffers.Put(b)
}

// startMessage announces a burst of this node.
func (burst *liveBurst) startMessage() *burstStart {
	i := burst.info
	return &burstStart{
		Burst: i.Burst, Talk: burst.talker.talk, Seat: burst.talker.id, Terminal: burst.talker.opt.Terminal,
		Talker: i.Talker, Name: i.Name, Precedence: i.Precedence, Emergency: i.Emergency, Exercise: i.Exercise,
		Yields: i.Yields,
		Codec:  burst.stream.Source(), Press: burst.press, Turn: burst.grantNumber, Age: time.Since(burst.start).Milliseconds(),
		Via: burst.talker.opt.Via, Site: i.Site, Net: i.Net, From: i.From, Hops: i.Hops,
	}
}

// handleBurstStart opens a burst that another node has announced. x.mu is held.
func (x *Exchange) handleBurstStart(node string, b burstStart) {
	r := x.rooms[b.Talk]
	if r == nil {
		if isCall(b.Talk) {
			return // the call isn't known here yet; OpenCall queries the other nodes later
		}
		var err error
		if r, err = x.findRoom(b.Talk); err != nil {
			x.deps.Log.Warn("a burst of another node in a group that is not known here", "node", node, "talk", b.Talk.String())
			return
		}
	}
	if b.Burst.IsZero() {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if burst := x.nodes.incoming.find(b.Burst); burst != nil {
		if b.Turn <= burst.grantNumber || x.rooms[burst.talker.talk] != r {
			return
		}
		// A known burst with a higher grant number is another site's, which now comes over another link. Close
		// the old stream now, so that its end can't end the new one.
		r.endRemoteBurst(burst, burstEnd{Burst: b.Burst, Cause: floor.LinkLost.String(), Cut: true})
	}
	r.startRemoteBurst(node, b)
}

func (r *room) startRemoteBurst(node string, b burstStart) {
	s := r.seats[b.Seat]
	if s == nil || s.node != node {
		// The talker has no seat here, so make one that stands in for it.
		s = r.exchange.proxySeat(node, seatInfo{ID: b.Seat, Talk: b.Talk, Unit: b.Talker, Name: b.Name,
			Terminal: b.Terminal, Via: b.Via, Site: b.Site, Net: b.Net})
	}
	info := voice.Info{
		Burst: b.Burst, Talk: b.Talk, Talker: b.Talker, Name: b.Name, Precedence: b.Precedence,
		Emergency: b.Emergency, Exercise: b.Exercise, Site: b.Site, Net: b.Net, From: b.From, Hops: b.Hops,
		Yields: b.Yields,
	}
	age := min(max(time.Duration(b.Age)*time.Millisecond, 0), time.Hour)
	burst := r.openBurst(s, info, b.Codec, node, time.Now().Add(-age))
	burst.press, burst.grantNumber = b.Press, b.Turn
	burst.catchUp(&r.exchange.nodes.incoming)
	if r.duplex {
		r.addRemoteStream(burst)
		return
	}
	if r.onAir != nil && r.onAir.grantNumber > burst.grantNumber {
		r.keepAsTail(burst) // another burst has replaced it already: recorded, not heard
		return
	}
	r.takeOffAir()
	r.onAir, r.lost = burst, lostBurst{}
	listeners := r.floor.Hears()
	for _, l := range r.joined {
		if slices.Contains(listeners, l.id) {
			const fromStart = true
			r.attach(burst, l, fromStart)
		}
	}
	r.notifySiteLegs(noEndCause) // tells other sites what is on the air
	r.publishSoon()
}

// takeOffAir takes the present burst off the air for a later one. Its node ends it.
func (r *room) takeOffAir() {
	if r.onAir != nil {
		r.keepAsTail(r.onAir)
		r.onAir = nil
	}
}

// keepAsTail keeps a replaced burst open until its end comes.
func (r *room) keepAsTail(burst *liveBurst) {
	r.tails = append(r.tails, burst)
	if burst.timer == nil {
		burst.timer = time.AfterFunc(maxTail, func() { r.exchange.closeTail(burst) })
	}
}

// restoreReplaced puts a replaced burst back on the air if it hasn't ended. That happens when two grants
// conflicted and the later one was withdrawn.
func (r *room) restoreReplaced() {
	if r.onAir != nil || r.floor == nil {
		return
	}
	for _, burst := range r.tails {
		if !burst.finished && (r.onAir == nil || burst.grantNumber > r.onAir.grantNumber) {
			r.onAir = burst
		}
	}
	if r.onAir == nil {
		return
	}
	if r.onAir.timer != nil {
		r.onAir.timer.Stop()
		r.onAir.timer = nil
	}
	r.tails = slices.DeleteFunc(r.tails, func(burst *liveBurst) bool { return burst == r.onAir })
	r.updateListeners()
	r.publishSoon()
}

// carryRequests describes this node's bursts on the air for the arbiter.
func (r *room) carryRequests() (list []floorRequest) {
	for _, burst := range append(slices.Clone(r.tails), r.onAir) {
		if burst != nil && burst.local && !burst.finished {
			list = append(list, burst.carryRequest())
		}
	}
	return list
}

// closeTail closes an ended or replaced burst after the wait for its last packets.
func (x *Exchange) closeTail(burst *liveBurst) {
	x.mu.Lock()
	defer x.mu.Unlock()
	// Find the room by the conversation: the seat may have left before a patch moved the burst.
	r := x.rooms[burst.talker.talk]
	if r == nil {
		return // the room was closed together with its bursts
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.onAir == burst {
		return // it is on the air again
	}
	r.tails = slices.DeleteFunc(r.tails, func(t *liveBurst) bool { return t == burst })
	if burst.local && !burst.finished { // it was replaced, and nobody has ended it
		burst.cause = floor.Superseded.String()
		burst.talker.outgoing.CompareAndSwap(burst, nil)
		r.indicateDeferred(burst.talker) // tells the talker who has the floor now
		const cut = true
		r.broadcastEnd(burst, cut)
	}
	if !burst.finished {
		r.releasePresses(burst)
	}
	burst.close()
	r.closeIfUnused()
}

// handleBurstEnd ends a burst of another node. x.mu is held.
func (x *Exchange) handleBurstEnd(node string, e burstEnd) {
	burst := x.nodes.incoming.find(e.Burst)
	if burst == nil || burst.origin != node {
		return
	}
	r := x.rooms[burst.talker.talk]
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.endRemoteBurst(burst, e)
	r.settle() // a new arbiter's floor may have waited for this burst
	r.closeIfUnused()
}

// endRemoteBurst ends one burst of another node, on the air or replaced.
func (r *room) endRemoteBurst(burst *liveBurst, e burstEnd) {
	burst.cause, burst.finished = e.Cause, true
	r.removeRemoteStream(burst)
	if r.onAir == burst {
		r.onAir = nil
		if e.Cause == nodeLost {
			r.lost = lostBurst{burst: burst.info.Burst, talker: burst.info.Talker, origin: burst.origin,
				grantNumber: burst.grantNumber, precedence: burst.info.Precedence, emergency: burst.info.Emergency}
		}
		r.tails = append(r.tails, burst)
		r.publishSoon()
	}
	// One press of the talk key may go to several conversations; devices may hear its rest in another one.
	r.releasePresses(burst)
	if burst.timer != nil {
		burst.timer.Stop()
	}
	defer r.notifySiteLegs(e.Cause)
	defer r.restoreReplaced()
	if e.Cut {
		r.tails = slices.DeleteFunc(r.tails, func(t *liveBurst) bool { return t == burst })
		burst.close()
		return
	}
	burst.timer = time.AfterFunc(tailTime, func() { r.exchange.closeTail(burst) })
}

// Frame handles a frame of speech from another node. It allocates nothing for a burst that is on the air.
func (x *Exchange) Frame(node string, frame []byte) {
	if len(frame) < frameHeaderSize {
		return
	}
	now := time.Now()
	burst := x.nodes.incoming.findOrKeep(fusion.ID(frame[:frameBurstIDSize]), frame, now)
	if burst != nil && burst.origin == node {
		burst.receive(frame, now)
	}
}

// catchUp plays the packets that came before the burst was announced. New packets wait meanwhile: if one
// overtook them, they would count as repetitions.
func (burst *liveBurst) catchUp(in *incomingBursts) {
	burst.packetMu.Lock()
	defer burst.packetMu.Unlock()
	for _, f := range in.add(burst) {
		burst.pushFrame(f, time.Now())
	}
}

// receive handles a packet from another node. Two paths may deliver packets at the same time.
func (burst *liveBurst) receive(frame []byte, at time.Time) {
	burst.packetMu.Lock()
	defer burst.packetMu.Unlock()
	burst.pushFrame(frame, at)
}

// pushFrame passes a packet on to the stream. packetMu is held.
func (burst *liveBurst) pushFrame(frame []byte, at time.Time) {
	if parseFrame(frame, &burst.packet) == nil {
		burst.packet.Arrived = at
		burst.stream.Push(&burst.packet)
	}
}

func (in *incomingBursts) find(burstID fusion.ID) *liveBurst {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.bursts[burstID]
}

// findOrKeep finds the burst of a frame, or keeps the frame until the burst is announced.
func (in *incomingBursts) findOrKeep(burstID fusion.ID, frame []byte, now time.Time) *liveBurst {
	in.mu.Lock()
	defer in.mu.Unlock()
	if burst := in.bursts[burstID]; burst != nil {
		return burst
	}
	in.early.Most = maxEarlyBursts
	in.early.Keep(burstID, frame, now)
	return nil
}

// add registers a burst and returns the frames that arrived before its announcement.
func (in *incomingBursts) add(burst *liveBurst) [][]byte {
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.bursts == nil {
		in.bursts = make(map[fusion.ID]*liveBurst)
	}
	in.bursts[burst.info.Burst] = burst
	return in.early.Take(burst.info.Burst, time.Now())
}

func (in *incomingBursts) remove(burstID fusion.ID) {
	in.mu.Lock()
	defer in.mu.Unlock()
	delete(in.bursts, burstID)
}

// openBurst begins a stream and its recording.
func (r *room) openBurst(s *seat, info voice.Info, source codec.ID, origin string, start time.Time) *liveBurst {
	burst := &liveBurst{info: info, talker: s, start: start, origin: origin, local: origin == thisNode}
	burst.recording = r.record(BurstInfo{Info: r.asRecorded(info), Groups: r.groups(), Start: start,
		Codec: source.String(), Origin: origin})
	var talkerSink voice.Sink
	if burst.local {
		talkerSink = s.sink()
	}
	burst.stream = r.exchange.deps.Switch.Open(info, source, burst.recording, talkerSink)
	return burst
}

// broadcastEnd tells the other nodes that a burst of this node has ended.
func (r *room) broadcastEnd(burst *liveBurst, cut bool) {
	if burst.local && !r.exchange.singleNode() {
		r.exchange.send(allNodes, nodeMessage{End: &burstEnd{Burst: burst.info.Burst, Cause: burst.cause, Cut: cut}})
	}
}
