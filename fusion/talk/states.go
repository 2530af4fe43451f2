package talk

import (
	"maps"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/floor"
)

// The arbiter tells all nodes the states of conversations, since only it knows the participants at every
// node.

// broadcastStates tells the other nodes the states of some conversations.
func (x *Exchange) broadcastStates(talks []fusion.Talk) {
	if x.alone() {
		return
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.nodes.arbiter.Node != x.deps.Self {
		return
	}
	var w stateList
	for _, t := range talks {
		if !x.isDuplex(t) {
			w.List = append(w.List, x.sharedState(t))
		}
	}
	if len(w.List) == 0 {
		return
	}
	x.send("", nodeMessage{Epoch: x.epoch(), States: &w})
}

// sendStates tells one node the states of all conversations. x.mu is held.
func (x *Exchange) sendStates(node string) {
	w := stateList{All: true}
	for t := range x.rooms {
		if !x.isDuplex(t) {
			w.List = append(w.List, x.sharedState(t))
		}
	}
	x.send(node, nodeMessage{Epoch: x.epoch(), States: &w})
}

// isDuplex reports whether a conversation is a full-duplex call. Its state needs no arbiter, since each node
// hears all who speak there. x.mu is held.
func (x *Exchange) isDuplex(t fusion.Talk) bool {
	r := x.rooms[t]
	return r != nil && r.duplex
}

// sharedState describes one conversation for the other nodes. x.mu is held.
func (x *Exchange) sharedState(t fusion.Talk) sharedState {
	s := sharedState{State: State{Talk: t}}
	r := x.rooms[t]
	if r == nil {
		return s
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	s.State = r.state(t)
	if !s.State.Burst.IsZero() {
		s.Age = time.Since(s.State.Since).Milliseconds()
	}
	s.State.Since = time.Time{}
	return s
}

// handleStates handles the states that the arbiter tells. x.mu is held.
func (x *Exchange) handleStates(w stateList) {
	if x.nodes.arbiter.Node == x.deps.Self {
		return
	}
	news := make(map[fusion.Talk]bool, len(w.List))
	for _, s := range w.List {
		if s.State.Talk.IsZero() || x.isDuplex(s.State.Talk) {
			continue
		}
		if !s.State.Burst.IsZero() {
			s.State.Since = time.Now().Add(-time.Duration(s.Age) * time.Millisecond)
		}
		news[s.State.Talk] = true
		x.nodes.states[s.State.Talk] = s
		if st := s.State; len(st.Seats)+len(st.Queue)+len(st.Alarms) == 0 && st.Burst.IsZero() && st.Patch.IsZero() {
			delete(x.nodes.states, s.State.Talk)
		}
	}
	if w.All {
		for t := range x.nodes.states {
			if !news[t] {
				delete(x.nodes.states, t)
				news[t] = true
			}
		}
	}
	talks := slices.Collect(maps.Keys(news))
	if len(talks) > 0 {
		go x.publish(talks) // subscribers may take their own locks
	}
}

// forwardToArbiter passes a dispatcher's command on to the arbiter if the conversation has no participants
// here. It reports whether there is such a conversation. x.mu is held.
func (x *Exchange) forwardToArbiter(t fusion.Talk, in floor.Input) bool {
	if x.alone() {
		return false
	}
	a := x.nodes.arbiter
	if _, ok := x.nodes.states[t]; !ok || a.Node == "" || a.Node == x.deps.Self {
		return false
	}
	x.send(a.Node, nodeMessage{Epoch: a.epoch(), Input: &floorRequest{Kind: in.Kind, Talk: t, Unit: in.Unit}})
	return true
}

// revokeRemote takes the floor at once from a seat of another node.
func (s *seat) revokeRemote() {
	r := s.lock()
	defer r.mu.Unlock()
	if r.floor != nil && !r.follows && r.seats[s.id] == s {
		r.handle(floor.Input{Kind: floor.Revoke, Seat: s.id})
		r.changed()
	}
}
