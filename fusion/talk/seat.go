package talk

import (
	"cmp"
	"slices"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/floor"
	"github.com/guantong-net/guantong/fusion/voice"
)

// mediaReportEvery is how often the floor is told that a talker's speech still arrives.
const mediaReportEvery = int64(500 * time.Millisecond)

// maxRequests is how many requests of a seat are remembered.
const maxRequests = 4

// seat implements Seat.
type seat struct {
	exchange *Exchange
	id       fusion.ID
	talk     fusion.Talk
	leg      Leg
	opt      JoinOptions
	// node is the leg's node, or thisNode. The arbiter, which decides who gets the floor, also has seats for
	// the legs of other nodes.
	node string
	room atomic.Pointer[room] // changes with patches

	outgoing        atomic.Pointer[liveBurst]      // where the seat's speech goes while it may talk
	mediaReportedAt atomic.Int64                   // when the floor was last told that speech arrives
	onHold          atomic.Bool                    // a copy of held that Push reads without the lock
	detector        atomic.Pointer[speechDetector] // in a conference: detects speech

	// Guarded by the room's lock.
	held            bool
	requests        []Request // the last few: a queued request may be granted after it was repeated under another ID
	left            bool
	pending         *floorRequest // the request without a final answer, for a new arbiter
	lastIndication  lastIndication
	deferredMessage *floorMessage // the arbiter's Taken or Idle, held back while this seat talks
	reportedHearing bool          // whether the arbiter was told that the seat hears
	deaf            bool          // another node's seat can't hear now, as that node says

	talkerName string // the present talker's name (Request.Name)

	// For a seat that represents another site:
	speaker       Speaker        // the talker there
	endCause      floor.EndCause // why that burst ended
	siteListeners int            // how many hear there
}

// lastIndication is the last floor message to a leg.
type lastIndication struct {
	kind  Kind
	burst fusion.ID
}

// lockRoom locks the seat's room and returns it. It retries if a patch has moved the seat meanwhile.
func (s *seat) lockRoom() *room {
	for {
		r := s.room.Load()
		r.mu.Lock()
		if s.room.Load() == r {
			return r
		}
		r.mu.Unlock()
	}
}

func (s *seat) participant() floor.Participant {
	p := floor.Participant{
		ID: s.id, Unit: s.leg.Unit(), Site: s.opt.Site, Terminal: s.opt.Terminal, Group: s.talk.Group, Priority: s.opt.Priority,
		MayTalk: s.opt.MayTalk, MayEmergency: s.opt.MayEmergency, Dispatcher: s.opt.Dispatcher, Monitor: s.opt.Monitor,
		Shared: s.opt.Net != "",
	}
	if g, ok := s.exchange.deps.Groups(s.talk.Group); ok {
		p.GroupPriority = g.Priority
	}
	return p
}

func (s *seat) state() SeatState {
	burst := s.outgoing.Load()
	return SeatState{Unit: s.leg.Unit(), Name: s.opt.Name, Via: s.opt.Via, Net: s.opt.Net, Talk: s.opt.MayTalk,
		Speaks: burst != nil && burst.inConference}
}

// name gives the present talker's name.
func (s *seat) name() string { return cmp.Or(s.talkerName, s.opt.Name) }

// sameDevice reports whether both seats belong to one device.
func (s *seat) sameDevice(o *seat) bool { return o != nil && s.opt.Terminal == o.opt.Terminal }

// pressOf returns Request.Press of the request that led to a burst.
func (s *seat) pressOf(burstID fusion.ID) fusion.ID {
	for _, q := range s.requests {
		if q.ID == burstID {
			return q.Press
		}
	}
	return fusion.ID{}
}

// sink returns the sink that receives speech for the seat.
func (s *seat) sink() voice.Sink {
	if l, ok := s.leg.(Listener); ok {
		return l.Sink()
	}
	return s.leg
}

// canHear reports whether speech would reach the leg now.
func (s *seat) canHear() bool {
	if s.held || s.deaf || s.isOutsideExercise() {
		return false
	}
	h, ok := s.leg.(Hearer)
	return !ok || h.Hears()
}

// exercise returns the exercise that the leg's speech belongs to.
func (s *seat) exercise() string {
	if s.opt.Mark != nil {
		return *s.opt.Mark
	}
	if s.isOutsideExercise() {
		return ""
	}
	return s.exchange.deps.Exercise()
}

// isOutsideExercise reports whether an exercise goes on in which the leg's gateway takes no part.
func (s *seat) isOutsideExercise() bool {
	return s.opt.Gateway != "" && s.excludedFromExercise(s.exchange.deps.Exercise())
}

// excludedFromExercise reports whether the leg is behind a gateway that must not get speech with this mark.
func (s *seat) excludedFromExercise(mark string) bool {
	return s.opt.Gateway != "" && s.exchange.deps.Admits != nil && !s.exchange.deps.Admits(s.opt.Gateway, mark)
}

