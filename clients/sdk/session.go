package sdk

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk/indication"
)

// silenceTimeout is how long a server may be silent before a session without a Roamer takes it for dead: two
// heartbeats, and some time for a busy machine.
const silenceTimeout = 3 * time.Second

// Event is a durable event: a numbered change of the site's record. Data is the object's JSON.
type Event struct {
	Seq  uint64          `json:"seq"`
	At   state.Millis    `json:"at"`
	Type string          `json:"type"`
	Key  string          `json:"key"`
	Gone bool            `json:"gone"`
	Data json.RawMessage `json:"data"`
	// Provisional says that only a node without a quorum has it. Seq is then that of the site's last event, and the
	// event comes again when the site has it.
	Provisional bool `json:"provisional,omitempty"`
}

// Types of messages.
type (
	Welcome     = wire.Welcome // answers hello
	Stream      = wire.Stream
	HeldMessage = wire.HeldMessage
	VideoRate   = wire.VideoRate
)

// Handler gets a Session's messages. Members may be nil. They are called one at a time, and must neither
// block nor send requests by the Session.
type Handler struct {
	Event    func(Event)
	Floor    func(indication.Indication)
	Talk     func(wire.TalkState)
	Slot     func(slot int, s *Stream)
	Call     func(wire.CallInfo)
	Held     func(HeldMessage) // messages held without a quorum; the event follows when the site has them
	Presence func([]wire.Presence)
	Status   func(wire.Status)
	Sound    func(state.Alert)
	Media    func(connected bool)

	VideoSlot func(wire.VideoSlot)
	VideoRate func(VideoRate)
	Sources   func() // the list of sources has changed
}

// Session is one WebSocket.
type Session struct {
	Welcome Welcome

	node      *endpoint
	ws        *websocket.Conn
	handler   Handler
	lastEvent atomic.Uint64

	learnNodes   func([]wire.NodeInfo)
	lastReceived atomic.Int64 // Unix ns
	beatInterval atomic.Int64 // ns until the server's next message, as its last ping said

	writeMu       sync.Mutex
	mu            sync.Mutex
	lastRequestID int64
	waiting       map[int64]chan incoming
	byeReason     string
	err           error
	done          chan struct{}

	readTimeout time.Duration

	lastPong time.Time // only the reader uses it
}

// pongEvery is the shortest time between answers to pings. A server disconnects clients that are silent
// for 5 s.
const pongEvery = 1500 * time.Millisecond

// helloID is the ID of a session's first request, which the welcome answers.
const helloID = 0

// incoming is any message from the server.
type incoming struct {
	T      string `json:"t"`  // the type
	Re     *int64 `json:"re"` // the ID of the request that it answers
	Reason string `json:"reason"`
	Next   int64  `json:"next"` // with a ping: ms until the next message
	raw    []byte
}

// Open opens a WebSocket at the present node. after is the last durable event that the caller knows; -1 means
// only new events. The session ends with its node; use Roam to continue at the next one.
func (c *Client) Open(ctx context.Context, after int64, h Handler) (*Session, error) {
	const watchdog = false
	return c.openAt(ctx, c.currentNode(), after, h, watchdog)
}

// openAt opens a WebSocket at a node. With a watchdog, the session ends after two missing heartbeats.
// Otherwise it uses a read deadline, which needs no timer.
func (c *Client) openAt(ctx context.Context, node *endpoint, after int64, h Handler, watchdog bool) (*Session, error) {
	d := websocket.Dialer{TLSClientConfig: c.tls, NetDialContext: c.dial, HandshakeTimeout: 10 * time.Second, Proxy: http.ProxyFromEnvironment}
	address := "ws" + strings.TrimPrefix(node.url, "http") + v1 + "/ws"
	ws, res, err := d.DialContext(ctx, address, http.Header{"Authorization": {"Bearer " + c.Token()}})
	if err != nil {
		if res != nil && res.StatusCode >= http.StatusBadRequest {
			defer func() { _ = res.Body.Close() }()
			return nil, readRefusal(res)
		}
		return nil, fusion.E(fusion.CutOff, "unreachable", "open WebSocket: %v", err)
	}
	s := &Session{node: node, ws: ws, handler: h, learnNodes: c.learnNodes, waiting: make(map[int64]chan incoming),
		done: make(chan struct{}), readTimeout: max(silenceTimeout, 3*c.pace)}
	s.lastEvent.Store(uint64(max(0, after)))
	welcomed := make(chan incoming, 1)
	s.waiting[helloID] = welcomed
	if watchdog {
		s.lastReceived.Store(time.Now().UnixNano())
		s.beatInterval.Store(int64(max(beatEvery, c.pace)))
		go s.runWatchdog(&c.silences)
	}
	go s.read(!watchdog)
	hello := map[string]any{"t": "hello", "id": helloID, "after": after, "client": "sdk"}
	if c.pace > 0 {
		hello["pace"] = c.pace.Milliseconds()
	}
	if n := c.knownIncarnation(); n != 0 && after >= 0 {
		hello["incarnation"] = n
	}
	if err := s.hello(ctx, hello, welcomed); err != nil {
		_ = s.Close()
		return nil, err
	}
	c.noteWelcome(s.Welcome.Site)
	return s, nil
}

