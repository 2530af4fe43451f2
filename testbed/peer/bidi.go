package peer

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"

	"github.com/gorilla/websocket"
)

// bidi is a client of WebDriver BiDi (w3c.github.io/webdriver-bidi), for the browser's own remote agent.
type bidi struct {
	conn *websocket.Conn
	done chan struct{}

	mu      sync.Mutex
	lastID  int
	waiting map[int]chan bidiReply
}

type bidiReply struct {
	ID      int             `json:"id"`
	Result  json.RawMessage `json:"result"`
	Error   string          `json:"error"`
	Message string          `json:"message"`
}

func dialBiDi(ctx context.Context, url string) (*bidi, error) {
	conn, _, err := websocket.DefaultDialer.DialContext(ctx, url, nil)
	if err != nil {
		return nil, fmt.Errorf("bidi: %w", err)
	}
	b := &bidi{conn: conn, done: make(chan struct{}), waiting: make(map[int]chan bidiReply)}
	go b.read()
	return b, nil
}

// read passes each answer to its caller. There are no events, since none are subscribed to.
func (b *bidi) read() {
	defer close(b.done)
	for {
		var r bidiReply
		if err := b.conn.ReadJSON(&r); err != nil {
			return // callers notice by the closed channel
		}
		b.mu.Lock()
		c := b.waiting[r.ID]
		delete(b.waiting, r.ID)
		b.mu.Unlock()
		if c != nil {
			c <- r
		}
	}
}

// call sends a command and decodes its result into out, which may be nil.
func (b *bidi) call(ctx context.Context, method string, params, out any) error {
	answer := make(chan bidiReply, 1)
	b.mu.Lock()
	b.lastID++
	id := b.lastID
	b.waiting[id] = answer
	err := b.conn.WriteJSON(map[string]any{"id": id, "method": method, "params": params})
	b.mu.Unlock()
	if err != nil {
		return fmt.Errorf("bidi: %s: %w", method, err)
	}
	select {
	case r := <-answer:
		if r.Error != "" {
			return fmt.Errorf("bidi: %s: %s: %s", method, r.Error, r.Message)
		}
		if out == nil {
			return nil
		}
		return json.Unmarshal(r.Result, out)
	case <-b.done:
		return fmt.Errorf("bidi: %s: the browser has closed the connection", method)
	case <-ctx.Done():
		b.mu.Lock()
		delete(b.waiting, id)
		b.mu.Unlock()
		return fmt.Errorf("bidi: %s: %w", method, ctx.Err())
	}
}

func (b *bidi) close() {
	_ = b.conn.Close() // the browser ends anyway
	<-b.done
}
