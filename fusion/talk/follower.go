package talk

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/floor"
)

// A room follows when another node, the arbiter, decides who gets the floor. Its own floor then only keeps
// track of this node's seats, and decides nothing. r.tails are bursts that have ended or were replaced, whose
// last packets may still come. r.lost is the burst that was on the air when its node was lost.

// follow puts a room under another node's floor. r.mu and x.mu are held.
func (r *room) follow(a Arbiter) {
	if r.duplex {
		return
	}
	alreadyFollows := r.follows
	r.follows, r.arbiter = true, a
	if alreadyFollows {
		return
	}
	for _, s := range slices.Clone(r.joined) {
		if s.node != thisNode {
			r.unseat(s)
		}
	}
	r.floor = r.localFloor(r.floor.Config())
	r.resetTimer()
	r.publishSoon()
}

// localFloor makes a floor for the seats of this node.
func (r *room) localFloor(c floor.Config) *floor.Machine {
	const noEpoch = 0 // this floor grants nothing
	m := floor.New(c, noEpoch)
	for _, s := range r.joined {
		if s.node == thisNode {
			m.Handle(time.Now(), floor.Input{Kind: floor.Join, Seat: s.id, Who: s.participant()})
		}
	}
	return m
}

// passToArbiter tells the arbiter what happened at a seat of this node, and does here what can't wait.
func (r *room) passToArbiter(in floor.Input) {
	s := r.seats[in.Seat]
	switch in.Kind {
	case floor.ForceClear, floor.EmergencyClear:
		r.toArbiter(floorRequest{Kind: in.Kind, Talk: r.talks[0], Unit: in.Unit})
		return
	case floor.Join, floor.Leave:
		r.floor.Handle(time.Now(), in)
	}
	if s == nil {
		return
	}
	request := floorRequest{
		Kind: in.Kind, Seat: s.id, Talk: s.talk, Burst: in.Burst, Precedence: in.Precedence, Emergency: in.Emergency,
		Resume: in.Resume, Unit: in.Unit, Ended: in.Ended, Site: in.Site,
	}
	switch in.Kind {
	case floor.Join, floor.Meet: // Meet: somebody talks at another site
		info := s.describe()
		request.Info = &info
	case floor.Request, floor.BreakIn, floor.EmergencyRaise:
		if s.talkerName != "" { // the arbiter needs the present talker's name
			info := s.describe()
			request.Info = &info
		}
		if r.resumeLostBurst(s, request) {
			return
		}
	case floor.Release, floor.Leave:
		r.stopTalking(s, in)
	case floor.Media:
		if r.currentPacket != nil && r.pushLatePacket(s) {
			return
		}
	}
	r.toArbiter(request)
}

// stopTalking ends the burst of a seat that releases the floor or leaves. We don't wait for the arbiter's
// BurstEnd: the arbiter may be gone, and its message wouldn't reach a seat that has left.
func (r *room) stopTalking(s *seat, in floor.Input) {
	if burst := s.outgoing.Load(); burst != nil {
		o := floor.Output{Type: floor.BurstEnd, Burst: burst.info.Burst, Ended: floor.Released}
		if in.Kind == floor.Leave {
			o.Ended = floor.Left
		}
		if in.Ended != 0 { // the input names its own cause
			o.Ended = in.Ended
		}
		r.finishBurst(o)
		r.publishSoon()
	}
}

// pushLatePacket adds r.currentPacket to the seat's burst that has just ended. It reports whether there is
// one.
func (r *room) pushLatePacket(s *seat) bool {
	for _, burst := range r.tails {
		if burst.local && burst.talker == s {
			burst.push(r.currentPacket)
			return true
		}
	}
	return false
}

// resumeLostBurst lets a talker continue at once if the talker's node was lost together with the arbiter: nobody else
// can have been granted the floor. The next arbiter is told that the burst is on the air here. It returns false if the
// request is one for the arbiter to decide.
func (r *room) resumeLostBurst(s *seat, request floorRequest) bool {
	lost, previous := r.lost, r.onAir
	// A burst that was resumed here may move on to another leg, for example when a browser's media connects.
	changesLeg := previous != nil && previous.local && !previous.resumedFrom.IsZero()
	if previous != nil && (changesLeg || !previous.local) {
		// The burst to resume isn't in r.lost, since it still counts as on the air.
		lost = lostBurst{burst: previous.info.Burst, talker: previous.info.Talker, origin: previous.origin,
			grantNumber: previous.grantNumber, precedence: previous.info.Precedence, emergency: previous.info.Emergency}
	}
	namesLostBurst := !request.Resume.IsZero() && lost.burst == request.Resume
	if !namesLostBurst || lost.talker != s.unit() || lost.talker == 0 {
		return false // only the same talker may resume, and a talker without a unit can't be recognised
	}
	hasOtherArbiter := r.arbiter.Node != lost.origin && r.arbiter.Node != ""
	if hasOtherArbiter && !changesLeg {
		return false // that arbiter decides
	}
	// The higher grant number makes the new burst replace the lost one at every node.
	r.startBurst(floor.Output{Type: floor.BurstStart, Burst: request.Burst, Talker: s.id, Unit: lost.talker,
		Precedence: lost.precedence, Emergency: lost.emergency}, lost.grantNumber+1)
	if changesLeg {
		r.finishBurst(floor.Output{Type: floor.BurstEnd, Burst: previous.info.Burst, Ended: floor.Left})
	}
	if burst := r.onAir; burst != nil && burst.local {
		burst.resumedFrom = request.Resume
		r.toArbiter(burst.carryRequest())
	}
	r.indicate(floor.Output{Type: floor.FloorGranted, To: s.id, Burst: request.Burst, Precedence: lost.precedence,
		Emergency: lost.emergency}, "", r.countListeners(s))
	r.publishSoon()
	return true
}