// knownIncarnation gives the site's incarnation from the last welcome.
func (c *Client) knownIncarnation() uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.incarnation
}

func (c *Client) noteWelcome(site wire.SiteInfo) {
	c.learnNodes(site.Nodes)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.incarnation = site.Incarnation
}

func (s *Session) hello(ctx context.Context, hello map[string]any, welcomed chan incoming) error {
	if err := s.write(hello); err != nil {
		return err
	}
	m, err := s.wait(ctx, welcomed)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(m.raw, &s.Welcome); err != nil {
		return fmt.Errorf("read welcome: %w", err)
	}
	return nil
}

// Last gives the number of the last durable event that Handler got, or after which the session began.
func (s *Session) Last() uint64 { return s.lastEvent.Load() }

// Done is closed when the session has ended. Err then gives the reason.
func (s *Session) Done() <-chan struct{} { return s.done }

// Err gives the reason why the session has ended. It is nil before that. After Close it reports a
// broken connection.
func (s *Session) Err() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byeReason != "" {
		return fusion.E(fusion.CutOff, s.byeReason, "the server ended the session")
	}
	return s.err
}

// Close ends the session.
func (s *Session) Close() error {
	err := s.ws.Close()
	<-s.done
	return err
}

func (s *Session) write(v any) error {
	s.writeMu.Lock()
	defer s.writeMu.Unlock()
	if err := s.ws.SetWriteDeadline(time.Now().Add(silenceTimeout)); err != nil {
		return err
	}
	if err := s.ws.WriteJSON(v); err != nil {
		return fusion.E(fusion.CutOff, "unreachable", "write to WebSocket: %v", err)
	}
	return nil
}

// roundTrip sends a request and decodes its answer into out, which may be nil.
func (s *Session) roundTrip(ctx context.Context, m map[string]any, out any) error {
	answer, err := s.startRequest(m)
	if err != nil {
		return err
	}
	reply, err := s.wait(ctx, answer)
	if err != nil || out == nil {
		return err
	}
	if err := json.Unmarshal(reply.raw, out); err != nil {
		return fmt.Errorf("read %s: %w", reply.T, err)
	}
	return nil
}

// startRequest sends a request and gives the channel for its answer.
func (s *Session) startRequest(m map[string]any) (chan incoming, error) {
	answer := make(chan incoming, 1)
	s.mu.Lock()
	s.lastRequestID++
	id := s.lastRequestID
	s.waiting[id] = answer
	s.mu.Unlock()
	m["id"] = id
	return answer, s.write(m)
}

func (s *Session) wait(ctx context.Context, answer chan incoming) (incoming, error) {
	select {
	case m := <-answer:
		if m.T != "error" {
			return m, nil
		}
		var f wire.Refusal
		if err := json.Unmarshal(m.raw, &f); err != nil {
			return m, fmt.Errorf("read error: %w", err)
		}
		return m, errorOf(f.Error)
	case <-s.done:
		if err := s.Err(); err != nil {
			return incoming{}, err
		}
		return incoming{}, fusion.E(fusion.CutOff, "closed", "the session is closed")
	case <-ctx.Done():
		return incoming{}, ctx.Err()
	}
}

