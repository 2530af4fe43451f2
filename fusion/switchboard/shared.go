package switchboard

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// Messages in which nodes share their calls. Each node sends every change of its calls to all others, and all
// of its calls to a new node. An orphan is a call whose node is gone or stopping; another node takes it over.

// callVersion is a call as its owner, the node that serves it, describes it.
type callVersion struct {
	Call   Call   `json:"call"`
	Owner  string `json:"owner"`
	Gen    uint64 `json:"gen,omitempty"`    // how often another node has taken it over
	Orphan bool   `json:"orphan,omitempty"` // the owner is stopping and gives the call up
}

func (v callVersion) ended() bool { return v.Call.Status == StatusEnded }

// hasLine reports whether the version's owner has the call's telephone line. An ended call counts as having
// had it, unless it was ended because its previous node was lost.
func (v callVersion) hasLine() bool {
	if v.ended() {
		return v.Call.Cause != NodeLost
	}
	return v.Call.Lined // the call has a telephone line at its owner
}

// supersedes reports whether v replaces another version of the same call. Two nodes may both have taken a
// call over while they couldn't hear each other.
func (v callVersion) supersedes(other callVersion) bool {
	switch {
	case v.Gen != other.Gen:
		return v.Gen > other.Gen
	case v.Owner == other.Owner:
		return v.Call.Rev > other.Call.Rev
	case v.ended() != other.ended():
		return v.ended()
	}
	return v.Owner < other.Owner // an arbitrary order, on which all nodes agree
}

// nodeMessage is one message. A new node gets all calls, including ended ones, and then the list of live calls.
type nodeMessage struct {
	Call   *callVersion `json:"call,omitempty"`
	All    []fusion.ID  `json:"all,omitempty"`    // the sender's live calls
	Listed bool         `json:"listed,omitempty"` // All is valid, even if it is empty
	Ask    *callAction  `json:"ask,omitempty"`    // asks the call's owner to act on it
	Reply  bool         `json:"reply,omitempty"`
	Number uint64       `json:"number,omitempty"` // matches a reply with its Ask
	Fault  *wireError   `json:"fault,omitempty"`  // in a reply: why the action failed
}

// wireError is a fusion.Error in a message.
type wireError struct {
	Fault  fusion.Fault `json:"fault"`
	Reason string       `json:"reason"`
	Detail string       `json:"detail,omitempty"`
}

func toWireError(err error) *wireError {
	if err == nil {
		return nil
	}
	return &wireError{Fault: fusion.FaultOf(err), Reason: fusion.ReasonOf(err), Detail: fusion.DetailOf(err)}
}

func (f *wireError) err() error {
	if f == nil {
		return nil
	}
	return fusion.E(f.Fault, f.Reason, "%s", f.Detail)
}

const (
	maxMessage  = 64 << 10 // largest accepted message in octets
	maxNodeName = 64       // longest name of a node in octets
	allNodes    = ""       // as the recipient of send
)

// send sends a message to one node or to allNodes. mu is held, so that messages stay in order.
func (s *Site) send(node string, msg nodeMessage) {
	data, err := json.Marshal(msg)
	if err != nil {
		s.cfg.Log.Error("calls are not told to other nodes", "error", err)
		return
	}
	if node == allNodes {
		s.topic.Broadcast(data)
		return
	}
	s.topic.Send(node, data)
}

// versionOf returns a call of ours as other nodes get it. mu is held.
func (s *Site) versionOf(c Call) callVersion {
	return callVersion{Call: c, Owner: s.cfg.Self, Gen: s.generations[c.ID]}
}

// handleLocalChange handles a change at this node's switchboard.
func (s *Site) handleLocalChange(c Call) {
	s.reportMu.Lock()
	defer s.reportMu.Unlock()
	s.mu.Lock()
	version := s.versionOf(c)
	if other := s.remoteCalls[c.ID]; other != nil && !version.supersedes(other.callVersion) {
		s.mu.Unlock()
		return // another node has taken it over
	}
	delete(s.remoteCalls, c.ID)
	if version.ended() {
		s.ended.add(version)
		delete(s.generations, c.ID)
	}
	s.send(allNodes, nodeMessage{Call: &version})
	watchers := s.watchers()
	s.mu.Unlock()
	if version.ended() {
		// If we took the call over, our switchboard didn't open its conversation, so close that here.
		s.cfg.Talks.CloseCall(fusion.CallTalk(c.ID), string(c.Cause))
	}
	for _, f := range watchers {
		f(c)
	}
}

// Up implements gossip.Handler: it sends a new node all calls.
func (s *Site) Up(node string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.up[node] = true
	msg := nodeMessage{Listed: true}
	for _, c := range s.board.Calls() {
		version := s.versionOf(c)
		s.send(node, nodeMessage{Call: &version})
		msg.All = append(msg.All, c.ID)
	}
	for _, version := range s.ended.list {
		if version.Owner == s.cfg.Self {
			s.send(node, nodeMessage{Call: &version})
		}
	}
	s.send(node, msg)
}

// Down implements gossip.Handler. Pending requests to the node fail at once. Its calls are taken over unless
// it soon comes back.
func (s *Site) Down(node string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.up, node)
	for n, q := range s.requests {
		if q.node == node {
			q.answer <- errNodeGone
			delete(s.requests, n)
		}
	}
	s.detectOwnStall(time.Now()) // if all others went at once, the fault is probably ours
	// Calls with a telephone line are taken over first, because the person on the line hears nothing meanwhile.
	const linesOnly, allCalls = true, false
	time.AfterFunc(s.cfg.Grace/lineGraceDivisor, func() { s.markOrphans(node, linesOnly) })
	time.AfterFunc(s.cfg.Grace, func() { s.markOrphans(node, allCalls) })
}

