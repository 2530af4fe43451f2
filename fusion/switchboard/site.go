package switchboard

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/fusion/state"
)

// CallsTopic is the topic on which nodes exchange their calls.
const CallsTopic = "calls"

const (
	maxRemoteCalls = 4096 // calls of other nodes that are kept
	maxEndedCalls  = 1024 // ended calls that are remembered
)

// SiteConfig configures a Site. Zero fields take the defaults in brackets.
type SiteConfig struct {
	Self     string // this node's name
	Open     gossip.Open
	Talks    Talks
	Record   func(state.CallRecord) // stores the record of a call whose node is gone; it may take its time
	Grace    time.Duration          // how long a node may be away before its calls are taken over [1 s]
	Patience time.Duration          // how long another node may take to act on its call [3 s]
	Log      *slog.Logger
}

// Site connects the switchboards of a site's nodes. Every node knows all calls, and users can act on them at
// any node. Each call is served by one switchboard, its owner. All methods are safe for concurrent use.
type Site struct {
	cfg      SiteConfig
	board    *Switchboard
	topic    gossip.Topic
	rejected atomic.Uint64 // messages that weren't understood, and calls for which there was no room

	// Held while watchers are called, so that they get all changes in order; locked before mu.
	reportMu    sync.Mutex
	mu          sync.Mutex // locked before the switchboard's lock
	up          map[string]bool
	generations map[fusion.ID]uint64 // for calls that we took over: how often they have changed their node
	remoteCalls map[fusion.ID]*remoteCall
	ended       endedCalls
	requests    map[uint64]*remoteRequest
	lastRequest uint64
	subscribers jobs.Watchers[func(Call)]
	closed      bool

	lastDown        time.Time // when a node last went away
	noTakeoverUntil time.Time // until then this node takes over no lines, see detectOwnStall
}

// remoteCall is a call that another node serves, or served.
type remoteCall struct {
	callVersion
	orphan bool // its owner is gone
}

// remoteRequest is an action that another node was asked to do.
type remoteRequest struct {
	node   string
	answer chan error
}

// NewSite connects a node's switchboard with those of the site's other nodes.
func NewSite(cfg SiteConfig, own *Switchboard) *Site {
	if cfg.Open == nil {
		cfg.Open = gossip.Alone
	}
	if cfg.Grace <= 0 {
		cfg.Grace = time.Second
	}
	if cfg.Patience <= 0 {
		cfg.Patience = 3 * time.Second
	}
	s := &Site{cfg: cfg, board: own, up: make(map[string]bool), generations: make(map[fusion.ID]uint64),
		remoteCalls: make(map[fusion.ID]*remoteCall), requests: make(map[uint64]*remoteRequest)}
	s.topic = cfg.Open(CallsTopic, s)
	own.Subscribe(s.handleLocalChange)
	return s
}

// Close passes calls that need no telephone line of this node to the others, and ends the rest.
func (s *Site) Close() {
	s.mu.Lock()
	if s.closed {
		s.mu.Unlock()
		return
	}
	s.closed = true
	if len(s.up) > 0 {
		for _, c := range s.board.Release() {
			version := s.versionOf(c)
			version.Orphan = true
			s.send(allNodes, nodeMessage{Call: &version})
		}
	}
	s.mu.Unlock()
	s.board.Close()
}

// Place makes a call for a console. If the request is repeated, at any node, it returns the same call.
func (s *Site) Place(by User, req CallRequest) (Call, error) {
	if c, ok := s.liveOrEnded(req.ID); ok {
		return c.forRepeatedRequest(by)
	}
	return s.board.Place(by, req)
}

// PlaceAt is Place for a trunk that only another node has. The request needs an ID.
func (s *Site) PlaceAt(ctx context.Context, node string, by User, req CallRequest) (Call, error) {
	if _, known := s.liveOrEnded(req.ID); !known {
		if err := s.ask(ctx, node, callAction{Call: req.ID, Verb: "place", By: by, Place: &req}); err != nil {
			return Call{}, err
		}
	}
	if c, ok := s.liveOrEnded(req.ID); ok {
		return c.forRepeatedRequest(by)
	}
	return Call{}, errNodeGone
}