// Join joins a conversation. If monitor is true, the user listens without being listed.
func (s *Session) Join(ctx context.Context, t fusion.Talk, monitor bool) (wire.TalkState, error) {
	var out wire.TalkState
	err := s.roundTrip(ctx, map[string]any{"t": "join", "talk": t, "monitor": monitor}, &out)
	return out, err
}

// Leave leaves a conversation.
func (s *Session) Leave(ctx context.Context, t fusion.Talk) error {
	return s.roundTrip(ctx, map[string]any{"t": "leave", "talk": t}, nil)
}

// Press is a request for the floor.
type Press struct {
	Talks      []fusion.Talk
	Request    fusion.ID          // zero: Press makes a new one
	Precedence *fusion.Precedence // nil: the group's own
	Emergency  bool               // the site raises an alert for it, unless the client raises its own
	BreakIn    bool
	// Resume is the press with which the client was talking in the same conversations when its node died, or
	// zero.
	Resume fusion.ID
}

func (p Press) message() map[string]any {
	m := map[string]any{"t": "press", "talks": p.Talks, "request": p.Request, "emergency": p.Emergency, "break_in": p.BreakIn}
	if p.Precedence != nil {
		m["precedence"] = *p.Precedence
	}
	if !p.Resume.IsZero() {
		m["resume"] = p.Resume
	}
	return m
}

// Press asks for the floor and gives the request's ID. Handler.Floor gets the answers.
func (s *Session) Press(ctx context.Context, p Press) (fusion.ID, error) {
	if p.Request.IsZero() {
		p.Request = NewID()
	}
	return p.Request, s.roundTrip(ctx, p.message(), nil)
}

// Release releases the floor in the given conversations, or in all.
func (s *Session) Release(ctx context.Context, talks ...fusion.Talk) error {
	return s.roundTrip(ctx, map[string]any{"t": "release", "talks": talks}, nil)
}

// ForceClear takes the floor from whoever is talking (收回话权).
func (s *Session) ForceClear(ctx context.Context, t fusion.Talk) error {
	return s.roundTrip(ctx, map[string]any{"t": "force_clear", "talk": t}, nil)
}

// EndEmergency ends the emergency in a conversation.
func (s *Session) EndEmergency(ctx context.Context, t fusion.Talk) error {
	return s.roundTrip(ctx, map[string]any{"t": "end_emergency", "talk": t}, nil)
}

// Offer takes an SDP offer to the server and gives its answer. Use it as the Signal of media.Dial.
func (s *Session) Offer(ctx context.Context, offer string) (answer string, err error) {
	return s.negotiate(ctx, map[string]any{"t": "offer", "sdp": offer})
}

// ThinOffer does the same for a thin link: speech comes and goes in packets of 60 or 120 ms.
func (s *Session) ThinOffer(ptime int) func(ctx context.Context, offer string) (answer string, err error) {
	return func(ctx context.Context, offer string) (string, error) {
		return s.negotiate(ctx, map[string]any{"t": "offer", "sdp": offer, "ptime": ptime})
	}
}

func (s *Session) negotiate(ctx context.Context, m map[string]any) (answer string, err error) {
	var a struct {
		SDP string `json:"sdp"`
	}
	err = s.roundTrip(ctx, m, &a)
	return a.SDP, err
}

func (s *Session) read(useDeadline bool) {
	defer close(s.done)
	defer func() { _ = s.ws.Close() }()
	for {
		if useDeadline {
			_ = s.ws.SetReadDeadline(time.Now().Add(s.readTimeout)) // a read shows any error
		}
		_, data, err := s.ws.ReadMessage()
		if err != nil {
			s.mu.Lock()
			s.err = fusion.E(fusion.CutOff, "unreachable", "the WebSocket broke: %v", err)
			s.mu.Unlock()
			return
		}
		s.lastReceived.Store(time.Now().UnixNano())
		var m incoming
		if json.Unmarshal(data, &m) != nil {
			continue
		}
		m.raw = data
		s.handle(m)
	}
}

// beatEvery is the time between a server's messages until its first ping says otherwise.
const beatEvery = 400 * time.Millisecond

// watchdogTick is how often a session checks whether its server has fallen silent.
const watchdogTick = 50 * time.Millisecond

