package api

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
)

// ringSize is how many of the latest events are kept in memory.
const ringSize = 2048

// encodedEvent is a durable event with its message, which is encoded once for all connections.
type encodedEvent struct {
	state.Event
	once *sync.Once
	data *[]byte
}

func newEncodedEvent(e state.Event) encodedEvent { return encodedEvent{e, new(sync.Once), new([]byte)} }

// frame gives the message, or nil if the event can't be encoded.
func (e encodedEvent) frame() []byte {
	e.once.Do(func() { *e.data = frameOf(e.Event) })
	return *e.data
}

// hub knows every WebSocket. It passes on durable events when they are committed, and live state when it
// changes.
type hub struct {
	server  *Server
	sockets *tally // counts connections per client address
	users   *tally // counts connections per user

	mu          sync.Mutex
	conns       map[*conn]bool
	closeReason string // why new connections are refused; empty while serving
	away        away   // sends clients to another node while this one is behind

	onlyNode atomic.Bool // clients have no other node to go to

	ringMu         sync.RWMutex
	ring           []encodedEvent // the latest events, consecutive; nil until follow has begun
	last           uint64         // the last event that was read
	lastUnitChange uint64         // the last event that may have changed the list of units

	removed map[string]state.Mark // people removed from conferences, by the event's key; only changesRemoval uses it
}

func newHub(s *Server) *hub {
	return &hub{server: s, conns: make(map[*conn]bool), away: away{sentAt: make(map[*identity.Session]time.Time)},
		sockets: newTally(maxSocketsPerSource, maxSockets), users: newTally(maxSocketsPerUser, maxSockets)}
}

func (h *hub) len() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.conns)
}

// admit counts a new connection, if the limits allow it.
func (h *hub) admit(c *caller) (leave func(), err error) {
	busy := fusion.E(fusion.Busy, "too_many_connections", "too many connections are open")
	leaveSource, ok := h.sockets.enter(c.source)
	if !ok {
		return nil, busy
	}
	leaveUser, ok := h.users.enter(c.user.Name)
	if !ok {
		leaveSource()
		return nil, busy
	}
	return func() { leaveSource(); leaveUser() }, nil
}

// add registers a connection. It returns the reason if the connection is refused.
func (h *hub) add(c *conn) (closeReason string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	switch {
	case h.closeReason != "":
		return h.closeReason
	case h.away.refuses(c, time.Now()):
		return reasonBehind
	}
	h.conns[c] = true
	return ""
}

func (h *hub) remove(c *conn) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.conns, c)
}

// hasOtherPage reports whether a user has a page here with another session than the given one. Pages whose
// session has ended don't count, though they stay connected for a moment.
func (h *hub) hasOtherPage(user string, except *identity.Session) bool {
	return slices.ContainsFunc(h.all(), func(c *conn) bool {
		// Why gives the reason for a session's end; it is empty while the session lasts.
		return c.caller.user.Name == user && c.caller.session != except && c.caller.session.Why() == ""
	})
}

func (h *hub) all() []*conn { return h.appendAll(nil) }

// closeAll refuses new connections, disconnects all clients and waits up to 2 s for them to go.
func (h *hub) closeAll(why string) {
	h.mu.Lock()
	h.closeReason = why
	h.mu.Unlock()
	all := h.all()
	h.dismiss(all, why)
	timeout := time.NewTimer(2 * time.Second)
	defer timeout.Stop()
	for _, c := range all {
		select {
		case <-c.done:
		case <-timeout.C:
			return
		}
	}
}

// run passes changes on to all connections until ctx ends.
func (h *hub) run(ctx context.Context) {
	for _, cancel := range []func(){
		h.server.deps.Talks.Subscribe(func(st talk.State) { h.each(func(c *conn) { c.live.talk(st) }) }),
		h.server.deps.Presence.Subscribe(func(e presence.Entry) { h.each(func(c *conn) { c.live.presence(e) }) }),
		h.server.deps.Desk.Subscribe(func(i wire.CallInfo) { h.each(func(c *conn) { c.live.call(i) }) }),
		// When sources change, clients are told so, and their walls try again to show the sources that were lost.
		h.server.deps.Video.Subscribe(func() { h.each(func(c *conn) { c.live.cameras(); c.wall.Revive() }) }),
		h.server.deps.Held.Subscribe(func(m state.Message, refused string) { h.each(func(c *conn) { c.live.hold(m, refused) }) }),
	} {
		defer cancel()
	}
	var wg sync.WaitGroup
	wg.Go(func() { h.broadcastStatus(ctx) })
	wg.Go(func() { h.beat(ctx) }) // pings the clients
	wg.Go(func() { h.sendAway(ctx) })
	defer wg.Wait()
	for ctx.Err() == nil {
		if err := h.follow(ctx); err != nil && ctx.Err() == nil {
			h.server.deps.Log.Error("events cannot be read", "error", err)
			jobs.Pause(ctx, time.Second)
		}
	}
}

// each calls f for every connection. It doesn't hold the hub's lock, so that a connection that waits for the
// record doesn't delay the floor's messages to others.
func (h *hub) each(f func(*conn)) {
	for _, c := range h.all() {
		f(c)
	}
}

