package talk

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/floor"
	"github.com/guantong-net/guantong/fusion/voice"
)

// A full-duplex call has no floor: each seat that may talk has a stream of its own, which all others hear.
// For a telephone the voice switch mixes them. A participant at another node has a remote stream: its node
// announces the stream and sends it, as for a burst.

// A conference works alike, but a seat has a stream only while its participant speaks. That stream is a
// turn, and a lane is the channel that carries it to other sites.

// admitDuplex lets a new seat hear all streams. If the seat may talk, it gets a stream of its own, or in a conference a
// detector that opens one whenever its participant speaks.
func (r *room) admitDuplex(s *seat) {
	for _, burst := range r.duplexStreams() {
		r.attachTurn(burst, s, false)
	}
	if !s.opt.MayTalk || s.opt.Monitor {
		return
	}
	if r.conference != nil {
		s.detector.Store(newSpeechDetector(s))
		return
	}
	burst := r.openLocalBurst(s,
		voice.Info{Burst: r.exchange.deps.NewID(), Talk: s.talk, Talker: s.leg.Unit(), Name: s.opt.Name,
			Exercise: s.exercise()})
	for _, o := range r.joined {
		r.attach(burst, o, false)
	}
	burst.duplex = true
	s.outgoing.Store(burst)
	if !r.exchange.singleNode() {
		r.exchange.send(allNodes, nodeMessage{Begin: burst.startMessage()})
	}
}

func (r *room) dismissDuplex(s *seat) {
	for _, burst := range r.duplexStreams() {
		if burst.talker != s {
			r.detach(burst, s)
		}
	}
	cause := "left"
	if s.endCause != 0 {
		cause = s.endCause.String()
	}
	r.endStream(s, cause)
}

// endStream ends the stream of a seat at this node.
func (r *room) endStream(s *seat, cause string) {
	if burst := s.outgoing.Swap(nil); burst != nil {
		burst.cause = cause
		r.broadcastEnd(burst, false)
		burst.close()
		if burst.inConference {
			r.freeLane(burst, cause)
		}
	}
}

func (r *room) applyHoldDuplex(s *seat) {
	for _, burst := range r.duplexStreams() {
		switch {
		case burst.talker == s:
		case s.held:
			r.detach(burst, s)
		default:
			r.attach(burst, s, false)
		}
	}
}

// duplexStreams lists the streams of a full-duplex call.
func (r *room) duplexStreams() []*liveBurst {
	list := slices.Clone(r.remoteStreams)
	for _, o := range r.joined {
		if burst := o.outgoing.Load(); burst != nil && burst.duplex {
			list = append(list, burst)
		}
	}
	return list
}

// bursts lists all streams in the room, from any node.
func (r *room) bursts() []*liveBurst {
	list := append(slices.Clone(r.tails), r.duplexStreams()...)
	if r.onAir != nil {
		list = append(list, r.onAir)
	}
	return list
}

// announce tells another node about this node's unfinished bursts.
func (r *room) announce(node string) {
	for _, burst := range r.bursts() {
		if burst.local && !burst.finished {
			r.exchange.send(node, nodeMessage{Begin: burst.startMessage()})
		}
	}
}

// addRemoteStream adds a stream from another node.
func (r *room) addRemoteStream(burst *liveBurst) {
	burst.duplex, burst.inConference = true, r.conference != nil
	r.remoteStreams = append(r.remoteStreams, burst)
	if burst.inConference {
		r.assignLane(burst)
		r.watchTurns()
	}
	for _, s := range r.joined {
		// Its first packets may have overtaken the announcement.
		fromStart := burst.inConference && time.Since(burst.start) < lateEntryGrace
		r.attachTurn(burst, s, fromStart)
	}
	r.publishSoon()
}

// removeRemoteStream removes a stream from another node. Its last packets may still arrive.
func (r *room) removeRemoteStream(burst *liveBurst) {
	n := len(r.remoteStreams)
	r.remoteStreams = slices.DeleteFunc(r.remoteStreams, func(o *liveBurst) bool { return o == burst })
	if len(r.remoteStreams) < n {
		r.tails = append(r.tails, burst)
		r.publishSoon()
		if burst.inConference {
			r.freeLane(burst, burst.cause)
		}
	}
}

// endRemoteStreams ends all streams from other nodes when the call is over: those nodes may report it later,
// or never.
func (r *room) endRemoteStreams() {
	for _, burst := range r.remoteStreams {
		burst.cause = "left"
		burst.close()
	}
	r.remoteStreams = nil
}

// addRemoteSeats adds the participants at other nodes and sites to st.
func (r *room) addRemoteSeats(st *State) {
	for _, burst := range r.remoteStreams {
		st.Seats = append(st.Seats, burst.talker.state())
		st.Seats[len(st.Seats)-1].Talk = true
		st.Seats[len(st.Seats)-1].Speaks = burst.inConference
		st.Hearing++
	}
	for _, s := range r.joined {
		if burst := s.outgoing.Load(); burst != nil && burst.inConference && s.representsSite() {
			st.Seats = append(st.Seats,
				SeatState{Unit: burst.info.Talker, Name: burst.info.Name, Via: s.opt.Via, Talk: true, Speaks: true})
		}
	}
	if r.conference != nil {
		r.addMainSpeaker(st)
	}
}

// describeCall answers the Query of a node that has just learned of a call or a group. It announces our bursts and, if
// that node is the arbiter, sends our seats and requests again. x.mu is held.
func (x *Exchange) describeCall(node string, t fusion.Talk) {
	r := x.rooms[t]
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.announce(node)
	if r.duplex || !r.follows || node != x.nodes.arbiter.Node {
		return
	}
	var all inventory
	r.addToInventory(&all)
	for _, info := range all.Seats {
		r.toArbiter(floorRequest{Kind: floor.Join, Seat: info.ID, Talk: info.Talk, Info: &info})
	}
	for _, in := range append(all.OnAir, all.Pending...) {
		r.toArbiter(in)
	}
}