func (s *Site) liveOrEnded(id fusion.ID) (Call, bool) {
	if c, ok := s.Call(id); ok || id.IsZero() {
		return c, ok
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	version, ok := s.ended.find(id)
	return version.Call, ok
}

// Call returns one live call of the site.
func (s *Site) Call(id fusion.ID) (Call, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if c, ok := s.board.Call(id); ok {
		return c, true
	}
	if c := s.remoteCalls[id]; c != nil {
		return c.Call, true
	}
	return Call{}, false
}

// Calls lists the live calls of the site, oldest first.
func (s *Site) Calls() []Call {
	s.mu.Lock()
	defer s.mu.Unlock()
	list := s.board.Calls()
	ours := make(map[fusion.ID]bool, len(list))
	for _, c := range list {
		ours[c.ID] = true
	}
	for id, c := range s.remoteCalls {
		if !ours[id] {
			list = append(list, c.Call)
		}
	}
	slices.SortStableFunc(list, func(a, b Call) int { return a.Started.Compare(b.Started) })
	return list
}

// Subscribe calls f with each change of any call of the site. The last change has StatusEnded. f must not
// block.
func (s *Site) Subscribe(f func(Call)) (cancel func()) {
	return s.subscribers.Add(&s.mu, f)
}

// Answer makes a console take a call that rings for it or waits at its position. The console then joins the
// call's Talk.
func (s *Site) Answer(ctx context.Context, id fusion.ID, by User) error {
	return s.do(ctx, callAction{Call: id, Verb: "answer", By: by})
}

// PickUp (代接) answers a call that rings or waits for somebody else.
func (s *Site) PickUp(ctx context.Context, id fusion.ID, by User) error {
	return s.do(ctx, callAction{Call: id, Verb: "pickup", By: by})
}

// Hang ends a call.
func (s *Site) Hang(ctx context.Context, id fusion.ID, by User) error {
	return s.do(ctx, callAction{Call: id, Verb: "hang", By: by})
}

// Hold puts a call on hold.
func (s *Site) Hold(ctx context.Context, id fusion.ID, by User) error {
	return s.do(ctx, callAction{Call: id, Verb: "hold", By: by})
}

// Resume ends a call's hold.
func (s *Site) Resume(ctx context.Context, id fusion.ID, by User) error {
	return s.do(ctx, callAction{Call: id, Verb: "resume", By: by})
}

// Dismiss removes a call from its group: see Switchboard.Dismiss.
func (s *Site) Dismiss(ctx context.Context, id fusion.ID, by User) error {
	return s.do(ctx, callAction{Call: id, Verb: "dismiss", By: by})
}

// Return takes a call from its group back to its desk: see Switchboard.Return.
func (s *Site) Return(ctx context.Context, id fusion.ID, by User) error {
	return s.do(ctx, callAction{Call: id, Verb: "return", By: by})
}

// HandOn transfers (转接) a call to a unit or a position.
func (s *Site) HandOn(ctx context.Context, id fusion.ID, by User, to fusion.Number) error {
	return s.do(ctx, callAction{Call: id, Verb: "transfer", By: by, To: to})
}

// Admit lets a call into a talk group.
func (s *Site) Admit(ctx context.Context, id fusion.ID, by User, group fusion.Number) error {
	return s.do(ctx, callAction{Call: id, Verb: "admit", By: by, To: group})
}

// Show sends a source to the far end of a video call. Zero sends none.
func (s *Site) Show(ctx context.Context, id fusion.ID, by User, source fusion.ID) error {
	return s.do(ctx, callAction{Call: id, Verb: "show", By: by, Source: source})
}

// do acts on a call, wherever it is served. If the call's node is gone, this node first takes the call over,
// if possible.
func (s *Site) do(ctx context.Context, action callAction) error {
	errUnreachable := fusion.E(fusion.CutOff, "node_lost", "the server that this call hangs on is not heard")
	for range 3 { // the call may change its owner meanwhile
		if _, ok := s.board.Call(action.Call); ok {
			return s.board.perform(action)
		}
		s.mu.Lock()
		c := s.remoteCalls[action.Call]
		switch {
		case c == nil:
			s.mu.Unlock()
			return fusion.E(fusion.NotFound, "call_unknown", "no such call")
		case s.up[c.Owner] && !c.orphan:
			owner := c.Owner
			s.mu.Unlock()
			err := s.ask(ctx, owner, action)
			if err != errNodeGone {
				return err
			}
		case c.Call.Lined: // it has a telephone line; if that can be taken over, it soon will be
			s.mu.Unlock()
			return errUnreachable
		default:
			call := s.claim(c)
			s.mu.Unlock()
			s.board.Adopt(call)
		}
	}
	return errUnreachable
}

// errNodeGone means that a node went away before it answered.
var errNodeGone = fusion.E(fusion.CutOff, "node_lost", "the server that serves this call went away")

// ask asks another node to act on its call.
func (s *Site) ask(ctx context.Context, node string, action callAction) error {
	q := &remoteRequest{node: node, answer: make(chan error, 1)}
	s.mu.Lock()
	s.lastRequest++
	n := s.lastRequest
	s.requests[n] = q
	s.send(node, nodeMessage{Ask: &action, Number: n})
	s.mu.Unlock()
	defer func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.requests, n)
	}()
	wait := time.NewTimer(s.cfg.Patience)
	defer wait.Stop()
	select {
	case err := <-q.answer:
		return err
	case <-ctx.Done():
		return ctx.Err()
	case <-wait.C:
		return fusion.E(fusion.CutOff, "node_silent", "the server that serves this call does not answer")
	}
}

// watchers returns the subscribed functions. mu is held.
func (s *Site) watchers() []func(Call) { return slices.Collect(s.subscribers.All) }

// Strange counts the messages from other nodes that this one has rejected.
func (s *Site) Strange() uint64 { return s.rejected.Load() }
