package proxy

import (
	"errors"
	"net/http"
	"strings"
	"sync"

	"github.com/gorilla/websocket"
)

// maxMessage is far above what a node accepts.
const maxMessage = 4 << 20

func (p *proxy) serveSocket(w http.ResponseWriter, r *http.Request) {
	header := http.Header{"Host": {r.Host}}
	for _, name := range []string{"Origin", "Cookie", "Authorization", "User-Agent"} {
		if value := r.Header.Get(name); value != "" {
			header.Set(name, p.toNode.Replace(value))
		}
	}
	dialer := websocket.Dialer{TLSClientConfig: p.trust, Subprotocols: websocket.Subprotocols(r)}
	node, answer, err := dialer.DialContext(r.Context(), "wss://"+p.node+r.URL.RequestURI(), header)
	if answer == nil {
		hangUp()
	} else if err != nil {
		http.Error(w, answer.Status, answer.StatusCode)
		return
	}
	defer node.Close()
	upgrader := websocket.Upgrader{
		Subprotocols: []string{node.Subprotocol()},
		CheckOrigin:  func(*http.Request) bool { return true }, // the node has checked it
	}
	browser, err := upgrader.Upgrade(w, r, nil)
	if err != nil {
		return // Upgrade has answered
	}
	browser.SetReadLimit(maxMessage)
	var both sync.WaitGroup
	both.Go(func() { forward(browser, node, p.toNode) })
	both.Go(func() { forward(node, browser, p.toBrowser) })
	both.Wait()
}

// forward copies messages until one side ends, and then ends the other side in the same way.
func forward(from, to *websocket.Conn, addresses *strings.Replacer) {
	defer to.Close()
	for {
		kind, data, err := from.ReadMessage()
		if end, ok := errors.AsType[*websocket.CloseError](err); ok && end.Code != websocket.CloseAbnormalClosure {
			_ = to.WriteMessage(websocket.CloseMessage, websocket.FormatCloseMessage(end.Code, end.Text))
		}
		if err != nil || to.WriteMessage(kind, []byte(addresses.Replace(string(data)))) != nil {
			return
		}
	}
}
