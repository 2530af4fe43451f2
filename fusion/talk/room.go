package talk

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/floor"
	"github.com/guantong-net/guantong/fusion/voice"
)

// publishEvery is the least time between two published States of a conversation.
const publishEvery = 50 * time.Millisecond

// lateEntryGrace is how old a burst may be for a new participant to hear it from its beginning: the
// participant's media wasn't up yet when the burst began. Later ones hear what is said now.
const lateEntryGrace = 500 * time.Millisecond

// room is one floor and its participants: a group, a patch of groups, or a call. A full-duplex call has no
// floor (floor is nil).
type room struct {
	exchange *Exchange
	talks    []fusion.Talk // more than one in a patch
	patch    fusion.ID
	passing  atomic.Bool // this site only passes the group on

	mu            sync.Mutex
	closed        bool // a patch was made or ended: the seats are in other rooms
	callClosed    bool // a call that was closed
	floor         *floor.Machine
	duplex        bool // a full-duplex call: floor is nil
	seats         map[fusion.ID]*seat
	joined        []*seat         // in the order of joining
	onAir         *liveBurst      // the burst on the air
	unheard       []unheardTalker // radios' talkers whom the floor has refused or cut off
	tails         []*liveBurst    // bursts that were replaced, or have ended and may still get their last packets
	remoteStreams []*liveBurst    // in a full-duplex call: the streams of other nodes
	conference    *conference     // set in a conference, where only speakers have a stream
	floorTimer    *time.Timer
	publishTimer  *time.Timer // runs until the next State is published
	publishDue    time.Time
	currentPacket *voice.Packet // set while the floor decides about a packet of a seat that doesn't hold it

	appPeople map[fusion.Number]bool // reused by countAppListeners

	follows bool      // another node is the arbiter
	arbiter Arbiter   // the node that decides who gets the floor
	lost    lostBurst // the burst that was on the air when its node was lost
}

func (x *Exchange) newRoom(talks []fusion.Talk, m *floor.Machine) *room {
	r := &room{exchange: x, talks: talks, floor: m, seats: make(map[fusion.ID]*seat), arbiter: x.nodes.arbiter}
	r.follows = len(talks) > 0 && !x.isArbiter() // a patch's room has no talks yet; merge sets both fields
	return r
}

// admit adds a seat, which hears at once what is being said. r.mu is held, as for every method below that
// doesn't take it itself.
func (r *room) admit(s *seat) {
	r.seats[s.id] = s
	r.joined = append(r.joined, s)
	if r.floor == nil {
		r.admitDuplex(s)
		r.publishSoon()
		return
	}
	r.handle(floor.Input{Kind: floor.Join, Seat: s.id, Who: s.participant()})
	if r.follows {
		s.reportedHearing = s.canHear()
	}
	if r.onAir != nil && r.isListener(s) {
		r.attach(r.onAir, s, time.Since(r.onAir.start) < lateEntryGrace)
	}
	if s.representsSite() {
		r.notifySiteLegs(noEndCause)
	}
	r.publishSeats()
}

// isListener reports whether the floor counts s as a listener. A device that is in two patched groups counts
// once.
func (r *room) isListener(s *seat) bool { return r.floor.IsListener(s.id) }

// dismiss removes a seat, and ends its listening, its burst and its request.
func (r *room) dismiss(s *seat) {
	if r.seats[s.id] == nil {
		return
	}
	for _, burst := range r.bursts() {
		if s.node == thisNode {
			r.detach(burst, s)
		}
	}
	if r.floor == nil {
		r.dismissDuplex(s)
	} else {
		r.handle(floor.Input{Kind: floor.Leave, Seat: s.id, Ended: s.endCause})
	}
	r.unseat(s)
	if r.floor != nil && r.onAir != nil {
		r.updateListenersAmong(func(o *seat) bool { return o.sameDevice(s) })
	}
	r.publishSeats()
}

// unseat removes a seat from the room's lists without telling the floor.
func (r *room) unseat(s *seat) {
	delete(r.seats, s.id)
	r.joined = slices.DeleteFunc(r.joined, func(o *seat) bool { return o == s })
}

// updateListeners attaches the burst on the air to the floor's current listeners, and detaches all others.
// The floor counts one seat per device, which may change when a seat leaves or groups are patched.
func (r *room) updateListeners() { r.updateListenersAmong(func(*seat) bool { return true }) }

func (r *room) updateListenersAmong(concerned func(*seat) bool) {
	for _, s := range r.joined {
		if concerned(s) && !r.isListener(s) {
			r.detach(r.onAir, s)
		}
	}
	for _, s := range r.joined {
		if concerned(s) && r.isListener(s) && r.onAir.talker != s {
			r.attach(r.onAir, s, false)
		}
	}
}

// handle gives the floor one input and carries out what it answers.
func (r *room) handle(in floor.Input) {
	if r.follows {
		r.passToArbiter(in)
		return
	}
	r.applyOutputs(slices.Clone(r.decide(time.Now(), in)))
	r.resetTimer()
}

