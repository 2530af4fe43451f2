package api

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"
	"github.com/pires/go-proxyproto"

	"github.com/guantong-net/guantong/fusion/jobs"
)

// pace is how often a client hears from the server.
type pace struct {
	// promise is the time within which the server normally sends something. After twice as long, a client
	// takes it for dead.
	promise    time.Duration
	quietAfter time.Duration // no ping is needed for so long after a message
}

// paceOf gives the pace of a site. With several nodes it is fast, so that clients soon move to another one.
// At a lone node they have nowhere to go, so it is slower.
func paceOf(every time.Duration, lone bool) pace {
	// A still faster pace wouldn't help: on TCP, all pings after a lost segment wait with it.
	if !lone {
		return pace{promise: every, quietAfter: every / 2}
	}
	// Without other messages, a ping goes at every third tick. The promise adds three quarters of a tick.
	return pace{promise: every * 15 / 4, quietAfter: every * 5 / 2}
}

// beat pings the clients that have heard nothing for a while. One goroutine serves them all; see "Heartbeats"
// in DESIGN.md.
func (h *hub) beat(ctx context.Context) {
	every := h.heartbeat
	var all []*conn
	var ping []byte
	var current pace
	for range jobs.Every(ctx, every) {
		if p := paceOf(every, h.onlyNode.Load()); p != current {
			var err error
			if ping, err = encodeFrame(pingFrame{"ping", p.promise.Milliseconds()}); err != nil {
				h.log.Error("no heartbeat", "error", err)
				return
			}
			current = p
		}
		all = h.appendAll(all[:0])
		for _, c := range all {
			c.beat(ping, current)
		}
		clear(all)
	}
}

func (h *hub) appendAll(list []*conn) []*conn {
	h.mu.Lock()
	defer h.mu.Unlock()
	for c := range h.conns {
		list = append(list, c)
	}
	return list
}

// pingsPerPatience is how many pings a client gets within Config.Patience, even if it hears other messages.
// Patience is how long a client may be silent. Clients answer only pings, so a busy client would otherwise
// look dead.
const pingsPerPatience = 4

// beat sends a ping if the client has heard nothing for a while, doesn't know the present pace, or must
// answer again. It never waits: it skips a client that is being written to, or whose socket is full.
func (c *conn) beat(ping []byte, current pace) {
	// The tick's time won't do: after a pause of the machine it is long past, and so would the deadline be.
	now, pingEvery := time.Now(), c.hub.patience/pingsPerPatience
	// A client may have asked for an interval of its own, which replaces the site's pace.
	if own := c.pace.every(); own != 0 {
		current, pingEvery = pace{promise: own, quietAfter: own - c.hub.heartbeat}, own
	}
	quiet := now.UnixNano()-c.lastSent.Load() >= int64(current.quietAfter)
	pingedRecently := now.Sub(c.pinged) < pingEvery
	knowsPace := c.promised == current.promise
	if knowsPace && !quiet && pingedRecently {
		return
	}
	if !c.writeMu.TryLock() {
		return
	}
	defer c.writeMu.Unlock()
	if c.ended || !c.socket.writable() {
		return
	}
	if c.pace.every() != 0 { // the shared ping names the site's pace, not this client's own
		ping = c.ownPing(current.promise)
	}
	c.pinged = now
	if c.ws.SetWriteDeadline(now.Add(writeWait)) != nil || c.ws.WriteMessage(websocket.TextMessage, ping) != nil ||
		c.pingBrowser(now) != nil {
		c.socket.abort()
		c.stop()
		return
	}
	c.promised = current.promise
	c.lastSent.Store(now.UnixNano())
}

// ownPing may say how far the events have come. Otherwise a phone that was sent none for hours would make the node
// read them all when it connects again.
func (c *conn) ownPing(next time.Duration) []byte {
	ping := fmt.Appendf(nil, `{"t":"ping","next":%d`, next.Milliseconds())
	if c.events.ownOnly {
		if seq, awake := c.hub.subscriptions.progress(c); !awake && seq > c.pingedSeq && c.events.takes(seq) {
			ping, c.pingedSeq = fmt.Appendf(ping, `,"seq":%d`, seq), seq
		}
		if url := c.moveTo.Swap(nil); url != nil {
			ping = fmt.Appendf(ping, `,"move":%q`, *url)
		}
		if spread := c.hub.spread(); spread > c.spread { // it mustn't fall as the crowd is dropping out
			ping, c.spread = fmt.Appendf(ping, `,"spread":%d`, spread.Milliseconds()), spread
		}
	}
	return append(ping, '}')
}

// rawSocket is the TCP socket below TLS.
type rawSocket struct {
	writable func() bool // whether it takes data without waiting
	abort    func()      // closes it without TLS's close_notify
}

// rawSocketOf finds the socket below TLS. If the socket can't be polled, it counts as writable.
// Abort the connection after a failed write: crypto/tls has counted a record that wasn't sent completely, and
// would still send its close_notify, which the client could only take for a forgery.
func rawSocketOf(c net.Conn) rawSocket {
	for {
		switch below := c.(type) {
		case *tls.Conn:
			c = below.NetConn()
		case *countedConn:
			c = below.Conn
		case *proxyproto.Conn:
			c = below.Raw()
		case *net.TCPConn:
			return rawSocket{writable(below), func() { _ = below.Close() }}
		default:
			return rawSocket{func() bool { return true }, func() { _ = below.Close() }}
		}
	}
}

// stallPatiences is how many times Config.Patience a desk's page may stand still while its browser answers.
const stallPatiences = 6

// stall tells a desk's page that stands still from one that is gone. See "Heartbeats" in DESIGN.md.
type stall struct {
	excused atomic.Bool  // the client is our own page at a desk
	heard   atomic.Int64 // when the page itself last sent something, in Unix ns
	talks   func() bool  // the page holds the talk key
}

func (s *stall) hear(now time.Time) { s.heard.Store(now.UnixNano()) }

func (s *stall) silence(now time.Time) time.Duration { return now.Sub(time.Unix(0, s.heard.Load())) }

// pingBrowser sends a control frame to a silent desk. A browser answers it without the page's help.
func (c *conn) pingBrowser(now time.Time) error {
	if !c.stall.excused.Load() || c.stall.silence(now) < c.hub.patience/3 {
		return nil
	}
	return c.ws.WriteControl(websocket.PingMessage, nil, now.Add(writeWait))
}

// browserAnswered gives a stalled page more time. A talker gets none, since its page can't release the key.
func (c *conn) browserAnswered(ctx context.Context) error {
	now := time.Now()
	left := stallPatiences*c.hub.patience - c.stall.silence(now)
	if !c.stall.excused.Load() || left <= 0 || c.stall.talks() {
		return nil
	}
	if err := c.ws.SetReadDeadline(now.Add(min(left, c.readTimeout()))); err != nil {
		return err
	}
	return ctx.Err() // the new deadline may have replaced the one that ends the connection
}