// follow waits for new events and passes them on: poke wakes a connection to read them from the ring.
// If the new events are only fixes, the connection may wait a little, to send several together.
func (h *hub) follow(ctx context.Context) error {
	h.ringMu.RLock()
	last, begun := h.last, h.ring != nil
	h.ringMu.RUnlock()
	if !begun {
		var err error
		if last, err = view(h.server, (*state.View).LastEvent); err != nil {
			return err
		}
		h.ringMu.Lock()
		h.last, h.lastUnitChange, h.ring = last, last, []encodedEvent{}
		h.ringMu.Unlock()
		const onlyFixes = false
		h.each(func(c *conn) { c.events.poke(onlyFixes) })
	}
	fresh, err := h.server.deps.Record.Next(ctx, last)
	if err != nil {
		return err
	}
	h.append(fresh)
	h.react(fresh)
	onlyFixes := !slices.ContainsFunc(fresh, func(e state.Event) bool { return e.Type != "fix" })
	h.each(func(c *conn) { c.events.poke(onlyFixes) })
	return nil
}

func (h *hub) append(fresh []state.Event) {
	h.ringMu.Lock()
	defer h.ringMu.Unlock()
	for _, e := range fresh {
		if e.Type == "unit" || e.Seq != h.last+1 { // a gap may hide a change of units
			h.lastUnitChange = e.Seq
		}
		h.ring = append(h.ring, newEncodedEvent(e))
		h.last = e.Seq
	}
	if len(h.ring) > ringSize { // drop a quarter at once, so that copying is rare
		h.ring = append([]encodedEvent(nil), h.ring[len(h.ring)-ringSize*3/4:]...)
	}
}

// sameUnits reports whether the list of units surely didn't change between two events.
func (h *hub) sameUnits(fromSeq, toSeq uint64) bool {
	h.ringMu.RLock()
	defer h.ringMu.RUnlock()
	readBoth := h.ring != nil && fromSeq <= toSeq && toSeq <= h.last
	return readBoth && h.lastUnitChange <= fromSeq
}

// eventsAfter gives the kept events that follow seq. ok is false if some of them are no longer kept.
func (h *hub) eventsAfter(seq uint64, limit int) (list []encodedEvent, ok bool) {
	h.ringMu.RLock()
	defer h.ringMu.RUnlock()
	if h.ring == nil {
		return nil, false
	}
	if seq >= h.last { // a client that is level with the hub, or ahead of it, has missed nothing
		return nil, true
	}
	if len(h.ring) == 0 || h.ring[0].Seq > seq+1 {
		return nil, false
	}
	from := int(seq + 1 - h.ring[0].Seq)
	return h.ring[from:min(len(h.ring), from+limit)], true
}

// frameOf gives the message for an event.
func frameOf(e state.Event) []byte {
	data, err := json.Marshal(struct {
		T string `json:"t"`
		state.Event
	}{"event", e})
	if err != nil {
		return nil // never happens: a test encodes every type of event
	}
	return data
}

// react carries out what an event requires besides being sent: it sounds alerts, and checks sessions and
// seats when rights change.
func (h *hub) react(fresh []state.Event) {
	rightsChanged, nodesChanged := false, false
	for _, e := range fresh {
		nodesChanged = nodesChanged || e.Type == "node"
		rightsChanged = rightsChanged || changesVisibility(e) || h.changesRemoval(e)
		a, isAlert := e.Data.(state.Alert)
		if isAlert && a.State == state.AlertRaised && a.Stage >= 1 { // consoles sound from the first stage of escalation
			h.each(func(c *conn) { c.sound(a) })
		}
	}
	if nodesChanged {
		encoded := h.server.currentStatus()
		h.each(func(c *conn) { c.live.status(encoded) })
	}
	if !rightsChanged {
		return
	}
	h.server.checkSessions()
	h.each(func(c *conn) { c.recheckRights() })
}

// broadcastStatus sends the node's status regularly, and at once when something has become better or worse.
func (h *hub) broadcastStatus(ctx context.Context) {
	var sentAt time.Time
	sentTroubles := ""
	for range jobs.Every(ctx, 500*time.Millisecond) {
		if h.len() == 0 {
			continue
		}
		st := h.server.status()
		h.onlyNode.Store(len(st.Nodes) <= 1)
		troubles := strings.Join(st.Degraded, "\n")
		if time.Since(sentAt) < statusPeriod && troubles == sentTroubles {
			continue
		}
		sentAt, sentTroubles = time.Now(), troubles
		encoded := h.server.encodeStatus(st)
		h.each(func(c *conn) { c.live.status(encoded) })
	}
}

// encodedStatus is a status message, encoded once for many clients.
type encodedStatus struct {
	full    []byte // for callers who may see the status
	reduced []byte // for all others: everybody may know that something is wrong
	digest  string // the troubles and the nodes; an idle client gets the status only when this changes
}

func (s *Server) currentStatus() *encodedStatus { return s.encodeStatus(s.status()) }

func (s *Server) encodeStatus(st wire.Status) *encodedStatus {
	reduced := wire.Status{Node: st.Node, Version: st.Version, Time: st.Time, Leader: st.Leader, Quorum: st.Quorum,
		Degraded: st.Degraded, Nodes: st.Nodes}
	n := &encodedStatus{digest: strings.Join(st.Degraded, "\n")}
	for _, x := range st.Nodes {
		n.digest += fmt.Sprintln(x.URL, x.Down)
	}
	var errs [2]error
	n.full, errs[0] = encodeFrame(statusFrame{"status", st})
	n.reduced, errs[1] = encodeFrame(statusFrame{"status", reduced})
	if err := errors.Join(errs[:]...); err != nil {
		s.deps.Log.Error("status not sent", "error", err)
		return nil
	}
	return n
}

func (n *encodedStatus) frame(c *caller) []byte {
	if c.may(identity.SeeStatus) {
		return n.full
	}
	return n.reduced
}