// decide gives the floor an input. A site's seat yields only for some of its talkers, so each input says that anew.
func (r *room) decide(now time.Time, in floor.Input) []floor.Output {
	if s := r.seats[in.Seat]; s != nil {
		in.Yields = s.opt.Yields
	}
	return r.floor.Handle(now, in)
}

// applyOutputs carries out what the floor says, here or at the nodes concerned.
func (r *room) applyOutputs(outs []floor.Output) {
	for _, o := range outs {
		r.noteUnheard(o)
		// sendOutputs serves the seats of other nodes, but the end of their bursts concerns our listeners too.
		if s := r.seats[seatOf(o)]; s == nil || s.node == thisNode || o.Type == floor.BurstEnd {
			r.applyOutput(o)
		}
	}
	if !r.exchange.singleNode() {
		r.sendOutputs(outs)
	}
}

// tick runs the floor's timers.
func (r *room) tick() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed || r.follows {
		return
	}
	if outs := slices.Clone(r.floor.Tick(time.Now())); len(outs) > 0 {
		r.applyOutputs(outs)
		r.publishSoon() // somebody at another node may have left the queue
	}
	r.resetTimer()
}

// resetTimer sets the timer to the floor's next deadline.
func (r *room) resetTimer() {
	at := r.floor.Deadline()
	if r.follows {
		at = time.Time{}
	}
	switch {
	case at.IsZero() && r.floorTimer != nil:
		r.floorTimer.Stop()
	case at.IsZero():
	case r.floorTimer == nil:
		r.floorTimer = time.AfterFunc(time.Until(at), r.tick)
	default:
		r.floorTimer.Reset(time.Until(at))
	}
}

// applyOutput carries out one output of the floor at this node. Streams open here and not on a request,
// because a queue that moves on or a patch that ends also starts a burst.
func (r *room) applyOutput(o floor.Output) {
	switch o.Type {
	case floor.BurstStart:
		r.startBurst(o, r.nextGrantNumber())
		r.publishSoon()
	case floor.BurstEnd:
		r.finishBurst(o)
		r.publishSoon()
	case floor.MediaTail:
		r.pushTailPacket(o)
	default: // indicate ignores CallEnd: a group stays open for the next broadcast
		name, hearing := "", 0
		if t := r.seats[o.Talker]; t != nil {
			name = t.name()
		}
		if s := r.seats[o.To]; s != nil && o.Type == floor.FloorGranted {
			hearing = r.countListeners(s)
		}
		r.indicate(o, name, hearing)
	}
}

// indicate passes a floor message on to a leg of this node. name is the talker's, hearing the number of
// listeners.
func (r *room) indicate(o floor.Output, name string, hearing int) {
	s := r.seats[o.To]
	if s == nil {
		return
	}
	in := Indication{Talk: s.talk, Burst: o.Burst, Emergency: o.Emergency, Prec: o.Precedence}
	switch o.Type {
	case floor.FloorGranted:
		in.Kind, in.Request, in.Limit, in.Hearing = Granted, o.Burst, int(o.Left/time.Second), hearing
	case floor.FloorTaken:
		in.Kind, in.Talker, in.Name, in.Site = Taken, o.Unit, name, o.Site
	case floor.FloorDeny:
		in.Kind, in.Request, in.Cause = Denied, o.Burst, o.Deny.String()
	case floor.FloorIdle:
		in.Kind = Idle
	case floor.FloorRevoke:
		in.Kind, in.Cause, in.Revoked = Revoked, o.Revoked.String(), o.Revoked
	case floor.QueuePositionInfo:
		// Real speech from a gateway that takes no part in an exercise interrupts the exercise's burst.
		realSpeechIsNext := o.Position == 1 && s.isOutsideExercise()
		if realSpeechIsNext && r.onAir != nil && r.onAir.yieldsToRealSpeech() {
			return // the floor comes in a moment, and a radio would give up if it were told to wait
		}
		in.Kind, in.Request, in.Place = Queued, o.Burst, o.Position
		r.publishSoon()
	case floor.QueueCancel:
		in.Kind, in.Request = Unqueued, o.Burst
		r.publishSoon()
	case floor.TalkWarning:
		in.Kind, in.Limit = Expiring, int(o.Left/time.Second)
	default:
		return
	}
	if in.Kind == Granted || in.Kind == Denied || in.Kind == Unqueued {
		if s.pending != nil && s.pending.Burst == o.Burst {
			s.pending = nil
		}
	}
	repeated := s.lastIndication == lastIndication{in.Kind, in.Burst}
	if (in.Kind == Taken || in.Kind == Idle) && repeated && !s.representsSite() {
		return // a new arbiter repeats what the old one said
	}
	s.lastIndication = lastIndication{in.Kind, in.Burst}
	s.leg.Indicate(in)
	if s.representsSite() {
		return // messages to another site aren't for the journal of this one
	}
	switch in.Kind {
	case Granted, Denied, Queued, Unqueued, Revoked:
		r.logEvent(s, string(in.Kind), o.Burst, in.Cause)
	}
}

