package load

import (
	"context"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/gorilla/websocket"

	"github.com/guantong-net/guantong/testbed/peer"
)

// legSocket is a browser leg's WebSocket. Unlike peer.Socket it has no queue, which thousands couldn't afford.
type legSocket struct {
	conn     *websocket.Conn
	writeMu  sync.Mutex
	lastPong time.Time
}

func dialLeg(ctx context.Context, c LegsConfig, trust *x509.Certificate, token string) (*legSocket, error) {
	url := "wss://" + c.HTTP + "/api/v1/ws"
	if c.OwnOnly {
		url += "?own=1"
	}
	dialer := websocket.Dialer{TLSClientConfig: peer.Pinned(trust)}
	header := http.Header{"Authorization": {"Bearer " + token}, "Origin": {"https://" + c.HTTP}}
	conn, _, err := dialer.DialContext(ctx, url, header)
	if err != nil {
		return nil, fmt.Errorf("load: WebSocket: %w", err)
	}
	s := &legSocket{conn: conn}
	return s, s.Send(map[string]any{"t": "hello", "after": newEventsOnly, "client": "guantong-drill"})
}

func (s *legSocket) Send(message any) error {
	s.writeMu.Lock()
	defer s.writeMu.Unlock()
	return s.conn.WriteJSON(message)
}

// Until answers pings and skips messages until one is wanted. The socket is closed if ctx ends meanwhile.
func (s *legSocket) Until(ctx context.Context, wanted func(peer.Frame) bool) (peer.Frame, error) {
	defer context.AfterFunc(ctx, s.Close)()
	for {
		_, raw, err := s.conn.ReadMessage()
		f := peer.Frame{Raw: raw}
		if err == nil {
			err = json.Unmarshal(raw, &f)
		}
		if f.T == "ping" && time.Since(s.lastPong) >= time.Second {
			s.lastPong, err = time.Now(), s.Send(map[string]string{"t": "pong"})
		}
		if err != nil {
			return f, fmt.Errorf("load: WebSocket: %w", errors.Join(ctx.Err(), err))
		}
		if wanted(f) {
			return f, nil
		}
	}
}

func (s *legSocket) Close() { _ = s.conn.Close() }
