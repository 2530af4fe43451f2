package sdk

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/talk/indication"
)

// A press (of the talk key) outlives the loss of a node. It is repeated at the next node under a new request
// ID, while the caller keeps seeing the original ID.

// A round is one attempt at every known node. A node accepts the client with a welcome message.
const (
	dialStagger       = 300 * time.Millisecond // time for a node's welcome before the next node is tried too
	minWelcomeTimeout = 3 * time.Second        // for one attempt in the first round
	maxWelcomeTimeout = 12 * time.Second       // for one attempt in later rounds
	maxRoundPause     = 2 * time.Second        // longest pause between rounds
	maxLoginRefusals  = 4                      // rounds that may fail because no node knows the log-in
	mediaRetryDelay   = 500 * time.Millisecond // pause before media is negotiated again
)

// RoamConfig configures a Roamer. Always set After: 0 asks for all events from the very first one, which a
// site that has run for long no longer has.
type RoamConfig struct {
	After   int64   // the last durable event that the caller knows; -1: only new events
	Handler Handler // gets the messages of all nodes, durable events once and in order, but see Event.Provisional
	// Attach negotiates media for a new session, as media.Line.Attach does. It is called at each new node,
	// and when media is lost.
	Attach func(context.Context, *Session) error
	// Moved is called on each arrival at a node.
	Moved func(Move)
}

// Move is an arrival at a node.
type Move struct {
	Node  string        // the node's URL
	From  string        // the previous node's URL; empty for the first one
	Why   error         // why the client left that; nil for the first one
	Took  time.Duration // time from noticing the loss to the new node's welcome
	Spoke bool          // the client was talking and has asked to continue its burst
}

// Roamer keeps a client at its site. If its node dies or falls silent, the client continues at another one:
// in its conversations, with the next event, and talking if it was. Any goroutine may call its methods. Run
// does the work.
type Roamer struct {
	client *Client
	cfg    RoamConfig
	// open is Client.openAt, which a test replaces.
	open func(ctx context.Context, node *endpoint, after int64, h Handler, watchdog bool) (*Session, error)

	mu            sync.Mutex
	session       *Session      // nil while there is no node
	connected     chan struct{} // closed when session is set
	lastEvent     int64
	joined        map[fusion.Talk]bool // conversations, and whether the client monitors them
	press         *Press               // the caller's present press
	requestAtNode fusion.ID            // the ID of that press at the present node
	granted       map[fusion.Talk]bool // conversations where that press has the floor
	// interruptedRequest had the floor at the lost node. It is cleared when a new node grants the floor.
	interruptedRequest fusion.ID
}

// Roam makes a Roamer; Run starts it.
func (c *Client) Roam(cfg RoamConfig) *Roamer {
	return &Roamer{
		client: c, cfg: cfg, open: c.openAt, lastEvent: cfg.After, connected: make(chan struct{}),
		joined: make(map[fusion.Talk]bool),
	}
}

// Run keeps the client at its site until ctx ends or no node accepts its log-in any more. It also returns if
// the site no longer has the next events (a conflict). The caller must then read the current state anew.
func (r *Roamer) Run(ctx context.Context) error {
	pause, loginRefusals, timeout := time.Duration(0), 0, minWelcomeTimeout
	var move Move
	lostAt := time.Now()
	for {
		s, err := r.connectAny(ctx, timeout)
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case err == nil:
			pause, loginRefusals, timeout = 0, 0, minWelcomeTimeout
			move.Node, move.Took = s.node.url, time.Since(lostAt)
			move = r.runSession(ctx, s, move)
			lostAt = time.Now()
			if ctx.Err() != nil {
				return ctx.Err()
			}
			if loginEnded(move.Why) {
				return move.Why
			}
			continue
		// A node that has just started may not know the log-in yet.
		case fusion.ReasonOf(err) == "login" && loginRefusals < maxLoginRefusals:
			loginRefusals++
		case fusion.FaultOf(err) != fusion.CutOff && fusion.FaultOf(err) != fusion.Busy:
			return err // only unreachable or busy nodes are worth another round
		}
		pause = min(max(2*pause, 100*time.Millisecond), maxRoundPause)
		timeout = nextTimeout(timeout)
		if !jobs.Pause(ctx, pause) {
			return ctx.Err()
		}
	}
}

