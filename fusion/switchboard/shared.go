package switchboard

import (
	"encoding/json"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// Messages in which nodes share their calls. Each node sends every change of its calls to all others, and all
// of its calls to a new node.

// shared is a call as its owner describes it.
type shared struct {
	Call   Call   `json:"call"`
	Owner  string `json:"owner"`
	Gen    uint64 `json:"gen,omitempty"` // how often another node has taken it over
	Orphan bool   `json:"orphan,omitempty"`
}

func (x shared) ended() bool { return x.Call.Status == StatusEnded }

// hasLine reports whether the other node had the call's line. It didn't if it gave the call up as lost with
// its node.
func (x shared) hasLine() bool {
	return x.Call.Lined && !x.ended() || x.ended() && x.Call.Cause != NodeLost
}

// supersedes reports whether x replaces o, a version of the same call. Two nodes may both have taken a call
// over while they couldn't hear each other.
func (x shared) supersedes(o shared) bool {
	switch {
	case x.Gen != o.Gen:
		return x.Gen > o.Gen
	case x.Owner == o.Owner:
		return x.Call.Rev > o.Call.Rev
	case x.ended() != o.ended():
		return x.ended()
	}
	return x.Owner < o.Owner
}

// nodeMessage is one message. A new node gets all calls, including ended ones, and then the list of live calls.
type nodeMessage struct {
	Call   *shared     `json:"call,omitempty"`
	All    []fusion.ID `json:"all,omitempty"` // the sender's live calls
	Listed bool        `json:"listed,omitempty"`
	Ask    *callAction `json:"ask,omitempty"`
	Reply  bool        `json:"reply,omitempty"`
	Number uint64      `json:"number,omitempty"` // number of the question or reply
	Fault  *fault      `json:"fault,omitempty"`  // of a reply; nil: it was done
}

// fault is a fusion.Error in a message.
type fault struct {
	Fault  fusion.Fault `json:"fault"`
	Reason string       `json:"reason"`
	Detail string       `json:"detail,omitempty"`
}

func faultOf(err error) *fault {
	if err == nil {
		return nil
	}
	return &fault{Fault: fusion.FaultOf(err), Reason: fusion.ReasonOf(err), Detail: fusion.DetailOf(err)}
}

func (f *fault) err() error {
	if f == nil {
		return nil
	}
	return fusion.E(f.Fault, f.Reason, "%s", f.Detail)
}

const (
	maxMessage = 64 << 10 // largest accepted message in octets
	maxName    = 64       // longest name of a node in octets
)

// send sends a message to a node, or to all if node is empty. mu is held, so that messages stay in order.
func (s *Site) send(node string, w nodeMessage) {
	data, err := json.Marshal(w)
	if err != nil {
		s.cfg.Log.Error("calls are not told to other nodes", "error", err)
		return
	}
	if node == "" {
		s.topic.Broadcast(data)
		return
	}
	s.topic.Send(node, data)
}

// shared returns a call of ours as other nodes get it. mu is held.
func (s *Site) shared(c Call) shared { return shared{Call: c, Owner: s.cfg.Self, Gen: s.gens[c.ID]} }

// handleLocalChange handles a change at this node's switchboard.
func (s *Site) handleLocalChange(c Call) {
	s.reporting.Lock()
	defer s.reporting.Unlock()
	s.mu.Lock()
	x := s.shared(c)
	if o := s.copies[c.ID]; o != nil && !x.supersedes(o.shared) {
		s.mu.Unlock()
		return // another node has taken it over
	}
	delete(s.copies, c.ID)
	if x.ended() {
		s.past.add(x)
		delete(s.gens, c.ID)
	}
	s.send("", nodeMessage{Call: &x})
	fs := s.watchers()
	s.mu.Unlock()
	if x.ended() {
		// Another switchboard opened the conversation of a call that was taken over.
		s.cfg.Talks.CloseCall(fusion.CallTalk(c.ID), string(c.Cause))
	}
	for _, f := range fs {
		f(c)
	}
}

// Up implements gossip.Handler: it sends a new node all calls.
func (s *Site) Up(node string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.up[node] = true
	w := nodeMessage{Listed: true}
	for _, c := range s.board.Calls() {
		x := s.shared(c)
		s.send(node, nodeMessage{Call: &x})
		w.All = append(w.All, c.ID)
	}
	for _, x := range s.past.list {
		if x.Owner == s.cfg.Self {
			s.send(node, nodeMessage{Call: &x})
		}
	}
	s.send(node, w)
}

// Down implements gossip.Handler. Questions to the node fail at once. Its calls are taken over unless it soon
// comes back.
func (s *Site) Down(node string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.up, node)
	for n, q := range s.questions {
		if q.node == node {
			q.answer <- errAway
			delete(s.questions, n)
		}
	}
	s.doubtSelf(time.Now())
	time.AfterFunc(s.cfg.Grace/lineGrace, func() { s.orphaned(node, true) })
	time.AfterFunc(s.cfg.Grace, func() { s.orphaned(node, false) })
}

