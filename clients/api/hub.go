package api

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"sort"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/clients/enrolment"
	"github.com/guantong-net/guantong/clients/participant"
	"github.com/guantong-net/guantong/clients/pictures"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/dispatch/calls"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/quota"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/video"
)

// ringSize is how many of the latest events are kept in memory.
const ringSize = 2048

// reasonEventsLost ends a connection whose events can't be continued.
const reasonEventsLost = "events_lost"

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

// hubDeps is what the hub and its connections are given.
type hubDeps struct {
	base
	alerts          *dispatch.Alerts
	talks           Talks
	tasks           *jobs.Group
	isBehind        func() bool
	announced       func() []wire.NodeState
	eventRules      eventRules
	ownNotices      *dispatch.OwnNotices
	masks           *dispatch.Masks
	presence        *presence.Board
	desk            Desk
	videoSwitch     *video.Switch
	refusals        inbox.Refusals
	storm           *stormControl
	book            *enrolment.Book
	callers         *callers
	throttle        *identity.Throttle
	nodeStatus      *statusReporter
	problems        func() []problem.Problem
	nodes           *siteNodes
	counters        *counters
	speech          participant.Deps
	pictures        *pictures.Deps
	connectedPhones *gossip.Phones
	site            *siteDescriber
	cameras         *calls.Cameras
	sessions        *identity.Sessions
	heartbeat       time.Duration
	patience        time.Duration
	maxClients      int
}

// hub knows every WebSocket. It passes on durable events when they are committed, and live state when it
// changes.
type hub struct {
	hubDeps
	writeBuffers sync.Pool
	socketMux    http.Handler // serves the requests that come over a WebSocket
	workers      jobs.Workers // for the deep calls of WebSockets

	users *quota.Tally // counts connections per user
	staff *quota.Tally // the same for staff, whom a crowd mustn't lock out

	begun chan struct{} // closed when the hub hears of every further change

	mu          sync.Mutex
	conns       map[*conn]bool
	closeReason string // why new connections are refused; empty while serving
	away        away   // sends clients to another node while this one is behind

	subscriptions *subscriptions
	status        atomic.Pointer[encodedStatus] // as last published

	briefMu sync.Mutex
	briefs  map[fusion.Talk]talk.State // as last published

	onlyNode atomic.Bool // clients have no other node to go to

	ringMu         sync.RWMutex
	ring           []encodedEvent // all events after ringAfter; nil until follow has begun
	ringAfter      uint64
	last           uint64 // the last event that was read
	lastUnitChange uint64 // the last event that may have changed the list of units

	removed map[string]state.Mark // people removed from conferences, by the event's key; only changesRemoval uses it
}

func newHub(d hubDeps) *hub {
	return &hub{hubDeps: d, conns: make(map[*conn]bool), away: away{sentAt: make(map[*identity.Session]time.Time)},
		subscriptions: newSubscriptions(), briefs: make(map[fusion.Talk]talk.State), begun: make(chan struct{}),
		users: quota.NewTally(maxSocketsPerUser, d.maxClients), staff: quota.NewTally(maxSocketsPerUser, d.maxClients)}
}

func (h *hub) len() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.conns)
}

// admit counts a new connection, if the limits allow it.
func (h *hub) admit(c *caller) (leave func(), err error) {
	open := h.users
	if c.IsStaff() {
		open = h.staff
	}
	leave, ok := open.Enter(c.User.Name)
	if !ok {
		return nil, fusion.E(fusion.Busy, "too_many_connections", "a user has at most %d connections, and this node %d",
			maxSocketsPerUser, h.maxClients)
	}
	return leave, nil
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
	h.subscriptions.add(c)
	return ""
}

func (h *hub) remove(c *conn) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.conns, c)
	h.subscriptions.remove(c)
}