// nextTimeout gives the time for an attempt in the next round. On a satellite telephone, the four round trips of
// TCP, TLS, upgrade and hello take longer than a client should wait for a node on a good link.
func nextTimeout(d time.Duration) time.Duration { return min(2*d, maxWelcomeTimeout) }

// connectAny opens a session at the first node that welcomes the client, beginning with the present one. If a
// node is slow, the next one is tried at the same time. The timeout applies to each attempt.
func (r *Roamer) connectAny(ctx context.Context, timeout time.Duration) (*Session, error) {
	type result struct {
		s   *Session
		err error
	}
	nodes := r.client.endpoints()
	results := make(chan result, len(nodes))
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	tryNode := func(n *endpoint) {
		attempt, stop := context.WithTimeout(ctx, timeout)
		defer stop()
		const watchdog = true // end the session as soon as the node falls silent
		s, err := r.open(attempt, n, r.Last(), r.handler(), watchdog)
		if errors.Is(err, context.DeadlineExceeded) { // a busy node may welcome the client in the next round
			err = fusion.E(fusion.CutOff, "unreachable", "no welcome within %v", timeout)
		}
		results <- result{s, err}
	}
	nextAttempt := time.NewTimer(0)
	defer nextAttempt.Stop()
	var bestErr error
	for begun, finished := 0, 0; finished < len(nodes); {
		select {
		case <-nextAttempt.C:
			if begun < len(nodes) {
				go tryNode(nodes[begun])
				begun++
				nextAttempt.Reset(dialStagger)
			}
		case x := <-results:
			finished++
			if x.err == nil {
				go func() { // close sessions that come too late
					for range begun - finished {
						if late := <-results; late.s != nil {
							_ = late.s.Close()
						}
					}
				}()
				r.client.switchTo(x.s.node)
				return x.s, nil
			}
			// A node's refusal says more than another node's silence.
			if bestErr == nil || fusion.FaultOf(bestErr) == fusion.CutOff {
				bestErr = x.err
			}
			nextAttempt.Reset(0)
		}
	}
	return nil, bestErr
}

// loginEnded reports whether the site has ended the log-in, so that no node will accept it.
func loginEnded(why error) bool {
	reason := fusion.ReasonOf(why)
	return reason == "revoked" || reason == "logged_out"
}

// runSession keeps the client at a node until the session ends. It returns From and Why of the next Move.
func (r *Roamer) runSession(ctx context.Context, s *Session, move Move) Move {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	mediaDone := r.restore(ctx, s, &move)
	if r.cfg.Moved != nil {
		r.cfg.Moved(move)
	}
	select {
	case <-s.Done():
	case <-ctx.Done():
	}
	_ = s.Close()
	cancel()
	r.mu.Lock()
	r.session, r.connected = nil, make(chan struct{})
	r.mu.Unlock()
	<-mediaDone
	why := s.Err()
	if why == nil {
		why = fusion.E(fusion.CutOff, "unreachable", "the session was closed")
	}
	if !loginEnded(why) { // after a log-out this node still answers requests
		r.client.abandonNode(s.node)
	}
	return Move{From: s.node.url, Why: why}
}

// restore restores conversations, the floor and media in a new session. It sends everything at once, and the
// server answers in order.
func (r *Roamer) restore(ctx context.Context, s *Session, move *Move) (mediaDone chan struct{}) {
	mediaDone = make(chan struct{})
	go func() {
		defer close(mediaDone)
		r.attachMedia(ctx, s)
	}()
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.lastEvent < 0 { // the caller wants only the events from now on
		r.lastEvent = int64(s.Welcome.Seq)
	}
	for t, monitor := range r.joined {
		r.rejoin(ctx, s, t, monitor)
	}
	if p := r.press; p != nil {
		if len(r.granted) > 0 {
			r.interruptedRequest, move.Spoke = r.requestAtNode, true
		}
		r.pressAgain(ctx, s, *p)
	}
	r.session = s
	close(r.connected)
	return mediaDone
}