// Hear implements gossip.Handler.
func (s *Site) Hear(node string, data []byte) {
	var msg nodeMessage
	if len(data) > maxMessage || json.Unmarshal(data, &msg) != nil {
		s.rejected.Add(1)
		return
	}
	switch {
	case msg.Ask != nil:
		err := s.board.perform(*msg.Ask)
		s.mu.Lock()
		defer s.mu.Unlock()
		reply := nodeMessage{Reply: true, Number: msg.Number, Fault: toWireError(err)}
		if c, ok := s.board.Call(msg.Ask.Call); ok {
			version := s.versionOf(c)
			reply.Call = &version
		} else if version, ok := s.ended.find(msg.Ask.Call); ok {
			reply.Call = &version
		}
		s.send(node, reply)
		return
	case msg.Call != nil:
		s.handleRemoteCall(node, *msg.Call)
	case msg.Listed:
		s.handleCallList(node, msg.All)
	}
	if msg.Reply {
		s.handleReply(msg.Number, node, msg.Fault.err())
	}
}

func (s *Site) handleReply(n uint64, node string, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if q := s.requests[n]; q != nil && q.node == node {
		q.answer <- err
		delete(s.requests, n)
	}
}

// handleRemoteCall handles another node's version of a call.
func (s *Site) handleRemoteCall(node string, version callVersion) {
	badOwner := version.Owner == s.cfg.Self || version.Owner == "" || len(version.Owner) > maxNodeName
	if badOwner || version.Call.ID.IsZero() {
		s.rejected.Add(1)
		return
	}
	s.reportMu.Lock()
	defer s.reportMu.Unlock()
	s.mu.Lock()
	previous, changed := s.accept(node, version)
	watchers := s.watchers()
	s.mu.Unlock()
	if !changed {
		return
	}
	// Each node opens and closes the call's conversation too, so that consoles can join it there.
	t := fusion.CallTalk(version.Call.ID)
	switch {
	case !version.Call.Talk.IsZero():
		s.cfg.Talks.OpenCall(version.Call.ID, version.Call.Floor)
	case version.ended() || !previous.Talk.IsZero():
		s.cfg.Talks.CloseCall(t, string(version.Call.Cause))
	}
	for _, f := range watchers {
		f(version.Call)
	}
	if version.Orphan {
		const overdue = false
		go s.resolveOrphans(overdue)
	}
}

// accept stores another node's version of a call if it supersedes what this node knows. mu is held.
func (s *Site) accept(node string, version callVersion) (previous Call, changed bool) {
	id := version.Call.ID
	if ended, ok := s.ended.find(id); ok && !version.supersedes(ended) {
		if !version.ended() {
			s.send(node, nodeMessage{Call: &ended}) // the node still serves a call that has ended
		}
		return previous, false
	}
	known := s.remoteCalls[id]
	if localCall, ok := s.board.Call(id); ok && known == nil { // this node serves the call too, and one of the two must yield
		localVersion := s.versionOf(localCall)
		if version.supersedes(localVersion) && localCall.Lined && !version.hasLine() {
			s.generations[id] = version.Gen + 1 // we have the line, so our version must win
			localVersion = s.versionOf(localCall)
		}
		if !version.supersedes(localVersion) {
			s.send(node, nodeMessage{Call: &localVersion})
			return previous, false
		}
		previous = localCall
		cause := Normal
		if version.Call.Lined && !version.ended() {
			cause = Moved // the other node has the line now, so the far end isn't told
		}
		s.board.Yield(id, cause)
		delete(s.generations, id)
	} else if known != nil {
		previous = known.Call
		sameVersion := known.Owner == version.Owner && known.Gen == version.Gen && known.Call.Rev == version.Call.Rev
		if sameVersion { // it is news only if the owner now gives the call up
			known.orphan = version.Orphan
			return previous, version.Orphan
		}
		if !version.supersedes(known.callVersion) {
			return previous, false
		}
	}
	if version.ended() {
		delete(s.remoteCalls, id)
		s.ended.add(version)
		return previous, true
	}
	if known == nil && len(s.remoteCalls) >= maxRemoteCalls {
		s.rejected.Add(1)
		return previous, false
	}
	s.remoteCalls[id] = &remoteCall{callVersion: version, orphan: version.Orphan}
	return previous, true
}

// endedCalls remembers the latest ended calls, so that an old message can't revive them.
type endedCalls struct {
	list []callVersion
}

func (p *endedCalls) find(id fusion.ID) (callVersion, bool) {
	for _, shared := range slices.Backward(p.list) {
		if shared.Call.ID == id {
			return shared, true
		}
	}
	return callVersion{}, false
}

func (p *endedCalls) add(version callVersion) {
	version.Orphan = false
	for i := range p.list {
		if p.list[i].Call.ID == version.Call.ID {
			p.list[i] = version
			return
		}
	}
	if len(p.list) >= maxEndedCalls {
		p.list = append(p.list[:0], p.list[maxEndedCalls/4:]...) // forget the oldest quarter
	}
	p.list = append(p.list, version)
}