// endForAll ends the conversation for everybody.
func (r *room) endForAll(cause string) {
	r.mu.Lock()
	all := slices.Clone(r.joined)
	r.mu.Unlock()
	for _, s := range all {
		s.end(cause)
	}
	r.mu.Lock()
	r.callClosed = true
	r.mu.Unlock()
	r.exchange.closeIfUnused(r)
}

// closeIfUnused closes a room that nothing needs any more: no participants, patch, open call or emergency is
// left. An emergency stays even without the unit's legs. x.mu and r.mu are held.
func (r *room) closeIfUnused() {
	if isCall(r.talks[0]) && r.callClosed {
		r.endRemoteStreams()
	}
	remote := func(burst *liveBurst) bool { return !burst.local }
	if (r.onAir != nil && remote(r.onAir)) || slices.ContainsFunc(r.tails, remote) {
		return // bursts of other nodes are recorded here even without listeners
	}
	openCall := isCall(r.talks[0]) && !r.callClosed
	inUse := len(r.seats) > 0 || !r.patch.IsZero() || openCall
	if r.closed || inUse {
		return
	}
	hasEmergency := r.floor != nil && len(r.floor.Emergencies()) > 0
	hasRemoteSpeakers := r.conference != nil && len(r.remoteStreams) > 0
	if hasEmergency || hasRemoteSpeakers {
		return
	}
	r.publishSoon()
	r.close()
	for _, t := range r.talks {
		if r.exchange.rooms[t] == r {
			delete(r.exchange.rooms, t)
		}
	}
}

// close stops the room's timers and streams.
func (r *room) close() {
	r.closed = true
	if r.floorTimer != nil {
		r.floorTimer.Stop()
	}
	if r.conference != nil {
		r.endRemoteStreams()
	}
	for _, burst := range r.tails {
		burst.close()
	}
	r.tails = nil
}

// seatsOf lists the seats of one of the room's conversations.
func (r *room) seatsOf(t fusion.Talk) []*seat {
	r.mu.Lock()
	defer r.mu.Unlock()
	var list []*seat
	for _, s := range r.joined {
		if s.talk == t {
			list = append(list, s)
		}
	}
	return list
}

// publishSoon schedules the publication of the room's State.
func (r *room) publishSoon() { r.publishWithin(publishEvery) }

// publishSeats is publishSoon for a change of seats alone. It waits longer in a large room, whose list of seats is long
// and changes all the time.
func (r *room) publishSeats() {
	const seatsPerInterval = 100
	r.publishWithin(publishEvery * time.Duration(1+len(r.joined)/seatsPerInterval))
}

// publishWithin schedules the publication of the room's State, unless one is due sooner or has just begun. A room that
// is closed, or whose group is only passed on, publishes nothing.
func (r *room) publishWithin(wait time.Duration) {
	due := time.Now().Add(wait)
	if r.closed || r.passing.Load() || (r.publishTimer != nil && (!due.Before(r.publishDue) || !r.publishTimer.Stop())) {
		return
	}
	r.publishDue = due
	r.publishTimer = time.AfterFunc(wait, func() {
		r.mu.Lock()
		r.publishTimer = nil
		r.reportHearing()
		r.mu.Unlock()
		r.exchange.publish(r.talks)
	})
}

// countListeners counts those who would hear the talker: each device once, and the listeners at other sites. A Mumble
// app usually runs beside its person's page, so it counts only if that person hears in no other way.
func (r *room) countListeners(talker *seat) int {
	n := 0
	counted := make(map[fusion.ID]bool, len(r.joined))
	for _, s := range r.joined {
		if s.opt.Monitor || s.sameDevice(talker) || counted[s.opt.Terminal] || !s.canHear() {
			continue
		}
		counted[s.opt.Terminal] = true
		if s.opt.Via != viaApp {
			n++
		}
	}
	if n < len(counted) { // some of the devices are apps
		n += r.countAppListeners(talker)
	}
	for _, s := range r.joined {
		if s != talker {
			n += s.siteListeners // those at another site
		}
	}
	return n
}

// state describes one of the room's conversations as it is shown.
func (r *room) state(t fusion.Talk) State {
	st := State{Talk: t, Patch: r.patch}
	st.Unheard, st.UnheardAt = r.recentlyUnheard()
	var talker *seat
	if r.onAir != nil {
		burst := r.onAir
		talker = burst.talker
		st.Talker, st.Name, st.Burst, st.Since = burst.info.Talker, burst.info.Name, burst.info.Burst, burst.start
		st.Emergency, st.Net, st.Exercise = burst.info.Emergency, burst.info.Net, burst.info.Exercise
	}
	for _, s := range r.joined {
		if s.opt.Monitor {
			continue
		}
		if s.talk == t {
			st.Seats = append(st.Seats, s.state())
		}
		if s.talk == t && !s.canHear() {
			st.Deaf = append(st.Deaf, s.opt.Name)
		}
	}
	st.Hearing = r.countListeners(talker)
	if r.floor == nil {
		r.addRemoteSeats(&st)
		return st
	}
	st.Alarms = r.floor.Emergencies()
	for _, w := range r.floor.Queue() {
		if s := r.seats[w.Seat]; s != nil {
			st.Queue = append(st.Queue, s.state())
		}
	}
	return st
}
