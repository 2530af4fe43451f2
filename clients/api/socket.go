package api

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"

	"github.com/guantong-net/guantong/clients/participant"
	"github.com/guantong-net/guantong/clients/pictures"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/quota"
	"github.com/guantong-net/guantong/fusion/state"
)

const (
	queueSize  = 256             // messages waiting for one client
	writeWait  = 5 * time.Second // for sending one message
	frameRate  = 100             // messages that a client may send in a second
	frameBurst = 200
)

// conn is one WebSocket, with one goroutine that reads and one that writes. Answers and floor messages wait
// in a bounded queue, live state waits as its newest value, and events stay in the record.
type conn struct {
	hub        *hub
	ws         *websocket.Conn
	id         fusion.ID    // identifies the device in conversations
	out        chan *[]byte // pointers, since an empty queue takes its room too
	live       *live        // changes of live state that wait to be sent
	events     *eventFeed
	subscribed subscribed
	speech     *participant.Participant
	wall       *pictures.Wall
	done       chan struct{} // closed when the connection has ended
	socket     rawSocket     // the TCP connection below ws
	lastSent   atomic.Int64  // when something was last sent, in Unix ns
	pinged     time.Time     // the last ping; only the heartbeat uses pinged and promised
	promised   time.Duration // the time until the next ping, as the last ping announced it
	pingedSeq  uint64        // the last event that a ping has named; guarded by writeMu
	spread     time.Duration // the same for hub.spread
	stays      bool          // the client was sent to another node but found none; guarded by the hub
	pace       clientPace    // an idle client asks for rarer pings and less live state
	stall      stall         // a desk's page may stand still for a while
	askedPace  int64         // ms; only the reader uses askedPace and hasPressed
	hasPressed bool          // since it was last idle
	sentDigest string        // the status that an idle client knows; only the writer uses it

	isPhonePage bool                   // our own page, on an enrolled phone; only the reader uses it
	paged       bool                   // see socketOptions
	moveTo      atomic.Pointer[string] // the node that the next ping names
	askedToMove time.Time              // only balance uses it

	login    socketLogin
	masked   atomic.Bool  // see dispatch.Actor.Masked
	requests atomic.Int32 // that are being served

	pressAlerts pressAlerts // for the alerts that emergency presses of the talk key raise

	writeMu sync.Mutex // held while something is sent
	ended   bool       // the goodbye was sent, and nothing may follow

	mu          sync.Mutex
	caller      *caller
	refreshed   *caller // caller with its present rights
	visibility  *visibility
	rightsStale bool // refreshed and visibility must be read again
	closeReason string
	stop        context.CancelFunc
	earlyAlerts []fusion.ID // alerts that sounded before they were recorded
}

// accept accepts a WebSocket. With a cookie it must come from one of our own pages.
func (h *hub) accept(w http.ResponseWriter, r *http.Request) error {
	c := callerOf(r)
	// A page of another node of this site may connect with a token. Any other page must be this node's own.
	origin := r.Header.Get("Origin")
	if c.cookie || (origin != "" && !h.nodes.isSiteOrigin(origin)) {
		if err := checkOrigin(r); err != nil {
			return err
		}
	}
	if !websocket.IsWebSocketUpgrade(r) {
		return bad("no_websocket", "this address is a WebSocket")
	}
	leave, err := h.admit(c)
	if err != nil {
		return err
	}
	up := websocket.Upgrader{
		ReadBufferSize: 1 << 10, WriteBufferSize: 4 << 10, WriteBufferPool: &h.writeBuffers,
		HandshakeTimeout: 5 * time.Second,
		CheckOrigin:      func(*http.Request) bool { return true }, // checked above
		Subprotocols:     []string{ownProtocol},
	}
	ws, err := up.Upgrade(w, r, nil)
	if err != nil {
		leave()
		return nil // Upgrade has answered
	}
	q := query{r: r}
	tok, _ := token(r)
	opt := socketOptions{batchFixes: q.flag("gather"), ownOnly: q.flag("own"), urgent: q.flag("urgent"),
		paged: q.flag("paged"), login: socketLogin{tok, r.Host, r.RemoteAddr}}
	end := func() { _ = ws.Close(); leave() }
	// The request's goroutine would keep its buffers and the deep stack of the TLS handshake.
	if !h.tasks.Go(func() { defer end(); h.serveSocket(ws, c, opt) }) {
		end()
	}
	return nil
}

