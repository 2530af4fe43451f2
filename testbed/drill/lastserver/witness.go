package lastserver

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/gorilla/websocket"

	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fake/outside"
	"github.com/guantong-net/guantong/testbed/fake/telephones"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// textTime makes the operator so slow that a restart falls among the texts.
const textTime = 200 * time.Millisecond

// witness knows what has really reached people in the present round.
type witness struct {
	mu     sync.Mutex
	hazard string          // the round's warning names it
	texts  map[string]int  // by mobile number
	heard  map[string]bool // the mobiles that took a call
	shown  map[string]bool // by user
}

func (w *witness) begin(hazard string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.hazard, w.texts, w.heard, w.shown = hazard, make(map[string]int), make(map[string]bool), make(map[string]bool)
}

// texted plays the SMS operator.
func (w *witness) texted(t outside.Text) string {
	time.Sleep(textTime)
	w.mu.Lock()
	defer w.mu.Unlock()
	if strings.Contains(t.Text, w.hazard) {
		w.texts[t.To]++
	}
	return "ok"
}

// dialled plays a person who listens to a call, and confirms it with the key 1.
func (w *witness) dialled(number string) telephones.Subscriber {
	return func(ctx context.Context, call *telephones.Call) {
		if harness.Pause(ctx, 3*time.Second) == nil && call.Press(ctx, '1') == nil {
			w.mu.Lock()
			w.heard[number] = true
			w.mu.Unlock()
		}
		harness.Sleep(ctx, 2*time.Second)
	}
}

// tally is what a witness has seen.
type tally struct{ texted, textedTwice, called, shown int }

func (w *witness) tally() tally {
	w.mu.Lock()
	defer w.mu.Unlock()
	t := tally{texted: len(w.texts), called: len(w.heard), shown: len(w.shown)}
	for _, n := range w.texts {
		t.textedTwice += min(n-1, 1)
	}
	return t
}

// openPage connects as the phone's page does. Unlike a program, that gets the events of a node without a quorum.
func (w *witness) openPage(ctx context.Context, n *site.Node, a peer.Account) (closePage func(), _ error) {
	client, err := logIn(ctx, n, a)
	if err != nil {
		return nil, err
	}
	dialer := websocket.Dialer{TLSClientConfig: peer.Pinned(n.Trust)}
	ws, _, err := dialer.DialContext(ctx, "wss://"+n.HTTP+"/api/v1/ws", http.Header{"Authorization": {"Bearer " + client.Token()}})
	if err != nil {
		return nil, err
	}
	var reading sync.WaitGroup
	reading.Go(func() {
		for {
			var f struct {
				T, Type string
				Data    json.RawMessage
			}
			if ws.ReadJSON(&f) != nil {
				return
			}
			if f.T == "ping" {
				_ = ws.WriteJSON(map[string]any{"t": "pong"}) // the next read notices a dead node
			}
			w.mu.Lock()
			if f.Type == "own_notice" && strings.Contains(string(f.Data), w.hazard) {
				w.shown[a.User] = true
			}
			w.mu.Unlock()
		}
	})
	closePage = func() {
		_ = ws.Close()
		reading.Wait()
	}
	return closePage, ws.WriteJSON(map[string]any{"t": "hello", "client": "guantong-page"})
}