// rejoin joins a conversation again, or drops it if that is refused. r.mu is held.
func (r *Roamer) rejoin(ctx context.Context, s *Session, t fusion.Talk, monitor bool) {
	answer, err := s.startRequest(map[string]any{"t": "join", "talk": t, "monitor": monitor})
	if err != nil {
		return // the session has already ended
	}
	go func() {
		m, err := s.wait(ctx, answer)
		if err == nil {
			var st wire.TalkState
			if json.Unmarshal(m.raw, &st) == nil && r.cfg.Handler.Talk != nil {
				r.cfg.Handler.Talk(st)
			}
			return
		}
		if ctx.Err() != nil || fusion.FaultOf(err) == fusion.CutOff {
			return // not a refusal: the next node is asked again
		}
		r.mu.Lock()
		delete(r.joined, t)
		r.mu.Unlock()
		r.onFloor(indication.Indication{Talk: t, Kind: indication.Ended, Cause: fusion.ReasonOf(err)})
	}()
}

// pressAgain presses again at this node. r.mu is held.
func (r *Roamer) pressAgain(ctx context.Context, s *Session, p Press) {
	p.Request, p.Resume = NewID(), r.interruptedRequest
	r.requestAtNode, r.granted = p.Request, nil
	if answer, err := s.startRequest(p.message()); err == nil {
		go r.reportIfRefused(ctx, s, answer, p)
	}
}

// reportIfRefused tells the caller if the node refuses the repeated press.
func (r *Roamer) reportIfRefused(ctx context.Context, s *Session, answer chan incoming, p Press) {
	_, err := s.wait(ctx, answer)
	if err == nil || ctx.Err() != nil || fusion.FaultOf(err) == fusion.CutOff {
		return
	}
	for _, t := range p.Talks {
		r.onFloor(indication.Indication{Talk: t, Kind: indication.Denied, Request: p.Request, Cause: fusion.ReasonOf(err)})
	}
}

// attachMedia negotiates media until that succeeds or the session ends.
func (r *Roamer) attachMedia(ctx context.Context, s *Session) {
	if r.cfg.Attach == nil {
		return
	}
	for ctx.Err() == nil {
		attempt, cancel := context.WithTimeout(ctx, 5*time.Second)
		err := r.cfg.Attach(attempt, s)
		cancel()
		if err == nil {
			return
		}
		select {
		case <-ctx.Done():
		case <-s.Done():
			return
		case <-time.After(mediaRetryDelay):
		}
	}
}

// handler wraps the caller's Handler for a session.
func (r *Roamer) handler() Handler {
	h := r.cfg.Handler
	h.Event = func(e Event) {
		r.mu.Lock()
		fresh := int64(e.Seq) > r.lastEvent
		if fresh {
			r.lastEvent = int64(e.Seq)
		}
		r.mu.Unlock()
		if (fresh || e.Provisional) && r.cfg.Handler.Event != nil {
			r.cfg.Handler.Event(e)
		}
	}
	h.Floor = r.onFloor
	h.Media = func(connected bool) {
		if r.cfg.Handler.Media != nil {
			r.cfg.Handler.Media(connected)
		}
		if s := r.Session(); !connected && s != nil {
			go func() {
				ctx, cancel := context.WithCancel(context.Background())
				defer cancel()
				// Negotiate the lost media again, unless the client leaves this node first.
				stopWatching := context.AfterFunc(s.node.abandoned, cancel)
				defer stopWatching()
				r.attachMedia(ctx, s)
			}()
		}
	}
	return h
}