// socketOptions come from the request that opens a WebSocket.
type socketOptions struct {
	login      socketLogin
	batchFixes bool // fixes may wait a little, to be sent together
	ownOnly    bool // the client wants only its own concerns, and can wait for its turn
	paged      bool // it gets only the first page of a conversation's seats
	urgent     bool // it was in a conversation, or calls for help
}

// recoverSocket lets a panic end one connection, and not the server.
func (h *hub) recoverSocket() {
	if p := recover(); p != nil {
		h.counters.panics.Inc()
		h.log.Error("WebSocket failed", "panic", p)
	}
}

func (h *hub) serveSocket(ws *websocket.Conn, who *caller, opt socketOptions) {
	defer h.recoverSocket()
	if !h.storm.awaitTurn(ws, who, opt) {
		return
	}
	ctx, stop := context.WithCancel(withCaller(context.Background(), who))
	defer stop()
	id, fixDelay := h.newID(), time.Duration(0)
	if opt.batchFixes {
		fixDelay = fixDelayFor(id)
	}
	c := &conn{hub: h, ws: ws, id: id, out: make(chan *[]byte, queueSize), live: newLive(),
		events: newEventFeed(fixDelay), done: make(chan struct{}),
		socket: rawSocketOf(ws.NetConn()), caller: who, rightsStale: true, stop: stop}
	c.events.ownOnly, c.paged, c.login = opt.ownOnly, opt.paged, opt.login
	c.speech, c.wall = participant.New(&h.speech, c, who.Unit.Number), pictures.New(h.pictures, c, nil)
	c.stall.talks = c.speech.Pressing
	defer close(c.done)
	defer func() { _ = ws.Close() }()
	if why := h.add(c); why != "" {
		c.bye(why)
		return
	}
	defer h.remove(c)
	via := "console"
	if who.OnPhone() {
		via, c.speech.OneLine = presence.Mobile, true
		defer h.connectedPhones.Enter(who.Phone)()
	}
	leave := h.presence.Enter(who.Unit.Number, via)
	defer leave()
	defer c.speech.End()
	defer c.wall.End()
	var wg sync.WaitGroup
	wg.Go(func() { c.write(ctx) })
	expel := func() { c.expel(who.session.Why()) }
	stopWatching := who.session.AfterEnd(func() { h.tasks.Do(expel) })
	defer stopWatching()
	c.read(ctx)
	stop()
	wg.Wait()
}

// close ends the connection and tells the client why. It doesn't block and may be called more than once.
func (c *conn) close(why string) {
	c.mu.Lock()
	c.closeReason = cmp.Or(c.closeReason, why)
	c.mu.Unlock()
	c.stop()
}

// expel ends the connection of a client that has lost its rights. Speech and pictures end first, since a
// client that doesn't read can delay the goodbye.
func (c *conn) expel(why string) {
	c.speech.End()
	c.wall.End()
	c.close(why)
}

// send queues a message. A client with a full queue is disconnected and must start again, since no floor
// message may be lost.
func (c *conn) send(v any) {
	data, err := encodeFrame(v)
	if err != nil {
		c.hub.log.Error("message not sent", "error", err)
		return
	}
	select {
	case c.out <- &data:
	default:
		c.hub.counters.slowClients.Inc()
		c.close("too_slow")
	}
}

// reply answers a message. Success is confirmed only if the message had an ID.
func (c *conn) reply(id *int64, err error) {
	if err != nil {
		f := wireFault(err)
		if f.Fault == fusion.Broken.String() {
			c.hub.log.Error("message of a client failed", "error", err)
		}
		c.send(replyFrame{T: "error", Re: id, Error: &f})
		return
	}
	if id != nil {
		c.send(replyFrame{T: "ok", Re: id})
	}
}

