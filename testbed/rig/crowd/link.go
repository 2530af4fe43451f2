package crowd

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"

	"github.com/guantong-net/guantong/clients/sdk/media"
	"github.com/guantong-net/guantong/fusion/jobs"
)

// link is one WebSocket of a phone, as in wire/socket.ts.
type link struct {
	phone   *Phone
	ctx     context.Context // ends with the socket
	socket  *websocket.Conn
	writeMu sync.Mutex

	media            atomic.Pointer[media.Conn]
	mediaUp, settled atomic.Bool
	takesRequests    atomic.Bool
	mediaLost        chan struct{}

	// The phone's mutex guards these.
	heartbeat
	lastID  int
	waiting map[int]chan *frame // by the request's ID
	press   string              // the ID of the present press
	verdict chan *frame         // the floor's answer to it
}

// stayConnected opens one WebSocket after the other.
func (p *Phone) stayConnected() {
	backoffMS := []time.Duration{0, 100, 250, 500, 1000, 2000}
	for attempt := 0; p.life.Err() == nil; attempt++ {
		patience := 4 * time.Second << min(attempt, 1)
		firstRound := attempt <= 1 || (attempt <= 3 && p.spread > 0 && p.Idle())
		if (firstRound || p.serverAnswers(patience)) && p.connect(patience) {
			attempt = 0
		} else {
			p.work.Go(p.checkSession)
		}
		step := backoffMS[min(attempt, len(backoffMS)-1)] * time.Millisecond
		jobs.Pause(p.life, step*3/4+p.upTo(step/2))
		if attempt > 0 && p.spread > 0 && p.Idle() {
			jobs.Pause(p.life, p.upTo(p.spread))
		}
	}
}

// connect runs one WebSocket to its end, and reports whether it was welcomed.
func (p *Phone) connect(patience time.Duration) bool {
	ctx, cancel := context.WithCancel(p.life)
	defer cancel()
	giveUp := time.Now().Add(patience)
	dialer := websocket.Dialer{TLSClientConfig: p.tls, HandshakeTimeout: patience, EnableCompression: true}
	socket, res, err := dialer.DialContext(ctx, p.socketURL(), p.credentials())
	if err != nil {
		if res != nil {
			err = refusalOf(res) // only to count it: a browser hides the status and Retry-After from the page
		}
		p.site.setback(ctx, "dial", err)
		return false
	}
	context.AfterFunc(ctx, func() { _ = socket.Close() })
	l := &link{phone: p, ctx: ctx, socket: socket, waiting: map[int]chan *frame{}, mediaLost: make(chan struct{}, 1)}
	l.heartbeat = heartbeat{giveUp: giveUp, interval: quickPace, grace: grace(p.lapses, time.Now())}
	l.sayHello()
	p.link.Store(l)
	defer p.link.Store(nil)
	p.work.Go(l.keepMedia)
	err = l.read()
	if os.IsTimeout(err) {
		err = errors.New("no welcome")
		if l.welcomed || time.Now().Before(l.giveUp) {
			err = errors.New("no heartbeat")
			p.lapses = append([]time.Time{time.Now()}, p.lapses[:min(len(p.lapses), maxLapses-1)]...)
		}
	}
	p.site.setback(ctx, "socket", err)
	return l.welcomed
}

func (p *Phone) socketURL() string {
	url := "wss://" + p.Node() + "/api/v1/ws?gather=1"
	switch {
	case p.site.Released:
		return url
	case p.isConsole():
		return url + "&paged=1"
	case p.Idle():
		return url + "&own=1"
	}
	return url + "&own=1&urgent=1"
}

func (l *link) sayHello() {
	p := l.phone
	if !p.loaded.Load() {
		p.seq = -1
	}
	hello := fields{"t": "hello", "client": "guantong-page", "after": p.seq}
	if p.seq >= 0 && p.incarnation != 0 {
		hello["incarnation"] = p.incarnation
	}
	if p.isNewPage() && p.Idle() {
		hello["pace"] = idlePace.Milliseconds()
		l.follow(true, time.Now())
	}
	l.tell(hello)
}

func (l *link) tell(message fields) {
	l.writeMu.Lock()
	defer l.writeMu.Unlock()
	text, _ := json.Marshal(message)                       // all fields can be encoded
	_ = l.socket.WriteMessage(websocket.TextMessage, text) // the reader notices a broken socket
}

func (l *link) locked(f func()) {
	l.phone.mu.Lock()
	defer l.phone.mu.Unlock()
	f()
}