// runWatchdog ends the session if the server is silent for twice the time that it announced. If a check itself is
// late, this program or machine stood still, so the server gets more time.
func (s *Session) runWatchdog(earlier *silenceHistory) {
	tick := time.NewTicker(watchdogTick)
	defer tick.Stop()
	lastCheck, countFrom := time.Now(), time.Now()
	for {
		select {
		case <-s.done:
			return
		case <-tick.C:
		}
		now := time.Now()
		timeout := 2 * time.Duration(s.beatInterval.Load())
		if now.Sub(lastCheck) > 5*watchdogTick {
			countFrom = now.Add(-timeout / 2) // leaves the server at least one heartbeat
		}
		lastCheck = now
		silent := min(now.Sub(time.Unix(0, s.lastReceived.Load())), now.Sub(countFrom))
		// The grace is extra time if several nodes were silent recently: then the site or link is slow.
		if silent > timeout && silent > timeout+earlier.grace(now) {
			earlier.add(now)
			_ = s.ws.Close()
			return
		}
	}
}

func (s *Session) handle(m incoming) {
	switch m.T {
	case "ping":
		if m.Next > 0 {
			s.beatInterval.Store(int64(min(time.Duration(m.Next)*time.Millisecond, s.readTimeout)))
		}
		if now := time.Now(); now.Sub(s.lastPong) >= pongEvery {
			s.lastPong = now
			_ = s.write(map[string]string{"t": "pong"}) // if it fails, so does the next read
		}
		return
	case "bye":
		s.mu.Lock()
		s.byeReason = m.Reason
		s.mu.Unlock()
		return
	}
	if m.Re != nil {
		s.mu.Lock()
		answer := s.waiting[*m.Re]
		delete(s.waiting, *m.Re)
		s.mu.Unlock()
		if answer != nil {
			answer <- m
		}
		return
	}
	s.dispatch(m)
}

// decodeAndCall decodes a message for its handler.
func decodeAndCall[T any](raw []byte, f func(T)) {
	var v T
	if f != nil && json.Unmarshal(raw, &v) == nil {
		f(v)
	}
}

func (s *Session) dispatch(m incoming) {
	switch m.T {
	case "event":
		decodeAndCall(m.raw, func(e Event) {
			if s.handler.Event != nil {
				s.handler.Event(e)
			}
			s.lastEvent.Store(e.Seq)
		})
	case "floor":
		decodeAndCall(m.raw, s.handler.Floor)
	case "talk":
		decodeAndCall(m.raw, s.handler.Talk)
	case "call":
		decodeAndCall(m.raw, s.handler.Call)
	case "held":
		decodeAndCall(m.raw, s.handler.Held)
	case "status":
		decodeAndCall(m.raw, s.status)
	case "slot", "presence", "sound", "media":
		decodeAndCall(m.raw, s.dispatchWrapped)
	case "video_slot":
		decodeAndCall(m.raw, s.handler.VideoSlot)
	case "video_rate":
		decodeAndCall(m.raw, s.handler.VideoRate)
	case "sources":
		if s.handler.Sources != nil {
			s.handler.Sources()
		}
	}
}

// dispatchWrapped handles the messages whose handlers get single fields instead of the whole message.
func (s *Session) dispatchWrapped(x struct {
	T         string          `json:"t"`
	Slot      int             `json:"slot"`
	Stream    *Stream         `json:"stream"`
	Presence  []wire.Presence `json:"presence"`
	Alert     state.Alert     `json:"alert"`
	Connected bool            `json:"connected"`
}) {
	switch {
	case x.T == "slot" && s.handler.Slot != nil:
		s.handler.Slot(x.Slot, x.Stream)
	case x.T == "presence" && s.handler.Presence != nil:
		s.handler.Presence(x.Presence)
	case x.T == "sound" && s.handler.Sound != nil:
		s.handler.Sound(x.Alert)
	case x.T == "media" && s.handler.Media != nil:
		s.handler.Media(x.Connected)
	}
}

func (s *Session) status(st wire.Status) {
	if s.learnNodes != nil {
		s.learnNodes(st.Nodes)
	}
	if s.handler.Status != nil {
		s.handler.Status(st)
	}
}