// recheckRights makes the connection read its rights again, and ends what they no longer allow.
func (c *conn) recheckRights() {
	c.mu.Lock()
	c.rightsStale = true
	c.mu.Unlock()
	c.hub.tasks.Go(func() {
		if c.speech.Check(c.rights) != nil {
			c.expel("revoked")
		}
		c.wall.Check()
	})
}

// currentVisibility gives the caller with its present rights.
func (c *conn) currentVisibility() (*visibility, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.rightsStale && c.visibility != nil {
		return c.visibility, nil
	}
	fresh := c.caller.again()
	if err := c.hub.callers.refresh(fresh); err != nil {
		return nil, err
	}
	vis, err := c.hub.viewer.Now(&fresh.Actor)
	if err != nil {
		return nil, err
	}
	c.refreshed, c.visibility, c.rightsStale = fresh, vis, false
	c.masked.Store(fresh.Masked)
	return vis, nil
}

// me gives the caller as currentVisibility has last read it.
func (c *conn) me() wire.Me {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.refreshed.me()
}

// sound tells a dispatcher's console to sound an alert that nobody has taken.
func (c *conn) sound(a state.Alert) {
	c.mu.Lock()
	vis := c.visibility
	c.mu.Unlock()
	if vis != nil && vis.May(identity.TalkAnywhere) {
		c.send(soundFrame{"sound", a})
	}
}

// soundEarly sounds an alert that isn't recorded yet, once for each connection.
func (c *conn) soundEarly(a state.Alert) {
	c.mu.Lock()
	skip := c.visibility == nil || slices.Contains(c.earlyAlerts, a.ID)
	if !skip {
		c.earlyAlerts = append(c.earlyAlerts[max(0, len(c.earlyAlerts)-maxEarlyAlerts):], a.ID)
	}
	c.mu.Unlock()
	if !skip {
		c.sound(a)
	}
}

// maxEarlyAlerts limits the alerts that a connection remembers.
const maxEarlyAlerts = dispatch.MaxUnrecorded

// read handles the client's messages until the client leaves, is silent for too long, or breaks the limits.
func (c *conn) read(ctx context.Context) {
	context.AfterFunc(ctx, func() { _ = c.ws.SetReadDeadline(time.Unix(1, 0)) }) // ends a blocked read
	c.ws.SetReadLimit(maxFrame)
	c.ws.SetPongHandler(func(string) error { return c.browserAnswered(ctx) })
	rate := quota.NewRate(frameRate, frameBurst, c.hub.now)
	for ctx.Err() == nil {
		now := time.Now()
		c.stall.hear(now)
		if err := c.ws.SetReadDeadline(now.Add(c.readTimeout())); err != nil || ctx.Err() != nil {
			return
		}
		kind, data, err := c.ws.ReadMessage()
		if err != nil {
			if errors.Is(err, websocket.ErrReadLimit) { // close code 1009 has told the client
				c.hub.counters.frames.WithLabelValues("bad").Inc()
			}
			return
		}
		if !rate.Allow("") { // the limiter is this connection's own, so it needs no key
			c.hub.counters.frames.WithLabelValues("bad").Inc()
			c.close("too_many_messages")
			return
		}
		if kind != websocket.TextMessage {
			c.hub.counters.frames.WithLabelValues("bad").Inc()
			c.reply(nil, bad("bad_message", "messages are text"))
			continue
		}
		if string(data) == `{"t":"pong"}` { // most messages of a crowd; decoding would also grow this stack
			c.hub.counters.frames.WithLabelValues("pong").Inc()
			continue
		}
		f, err := decodeFrame(data)
		if err != nil {
			c.hub.counters.frames.WithLabelValues("bad").Inc()
			c.reply(f.ID, err)
			continue
		}
		c.handle(ctx, f)
	}
}

// withVisibility passes a handler what the client may see and do now.
func withVisibility(
	f func(*conn, context.Context, clientFrame, *visibility) error,
) func(*conn, context.Context, clientFrame) error {
	return func(c *conn, ctx context.Context, m clientFrame) error {
		vis, err := c.currentVisibility()
		if err != nil {
			return err
		}
		return f(c, ctx, m, vis)
	}
}

