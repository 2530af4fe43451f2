package talk

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/floor"
)

// A room that follows has a floor for the seats of this node only. That floor decides nothing: the arbiter's
// does, at another node.

// follow puts a room under another node's floor. r.mu and x.mu are held.
func (r *room) follow(a Arbiter) {
	if r.duplex {
		return
	}
	was := r.follows
	r.follows, r.arbiter = true, a
	if was {
		return
	}
	for _, s := range slices.Clone(r.joined) {
		if s.node != "" {
			r.unseat(s)
		}
	}
	r.floor = r.localFloor(r.floor.Config())
	r.resetTimer()
	r.changed()
}

// localFloor makes a floor for the seats of this node.
func (r *room) localFloor(c floor.Config) *floor.Machine {
	m := floor.New(c, 0)
	for _, s := range r.joined {
		if s.node == "" {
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
	w := floorRequest{
		Kind: in.Kind, Seat: s.id, Talk: s.talk, Burst: in.Burst, Precedence: in.Precedence, Emergency: in.Emergency, Resume: in.Resume, Unit: in.Unit, Ended: in.Ended,
		Site: in.Site,
	}
	switch in.Kind {
	case floor.Join, floor.Meet:
		info := s.describe()
		w.Info = &info
	case floor.Request, floor.BreakIn, floor.EmergencyRaise:
		if s.talkerName != "" {
			info := s.describe()
			w.Info = &info
		}
		if r.resumeLostBurst(s, w) {
			return
		}
	case floor.Release, floor.Leave:
		r.stopTalking(s, in)
	case floor.Media:
		if r.packet != nil && r.passTail(s) {
			return
		}
	}
	r.toArbiter(w)
}

// stopTalking ends the burst of a seat that releases the floor or leaves. The arbiter would say so, too, but
// it may be gone, and it has nobody to tell once the seat has left.
func (r *room) stopTalking(s *seat, in floor.Input) {
	if burst := s.out.Load(); burst != nil {
		o := floor.Output{Type: floor.BurstEnd, Burst: burst.info.Burst, Ended: floor.Released}
		if in.Kind == floor.Leave {
			o.Ended = floor.Left
		}
		if in.Ended != 0 {
			o.Ended = in.Ended
		}
		r.finishBurst(o)
		r.changed()
	}
}

// passTail sends the last packets of a burst that has just ended.
func (r *room) passTail(s *seat) bool {
	for _, burst := range r.tails {
		if burst.local && burst.talker == s {
			burst.push(r.packet)
			return true
		}
	}
	return false
}

// resumeLostBurst lets a talker continue at once whose node was lost together with the arbiter: nobody else
// can have been granted the floor. The next arbiter is told that the burst is on the air here.
func (r *room) resumeLostBurst(s *seat, w floorRequest) bool {
	l, before := r.lost, r.onAir
	// It continues here already, and now moves to another leg of this node: a page whose media has come up.
	leg := before != nil && before.local && !before.resumed.IsZero()
	if before != nil && (leg || !before.local) {
		l = lostBurst{before.info.Burst, before.info.Talker, before.origin, before.turn, before.info.Precedence, before.info.Emergency}
	}
	if w.Resume.IsZero() || l.burst != w.Resume || l.talker != s.unit() || l.talker == 0 || !leg && r.arbiter.Node != l.origin && r.arbiter.Node != "" {
		return false
	}
	r.startBurst(floor.Output{Type: floor.BurstStart, Burst: w.Burst, Talker: s.id, Unit: l.talker,
		Precedence: l.precedence, Emergency: l.emergency}, l.turn+1)
	if leg {
		r.finishBurst(floor.Output{Type: floor.BurstEnd, Burst: before.info.Burst, Ended: floor.Left})
	}
	if burst := r.onAir; burst != nil && burst.local {
		burst.resumed = w.Resume
		r.toArbiter(burst.carryRequest())
	}
	r.indicate(floor.Output{Type: floor.FloorGranted, To: s.id, Burst: w.Burst, Precedence: l.precedence,
		Emergency: l.emergency}, "", r.countListeners(s))
	r.changed()
	return true
}

// addToInventory adds this room to the report for the arbiter.
func (r *room) addToInventory(all *inventory) {
	if !r.follows {
		return
	}
	for _, s := range r.joined {
		if s.node != "" {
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

// carryRequest describes a burst on the air for the arbiter.
func (burst *liveBurst) carryRequest() floorRequest {
	return floorRequest{
		Kind: floor.Carry, Seat: burst.talker.id, Talk: burst.talker.talk, Burst: burst.info.Burst,
		Precedence: burst.info.Precedence, Emergency: burst.info.Emergency, Resume: burst.resumed,
		Age: time.Since(burst.start).Milliseconds(), Unit: burst.info.Talker, Site: burst.info.Site,
	}
}

// reportHearing tells the arbiter which seats have begun or stopped to hear. r.mu is held.
func (r *room) reportHearing() {
	if !r.follows {
		return
	}
	for _, s := range r.joined {
		if able := s.canHear(); s.node == "" && able != s.reportedHearing {
			s.reportedHearing = able
			info := s.describe()
			r.toArbiter(floorRequest{Kind: floor.Join, Seat: s.id, Talk: s.talk, Info: &info})
		}
	}
}

// applyFloorMessages carries out the arbiter's floor messages to seats of this node. x.mu is held.
func (x *Exchange) applyFloorMessages(orders []floorMessage) {
	for i := range orders {
		o := &orders[i]
		for _, id := range o.To {
			s := x.seats[id]
			if s == nil {
				continue
			}
			r := s.lock()
			if !s.left && r.follows {
				r.applyFloorMessage(s, o)
			}
			r.mu.Unlock()
		}
	}
}

func (r *room) applyFloorMessage(s *seat, o *floorMessage) {
	out := o.output(s.id)
	switch o.Type {
	case floor.BurstStart:
		if burst := r.onAir; burst == nil || burst.info.Burst != o.Burst {
			r.startBurst(out, o.Turn)
		}
		r.changed()
	case floor.BurstEnd:
		if burst := s.out.Load(); burst != nil && burst.info.Burst == o.Burst && o.Ended != floor.Released &&
			s.last != (lastIndication{Revoked, o.Burst}) {
			// The arbiter believed that the talker was lost.
			out.Type, out.Revoked = floor.FloorRevoke, floor.RevokeOther
			r.indicate(out, "", 0)
			out.Type = floor.BurstEnd
		}
		r.finishBurst(out)
		if o.Ended == floor.Superseded {
			r.indicateDeferred(s)
		}
		r.changed()
	case floor.FloorGranted:
		// BurstStart comes first. It is missing only if it was sent under an earlier arbiter; then the new
		// one was asked again, and answers with the grant alone.
		if s.pending != nil && s.pending.Burst == o.Burst && r.burst(o.Burst) == nil {
			r.startBurst(out, o.Turn)
			r.changed()
		}
		r.indicate(out, o.Name, o.Hearing)
	case floor.FloorTaken, floor.FloorIdle:
		// The arbiter said this before it knew that the seat goes on talking here (resumeLostBurst).
		if s.out.Load() != nil {
			s.deferred = o
			return
		}
		r.indicate(out, o.Name, o.Hearing)
	default:
		r.indicate(out, o.Name, o.Hearing)
	}
}

// indicateDeferred tells a seat whose burst had to give way who has the floor.
func (r *room) indicateDeferred(s *seat) {
	if o := s.deferred; o != nil {
		s.deferred = nil
		r.indicate(o.output(s.id), o.Name, o.Hearing)
	}
}