// addToInventory adds the room's seats, unanswered requests and bursts to the inventory for the arbiter.
func (r *room) addToInventory(all *inventory) {
	if !r.follows {
		return
	}
	for _, s := range r.joined {
		if s.node != thisNode {
			continue
		}
		info := s.describe()
		s.reportedHearing = !info.Deaf
		all.Seats = append(all.Seats, info)
		if s.pending != nil {
			all.Pending = append(all.Pending, *s.pending)
		}
	}
	all.OnAir = append(all.OnAir, r.carryRequests()...)
}

// carryRequest asks the arbiter to adopt a burst that is already on the air.
func (burst *liveBurst) carryRequest() floorRequest {
	return floorRequest{
		Kind: floor.Carry, Seat: burst.talker.id, Talk: burst.talker.talk, Burst: burst.info.Burst,
		Precedence: burst.info.Precedence, Emergency: burst.info.Emergency, Resume: burst.resumedFrom,
		Age: time.Since(burst.start).Milliseconds(), Unit: burst.info.Talker, Site: burst.info.Site,
	}
}

// reportHearing tells the arbiter which seats have begun or stopped to hear. r.mu is held.
func (r *room) reportHearing() {
	if !r.follows {
		return
	}
	for _, s := range r.joined {
		if canHear := s.canHear(); s.node == thisNode && canHear != s.reportedHearing {
			s.reportedHearing = canHear
			info := s.describe()
			// A repeated Join updates what the arbiter knows of the seat.
			r.toArbiter(floorRequest{Kind: floor.Join, Seat: s.id, Talk: s.talk, Info: &info})
		}
	}
}

// applyFloorMessages carries out the arbiter's floor messages to seats of this node. x.mu is held.
func (x *Exchange) applyFloorMessages(messages []floorMessage) {
	for i := range messages {
		msg := &messages[i]
		for _, id := range msg.To {
			s := x.seats[id]
			if s == nil {
				continue
			}
			r := s.lockRoom()
			if !s.left && r.follows {
				r.applyFloorMessage(s, msg)
			}
			r.mu.Unlock()
		}
	}
}

// applyFloorMessage carries out one message for a seat; indicate passes it on to the seat's leg. msg.Turn is
// the grant number, which decides between competing bursts.
func (r *room) applyFloorMessage(s *seat, msg *floorMessage) {
	out := msg.output(s.id)
	switch msg.Type {
	case floor.BurstStart:
		if burst := r.onAir; burst == nil || burst.info.Burst != msg.Burst {
			r.startBurst(out, msg.Turn)
		}
		r.publishSoon()
	case floor.BurstEnd:
		burst := s.outgoing.Load()
		stillTalks := burst != nil && burst.info.Burst == msg.Burst
		toldToStop := s.lastIndication == lastIndication{Revoked, msg.Burst}
		if stillTalks && msg.Ended != floor.Released && !toldToStop {
			// The talker has neither released the floor nor been told to stop: the arbiter thought it was gone.
			// So tell the talker now.
			out.Type, out.Revoked = floor.FloorRevoke, floor.RevokeOther
			r.indicate(out, "", 0)
			out.Type = floor.BurstEnd
		}
		r.finishBurst(out)
		if msg.Ended == floor.Superseded {
			r.indicateDeferred(s)
		}
		r.publishSoon()
	case floor.FloorGranted:
		// BurstStart comes first. It is missing only if it was sent under an earlier arbiter; then the new
		// one was asked again, and answers with the grant alone.
		if s.pending != nil && s.pending.Burst == msg.Burst && r.findBurst(msg.Burst) == nil {
			r.startBurst(out, msg.Turn)
			r.publishSoon()
		}
		r.indicate(out, msg.Name, msg.Hearing)
	case floor.FloorTaken, floor.FloorIdle:
		// The arbiter said this before it knew that the seat goes on talking here (resumeLostBurst).
		if s.outgoing.Load() != nil {
			s.deferredMessage = msg
			return
		}
		r.indicate(out, msg.Name, msg.Hearing)
	default:
		r.indicate(out, msg.Name, msg.Hearing)
	}
}

// indicateDeferred tells a seat who has the floor, after its own burst was replaced. That message was held
// back while the seat talked.
func (r *room) indicateDeferred(s *seat) {
	if msg := s.deferredMessage; msg != nil {
		s.deferredMessage = nil
		r.indicate(msg.output(s.id), msg.Name, msg.Hearing)
	}
}