// handlers are the functions for the messages of clients, by type. "film" and "unfilm" begin and end sending
// the client's own pictures; "still" asks for a single picture.
var handlers = map[string]func(*conn, context.Context, clientFrame) error{
	"hello": (*conn).hello, "offer": (*conn).offer, "join": withVisibility((*conn).join), "press": withVisibility((*conn).press),
	"pace": (*conn).changePace, "force_clear": withVisibility((*conn).forceClear),
	"end_emergency": withVisibility((*conn).endEmergency),
	"video_offer":   (*conn).videoOffer, "watch": (*conn).watch, "film": withVisibility((*conn).film),
	"leave": (*conn).leave, "units": (*conn).listUnits, "request": (*conn).request, "uplink": (*conn).uplink,
	"mic":     func(c *conn, _ context.Context, f clientFrame) error { return c.speech.Mic(f.Talk, f.On) },
	"release": func(c *conn, _ context.Context, f clientFrame) error { c.speech.Release(f.Talks); return nil },
	"unwatch": func(c *conn, _ context.Context, f clientFrame) error { c.wall.Unwatch(f.Slot); return nil },
	"listen":  func(c *conn, _ context.Context, f clientFrame) error { return c.wall.Listen(f.Slot, f.On) },
	"still":   func(c *conn, _ context.Context, f clientFrame) error { return c.wall.Still(f.Slot) },
	"unfilm": func(c *conn, _ context.Context, f clientFrame) error {
		c.wall.Unfilm(slices.Index(tracks, f.What))
		return nil
	},
	"pong": func(*conn, context.Context, clientFrame) error { return nil },
}

func (c *conn) handle(ctx context.Context, f clientFrame) {
	h := handlers[f.T]
	if h == nil {
		c.hub.counters.frames.WithLabelValues("bad").Inc()
		c.reply(f.ID, bad("bad_message", "there is no message %q; the types are %s", input.Excerpt(f.T),
			strings.Join(slices.Sorted(maps.Keys(handlers)), ", ")))
		return
	}
	c.hub.counters.frames.WithLabelValues(f.T).Inc()
	if f.T != "hello" && f.T != "pong" && !c.events.begun() {
		c.reply(f.ID, bad("no_hello", "the first message is hello"))
		return
	}
	err := h(c, ctx, f)
	if err != nil && fusion.FaultOf(err) == fusion.NotAllowed {
		c.hub.audit.Refusal(state.Audit{By: c.caller.User.Name, Action: "refused",
			Target: input.Excerpt(f.T + " " + f.Talk.String()), Result: fusion.ReasonOf(err), From: c.caller.Address})
	}
	switch f.T {
	case "hello", "units", "offer", "join", "video_offer", "film", "request", "uplink": // these answer if they succeed
		if err == nil {
			return
		}
	case "pong":
		return
	}
	c.reply(f.ID, err)
}

// maxAhead is how many events a client may be ahead of this node.
const maxAhead = 100_000