// hasOtherPage reports whether a user has a page here with another session than the given one. Pages whose
// session has ended don't count, though they stay connected for a moment.
func (h *hub) hasOtherPage(user string, except *identity.Session) bool {
	return slices.ContainsFunc(h.subscriptions.of(topic{user: user}), func(c *conn) bool {
		// Why gives the reason for a session's end; it is empty while the session lasts.
		return c.caller.session != except && c.caller.session.Why() == ""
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
		h.talks.Subscribe(h.publishTalk),
		h.presence.Subscribe(h.publishPresence),
		h.desk.Subscribe(h.publishCall),
		h.videoSwitch.Subscribe(h.publishSources),
		h.refusals(h.publishRefusal),
	} {
		defer cancel()
	}
	var wg sync.WaitGroup
	wg.Go(func() { h.broadcastStatus(ctx) })
	wg.Go(func() { h.beat(ctx) }) // pings the clients
	wg.Go(func() { h.sendAway(ctx) })
	wg.Go(func() { h.balance(ctx) })
	wg.Go(func() { h.storm.queue.Run(ctx) })
	defer wg.Wait()
	for ctx.Err() == nil {
		if err := h.follow(ctx); err != nil && ctx.Err() == nil {
			h.log.Error("events cannot be read", "error", err)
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

// follow waits for new events, and wakes the connections that are to read them from the ring.
func (h *hub) follow(ctx context.Context) error {
	h.ringMu.RLock()
	last, begun := h.last, h.ring != nil
	h.ringMu.RUnlock()
	if !begun {
		var err error
		if last, err = h.begin(); err != nil {
			return err
		}
		close(h.begun)
	}
	fresh, err := h.record.Next(ctx, last)
	if fusion.FaultOf(err) == fusion.Conflict {
		return h.beginAgain()
	}
	if err != nil {
		return err
	}
	audiences, err := view(h, func(v *state.View) (list [][]topic, _ error) {
		for _, e := range fresh {
			list = append(list, h.eventRules.audience(v, e))
		}
		return list, nil
	})
	if err != nil {
		return err
	}
	rechecked := h.recheck(fresh, !state.EventFollows(last, fresh[0].Seq)) // first, so that nobody reads the events with older rights
	h.append(fresh)
	h.react(fresh)
	h.book.Follow(fresh)
	h.subscriptions.dispatch(fresh, audiences, rechecked)
	return nil
}

// begin starts the ring at the record's last event, and returns that.
func (h *hub) begin() (last uint64, err error) {
	if last, err = view(h, (*state.View).LastEvent); err != nil {
		return 0, err
	}
	recent := h.eventsUpTo(last)
	h.ringMu.Lock()
	h.last, h.lastUnitChange, h.ring, h.ringAfter = last, last, recent, last-uint64(len(recent))
	h.ringMu.Unlock()
	h.subscriptions.beginAfter(last)
	return last, nil
}

// beginAgain follows the record after its events have broken off, as they do when a provisional record ends. The
// clients reconnect, and learn then whether they must reload.
func (h *hub) beginAgain() error {
	h.each(func(c *conn) { c.close(reasonEventsLost) }) // before they can read on with older rights
	if _, err := h.begin(); err != nil {
		return err
	}
	h.callers.checkSessions()
	h.each(func(c *conn) { c.close(reasonEventsLost) }) // those that came meanwhile
	return nil
}

// eventsUpTo fills the ring at the start, or every returning client would read the same events from the record.
func (h *hub) eventsUpTo(last uint64) []encodedEvent {
	list := []encodedEvent{}
	for after := last - min(last, ringSize/2); after < last; after = list[len(list)-1].Seq {
		some, _ := view(h, func(v *state.View) ([]encodedEvent, error) { return fromRecord(v, after) })
		if len(some) == 0 || some[len(some)-1].Seq != after+uint64(len(some)) {
			return []encodedEvent{} // some are trimmed or unreadable, and the ring must have no gap
		}
		list = append(list, some[:min(uint64(len(some)), last-after)]...)
	}
	return list
}

func (h *hub) append(fresh []state.Event) {
	h.ringMu.Lock()
	defer h.ringMu.Unlock()
	for _, e := range fresh {
		if e.Type == "unit" || !state.EventFollows(h.last, e.Seq) { // a gap may hide a change of units
			h.lastUnitChange = e.Seq
		}
		h.ring = append(h.ring, newEncodedEvent(e))
		h.last = e.Seq
	}
	if len(h.ring) > ringSize { // drop a quarter at once, so that copying is rare
		dropped := len(h.ring) - ringSize*3/4
		h.ringAfter, h.ring = h.ring[dropped-1].Seq, slices.Clone(h.ring[dropped:])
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
	if seq < h.ringAfter {
		return nil, false
	}
	from := sort.Search(len(h.ring), func(i int) bool { return h.ring[i].Seq > seq })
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

// react carries out what an event requires besides being sent.
func (h *hub) react(fresh []state.Event) {
	nodesChanged := false
	for _, e := range fresh {
		nodesChanged = nodesChanged || e.Type == "node"
		a, isAlert := e.Data.(state.Alert)
		if h.storm.queue.Len() > 0 {
			h.storm.hurry(e)
		}
		if isAlert && a.State == state.AlertRaised && a.Stage >= 1 { // consoles sound from the first stage of escalation
			h.each(func(c *conn) { c.sound(a) })
		}
	}
	if nodesChanged {
		h.publishStatus(h.currentStatus())
	}
}
