package api

import (
	"bufio"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"math/big"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// hijacked allows an upgrade to a WebSocket without an HTTP server.
type hijacked struct {
	http.ResponseWriter
	conn net.Conn
}

func (h hijacked) Header() http.Header { return http.Header{} }

func (h hijacked) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	return h.conn, bufio.NewReadWriter(bufio.NewReader(h.conn), bufio.NewWriter(h.conn)), nil
}

// socketPair connects a conn and a client by a WebSocket over TLS. The client reads only when the test does.
func socketPair(t *testing.T) (*conn, *websocket.Conn) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	cert := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, cert, cert, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	serverEnd, clientEnd := net.Pipe()
	server := tls.Server(serverEnd, &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der},
		PrivateKey: key}}, MinVersion: tls.VersionTLS13})
	upgraded := make(chan *websocket.Conn)
	go func() {
		r, err := http.ReadRequest(bufio.NewReader(server))
		if err != nil {
			t.Error(err)
		}
		ws, err := (&websocket.Upgrader{}).Upgrade(hijacked{conn: server}, r, nil)
		if err != nil {
			t.Error(err)
		}
		upgraded <- ws
	}()
	// This test isn't about certificates.
	client := tls.Client(clientEnd, &tls.Config{InsecureSkipVerify: true, MinVersion: tls.VersionTLS13})
	d := websocket.Dialer{NetDialTLSContext: func(context.Context, string, string) (net.Conn, error) { return client, nil }}
	theirs, _, err := d.DialContext(t.Context(), "wss://test/", nil)
	if err != nil {
		t.Fatal(err)
	}
	ours := <-upgraded
	cfg := Config{}.withDefaults()
	c := &conn{hub: &hub{hubDeps: hubDeps{heartbeat: cfg.Heartbeat, patience: cfg.Patience}},
		events: newEventFeed(0), ws: ours, socket: rawSocketOf(ours.NetConn())}
	_, c.stop = context.WithCancel(t.Context())
	return c, theirs
}

const ping = `{"t":"ping"}`

// Clients answer only pings. Without pings, a client that keeps getting other messages would seem to be gone.
func TestAClientThatIsSentToIsAskedToAnswerAllTheSame(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c, client := socketPair(t)
		defer func() { _ = client.Close() }()
		pings := make(chan time.Time, 64)
		go func() {
			for {
				_, m, err := client.ReadMessage()
				if err != nil {
					close(pings)
					return
				}
				if string(m) == ping {
					pings <- time.Now()
				}
			}
		}()
		every := c.hub.heartbeat
		at := paceOf(every, false)
		for begun := time.Now(); time.Since(begun) < 2*c.hub.patience; {
			if !c.put([]byte(`{"t":"event"}`)) {
				t.Fatal("not sent")
			}
			c.beat([]byte(ping), at)
			time.Sleep(every / 4)
		}
		_ = c.ws.Close()
		last, n := time.Time{}, 0
		for at := range pings {
			if n++; !last.IsZero() && at.Sub(last) > c.hub.patience/2 {
				t.Errorf("no ping for %v", at.Sub(last))
			}
			last = at
		}
		if n < 4 || n > 3*pingsPerPatience {
			t.Errorf("got %d pings", n)
		}
	})
}

func TestAClientThatTakesNothingIsCutOffWithoutABadRecord(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c, client := socketPair(t)
		if c.put([]byte(strings.Repeat("x", 64<<10))) { // nobody reads it
			t.Fatal("the write succeeded although nobody reads")
		}
		go func() { _ = c.ws.Close() }()
		_, _, err := client.ReadMessage()
		if err == nil || strings.Contains(err.Error(), "MAC") {
			t.Errorf("the client sees %v", err)
		}
	})
}

func TestAClientHearsWhatItMayExpect(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c, client := socketPair(t)
		heard := make(chan string, 64)
		go func() {
			defer close(heard)
			for {
				_, m, err := client.ReadMessage()
				if err != nil {
					return
				}
				heard <- string(m)
			}
		}()
		every := c.hub.heartbeat
		slow, fast := paceOf(every, true), paceOf(every, false)
		c.lastSent.Store(time.Now().UnixNano())
		c.pinged = time.Now()
		c.beat([]byte("what to expect"), slow) // it doesn't know the pace yet
		time.Sleep(every)
		c.beat([]byte("too soon"), slow)
		time.Sleep(2 * every)
		c.beat([]byte("in time"), slow)
		time.Sleep(every)
		c.beat([]byte("too soon"), slow)
		c.beat([]byte("there are more nodes now"), fast)
		time.Sleep(every / 4)
		c.beat([]byte("too soon"), fast)
		time.Sleep(every)
		c.beat([]byte("last"), fast)
		time.Sleep(time.Second)
		_ = c.ws.Close()
		for _, want := range []string{"what to expect", "in time", "there are more nodes now", "last"} {
			if got := <-heard; got != want {
				t.Fatalf("heard %q, want %q", got, want)
			}
		}
		if 2*slow.promise <= slow.quietAfter+every || 2*fast.promise <= fast.quietAfter+every {
			t.Error("the longest gap between pings is so long that a client would take the server for dead")
		}
	})
}

// A phone's radio sleeps between the pings, and each one must reach the phone in time.
func TestAnIdlePhoneIsPingedAtItsOwnPace(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c, client := socketPair(t)
		heard := make(chan time.Time, 64)
		go func() {
			defer close(heard)
			for {
				_, m, err := client.ReadMessage()
				if err != nil {
					return
				}
				if string(m) != `{"t":"ping","next":20000}` {
					t.Errorf("heard %s", m)
				}
				heard <- time.Now()
			}
		}()
		c.pace.set(20_000)
		every := c.hub.heartbeat
		for begun := time.Now(); time.Since(begun) < 10*time.Minute; time.Sleep(every) {
			c.beat([]byte(ping), paceOf(every, false))
		}
		_ = c.ws.Close()
		last, n := time.Time{}, 0
		for at := range heard {
			if n++; !last.IsZero() && (at.Sub(last) > 20*time.Second || at.Sub(last) < 19*time.Second) {
				t.Errorf("a ping after %v", at.Sub(last))
			}
			last = at
		}
		if n < 30 || n > 32 {
			t.Errorf("%d pings in 10 minutes", n)
		}
		if c.readTimeout() != time.Minute {
			t.Errorf("the read timeout is %v, want 1m", c.readTimeout())
		}
	})
}

func TestNobodyWaitsForTheHubWhileOneConnectionIsTold(t *testing.T) {
	h := &hub{conns: map[*conn]bool{{}: true}}
	called := make(chan int, 1)
	go h.each(func(*conn) { called <- h.len() })
	select {
	case <-called:
	case <-time.After(10 * time.Second):
		t.Fatal("each holds the hub's lock while it calls its function")
	}
}