// hello begins to send events after the last one that the client knows, and sends the present live state.
func (c *conn) hello(ctx context.Context, f clientFrame) error {
	if c.events.begun() {
		return fusion.E(fusion.Conflict, "hello_twice", "hello was said already")
	}
	// A client that is welcomed before the hub has begun would miss what changes meanwhile.
	select {
	case <-c.hub.begun:
	case <-ctx.Done():
		return ctx.Err()
	}
	vis, err := c.currentVisibility()
	if err != nil {
		return err
	}
	info, err := c.hub.site.info()
	if err != nil {
		return err
	}
	isOwnPage := f.Client == pageClientName // the console or a phone's page, not another program
	startAfter, err := view(c.hub, func(v *state.View) (uint64, error) {
		last, err := v.LastCommittedEvent()
		if isOwnPage {
			last, err = v.LastEvent()
		}
		if err != nil || f.After == nil || *f.After < 0 { // without After, the client wants only new events
			return last, err
		}
		after := uint64(*f.After)
		slightlyAhead := after > last && after-last <= maxAhead
		sameIncarnation := f.Incarnation != 0 && f.Incarnation == info.Incarnation // 0: the client names none
		if slightlyAhead && sameIncarnation && !state.IsProvisionalEvent(after) {
			return after, nil // another node told the client events that this one doesn't have yet
		}
		otherIncarnation := f.Incarnation != 0 && f.Incarnation != info.Incarnation
		if isOwnPage && otherIncarnation {
			return 0, fusion.E(fusion.Conflict, "events_ahead", "the site was restored, and numbers its events anew")
		}
		// Find out now, not in the middle of the stream, if the events are too old or belong to another
		// incarnation.
		return after, v.CheckEventsAfter(after)
	})
	if err != nil {
		return err
	}
	c.pressAlerts.byClient = isOwnPage // our own pages raise an emergency's alert themselves
	c.isPhonePage = isOwnPage && vis.OnPhone()
	c.stall.excused.Store(isOwnPage && !vis.OnPhone() && f.Pace == 0)
	if f.Pace > 0 {
		c.setPace(f.Pace)
	} else if c.inCrowd() {
		c.setPace(quickestPace.Milliseconds())
	}
	welcome := wire.Welcome{Seq: startAfter, Site: info, Me: c.me(), Time: msOf(c.hub.now())}
	if own, set := state.Find(c.hub.record, (*state.View).PersonStatus, vis.Unit.Number); set {
		welcome.Status = &own
	}
	c.send(welcomeFrame{"welcome", f.ID, welcome, c.events.ownOnly})
	c.sendInitialState()
	c.events.begin(startAfter, isOwnPage)
	c.live.set(func() {}) // wake the writer, which sends no live state before hello
	return nil
}

// sendInitialState queues the whole live state, and the alerts that nobody has taken.
func (c *conn) sendInitialState() {
	const includeEnded = false
	c.sendLiveState(includeEnded)
	c.soundUnrecorded()
	open, err := view(c.hub, (*state.View).OpenAlerts)
	if err != nil {
		return
	}
	for _, a := range open {
		if a.State == state.AlertRaised && a.Stage >= 1 { // consoles sound from the first stage of escalation
			c.sound(a)
		}
	}
}

// sendLiveState queues presence, calls, conversations and the status. includeEnded adds units that left and
// conversations that ended, for a client that may have missed that.
func (c *conn) sendLiveState(includeEnded bool) {
	for _, i := range c.hub.desk.Calls() {
		c.live.call(i)
	}
	if c.events.ownOnly { // if there is no status yet, the first one goes to all
		c.live.set(func() { c.live.newStatus = c.hub.status.Load() })
		return
	}
	units := c.hub.presence.Online()
	if includeEnded {
		units = c.hub.presence.Known()
	}
	for _, e := range units {
		c.live.presence(e)
	}
	groups, err := view(c.hub, (*state.View).Groups)
	if err == nil {
		for _, g := range groups {
			if x, ok := c.hub.talks.State(fusion.GroupTalk(g.Number)); ok || includeEnded {
				c.live.talk(shareTalk(x))
			}
		}
	}
	if includeEnded {
		c.live.cameras()
	}
	c.live.status(c.hub.currentStatus())
}

func (c *conn) forceClear(_ context.Context, f clientFrame, vis *visibility) error {
	if err := vis.Need(identity.ForceClear); err != nil {
		return err
	}
	if err := c.hub.talks.ForceClear(f.Talk, vis.User.Name); err != nil {
		return err
	}
	c.hub.audit.RightUsed(vis.Actor, identity.ForceClear, f.Talk.String())
	return nil
}

func (c *conn) endEmergency(_ context.Context, f clientFrame, vis *visibility) error {
	var whose fusion.Number // 0: everybody's
	if !vis.May(identity.ForceClear) {
		whose = vis.Unit.Number // everybody may end their own
	}
	if err := c.hub.talks.EndEmergency(f.Talk, whose, vis.User.Name); err != nil {
		return err
	}
	c.hub.audit.Action(vis.Actor, "end_emergency", f.Talk.String(), "")
	return nil
}