// Hear implements gossip.Handler.
func (s *Site) Hear(node string, data []byte) {
	var w nodeMessage
	if len(data) > maxMessage || json.Unmarshal(data, &w) != nil {
		s.rejected.Add(1)
		return
	}
	switch {
	case w.Ask != nil:
		err := s.board.perform(*w.Ask)
		s.mu.Lock()
		defer s.mu.Unlock()
		reply := nodeMessage{Reply: true, Number: w.Number, Fault: faultOf(err)}
		if c, ok := s.board.Call(w.Ask.Call); ok {
			x := s.shared(c)
			reply.Call = &x
		} else if x, ok := s.past.find(w.Ask.Call); ok {
			reply.Call = &x
		}
		s.send(node, reply)
		return
	case w.Call != nil:
		s.handleRemoteCall(node, *w.Call)
	case w.Listed:
		s.listed(node, w.All)
	}
	if w.Reply {
		s.replied(w.Number, node, w.Fault.err())
	}
}

func (s *Site) replied(n uint64, node string, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if q := s.questions[n]; q != nil && q.node == node {
		q.answer <- err
		delete(s.questions, n)
	}
}

// handleRemoteCall handles another node's version of a call.
func (s *Site) handleRemoteCall(node string, x shared) {
	if x.Owner == s.cfg.Self || x.Owner == "" || len(x.Owner) > maxName || x.Call.ID.IsZero() {
		s.rejected.Add(1)
		return
	}
	s.reporting.Lock()
	defer s.reporting.Unlock()
	s.mu.Lock()
	was, news := s.accept(node, x)
	fs := s.watchers()
	s.mu.Unlock()
	if !news {
		return
	}
	t := fusion.CallTalk(x.Call.ID)
	switch {
	case !x.Call.Talk.IsZero():
		s.cfg.Talks.OpenCall(x.Call.ID, x.Call.Floor)
	case x.ended() || !was.Talk.IsZero():
		s.cfg.Talks.CloseCall(t, string(x.Call.Cause))
	}
	for _, f := range fs {
		f(x.Call)
	}
	if x.Orphan {
		go s.settle(false)
	}
}

// accept stores another node's version of a call if it is the valid one. mu is held.
func (s *Site) accept(node string, x shared) (was Call, news bool) {
	id := x.Call.ID
	if p, ok := s.past.find(id); ok && !x.supersedes(p) {
		if !x.ended() {
			s.send(node, nodeMessage{Call: &p}) // the node still serves a call that has ended
		}
		return was, false
	}
	c := s.copies[id]
	if own, ok := s.board.Call(id); ok && c == nil {
		mine := s.shared(own)
		if x.supersedes(mine) && own.Lined && !x.hasLine() {
			s.gens[id] = x.Gen + 1 // we have the line, so our version must win
			mine = s.shared(own)
		}
		if !x.supersedes(mine) {
			s.send(node, nodeMessage{Call: &mine})
			return was, false
		}
		was = own
		cause := Normal
		if x.Call.Lined && !x.ended() {
			cause = Moved
		}
		s.board.Yield(id, cause)
		delete(s.gens, id)
	} else if c != nil {
		was = c.Call
		if c.Owner == x.Owner && c.Gen == x.Gen && c.Call.Rev == x.Call.Rev {
			c.orphan = x.Orphan
			return was, x.Orphan
		}
		if !x.supersedes(c.shared) {
			return was, false
		}
	}
	if x.ended() {
		delete(s.copies, id)
		s.past.add(x)
		return was, true
	}
	if c == nil && len(s.copies) >= maxCopies {
		s.rejected.Add(1)
		return was, false
	}
	s.copies[id] = &remoteCall{shared: x, orphan: x.Orphan}
	return was, true
}

// endedCalls remembers the latest ended calls, so that an old message can't revive them.
type endedCalls struct {
	list []shared
}

func (p *endedCalls) find(id fusion.ID) (shared, bool) {
	for i := len(p.list) - 1; i >= 0; i-- {
		if p.list[i].Call.ID == id {
			return p.list[i], true
		}
	}
	return shared{}, false
}

func (p *endedCalls) add(x shared) {
	x.Orphan = false
	for i := range p.list {
		if p.list[i].Call.ID == x.Call.ID {
			p.list[i] = x
			return
		}
	}
	if len(p.list) >= maxPast {
		p.list = append(p.list[:0], p.list[maxPast/4:]...)
	}
	p.list = append(p.list, x)
}