// Request implements Seat.
func (s *seat) Request(q Request) {
	r := s.lockRoom()
	defer r.mu.Unlock()
	if q.ID.IsZero() {
		q.ID = s.exchange.deps.NewID()
	}
	if r.conference != nil {
		r.requestInConference(s, q)
	}
	if s.left || r.floor == nil {
		return
	}
	if s.exchange.emergencyOnly.Load() && !q.Emergency && s.isLocal() {
		s.leg.Indicate(Indication{Talk: s.talk, Kind: Denied, Request: q.ID, Cause: PowerLow})
		return
	}
	if q.Ordinary {
		q.Precedence = s.exchange.defaultPrecedence(s.talk)
	}
	// People outside an exercise don't hear its bursts, so they can't know that the floor is taken. Their
	// speech is real, so it gets the highest precedence and interrupts the exercise.
	if s.isOutsideExercise() && (r.onAir == nil || r.onAir.yieldsToRealSpeech()) {
		q.Precedence = fusion.FlashOverride
	}
	if len(s.requests) == maxRequests {
		s.requests = slices.Delete(s.requests, 0, 1)
	}
	s.requests, s.talkerName = append(s.requests, q), q.Name
	if s.held { // a request ends the hold
		s.setHold(r, false)
	}
	in := floor.Input{Kind: floor.Request, Seat: s.id, Burst: q.ID, Precedence: q.Precedence, Resume: q.Resume}
	switch {
	case q.Emergency:
		in.Kind, in.Emergency = floor.EmergencyRaise, true
	case q.BreakIn:
		in.Kind = floor.BreakIn
	}
	s.pending = &floorRequest{Kind: in.Kind, Seat: s.id, Talk: s.talk, Burst: in.Burst, Precedence: in.Precedence,
		Emergency: in.Emergency, Resume: in.Resume}
	r.handle(in)
}

// Release implements Seat.
func (s *seat) Release() {
	r := s.lockRoom()
	defer r.mu.Unlock()
	if r.conference != nil {
		r.raiseHand(s, false)
		if isRadio := s.opt.Net != ""; isRadio {
			r.endStream(s, "released")
			r.publishSoon()
		}
	}
	if !s.left && r.floor != nil {
		s.pending = nil
		r.handle(floor.Input{Kind: floor.Release, Seat: s.id})
		r.publishSoon()
	}
}

// Push implements Seat.
func (s *seat) Push(p *voice.Packet) {
	if detector := s.detector.Load(); detector != nil {
		detector.push(p)
		return
	}
	burst := s.outgoing.Load()
	if burst == nil {
		s.reportMedia(p) // the floor accepts it only as a late packet of an ended burst
		return
	}
	if burst.duplex && s.onHold.Load() {
		return
	}
	burst.push(p)
	if burst.duplex {
		return
	}
	at := p.Arrived.UnixNano()
	if d := at - s.mediaReportedAt.Load(); d > mediaReportEvery || d < 0 { // also when the clock was set back
		s.mediaReportedAt.Store(at)
		s.reportMedia(nil)
	}
}

// reportMedia tells the floor that speech arrives. The packet is nil if the seat has the floor.
func (s *seat) reportMedia(p *voice.Packet) {
	r := s.lockRoom()
	defer r.mu.Unlock()
	if s.left || r.floor == nil {
		return
	}
	r.currentPacket = p
	r.handle(floor.Input{Kind: floor.Media, Seat: s.id})
	r.currentPacket = nil
}

// Hold implements Seat.
func (s *seat) Hold(on bool) {
	r := s.lockRoom()
	defer r.mu.Unlock()
	if s.left || s.held == on {
		return
	}
	if on && r.floor != nil {
		s.pending = nil
		r.handle(floor.Input{Kind: floor.Release, Seat: s.id})
	}
	s.setHold(r, on)
}

func (s *seat) setHold(r *room, on bool) {
	s.held = on
	s.onHold.Store(on)
	r.applyHold(s)
	r.publishSoon()
}

// Notice implements Noticer.
func (s *seat) Notice() {
	r := s.lockRoom()
	defer r.mu.Unlock()
	r.publishSeats()
}

// Leave implements Seat.
func (s *seat) Leave() { s.leave() }

func (s *seat) leave() bool {
	s.exchange.mu.Lock()
	defer s.exchange.mu.Unlock()
	r := s.lockRoom()
	defer r.mu.Unlock()
	if s.left {
		return false
	}
	s.left, s.pending = true, nil
	delete(s.exchange.seats, s.id)
	r.dismiss(s)
	r.closeIfUnused()
	return true
}

// end removes the seat and tells the leg why.
func (s *seat) end(cause string) {
	if s.leave() {
		s.leg.Indicate(Indication{Talk: s.talk, Kind: Ended, Cause: cause})
	}
}
