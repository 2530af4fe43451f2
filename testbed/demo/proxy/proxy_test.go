package proxy_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/gorilla/websocket"

	"github.com/guantong-net/guantong/testbed/demo/proxy"
)

const (
	fromNode  = "https://county.localhost:2 wss://county.localhost:3 https://city.localhost:4"
	toBrowser = "http://county.localhost:2 ws://county.localhost:3 https://city.localhost:4"
	revoked   = 4001
)

func serveAsNode(w http.ResponseWriter, r *http.Request) {
	if r.Header.Get("Origin") != "https://"+r.Host {
		w.WriteHeader(http.StatusForbidden)
	} else if !websocket.IsWebSocketUpgrade(r) {
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Content-Security-Policy", fromNode)
		_, _ = io.WriteString(w, fromNode)
	} else if c, err := new(websocket.Upgrader).Upgrade(w, r, nil); err == nil {
		defer c.Close()
		_ = c.WriteMessage(websocket.TextMessage, []byte(fromNode))
		_ = c.WriteMessage(websocket.CloseMessage, websocket.FormatCloseMessage(revoked, ""))
	}
}

func start(t *testing.T) (node, front *httptest.Server) {
	node = httptest.NewTLSServer(http.HandlerFunc(serveAsNode))
	t.Cleanup(node.Close)
	trust := node.Client().Transport.(*http.Transport).TLSClientConfig
	front = httptest.NewServer(proxy.New("county.localhost", node.Listener.Addr().String(), trust))
	t.Cleanup(front.Close)
	return node, front
}

func get(front *httptest.Server, host string) (res *http.Response, body []byte, err error) {
	r, _ := http.NewRequest("GET", front.URL, nil)
	r.Host, r.Header["Origin"] = host, []string{"http://" + host}
	if res, err = front.Client().Do(r); err == nil {
		defer res.Body.Close()
		body, err = io.ReadAll(res.Body)
	}
	return res, body, err
}

func TestAnAnswerLeadsToTheSitesOtherProxies(t *testing.T) {
	_, front := start(t)
	res, body, err := get(front, "county.localhost:1")
	if err != nil || string(body) != toBrowser || res.Header.Get("Content-Security-Policy") != toBrowser {
		t.Errorf("%v, %s, %v", res, body, err)
	}
}

func TestAForeignNameIsRefused(t *testing.T) {
	_, front := start(t)
	if res, _, err := get(front, "rebound.example:1"); err != nil || res.StatusCode != http.StatusMisdirectedRequest {
		t.Error(res, err)
	}
}

func TestADeadNodesProxyGivesNoAnswer(t *testing.T) {
	node, front := start(t)
	node.Close()
	if res, _, err := get(front, "county.localhost:1"); err == nil {
		t.Error(res.Status)
	}
}

func TestASocketKeepsTheNodesRefusalAndItsEnd(t *testing.T) {
	_, front := start(t)
	dial := func(origin string) (*websocket.Conn, *http.Response, error) {
		return new(websocket.Dialer).Dial(strings.Replace(front.URL, "http", "ws", 1),
			http.Header{"Host": {"county.localhost:1"}, "Origin": {origin}})
	}
	if _, res, err := dial("http://foreign.example"); res == nil || res.StatusCode != http.StatusForbidden {
		t.Error(res, err)
	}
	c, _, err := dial("http://county.localhost:1")
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if _, text, err := c.ReadMessage(); string(text) != toBrowser {
		t.Errorf("%s, %v", text, err)
	}
	if _, _, err := c.ReadMessage(); !websocket.IsCloseError(err, revoked) {
		t.Error(err)
	}
}