// onFloor notes where the client has the floor, and passes the message on with the request ID that the caller
// knows.
func (r *Roamer) onFloor(i indication.Indication) {
	r.mu.Lock()
	answersOurPress := r.press != nil && i.Request == r.requestAtNode && !i.Request.IsZero()
	switch {
	case answersOurPress && i.Kind == indication.Granted:
		if r.granted == nil {
			r.granted = make(map[fusion.Talk]bool)
		}
		r.granted[i.Talk] = true
		r.interruptedRequest = fusion.ID{}
	case i.Kind == indication.Revoked || i.Kind == indication.Ended || (answersOurPress && i.Kind == indication.Denied):
		delete(r.granted, i.Talk)
	}
	if i.Kind == indication.Ended {
		delete(r.joined, i.Talk)
	}
	if answersOurPress {
		i.Request = r.press.Request
	}
	r.mu.Unlock()
	if r.cfg.Handler.Floor != nil {
		r.cfg.Handler.Floor(i)
	}
}

// Session gives the session at the present node, or nil if there is none.
func (r *Roamer) Session() *Session {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.session
}

// Last gives the number of the last durable event that the caller got.
func (r *Roamer) Last() int64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.lastEvent
}

// awaitSession waits until the client is at a node.
func (r *Roamer) awaitSession(ctx context.Context) (*Session, error) {
	for {
		r.mu.Lock()
		s, connected := r.session, r.connected
		r.mu.Unlock()
		if s != nil {
			return s, nil
		}
		select {
		case <-connected:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// Join joins a conversation, also at all later nodes. It waits if there is no node at present.
func (r *Roamer) Join(ctx context.Context, t fusion.Talk, monitor bool) (wire.TalkState, error) {
	for {
		s, err := r.awaitSession(ctx)
		if err != nil {
			return wire.TalkState{}, err
		}
		st, err := s.Join(ctx, t, monitor)
		if err == nil {
			r.mu.Lock()
			r.joined[t] = monitor
			moved := r.session != s
			r.mu.Unlock()
			if !moved {
				return st, nil
			}
			continue // the client has moved in the meantime, so join at the new node too
		}
		if fusion.FaultOf(err) != fusion.CutOff || ctx.Err() != nil {
			return st, err
		}
		<-s.Done() // the node is lost: try again at the next one
	}
}

// Joined gives the client's conversations, and whether it monitors them.
func (r *Roamer) Joined() map[fusion.Talk]bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.joined)
}

// Leave leaves a conversation.
func (r *Roamer) Leave(ctx context.Context, t fusion.Talk) error {
	r.mu.Lock()
	delete(r.joined, t)
	s := r.session
	r.mu.Unlock()
	if s == nil {
		return nil
	}
	return s.Leave(ctx, t)
}

// Press asks for the floor and keeps it until Release, even if nodes die. Without a node, it asks as soon as
// there is one.
func (r *Roamer) Press(ctx context.Context, p Press) (fusion.ID, error) {
	if p.Request.IsZero() {
		p.Request = NewID()
	}
	r.mu.Lock()
	r.press, r.requestAtNode = &p, p.Request
	r.granted, r.interruptedRequest = nil, fusion.ID{}
	s := r.session
	r.mu.Unlock()
	if s == nil {
		return p.Request, nil
	}
	_, err := s.Press(ctx, p)
	if fusion.FaultOf(err) == fusion.CutOff && err != nil {
		return p.Request, nil // the next node gets the press again
	}
	if err != nil {
		r.forgetPress(p.Request)
	}
	return p.Request, err
}

// forgetPress drops a press that was refused.
func (r *Roamer) forgetPress(request fusion.ID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.press != nil && r.press.Request == request {
		r.press, r.granted = nil, nil
	}
}

// Release releases the floor.
func (r *Roamer) Release(ctx context.Context) error {
	r.mu.Lock()
	r.press, r.granted = nil, nil
	s := r.session
	r.mu.Unlock()
	if s == nil {
		return nil
	}
	return s.Release(ctx)
}
